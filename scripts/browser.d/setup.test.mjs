// From four nodes that were only started to a network of four parties, in browsers alone.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { looked, open, reauthenticate, visitor } from "./browser.mjs";
import { Node, authenticator, until } from "./nodes.mjs";

const names = ["Electoral office", "Oak Party", "Elm Party", "Observers"];
let home, browser, nodes;
const pages = new Map(); // of each node, the page of its administrator
const codes = new Map(); // and what tells the codes of that one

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
async function administrator(node, look) {
  const page = await visitor(browser);
  pages.set(node, page);
  await page.goto(pathToFileURL(path.join(node.data, "setup.html")).href);
  await page.getByRole("heading", { name: "Set up this node" }).waitFor();
  if (look) await looked(page, "welcome");
  await page.getByLabel("Your name").fill("anna");
  await page.getByLabel("A new password").fill("correct horse battery");
  await page.getByRole("button", { name: "Continue" }).click();
  const code = authenticator(await page.locator("code.id").textContent());
  codes.set(node, code);
  if (look) {
    await looked(page, "welcome-factor");
    await page.getByLabel("six digits").fill("000000");
    await page.getByRole("button", { name: "Log in" }).click();
    await page.getByRole("alert").waitFor();
  }
  await page.getByLabel("six digits").fill(await code());
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("heading", { name: "Find a network for this node" }).waitFor();
  return page;
}

test("each gets an administrator, by the file in its data directory", async () => {
  for (const [i, node] of nodes.entries()) await administrator(node, i === 0);
});

// invite has a party answer the founder's invitation, and both compare the words.
async function invite(founder, guest, look) {
  const page = pages.get(founder);
  const theirs = pages.get(guest);
  await page.getByRole("link", { name: `Invitation for ${guest.name}` }).click();
  const invitation = await page.getByLabel("The invitation").inputValue();
  if (look) await looked(page, "invitation");
  await page.locator("a.back").click();

  await theirs.getByLabel("Paste the invitation here").fill(`Dear friends,\n> ${invitation.slice(0, 70)}\n> ${invitation.slice(70)} See you.`);
  await theirs.getByRole("button", { name: "Read the invitation" }).click();
  await theirs.getByText(`${founder.name} invites you`).waitFor();
  if (look) await looked(theirs, "invited");
  await theirs.getByRole("button", { name: "Accept" }).click();
  await theirs.getByText(`Call ${founder.name}`).waitFor();
  if (look) await looked(theirs, "setup-call");
  await page.getByText(`Call ${guest.name}`).waitFor(); // by itself, not by loading again
  if (look) await looked(page, "setup-answered");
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
  await looked(page, "setup");
  const plan = page.locator("section", { hasText: "We invite the others" });
  await plan.getByLabel("Name of the network").fill("City election");
  await plan.getByLabel("Name of your organisation").fill(founder.name);
  await plan.getByLabel("The other organisations").fill(guests.map((node) => node.name).join("\n"));
  await plan.getByRole("button", { name: "Make the invitations" }).click();
  await page.getByRole("heading", { name: "City election" }).waitFor();
  await looked(page, "setup-plan");
  for (const [i, guest] of guests.entries()) await invite(founder, guest, i === 0);
  await page.getByRole("button", { name: "Found the network" }).click();
  await page.getByText(names.join(", ")).waitFor();
  await looked(page, "setup-found");
  await page.getByRole("button", { name: "Found the network" }).click();
  for (const node of nodes) { // all of them, by themselves
    const page = pages.get(node);
    await page.getByRole("heading", { name: "Overview" }).waitFor({ timeout: 60_000 });
    for (const name of names) await page.getByRole("cell", { name }).waitFor();
    await page.getByText("writing", { exact: true }).waitFor({ timeout: 60_000 });
  }
  await looked(page, "setup-done");
});

