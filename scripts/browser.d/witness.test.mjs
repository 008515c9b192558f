// A club with one laptop puts back a copy of its folder, to reverse two results and shrink a gift. Members' phones and the
// files in their emails expose that. Nothing else that happens to a network raises an alarm.
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { asMember, looked, open, visitor } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { found, until } from "./nodes.mjs";
import { freeAddress } from "./ports.mjs";
import { startSMTP } from "./smtp.mjs";
import { enter, vote } from "./voting.mjs";

expectOutages();

const titles = ["Recorded", "Secret"];
const inbox = [];
const ballots = {}; // IDs by title
const cards = {}; // links by title
const phones = [];
let dir, smtp, browser, network, club, copy, site, book;

const file = (name) => path.join(dir, name);
const withVault = (...args) => club.run([...args, "--key-file", file("key")]);
const alarm = (page) => page.locator("[data-proof-alarm]");
const storedProofs = (page) => page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith("proof/")).map((key) => JSON.parse(localStorage[key])));
const filesOf = (subject) => until(subject, () => inbox.find((message) => message.subject.includes(subject))?.files);

/** voteAndLeave votes, and leaves once the phone has its proof. */
async function voteAndLeave(page, card, label) {
  await vote(page, card, label);
  await until("the proof is kept", () => page.evaluate(() => {
    const count = (prefix) => Object.keys(localStorage).filter((key) => key.startsWith(prefix)).length;
    return count("proof/") === count("signed/");
  }));
  await page.goto("about:blank");
}

/** visit opens a page without a card, and returns the states of the phone's proofs. */
async function visit(page, address = `${site}/en`) {
  await page.goto(address);
  await page.locator("[data-proofs] summary").waitFor();
  const states = await page.locator("[data-proof]").evaluateAll((all) => all.map((one) => one.dataset.proof));
  return [...new Set(states)].join();
}

async function staysCalm(page, state, address) {
  assert.equal(await visit(page, address), state);
  assert.ok(await alarm(page).isHidden());
}

async function download(page, control) {
  const [started] = await Promise.all([page.waitForEvent("download"), control.click()]);
  return readFile(await started.path(), "utf8");
}

/** verified returns what verify.html says of some files. */
async function verified(files, picture) {
  const page = await visitor(browser, { offline: true });
  await page.goto(pathToFileURL(file("verify.html")).href);
  for (const [name, text] of Object.entries(files)) {
    await page.locator("input[type=file]").first().setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
    await until("the file is read", () => page.locator("textarea").evaluateAll((all, wanted) => all.some(({ value }) => value === wanted), text));
  }
  await page.locator("form button").click();
  await page.locator("[data-answer] .answer").waitFor();
  if (picture) await looked(page, picture);
  const said = await page.locator("[data-answer]").innerText();
  await page.leave();
  return said;
}

async function count(node) {
  for (const title of titles) {
    await node.run(["election", "closing", title]);
    await node.run(["election", "close", title]);
  }
  await until("the secret votes are counted", async () => {
    await node.run(["election", "trustee", "count", "Secret"]).catch(() => {}); // unless it needs no approval
    return (await node.json("election", "status", "Secret")).decryption;
  });
}

