// The shortest way through the product, counted: from the first start to an open vote, and a member's vote.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { asMember, looked, meter, open, picture, visitor } from "./browser.mjs";
import { crowd } from "./crowd.mjs";
import { expectOutages } from "./failures.mjs";
import { Node, until } from "./nodes.mjs";
import { received } from "./voting.mjs";

expectOutages(); // a node restarts when it enters a new network

const budget = { screens: 12, clicks: 20, taps: 3 };
const names = ["Erin", "Femi", "Gita", "Hugo", "Ines", "Jon", "Kofi"].flatMap((first) => ["Marsh", "Osei", "Patel", "Reid", "Silva", "Wong"].map((last) => `${first} ${last}`));
let home, node, browser, page, links;

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  node = await new Node(home, "Millbrook Garden Society", "node").start();
  browser = await open();
});
after(async () => {
  await browser?.close();
  await node?.stop();
  if (home) await rm(home, { recursive: true });
});

/**
 * cardLinks returns the links in the cards' QR codes, from the mail merge of the same cards.
 * @returns {Promise<string[]>}
 */
async function cardLinks() {
  const table = await page.request.post(`${page.url()}/cards/print`, { form: { as: "table" }, headers: { Origin: new URL(page.url()).origin } });
  const rows = (await table.text()).trim().split("\n").slice(1);
  return rows.map((row) => viaLoopback(/http:[^\s,"]+#[^\s,"]+/.exec(row)[0]));
}

/**
 * viaLoopback returns a link to the node's address in the room, with the host replaced by loopback.
 * @param {string} link
 * @returns {string}
 */
const viaLoopback = (link) => Object.assign(new URL(link), { hostname: "127.0.0.1" }).href;

const press = (name) => page.getByRole("button", { name, exact: true }).click();
const follow = (name) => page.getByRole("link", { name }).click();
const next = () => page.locator("main .go").innerText();

test("from the first start to an open vote with members and cards", async (t) => {
  const members = path.join(home, "members.csv");
  const rows = names.map((name, i) => `${name},${101 + i},${i === 2 ? "" : `member${i}@example.org`}\n`);
  await writeFile(members, `Name,Number,Email\n${rows.join("")}`);
  page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  const used = await meter(page);

  await page.goto(pathToFileURL(path.join(node.data, "setup.html")).href);
  await page.getByLabel("Your name").fill("sam");
  await page.getByLabel("Choose a password").fill("correct horse battery");
  await press("Continue");
  await follow("Hold a vote");
  await page.getByLabel("Just us").check();
  await page.getByLabel("Name of your organisation").fill(node.name);
  await press("Continue");

  await page.getByLabel("Title", { exact: true }).fill("Elect the chair");
  await page.getByLabel("Candidate 1", { exact: true }).fill("Amira Khalil");
  await page.getByLabel("Candidate 2", { exact: true }).fill("Ben Okafor");
  await page.locator("[data-preview]").getByText("Ben Okafor").waitFor();
  await looked(page, "new-vote");
  await press("Publish now");

  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), page.getByLabel("Your list of members").click()]);
  await chooser.setFiles(members);
  for (const field of ["#passphrase", "#again"]) await page.locator(field).fill("a plot for every member");
  await press("Check the list");
  await press("Add 42 members");

  await page.getByText("42 members can vote.").waitFor();
  await looked(page, "tasks");
  await press("Voters are in this room");
  await follow("Use this address");

  const [sheet] = await Promise.all([page.waitForEvent("popup"), press("Print 42 cards")]);
  await sheet.getByText("Erin Marsh").first().waitFor();
  links = await cardLinks();
  await sheet.close();

  await until("opening is next", async () => (await next()) === "Open voting");
  await follow("Open voting");
  await looked(page, "open-voting");
  await press("Open voting");
  await page.getByText("0 of 42 have voted").waitFor();

  t.diagnostic(`${used.screens.length} screens and ${used.clicks} clicks: ${used.screens.join(", ")}`);
  assert.ok(used.screens.length <= budget.screens, `${used.screens.length} screens`);
  assert.ok(used.clicks <= budget.clicks, `${used.clicks} clicks`);
});

test("a member with a link votes in three taps, and finds that the vote counts", async () => {
  const phone = await visitor(browser, { viewport: { width: 375, height: 667 } });
  const used = await meter(phone);
  await phone.goto(links[0]);
  await phone.getByLabel("Amira Khalil").click();
  await phone.locator("[data-step=choose] .go").click();
  await phone.locator("[data-step=review]").waitFor();
  await picture(phone, "secret-review");
  await phone.locator("[data-step=review] .go").click();
  await received(phone);
  assert.equal(used.clicks, budget.taps);

  const tracker = await phone.locator("[data-step=done] [data-tracker]").innerText();
  await phone.goto(viaLoopback(await phone.locator("a[href*=my-vote]").first().evaluate((link) => link.href)));
  await until("the vote is found", async () => {
    await phone.getByLabel("Tracking code").fill(tracker);
    await phone.getByRole("button", { name: "Find my vote" }).click();
    return (await phone.locator("[data-found] .note").innerText()).includes("Your vote counts");
  });
  await phone.leave();
  await page.getByText("1 of 42 have voted").waitFor();
  await looked(page, "tasks-open");
});

test("closing asks for confirmation while most members have not voted", async () => {
  await follow("Close voting");
  await page.getByLabel("I have read this").waitFor();
  await follow("Cancel");
});

test("the home page shows the turnout and a book's balance", async (t) => {
  const tasks = page.url();
  const [ballot] = /[0-9a-f]{64}/.exec(tasks);
  const others = await crowd(home, new URL(links[0]).origin);
  await others.vote(links.slice(1, 34).map((link, i) => ({ link, i })), ballot, ({ i }) => (i < 20 ? "Amira Khalil" : "Ben Okafor"));
  const { book } = (await node.json("book", "create", "Society accounts")).book;
  for (const [name, use] of [["Bank", "holding"], ["Donations", "income"]]) await node.run(["book", "account", book, name, "--class", use, "--asset", "GBP/2"]);
  await node.run(["book", "fund", book, "General"]);
  await node.run(["book", "donate", book, "4386.50"]);

  // With a backup and an observer, there is nothing to warn about.
  await node.run(["backup", path.join(home, "backup"), "--copied-elsewhere", "--passphrase-file", "-"], "four words for later\n");
  const peers = path.join(home, "peers.json");
  await writeFile(peers, await node.run(["peers", "--bootstrap"]));
  const observer = new Node(home, "Observer", "observer");
  await node.run(["network", "observer", "admit", observer.name, (await observer.json("identity", "--create")).origin]);
  await observer.start("--peers", peers);
  t.after(() => observer.stop());
  await until("the warnings are gone", async () => !(await node.json("status")).warnings?.length);
  await page.goto(node.ready.web);
  await page.getByText("34 of 42 have voted.").waitFor();
  await page.getByText("4,386.50 GBP").waitFor();
  await looked(page, "home");
  await page.goto(tasks);
});

test("the organiser closes voting and sees the result", async () => {
  await follow("Close voting");
  await press("Close voting");
  await follow("See the result");
  await page.getByRole("row", { name: "Amira Khalil" }).getByText("elected").waitFor();
  await looked(page, "result");
  const result = viaLoopback(await page.getByRole("link", { name: "Result page" }).getAttribute("href"));
  await asMember(page, node);
  await page.goto(result);
  await page.getByRole("heading", { name: "Elect the chair" }).first().waitFor();
  await page.getByText("Amira Khalil is elected.").waitFor();
  await picture(page, "election");
  await page.leave();
});
