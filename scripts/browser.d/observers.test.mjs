// A private network from its first start: an observer is invited, admitted and removed. Another follows a new key.
import assert from "node:assert/strict";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { firstUser, login, looked, open, visitor } from "./browser.mjs";
import { expectOutages } from "./failures.mjs";
import { Node, until, user } from "./nodes.mjs";

expectOutages(); // a node restarts when it enters a new network

let home, club, auditors, browser;

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  club = await new Node(home, "Sampleton Housing", "club").start();
  auditors = await new Node(home, "Example Auditors", "auditors").start();
  browser = await open();
});
after(async () => {
  await browser?.close();
  await Promise.all([club?.stop(), auditors?.stop()]);
  if (home) await rm(home, { recursive: true });
});

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const follow = (page, name) => page.getByRole("link", { name }).click();

/** Creates a node's first user, and picks what to do. */
async function firstStart(node, choice) {
  const page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await firstUser(page, node, "sam", "correct horse battery");
  await follow(page, choice);
  return page;
}

test("an observer reads only between its admission and its removal", async () => {
  const office = await firstStart(club, "Keep books");
  await office.getByLabel("Just us").check();
  await office.getByLabel("Name of your organisation").fill(club.name);
  await looked(office, "observers-first-start");
  await press(office, "Continue");
  await office.waitForURL("**/books/new");
  await office.goto(new URL("/network", office.url()).href);
  await follow(office, "Invite an observer");

  const guest = await firstStart(auditors, "Join by invitation");
  await guest.locator("#invitation").fill(await office.locator("#text").inputValue());
  await guest.locator("main button.go").click();
  await press(guest, "The fingerprint is the same: join");
  await guest.waitForURL("**/network/observers");
  const refused = async () => {
    await guest.reload();
    return guest.getByText("has not been admitted").isVisible();
  };
  await until("the observer is told why it gets nothing", refused);
  await looked(guest, "observers-refused");

  await follow(office, "Admit the observer");
  await office.getByLabel("Name", { exact: true }).fill(auditors.name);
  await office.getByLabel("Their key").fill(await guest.locator("main code.id").innerText());
  await press(office, "Admit the observer");
  await office.getByText("You cannot take that copy back").waitFor();
  await press(office, "Admit the observer");
  await until("the observer has the ledger", async () => (await auditors.json("status")).entries > 0 && !(await refused()));
  await looked(office, "observers-list");

  const observers = guest.url();
  await club.run(["election", "define", "--title", "Chair", "--option", "Kim", "--option", "Lou", "--sealed"]);
  const { ballot } = await club.json("election", "status", "Chair");
  await until("the observer has the vote", async () => (await auditors.json("status")).digest === (await club.json("status")).digest);
  await guest.goto(new URL(`/elections/${ballot}`, observers).href);
  await guest.getByText("This computer has no key").waitFor();
  assert.equal(await guest.getByText("This computer holds the only key").count(), 0);
  await looked(guest, "observers-secret-ballot");
  await guest.goto(observers);

  await press(office, "Remove the observer");
  await office.getByText("keeps those already copied").waitFor();
  await press(office, "Remove the observer");
  await until("the observer is refused again", refused);
});

test("an observer's console shows its last copy while it follows a change of keys", async (t) => {
  const party = new Node(home, "Office", "party");
  const observer = new Node(home, "Auditor", "observer");
  t.after(() => Promise.all([party.stop(), observer.stop()]));

  await party.run(["network", "create", "--public", "--name", "Village Fund", "--party", party.name, "--strength", "1"]);
  await party.run(["book", "create", "Wells"]);
  await party.run(["book", "fund", "Wells", "General"]);
  await party.run(["book", "account", "Wells", "Bank", "--class", "holding", "--asset", "USD/2"]);
  await party.run(["book", "account", "Wells", "Gifts", "--class", "income", "--asset", "USD/2"]);
  await party.run(["book", "donate", "Wells", "119.75"]);
  await party.run(["election", "define", "--recorded", "--title", "Roof", "--option", "Slate", "--option", "Tiles"]);
  await party.start();
  await observer.run(["network", "join", path.join(party.data, "genesis.json"), party.ready.listen[0]]);
  await observer.run(["sync"]);

  // The observer learns of the handover, but the party is off before it has sent its final ledger.
  const { network } = await party.json("status");
  await party.run(["identity", "--next"]);
  await party.run(["network", "propose", "--replace", party.name]);
  await until("the party has its new key", async () => (await party.json("status")).network !== network);
  await party.stop();
  await cp(path.join(party.data, "handovers.json"), path.join(observer.data, "handovers.json"));
  await observer.start();

  const page = await visitor(browser);
  await login(page, observer, await user(observer, "ida", "admin", "officer", "treasurer"));
  const visit = (to) => page.goto(new URL(to, observer.ready.web).href);
  const notice = page.getByText("This is your last copy from before the change");
  await notice.waitFor();
  await page.getByText("119.75").waitFor();
  await page.getByText("Kept by Office").waitFor();
  await looked(page, "observers-last-copy");
  for (const title of ["Roof", "Wells"]) {
    await visit("/");
    await page.getByRole("link", { name: title, exact: true }).click();
    await page.getByRole("heading", { name: title }).first().waitFor();
  }
  await visit("/records?kind=ballot");
  await page.locator("main tbody a").first().click();
  await page.getByText("Slate").first().waitFor();

  await party.start();
  await observer.run(["peers", "add", party.ready.listen[0]]);
  await until("the observer has the final ledger", async () => {
    await visit("/");
    return (await page.getByText("119.75").isVisible()) && !(await notice.isVisible());
  });
});
