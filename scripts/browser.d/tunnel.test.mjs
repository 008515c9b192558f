// An auditor follows a private club that has no open port, through Caddy and the club's public address.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { request } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { freePort } from "./ports.mjs";
import { startCaddy } from "./caddy.mjs";
import { Node, until } from "./nodes.mjs";

let home, caddy, club, auditor, target, votingPage;

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  target = `127.0.0.1:${await freePort()}`;
  votingPage = `127.0.0.1:${await freePort()}`;
  caddy = await startCaddy(home, target, "localhost");

  club = new Node(home, "Club", "club");
  await club.run(["network", "create", "--name", "Club", "--private"]);
  await club.start("--public-address", `proxy:${caddy.url}`, "--public-listen", target, "--web-cast-listen", votingPage);
  auditor = new Node(home, "Auditor", "auditor");
  auditor.environment = { SSL_CERT_FILE: caddy.roots };
});
after(async () => {
  await Promise.all([club?.stop(), auditor?.stop(), caddy?.stop()]);
  if (home) await rm(home, { recursive: true });
});

test("an auditor syncs and follows through the tunnel until the club removes them", async () => {
  const list = await club.json("peers", "--bootstrap");
  list.peers = list.peers.filter((address) => address.includes("/tls/ws/")); // the others work only on the club's machine
  assert.equal(list.peers.length, 1);
  const file = path.join(home, "bootstrap.json");
  await writeFile(file, JSON.stringify(list));

  const id = (await auditor.run(["identity", "--create"])).trim();
  await club.run(["network", "observer", "admit", "Auditor", id]);
  const synced = await auditor.json("sync", "--peers", file);
  assert.deepEqual(synced.parties.map((party) => party.same), [true]);

  await auditor.start();
  const { header } = await club.json("put", "--kind", "note", "text=minutes");
  const copy = await until("the auditor has the record", () => auditor.json("get", header));
  assert.equal(copy.hops, 1);
  assert.equal((await club.json("peers")).addr, "/ip4/192.0.0.8/tcp/0/ws"); // never loopback

  await club.run(["network", "observer", "remove", "Auditor"]);
  await until("the auditor is refused", async () => (await auditor.json("status")).refused_by);
});

/** upgradeStatus asks a listener for a WebSocket, and returns the status of its answer. */
function upgradeStatus(listener, headers = {}) {
  const upgrade = { connection: "upgrade", upgrade: "websocket", "sec-websocket-version": "13", "sec-websocket-key": btoa("sixteen bytes...") };
  return new Promise((resolve, reject) => {
    const answered = (response) => {
      response.socket.destroy();
      resolve(response.statusCode);
    };
    request(`http://${listener}/`, { headers: { ...upgrade, ...headers } }, answered).on("upgrade", answered).on("error", reject).end();
  });
}

test("only the public address accepts nodes, and not from another site's page", async () => {
  assert.equal(await upgradeStatus(target), 101);
  assert.equal(await upgradeStatus(target, { origin: "https://example.org" }), 403);
  assert.notEqual(await upgradeStatus(votingPage), 101);
});
