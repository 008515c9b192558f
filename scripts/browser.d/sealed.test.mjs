// A secret ballot as voters see it: on a telephone, with a check of the device at another party, and on the tablet of a desk.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { asMember, login, looked, open, plain, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";
import { choose, enter, meter, received, send } from "./voting.mjs";

const telephone = { viewport: { width: 375, height: 667 } };
const otherVersion = /^403 POST \/api\/v1\/passes$/; // a typed code is tried in both versions of the amended ballot
let network, browser, office, oak, observers, ballot, cards;

before(async () => {
  network = await found("Sailing club", ["Office", "Oak", "Maple", "Observers"], "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0", "--web-hosts", plain, "--view-after", "1");
  [office, oak, , observers] = network.nodes;
  const draft = path.join(network.home, "draft.json");
  await writeFile(draft, JSON.stringify({
    title: "Board 2026", contact: "office@example.org", voters: "card", sealed: true, overwrite: 10,
    questions: [
      { id: "chair", text: "Who takes the chair?", options: [{ id: "alder", label: "Alder" }, { id: "birch", label: "Birch" }, { id: "cedar", label: "Ceder" }] },
      { id: "harbour", text: "What is mended first?", max: 2, options: ["Jetty", "Slipway", "Clubhouse"] },
    ],
  }));
  ballot = (await office.json("election", "define", draft)).ballot.ballot;
  cards = [];
  for (let n = 1; n <= 4; n++) cards.push((await office.json("election", "register", ballot, "--voter", `member-${n}`, "--new-card", "--commit", `${n}`.repeat(64))).card_text);
  ballot = (await office.json("election", "amend", ballot, "--option", "cedar=Cedar")).ballot.ballot; // the cards are still good
  for (const node of network.nodes) {
    await until("the ballot is known", () => node.json("election", "status", ballot));
    await node.json("election", "trustee", "accept", ballot);
  }
  await until("the key is made", async () => (await office.json("election", "status", ballot)).sealed.election);
  await office.run(["election", "open", ballot, "--wait", "confirmed"]);
  for (const node of network.nodes) await until("the ballot is open", async () => (await node.json("election", "status", ballot)).status === "open");
  browser = await open();
});
after(async () => {
  await browser?.close();
  await network?.end();
});

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const isLogin = ({ url }) => url.endsWith("/api/v1/passes");
const codeOf = (card) => /code=([^&]*)/.exec(card)[1];

/**
 * saysSecret checks that the step on the screen calls the vote secret, and warns of the short roll.
 * @param {import("playwright-core").Page} page
 */
async function saysSecret(page) {
  assert.deepEqual(await page.locator("[data-secrecy]:visible").evaluateAll((all) => all.map(({ dataset }) => dataset.secrecy)), ["secret", "few-voters"]);
}

// listens notes all that a page asks for, its workers too.
function listens(page) {
  const asked = [];
  page.context().on("request", (request) => asked.push({ method: request.method(), url: request.url(), body: request.postData() ?? "" }));
  return asked;
}

