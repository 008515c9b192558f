// After a restore by command, the officer is asked to check the roll, and the pages doubt the backup.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { firstUser, looked, open, picture, visitor } from "./browser.mjs";
import { Node, until } from "./nodes.mjs";

const password = "correct horse battery";

test("a restored roll is pointed out to the officer and in the result", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const lost = new Node(home, "Club", "lost");
  const fresh = new Node(home, "Club", "fresh");
  const browser = await open();
  t.after(async () => {
    await Promise.all([browser.close(), lost.stop(), fresh.stop()]);
    await rm(home, { recursive: true });
  });
  const disk = path.join(home, "disk");
  const page = await visitor(browser);
  await firstUser(page, await lost.start(), "ana", password);
  await lost.run(["election", "define", "--title", "Roof", "--motion", "--voters", "card"]);
  await lost.run(["election", "register", "Roof", "--commit", "ab".repeat(32), "--new-card"]);
  await lost.run(["election", "open", "Roof"]);
  await lost.run(["backup", disk, "--passphrase-file", "-"], password);
  await lost.stop();

  await fresh.run(["restore", disk, "--alone", "--passphrase-file", "-"], password);
  await fresh.start("--web-public-listen", "127.0.0.1:0");
  await page.goto(fresh.ready.web);
  await page.getByLabel("Name").fill("ana");
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("link", { name: "Read the report" }).waitFor();
  await looked(page, "home-restored");

  await page.getByText("These votes were unfinished").getByRole("link", { name: "Roof" }).click();
  await page.getByRole("link", { name: "Check who can vote" }).waitFor();
  await looked(page, "vote-restored");

  await page.goto(fresh.ready.web);
  await page.getByRole("link", { name: "Back up now" }).click();
  await page.getByRole("button", { name: "Make a backup" }).waitFor();
  await page.getByText("on the same disk as the records").waitFor();
  await looked(page, "backup-same-disk");

  await fresh.run(["election", "closing", "Roof"]);
  await fresh.run(["election", "close", "Roof"]);
  await page.goto((await fresh.json("status")).web_public);
  await page.getByRole("link", { name: "Roof" }).first().click();
  await page.getByText("Cards that were cancelled").waitFor();
  await looked(page, "result-restored");
});

test("the report of a restore leads to unlocking, and back", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = new Node(home, "Club", "club");
  const browser = await open();
  t.after(async () => {
    await Promise.all([browser.close(), node.stop()]);
    await rm(home, { recursive: true });
  });
  const disk = path.join(home, "disk");
  const list = path.join(home, "members.csv");
  await writeFile(list, "Name\nKim King\nLeo Lane\n");
  const withPassphrase = (...args) => node.run([...args, "--passphrase-file", "-"], password);

  const page = await visitor(browser);
  await firstUser(page, await node.start(), "ana", password);
  await page.goto("about:blank"); // live updates would fail while the node is stopped
  await node.stop();
  await withPassphrase("vault", "init");
  await node.run(["election", "define", "--title", "Roof", "--motion", "--voters", "card"]);
  await withPassphrase("backup", disk);
  await withPassphrase("election", "roll", list, "--ballot", "Roof", "--cards", path.join(home, "cards"));
  await withPassphrase("restore", disk, "--only", "vault");

  await node.start();
  await page.goto(node.ready.web);
  await page.getByLabel("Name").fill("ana");
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByText("Only some of its files were replaced").waitFor();
  await page.getByRole("link", { name: "Read the report" }).click();
  await page.getByText("of 2 records are presumed missing").waitFor();
  await looked(page, "restore-report-locked");

  await page.getByRole("link", { name: "Unlock private details" }).click();
  await page.getByLabel("Passphrase for private details").fill(password);
  await page.getByRole("button", { name: "Unlock and continue" }).click();
  await page.getByText("of 2 records are missing").waitFor();
});

test("a moved node asks whether anything was lost, and withdraws its notice", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = new Node(home, "Club", "club");
  const browser = await open();
  t.after(async () => {
    await Promise.all([browser.close(), node.stop()]);
    await rm(home, { recursive: true });
  });
  const page = await visitor(browser);
  await firstUser(page, await node.start(), "ana", password);
  await node.run(["election", "define", "--title", "Roof", "--motion", "--voters", "card"]);
  await node.run(["election", "register", "Roof", "--commit", "ab".repeat(32), "--new-card"]);
  await node.run(["election", "open", "Roof"]);
  await page.goto("about:blank"); // live updates would fail while the node is stopped
  await node.stop();
  await node.run(["restore", "--copied"]);
  await node.start("--alone", "--web-public-listen", "127.0.0.1:0");

  const member = await visitor(browser);
  const notice = member.getByText("Votes that it received between");
  await member.goto((await node.json("status")).web_public);
  await member.getByRole("link", { name: "Roof" }).first().click();
  await notice.first().waitFor();

  await page.goto(node.ready.web);
  await page.getByLabel("Name").fill("ana");
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("heading", { name: "Home" }).waitFor();
  await picture(page, "home-moved");
  await page.locator('a[href$="/network/moved"]').click();
  await page.getByLabel("Nothing was lost").check();
  await looked(page, "moved");
  await page.getByRole("button", { name: "Save the answer" }).click();

  await until("the notice is gone", async () => {
    await member.reload();
    return (await notice.count()) === 0;
  });
});
