// A network of one party admits a partner, replaces its key and removes it, in browsers alone.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { firstUser, looked, open, visitor } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Node, until } from "./nodes.mjs";

expectOutages(); // a node restarts when it enters a new network

let home, browser, office, oak, ours, theirs;

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  office = new Node(home, "Office", "office");
  oak = new Node(home, "Oak Party", "oak");
  await office.start();
  await oak.start();
  browser = await open();
  ours = await visitor(browser);
  theirs = await visitor(browser);
  await firstUser(ours, office, "anna", "correct horse battery");
  await office.json("book", "create", "Relief fund");
  await firstUser(theirs, oak, "otto", "correct horse battery");
});
after(async () => {
  await browser?.close();
  await Promise.all([office?.stop(), oak?.stop()]);
  if (home) await rm(home, { recursive: true });
});

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const showParties = (page, node) => page.goto(new URL("parties", node.ready.web).href);

// switched waits until both nodes run in the network after the given number of changes.
async function switched(changes) {
  for (const node of [office, oak]) {
    await until(`${node.name} has switched`, async () => {
      const status = await node.json("network", "status").catch(() => null);
      return status?.state === "active" && status.history.length === changes + 1;
    });
  }
}

test("a newcomer answers an invitation, and is added", async () => {
  expectFailures(/^422 POST \/parties\/propose$/);
  await ours.goto(new URL("network", office.ready.web).href);
  await ours.getByRole("link", { name: "Partners", exact: true }).click();
  await press(ours, "Review the change");
  await ours.getByText("The proposal changes nothing").waitFor();
  await ours.getByLabel("Name of the organisation").fill(oak.name);
  await press(ours, "Create an invitation");
  const invitation = await ours.getByLabel("Invitation for Oak Party").inputValue();
  await looked(ours, "parties-invited");
  await ours.getByLabel("Name of the organisation").fill("Ash");

  await theirs.getByRole("link", { name: "Join by invitation" }).click();
  await theirs.getByLabel("Paste the invitation here").fill(invitation);
  await press(theirs, "Read the invitation");
  await theirs.getByText("You are invited as").waitFor();
  await theirs.locator("button.go").click();
  await theirs.getByText("You have answered the invitation").waitFor();
  await looked(theirs, "parties-answered");
  await press(theirs, "Withdraw your answer");
  await theirs.getByText("so that they do not count on you").waitFor();
  await looked(theirs, "parties-withdraw-answer");
  await theirs.goto(oak.ready.web);
  await theirs.getByRole("heading", { name: "Waiting to join" }).waitFor();
  await looked(theirs, "home-invited");
  await theirs.getByRole("link", { name: "See your answer" }).click();
  await theirs.getByText("You have answered the invitation").waitFor();

  await ours.getByLabel("Add Oak Party").uncheck();
  assert.equal(await ours.getByLabel("Name of the organisation").inputValue(), "Ash"); // the answer has updated the page
  await press(ours, "Review the change");
  await ours.getByText("The proposal changes nothing").waitFor();
  assert.equal(await ours.getByLabel("Add Oak Party").isChecked(), false);

  await ours.getByLabel("Add Oak Party").check();
  await ours.getByLabel("Name of your organisation").fill(office.name);
  await ours.getByText("Roles in the book").click();
  await ours.getByRole("group", { name: "Trustees" }).getByLabel("Oak Party").check();
  await looked(ours, "parties-plan");
  await press(ours, "Review the change");
  await ours.getByText("trustees Oak Party (before: none)").waitFor();
  await press(ours, "Propose the change");
  await ours.getByText("Change signed by").waitFor();
  await switched(1);
});

test("a proposal is withdrawn, and another one takes one approval", async () => {
  await showParties(ours, office);
  await ours.getByLabel("Remove Oak Party").check();
  await press(ours, "Review the change");
  await press(ours, "Propose the change");
  await press(ours, "Withdraw the proposal");
  await press(ours, "Withdraw the proposal");

  await showParties(theirs, oak);
  await theirs.getByLabel("Replace this computer’s key").check();
  await press(theirs, "Review the change");
  await press(theirs, "Propose the change");
  await ours.getByText("Oak Party proposes a change").waitFor();
  await looked(ours, "parties-proposal");
  await press(ours, "Approve the change");
  await ours.getByRole("checkbox").check();
  await looked(ours, "parties-approve");
  await press(ours, "Approve the change");
  await switched(2);
  assert.notEqual((await oak.json("status")).id, oak.ready.id);
});

test("a removed partner is told", async () => {
  await showParties(ours, office);
  await ours.getByLabel("Remove Oak Party").check();
  await press(ours, "Review the change");
  await press(ours, "Propose the change");
  await showParties(theirs, oak);
  await press(theirs, "Approve the change");
  await theirs.getByRole("checkbox").check();
  await press(theirs, "Approve the change");
  await theirs.getByText("This computer is no longer a partner.").waitFor();
  await looked(theirs, "parties-removed");
});
