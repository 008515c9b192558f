// What members see at a meeting when their connection drops, or the chair stops a vote.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { Node } from "./nodes.mjs";
import { choose, enter, moreOptions, received, send } from "./voting.mjs";

let browser;
before(async () => (browser = await open()));
after(() => browser?.close());

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const heading = (page, name) => page.getByRole("heading", { name });
const discarded = (page) => page.getByRole("alert").getByText("Votes cast before then do not count.");
const drop = (route) => route.abort("connectionreset");

// setUp starts a meeting with one secret motion and one member, who has not checked in.
async function setUp(t) {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = new Node(home, "Sampleton Garden Society", "node");
  const page = await visitor(browser, { viewport: { width: 375, height: 720 } });
  t.after(async () => {
    await page.leave();
    await node.stop();
    await rm(home, { recursive: true });
  });
  await node.run(["network", "create", "--name", node.name, "--party", node.name, "--private"]);
  await node.start("--web-cast-listen", "127.0.0.1:0");

  const meeting = (step, ...args) => node.json("meeting", step, "AGM", ...args);
  await node.json("meeting", "define", "--title", "AGM", "--all-secret");
  const { code } = await node.json("election", "register", "AGM", "--voter", "ana", "--commit", "9f".repeat(32), "--new-card");
  await meeting("add", "--title", "A new roof", "--motion");
  await meeting("start");

  return { page, meeting, code, site: `${node.ready.web_cast}/en` };
}

// setUpVote also opens the motion, and takes the member as far as the review.
async function setUpVote(t, device) {
  const { page, meeting, code, site } = await setUp(t);
  await meeting("check-in", "ana");
  await meeting("open");

  await enter(page, site, code);
  await press(page, device === "own" ? "Yes, it is mine" : "No, I have borrowed it");
  await choose(page, "Yes");
  return { page, meeting };
}

// disconnect takes a page offline, and returns a function that ends the outage.
async function disconnect(page) {
  expectFailures(/^net::ERR_INTERNET_DISCONNECTED /);
  await page.context().setOffline(true);
  await page.getByText("No connection.").waitFor();
  return () => page.context().setOffline(false);
}

test("a phone logs in and casts its first secret vote without loading another script", async (t) => {
  expectFailures(/^net::ERR_CONNECTION_RESET GET \/assets\//);
  const { page, meeting, code, site } = await setUp(t);
  await meeting("check-in", "ana");
  await page.goto(site);
  await page.context().route("**/assets/*/*.js", drop);

  await page.locator("#card").fill(code);
  await page.keyboard.press("Enter");
  await press(page, "Yes, it is mine");
  await heading(page, "You are checked in").waitFor();

  await meeting("open");
  await choose(page, "Yes");
  await send(page);

  assert.equal((await meeting("status")).item.voted, 1);
});

test("an interrupted vote waits for the member, and the page does not promise to catch up", async (t) => {
  const { page, meeting } = await setUpVote(t, "borrowed");
  const reconnect = await disconnect(page);
  await press(page, "Send my vote");
  await heading(page, "Your vote may not have arrived").waitFor();
  await page.getByText("will catch up by itself").waitFor({ state: "hidden" });

  await Promise.all([page.waitForResponse(/\/api\/v1\/meetings\//), reconnect()]);
  assert.equal((await meeting("status")).item.voted, 0);

  await press(page, "Send my vote again");
  await received(page);
  assert.equal((await meeting("status")).item.voted, 1);
});

test("a tablet keeps the card after a failed check-in", async (t) => {
  expectFailures(/^net::ERR_CONNECTION_RESET POST /);
  const { page, meeting, code, site } = await setUp(t);
  await page.route("**/api/v1/votes", drop, { times: 1 });
  await enter(page, `${site}/desk`, code);
  await press(page, "I am here");
  await page.getByRole("alert").getByText("The connection dropped.").waitFor();

  await meeting("edit", "1", "--title", "A new shed", "--motion");
  await page.getByText("A new shed").waitFor();
  await press(page, "I am here");
  await heading(page, "You are checked in").waitFor();

  assert.equal((await meeting("status")).attendance.present.number, 1);
});

test("a borrowed phone that missed a stop and a reopening takes its receipt back", async (t) => {
  const { page, meeting } = await setUpVote(t, "borrowed");
  const hint = page.getByText("press “Next voter” and enter your code");
  await send(page);
  assert.equal(await hint.isVisible(), false);

  const reconnect = await disconnect(page);
  await meeting("stop");
  await meeting("open");
  await reconnect();

  await discarded(page).waitFor();
  await hint.waitFor();
  assert.equal(await heading(page, "Your vote is in").count(), 0);
  await page.setViewportSize({ width: 1280, height: 800 });
  await looked(page, "meeting-stopped");
});

test("a member who is changing a stopped vote is told to vote again", async (t) => {
  const { page, meeting } = await setUpVote(t, "own");
  await send(page);
  await press(page, "Vote again");
  await page.locator("[data-step=choose]").waitFor();

  await meeting("stop");
  await meeting("open");
  await discarded(page).waitFor();
  await choose(page, "No");
  assert.ok(await discarded(page).isVisible());

  await send(page);
  assert.equal(await discarded(page).count(), 0);
  assert.equal((await meeting("status")).item.voted, 1);
});

test("a reloaded phone still learns that its vote was stopped", async (t) => {
  const { page, meeting } = await setUpVote(t, "own");
  await send(page);
  await page.reload();
  await page.getByRole("button", { name: "Vote again" }).waitFor();
  await page.locator("[data-proof=present]").waitFor({ state: "attached" });

  await meeting("stop");
  await discarded(page).waitFor();
});

test("a member who is still reviewing at the close is told that the card has no vote", async (t) => {
  const { page, meeting } = await setUpVote(t, "own");

  await meeting("close", "--no-wait");
  await page.getByRole("alert").getByText("This card has no vote that counts.").waitFor();
  assert.ok(await page.getByRole("alert").getByText("Voting on “A new roof” has closed.").isVisible());
  await looked(page, "meeting-unsent");
});

test("a lost vote stays on the phone through a reload and the next item, and is never resent", async (t) => {
  expectFailures(/^net::ERR_CONNECTION_RESET POST /);
  const { page, meeting } = await setUpVote(t, "own");
  await page.route("**/api/v1/votes", drop, { times: 1 });
  await press(page, "Send my vote");
  await heading(page, "Your vote may not have arrived").waitFor();

  await page.reload();
  await page.getByRole("alert").getByText("Your vote may not have arrived").waitFor();
  assert.equal((await meeting("status")).item.voted, 0);

  await meeting("close");
  await meeting("add", "--title", "A new shed", "--motion");
  await meeting("open");
  await page.locator("[data-step=choose] h1").getByText("A new shed").waitFor();
  const missed = page.getByRole("alert").getByText("Voting on “A new roof” closed before this vote arrived.");
  await missed.waitFor();
  await page.reload();
  await missed.waitFor();
  await page.getByRole("alert").getByText("Card ending in").waitFor();
  await page.setViewportSize({ width: 1280, height: 800 });
  await looked(page, "meeting-lost");

  await choose(page, "No");
  await send(page);
  assert.equal(await missed.count(), 0);
});

test("a member whom staff checked in can leave", async (t) => {
  const { page, meeting, code, site } = await setUp(t);
  await meeting("check-in", "ana");
  await enter(page, site, code);
  await press(page, "Yes, it is mine");

  await moreOptions(page, "Leave the meeting");
  await press(page, "I am leaving");
  await heading(page, "You are not checked in").waitFor();
});