before(async () => {
  dir = await mkdtemp(path.join(tmpdir(), "pyvnode-witness-"));
  smtp = await startSMTP(dir, inbox);
  browser = await open();
  network = await found("Rowing Club", ["Club"], "--mail-ca", smtp.ca);
  [club] = network.nodes;
  site = `http://${await freeAddress()}`;
  await club.run(["address", site]);
  await club.run(["receipt", "page", "--output", file("verify.html")]);
  await withVault("vault", "init");
  const server = ["--host", "127.0.0.1", "--port", String(smtp.port), "--user", smtp.user, "--password-file", "-"];
  await club.run(["mail", "setup", "--from", smtp.user, "--per-minute", "6000", ...server], smtp.password);

  const names = ["Ada", "Bo", "Cy", "Di"];
  await writeFile(file("people.csv"), `name,email\n${names.map((name) => `${name} Lee,${name}@example.org\n`).join("")}`);
  for (const title of titles) {
    const secrecy = title === "Secret" ? [] : ["--recorded"];
    ballots[title] = (await club.json("election", "define", "--title", title, "--option", "Ana", "--option", "Ben", "--voters", "card", ...secrecy)).ballot.ballot;
    await withVault("election", "roll", file("people.csv"), "--ballot", title, "--cards", file(title));
    await until("the ballot opens", () => club.json("election", "open", title));
    cards[title] = (await readFile(file(`${title}/cards.csv`), "utf8")).trim().split("\n").slice(1).map((row) => /http:[^\s,"]+#[^\s,"]+/.exec(row)[0]);
  }
  await club.run(["book", "create", "Boats", "--currency", "GBP"]);
  book = (await club.json("book", "balance", "Boats")).book;
  while (phones.length < names.length) phones.push(await visitor(browser, { viewport: { width: 375, height: 740 } }));
});
after(async () => {
  await browser?.close();
  await copy?.stop();
  await network?.end();
  smtp?.stop();
  await rm(dir, { recursive: true });
});

test("phones keep proofs without a click, and without the choice", async () => {
  for (const title of titles) await voteAndLeave(phones[0], cards[title][0], "Ana");
  await club.stop();
  copy = await club.copy("copy");
  await club.start();
  for (const title of titles) await Promise.all([1, 2, 3].map((n) => voteAndLeave(phones[n], cards[title][n], "Ben")));

  await staysCalm(phones[1], "present");
  const proofs = await storedProofs(phones[1]);
  assert.deepEqual(proofs.map(({ title }) => title).sort(), titles);
  assert.deepEqual(Object.keys(proofs[0]), ["vote_proof", "network", "origin", "seq", "hash", "path", "checkpoint", "ballot", "title", "time", "genesis"]);
  await phones[1].locator("[data-proofs] summary").click();
  await looked(phones[1], "proofs-present");
});

test("every phone makes the same requests, without a cookie", async () => {
  const asked = [];
  for (const page of phones) {
    const requests = [];
    const note = (request) => request.url().includes("/api/") && requests.push(request);
    page.on("request", note);
    await staysCalm(page, "present", `${site}/results/en`);
    page.off("request", note);
    asked.push(await Promise.all(requests.map(async (request) => ({ url: request.url(), ...await request.allHeaders() }))));
  }
  assert.equal(asked[0].length, 2);
  for (const requests of asked) assert.deepEqual(requests, asked[0]);
  for (const request of asked[0]) assert.ok(!request.cookie && !request.referer && !request["if-none-match"]);

  // The request for the page itself has cookies. Apart from their expiry, they are the same on all phones.
  const cookies = (await Promise.all(phones.map((page) => page.context().cookies()))).flat();
  assert.equal(new Set(cookies.map(({ value }) => value.split(".")[1])).size, titles.length);
});