test("the new network holds an election, and the others sign its result", async () => {
  const [office, oak] = nodes;
  const page = pages.get(office);
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  await page.getByRole("link", { name: "Voters", exact: true }).click();
  await press("Give me the role officer");
  await reauthenticate(page, codes.get(office));
  await page.getByLabel("Choose a passphrase").fill("four words for voters");
  await page.getByLabel("Repeat it").fill("four words for voters");
  await press("Create the vault");
  await page.getByRole("link", { name: "Elections", exact: true }).click();
  await page.getByRole("link", { name: "Define a ballot" }).click();
  await page.getByLabel("Title").fill("City council");
  await page.getByLabel("Question", { exact: true }).fill("Who is mayor?");
  await page.getByLabel("Options", { exact: true }).fill("Ana\nBen");
  await page.getByLabel("Everybody. Each vote is public").check();
  await page.getByRole("group", { name: "Where people vote" }).getByLabel(office.name).check();
  await press("Preview it");
  await press("Define this ballot");
  await page.getByRole("heading", { name: "City council" }).waitFor();
  const ballot = page.url();
  const list = path.join(home, "voters.csv");
  await writeFile(list, `Name;Number;Desk\nCarla;1;${office.name}\nCem;2;${office.name}\n`);
  await page.goto(`${ballot}/list`);
  await page.getByLabel("File from a spreadsheet").setInputFiles(list);
  await press("Check the list");
  await press("Register 2 voters");
  await page.getByText("The list was entered.").waitFor();

  // act takes the step of a ballot that waits, from the overview if others wait for it.
  const act = async (step, says) => {
    await page.goto(`${ballot}/do/${step}`);
    await page.getByText("This cannot be undone.").waitFor();
    for (const tick of await page.locator("main form input[type=checkbox]").all()) await tick.check();
    await page.locator("main form button").click();
    await until(says, async () => {
      await page.goto(ballot);
      return page.getByText(says).first().isVisible();
    });
  };
  await page.goto(office.ready.web);
  const waits = page.getByRole("listitem").filter({ hasText: "City council" });
  await waits.getByRole("link", { name: "Open the desk" }).waitFor();
  await looked(page, "overview-waiting");
  await act("serve", "open for voters");
  await act("open", "It is open.");
  await page.goto(`${ballot}/desk`);
  await press("Give me the role desk");
  await reauthenticate(page, codes.get(office));
  for (const voter of ["Carla", "Cem"]) {
    await page.locator("#voter").fill(voter);
    await page.keyboard.press("Enter");
    await page.getByLabel("Ana").check();
    await page.keyboard.press("Enter");
    await page.locator("button:focus").waitFor();
    await page.keyboard.press("Enter");
    await page.getByRole("status").getByText("Saved.").waitFor();
  }
  await act("closing", "It is closed, and the result is final.");

  const theirs = pages.get(oak);
  await theirs.getByRole("link", { name: "Elections", exact: true }).click();
  await theirs.getByRole("button", { name: "Give me the role officer" }).click();
  await reauthenticate(theirs, codes.get(oak));
  await theirs.getByRole("link", { name: "Overview", exact: true }).click();
  await theirs.getByRole("link", { name: "Sign the result" }).click();
  await theirs.getByRole("button", { name: "Sign the result" }).click();
  await theirs.getByRole("heading", { name: "City council" }).waitFor();
  await theirs.goto(oak.ready.web);
  assert.equal(await theirs.getByRole("link", { name: "Sign the result" }).count(), 0);
});

test("it keeps a book for a month, and another party sees the books closed", async () => {
  const [, oak, elm] = nodes;
  const page = pages.get(oak);
  const choose = (name) => page.getByRole("link", { name, exact: true }).click();
  const write = async (fields) => {
    for (const [name, value] of Object.entries(fields)) {
      const field = page.getByLabel(name, { exact: true });
      if (await field.evaluate((element) => element.tagName === "SELECT")) await field.selectOption(value);
      else await field.fill(value);
    }
    await page.getByRole("button", { name: "Preview" }).click();
    await page.getByRole("button", { name: "Write it into the book" }).click();
    await page.getByRole("heading", { name: "About this book" }).waitFor();
  };
  await choose("Books");
  await page.getByRole("button", { name: "Give me the role treasurer" }).click();
  await reauthenticate(page, codes.get(oak));
  await choose("Start a book");
  await write({ Title: "Campaign" });
  for (const name of ["Cash", "Gifts", "Costs"]) {
    await page.getByRole("link", { name: "Add it" }).first().click();
    await write({ Name: name, "Currency or unit": "EUR/2" });
  }
  await choose("Add a fund");
  await write({ Name: "General" });
  const day = new Date(Date.now() - 40 * 86_400_000).toISOString().slice(0, 10); // in a month that is over
  await choose("Enter a gift");
  await write({ Amount: "250", Day: day });
  await choose("Enter a payment");
  await write({ Amount: "90", Day: day, Purpose: "posters" });
  await choose("Close a period");
  const month = new Date(`${day.slice(0, 7)}-01`);
  month.setUTCMonth(month.getUTCMonth() + 1, 0);
  await write({ "Last day of the period": month.toISOString().slice(0, 10) });
  await page.locator("input[type=search]").fill("campaign"); // from the head of any page
  await page.keyboard.press("Enter");
  await page.getByText("160.00 EUR in all").waitFor();
  const theirs = pages.get(elm);
  await theirs.goto(new URL("books", elm.ready.web).href);
  await theirs.getByRole("button", { name: "Give me the role treasurer" }).click();
  await reauthenticate(theirs, codes.get(elm));
  await theirs.getByRole("link", { name: "Campaign" }).click();
  await theirs.getByText("160.00 EUR in all").waitFor();
});