test("a vote is encrypted in the telephone, and no choice leaves it in clear", async () => {
  expectFailures(/^502 POST \/api\/v1\/votes$/);
  const page = await visitor(browser, telephone);
  const asked = listens(page);
  await page.goto(`${oak.ready.web_cast}/en#${cards[0]}`);
  await page.getByText("How is my vote kept secret?").click();
  const notice = await page.getByText("Unlocking the totals takes 3 of these 4 organisations:").innerText();
  for (const { name } of network.nodes) assert.match(notice, new RegExp(`\\b${name}\\b`));
  assert.equal(page.workers().length, 1, "the page encrypts by itself, and freezes");
  await saysSecret(page);
  await looked(page, "secret-choose");
  const first = await choose(page, "Birch", "Jetty", "Clubhouse");
  assert.match(first, /^([0-9A-HJKMNP-TV-Z]{4} ){4}[0-9A-HJKMNP-TV-Z]{4}$/);
  const { y, height } = await page.getByRole("button", { name: "Send my vote" }).boundingBox();
  assert.ok(y >= 0 && y + height <= 667 && (await page.evaluate(() => scrollY)) === 0, "Send needs scrolling");
  assert.equal(await page.locator(".good:visible").count(), 0, "an unsent vote is green");
  await saysSecret(page);
  await looked(page, "secret-review-few-voters");
  assert.ok(asked.every((request) => request.method === "GET" || isLogin(request)), "something was sent before the voter said so");

  await page.getByText("Test this device first").click();
  await press(page, "Test this vote");
  await page.getByRole("heading", { name: "This test vote will not be sent" }).waitFor();
  await saysSecret(page);
  await looked(page, "secret-opened");
  const link = await page.locator("[data-checker]").last().getAttribute("href");
  const opened = await page.locator("[data-opened]").inputValue();
  await page.getByText("Check it on another device").click();
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Save as a file" }).click()]);
  assert.equal(await readFile(await file.path(), "utf8"), opened);
  assert.deepEqual(Object.keys(JSON.parse(opened)), ["election", "card", "sealed", "opening"]);
  const checked = await observers.json("election", "check-sealed", await file.path(), first);
  assert.deepEqual(checked.choices.map(({ chosen }) => chosen), [["Birch"], ["Jetty", "Clubhouse"]]);
  await checks(link, opened, first);

  await press(page, "Go back and vote");
  const second = await choose(page, "Alder", "Jetty");
  assert.notEqual(second, first);
  await page.route("**/api/v1/votes", (route) => route.fulfill({ status: 502, body: "" })); // the node is away, says a proxy
  await press(page, "Send my vote");
  await page.getByRole("heading", { name: "Your vote may not have arrived" }).waitFor();
  await saysSecret(page);
  await looked(page, "secret-offline");
  assert.ok(!(await page.locator("[data-check]").isVisible()), "a vote that may have been sent can be opened");
  await page.unroute("**/api/v1/votes");
  await press(page, "Send my vote again");
  await received(page);
  assert.equal(await page.locator("[data-step=done] [data-tracker]").innerText(), second);
  await saysSecret(page);
  await looked(page, "secret-receipt");

  const votes = asked.filter((request) => request.method !== "GET" && !isLogin(request)).map(({ url, body }) => [url, JSON.parse(body)]);
  assert.ok(votes.length >= 2);
  for (const [url, { ballot: of, card, statement, wait, ...more }] of votes) {
    assert.equal(url, `${oak.ready.web_cast}/api/v1/votes`);
    assert.deepEqual([more, of, /^[0-9a-f]{64}$/.test(card), ["recorded", "safe"].includes(wait)], [{}, ballot, true, true]);
    assert.deepEqual(Object.keys(statement), ["network", "ballot", "reg", "action", "n", "sealed", "sig"]);
    assert.deepEqual(statement, votes[0][1].statement, "sent again, a vote is another one");
  }
  const { sealed } = votes[0][1].statement;
  assert.equal(sealed.length, JSON.parse(opened).sealed.length, "the size of a vote depends on what was chosen");
  assert.notEqual(sealed, JSON.parse(opened).sealed, "the opened vote was sent");
  for (const { url, body } of asked) {
    const { pathname, search } = new URL(url);
    if (!url.startsWith("blob:")) assert.match(pathname + search, /^\/(en|assets\/\w+\/[\w.]+|api\/v1\/(ballots|passes|votes|cards\/[0-9a-f]{64}\/[0-9a-f]{64}(\?|\/receipts\/[0-9a-f]{128}\?sig=[0-9a-f]{128}&)pass=[^&]+))$/);
    assert.ok(!body.includes(codeOf(cards[0])) && !/(?<![\w+/-])(alder|birch|jetty)\b/i.test(body), "a choice or the code left the browser");
  }

  await page.goto(`${oak.ready.web_cast}/en#${cards[0]}`); // somebody comes back, and finds the tracker
  assert.equal(await page.locator("[data-votes] code").innerText(), second);
  await press(page, "Change my vote");
  const third = await choose(page, "Alder", "Jetty");
  await send(page);
  await page.getByText("Not your phone?").click();
  await press(page, "Sign out");
  await page.getByLabel("Code on your voting card").waitFor();
  assert.deepEqual(await page.context().cookies(), []);

  await page.goto(`${oak.ready.web_cast}/en#${cards[0]}`);
  await page.getByRole("heading", { name: "A newer vote has replaced an earlier one" }).waitFor();
  assert.deepEqual(await page.locator("[data-votes] code").allInnerTexts(), [third, second]);
  await looked(page, "secret-replaced");
  await asMember(page, observers);
  for (const [code, answer] of [[third.toLowerCase(), "A vote with this card or slip counts"], [second, "That vote was replaced."]]) {
    await until(answer, async () => {
      await page.goto(`${observers.ready.web_public}/en/elections/${ballot}/my-vote`);
      await page.getByLabel("Tracking code").fill(code);
      await press(page, "Find my vote");
      const said = await page.locator("[data-found] .note").innerText();
      return said.includes(answer) && said.includes(third);
    });
  }
  await looked(page, "my-vote-replaced");
  assert.equal((await observers.json("election", "explain", ballot, third)).voter, "member-1");
  await page.leave();
});

