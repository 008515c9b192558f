// The recount page, for a club with one laptop and "Members only": in one click, offline, and after a rewrite.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFile, truncate, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { asMember, looked, open, plain, visitor } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { found, until } from "./nodes.mjs";
import { vote } from "./voting.mjs";

expectOutages(); // the node answers 503 while it writes the entry file

const options = ["--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0"];
const cards = {};
let network, club, backup, browser, member, site, ballot, book;

const file = (name) => path.join(network.home, name);
const register = (title, voter) => club.json("election", "register", title, "--voter", voter, "--commit", "9f".repeat(32), "--new-card");
const cast = (node, card, choice) =>
  until("the vote is taken", () => node.run(["vote", "-", "--node", node.ready.listen[0], "--yes", "--choice", choice], card.card_text));
const writable = (node) => until("the node may write", async () => (await node.json("status")).signing === "ready");
const details = (page) => page.locator("#details").innerText();

// finish casts the other two votes, and closes, decrypts and signs the ballot.
async function finish(node) {
  await cast(node, cards.ben, "ada");
  await cast(node, cards.cem, "bo");
  await node.json("election", "closing", "Chair");
  await until("the ballot closes", () => node.json("election", "close", "Chair"));
  await until("it is decrypted", () => node.json("election", "result", "Chair").catch(() => node.json("election", "trustee", "count", "Chair").then(() => false)));
  await until("it is signed", () => node.json("election", "certify", "Chair"));
}

// leads waits for the page's answer, and checks its first sentence.
async function leads(page, sentence) {
  assert.match(await page.locator("#lead .answer b").textContent(), sentence, await page.locator("main").innerText());
}

async function countAgain(address) {
  await member.goto(`${site}/en/${address}`);
  await member.getByRole("link", { name: "Count it again" }).click();
}

// offline opens the saved page without a network, and gives it files.
async function offline(t, ...names) {
  const page = await visitor(browser, { offline: true });
  t.after(page.leave);
  await page.goto(pathToFileURL(file("recount.html")).href);
  await page.locator("#files").setInputFiles(names.map(file));
  return page;
}

before(async () => {
  network = await found("Sampleton Rowing", ["Sampleton Rowing"], ...options);
  [club] = network.nodes;
  await club.json("book", "create", "Boats");
  await club.json("book", "fund", "Boats", "General");
  await club.json("book", "account", "Boats", "Bank", "--class", "holding", "--asset", "GBP/2");
  await club.json("book", "account", "Boats", "Gifts", "--class", "income", "--asset", "GBP/2");
  ({ ballot } = (await club.json("election", "define", "--title", "Chair", "--option", "Ada", "--option", "Bo", "--option", "<b>Cy</b>", "--sealed")).ballot);
  for (const voter of ["ana", "ben", "cem"]) cards[voter] = await register("Chair", voter);
  await until("the ballot opens", () => club.json("election", "open", "Chair"));

  await club.stop();
  backup = await club.copy("backup");
  await club.start();
  await writable(club);
  const status = await club.json("status");
  site = status.web_public;

  await club.json("book", "donate", "Boats", "500", "--ref", "G1");
  const balance = await club.json("book", "balance", "Boats");
  book = balance.book;
  await writeFile(file("gift.receipt"), await club.run(["receipt", `${balance.up_to.origin}/${balance.up_to.seq}`]));

  browser = await open();
  member = await visitor(browser);
  await vote(member, { address: `${status.web_cast}/en`, code: cards.ana.code }, "Ada");
  const proof = await member.waitForFunction(() => Object.entries(localStorage).find(([key]) => key.startsWith("proof/"))?.[1]);
  await writeFile(file("vote-proof.json"), await proof.jsonValue());
  await club.run(["export", "--raw", "--output", file("early.entries")]);

  await finish(club);
  await club.run(["election", "certificate", "Chair", "--summary", "--output", file("certificate.json")]);
  await club.run(["export", "--raw", "--output", file("chain.entries")]);
  await club.run(["receipt", "page", "--recount", "--output", file("recount.html")]);
});
after(async () => {
  await browser?.close();
  await backup?.stop();
  await network?.end();
});

