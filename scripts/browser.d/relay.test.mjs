// An administrator connects a node to a relay, and changes a party's address, on the network page.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";

let network, browser, relay, code, page, office;

before(async () => {
  network = await found("Town election", ["Electoral office", "Oak Party"]);
  [office] = network.nodes;
  const args = ["--format", "json", "--data", path.join(network.home, "relay"), "relay", "--listen", "/ip4/127.0.0.1/tcp/0"];
  relay = spawn(process.env.PYVNODE, args, { stdio: ["ignore", "pipe", "ignore"] });
  const first = await createInterface({ input: relay.stdout })[Symbol.asyncIterator]().next();
  ({ code } = JSON.parse(first.value));
  assert.ok(code, first.value);
  browser = await open();
  page = await visitor(browser);
  await login(page, office, await user(office, "anna", "admin"));
});
after(async () => {
  if (relay?.exitCode === null && relay.kill()) await once(relay, "exit");
  await browser?.close();
  await network?.end();
});

// shows reloads the network page until it has a text. The node restarts after each change.
const shows = (text) => until(text, async () => {
  await page.goto(new URL("network", office.ready.web).href);
  return page.getByText(text).first().isVisible();
});

test("a relay code that is cut short is refused", async () => {
  expectFailures(/^400 POST \/setup\/relay$/);
  await shows("Relay code");
  await page.getByLabel("Relay code").fill(code.slice(0, 30));
  await page.getByRole("button", { name: "Use this relay" }).click();
  await page.getByText("not a relay code").waitFor();
});

test("a relay code works although a mail program broke its line", async () => {
  await shows("Relay code");
  await page.getByLabel("Relay code").fill(`${code.slice(0, 60)} ${code.slice(60)}`);
  await page.getByRole("button", { name: "Use this relay" }).click();
  await shows("Reachable through a relay:");
  await looked(page, "network-relay");
});

test("a party's new address is saved", async () => {
  await shows("Relay code");
  await page.locator("#peer-address").fill("127.0.0.1:9");
  await page.locator("form", { has: page.locator("#peer-address") }).getByRole("button").click();
  await shows("Relay code");
  assert.match(await readFile(path.join(office.data, "bootstrap.json"), "utf8"), /\/ip4\/127\.0\.0\.1\/tcp\/9\/p2p\//);
});