// checks has another party's page look into an opened vote, as it is and changed.
async function checks(link, opened, tracker) {
  const page = await visitor(browser, telephone);
  await asMember(page, observers);
  await page.getByRole("link", { name: "Test a device" }).click();
  await page.getByRole("heading", { name: "Test a device" }).waitFor();
  const says = async (text, noted, mood, sentence) => {
    await page.getByLabel("Test vote").fill(text);
    await page.getByLabel("Tracking code that you wrote down").fill(noted);
    await press(page, "Check the test vote");
    await page.locator(`[data-found] .note.${mood}`).getByText(sentence).waitFor();
  };
  await page.waitForLoadState("networkidle");
  const asked = listens(page);
  await says(opened, tracker, "good", "The tracking code matches.");
  assert.match(await page.locator("[data-found] section").innerText(), /Birch\s[^]*Jetty\s+Clubhouse/);
  await looked(page, "check-device");
  await says(opened, "A".repeat(20), "bad", "The tracking code does not match.");
  await says(opened, tracker.slice(0, -1), "warn", "Enter all 20 characters");
  const vote = JSON.parse(opened);
  vote.opening.plain[0] = [0, 1, 0, 0]; // not Birch
  await says(JSON.stringify(vote), tracker, "bad", "The device failed");
  await looked(page, "check-device-lied");
  await says(opened.slice(0, -9), tracker, "warn", "This test vote is incomplete.");
  assert.deepEqual(asked, [], "the page that checks sent something");
  await page.goto(link.replace(oak.ready.web_public, observers.ready.web_public).replace("/en/", "/ar/"));
  await page.locator("[data-found] .note.warn").getByText("هل هذا هو الرمز").waitFor();
  assert.equal(new URL(page.url()).hash, "");
  await looked(page, "check-device-arabic");
  await page.leave();
}

test("a first visit loads at most 150 KB, up to the encrypted vote", async (t) => {
  expectFailures(otherVersion);
  const site = await meter(oak.ready.web_cast);
  const page = await visitor(browser, telephone);
  await enter(page, `${site.address}/ur`, codeOf(cards[3])); // the language with the longest texts
  await choose(page, "Birch", "Jetty");
  await page.leave();
  t.diagnostic(`${site.bytes()} bytes`);
  assert.ok(site.bytes() > 30_000 && site.bytes() <= 150_000, `${site.bytes()} bytes`);
});

test("in Arabic, and without workers", async () => {
  const page = await visitor(browser, telephone);
  await page.addInitScript("delete globalThis.Worker");
  await page.goto(`${observers.ready.web_cast}/ar#${cards[1]}`);
  await page.getByLabel("Cedar").check();
  await page.getByLabel("ورقة بيضاء").last().check();
  await looked(page, "secret-choose-arabic");
  await choose(page);
  await looked(page, "secret-review-arabic");
  await page.getByText("اختبر هذا الجهاز أولًا").click();
  await press(page, "اختبر هذا الصوت");
  await page.locator("[data-step=opened]").waitFor();
  await looked(page, "secret-opened-arabic");
  await press(page, "عُد وصوّت");
  await choose(page);
  await send(page);
  await looked(page, "secret-receipt-arabic");
  await page.leave();
});

test("the page encrypts only to the key that all trustees confirm", async () => {
  const page = await visitor(browser, telephone);
  await page.route("**/api/v1/cards/**", async (route) => {
    const response = await route.fetch();
    const said = await response.json();
    return route.fulfill({ response, json: { ...said, ready: said.ready.with(1, said.ready[0]) } });
  });
  await page.goto(`${oak.ready.web_cast}/en#${cards[2]}`);
  await page.getByRole("alert").getByText("This page will not take your vote").waitFor();
  assert.ok(!(await page.locator("[data-step=choose]").isVisible()));
  await page.leave();
});

test("a node cannot pass a secret ballot off as an open one", async () => {
  const page = await visitor(browser, telephone);
  await page.route("**/api/v1/cards/**", async (route) => {
    const response = await route.fetch();
    const said = await response.json();
    return route.fulfill({ response, json: { ...said, definition: { ...said.definition, sealed: undefined } } });
  });
  await page.goto(`${oak.ready.web_cast}/en#${cards[2]}`);
  await choose(page, "Birch", "Jetty");
  await saysSecret(page);
  await page.leave();
});