test("a card fetches only its own receipt", async () => {
  const urls = [];
  for (const n of [0, 1]) {
    const page = phones[n];
    await enter(page, cards.Recorded[n]);
    await page.getByText("Keep a signed receipt").click();
    const [request, receipt] = await Promise.all([page.waitForRequest(/\/receipts\//), download(page, page.getByRole("button", { name: "Save a receipt" }))]);
    assert.match(await club.run(["verify", "-"], receipt), /"Action": "cast"/);
    urls.push(new URL(request.url()));
  }
  await looked(phones[1], "cast-own-receipt");

  const [own, other] = urls;
  const status = async (pathname) => (await fetch(site + pathname + own.search)).status;
  const [{ origin, seq }] = await storedProofs(phones[1]);
  assert.equal(await status(own.pathname), 200);
  assert.equal(await status(other.pathname), 403);
  assert.equal(await status(`${path.dirname(own.pathname)}/${path.basename(other.pathname)}`), 404);
  assert.equal(await status(`/results/receipts/${origin}/${seq}`), 403);
});

test("emails carry the gift's receipt and the signed result, which the result page links", async () => {
  await withVault("book", "donate", "Boats", "500", "--to", "Bank", "--ref", "G1", "--donor", "Ada Lee");
  await writeFile(file("donors.csv"), "reference,name,email\nG1,Ada Lee,ada@example.org\n");
  await withVault("book", "donors", "Boats", "--read", file("donors.csv"));
  await withVault("mail", "send", "acknowledgement", "Boats", "--yes");
  assert.match(await verified(await filesOf("donation"), "verify-money"), /£500\.00/);

  await count(club);
  const [page] = phones;
  for (const title of titles) {
    await withVault("mail", "send", "result", title, "--yes");
    const files = await filesOf(`Result: ${title}`);
    assert.match(await verified(files), /signed this result[^]*Ben\s+3 elected/);

    await until("the certificate is linked", async () => {
      await staysCalm(page, "present", `${site}/results/en/elections/${ballots[title]}`);
      return page.getByRole("link", { name: "Certificate", exact: true }).isVisible();
    });
    await page.getByRole("link", { name: "Certificate", exact: true }).click();
    assert.equal(await download(page, page.getByRole("link", { name: "certificate.json" })), files["certificate.json"]);
  }
  await looked(page, "certificate-alone");
});

test("a network fault raises no alarm", async () => {
  const faults = [(route) => route.abort("connectionreset"), (route) => route.fulfill({ body: "Log in to this Wi-Fi" }), (route) => route.fulfill({ json: {} })];
  for (const fault of faults) {
    await phones[1].route("**/api/v1/logs/**", fault, { times: 1 });
    await staysCalm(phones[1], "unknown");
  }
});

test("phones and emails expose a copy that was put back", async () => {
  await Promise.all(phones.map((page) => page.goto("about:blank")));
  await staysCalm(phones[2], "present", cards.Recorded[2]);
  await phones[2].getByRole("heading", { name: "Your vote was counted" }).waitFor();
  await club.stop();
  await copy.start(...club.options);

  // A page that has stayed open notices when it next asks about its card.
  expectFailures(/^403 \w+ \/api\/v1\/(cards|passes)/); // a restart ends passes and challenges
  await phones[2].evaluate(() => dispatchEvent(new Event("pageshow")));
  await alarm(phones[2]).locator("details.fold").waitFor(); // the status is the only box, and the proof is one tap away
  await phones[2].getByRole("heading", { name: "What you last sent from this device was lost" }).waitFor();
  assert.equal(await phones[2].locator(".note:visible").count(), 1);
  await looked(phones[2], "vote-lost");
  await phones[2].goto("about:blank");

  const page = phones[1];
  assert.equal(await visit(page), "missing", "the log is shorter");
  assert.match(await alarm(page).innerText(), /an older copy was restored on/);

  const forger = await visitor(browser);
  for (const title of titles) {
    for (const [n, label] of [[1, "Ana"], [2, "Ana"], [3, "Ben"]]) await voteAndLeave(forger, cards[title][n], label);
  }
  await copy.run(["book", "donate", "Boats", "50", "--to", "Bank", "--ref", "G1"]);
  await copy.run(["restore", "--nothing-lost"]);
  await count(copy);
  await copy.run(["audit", "--recount"]);

  assert.equal(await visit(phones[0]), "missing,present", "the copy has these votes, but not the results that the phone showed");
  assert.match(await alarm(phones[0]).innerText(), /a result that this device showed is no longer/);
  await page.context().clearCookies();
  assert.equal(await visit(page, `${site}/results/en`), "missing");
  assert.match(await alarm(page).innerText(), /The record has been changed[^]*reports no restore[^]*Secret[^]*Recorded/);
  const { "genesis.json": genesis, "donation-1.receipt": receipt } = await filesOf("donation");
  const proof = await download(page, alarm(page).getByRole("button", { name: "Save the proof" }).first());
  assert.match(await verified({ proof }, "verify-rewritten"), /The record was rewritten. Club signed two versions/);
  await assert.rejects(copy.run(["verify", "-"], proof), { code: 2, stderr: /verify.html/ });
  const honest = JSON.parse(proof);
  for (const later of [honest, { ...honest, hash: honest.later.hash }, { ...honest, hash: honest.hash.toUpperCase() }]) {
    assert.match(await verified({ genesis, proof: JSON.stringify({ ...honest, later }) }), /proves nothing/);
  }

  for (const title of titles) {
    await page.goto("about:blank");
    await enter(page, cards[title][1]);
    await page.getByRole("heading", { name: "What you last sent from this device was lost" }).waitFor();
    await alarm(page).waitFor();

    await writeFile(file("certificate.json"), (await filesOf(`Result: ${title}`))["certificate.json"]);
    await assert.rejects(copy.run(["election", "certificate", "--check", file("certificate.json")]), { code: 4, stderr: /ledger contradicts/ });
  }
  await looked(page, "proof-alarm");
  await page.getByRole("link", { name: "Check my vote in the record" }).click();
  await page.locator("[data-found]").getByText("it is not the one that this device sent").waitFor();
  await page.goto(`${site}/results/en/elections/${ballots.Secret}`);
  await page.getByText("the organiser has not signed this result").waitFor();
  await visit(page, `${site}/ar`);
  await looked(page, "proof-alarm-ar");

  await asMember(forger, copy);
  await forger.goto(`${site}/results/en/books/${book}/my-gift#G1`);
  assert.match(await verified({ genesis, now: await download(forger, forger.getByRole("link", { name: "Save a receipt" })) }), /£50\.00/);
  await writeFile(file("gift.receipt"), receipt);
  await assert.rejects(copy.run(["receipt", "refresh", file("gift.receipt")]), { stderr: /history differs/ });

  await visit(page);
  await page.getByRole("button", { name: "Hide this warning" }).click();
  await staysCalm(page, "present,missing"); // it has since witnessed the second results
});

test("a lagging node, a change of parties and another network at the same address raise no alarm", async (t) => {
  const address = await freeAddress();
  const partners = await found("League", ["Office", "North", "South"], "--web-cast-listen", (node) => (node.name === "Office" ? address : "off"));
  const [office, north, south] = partners.nodes;
  t.after(partners.end);
  await office.json("election", "define", "--recorded", "--title", "Roof", "--motion", "--voters", "card");
  const { code } = await office.json("election", "register", "Roof", "--commit", "ab".repeat(32), "--new-card");
  await office.json("election", "open", "Roof");
  await office.stop();
  const lagging = await office.copy("lagging");
  await office.peers(north, south);
  await office.start();
  await until("the office may write", async () => (await office.json("status")).signing === "ready");

  const page = await visitor(browser);
  const home = `http://${address}/en`;
  await voteAndLeave(page, { address: home, code }, "Yes");
  await staysCalm(page, "present", home);

  await office.json("election", "closing", "Roof");
  await office.json("election", "close", "Roof");
  for (const node of partners.nodes) await until("the result is signed", () => node.json("election", "result", "Roof", "--sign"));
  const first = (await office.json("status")).network;
  const { id } = await office.json("network", "propose", "--remove", "South");
  await until("North has approved", () => north.json("network", "approve", id));
  await until("the parties have changed", async () => (await office.json("status")).network !== first);
  await staysCalm(page, "present", home);
  await Promise.all(partners.nodes.map((node) => node.stop()));

  expectFailures(/^404 GET \/api\/v1\/logs\//);
  await copy.stop();
  for (const node of [lagging, club]) {
    await node.start("--web-cast-listen", address);
    await staysCalm(page, "unknown", home).finally(() => node.stop());
  }
});
