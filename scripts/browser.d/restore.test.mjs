// The restore page says why it refuses a backup, whether at the upload or while it restores.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { firstUser, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { Node } from "./nodes.mjs";

test("a refused backup is explained", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = await new Node(home, "Club", "club").start();
  const browser = await open();
  t.after(async () => {
    await browser.close();
    await node.stop();
    await rm(home, { recursive: true });
  });
  const page = await visitor(browser);
  await firstUser(page, node, "ben", "only until it is restored");
  await page.getByRole("link", { name: "Restore from a backup" }).click();

  const lost = new Node(home, "Choir", "choir");
  const backup = path.join(home, "backup");
  const passphrase = path.join(home, "passphrase");
  await writeFile(passphrase, "four words for later", { mode: 0o600 });
  await lost.run(["network", "create", "--public", "--name", "Choir", "--party", "Choir", "--strength", "1"]);
  await lost.run(["backup", backup, "--passphrase-file", passphrase]);
  const members = (await readdir(backup)).filter((name) => name === "backup.json" || /^pyvnode-(?!.*manifest)/.test(name));

  /** @type {(members: string[], secret: string) => Promise<void>} */
  const upload = async (members, secret) => {
    const archive = path.join(home, "backup.tar");
    execFileSync("tar", ["-cf", archive, ...members], { cwd: backup });
    await page.getByLabel("Backup file").setInputFiles(archive);
    await page.getByLabel("Passphrase of the backup").fill(secret);
    await page.getByRole("button", { name: "Restore the backup" }).click();
  };

  await writeFile(path.join(backup, "notes.txt"), "foreign");
  expectFailures(/^422 POST \/setup\/restore$/);
  await upload([...members, "notes.txt"], "four words for later");
  await page.getByRole("alert").waitFor();
  await looked(page, "restore-refused");

  // This restore fails in the background, usually after the browser has loaded the progress page.
  await upload(members, "some other words");
  await page.waitForURL("**/setup");
  await page.locator(".note.bad", { hasText: "passphrase" }).waitFor();
  await looked(page, "restore-failed");

  const update = await page.request.get(new URL("api/parts/setup", node.ready.web).href, { headers: { Accept: "application/json" } });
  assert.match((await update.json()).html.progress, /passphrase[^]*Try again/);
});