test("a voting card does not open all records", async () => {
  expectFailures(/^403 GET \/files\/chain.entries/);
  await member.goto(`${site}/en/elections/${ballot}`);
  await member.getByText("A recount in your browser needs the member link.").waitFor();
  await member.getByRole("link", { name: "Enter the member link" }).click();
  await member.getByRole("textbox").waitFor();
  await member.goto(`${site}/files/recount.html#download`);
  await leads(member, /^Only members may read all records/);
});

test("one click recounts a secret ballot in a worker, and finds the member's proof", async () => {
  await asMember(member, club);
  const requested = [];
  member.on("request", (request) => requested.push(request.url()));
  await member.goto(`${site}/en/elections/${ballot}`);
  await looked(member, "recount-button");
  assert.doesNotMatch(requested.join(), /recount\.html|chain\.entries/);

  await member.addInitScript(() => {
    globalThis.states = new Set();
    new MutationObserver(([{ target }]) => globalThis.states.add(target.dataset.state)).observe(document, { subtree: true, attributeFilter: ["data-state"] });
  });
  await Promise.all([member.waitForEvent("worker"), member.getByRole("link", { name: "Count it again" }).click()]);
  await leads(member, /^This browser counted 3 votes and got the same result\.$/);
  assert.match(await member.evaluate(() => [...globalThis.states].join()), /auditing,reading,counting,same$/);
  assert.match(await details(member), /Chair: It was recorded, but a later vote.*Ada is elected\.\s+Ada\s+2\s+66\.7%\s+Bo\s+1\s+33\.3%\s+<b>Cy<\/b>\s+0\s+0\.0%.*matches a signed result.*What was not checked/s);
  assert.doesNotMatch(member.url(), /proof/);

  const { recount } = await club.json("audit", file("chain.entries"), "--recount");
  assert.ok((await member.locator("#details").textContent()).includes(recount.ballots[0].digest));
  await looked(member, "recount-same");
  await member.getByRole("button", { name: "العربية" }).click();
  await looked(member, "recount-same-ar");
});

test("the saved page has the hash that the program prints", async () => {
  const [download] = await Promise.all([member.waitForEvent("download"), member.locator("#save").click()]);
  const saved = await readFile(await download.path());
  assert.equal(createHash("sha256").update(saved).digest("hex"), (await club.json("version")).recount_page);
});

test("a meeting is recounted with its items", async () => {
  const meeting = (step, ...more) => until(`meeting ${step}`, () => club.json("meeting", step, "AGM", ...more));
  const defined = await club.json("meeting", "define", "--title", "AGM");
  const card = await register("AGM", "ana");
  await meeting("add", "--recorded", "--title", "Captain", "--option", "Di", "--option", "Ed");
  await meeting("start");
  await meeting("check-in", "ana");
  await meeting("open");
  await cast(club, card, "di");
  await meeting("close");
  await meeting("end");

  await countAgain(`elections/${defined.ballot.ballot}`);
  await leads(member, /^This browser counted 1 vote and got the same result/);
});

test("a book and an earlier ballot are recounted after a change of parties", async () => {
  await club.json("network", "propose", "--name", "Sampleton Boat Club");
  await until("the book is carried", async () => (await club.json("book", "balance", "Boats")).forward.joined);
  await club.json("book", "donate", "Boats", "20", "--ref", "G2");
  site = (await club.json("status")).web_public;
  await asMember(member, club);

  await countAgain(`books/${book}`);
  await leads(member, /^This browser added up 2 book entries and got the same balance/);
  assert.match(await details(member), /520\.00 GBP.*carried over correctly/s);
  await looked(member, "recount-book");
  await member.goBack();
  await looked(member, "recount-book-button");

  await countAgain(`elections/${ballot}`);
  await leads(member, /^This browser counted 3 votes and got the same result/);
  await countAgain("check");
  await leads(member, /^This browser counted 4 votes/);
  await member.goBack();
  await looked(member, "recount-check");
});

