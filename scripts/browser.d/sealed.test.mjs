// A secret ballot as voters see it: on a telephone, with a check of the device at another party, and on the tablet of a desk.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { login, looked, open, plain, visitor } from "./browser.mjs";
import { found, until, user } from "./nodes.mjs";

const telephone = { viewport: { width: 375, height: 720 } };
let network, browser, office, oak, observers, ballot, cards;

before(async () => {
  network = await found("Sailing club", { cosigners: ["Office", "Oak", "Maple", "Observers"] }, "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0", "--web-hosts", plain, "--view-after", "1");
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
const safe = (page) => page.locator("[data-level=safe]").waitFor({ timeout: 60_000 });
const codeOf = (card) => /code=([^&]*)/.exec(card)[1];

// chooses answers both questions, and has the vote encrypted. It returns the tracker.
async function chooses(page, chair, ...harbour) {
  await page.getByLabel(chair).check();
  for (const one of harbour) await page.getByLabel(one).check();
  await press(page, "Review your vote");
  await page.getByRole("heading", { name: "Your vote is encrypted" }).waitFor();
  return page.locator("[data-tracker]").innerText();
}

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
  const page = await visitor(browser, telephone);
  const asked = listens(page);
  await page.goto(`${oak.ready.web_cast}/en#${cards[0]}`);
  const notice = await page.getByText("Any 3 of these 4 parties together can open the count:").innerText();
  for (const { name } of network.nodes) assert.match(notice, new RegExp(`\\b${name}\\b`));
  assert.equal(page.workers().length, 1, "the page encrypts by itself, and freezes");
  await saysSecret(page);
  await looked(page, "secret-choose");
  const first = await chooses(page, "Birch", "Jetty", "Clubhouse");
  assert.match(first, /^[A-Za-z0-9+/]{43}$/);
  await saysSecret(page);
  await looked(page, "secret-review");
  assert.ok(asked.every(({ method }) => method === "GET"), "something was sent before the voter said so");

  await press(page, "Check this device");
  await page.getByRole("heading", { name: "This vote was opened, and will not be sent" }).waitFor();
  await saysSecret(page);
  await looked(page, "secret-opened");
  const link = await page.locator("[data-checker]").getAttribute("href");
  const opened = await page.locator("[data-opened]").inputValue();
  await page.getByText("Check it on another device").click();
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Save as a file" }).click()]);
  assert.equal(await readFile(await file.path(), "utf8"), opened);
  assert.deepEqual(Object.keys(JSON.parse(opened)), ["election", "card", "sealed", "opening"]);
  const checked = await observers.json("election", "check-sealed", await file.path(), first);
  assert.deepEqual(checked.choices.map(({ chosen }) => chosen), [["Birch"], ["Jetty", "Clubhouse"]]);
  await checks(link, opened, first);

  await press(page, "Back to the ballot");
  const second = await chooses(page, "Alder", "Jetty");
  assert.notEqual(second, first);
  await page.route("**/api/v1/votes", (route) => route.fulfill({ status: 502, body: "" })); // the node is away, says a proxy
  await press(page, "Send my vote");
  await page.getByRole("alert").getByText("Your vote may or may not have been stored").waitFor();
  assert.ok(!(await page.locator("[data-check]").isVisible()), "a vote that may have been sent can be opened");
  await page.unroute("**/api/v1/votes");
  await press(page, "Send my vote");
  await safe(page);
  assert.equal(await page.locator("[data-level] code").innerText(), second);
  await saysSecret(page);
  await looked(page, "secret-receipt");

  const votes = asked.filter(({ method }) => method !== "GET").map(({ url, body }) => [url, JSON.parse(body)]);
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
    if (!url.startsWith("blob:")) assert.match(pathname + search, /^\/(en|assets\/\w+\/[\w.]+|api\/v1\/(votes|cards\/[0-9a-f]{64}\/[0-9a-f]{64}))$/);
    assert.ok(![codeOf(cards[0]), "alder", "Alder", "birch", "Jetty"].some((secret) => body.includes(secret)), "a choice or the code left the browser");
  }

  await page.goto(`${oak.ready.web_cast}/en#${cards[0]}`); // somebody comes back, and finds the tracker
  await page.locator("[data-before]").getByText("Your card has voted. Tracker:").waitFor();
  assert.equal(await page.locator("[data-before] code").innerText(), second);
  await page.leave();
});

