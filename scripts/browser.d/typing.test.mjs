// Live updates must not erase a form that somebody is filling in.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { Node, user } from "./nodes.mjs";

let home, node, browser, page, address;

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
  for (const title of ["A new roof", "A new shed"]) await meeting("add", "--title", title, "--motion");
  await meeting("start");
  await meeting("check-in", "ana");
  await meeting("open", "--by", "hands");
  address = new URL(`elections/${ballot}/chair`, node.ready.web).href;

  browser = await open();
  page = await visitor(browser);
  await login(page, node, await user(node, "sam", "officer"));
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

// refuseFigures sends a mistyped figure, and waits until the page with the error has had an update.
async function refuseFigures() {
  expectFailures(/^422 POST .*\/chair$/);
  await page.goto(address);
  await updated();

  await field("Yes").fill("1");
  await field("No").fill("O");
  await press("Review the figures");
  await page.getByRole("alert").waitFor();
  await updated();
}

test("a figure that is typed before the first update stays", async () => {
  let release;
  const typed = new Promise((resolve) => (release = resolve));
  await page.route("**/api/parts/**/chair", (route) => typed.then(() => route.continue()));
  await page.goto(address);

  await field("Yes").fill("1");
  release();
  await updated();

  assert.equal(await field("Yes").inputValue(), "1");
  assert.equal(await field("Yes").and(page.locator(":focus")).count(), 1);
});

test("a refused form keeps its figures and its error", async () => {
  await refuseFigures();

  assert.equal(await field("Yes").inputValue(), "1");
  assert.equal(await page.locator("[aria-invalid=true]").inputValue(), "O");
  await looked(page, "chair-refused");
});

test("it keeps them when the stream reconnects and repeats every part", async () => {
  const once = async (route) => {
    const answer = await route.fetch({ headers: { ...(await route.request().allHeaders()), accept: "application/json" } });
    await route.fulfill({ contentType: "text/event-stream", body: `retry: 200\ndata: ${JSON.stringify(await answer.json())}\n\n` });
  };
  await page.route("**/api/parts/**/chair", once);
  await refuseFigures();
  await updated();
  await page.unrouteAll({ behavior: "ignoreErrors" });

  assert.equal(await field("Yes").inputValue(), "1");
});

test("the next item gets an empty form, which names its author", async () => {
  await refuseFigures();

  await meeting("stop");
  await meeting("open", "2", "--by", "hands");
  await updated();

  assert.equal(await field("Yes").inputValue(), "");
  const sent = page.waitForRequest((request) => request.method() === "POST");
  await press("Review the figures");
  assert.deepEqual(new URLSearchParams((await sent).postData()).getAll("login-author"), ["sam"]);
});
