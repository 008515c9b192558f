// The shortest way through the product, counted: every default, from an empty directory to a vote from home behind a real proxy.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { looked, meter, open, picture, visitor, welcome } from "./browser.mjs";
import { freePort } from "./ports.mjs";
import { startCaddy } from "./caddy.mjs";
import { crowd } from "./crowd.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Node, until } from "./nodes.mjs";
import { fillMailbox, startSMTP } from "./smtp.mjs";
import { received } from "./voting.mjs";

expectOutages(); // a node restarts when it enters a new network

const budget = { screens: 10, nextScreens: 3, taps: 3 };
const names = ["Erin", "Femi", "Gita", "Hugo", "Ines", "Jon", "Kofi"].flatMap((first) => ["Marsh", "Osei", "Patel", "Reid", "Silva", "Wong"].map((last) => `${first} ${last}`));
const emailed = 4; // few, because the default pace is one email in three seconds
const password = "correct horse battery";
const passphrase = "a plot for every member";
const inbox = [];
let home, target, caddy, smtp, node, browser, page, used, phone, link;

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  smtp = await startSMTP(home, inbox);
  target = `127.0.0.1:${await freePort()}`;
  caddy = await startCaddy(home, target);
  node = new Node(home, "Millbrook Garden Society", "node");
  await node.start("--public-listen", target, "--acme-roots", caddy.roots, "--mail-ca", smtp.ca); // a free port, and the tests' certificates
  browser = await open();
  page = await visitor(browser, { ignoreHTTPSErrors: true, timezoneId: "Europe/London" });
  phone = await visitor(browser, { ignoreHTTPSErrors: true, viewport: { width: 375, height: 667 }, proxy: { server: caddy.mobile } });
  used = await meter(page);
});
after(async () => {
  await browser?.close();
  await node?.stop();
  await caddy?.stop();
  smtp?.stop();
  if (home) await rm(home, { recursive: true });
});

const press = (name) => page.getByRole("button", { name, exact: true }).click();
const follow = (name) => page.getByRole("link", { name }).click();

/** screen waits for a page, and checks its words. With a name, it also checks its looks. */
async function screen(heading, name) {
  await page.getByRole("heading", { name: heading }).waitFor();
  assert.doesNotMatch(await page.locator("body").innerText(), /\b(node|partner|desk|keyholder|digest)s?\b/i);
  if (name) await looked(page, name);
}

/** printedLinks returns the links on the cards that were not emailed, from their mail merge. */
async function printedLinks() {
  const form = { as: "table", who: "not-emailed" };
  const table = await page.request.post(`${page.url()}/cards/print`, { form, headers: { Origin: new URL(page.url()).origin } });
  const rows = (await table.text()).trim().split("\n").slice(1);
  return rows.map((row) => /https:[^\s,"]+#[^\s,"]+/.exec(row)[0]);
}

async function fillElection(title) {
  await page.getByLabel("Title", { exact: true }).fill(title);
  await page.getByLabel("Candidate 1", { exact: true }).fill("Amira Khalil");
  await page.getByLabel("Candidate 2", { exact: true }).fill("Ben Okafor");
}

test("from the first start to an open vote with members and cards", async (t) => {
  const members = path.join(home, "members.csv");
  const rows = names.map((name, i) => `${name},${101 + i},${i < emailed ? `member${i}@example.org` : ""}\n`);
  await writeFile(members, `Name,Number,Email\n${rows.join("")}`);

  await welcome(page, node);
  await screen("Welcome");
  await picture(page, "welcome");
  await page.getByLabel("Your name").fill("sam");
  await page.getByLabel("Choose a password").fill(password);
  await press("Continue");

  await screen("Who will check your votes?");
  await page.getByLabel("Name of your organisation").fill(node.name);
  await press("Continue");

  await screen("Where are your voters?", "where");
  await page.getByText(`tailscale funnel --bg http://${target}`).waitFor();
  await page.getByLabel("The address that the command shows").fill(caddy.url);
  await press("Connect");

  await page.getByText("Waiting for a phone").waitFor();
  await phone.goto(caddy.url);
  await page.getByText("A phone or another device opened the page").waitFor();
  await screen("Test the voting page", "phone-test");
  await follow("Use this address");

  await fillElection("Elect the chair");
  await page.locator("[data-preview]").getByText("Ben Okafor").waitFor();
  await screen("New vote", "new-vote");
  await press("Save and continue");

  await screen("Import a list of members");
  await page.getByLabel("Your list of members").setInputFiles(members);
  for (const field of ["#passphrase", "#again"]) await page.locator(field).fill(passphrase);
  await press("Check the list");

  await screen("Check the list");
  await press("Add 42 members");

  await screen("Email");
  await fillMailbox(page, smtp);
  await press("Save and send a test");

  await page.getByLabel("Your message").fill("Two of us are standing, so please have your say.");
  await screen("Ready to open", "open-and-send");
  await press(`Open and send ${emailed} emails`);

  await screen("Voting is open", "voting-open");
  await page.getByRole("button", { name: `Print ${names.length - emailed} cards` }).waitFor();
  t.diagnostic(`${used.clicks} clicks: ${used.screens.join(", ")}`);
  assert.equal(withoutProgress(used.screens).length, budget.screens);
});

/** withoutProgress drops the progress bar that a busy machine shows in place of the review. */
const withoutProgress = (screens) => screens.filter((screen, i) => !screen.includes("/drafts/") || screen !== screens[i - 1]);

