// The questions that the console asks where it has no safe default.
import { writeFile } from "node:fs/promises";
import path from "node:path";
import test from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, user } from "./nodes.mjs";

test("the console asks instead of guessing", async (t) => {
  const network = await found("Garden Society", ["Garden Society"]);
  t.after(network.end);
  const [node] = network.nodes;
  const browser = await open();
  t.after(() => browser.close());
  const page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  const press = (name) => page.getByRole("button", { name }).click();
  const passphrase = "a boat for every member";
  const withVault = (...args) => node.run([...args, "--passphrase-file", "-"], passphrase);
  await login(page, node, await user(node, "olga", "officer", "treasurer"));

  await t.test("which encoding a table has", async () => {
    await page.goto(`${node.ready.web}/members/import`);
    const turkish = Buffer.from("Name\nJ\xf6rg M\xfcller\nAy\xfee Y\xfdlmaz\n", "latin1");
    await page.getByLabel("Your list of members").setInputFiles({ name: "members.csv", mimeType: "text/csv", buffer: turkish });
    for (const field of await page.locator("input[type=password]").all()) await field.fill(passphrase);
    await press("Check the list");
    await looked(page, "ask-encoding");
    await press("Jörg Müller · Ayşe Yılmaz");
    await press("Update the member list");
    await page.getByRole("link", { name: "Ayşe Yılmaz" }).waitFor();
  });

  await t.test("whether a former member keeps a card", async () => {
    await node.run(["election", "define", "--title", "Shed", "--motion"]);
    await withVault("election", "roll", "--members", "--ballot", "Shed", "--cards", path.join(network.home, "cards"));
    await page.getByRole("link", { name: "Ayşe Yılmaz" }).click();
    await press("Remove from the member list");
    await page.getByLabel("although this member can still vote there").waitFor();
    await looked(page, "ask-leaver");

    await page.goto(`${node.ready.web}/members/import`);
    await page.getByLabel("Your list of members").setInputFiles({ name: "members.csv", mimeType: "text/csv", buffer: Buffer.from("Name\nJörg Müller\n") });
    await press("Check the list");
    await page.getByLabel("Remove them").check();
    expectFailures(/^422 POST \/members\/import$/);
    await press("Update the member list");
    await looked(page, "ask-leavers");
    await page.getByLabel("although they can still vote there").check();
    await press("Update the member list");
    await page.getByRole("link", { name: "Jörg Müller" }).waitFor();
  });

  await node.run(["book", "create", "Aid", "--currency", "GBP"]);
  const book = `${node.ready.web}/books/Aid`;

  await t.test("whether the last tax claim was sent", async () => {
    const table = path.join(network.home, "donors.csv");
    const give = async (ref, first, last) => {
      await withVault("book", "donate", "Aid", "40", "--to", "Bank", "--ref", ref, "--donor", `${first} ${last}`);
      await writeFile(table, `reference,name,addr1,zip,declaration,first name,last name,house\n${ref},${first} ${last},2 Mill Lane,AB1 2CD,2025-01-01,${first},${last},2\n`);
      await withVault("book", "donors", "Aid", "--read", table);
    };
    await give("G1", "Tom", "Reed");
    await page.goto(`${book}/report/tax-claim?since=&until=`);
    await Promise.all([page.waitForEvent("download"), page.locator("a[href*='as=csv']").first().click()]);
    await give("G2", "Una", "Vale");
    await page.reload();
    await page.getByRole("heading", { name: "Did you send claim 1?" }).waitFor();
    await looked(page, "ask-claim");
    await press("Yes, mark it as claimed");
    await page.getByText("already in claim 1").first().waitFor();
  });

  await t.test("whether weights may reveal secret votes", async () => {
    const { ballot } = (await node.json("meeting", "define", "--title", "AGM", "--weights")).ballot;
    for (const [voter, weight] of [["ana", "40"], ["ben", "35"], ["cy", "25"]]) {
      await node.run(["election", "register", "AGM", "--voter", voter, "--weight", weight, "--commit", "9f".repeat(32), "--new-card"]);
    }
    await node.run(["meeting", "add", "AGM", "--title", "Dismiss the manager", "--motion"]);
    await node.run(["meeting", "start", "AGM"]);
    await node.run(["meeting", "check-in", "AGM", "ana", "ben", "cy"]);
    await page.goto(`${node.ready.web}/elections/${ballot}/chair`);
    await page.locator("button[value=open]").first().click();
    await page.getByText("Everybody can see the weights").waitFor();
    await looked(page, "ask-weights");
    await page.getByRole("checkbox").check();
    await page.locator("#form button").first().click();
    await page.locator("button[value=close]").waitFor();
  });

  await t.test("whether a tied amendment is lost", async () => {
    const meeting = (command, ...args) => node.run(["meeting", command, "AGM", ...args]);
    await meeting("stop");
    await meeting("amend", "1", "--wording", "Warn the manager.");
    await meeting("open", "--by", "hands");
    await meeting("close", "--count", "yes=40,no=40");
    await page.reload();
    await page.locator("button[value=open]").first().click();
    await page.getByText("If you go on without a casting vote").waitFor();
    await page.locator("#form button").first().click();
    await page.locator("button[value=close]").waitFor();
  });
  await page.leave();
});
