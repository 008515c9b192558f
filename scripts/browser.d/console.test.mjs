// The operator's console on three real nodes of one network.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { accessible, login, looked, open, picture, visitor } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Node, found, proxy, until, user } from "./nodes.mjs";

expectOutages(); // a node is stopped while its pages are open

let network, browser, one, two, three;
const users = new Map(); // of each node, who logs in there

before(async () => {
  network = await found("Town election", ["Electoral office", "Oak Party", "Observers"], "--legacy-listen", "127.0.0.1:0",
    (node) => `--web-base=/${path.basename(node.data)}`); // for a proxy
  [one, two, three] = network.nodes;
  for (const node of network.nodes) users.set(node, await user(node, "anna", "admin"));
  await one.run(["import", path.join(process.env.RECORDS), "--kind", "vote"]);
  browser = await open();
});
after(async () => {
  await browser?.close();
  await network?.end();
});

// enter logs anna in at the console of a node.
const enter = (page, node) => login(page, node, users.get(node));

// go follows the menu.
async function go(page, name) {
  const link = page.getByRole("navigation", { name: "Pages" }).getByRole("link", { name, exact: true });
  await page.waitForLoadState();
  if (!(await link.isVisible())) await page.locator("nav summary").click();
  await link.click();
}

test("only who has password and second factor gets in", async () => {
  expectFailures(/^403 POST \/node1\/login$/);
  const page = await visitor(browser);
  await page.goto(one.ready.web);
  await looked(page, "login");
  await page.getByLabel("Name").fill("anna");
  await page.getByLabel("Password").fill("wrong");
  await page.getByLabel("Code").fill("000000");
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("alert").waitFor();
  await accessible(page);
  await page.leave();
});

test("what an original client puts at one node shows live at all three", async () => {
  // One browser is logged in at three nodes of one machine, whose cookies must not meet.
  const page = await visitor(browser);
  const pages = [page, await page.context().newPage(), await page.context().newPage()];
  for (const [i, node] of network.nodes.entries()) {
    await enter(pages[i], node);
    await go(pages[i], "Live");
    await pages[i].getByRole("heading", { name: "Live" }).waitFor();
  }
  const password = path.join(one.home, "anna.txt");
  await writeFile(password, `${users.get(one).password}\n`);
  const record = await one.run(["mint", "--strength", "1", "--kind", "charity", "donor=<b>\u202eAmina</b>", "amount:=125", "currency=USD"]);
  await one.run(["legacy", "client", "--user", "anna", "--password-file", password, one.ready.legacy, "rput", "charity", "-"], record);
  for (const live of pages) await live.locator("[data-topic=records]").getByText("charity").first().waitFor();
  // What became of it since is there by itself.
  await page.locator("[data-topic=records] tr", { hasText: "charity" }).first().getByText("confirmed").waitFor();
  await looked(page, "live-markup");
  // Its text is shown, and does nothing.
  await page.locator("[data-topic=records] tr", { hasText: "charity" }).first().getByRole("link").first().click();
  await page.getByText("<b>").first().waitFor();
  await looked(page, "record-markup");

  await go(page, "Live");
  const gifts = { "Oak Street School": 310, "Harbour Choir": 85, "Mill Lane Bakery": 40, "Riverside Runners": 520, "Northfield Library": 125 };
  for (const [i, [donor, amount]] of Object.entries(gifts).entries()) await network.nodes[i % 2].run(["put", "--kind", "charity", `donor=${donor}`, `amount:=${amount}`, "currency=USD"]);
  const newest = page.locator("[data-topic=records] tr", { hasText: "Northfield Library" });
  await newest.getByText("confirmed").waitFor();
  await picture(page, "live");
  await newest.getByRole("link").first().click();
  await page.getByText("This record is intact.").waitFor();
  await picture(page, "record");
  await page.leave();
});

test("every page is for everybody: light, dark, on a telephone", async () => {
  expectFailures(/^404 GET \/no-such-page$/);
  const page = await visitor(browser);
  await enter(page, one);
  await looked(page, "overview");
  for (const name of ["Records", "Network", "Audit", "Settings"]) {
    await go(page, name);
    await page.getByRole("heading", { level: 1 }).waitFor();
    await looked(page, name.toLowerCase());
  }
  for (const summary of await page.locator("main summary").all()) await summary.click();
  await looked(page, "settings-open");
  await page.goto(new URL("network/invite", one.ready.web).href);
  await looked(page, "invite");
  for (const name of ["account", "audit/copy", "find", "no-such-page"]) {
    await page.goto(new URL(name, one.ready.web).href);
    await looked(page, name.replace("/", "-"));
  }
  await page.leave();
});

test("a text is found in all records, while one looks on", async () => {
  const page = await visitor(browser);
  await enter(page, one);
  await go(page, "Records");
  await page.getByLabel("Search the text of records").fill("amina");
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByText("1 record contains").waitFor();
  await page.getByText("records were searched").waitFor();
  await looked(page, "search");
  await page.leave();
});

