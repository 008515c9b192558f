// The console of a node whose log lacks entries that it once had.
import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { found, user } from "./nodes.mjs";

test("the console names the backup, and offers no way to write over the gap", async (t) => {
  const network = await found("Club", ["Office"]);
  const browser = await open();
  t.after(async () => {
    await browser.close();
    await network.end();
  });

  const [node] = network.nodes;
  const anna = await user(node, "anna", "admin");
  await node.run(["put", "--kind", "note", "text=lost"]);
  await node.stop();
  await rm(path.join(node.data, "ledger"), { recursive: true });
  await node.run(["rebuild"]);
  await node.start();

  const page = await visitor(browser);
  await login(page, node, anna);
  await page.getByText("connect its backup disk").first().waitFor();
  await looked(page, "short-log-home");

  await page.goto(new URL("network/only-copy", node.ready.web).href);
  await page.getByText("missing records that it once had").waitFor();
  assert.equal(await page.getByRole("button", { name: "Start working" }).count(), 0);
  await looked(page, "short-log");
  await page.leave();
});
