// A file is shared and erased in the console, and checked offline by three independent programs.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { login, looked, open, visitor } from "./browser.mjs";
import { found, until, user } from "./nodes.mjs";

const name = "<b>Núñez scan.pdf";
const content = Buffer.from("%PDF-1.7\n\0Invoice 17");
const verifier = process.env.VERIFIER;

/** @type {(page: import("playwright-core").Page, label: string) => Promise<void>} */
const press = (page, label) => page.getByRole("button", { name: label, exact: true }).first().click();

/** @type {(page: import("playwright-core").Page, text: string) => Promise<void>} */
const reloadUntil = (page, text) => until(text, async () => {
  await page.reload();
  return (await page.locator("main").innerText()).includes(text);
});

/** @type {(page: import("playwright-core").Page, link: string) => Promise<string>} */
async function download(page, link) {
  const saving = page.waitForEvent("download");
  await page.getByRole("link", { name: link }).click();
  return (await saving).path();
}

test("a file is shared, checked offline and erased", async (t) => {
  const network = await found("Market", ["Office", "Bakery"]);
  const browser = await open();
  t.after(async () => {
    await browser.close();
    await network.end();
  });
  const [office, bakery] = network.nodes;
  const [sender, recipient] = await Promise.all(network.nodes.map(async (node) => {
    const page = await visitor(browser);
    await login(page, node, await user(node, "sam", "files"));
    await page.getByRole("link", { name: "Files" }).click();
    return page;
  }));

  await sender.getByLabel("Bakery").check();
  await sender.getByLabel("File", { exact: true }).setInputFiles({ name, mimeType: "application/pdf", buffer: content });
  await press(sender, "Add the file");
  await sender.getByText("The file is added.").waitFor();
  await reloadUntil(sender, "Bakery says it received the file");
  await looked(sender, "files");

  await reloadUntil(recipient, name);
  const copy = await download(recipient, "Download");
  assert.deepEqual(await readFile(copy), content);
  await until("there is a receipt", async () => bakery.json("file", "receipt", (await bakery.json("file", "list")).id));
  const receipt = await download(recipient, "Save the receipt");
  const other = path.join(network.home, "other.pdf");
  await writeFile(other, "%PDF-1.7\n\0Invoice 18");

  await t.test("sha256sum and verify.py confirm it", async () => {
    /** @type {(file: string) => import("node:child_process").SpawnSyncReturns<string>} */
    const verify = (file) => spawnSync("python3", ["-B", verifier, "receipt", receipt, "--genesis", receipt, "--content", file], { encoding: "utf8" });
    const { stdout, stderr } = verify(copy);
    assert.match(stdout, /^content +matches$/m, stderr);
    assert.equal(verify(other).status, 4);

    const line = `${JSON.parse(await readFile(receipt, "utf8")).file}\n`;
    const digest = execFileSync("sha256sum", { input: Buffer.concat([Buffer.from(line), content]), encoding: "utf8" }).slice(0, 64);
    assert.ok(stdout.includes(`"sha256":"${digest}"`), stdout);
  });

  await t.test("verify.html confirms it", async () => {
    const file = path.join(network.home, "verify.html");
    await office.run(["receipt", "page", "--output", file]);
    const page = await visitor(browser, { offline: true });
    await page.goto(pathToFileURL(file).href);
    await page.locator("fieldset:has(#receipt) input[type=file]").setInputFiles(receipt);
    await until("the receipt is read", () => page.locator("#receipt").inputValue());

    for (const [chosen, answer] of [[[], "File not compared"], [other, "This is not the file"], [copy, `It was recorded as ${name}`]]) {
      await page.locator("#notarised").setInputFiles(chosen);
      await press(page, "Check");
      await page.getByText(answer).waitFor();
    }
    await looked(page, "verify-file");
  });

  await press(sender, "Erase");
  await sender.getByText("have not said that they erased it: Bakery").waitFor();
  await looked(sender, "files-erase");
  await press(sender, "Erase the file");
  await reloadUntil(recipient, "You are asked to erase");
  await looked(recipient, "files-to-erase");
  await press(recipient, "Erase");
  await press(recipient, "Erase the file");
  await reloadUntil(sender, "Bakery says it erased the file");
});
