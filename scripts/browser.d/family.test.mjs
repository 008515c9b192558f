// Several members who use one phone at a meeting.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { looked, open, visitor } from "./browser.mjs";
import { freePort } from "./ports.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until } from "./nodes.mjs";
import { choose, enter, send } from "./voting.mjs";

let network, club, browser, site;

const press = (place, name) => place.getByRole("button", { name, exact: true }).click();
const heading = (page, name) => page.getByRole("heading", { name, exact: true });
const nameOf = (card) => `Card ending in ${card.code.slice(-5)}`;
const rowOf = (page, card) => page.locator("[data-cards] li", { hasText: nameOf(card) });
const ballotOf = (page, card) => page.locator("[data-step=choose]").getByText(nameOf(card));
const offers = (page, card) => rowOf(page, card).getByRole("button", { name: "Vote with this card" }).waitFor();

before(async () => {
  browser = await open();
  network = await found("Rowing Club", ["Club"]);
  [club] = network.nodes;
  site = `http://127.0.0.1:${await freePort()}`;
  await club.run(["address", site]);
});
after(async () => {
  await browser?.close();
  await network?.end();
});

async function openLink(page, card) {
  await page.goto("about:blank");
  await enter(page, `${site}/en#${card.card_text}`);
  await press(page, "Yes, it is mine");
}

/** setUp starts a meeting of Ana and Ben with two motions, and checks Ana in on a phone. */
async function setUp(t, title) {
  // An item refuses a card that is not on its roll, and a typed code is tried in every meeting.
  expectFailures(/^403 \w+ \/api\/v1\/(cards|passes)/);
  const { ballot } = (await club.json("meeting", "define", "--title", title)).ballot;
  const chair = (step, ...more) => until(`meeting ${step}`, () => club.json("meeting", step, ballot, ...more));
  const register = (voter, commit) => club.json("election", "register", ballot, "--voter", voter, "--commit", commit.repeat(32), "--new-card");
  const ana = await register("ana", "a1");
  const ben = await register("ben", "b2");
  for (const motion of ["Oars", "Huts"]) await chair("add", "--title", motion, "--motion");
  await chair("start");

  const phone = await visitor(browser);
  t.after(phone.leave);
  await openLink(phone, ana);
  await press(phone, "I am here");
  await heading(phone, "You are checked in").waitFor();

  const present = async () => (await chair("status")).attendance.present.number;
  return { chair, present, phone, ana, ben };
}

test("a member who opens their link on another member's phone gets only their own ballot", async (t) => {
  const { chair, phone, ana, ben } = await setUp(t, "Spring meeting");
  await chair("open");
  await phone.locator("[data-step=choose]").waitFor();

  await openLink(phone, ben);
  await offers(phone, ana);
  assert.ok(await heading(phone, "You are not checked in").isVisible());
  await looked(phone, "hall-second-member");

  await press(phone, "I am here");
  await ballotOf(phone, ben).waitFor();
  await choose(phone, "No");
  await send(phone);
  await offers(phone, ana);

  // Either of them may be holding the phone when the next item opens, or when the page reloads.
  await chair("close");
  await chair("open");
  await offers(phone, ben);
  await phone.reload();
  await offers(phone, ben);
  await press(rowOf(phone, ana), "Vote with this card");
  await ballotOf(phone, ana).waitFor();
});

test("each member's card on a phone checks in and leaves by itself", async (t) => {
  const { present, phone, ana, ben } = await setUp(t, "Autumn meeting");
  await phone.getByText("Add a proxy’s card").click();
  await phone.getByLabel("Code on the other card").fill(ben.code);
  await press(phone, "Add this card");
  await rowOf(phone, ben).getByText("not checked in, and is not recorded as a proxy card").waitFor();
  assert.equal(await present(), 1);

  const departures = phone.getByRole("button", { name: "I am leaving" });
  await press(rowOf(phone, ben), "I am here");
  await phone.getByText("Leave the meeting").click();
  await departures.nth(1).waitFor();
  assert.equal(await present(), 2);
  await looked(phone, "hall-two-members");

  await departures.first().click();
  await rowOf(phone, ana).getByText("not checked in").waitFor();
  assert.equal(await present(), 1);
});
