// The attendance page updates by itself, and the console says when its connection hangs.
import assert from "node:assert/strict";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { found, user } from "./nodes.mjs";

/** unreliable forwards connections to a site on loopback. While its property hangs is set, it swallows the answers. */
async function unreliable(address) {
  const link = { hangs: false };
  const server = createServer((client) => {
    const site = connect(Number(new URL(address).port), "127.0.0.1");
    client.on("error", () => site.destroy()).pipe(site);
    site.on("error", () => client.destroy()).on("data", (chunk) => link.hangs || client.write(chunk));
  });
  await new Promise((listens) => server.listen(0, "127.0.0.1", listens));
  server.unref();
  return Object.assign(link, { address: `http://127.0.0.1:${server.address().port}` });
}

test("attendance follows check-ins, also after a connection that hung", async (t) => {
  const { nodes: [node], end } = await found("Club", ["Club"]);
  const browser = await open();
  t.after(() => browser.close().then(end));
  const { ballot } = (await node.json("meeting", "define", "--title", "AGM")).ballot;
  for (const n of ["1", "2"]) await node.run(["election", "register", "AGM", "--voter", `m${n}`, "--commit", n.repeat(64), "--new-card"]);
  await node.run(["meeting", "start", "AGM"]);

  const link = await unreliable(node.ready.web);
  const page = await visitor(browser);
  await page.clock.install();
  await login(page, { ready: { web: link.address } }, await user(node, "sam", "officer"));
  await page.goto(`${link.address}/elections/${ballot}/attendance`);
  await page.getByRole("button", { name: /^Check in.* m2/ }).focus();

  await node.run(["meeting", "check-in", "AGM", "m1"]);
  await page.getByRole("button", { name: /^Check out.* m1/ }).waitFor();
  assert.match(await page.locator(":focus").textContent(), /m2/);
  await looked(page, "attendance-live");

  link.hangs = true;
  await node.run(["meeting", "check-in", "AGM", "m2"]);
  await page.clock.runFor(26_000);
  const warning = page.getByRole("alert").getByText("This page has stopped updating");
  await warning.waitFor();

  link.hangs = false;
  await page.clock.runFor(20_000);
  await page.locator(".big").getByText("2").waitFor();
  assert.equal(await warning.count(), 0);
});

test("undoing a check-in keeps the focus on the member's row", async (t) => {
  const { nodes: [node], end } = await found("Club", ["Club"]);
  const browser = await open();
  t.after(() => browser.close().then(end));
  const { ballot } = (await node.json("meeting", "define", "--title", "AGM")).ballot;
  for (const n of ["1", "2"]) await node.run(["election", "register", "AGM", "--voter", `m${n}`, "--commit", n.repeat(64), "--new-card"]);
  await node.run(["meeting", "start", "AGM"]);
  await node.run(["meeting", "check-in", "AGM", "m1", "m2"]);

  const page = await visitor(browser);
  await login(page, node, await user(node, "sam", "officer"));
  await page.goto(`${node.ready.web}/elections/${ballot}/attendance`);
  await page.getByRole("button", { name: /^Undo check-in.* m2/ }).click();
  await page.locator("button:focus", { hasText: /^Check in.* m2/ }).waitFor();
  await looked(page, "attendance-undone");
});
