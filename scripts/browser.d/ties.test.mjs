// A secret ballot on one laptop that ends in a tie, which the organiser settles by lot.
import assert from "node:assert/strict";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { asMember, looked, open, visitor, welcome } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Node } from "./nodes.mjs";
import { choose, enter, send } from "./voting.mjs";

expectOutages(); // a node restarts when it enters a new network

let home, node, browser, page;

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

const press = (name) => page.getByRole("button", { name, exact: true }).click();
const follow = (name) => page.getByRole("link", { name }).click();
const keys = async () => (await readdir(path.join(node.data, "trustees"))).filter((name) => name.endsWith(".json"));

test("one laptop holds a secret ballot, and a lot settles its tie", async () => {
  const members = path.join(home, "members.csv");
  await writeFile(members, "Name\nErin Member\nFemi Member\n");
  page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await welcome(page, node);
  await page.getByLabel("Your name").fill("sam");
  await page.getByLabel("Choose a password").fill("correct horse battery");
  await press("Continue");
  await page.getByLabel("Name of your organisation").fill(node.name);
  await press("Continue");
  await page.getByLabel("In this room").check();
  await press("Voters are in this room");
  await follow("Use this address");

  assert.ok(await page.getByLabel("This computer holds the only key").isChecked());
  await page.getByLabel("Title", { exact: true }).fill("Elect the chair");
  await page.getByLabel("Candidate 1", { exact: true }).fill("Amira Sample");
  await page.getByLabel("Candidate 2", { exact: true }).fill("Ben Example");
  await page.getByLabel("On paper").check();
  assert.ok(await page.getByLabel("Close voting automatically").isChecked());

  // The login ends while the form is being filled in.
  expectFailures(/^401 POST \/votes\/new/);
  await page.context().clearCookies();
  await press("Save and continue");
  assert.equal(await page.getByLabel("Name").inputValue(), "sam");
  await looked(page, "relogin");
  await page.getByLabel("Password").fill("correct horse battery");
  await press("Log in and carry on");

  await page.getByLabel("Your list of members").setInputFiles(members);
  for (const field of ["#passphrase", "#again"]) await page.locator(field).fill("a plot for every member");
  await press("Check the list");
  await press("Add 2 members");
  await looked(page, "sole-ready");
  await press("Open voting");
  await page.getByRole("button", { name: "Print 2 cards" }).waitFor();
  const table = await page.request.post(`${page.url()}/cards/print`, { form: { as: "table" }, headers: { Origin: new URL(page.url()).origin } });
  const rows = (await table.text()).trim().split("\n").slice(1);
  const links = rows.map((row) => Object.assign(new URL(/http:[^\s,"]+#[^\s,"]+/.exec(row)[0]), { hostname: "127.0.0.1" }));
  assert.equal(new Set(links.map(String)).size, 2);

  for (const [i, name] of ["Amira Sample", "Ben Example"].entries()) {
    const phone = await visitor(browser, { viewport: { width: 375, height: 667 } });
    await enter(phone, links[i].href);
    await choose(phone, name);
    await phone.locator("[data-step=review] [data-sole-key]").getByText(node.name).waitFor();
    await looked(phone, "sole-review");
    await send(phone);
    await phone.leave();
  }

  assert.equal((await keys()).length, 1);
  await page.reload();
  await page.locator("a[href$='/do/closing']").click();
  await page.getByText("2 of 2 have voted").waitFor();
  await page.getByText("you also agree to decrypt the totals").waitFor();
  await looked(page, "sole-closing");
  await page.getByLabel("although the totals could show how individual members voted").check();
  await press("Close voting");
  await page.getByText("This computer destroyed the key").waitFor();
  assert.deepEqual(await keys(), []);

  await page.getByText("Amira Sample and Ben Example are tied.").waitFor();
  await looked(page, "tie-tasks");
  await follow("See the result");
  await page.getByRole("heading", { name: "Tied for the last seat" }).waitFor();
  await page.getByLabel("Draw lots").check();
  await page.getByRole("combobox", { name: "Who won?" }).selectOption("Ben Example");
  await page.getByRole("textbox", { name: "Note" }).fill("Drawn by the treasurer");
  await looked(page, "tie");
  await press("Review the decision");
  await looked(page, "tie-review");
  await press("Record the decision");
  await page.getByRole("row", { name: "Ben Example" }).getByText("elected").waitFor();
  await looked(page, "tie-settled");

  const result = Object.assign(new URL(await page.getByRole("link", { name: "Result page" }).getAttribute("href")), { hostname: "127.0.0.1", search: "" });
  await asMember(page, node);
  for (const [name, url] of [["tie-public", result.href], ["tie-minutes", `${result.href}/minutes`], ["tie-arabic", result.href.replace("/en/", "/ar/")]]) {
    await page.goto(url);
    await page.getByText("Drawn by the treasurer").waitFor();
    await looked(page, name);
  }
  await page.leave();
});
