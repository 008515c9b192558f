// From four nodes that were only started to a network of four parties, in browsers alone.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { asMember, firstUser, looked, open, visitor, welcome } from "./browser.mjs";
import { expectOutages } from "./failures.mjs";
import { Node, until } from "./nodes.mjs";

expectOutages(); // a node restarts when it enters a new network

const names = ["Electoral office", "Oak Party", "Elm Party", "Observers"];
let home, browser, nodes;
const pages = new Map(); // of each node, the page of its administrator
const password = "correct horse battery";

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  nodes = names.map((name, i) => new Node(home, name, `node${i + 1}`));
  for (const node of nodes) await node.start();
  browser = await open();
});
after(async () => {
  await browser?.close();
  await Promise.all((nodes ?? []).map((node) => node.stop()));
  if (home) await rm(home, { recursive: true });
});

const phrase = (page) => page.locator(".phrase li").allTextContents();

// administrator makes the first user of a node that was only started, and returns his page.
async function administrator(node) {
  const page = await visitor(browser);
  pages.set(node, page);
  await firstUser(page, node, "anna", password);
  return page;
}

test("each gets an administrator, by the file in its data directory", async () => {
  const visit = await visitor(browser);
  await welcome(visit, nodes[0]);
  await visit.getByLabel("Your name").waitFor();
  await looked(visit, "welcome");
  await visit.leave();
  for (const node of nodes) await administrator(node);
});

// invite has a party answer the founder's invitation, and both compare the words.
async function invite(founder, guest, look) {
  const page = pages.get(founder);
  const theirs = pages.get(guest);
  await page.getByRole("link", { name: `Invitation for ${guest.name}` }).click();
  const invitation = await page.getByLabel("The invitation").inputValue();
  if (look) await looked(page, "invitation");
  await page.locator("a.back").click();

  if (theirs.url().endsWith("/setup")) await theirs.getByRole("link", { name: "Join by invitation" }).click();
  if (look) await looked(theirs, "start-join");
  await theirs.getByLabel("Paste the invitation here").fill(`Dear friends,\n> ${invitation.slice(0, 70)}\n> ${invitation.slice(70)} See you.`);
  await theirs.getByRole("button", { name: "Read the invitation" }).click();
  await theirs.getByText(`${founder.name} invites you`).waitFor();
  if (look) await looked(theirs, "invited");
  await theirs.getByRole("button", { name: "Accept" }).click();
  await theirs.getByText(`Call ${founder.name}`).waitFor();
  if (look) await looked(theirs, "setup-call");
  await page.getByText(`Call ${guest.name}`).waitFor(); // by itself, not by loading again
  if (look) {
    await page.locator("summary", { hasText: "How partners reach this computer" }).click(); // open, because the node listens on loopback
    await looked(page, "setup-answered");
  }
  assert.deepEqual(await phrase(page), await phrase(theirs));
  assert.equal((await phrase(page)).length, 4);
  await theirs.getByRole("button", { name: "The words are the same" }).click();
  await theirs.getByText("You are ready").waitFor();
  await page.getByRole("button", { name: "The words are the same" }).click();
  await page.getByText(`Call ${guest.name}`).waitFor({ state: "detached" });
}

test("one invites the others, they compare words, and it founds the network", async () => {
  const [founder, ...guests] = nodes;
  const page = pages.get(founder);
  await looked(page, "start");
  await page.getByRole("link", { name: "Hold a vote" }).click();
  await looked(page, "start-who");
  await page.getByLabel("Us and other organisations").check();
  await page.getByLabel("Name of your organisation").fill(founder.name);
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByLabel("Name for your shared record").fill("City election");
  await page.getByLabel("Partner organisations", { exact: true }).fill(guests.map((node) => node.name).join("\n"));
  await looked(page, "start-partners");
  await page.getByRole("button", { name: "Create the invitations" }).click();
  await page.getByRole("heading", { name: "City election" }).waitFor();
  await looked(page, "setup-plan");
  for (const [i, guest] of guests.entries()) await invite(founder, guest, i === 0);
  await page.getByRole("button", { name: "Finish setting up" }).click();
  await page.getByText(names.join(", ")).waitFor();
  await looked(page, "setup-found");
  await page.getByRole("button", { name: "Finish setting up" }).click();
  for (const node of nodes) { // all of them, by themselves
    const page = pages.get(node);
    await page.getByRole("heading", { name: "Home" }).waitFor({ timeout: 60_000 });
    await page.getByText("All 3 partners have confirmed everything.").waitFor({ timeout: 60_000 });
    await until("it may write", async () => (await node.json("status")).signing === "ready");
  }
  await looked(page, "setup-done");
});

