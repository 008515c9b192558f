// The console shows each key's value, its conflict and its history.
import assert from "node:assert/strict";
import { test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { found, until, user } from "./nodes.mjs";

test("a key shows its value, its conflict and its history", async (t) => {
  const network = await found("Market", ["Mill", "Bakery"]);
  const browser = await open();
  t.after(async () => {
    await browser.close();
    await network.end();
  });
  const [mill, bakery] = network.nodes;
  const put = async (node, key, value, ...options) => {
    const args = ["put", "--format", "json", "--kind", "order", "--key", key, "--json", JSON.stringify(value), "--wait", "confirmed"];
    return JSON.parse((await node.run([...args, ...options])).split("\n")[0]);
  };

  const key = "A1/<b>ä&?";
  await put(mill, "A2", { status: "ordered", note: "x".repeat(400) }, "--replaces", "none");
  const first = await put(mill, key, { status: "ordered" }, "--replaces", "none");
  await put(mill, key, { status: "accepted" }, "--replaces", first.content_id);
  await put(bakery, key, { status: "cancelled" }, "--time", "2026-11-22T08:00:00Z"); // It replaces nothing of the mill's.
  await until("the conflict is confirmed", async () => (await mill.json("state", "--kind", "order", "--key", key)).conflict);

  const page = await visitor(browser);
  await login(page, mill, await user(mill, "sam", "records"));
  await page.goto(new URL("/records?kind=order", page.url()).href);
  await looked(page, "records-of-a-kind");
  await page.getByRole("link", { name: "Current values" }).click();
  await page.getByText("Conflict", { exact: true }).waitFor();
  await looked(page, "keys");

  await page.getByRole("link", { name: "Conflicts" }).click();
  assert.equal(await page.getByRole("link", { name: "A2" }).count(), 0);
  await page.getByLabel("Find a key").fill(key);
  await page.getByRole("button", { name: "Open this key" }).click();
  await page.getByText("This key has a conflict.").waitFor();
  assert.equal(await page.getByText('"status":"accepted"').count(), 2); // as a current value, and in the history
  assert.equal(await page.getByText('"status":"ordered"').count(), 1);
  await looked(page, "key");

  await page.locator("ol a").first().click();
  await page.getByRole("link", { name: key }).waitFor();
  await looked(page, "record-with-a-key");
});
