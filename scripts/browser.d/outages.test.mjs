// A phone at a meeting repeats API requests after an outage, but not the download of a script.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { Node } from "./nodes.mjs";
import { choose, send } from "./voting.mjs";

let home, node, browser, code;

const meeting = (step, ...args) => node.json("meeting", step, "AGM", ...args);

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  node = new Node(home, "Sampleton Garden Society", "node");
  await node.run(["network", "create", "--name", node.name, "--party", node.name, "--private"]);
  await node.start("--web-cast-listen", "127.0.0.1:0");

  await node.json("meeting", "define", "--title", "AGM", "--all-secret");
  ({ code } = await node.json("election", "register", "AGM", "--voter", "ana", "--commit", "9f".repeat(32), "--new-card"));
  await meeting("add", "--title", "A new roof", "--motion");
  await meeting("start");
  await meeting("check-in", "ana");

  browser = await open();
});
after(async () => {
  await browser?.close();
  await node?.stop();
  if (home) await rm(home, { recursive: true });
});

test("a phone logs in and casts its first secret vote without loading another script", async () => {
  expectFailures(/^net::ERR_CONNECTION_RESET GET \/assets\//);
  const phone = await visitor(browser, { viewport: { width: 375, height: 720 } });
  await phone.goto(`${node.ready.web_cast}/en`);
  await phone.context().route("**/assets/*/*.js", (route) => route.abort("connectionreset"));

  await phone.locator("#card").fill(code);
  await phone.keyboard.press("Enter");
  await phone.getByRole("button", { name: "Yes, it is mine" }).click();
  await phone.getByRole("heading", { name: "You are checked in" }).waitFor();

  await meeting("open");
  const tracker = await choose(phone, "Yes");
  await send(phone);

  const { agenda: [item] } = await meeting("status");
  assert.equal((await node.json("election", "explain", item.ballot, tracker)).voter, "ana");
});