test("the proxy does not reach the console", async () => {
  expectFailures(/^404 GET /);
  for (const path of ["/login", "/console/login", "/votes", "/api/v1/status"]) assert.equal((await phone.goto(caddy.url + path)).status(), 404);
});

test("a member with a link votes in three taps", async () => {
  const card = await until("the card arrives", () => inbox.find((message) => message.to.startsWith("member")));
  assert.match(card.text, /please have your say/);
  [link] = card.text.match(/^https:\S+$/m);

  const taps = await meter(phone);
  await phone.goto(link);
  await phone.getByLabel("Amira Khalil").click();
  await phone.locator("[data-step=choose] .go").click();
  await phone.locator("[data-step=review]").waitFor();
  await picture(phone, "secret-review");
  await phone.locator("[data-step=review] .go").click();
  await received(phone);
  await phone.getByRole("heading", { name: "Your vote is in" }).waitFor();
  assert.equal(taps.clicks, budget.taps);
  assert.doesNotMatch(await phone.locator("main").innerText(), /partner/);
  const trackingCode = await phone.locator("[data-step=done] [data-tracker]").innerText();
  const tracker = await phone.locator("[data-full-tracker]").textContent();
  await phone.goto("about:blank");

  const tasks = page.url();
  const { voter } = await node.json("election", "explain", /[0-9a-f]{64}/.exec(tasks)[0], tracker);
  await page.goto(`${tasks}/voter/${voter}`);
  await page.getByText(trackingCode).waitFor(); // so that the officer can compare it with the member's
  await page.goto(node.ready.web);
  await screen("Home");
  await page.goto(tasks);
  await page.getByText("1 of 42 have voted").waitFor();
  await page.getByText(`${emailed} cards emailed.`).waitFor();
});

test("the home page shows the turnout and a book's balance", async (t) => {
  const tasks = page.url();
  const [ballot] = /[0-9a-f]{64}/.exec(tasks);
  const others = await crowd(home, `http://${target}`);
  const links = await printedLinks();
  await others.vote(links.slice(0, 33).map((link, i) => ({ link, i })), ballot, ({ i }) => (i < 20 ? "Amira Khalil" : "Ben Okafor"));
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
  await screen("Close voting");
  await press("Close voting"); // an ordinary close has no box to tick
  await page.getByRole("link", { name: "See the result" }).waitFor();
  await page.getByText("Decrypt the totals").waitFor({ state: "hidden" });
  await screen(/^Elect/);
  await follow("See the result");
  await page.getByRole("row", { name: "Amira Khalil" }).getByText("elected").waitFor();
  await looked(page, "result");
  await follow("Result page"); // without a card, although it is for members only
  await page.getByText("Amira Khalil is elected.").waitFor();
  await picture(page, "election");
});

test("the member's link says that the vote was counted", async () => {
  await phone.goto(link);
  await phone.getByText("Your vote was counted", { exact: true }).locator("visible=true").waitFor();
});

test("a member recounts from the result email, but not with their card", async () => {
  const [ballot] = /[0-9a-f]{64}/.exec(page.url());
  const recount = phone.getByRole("link", { name: "Count it again" });
  await phone.goto(`${caddy.url}/results/en/elections/${ballot}`);
  await phone.getByText("A recount in your browser needs the member link.").waitFor();
  assert.equal(await recount.count(), 0);

  const before = inbox.length;
  await page.goto(`${node.ready.web}/elections/${ballot}`);
  await follow("Email the result");
  await page.getByText("It opens every book and recorded vote").waitFor();
  await page.getByLabel("Add the member link").check();
  await looked(page, "result-email");
  await press(`Send ${emailed} emails`);
  await until("the results are sent", () => inbox.length === before + emailed);

  await phone.goto(inbox.at(-1).text.match(/^https\S+\/members#\S+$/m)[0], { waitUntil: "commit" });
  await phone.getByRole("link", { name: /^Elect/ }).click();
  await recount.click();
  await phone.getByText("This browser counted 34 votes and got the same result.").waitFor();
  await phone.context().clearCookies();
});

test("after a restart, a password still logs in, and the next election takes three screens", async () => {
  for (const tab of [page, phone]) await tab.goto("about:blank"); // result pages poll the proxy
  await node.stop();
  await assert.rejects(node.run(["run", "--public-console"]), /never served at a proxy/);
  await node.start();
  await page.goto(node.ready.web);
  await page.getByLabel("Name").fill("sam");
  await page.getByLabel("Password").fill(password);
  await press("Log in");
  await page.getByRole("link", { name: "New vote" }).waitFor();

  used.screens.length = 0;
  await follow("New vote");
  await fillElection("Elect the treasurer");
  await page.getByLabel("Passphrase").fill(passphrase);
  await press("Save and continue");
  await press(`Open and send ${emailed} emails`);
  await screen("Voting is open");
  assert.equal(withoutProgress(used.screens).length, budget.nextScreens);
});

test("a meeting's long poll runs to its end through the proxy", async () => {
  const { ballot } = (await node.json("meeting", "define", "--title", "AGM")).ballot;
  const { code } = await node.json("member-link");
  await phone.goto(`${caddy.url}/results/en/members#${code}`, { waitUntil: "commit" });
  await phone.locator("[data-poll]").waitFor();

  const read = (query) => phone.evaluate(async (url) => (await fetch(url)).json(), `/api/v1/meetings/${ballot}?language=en${query}`);
  const { tag } = await read("");
  assert.ok(tag);
  assert.equal((await read(`&after=${tag}`)).tag, tag); // nothing changes, so it takes 25 seconds
});
