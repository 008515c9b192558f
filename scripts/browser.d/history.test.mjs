// Pages about a stolen key and about earlier networks: one approved change, and one that nobody approved.
import assert from "node:assert/strict";
import { readFile, rename, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { choose, write } from "./bookkeeping.mjs";
import { asMember, login, looked, open, visitor } from "./browser.mjs";
import { expectOutages } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";

expectOutages(); // a node is stopped while its pages are open

let network, office, north, south, browser, ours, anna, first, book;

before(async () => {
  network = await found("Relief", ["Office", "North", "South"], "--web-public-listen", "127.0.0.1:0");
  [office, north, south] = network.nodes;
  first = (await office.json("status")).network;
  await office.json("book", "create", "Wells", "--trustee", "North", "--trustee", "South");
  await office.json("book", "fund", "Wells", "General");
  await office.json("book", "account", "Wells", "Bank", "--class", "holding", "--asset", "USD/2");
  await office.json("book", "account", "Wells", "Gifts", "--class", "income", "--asset", "USD/2");
  await office.run(["book", "donate", "Wells", "100", "--ref", "G1", "--wait", "confirmed"]);
  book = (await office.json("book", "balance", "Wells")).book;
  browser = await open();
  ours = await visitor(browser);
  anna = await user(office, "anna", "admin", "treasurer");
  await login(ours, office, anna);
});
after(async () => {
  await browser?.close();
  await network?.end();
});

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const visit = (page, node, to) => page.goto(new URL(to, node.ready.web).href);

test("the owner of a stolen key sees the alarm, and revokes the key", async () => {
  await south.stop();
  const thief = await south.copy("thief");
  await thief.start();
  await until("the thief has written", () => thief.run(["put", "--kind", "note", "by=thief", "--wait", "confirmed"]).catch(() => null));
  await thief.stop();
  await south.start();
  await until("the alarm is raised", async () => (await south.json("status")).warnings.some(({ reason }) => reason === "foreign-entries"));

  const page = await visitor(browser);
  const sam = await user(south, "sam", "admin");
  await login(page, south, sam);
  await visit(page, south, "network/key");
  await page.getByText("Someone else has used this computer’s key.").waitFor();
  await looked(page, "history-stolen-key");
  await page.locator("input[name=code]").fill(await sam.code());
  await page.getByLabel("I understand").check();
  await press(page, "Revoke the key");
  await page.getByText("This key no longer counts.").waitFor();
  await page.leave();
  await until("the office knows", async () => (await office.run(["status"])).includes("was revoked"));
  await south.stop();
});

test("the book, its gifts and their receipts span an approved change", async () => {
  const { id } = await office.json("network", "propose", "--remove", "South");
  await until("North has approved", () => north.json("network", "approve", id).catch(() => null));
  await until("the book is carried", async () => (await office.json("book", "balance", "Wells").catch(() => null))?.forward?.trustees === 1);

  await visit(ours, office, `books/${book}/do/organisation`);
  await write(ours, { "Legal name": "Wells Trust", "Registration number": "1234567" });
  await visit(ours, office, `books/${book}/accounts`);
  await ours.getByText("Wells Trust").waitFor();
  await ours.getByText("This book continued when the partners changed.").waitFor();
  await looked(ours, "history-book");
  await visit(ours, office, `books/${book}/entry?ref=G1`);
  await choose(ours, "Record a refund");
  await write(ours, { "Amount, if only a part": "10" });
  assert.equal((await office.json("book", "balance", "Wells")).held[0].balance, "90.00");

  const page = await visitor(browser);
  await asMember(page, office);
  const site = (await office.json("status")).web_public;
  await page.goto(`${site}/ar/books/${book}`);
  await looked(page, "history-public-book-ar");
  await page.goto(`${site}/en/books/${book}/my-gift`);
  await page.getByRole("textbox").fill("G1");
  await page.keyboard.press("Enter");
  const link = await page.getByRole("link", { name: "Save a receipt" }).getAttribute("href");
  const receipt = await (await page.request.get(new URL(link, site).href)).text();

  // The offline page checks a receipt of the later network against the first ID.
  const { header } = await office.json("put", "--kind", "note", "text=later");
  const later = await until("it has a receipt", () => office.run(["receipt", header]).catch(() => null));
  const file = path.join(network.home, "verify.html");
  await writeFile(file, await office.run(["receipt", "page"]));
  for (const text of [receipt, later]) {
    await page.goto(pathToFileURL(file).href);
    await page.locator("#receipt").fill(text);
    await page.locator("#genesis").fill(await readFile(path.join(office.data, "handovers.json"), "utf8"));
    await page.locator("#network").fill(first);
    await press(page, "Check");
    await page.locator("[data-answer=holds] .answer.good").waitFor();
  }
  await page.leave();
});

test("after a change that nobody approved, late records wait for the administrator", async () => {
  await north.stop();
  const { header } = await office.json("put", "--kind", "note", "text=too late");
  await office.stop();
  await north.json("network", "create", "--name", "Relief again", "--private", "--party", "North", "--member", `Office=${office.ready.id}`, "--successor-of", north.data);
  await office.json("network", "join", path.join(north.data, "genesis.json"));
  await north.start();
  await office.peers(north);
  await office.start();
  await until("the record is reported", async () => {
    const status = await office.json("status").catch(() => null);
    return status?.signing === "ready" && status.warnings.some(({ reason }) => reason === "unconfirmed-records");
  });

  await login(ours, office, anna);
  await visit(ours, office, "network/unconfirmed");
  await ours.getByLabel("too late").first().waitFor();
  await looked(ours, "history-unconfirmed");
  await press(ours, "Record them now");
  await ours.getByText("1 record was added.").waitFor();
  assert.equal((await office.json("get", header)).ended, undefined);

  await visit(ours, office, "network");
  await ours.getByText(/since the partners last changed, \d+ of \d+ are confirmed/).waitFor();
  await looked(ours, "history-network");

  await visit(ours, office, "earlier");
  await ours.getByText("The earlier partners did not approve this change.").waitFor();
  await looked(ours, "history-unapproved");
  await asMember(ours, office);
  await ours.getByText("Its partners did not approve the change.").waitFor();
  await looked(ours, "history-public-home");
});

test("the records and the audit cover all three networks", async () => {
  await visit(ours, office, "records?kind=book");
  await ours.locator(`a[href*="ref=${first.slice(0, 12)}/"]`).last().click();
  await ours.locator(`a[href*="/receipts/${first.slice(0, 12)}/"]`).waitFor();

  await visit(ours, office, "audit");
  await press(ours, "Start an audit");
  await ours.getByRole("link", { name: "Show the result" }).click();
  await ours.getByText("Nothing is damaged.").waitFor();
  await ours.getByText("is signed and matches").waitFor();
  await ours.getByText("did not sign its successor").waitFor();
  await looked(ours, "history-audit");
});

test("the page Network claims no equal records while an earlier ledger is missing", async () => {
  const checksum = ours.getByRole("heading", { name: "Checksum of the records", exact: true });
  await visit(ours, office, "network");
  await checksum.waitFor();

  // Neither node can fetch the ledger from the other.
  for (const node of [north, office]) {
    await node.stop();
    await rename(path.join(node.data, "earlier"), `${node.data}.earlier`);
  }
  await north.start();
  await office.peers(north);
  await office.start();

  await login(ours, office, anna);
  await visit(ours, office, "network");
  await ours.getByRole("rowheader", { name: "may have older records that are missing here" }).waitFor();
  assert.equal(await checksum.count(), 0);
  assert.equal(await ours.getByText(/the same as here|has the same records/).count(), 0);
  await looked(ours, "history-incomplete");
});