test("at a desk voters vote on a tablet, and each finds nothing of the one before", async () => {
  expectFailures(otherVersion);
  const helper = await visitor(browser);
  await login(helper, oak, await user(oak, "dora", "desk"));
  await helper.goto(`${oak.ready.web}/elections/${ballot}/desk`);
  await helper.getByText("Members vote themselves, with their cards").waitFor();
  assert.equal(await helper.locator("main input, main form").count(), 0, "the helper can enter something");
  await looked(helper, "desk-secret");
  const address = await helper.getByRole("link", { name: "Open the voting page for this desk" }).getAttribute("href");
  await helper.leave();

  const tablet = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await tablet.clock.install();
  await tablet.goto(address.replace("127.0.0.1", plain)); // in the hall there is no TLS
  await looked(tablet, "tablet");
  const clean = async () => {
    await tablet.getByLabel("Code on your voting card").waitFor();
    await tablet.waitForFunction(() => !document.querySelector("[data-step=card]").hidden);
    const left = await tablet.evaluate(() => [document.body.innerHTML, ...[...document.querySelectorAll("input, textarea")].map((field) => field.value), JSON.stringify([history.state, { ...localStorage }, { ...sessionStorage }])].join("\n"));
    assert.ok(![codeOf(cards[2]), codeOf(cards[3]), ballot, "Birch", "Slipway"].some((one) => left.includes(one)), "something of the last voter is left");
  };
  const enters = async (card) => {
    await tablet.getByLabel("Code on your voting card").fill(codeOf(card));
    await press(tablet, "Continue");
  };
  await enters(cards[2]);
  await choose(tablet, "Birch", "Slipway");
  assert.equal(tablet.workers().length, 1);
  await send(tablet);
  await looked(tablet, "tablet-receipt");
  await press(tablet, "Next voter");
  await clean();
  await tablet.goBack(); // to where the tablet was before the casting page
  assert.equal(tablet.url(), "about:blank");
  await tablet.goForward();
  await clean();
  await enters(cards[3]); // who leaves in the middle
  await choose(tablet, "Birch", "Slipway"); // the warning before leaving must not keep this on the screen
  await tablet.clock.runFor(151_000);
  await tablet.getByRole("alert").getByText("Are you still there?").waitFor();
  await tablet.clock.runFor(31_000);
  await clean();
  await tablet.leave();
});

// takes has an officer take a step of a ballot, which its page offers, and waits until the page says something.
async function takes(page, at, step, says) {
  await until(says, async () => {
    await page.goto(at);
    const link = page.locator(`a[href$="/do/${step}"]`);
    if (!(await link.isVisible())) return false;
    await link.click();
    return page.getByText("This cannot be undone.").isVisible();
  });
  for (const tick of await page.locator("main form input[type=checkbox]").all()) await tick.check();
  await looked(page, `secret-${step}`);
  await page.locator("main form button").click();
  await until(says, async () => {
    await page.goto(at);
    return page.getByText(says).first().isVisible();
  });
}

test("officers hold it in their consoles, and together open the count of few votes", async () => {
  const officers = [];
  for (const node of [office, oak, observers]) {
    const page = await visitor(browser);
    const who = await user(node, "officer", "officer");
    await login(page, node, who);
    officers.push([node, page, who]);
  }
  const [[, page]] = officers;
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.goto(`${office.ready.web}/votes/new?kind=motion`);
  await page.getByLabel("Title", { exact: true }).fill("New boat");
  await page.getByLabel("Wording of the motion").fill("That the club buys a cutter for up to £9,000.");
  await page.getByLabel("At least two thirds").check();
  assert.ok(await page.getByLabel("Nobody: a secret ballot").isChecked(), "a new ballot is not secret");
  await page.locator("[data-preview]").getByText("2/3").waitFor();
  await looked(page, "new-motion");
  await press(page, "Save and continue");
  await press(page, "Publish");
  await page.getByRole("heading", { name: "New boat" }).waitFor();
  const next = page.url().split("/").at(-1);
  await until("the others have it", () => observers.json("election", "status", next));
  await takes(officers[2][1], `${observers.ready.web}/elections/${next}`, "key-offer", "Observers");
  const [, theirs, who] = officers[2];
  await theirs.getByRole("link", { name: "Your part of the key", exact: true }).click();
  await looked(theirs, "key-part");
  await theirs.getByLabel("six digits").fill(await who.code());
  const [part] = await Promise.all([theirs.waitForEvent("download"), press(theirs, "Download a copy")]);
  assert.equal(JSON.parse(await readFile(await part.path(), "utf8")).ballot, next);
  await page.goto(`${office.ready.web}/elections/${next}`);
  await page.getByText("has to accept").first().waitFor();
  await looked(page, "ballot-key");

  const at = (node) => `${node.ready.web}/elections/${ballot}`;
  await takes(page, at(office), "closing", "not been decrypted");
  await page.goto(`${at(office)}/count`);
  await looked(page, "count-secret");
  for (const [node, theirs] of officers) await takes(theirs, at(node), "count-sum", "have voted");
  for (const [node, theirs] of officers) {
    await until("the count is open", async () => {
      await theirs.goto(`${at(node)}/count`);
      return theirs.locator("table.count").first().isVisible();
    });
  }
  await looked(page, "count-opened");
  await enter(page, `${oak.ready.web_cast}/en#${cards[1]}`);
  await page.getByRole("heading", { name: "A vote with this card was counted" }).waitFor();
  for (const [, theirs] of officers) await theirs.leave();
});