test("an administrator sees what a user of an original client keeps here", async () => {
  const file = path.join(one.home, "minutes.txt");
  await writeFile(file, "All agreed.\n");
  await one.run(["legacy", "client", "--user", "anna", "--password-file", path.join(one.home, "anna.txt"), one.ready.legacy, "fput", file]);
  const page = await visitor(browser);
  await enter(page, one);
  await go(page, "Settings");
  await page.locator("summary", { hasText: "anna" }).click();
  await page.getByRole("link", { name: "Show files" }).click();
  await page.getByRole("link", { name: "minutes.txt" }).waitFor();
  await looked(page, "userfiles");
  await page.getByText("Delete", { exact: true }).last().click();
  await page.getByRole("button", { name: "Delete permanently" }).click();
  await page.getByText("There are no files.").waitFor();
  await page.leave();
});

test("below one proxy two nodes keep their visitors apart", async () => {
  const front = await proxy(two, three);
  const page = await visitor(browser);
  const other = await page.context().newPage();
  await login(page, front.shown(two), users.get(two));
  await login(other, front.shown(three), users.get(three));
  for (const name of ["Home", "Records", "Network", "Audit", "Settings", "Live"]) {
    await go(page, name);
    await page.getByRole("heading", { level: 1, name }).waitFor();
    assert.match(page.url(), new RegExp(`^${front.at}/node2/`));
  }
  await two.run(["put", "--kind", "proxied", "text=hello"]);
  await page.locator("[data-topic=records]").getByText("proxied").waitFor(); // events come through
  await other.getByRole("button", { name: "Log out" }).click();
  await other.getByLabel("Password").waitFor();
  await page.reload();
  await page.getByRole("heading", { name: "Live" }).waitFor();
  await page.leave();
  front.end();
});

test("without a mouse, and without JavaScript", async () => {
  const page = await visitor(browser, { javaScriptEnabled: false });
  const who = users.get(one);
  await page.goto(one.ready.web);
  const tab = async (to) => {
    for (let i = 0; i < 20; i++) {
      await page.keyboard.press("Tab");
      if (await to.evaluate((element) => element === document.activeElement)) return;
    }
    throw new Error(`the keyboard does not reach ${to}`);
  };
  await page.locator("[name=name]:focus").waitFor(); // it gets that when the page is painted, which can be after it has loaded
  await page.keyboard.type(who.name);
  await tab(page.getByLabel("Password"));
  await page.keyboard.type(who.password);
  await tab(page.getByLabel("Code"));
  await page.keyboard.type(await who.code());
  await page.keyboard.press("Enter");
  await page.getByRole("navigation").waitFor();
  await tab(page.locator("nav summary"));
  await page.keyboard.press("Enter");
  await tab(page.getByRole("navigation").getByRole("link", { name: "Audit" }));
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Audit", level: 1 }).waitFor();
  await page.leave();
});

test("one node goes down, and the others say it", async () => {
  const page = await visitor(browser);
  await enter(page, one);
  await three.stop();
  await one.run(["put", "--kind", "note", "text=who is there?"]);
  await page.getByRole("listitem").filter({ hasText: "Observers" }).first().waitFor({ timeout: 60_000 }); // by itself, not by loading again
  await looked(page, "overview-away");
  await page.leave();
});

test("a copied key and a flipped bit show on the pages that say so", async () => {
  // The observers' directory is copied, and both write on. They are found out by the others.
  await three.stop();
  const thief = await three.copy("thief");
  await thief.peers();
  await thief.start("--alone");
  await thief.run(["put", "--kind", "note", "text=thief"]);
  await thief.stop();
  await three.start();
  await until("the observers may write", async () => (await three.json("status")).signing === "ready");
  await three.run(["put", "--kind", "note", "text=observers"]);
  await until("the others hold it", async () => (await one.json("status")).digest === (await three.json("status")).digest);
  await three.stop();
  await thief.peers(one, two);
  await thief.start("--witness-after", "1");
  await until("the lie is proven", async () => (await two.run(["evidence", "list", "--format", "json"])).includes("origin"));
  await thief.stop();
  const page = await visitor(browser);
  await enter(page, one);
  await go(page, "Network");
  await page.getByRole("link", { name: "Download" }).waitFor();
  await looked(page, "evidence");
  // A node that vouches for others reads all at its start, and does not run with what is damaged.
  // So this one is alone.
  const alone = new Node(one.home, "Archive", "alone");
  await alone.run(["init", "--public", "--strength", "1"]);
  await alone.run(["import", "-"], await one.run(["mint", "--strength", "1", "--kind", "charity", "--count", "1000", "donor=Amina"]));
  users.set(alone, await user(alone, "anna", "admin"));
  await alone.start("--alone");
  await alone.stop(); // all is in one table now
  await alone.damage();
  await alone.start();
  await enter(page, alone);
  await go(page, "Audit");
  await page.getByRole("button", { name: "Start an audit" }).click();
  await page.getByRole("link", { name: "result" }).click({ timeout: 60_000 });
  await page.locator(".note.bad").waitFor();
  await looked(page, "damage");
  await alone.stop();
  await page.leave();
});
