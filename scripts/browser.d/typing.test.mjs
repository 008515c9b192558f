// Live updates must remove what is out of date, but not a form that somebody is filling in.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { Node, user } from "./nodes.mjs";

let home, node, browser, page, address, sam;

const meeting = (step, ...args) => node.json("meeting", step, "AGM", ...args);
const press = (name) => page.getByRole("button", { name, exact: true }).click();
const field = (label) => page.getByLabel(label, { exact: true });

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  node = new Node(home, "Sampleton Garden Society", "node");
  await node.run(["network", "create", "--name", node.name, "--party", node.name, "--private"]);
  await node.start();

  const { ballot } = (await node.json("meeting", "define", "--title", "AGM")).ballot;
  await node.json("election", "register", "AGM", "--voter", "ana", "--commit", "9f".repeat(32), "--new-card");
  for (const title of ["A new roof", "A new shed"]) await meeting("add", "--recorded", "--title", title, "--motion");
  await meeting("start");
  await meeting("check-in", "ana");
  await meeting("open", "--by", "hands");
  address = new URL(`elections/${ballot}/chair`, node.ready.web).href;

  browser = await open();
  page = await visitor(browser);
  sam = await user(node, "sam", "officer");
  await login(page, node, sam);
});
after(async () => {
  await browser?.close();
  await node?.stop();
  if (home) await rm(home, { recursive: true });
});

let notes = 0;

// updated changes a part of the page that has no fields, and waits for its update.
async function updated() {
  const note = `Remark ${++notes}.`;
  await meeting("note", note);
  await page.getByText(note).waitFor();
}

// delayed loads the page, and holds back its updates until the steps are done.
async function delayed(steps) {
  let release;
  const done = new Promise((resolve) => (release = resolve));
  await page.route("**/api/parts/**", (route) => done.then(() => route.continue()));
  await page.goto(address);

  await steps();
  release();
  await updated();
}

async function sendMistypedFigures() {
  expectFailures(/^422 POST .*\/chair$/);
  await field("Yes").fill("1");
  await field("No").fill("O");
  await press("Review the figures");
  await page.getByRole("alert").waitFor();
}

async function moveOn(item) {
  await meeting("stop");
  await meeting("open", item, "--by", "hands");
}

test("a figure that is typed before the first update stays", async () => {
  await delayed(() => field("Yes").fill("1"));
  await page.keyboard.type("2");

  assert.equal(await field("Yes").inputValue(), "12");
});

test("a refused form keeps its figures and its error", async () => {
  await delayed(sendMistypedFigures);

  assert.equal(await field("Yes").inputValue(), "1");
  assert.equal(await page.locator("[aria-invalid=true]").inputValue(), "O");
  await looked(page, "chair-refused");
});

test("an amendment keeps its text and the cursor when the agenda changes", async () => {
  const wording = page.getByLabel("How would the motion read");
  await delayed(async () => {
    await page.getByText("Someone has moved an amendment").click();
    await wording.fill("Patch.");
    await page.keyboard.press("ArrowLeft");
    await meeting("add", "--recorded", "--title", "A new gate", "--motion");
  });
  await page.keyboard.type(" the roof");

  assert.equal(await wording.inputValue(), "Patch the roof.");
  assert.equal(await page.locator("option", { hasText: "A new gate" }).count(), 1);
});

test("the next item replaces a refused form with an empty one, which names its author", async () => {
  await delayed(async () => {
    await sendMistypedFigures();
    await moveOn("2");
  });
  assert.equal(await field("Yes").inputValue(), "");

  const sent = page.waitForRequest((request) => request.method() === "POST");
  await press("Review the figures");
  assert.deepEqual(new URLSearchParams((await sent).postData()).getAll("login-author"), ["sam"]);
  await page.getByRole("button", { name: "Record the figures" }).waitFor();
});

test("figures from an outdated page do not appear in the next item's form", async () => {
  await delayed(async () => {
    await moveOn("1");
    await sendMistypedFigures();
    assert.equal(await field("Yes").inputValue(), "");
  });
});

test("a part that becomes empty before the first update is cleared", async () => {
  const turnout = page.getByRole("status").getByText("have voted");
  await meeting("stop");
  await meeting("open", "2");
  await turnout.waitFor();

  await delayed(async () => {
    await turnout.waitFor();
    await meeting("stop");
  });

  assert.equal(await turnout.count(), 0);
});

test("a page whose login has ended says so, and catches up after a login in another tab", async () => {
  expectFailures(/^401 GET \/api\/parts\//);
  const note = page.locator("details", { hasText: "Add a note to the minutes" });
  await note.locator("summary").click();
  await note.getByRole("textbox").fill("Unsent.");

  const tab = await page.context().newPage();
  await tab.goto(address);
  await tab.getByRole("button", { name: "Log out" }).click();
  const warning = page.getByRole("alert").getByText("This page has stopped updating");
  await warning.waitFor();
  await looked(page, "chair-stale");

  const [opened] = await Promise.all([page.context().waitForEvent("page"), page.getByRole("link", { name: "Log in again" }).click()]);
  await opened.getByLabel("Password").waitFor();
  await login(opened, node, sam);
  await updated();
  assert.equal(await warning.count(), 0);
  assert.equal(await note.getByRole("textbox").inputValue(), "Unsent.");
});