test("an invited party sees what waits for it, without reloading", async () => {
  const [office, oak] = nodes;
  const draft = path.join(home, "draft.json");
  const questions = [{ text: "Who is mayor?", options: ["Ana", "Ben"] }];
  await writeFile(draft, JSON.stringify({ title: "City council", questions, desks: [oak.ready.id], voters: "desk" }));
  const { ballot } = (await office.json("election", "define", "--recorded", draft)).ballot;
  const theirs = pages.get(oak);
  const waits = theirs.getByRole("listitem").filter({ hasText: "City council" }).getByRole("link", { name: "Open the desk" });
  await waits.waitFor();
  await looked(theirs, "overview-waiting");
  await waits.click();
  await theirs.getByRole("button", { name: "Open the desk" }).click();
  await theirs.getByRole("heading", { name: "City council" }).waitFor();

  // The private details are protected where they are first needed, and the page then appears.
  const page = pages.get(office);
  await page.goto(new URL("unlock?next=/votes", office.ready.web).href);
  await looked(page, "unlock");
  for (const field of ["#passphrase", "#again"]) await page.locator(field).fill("four words for voters");
  await page.getByRole("button", { name: "Save and continue" }).click();
  await page.getByRole("link", { name: "City council" }).waitFor();

  const [list, secret] = [path.join(home, "voters.csv"), path.join(home, "passphrase.txt")];
  await writeFile(list, `Name;Number;Desk\nCarla;1;${oak.name}\nCem;2;${oak.name}\n`);
  await writeFile(secret, "four words for voters\n");
  await office.run(["election", "roll", list, "--ballot", ballot, "--passphrase-file", secret]);
  await until("it opens", () => office.run(["election", "open", ballot]));
  await page.getByRole("link", { name: "Home", exact: true }).click();
  await page.getByText("0 of 2 have voted.").waitFor();
  await office.run(["election", "closing", ballot]);
  await until("it is closed", () => office.run(["election", "close", ballot]));

  await theirs.getByRole("link", { name: "Home", exact: true }).click();
  await theirs.getByRole("link", { name: "sign the result" }).click();
  await theirs.getByRole("button", { name: "Sign this result" }).waitFor();
  await theirs.getByRole("button", { name: "Sign this result" }).click();
  await theirs.getByRole("heading", { name: "City council" }).waitFor();
  await theirs.goto(oak.ready.web);
  assert.equal(await theirs.getByRole("link", { name: "sign the result" }).count(), 0);
});

test("a partner sees a book's balance on its home page, and finds the book", async () => {
  const [, oak, elm] = nodes;
  const keep = (...args) => oak.json("book", ...args);
  const { book } = (await keep("create", "Campaign")).book;
  for (const [name, use] of [["Cash", "holding"], ["Gifts", "income"], ["Costs", "spending"]]) await keep("account", book, name, "--class", use, "--asset", "EUR/2");
  await keep("fund", book, "General");
  await keep("donate", book, "250");
  await keep("pay", book, "90", "--purpose", "posters");
  const theirs = pages.get(elm);
  await theirs.getByText("160.00 EUR").waitFor();
  await looked(theirs, "home-partner");
  await theirs.getByRole("searchbox").fill("campaign");
  await theirs.keyboard.press("Enter");
  await theirs.getByRole("heading", { name: "Campaign" }).waitFor();
});

