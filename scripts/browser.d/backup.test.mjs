// Daily backups from the console: testing one, a failure on the home page, and the report of a restore.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { firstUser, login, looked, open, visitor } from "./browser.mjs";
import { expectOutages } from "./failures.mjs";
import { Node, until, user } from "./nodes.mjs";

expectOutages(); // a node is stopped while its pages are open

const password = "correct horse battery";

test("a daily backup is tested, fails loudly, and restores with a report", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const [lost, fresh] = [new Node(home, "Club", "lost"), new Node(home, "Club", "fresh")];
  const browser = await open();
  t.after(async () => {
    await Promise.all([browser.close(), lost.stop(), fresh.stop()]);
    await rm(home, { recursive: true });
  });
  const disk = path.join(home, "disk");
  await mkdir(disk);
  const page = await visitor(browser);
  await firstUser(page, await lost.start(), "ana", password);
  await lost.run(["put", "--kind", "note", "text=hello"]);

  const backupPage = new URL("backup", lost.ready.web).href;
  await page.goto(backupPage);
  await page.getByLabel("Folder on that disk").fill(disk);
  await page.locator("#daily-code").fill(password);
  await page.getByRole("button", { name: "Turn on daily backups" }).click();
  const key = await page.getByText("AGE-SECRET-KEY-").textContent();
  await until("the first backup", async () => (await lost.json("status")).backups.last);
  await looked(page, "backup-key");

  await page.reload(); // sends the form again, which must keep the key
  assert.equal(await page.getByText("AGE-SECRET-KEY-").count(), 0);
  await page.goto(backupPage);
  await page.getByLabel("Key of the daily backups").fill(key);
  await page.getByRole("button", { name: "Test the newest backup" }).click();
  await page.getByText("The backup can be restored.").waitFor();

  await t.test("a backup that the browser could not restore has a warning", async () => {
    await page.locator("#passphrase").fill(password);
    await page.locator("#again").fill(password);
    await page.locator("#code").fill(password);
    await page.locator("form:has(#passphrase) button").last().click();
    await page.locator("a[href$='/backup/file']").waitFor({ timeout: 60_000 });
    const warning = page.getByText("too large to upload");
    assert.equal(await warning.count(), 0);

    const sparse = path.join(lost.data, "backup-to-save", "large");
    await writeFile(sparse, "");
    await truncate(sparse, 256 << 20);
    await page.goto(backupPage);
    await warning.waitFor();
    await looked(page, "backup-too-large");
  });

  await t.test("an erasure deletes the backup that waits, and the page says so", async () => {
    const scan = path.join(home, "scan.txt");
    await writeFile(scan, "payslip");
    await lost.run(["file", "erase", (await lost.json("file", "add", scan)).id, "--yes"]);

    await page.goto(backupPage);
    await page.getByText("deleted it before it was downloaded").first().waitFor();
    assert.equal(await page.locator("a[href$='/backup/file']").count(), 0);
  });

  await writeFile(path.join(lost.data, "statements.json"), "", { mode: 0o600 });
  await page.getByRole("button", { name: "Back up now" }).click();
  await page.getByRole("button", { name: "Accept the loss" }).waitFor();
  await looked(page, "backup-failed");
  await page.goto(lost.ready.web);
  await page.getByText("The last backup failed").waitFor();
  await looked(page, "home-backup-failed");

  await firstUser(page, await fresh.start(), "ben", password);
  await lost.stop();
  await page.getByRole("link", { name: "Restore from a backup" }).click();
  for (const fold of await page.locator("main summary").all()) await fold.click();
  await page.locator("#dir").fill(disk);
  await page.locator("#secret").fill(key);
  await page.getByLabel("Number of the backup").fill("1");
  await looked(page, "restore-older");
  await page.getByRole("button", { name: "Restore the backup" }).click();
  await page.getByLabel("Password").fill(password, { timeout: 60_000 });
  await page.getByLabel("Name").fill("ana");
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("navigation", { name: "Pages" }).waitFor();
  assert.ok((await fresh.json("status")).backups.every, "daily backups resume without a restart");

  // The form did not say that nobody else has a copy, so the home page asks.
  await page.goto(fresh.ready.web);
  await page.locator("main a[href$='only-copy']").click();
  await page.getByLabel("No other computer").check();
  await looked(page, "restore-confirm");
  await page.getByRole("button", { name: "Start working" }).click();
  await page.getByText("You can work now.").waitFor();
  await page.goto(fresh.ready.web);
  await page.getByRole("link", { name: "Read the report" }).click();
  await page.getByRole("button", { name: "Dismiss this report" }).waitFor();
  await looked(page, "restore-report");
});