test("a backup in the browser brings back a lost node", async () => {
  const lost = nodes[3];
  const page = pages.get(lost);
  await page.goto(lost.ready.web);
  await page.getByRole("link", { name: /Without it, this node can never write again/ }).click();
  for (const label of ["Passphrase", "The same passphrase again"]) await page.getByLabel(label, { exact: true }).fill("four words for later");
  await page.locator("#code").fill(await codes.get(lost)());
  await page.getByRole("button", { name: "Make a backup" }).click();
  const saving = page.waitForEvent("download");
  await looked(page, "backup");
  await page.getByRole("link", { name: "Save it" }).click();
  const file = path.join(home, "backup.tar");
  await (await saving).saveAs(file);
  await lost.stop();

  const fresh = await new Node(home, lost.name, "again").start();
  nodes.push(fresh);
  await page.goto(pathToFileURL(path.join(fresh.data, "setup.html")).href);
  await page.getByLabel("Your name").fill("ben");
  await page.getByLabel("A new password").fill("only until it is restored");
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByLabel("six digits").fill(await authenticator(await page.locator("code.id").textContent())());
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByText("We had a node before").click();
  await page.getByLabel("File of the backup").setInputFiles(file);
  await page.getByLabel("Its passphrase").fill("four words for later");
  await page.getByRole("button", { name: "Restore it" }).click();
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
    await on.goto(new URL("network", node.ready.web).href);
    await on.getByRole("link", { name: "Change the parties" }).click();
  };
  await change(page, elm);
  await looked(page, "setup-next");
  const plan = page.locator("section", { hasText: "We invite the others" });
  assert.equal(await plan.getByLabel("Name of your organisation").inputValue(), elm.name);
  await plan.getByLabel("Name of the network").fill("City election 2");
  await plan.getByLabel("The other organisations").fill(`${office.name}\n${next.name}`);
  await plan.getByRole("button", { name: "Make the invitations" }).click();
  await change(pages.get(office), office);
  for (const guest of [office, next]) await invite(elm, guest);
  await page.getByRole("button", { name: "Found the network" }).click();
  await page.getByText("The network City election ends.").waitFor();
  await page.getByRole("button", { name: "Found the network" }).click();
  await until("the new network runs", async () => (await next.json("status")).name === "City election 2");

  // The next treasurer gets the records of before from the others.
  const choose = (name) => theirs.getByRole("link", { name, exact: true }).click();
  await until("the earlier records are there", async () => {
    await theirs.goto(new URL("earlier", next.ready.web).href);
    const role = theirs.getByRole("button", { name: "Give me the role treasurer" });
    if (await role.isVisible()) await role.click();
    await reauthenticate(theirs, codes.get(next));
    return theirs.getByRole("link", { name: "Campaign" }).isVisible();
  });
  await looked(theirs, "earlier");
  await theirs.getByRole("button", { name: "Continue this book" }).click();
  await theirs.getByText("Cash opens with 160.00 EUR for General.").waitFor();
  await looked(theirs, "earlier-forward");
  await theirs.getByRole("button", { name: "Continue this book" }).click();
  await theirs.getByText("160.00 EUR in all").waitFor();
  const book = theirs.url();

  // Others compare it with their own copy.
  await until("it waits for the others", async () => {
    await page.goto(elm.ready.web);
    return page.getByRole("link", { name: "Compare the opening" }).isVisible();
  });
  await page.getByRole("link", { name: "Compare the opening" }).click();
  await page.getByText("The book opens with exactly what the earlier network had.").waitFor();
  await looked(page, "opening");
  await page.getByRole("button", { name: "Confirm the opening" }).click();
  await until("the next treasurer sees it", async () => {
    await theirs.goto(`${book}/opening`);
    return theirs.getByText(`Confirmed by ${elm.name}`).isVisible();
  });

  // Everybody finds the election of before, and its result.
  await theirs.goto((await next.json("status")).web_public);
  await theirs.getByRole("link", { name: "City election", exact: true }).click();
  await theirs.getByText("This network has ended").waitFor();
  await looked(theirs, "earlier-public");
  await theirs.getByRole("link", { name: "City council" }).click();
  await theirs.getByText("Ana").first().waitFor();
  await choose("Elections and books");
});
