// A private meeting with a secret item through a relay, and what a card and the member link open afterwards.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { freePort } from "./ports.mjs";
import { expectFailures } from "./failures.mjs";
import { Node, until, user } from "./nodes.mjs";
import { choose, enter, send } from "./voting.mjs";

/** @type {(page: import("playwright-core").Page, name: string) => Promise<void>} */
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
/** @type {(page: import("playwright-core").Page, text: string | RegExp) => Promise<void>} */
const shows = (page, text) => page.getByText(text).locator("visible=true").first().waitFor();

test("a private meeting works through a relay", async (t) => {
  expectFailures(/^403 GET \/(api\/v1\/(meetings|cards)|results\/en\/elections)\//, /^4\d\d POST .*\/passes$/); // revoked cards and links
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const site = `http://127.0.0.1:${await freePort()}`;
  const node = new Node(home, "Sampleton Housing", "node");
  const browser = await open();
  const args = ["--format", "json", "--data", path.join(home, "relay"), "relay", "--listen", "/ip4/127.0.0.1/tcp/0", "--public-address", site];
  const relay = spawn(process.env.PYVNODE, args, { stdio: ["ignore", "pipe", "ignore"] });
  t.after(async () => {
    await browser.close();
    await node.stop();
    if (relay.exitCode === null && relay.kill()) await once(relay, "exit");
    await rm(home, { recursive: true });
  });
  const [ready] = await Promise.race([once(createInterface({ input: relay.stdout }), "line"), once(relay, "exit")]);
  await node.run(["network", "create", "--name", node.name, "--party", node.name, "--strength", "0", "--private"]);
  await node.start("--relays", JSON.parse(ready).code);
  await until("the relay serves the pages", () => node.json("address", "via:relay"));

  const meeting = (step, ...more) => node.json("meeting", step, "AGM", ...more);
  const { ballot } = (await node.json("meeting", "define", "--title", "AGM")).ballot;
  const register = (voter) => node.json("election", "register", "AGM", "--voter", voter, "--commit", "9f".repeat(32), "--new-card");
  const [ana, ben, cem] = [await register("ana"), await register("ben"), await register("cem")];
  await meeting("add", "--title", "Dismiss the caretaker", "--motion", "--sealed");
  await meeting("start");
  await meeting("check-in", "ana", "ben");

  const [chair, projector, phone, guest] = await Promise.all([1, 2, 3, 4].map(() => visitor(browser)));
  await login(chair, node, await user(node, "sam", "officer", "admin"));
  await chair.goto(new URL(`elections/${ballot}/chair`, node.ready.web).href);
  await projector.goto(await chair.locator('a[href*="pass="]').first().getAttribute("href"));
  // The first poll is refused, as if the pass had expired.
  await phone.route("**/api/v1/meetings/**", (route) => route.fulfill({ status: 403 }), { times: 1 });
  await enter(phone, `${site}/en`, ana.code);
  await press(phone, "Yes, it is mine");
  await enter(guest, `${site}/en`, cem.code);
  await Promise.all([guest.waitForRequest(/pass=roll/), press(guest, "Yes, it is mine")]);

  // A replaced card stops reading, but can object. The other phones go on.
  await node.json("election", "register", "AGM", "--replaces", "cem", "--commit", "9f".repeat(32), "--new-card");
  await meeting("open");
  await shows(guest, "This card has been replaced");
  await guest.route("**/api/v1/passes", (route) => route.fulfill({ status: 422, json: { error: { reason: "bad-signature" } } }), { times: 1 });
  await guest.reload(); // as if the page's challenge had expired
  await guest.locator("summary").getByText("Object on the record").click();
  await looked(guest, "private-replaced");
  await press(guest, "Object on the record");
  await send(guest);
  assert.doesNotMatch(await guest.content(), /Dismiss the caretaker/);
  assert.match(await node.run(["vote", "-", "--ballot", ballot, "--node", node.ready.listen[0], "--challenge", "--yes"], cem.code), /^recorded/m);

  await choose(phone, "Yes");
  await send(phone);
  await node.run(["vote", "-", "--ballot", ballot, "--node", node.ready.listen[0], "--choice", "yes", "--yes"], ben.code);
  await meeting("close", "--no-wait");
  await until("so few votes are approved", () => node.json("election", "trustee", "count", "Dismiss the caretaker"));
  for (const page of [phone, projector]) await shows(page, /is carried/);
  await meeting("end");

  const result = `${site}/results/en/elections/${ballot}`;
  await phone.goto(result);
  await shows(phone, "Dismiss the caretaker");
  assert.equal((await guest.goto(result)).status(), 403);
  await looked(guest, "private-locked");
  await guest.getByLabel("Code on your voting card").fill(ben.code);
  await guest.keyboard.press("Enter");
  await shows(guest, "Dismiss the caretaker");
  await guest.context().clearCookies();

  await chair.getByRole("link", { name: "Who can read" }).click();
  await press(chair, "Show the link");
  const link = await chair.getByLabel("Send this only to members").inputValue();
  await looked(chair, "private-readers");
  await guest.goto(link);
  await guest.getByRole("link", { name: "AGM" }).waitFor();

  const member = new Node(home, "Member", "member");
  const copy = path.join(home, "chain.entries");
  await member.run(["download", "-", "--output", copy], link);
  await member.run(["audit", copy, "--recount"]);
  assert.match(await member.run(["election", "summary", ballot, "--in", copy]), /carried/);

  await press(chair, "Replace the link");
  await shows(chair, "The old link stops working");
  await press(chair, "Replace the link");
  await shows(chair, "The link is replaced.");
  await guest.goto(link);
  await shows(guest, "That does not open this page.");
  assert.equal((await guest.goto(result)).status(), 403);
  await assert.rejects(member.run(["download", "-", "--output", copy, "--force"], link), /does not accept this link/);

  await press(chair, "Open to everyone");
  await shows(chair, "Anyone can read its wording");
  await press(chair, "Open to everyone");
  await shows(chair, "For everyone");
  assert.equal((await guest.goto(result)).status(), 200);
  await node.run(["audience", "AGM", "members"]);
  assert.equal((await guest.goto(result)).status(), 403);
  for (const page of [chair, projector, phone, guest]) await page.leave();
});
