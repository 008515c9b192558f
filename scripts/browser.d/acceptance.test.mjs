// The shortest way through the product, counted: from the first start to an open vote, and a member's vote.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { looked, meter, open, visitor } from "./browser.mjs";
import { Node, until } from "./nodes.mjs";
import { received } from "./voting.mjs";

const budget = { screens: 12, clicks: 20, taps: 3 };
let home, node, browser, page, link;

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  node = await new Node(home, "Sampleton Garden Society", "node").start();
  browser = await open();
});
after(async () => {
  await browser?.close();
  await node?.stop();
  if (home) await rm(home, { recursive: true });
});

/**
 * cardLink returns the link in a card's QR code, from the mail merge of the same cards.
 * @returns {Promise<string>}
 */
async function cardLink() {
  const table = await page.request.post(`${page.url()}/cards/print`, { form: { as: "table" }, headers: { Origin: new URL(page.url()).origin } });
  return viaLoopback(/http:[^\s,"]+#[^\s,"]+/.exec(await table.text())[0]);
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
  await writeFile(members, "Name,Number,Email\nErin Member,101,erin@example.org\nFemi Member,102,femi@example.org\nGita Member,103,\n");
  page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  const used = await meter(page);

  await page.goto(pathToFileURL(path.join(node.data, "setup.html")).href);
  await page.getByLabel("Your name").fill("sam");
  await page.getByLabel("Choose a password").fill("correct horse battery");
  await press("Continue");
  await follow("Hold a vote");
  await page.getByLabel("Just us").check();
  await page.getByLabel("For public elections").check();
  await page.getByLabel("Name of your organisation").fill(node.name);
  await press("Continue");

  await page.getByLabel("Title", { exact: true }).fill("Elect the chair");
  await page.getByLabel("Candidate 1", { exact: true }).fill("Amira Sample");
  await page.getByLabel("Candidate 2", { exact: true }).fill("Ben Example");
  await page.locator("[data-preview]").getByText("Ben Example").waitFor();
  await looked(page, "new-vote");
  await press("Publish now");

  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), page.getByLabel("Your list of members").click()]);
  await chooser.setFiles(members);
  for (const field of ["#passphrase", "#again"]) await page.locator(field).fill("a plot for every member");
  await press("Check the list");
  await press("Add 3 members");

  await page.getByText("3 members can vote.").waitFor();
  await looked(page, "tasks");
  await press("Voters are in this room");
  await follow("Use this address");

  const [sheet] = await Promise.all([page.waitForEvent("popup"), press("Print 3 cards")]);
  await sheet.getByText("Erin Member").first().waitFor();
  link = await cardLink();
  await sheet.close();

  await until("opening is next", async () => (await next()) === "Open voting");
  await follow("Open voting");
  await looked(page, "open-voting");
  await press("Open voting");
  await page.getByText("0 of 3 have voted").waitFor();

  t.diagnostic(`${used.screens.length} screens and ${used.clicks} clicks: ${used.screens.join(", ")}`);
  assert.ok(used.screens.length <= budget.screens, `${used.screens.length} screens`);
  assert.ok(used.clicks <= budget.clicks, `${used.clicks} clicks`);
});

test("a member with a link votes in three taps", async () => {
  const phone = await visitor(browser, { viewport: { width: 375, height: 667 } });
  const used = await meter(phone);
  await phone.goto(link);
  await phone.getByLabel("Amira Sample").click();
  await phone.locator("[data-step=choose] .go").click();
  await phone.locator("[data-step=review] .go").click();
  await received(phone);
  assert.equal(used.clicks, budget.taps);
  await phone.leave();
  await page.getByText("1 of 3 have voted").waitFor();
  await looked(page, "tasks-open");
});

test("the organiser closes voting and sees the result", async () => {
  await follow("Close voting");
  await page.getByLabel("I have read this").check(); // most members have not voted
  await press("Close voting");
  await follow("See the result");
  await page.getByRole("row", { name: "Amira Sample" }).getByText("elected").waitFor();
  await looked(page, "result");
  await page.goto(viaLoopback(await page.getByRole("link", { name: "Result page" }).getAttribute("href")));
  await page.getByRole("heading", { name: "Elect the chair" }).first().waitFor();
  await page.leave();
});