test("the page works offline, with files dropped on it", async (t) => {
  const page = await offline(t, "gift.receipt", "vote-proof.json", "certificate.json");
  await leads(page, /^Nothing has been checked yet. Now add the file of all records/);
  await page.getByText("only as honest as that computer").waitFor();

  const dataTransfer = await page.evaluateHandle((bytes) => {
    const dropped = new DataTransfer();
    dropped.items.add(new File([new Uint8Array(bytes)], "renamed"));
    return dropped;
  }, [...(await readFile(file("chain.entries")))]);
  await page.dispatchEvent("main", "drop", { dataTransfer });
  await page.locator(".answer.good").waitFor();
  assert.equal(await page.getByText("It matches the records.").count(), 2);
  assert.equal(await page.getByText("It was recorded, but a later vote may have replaced it.").count(), 1);

  await leads(await offline(t, "early.entries", "certificate.json"), /^You have a receipt for something that is not in these records/);
});

test("a file that is chosen while the page is busy gets the last answer", async (t) => {
  await writeFile(file("large.entries"), "");
  await truncate(file("large.entries"), 50_000_001);

  // The script starts before the end of the page arrives. With the clock paused, it is still waiting for that end.
  const loading = await visitor(browser, { offline: true });
  t.after(loading.leave);
  await loading.clock.pauseAt(Date.now() + 3_600_000);
  await loading.goto(pathToFileURL(file("recount.html")).href);
  await loading.locator("#files").setInputFiles(file("large.entries"));
  await loading.clock.runFor(1000);
  await leads(loading, /larger than 50 MB/);

  // The first file is still being read when the second is dropped.
  const reading = await offline(t);
  await reading.evaluate(() => {
    for (const size of [1, 50_000_001]) {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([new Uint8Array(size)], "chain.entries"));
      document.dispatchEvent(new DragEvent("drop", { dataTransfer }));
    }
  });
  await reading.waitForFunction(() => document.querySelector("progress").hidden);
  await leads(reading, /larger than 50 MB/);

  const counting = await offline(t);
  await Promise.all([counting.waitForEvent("worker"), counting.locator("#files").setInputFiles(file("chain.entries"))]);
  await counting.locator("#files").setInputFiles(file("gift.receipt"));
  await counting.getByText("It matches the records.").waitFor();
});

test("the page works on a static host without HTTPS", async (t) => {
  const page = await visitor(browser);
  t.after(page.leave);
  await page.route(`http://${plain}/**`, (route) => route.fulfill({ path: file(path.basename(new URL(route.request().url()).pathname)) }));
  await page.goto(`http://${plain}/mirror/recount.html#download`);
  await leads(page, /^This browser counted 3 votes/);
});

test("a receipt, a proof, a certificate and an earlier copy each expose a rewrite", async (t) => {
  await member.leave();
  await club.stop();
  await backup.start(...options);
  await writable(backup);
  await backup.json("book", "donate", "Boats", "50", "--ref", "G1");
  await cast(backup, cards.ana, "bo");
  await finish(backup);
  await backup.run(["export", "--raw", "--output", file("rewritten.entries")]);

  const page = await offline(t, "rewritten.entries", "gift.receipt", "vote-proof.json", "certificate.json");
  await leads(page, /^The records have been changed since your receipt was signed/);
  assert.equal(await page.getByText("something else in its place").count(), 3);
  await looked(page, "recount-rewritten");

  const both = await offline(t, "rewritten.entries", "early.entries");
  await leads(both, /^Two copies of the records contradict each other/);
  assert.match(await details(both), /counted the file rewritten.entries.*early.entries: It contradicts/s);
  await leads(await offline(t, "early.entries", "chain.entries"), /^This browser counted 3 votes/);
});

test("a damaged file, a large file and an old browser each get advice", async (t) => {
  await truncate(file("early.entries"), 3000);
  const damaged = await offline(t, "early.entries");
  await leads(damaged, /damaged or incomplete/);
  await damaged.locator("#files").setInputFiles(file("chain.entries"));
  await damaged.locator(".answer.good").waitFor();

  await truncate(file("early.entries"), 50_000_001);
  const page = await offline(t, "early.entries");
  const command = page.locator("#lead").getByText("pyvnode audit chain.entries --recount");
  await leads(page, /larger than 50 MB/);
  await command.waitFor();

  await page.addInitScript(() => delete globalThis.DecompressionStream);
  await page.reload();
  await leads(page, /^This browser cannot run the count/);
  await command.waitFor();
  await looked(page, "recount-unsupported");
});