// checks has another party's page look into an opened vote, as it is and changed.
async function checks(link, opened, tracker) {
  const page = await visitor(browser, telephone);
  await page.goto(`${observers.ready.web_public}/en`);
  await page.getByRole("link", { name: "Check a device that encrypts votes" }).click();
  await page.getByRole("heading", { name: "Check a device" }).waitFor();
  const says = async (text, noted, mood, sentence) => {
    await page.getByLabel("What the device showed of the opened vote").fill(text);
    await page.getByLabel("Tracker that you noted before").fill(noted);
    await press(page, "Check");
    await page.locator(`[data-found] .answer.${mood}`).getByText(sentence).waitFor();
  };
  await page.waitForLoadState("networkidle");
  const asked = listens(page);
  await says(opened, tracker.slice(0, 12), "good", "The device told the truth.");
  assert.match(await page.locator("[data-found] table").innerText(), /Birch\s[^]*Jetty\s+Clubhouse\s/);
  await looked(page, "check-device");
  await says(opened, "AAAAAAAAAAAAAAAA", "bad", "This is not the vote whose tracker you noted.");
  await says(opened, "AAAA", "warn", "Enter at least the first 12 characters");
  const vote = JSON.parse(opened);
  vote.opening.plain[0] = [0, 1, 0, 0]; // not Birch
  await says(JSON.stringify(vote), tracker, "bad", "The device lied");
  await looked(page, "check-device-lied");
  await says(opened.slice(0, -9), tracker, "warn", "This is not a complete opened vote.");
  assert.deepEqual(asked, [], "the page that checks sent something");
  await page.goto(link.replace(oak.ready.web_public, observers.ready.web_public).replace("/en/", "/ar/"));
  await page.locator("[data-found] .answer.warn").getByText("قارن رمز التتبّع").waitFor();
  assert.equal(new URL(page.url()).hash, "");
  await looked(page, "check-device-arabic");
  await page.leave();
}

test("in Arabic, and without workers", async () => {
  const page = await visitor(browser, telephone);
  await page.addInitScript("delete globalThis.Worker");
  await page.goto(`${observers.ready.web_cast}/ar#${cards[1]}`);
  await page.getByLabel("Cedar").check();
  await page.getByLabel("ورقة بيضاء").last().check();
  await looked(page, "secret-choose-arabic");
  await press(page, "اعرض ما سيُوقَّع");
  await page.locator("[data-tracker] code").waitFor();
  await looked(page, "secret-review-arabic");
  await press(page, "افحص هذا الجهاز");
  await page.locator("[data-step=opened]").waitFor();
  await looked(page, "secret-opened-arabic");
  await press(page, "عُد إلى ورقة الاقتراع");
  await press(page, "اعرض ما سيُوقَّع");
  await press(page, "أرسل صوتي");
  await safe(page);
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
  await page.getByRole("alert").getByText("This page will not encrypt your vote").waitFor();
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
  await chooses(page, "Birch", "Jetty");
  await saysSecret(page);
  await page.leave();
});