test("a backup during a secret vote has a second file, which brings the key back", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const [lost, fresh] = [new Node(home, "Club", "lost"), new Node(home, "Club", "fresh")];
  const browser = await open();
  t.after(async () => {
    await Promise.all([browser.close(), lost.stop(), fresh.stop()]);
    await rm(home, { recursive: true });
  });
  const page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await lost.run(["network", "create", "--name", "Club", "--party", "Club"]);
  await lost.start("--backup-dir", path.join(home, "disk"));
  const ana = await user(lost, "ana", "admin", "officer");
  await login(page, lost, ana);
  const { ballot } = (await lost.json("election", "define", "--title", "Roof", "--motion")).ballot;
  await lost.run(["election", "open", "Roof", "--without-voters"]);

  await page.goto(new URL(`elections/${ballot}`, lost.ready.web).href);
  await page.getByRole("link", { name: "Download a backup" }).waitFor();
  await looked(page, "vote-needs-backup");
  await page.getByRole("link", { name: "Download a backup" }).click();
  await page.getByRole("button", { name: "Make a key" }).waitFor();
  for (const field of ["#passphrase", "#again"]) await page.locator(field).fill(password);
  await page.locator("#code").fill(await ana.code());
  await page.getByRole("button", { name: "Make a backup" }).click();
  await page.getByRole("link", { name: "Download the key" }).waitFor();
  await looked(page, "backup-two-files");

  const files = [];
  for (const name of ["Download the backup", "Download the key"]) {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name }).click()]);
    files.push(path.join(home, download.suggestedFilename()));
    await download.saveAs(files.at(-1));
  }
  await until("the node keeps no copy", () => !existsSync(path.join(lost.data, "backup-to-save")));

  await firstUser(page, await fresh.start(), "ben", password);
  await lost.stop();
  await page.getByRole("link", { name: "Restore from a backup" }).click();
  await page.getByLabel("Backup file").setInputFiles(files[0]);
  await page.getByLabel("Its second file").setInputFiles(files[1]);
  await page.locator("#secret").fill(password);
  await looked(page, "restore-two-files");
  await page.getByRole("button", { name: "Restore the backup" }).click();
  await page.getByRole("button", { name: "Log in" }).waitFor();
  await fresh.run(["election", "trustee", "save", "Roof", path.join(home, "share.json")]);

  // The second file also works by itself, in the command and on the vote's page.
  const loseKey = () => rm(path.join(fresh.data, "trustees", `${ballot}.json`));
  await loseKey();
  await writeFile(path.join(home, "passphrase"), password, { mode: 0o600 });
  await fresh.run(["election", "trustee", "restore", "Roof", files[1], "--passphrase-file", path.join(home, "passphrase")]);

  await loseKey();
  await login(page, fresh, await user(fresh, "cy", "officer"));
  await page.goto(new URL(`elections/${ballot}/key`, fresh.ready.web).href);
  const restoreKey = async (passphrase) => {
    await page.getByLabel("The copy that you saved").setInputFiles(files[1]);
    await page.getByLabel("The backup’s passphrase").fill(passphrase);
    await page.getByRole("button", { name: "Restore your part" }).click();
  };
  await restoreKey("another passphrase");
  await page.getByText("Wrong passphrase or key").waitFor();
  await looked(page, "restore-downloaded-key");
  await restoreKey(password);
  await until("the key is back", () => existsSync(path.join(fresh.data, "trustees", `${ballot}.json`)));
});
