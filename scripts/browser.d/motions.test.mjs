// A weighted meeting with two amendments to one motion, a show of hands and a ranked election, and then a payment.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { Node, user } from "./nodes.mjs";
import { choose, enter, send } from "./voting.mjs";

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const shows = (page, text) => page.getByText(text).locator("visible=true").first().waitFor({ timeout: 60_000 });

test("a meeting records what was decided, and the books follow it", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = new Node(home, "Sampleton Garden Society", "node");
  const browser = await open();
  t.after(() => browser.close().then(() => node.stop()).then(() => rm(home, { recursive: true })));
  await node.run(["network", "create", "--name", node.name, "--party", node.name, "--strength", "0", "--private"]);
  await node.start("--web-cast-listen", "127.0.0.1:0");
  const meeting = (step, ...args) => node.json("meeting", step, "AGM", ...args);

  const { ballot } = (await node.json("meeting", "define", "--title", "AGM", "--weights")).ballot;
  const codes = {};
  for (const [voter, weight] of [["ana", "40"], ["ben", "35"], ["cy", "25"]]) {
    const made = await node.json("election", "register", "AGM", "--voter", voter, "--weight", weight, "--commit", "9f".repeat(32), "--new-card");
    codes[voter] = made.code;
    await writeFile(path.join(home, voter), made.card_text, { mode: 0o600 });
  }
  const address = node.ready.listen[0];
  const vote = (voter, choice) => node.run(["vote", path.join(home, voter), "--node", address, "--choice", choice, "--yes"]);
  await meeting("add", "--recorded", "--title", "£9,000 for the roof", "--motion", "--details", "That the roof be replaced in May.", "--amount", "9000 GBP");
  await meeting("add", "--recorded", "--title", "Chair", "--option", "Rosa", "--option", "Sam", "--option", "Tom", "--rule", "instant-runoff");
  await meeting("start");

  const chair = await visitor(browser);
  await login(chair, node, await user(node, "sam", "officer"));
  await chair.goto(new URL(`elections/${ballot}/chair`, node.ready.web).href);
  const projector = await visitor(browser, { viewport: { width: 1280, height: 720 } });
  await projector.goto(await chair.getByRole("link", { name: "Projector view" }).getAttribute("href"));
  await projector.locator(".qr").waitFor();
  await looked(projector, "motions-address");
  const phone = await visitor(browser, { viewport: { width: 375, height: 720 } });
  await enter(phone, `${node.ready.web_cast}/en`, codes.ana);
  await press(phone, "Yes, it is mine");
  await meeting("check-in", "ana", "ben", "cy"); // the waiting phone has to notice
  const reword = async (text, button) => {
    await chair.getByLabel("How would the motion read").fill(text);
    await chair.getByLabel("Spending limit").fill("4000 GBP");
    await press(chair, button);
  };

  await chair.getByText("Someone has moved an amendment").click();
  await reword("That the roof be patched in May.", "Add the amendment");
  await shows(chair, "Item 1a");
  await meeting("amend", "1", "--wording", "That the roof be replaced in June.", "--amount", "9000 GBP");
  await press(chair, "Open voting");
  await phone.locator("[data-step=choose] del", { hasText: "9000.00" }).waitFor({ timeout: 60_000 });
  await looked(phone, "motions-amendment");
  await choose(phone, "Yes");
  await send(phone);
  await press(chair, "Close voting and count");
  await shows(chair, "2 members who are present have not voted.");
  await press(chair, "Close voting and count");
  await shows(projector, "The amendment is carried.");

  await shows(chair, "The motion has changed since this amendment was written.");
  await looked(chair, "motions-outdated");
  await reword("That the roof be patched in June.", "Save the amendment");
  await press(chair, "Show of hands");
  await press(chair, "All in favour");
  await press(chair, "Record the outcome");
  await shows(chair, "is carried. For: 100. Against: 0.");

  await press(chair, "Show of hands");
  await chair.getByLabel("Yes", { exact: true }).fill("60");
  await chair.getByLabel("No", { exact: true }).fill("40");
  await looked(chair, "motions-hands");
  await press(chair, "Review the figures");
  await press(chair, "Record the figures");
  for (const page of [chair, projector, phone]) {
    for (const text of ["The motion is carried.", /patched in June\.\s+Spending limit: 4000\.00 GBP/, "attested"]) await shows(page, text);
  }
  assert.doesNotMatch(await projector.locator("main").innerText(), /\b9,?000/);
  await looked(projector, "motions-carried");

  await press(chair, "Open voting");
  await phone.locator("[data-step=choose]").waitFor({ timeout: 60_000 });
  for (const [voter, ranking] of [["ana", "rosa"], ["ben", "sam"], ["cy", "tom,sam"]]) await vote(voter, `q1=${ranking}`);
  await shows(chair, "3 of 3 have voted");
  await press(chair, "Close voting and count");
  await projector.getByRole("row", { name: /^Sam 60/ }).waitFor({ timeout: 60_000 });
  await looked(projector, "motions-ranked");
  await shows(phone, "Sam is elected.");
  // Ana voted on another device and chose nothing on this one, so it has no reason to warn her.
  assert.doesNotMatch(await phone.locator("main").innerText(), /not counted|closed before/);

  const motion = (await meeting("end")).agenda.find(({ number }) => number === "1").ballot;
  await node.run(["book", "create", "Club", "--currency", "GBP"]);
  await node.run(["book", "donate", "Club", "20000", "--to", "Bank"]);
  for (const amount of ["3000", "5000"]) await node.run(["book", "pay", "Club", amount, "--from", "Bank", "--ref", amount, "--motion", motion]);
  const { breaches } = await node.json("book", "check", "Club");
  assert.deepEqual(breaches.map(({ ref, kind }) => [ref, kind]), [["5000", "over-motion"]]);
});
