// What the voting page tells a member outside a meeting: on a family's phone, without storage, on a shared tablet,
// with a replacement card, and at the deadline.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { looked, open, visitor } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Office } from "./modeloffice.mjs";
import { choose, enter, send, vote } from "./voting.mjs";

expectOutages();

const office = new Office({ membersOnly: true, overwrite: 1 });
const codes = {};
let browser;

before(async () => {
  await office.define();
  for (const name of ["ana", "ben", "cem", "dee", "eve", "fay"]) codes[name] = await office.issue(name);
  await office.open();
  browser = await open();
});
after(() => Promise.all([browser?.close(), office.end()]));

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const heading = (page, name) => page.getByRole("heading", { name }).waitFor();
const shows = (page, text) => page.getByText(text).locator("visible=true").first().waitFor();
const card = (name) => ({ address: `${office.site}/en`, code: codes[name] });
const openCard = (page, name) => enter(page, `${office.site}/en`, codes[name]);
const stored = (page) => page.evaluate(() => ({ ...localStorage, ...sessionStorage }));

async function device(t) {
  const page = await visitor(browser);
  t.after(page.leave);
  return page;
}

// lose sends a vote that never arrives, and returns its request.
async function lose(page, label) {
  await choose(page, label);
  await page.route("**/api/v1/votes", (route) => route.abort("connectionreset"), { times: 1 });
  const [request] = await Promise.all([page.waitForRequest("**/api/v1/votes"), press(page, "Send my vote")]);
  await heading(page, "Your vote may not have arrived");
  return request.postDataJSON();
}

test("a family's phone keeps each member's lost change apart, and stores no key or choice", async (t) => {
  const page = await device(t);
  await vote(page, card("ana"), "Yes");
  await shows(page, "Proofs on this device");
  await press(page, "Change my vote");
  const { card: key, statement } = await lose(page, "Abstain");
  await shows(page, "An earlier vote with this card counts.");
  await looked(page, "cast-lost-change");
  await page.reload();
  await shows(page, "A vote from this device may not have arrived.");
  await looked(page, "cast-reloaded");

  const anas = await stored(page);
  for (const secret of [codes.ana.replaceAll("-", ""), key, statement.sig, statement.reg, "abstain"]) assert.ok(!JSON.stringify(anas).includes(secret));

  await vote(page, card("ben"), "No");
  await page.locator("[data-proof]").nth(1).waitFor({ state: "attached" }); // which signing out must delete
  assert.doesNotMatch(await page.locator("main").innerText(), /not have arrived/);
  await looked(page, "cast-received");
  await page.getByText("Not your phone?").click();
  await press(page, "Sign out");
  await page.getByLabel("Code on your voting card").waitFor();
  assert.deepEqual(await stored(page), anas);

  await openCard(page, "ana");
  await heading(page, "Your vote may not have arrived");
  await shows(page, "An earlier vote with this card counts.");
  assert.ok((await office.story(office.printed, "ana")).deciding.n < statement.n, "the page has resent the change");
});

test("without storage, a lost change does not read as the vote that is in", async (t) => {
  const page = await device(t);
  await page.addInitScript(() => {
    const get = () => {
      throw new DOMException("denied", "SecurityError");
    };
    Object.defineProperties(globalThis, { localStorage: { get }, sessionStorage: { get } });
  });
  await vote(page, card("cem"), "Yes");
  await press(page, "Change my vote");
  await lose(page, "No");

  await openCard(page, "cem");
  await heading(page, "A vote with this card counts");
  await shows(page, "If you sent a change after that, it did not arrive.");
  await looked(page, "cast-no-storage");
});

test("a tablet stores nothing, and says when it drops a vote", async (t) => {
  const page = await device(t);
  await page.clock.install();
  await enter(page, `${office.site}/en/desk`, codes.dee);
  await choose(page, "Yes");
  await press(page, "Next voter");
  await shows(page, "To leave anyway");
  await press(page, "Next voter");
  await page.locator("[data-recall]").getByText("The last vote on this device was not sent.").waitFor();

  await enter(page, page.url(), codes.dee);
  await lose(page, "No");
  assert.deepEqual(await stored(page), {});
  await page.clock.fastForward(151_000);
  await page.clock.fastForward(31_000);
  await page.locator("[data-recall]").getByText("may not have arrived").waitFor();
});

test("a member is told before signing what a replacement card and the last change cannot do", async (t) => {
  const page = await device(t);
  await vote(page, card("eve"), "Yes");
  await page.goto("about:blank");
  codes.eve = await office.issue("eve", true);
  await openCard(page, "eve");
  await shows(page, "A vote from before you got this card still counts.");
  await page.getByText("Take back my vote, withdraw or object").click();
  assert.doesNotMatch(await page.locator("main").innerText(), /You can vote again/);
  await press(page, "Take my vote back");
  await shows(page, "This card cannot take back the vote");
  await looked(page, "cast-inherited");

  await choose(page, "No");
  await send(page);
  await openCard(page, "eve");
  await page.getByText("Take back my vote, withdraw or object").click();
  assert.doesNotMatch(await page.locator("main").innerText(), /You can vote again/);
  await press(page, "Take my vote back");
  await shows(page, "After this, you cannot vote again");
  assert.doesNotMatch(await page.locator("main").innerText(), /You can vote again/);
  await send(page);
  await heading(page, "Your vote was taken back");
  await shows(page, "You cannot change your vote any more.");
  assert.equal(await page.getByRole("button", { name: "Vote again" }).count(), 0);
});

test("a brief stop over the deadline holds the vote, and an open page follows the extension", async (t) => {
  expectFailures(/^403 \w+ \/api\/v1\/(cards|passes)/); // a restart ends passes and challenges
  const page = await device(t);
  await openCard(page, "fay");
  await choose(page, "Yes");

  await office.node.stop();
  const deadline = (Math.floor(Date.now() / 1000) + 5) * 1000;
  await office.node.run(["election", "reschedule", "Roof", new Date(deadline).toISOString(), "--autoclose"]);
  await new Promise((passed) => setTimeout(passed, deadline - Date.now()));
  await office.start();
  await shows(page, "voting may be extended");
  await shows(page, "What you had just chosen was not sent.");
  await looked(page, "cast-held");

  await office.act("reschedule", { closes: "2099-01-01T00:00:00Z" });
  await choose(page, "No");
  await send(page);
});