test("at a desk voters vote on a tablet, and each finds nothing of the one before", async () => {
  const helper = await visitor(browser);
  await login(helper, oak, await user(oak, "dora", "desk"));
  await helper.goto(`${oak.ready.web}/elections/${ballot}/desk`);
  await helper.getByText("Voters vote themselves, with their cards").waitFor();
  assert.equal(await helper.locator("main input, main form").count(), 0, "the helper can enter something");
  await looked(helper, "desk-secret");
  const address = await helper.getByRole("link", { name: "Open the casting page for voters at this desk" }).getAttribute("href");
  await helper.leave();

  const tablet = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await tablet.clock.install();
  await tablet.goto(address.replace("127.0.0.1", plain)); // in the hall there is no TLS
  await looked(tablet, "tablet");
  const clean = async () => {
    await tablet.getByLabel("Code on your card").waitFor();
    await tablet.waitForFunction(() => !document.querySelector("[data-step=card]").hidden);
    const left = await tablet.evaluate(() => [document.body.innerHTML, ...[...document.querySelectorAll("input, textarea")].map((field) => field.value), JSON.stringify([history.state, { ...localStorage }, { ...sessionStorage }])].join("\n"));
    assert.ok(![codeOf(cards[2]), codeOf(cards[3]), ballot, "Birch", "Slipway"].some((one) => left.replace(/<select[^]*?<\/select>/g, "").includes(one)), "something of the last voter is left");
  };
  const enters = async (card) => {
    await tablet.getByLabel("Code on your card").fill(codeOf(card));
    await press(tablet, "Continue");
  };
  await enters(cards[2]);
  await chooses(tablet, "Birch", "Slipway");
  assert.equal(tablet.workers().length, 1);
  await press(tablet, "Send my vote");
  await tablet.locator("[data-level]").waitFor();
  await looked(tablet, "tablet-receipt");
  await press(tablet, "Next voter");
  await clean();
  await tablet.goBack(); // to where the tablet was before the casting page
  assert.equal(tablet.url(), "about:blank");
  await tablet.goForward();
  await clean();
  await enters(cards[3]); // who leaves in the middle
  await tablet.getByLabel("Birch").check();
  await tablet.clock.runFor(151_000);
  await tablet.getByRole("alert").getByText("Is somebody still here?").waitFor();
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
  await page.goto(`${office.ready.web}/elections/new`);
  await page.getByLabel("Title").fill("New boat");
  await page.getByLabel("Question", { exact: true }).fill("Do we buy it?");
  await page.getByLabel("Options", { exact: true }).fill("Yes\nNo");
  assert.ok(await page.getByLabel("Nobody. Votes are encrypted").isChecked(), "a new ballot is not secret");
  assert.ok(!(await page.getByText("Where people vote").isVisible()), "a secret ballot has desks to choose");
  await looked(page, "define-secret");
  await press(page, "Preview it");
  await page.getByText("Any 3 of these 4 parties together can open the totals").waitFor();
  await press(page, "Define this ballot");
  await page.getByRole("heading", { name: "New boat" }).waitFor();
  const next = page.url().split("/").at(-1);
  await until("the others have it", () => observers.json("election", "status", next));
  await takes(officers[2][1], `${observers.ready.web}/elections/${next}`, "key-offer", "Observers");
  const [, theirs, who] = officers[2];
  await theirs.getByRole("link", { name: "This party’s part of the key" }).click();
  await looked(theirs, "key-part");
  await theirs.getByLabel("six digits").fill(await who.code());
  const [part] = await Promise.all([theirs.waitForEvent("download"), press(theirs, "Save it")]);
  assert.equal(JSON.parse(await readFile(await part.path(), "utf8")).ballot, next);
  await page.goto(`${office.ready.web}/elections/${next}`);
  await page.getByText("has to accept").first().waitFor();
  await looked(page, "ballot-key");

  const at = (node) => `${node.ready.web}/elections/${ballot}`;
  await takes(page, at(office), "closing", "It is closed");
  await page.goto(`${at(office)}/count`);
  await looked(page, "count-secret");
  for (const [node, theirs] of officers) await takes(theirs, at(node), "count-sum", "It is closed");
  for (const [node, theirs] of officers) {
    await until("the count is open", async () => {
      await theirs.goto(`${at(node)}/count`);
      return theirs.locator(".counted").first().isVisible();
    });
  }
  await looked(page, "count-opened");
  for (const [, theirs] of officers) await theirs.leave();
});