test("a backup in the browser brings back a lost node", async () => {
  const lost = nodes[3];
  const page = pages.get(lost);
  await page.goto(lost.ready.web);
  await page.getByRole("link", { name: "Back up now" }).first().click();
  for (const field of ["#passphrase", "#again"]) await page.locator(field).fill("four words for later");
  await page.locator("#code").fill(password);
  await page.getByRole("button", { name: "Make a backup" }).click();
  const download = page.getByRole("link", { name: "Download the backup" });
  await download.waitFor();
  await looked(page, "backup");
  const saving = page.waitForEvent("download");
  await download.click();
  const file = path.join(home, "backup.tar");
  await (await saving).saveAs(file);
  await lost.stop();

  const fresh = await new Node(home, lost.name, "again").start();
  nodes.push(fresh);
  await firstUser(page, fresh, "ben", "only until it is restored");
  await page.getByRole("link", { name: "Restore from a backup" }).click();
  await looked(page, "start-restore");
  await page.getByLabel("Backup file").setInputFiles(file);
  await page.getByLabel("Passphrase of the backup").fill("four words for later");
  await page.getByRole("button", { name: "Restore the backup" }).click();
  await page.getByLabel("Password").waitFor({ timeout: 60_000 }); // its users are those of the lost one
  await until("it writes again", async () => (await fresh.json("status")).signing === "ready");
  assert.equal((await fresh.json("status")).id, lost.ready.id);
});

test("the treasurer leaves, and another party goes on with the book in a new network", async () => {
  const [office, , elm] = nodes;
  const next = await new Node(home, "Pine Party", "next").start("--web-public-listen", "127.0.0.1:0");
  nodes.push(next);
  const theirs = await administrator(next);
  const page = pages.get(elm);
  const change = async (on, node) => {
    await on.goto(new URL("parties", node.ready.web).href);
    await on.getByText("Too many partners are gone for good").click();
    await on.getByRole("link", { name: "Start a new shared record" }).click();
  };
  await change(page, elm);
  await looked(page, "setup-next");
  const plan = page.locator("section", { hasText: "Invite your partners" });
  assert.equal(await plan.getByLabel("Name of your organisation").inputValue(), elm.name);
  await plan.getByLabel("Name for your shared record").fill("City election 2");
  await plan.getByLabel("Partner organisations").fill(`${office.name}\n${next.name}`);
  await plan.getByRole("button", { name: "Create the invitations" }).click();
  await change(pages.get(office), office);
  for (const guest of [office, next]) await invite(elm, guest);
  await page.getByRole("button", { name: "Finish setting up" }).click();
  await page.getByText("City election ends.").waitFor();
  await page.getByText('The result of "City council" has no certificate.').waitFor();
  await page.getByLabel("Continue, although").check();
  await page.getByRole("button", { name: "Finish setting up" }).click();
  await until("the new network runs", async () => (await next.json("status")).name === "City election 2");

  // The next treasurer gets the records of before from the others.
  await until("the earlier records are there", async () => {
    await theirs.goto(new URL("earlier", next.ready.web).href);
    return theirs.getByRole("link", { name: "Campaign" }).isVisible();
  });
  await looked(theirs, "earlier");
  await theirs.getByRole("button", { name: "Continue this book" }).click();
  await theirs.getByText("Cash opens with 160.00 EUR for General.").waitFor();
  await looked(theirs, "earlier-forward");
  await theirs.getByRole("button", { name: "Continue this book" }).click();
  await theirs.getByText("160.00 EUR").first().waitFor();
  const book = theirs.url();

  // Others compare it with their own copy.
  await until("it waits for the others", async () => {
    await page.goto(elm.ready.web);
    return page.getByRole("link", { name: "Check the opening balances" }).isVisible();
  });
  await page.getByRole("link", { name: "Check the opening balances" }).click();
  await page.getByText("The opening balances match the earlier book.").waitFor();
  await looked(page, "opening");
  await page.getByRole("button", { name: "Confirm the opening balances" }).click();
  await until("the next treasurer sees it", async () => {
    await theirs.goto(`${book}/opening`);
    return theirs.getByText(`Confirmed by ${elm.name}`).isVisible();
  });

  // Members find the election of before, and its result.
  await asMember(theirs, next);
  await theirs.getByRole("link", { name: "City election", exact: true }).click();
  await theirs.getByRole("link", { name: "City council" }).waitFor();
  await looked(theirs, "earlier-public");
  await theirs.getByRole("link", { name: "City council" }).click();
  await theirs.getByText("Ana").first().waitFor();
});
