// With only the program, a visitor casts a first vote, and tries drafts, recovery and erasure.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { looked, open, visitor } from "./browser.mjs";
import { expectOutages } from "./failures.mjs";
import { choose, send } from "./voting.mjs";

expectOutages(); // a node is stopped while its pages are open

test("practice needs no set-up, and leaves nothing behind", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = spawn(process.env.PYVNODE, ["practice", "--no-browser", "--format", "json"], { cwd: home, env: { HOME: home, TMPDIR: home }, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(node, "exit");
  const ready = Promise.race([once(createInterface(node.stdout), "line"), exited]);
  const browser = await open();
  t.after(async () => {
    await browser.close();
    node.kill();
    await exited;
    await rm(home, { recursive: true });
  });
  const { link } = JSON.parse((await ready)[0]);

  const page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  const press = (name) => page.getByRole("button", { name, exact: true }).last().click();
  const visit = (to) => page.goto(new URL(to, link).href);
  await page.goto(link);
  await press("Log in");
  const card = await page.getByRole("link", { name: "Vote as Amira Sample" }).getAttribute("href");
  await looked(page, "practice");

  await page.goto(card);
  await page.getByText("nothing here counts").waitFor();
  await page.getByRole("button", { name: "Yes, it is mine" }).click();
  await choose(page, "Yes");
  await send(page);

  await visit("/votes/new?kind=motion");
  await page.getByLabel("Title", { exact: true }).fill("Paint the gate");
  await press("Save and continue");
  await page.getByText("Members have seen nothing yet").waitFor();
  await looked(page, "draft");

  await visit("/voters/recovery-key");
  await page.getByLabel("Passphrase").fill("just practising");
  await press("Make a recovery key");
  await page.locator("#secret").waitFor();
  await looked(page, "recovery-key");
  for (const name of ["voters/recover", "voters/copy", "voters"]) {
    await visit(`/${name}`);
    await looked(page, name.replace("/", "-"));
  }
  await press("Erase private details");
  await page.getByText("2 donors and payees").waitFor();
  await looked(page, "erase");

  node.kill("SIGINT");
  assert.equal((await exited)[0], 0);
  assert.deepEqual(await readdir(home), []);
});
