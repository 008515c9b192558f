// An office behind a router reaches its voters: through a relay with a certificate, and through a node that is not a party.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { startCA } from "./ca.mjs";
import { freePort } from "./ports.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Node, found, until, user } from "./nodes.mjs";
import { vote } from "./voting.mjs";

expectOutages(); // a node is stopped while its pages are open

const passphrase = "a boat for every member";
let network, browser, ca, relay, office, follower, page, ballot, key;

before(async () => {
  ca = await startCA();
  network = await found("Sampleton Garden Society", ["Office"]);
  [office] = network.nodes;
  const args = ["--format", "json", "--data", path.join(network.home, "relay"), "relay", "--listen", "/ip4/127.0.0.1/tcp/0", "--public-address", ca.url, ...ca.flags];
  relay = spawn(process.env.PYVNODE, args, { stdio: ["ignore", "pipe", "ignore"] });
  const [ready] = await once(createInterface({ input: relay.stdout }), "line");

  follower = new Node(network.home, "Follower", "follower");
  const { origin } = await follower.json("identity", "--create");
  await office.run(["network", "observer", "admit", follower.name, origin]);
  await follower.json("network", "join", path.join(office.data, "genesis.json"));
  await follower.start("--public-address", `http://127.0.0.1:${await freePort()}`);
  await office.stop();
  await office.peers(follower);
  await office.start("--alone", "--relays", JSON.parse(ready).code, "--acme-roots", ca.roots);

  const file = async (name, text) => (await writeFile(path.join(network.home, name), text, { mode: 0o600 }), path.join(network.home, name));
  key = ["--passphrase-file", await file("passphrase", passphrase)];
  await office.run(["vault", "init", ...key]);
  const draft = { title: "Annual general meeting 2027", recorded: true, questions: [{ id: "chair", text: "Who takes the chair?", options: ["Ana", "Ben"] }] };
  ballot = (await office.json("election", "define", await file("draft.json", JSON.stringify(draft)))).ballot.ballot;
  const list = await file("list.csv", "Name,Card\nCem,card\nDana,card\n");
  await office.run(["election", "roll", "--ballot", ballot, list, "--cards", path.join(office.data, "cards", ballot), ...key]);
  await office.run(["election", "open", ballot]);
  browser = await open();
  page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await login(page, office, await user(office, "anna", "admin", "officer"));
});
after(async () => {
  if (relay?.exitCode === null && relay.kill()) await once(relay, "exit");
  await browser?.close();
  await follower?.stop();
  await network?.end();
  await ca?.stop();
});

/**
 * links prints the cards again, and returns the voters' links.
 * @param {string} name of a new directory
 * @returns {Promise<string[]>}
 */
async function links(name) {
  const { files } = await office.json("election", "cards", ballot, "--output", path.join(network.home, name), ...key);
  return (await readFile(files[0], "utf8")).trim().split("\r\n").slice(1).map((row) => row.slice(row.lastIndexOf(",") + 1));
}

/**
 * votes votes on a phone, and waits until the office has counted that many voters.
 * @param {string} link
 * @param {number} voters
 */
async function votes(link, voters) {
  const phone = await visitor(browser, { viewport: { width: 375, height: 667 }, ignoreHTTPSErrors: true });
  await vote(phone, link, "Ana");
  await phone.leave();
  await until("the vote is counted", async () => (await office.json("election", "list")).voted === voters);
}

let first;

test("a voter votes over HTTPS at the relay's address", async () => {
  await until("both offer an address", async () => (await office.json("address")).offers.length === 2);
  await page.goto(`${office.ready.web}/address?next=/elections/${ballot}/cards`);
  await looked(page, "address");
  await page.getByLabel("Through another organisation or a relay").check();
  await page.locator("form", { hasText: ca.url }).getByRole("button", { name: "Use their address" }).click();
  await page.getByText("It works", { exact: true }).waitFor();
  await looked(page, "address-relay");
  first = await links("first");
  assert.match(first[0], new RegExp(`^${ca.url}/#[\\w-]{64}\\.\\w{20}$`));
  await votes(first[0], 1);
});

test("cards are printed eight to a sheet", async () => {
  await page.getByRole("link", { name: "Use this address" }).click();
  await page.getByLabel("Passphrase").fill(passphrase);
  await page.keyboard.press("Enter");
  await page.getByLabel("Eight cards to a sheet").check();
  await looked(page, "cards");
  const opened = page.waitForEvent("popup");
  await page.getByRole("button", { name: "Print 2 cards" }).click();
  await (await opened).locator("article", { hasText: "Dana" }).getByText(ca.url).waitFor();
});

test("after a change of address, the same code votes at a node that is not a party", async () => {
  const { url } = await office.json("address", `via:${follower.ready.id}`);
  const again = await links("again");
  assert.equal(again[1], first[1].replace(ca.url, url));
  await until("the follower has the ballot", async () => (await follower.json("election", "status", ballot)).status === "open");
  await votes(again[1], 2);
});

test("a dead address stops the cards", async () => {
  await follower.stop();
  await assert.rejects(office.run(["address", "--test"]), /nothing answered/);
  await assert.rejects(links("dead"), /nothing answered/);
  assert.ok((await office.json("status")).warnings.some(({ reason }) => reason.startsWith("address-")));
  await page.goto(`${office.ready.web}/address`);
  await looked(page, "address-dead");
  await page.leave();
});

test("the console is at the public address only when asked for", async () => {
  expectFailures(/^404 GET \/console\/login$/);
  const guest = await visitor(browser, { ignoreHTTPSErrors: true });
  relay.kill();
  await once(relay, "exit");
  for (const [flags, status] of [[[], 404], [["--public-console"], 200]]) {
    await office.stop();
    await office.start("--alone", "--public-address", ca.url, ...ca.flags, ...flags);
    await office.run(["address", "--test"]);
    assert.equal((await guest.goto(`${ca.url}/console/login`)).status(), status);
  }
  await login(guest, office, await user(office, "ben", "officer"));
  await guest.leave();
});
