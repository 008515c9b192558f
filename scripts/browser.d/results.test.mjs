// A member's phone as a witness, for a club with one laptop and "Members only": replaced votes, results that are put
// back, the words of a recount, and downloads that break.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile, rm } from "node:fs/promises";
import { createServer, get } from "node:http";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { asMember, looked, open, visitor } from "./browser.mjs";
import { freePort } from "./ports.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { found, until } from "./nodes.mjs";
import { choose, enter, send, untilListed, vote } from "./voting.mjs";

expectOutages();

const replaced = "What you sent from this device was replaced";
const notLatest = "What you last sent from this device is not in this count";
let network, club, browser, site;

const file = (name) => path.join(network.home, name);
const shows = (page, text) => page.getByText(text).locator("visible=true").first().waitFor();
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const alarm = (page) => page.locator("[data-proof-alarm]");
const linkOf = (card) => `${site}/en#${card.card_text}`;
const resultPage = (ballot) => `${site}/results/en/elections/${ballot}`;
const act = (card, ...what) => until("the card acts", () => club.run(["vote", "-", "--node", club.ready.listen[0], "--yes", ...what], card.card_text));
const resultProofs = (page) => page.evaluate(() => Object.entries(localStorage).filter(([key]) => key.startsWith("proof/result/")).sort());
const keeps = (page, number) => until(`${number} proofs of results are kept`, async () => (await resultProofs(page)).length === number);

async function device(t) {
  const page = await visitor(browser);
  t.after(page.leave);
  return page;
}

async function reopen(page, address) {
  await page.goto("about:blank");
  await page.goto(address);
}

async function register(ballot, voters) {
  const cards = [];
  for (let i = 0; i < voters; i++) {
    cards.push(await club.json("election", "register", ballot, "--voter", `v${i}`, "--commit", `a${i}`.repeat(32), "--new-card"));
  }
  await untilListed(site, ballot);
  return cards;
}

/** hold opens a ballot. All have the same title, so that nothing can tell them apart by it. */
async function hold(voters, ...rules) {
  const { ballot } = (await club.json("election", "define", "--recorded", "--title", "Roof", ...rules)).ballot;
  const cards = await register(ballot, voters);
  await club.run(["election", "open", ballot]);
  return { ballot, cards };
}

async function close(ballot) {
  await club.run(["election", "closing", ballot]);
  await until("the ballot closes", () => club.json("election", "close", ballot));
}

/** recount presses "Count it again". It returns the lead, once it has found each line of the outcome on the result page. */
async function recount(page, ballot) {
  const words = (text) => text.replace(/[\s✓✗!]+/g, " ").trim();
  const link = page.getByRole("link", { name: "Count it again" });
  await until("the result is shown", () => page.goto(resultPage(ballot)).then(() => link.isVisible()));
  await page.locator(".count .tag").evaluateAll((tags) => tags.forEach((tag) => tag.remove()));
  const shown = words(await page.locator("main").innerText());

  await link.click();
  const lead = await page.locator("#lead .answer").innerText();
  const lines = await page.locator(".outcome p, .outcome tr").allInnerTexts();
  assert.ok(lines.length > 2, await page.locator("main").innerText());
  for (const line of lines) assert.ok(shown.includes(words(line)), `"${line}" is not in: ${shown}`);
  return lead;
}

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

test("only the device whose vote counts says so, on the voting page and in the look-up", async (t) => {
  const { ballot, cards } = await hold(2, "--motion");
  const [phone, thief, onlooker] = [await device(t), await device(t), await device(t)];
  await vote(phone, linkOf(cards[0]), "Yes");
  await enter(thief, linkOf(cards[0]));
  await shows(thief, "A vote with this card counts");
  await press(thief, "Change my vote");
  await choose(thief, "No");
  await send(thief);
  await act(cards[1], "--choice", "yes");
  await close(ballot);

  for (const [page, card, mood, heading, answer] of [
    [phone, cards[0], "warn", replaced, "Was that you?"],
    [thief, cards[0], "good", "Your vote was counted", "Your vote counts."],
    [onlooker, cards[1], "none", "A vote with this card was counted", "A vote with this card or slip counts."],
  ]) {
    await reopen(page, linkOf(card));
    await keeps(page, 1);
    await page.locator(`[data-status] .${mood} h1`).getByText(heading).waitFor();
    if (page === phone) await looked(page, "cast-replaced");
    await page.getByRole("link", { name: "Check my vote in the record" }).click();
    await page.locator(`[data-found] .${mood}`).getByText(answer).waitFor();
  }

  await phone.locator("[data-proofs] summary").click();
  const listed = phone.locator("[data-proof]", { hasText: "a later vote may have replaced it" });
  assert.doesNotMatch(await listed.innerText(), /\d:\d\d|counts/);
  await shows(phone, "A different vote counts for you");
  await looked(phone, "my-vote-replaced");

  const tablet = await device(t);
  await enter(tablet, `${site}/en/desk`, cards[1].code);
  await shows(tablet, "The motion is not carried");
  await reopen(onlooker, linkOf(cards[1]));
  await onlooker.getByText("Not your phone?").click();
  await Promise.all([onlooker.waitForEvent("load"), press(onlooker, "Sign out")]);
  for (const page of [tablet, onlooker]) assert.deepEqual(await resultProofs(page), []);
});

/** loseChange changes a vote that the page has just sent, but the change never arrives. */
async function loseChange(page, button, label) {
  expectFailures(/^net::ERR_CONNECTION_RESET POST /);
  await until("the vote's proof is kept", () => page.evaluate(() => Object.values(localStorage).some((text) => text.includes("vote_proof"))));
  await press(page, button);
  await choose(page, label);
  await page.route("**/api/v1/votes*", (route) => route.abort("connectionreset"), { times: 1 });
  await press(page, "Send my vote");
  await shows(page, "Your vote may not have arrived");
}

test("the look-up warns if the browser's last vote is not the one that counts", async (t) => {
  const { ballot, cards } = await hold(2, "--motion");
  const phone = await device(t);
  await vote(phone, linkOf(cards[0]), "Yes");
  await loseChange(phone, "Change my vote", "No");
  await close(ballot);
  await shows(phone, "An earlier vote was counted, not the latest");
  await phone.getByRole("link", { name: "Check my vote in the record" }).click();
  await phone.locator("[data-found] .warn").getByText(notLatest).waitFor();
  await looked(phone, "my-vote-not-latest");
});

test("the look-up still warns of a lost change once the meeting has moved on", async (t) => {
  const { ballot } = (await club.json("meeting", "define", "--title", "Winter meeting")).ballot;
  const chair = (step, ...more) => until(`meeting ${step}`, () => club.json("meeting", step, ballot, ...more));
  const [card] = await register(ballot, 1);
  for (const title of ["Ropes", "Sails"]) await chair("add", "--recorded", "--title", title, "--motion");
  await chair("start");
  await chair("check-in", "v0");
  const { item } = await chair("open");

  const phone = await device(t);
  await enter(phone, linkOf(card));
  await press(phone, "Yes, it is mine");
  await choose(phone, "Yes");
  await send(phone);
  await loseChange(phone, "Vote again", "No");
  await chair("close");
  await shows(phone, "closed before this vote arrived");
  await chair("open");
  await choose(phone, "Yes");
  await send(phone);
  await chair("close");
  await chair("end");

  await reopen(phone, `${resultPage(item.ballot)}/my-vote#v0`);
  await phone.locator("[data-found] .warn").getByText(notLatest).waitFor();
});

test("a meeting warns of a replaced vote, but never above another item's result", async (t) => {
  const chair = (step, ...more) => until(`meeting ${step}`, () => club.json("meeting", step, "AGM", ...more));
  const { ballot: meeting } = (await club.json("meeting", "define", "--title", "AGM")).ballot;
  const cards = await register(meeting, 4);
  for (const title of ["Fees", "Boats"]) await chair("add", "--recorded", "--title", title, "--motion");
  await chair("start");
  await chair("check-in", "v0", "v1", "v2", "v3");
  await chair("open");

  const [robbed, content, borrowed] = [await device(t), await device(t), await device(t)];
  for (const [i, page] of [robbed, content, borrowed].entries()) {
    await enter(page, linkOf(cards[i]));
    await press(page, page === borrowed ? "No, I have borrowed it" : "Yes, it is mine");
    await choose(page, "Yes");
    await send(page);
  }
  const silent = await device(t);
  await enter(silent, linkOf(cards[3]));
  await press(silent, "Yes, it is mine");
  await shows(silent, "Review my vote");
  await act(cards[0], "--uncast");
  await chair("close");
  await keeps(silent, 1);
  await shows(silent, "You are checked in");
  assert.ok(await silent.locator("[data-notices]").isHidden(), "a member who chose nothing has lost no vote");
  await robbed.locator("[data-notices]").getByText(replaced).waitFor();
  await keeps(content, 1);

  const { item } = await chair("open", "--by", "paper");
  await chair("close", "--count", "yes=1,no=0,@spoilt=2");
  await keeps(content, 2);
  assert.doesNotMatch(await content.locator("main").innerText(), /Your vote is in/);
  await robbed.reload();
  await robbed.locator("[data-earlier-notices]").getByText(replaced).waitFor();
  assert.ok(await robbed.locator("[data-notices]").isHidden());
  await looked(robbed, "hall-replaced");

  await chair("end");
  await borrowed.goto(`${site}/en/card`);
  await borrowed.goto(linkOf(cards[2])); // nobody is asked about the phone after the end
  await borrowed.getByRole("link", { name: "See all results" }).click();
  await shows(borrowed, "Details, and find my vote");
  await asMember(content, club);
  await recount(content, item.ballot);
  await shows(content, "Valid: 1. Blank: 0. Spoilt: 2.");
  assert.deepEqual(await resultProofs(borrowed), []);
});

test("a recount states the deciding round, a missed turnout and a rehearsal as the result page does", async (t) => {
  const page = await device(t);
  await asMember(page, club);
  const ranked = await hold(5, "--rule", "scottish-stv", "--seats", "2", "--option", "Ada", "--option", "Bo", "--option", "Cy");
  for (const [i, card] of ranked.cards.entries()) await act(card, "--choice", i < 4 ? "ada,bo" : "cy");
  await close(ranked.ballot);
  assert.match(await recount(page, ranked.ballot), /same result/);
  await shows(page, "Ada and Bo are elected.");

  const thin = await hold(3, "--motion", "--test", "--turnout", "more-than-1/2");
  await act(thin.cards[0], "--choice", "yes");
  await close(thin.ballot);
  await recount(page, thin.ballot);
  for (const text of ["Too few people voted.", "Turnout: 1 of 3 (33.3%). Needed: 2.", "This is a practice vote", "found no receipt"]) await shows(page, text);
  assert.deepEqual(await page.locator(".outcome td.share").allInnerTexts(), ["100.0%", "0.0%", "—"]);
  await looked(page, "recount-turnout");
  await press(page, "العربية");
  await looked(page, "recount-turnout-ar");
});

test("only a card whose objection the result shows is offered one", async (t) => {
  expectFailures(/^403 \w+ \/api\/v1\/(cards|passes)/); // a cancelled card cannot log in
  const { ballot } = (await club.json("election", "define", "--recorded", "--title", "Roof", "--motion")).ballot;
  const [removed, replacedEarly, replacedLate, watching] = await register(ballot, 4);
  const remove = (voter) => club.run(["election", "withdraw", ballot, voter]);
  const replace = (i) => club.run(["election", "register", ballot, "--replaces", `v${i}`, "--commit", `a${i}`.repeat(32), "--new-card"]);
  const page = await device(t);
  const offer = page.locator("summary", { hasText: /object/i });
  const advice = "If you think that this is a mistake, contact the organiser.";

  // This card is removed while its page is open.
  await enter(page, linkOf(watching));
  await offer.click();
  await remove("v3");
  await page.locator("[data-action=challenge]").dispatchEvent("click"); // a poll may have hidden it already
  await shows(page, advice);

  await remove("v0");
  await replace(1);
  await club.run(["election", "open", ballot]);
  await replace(2);
  for (const card of [replacedEarly, removed]) {
    await reopen(page, linkOf(card));
    await shows(page, advice);
    assert.ok(await offer.isHidden());
  }
  await looked(page, "cast-removed");

  await reopen(page, linkOf(replacedLate));
  await offer.click();
  await press(page, "Object on the record");
  await send(page);
  await close(ballot);
  await asMember(page, club);
  await until("the result shows the objection", () => page.goto(resultPage(ballot)).then(() => page.getByText("This is not what I did.").count()));
});

test("visitors keep the same proofs, which expose a tie that is settled again after a restore", async (t) => {
  const withPassphrase = (...args) => club.run([...args, "--passphrase-file", "-"], "correct horse battery");
  const { ballot, cards } = await hold(2, "--option", "Ada", "--option", "Bo");
  await act(cards[0], "--choice", "ada");
  await act(cards[1], "--choice", "bo");
  await close(ballot);

  const [early, late, watching] = [await device(t), await device(t), await device(t)];
  await enter(watching, linkOf(cards[1]));
  await shows(watching, "Ada and Bo are tied.");
  await enter(early, linkOf(cards[0]));
  await keeps(early, 1);
  await early.goto(`${site}/en`);
  await withPassphrase("backup", file("disk"));
  await club.run(["election", "decide", ballot, "ada", "--by", "lot"]);
  await asMember(late, club);
  await until("the lot is shown", () => late.goto(`${resultPage(ballot)}/minutes`).then(() => late.getByText("Ada is elected").isVisible()));
  await keeps(late, 2);
  await shows(watching, "Ada is elected.");
  await keeps(watching, 2);
  await watching.goto("about:blank");
  const [[key, proof]] = await resultProofs(early);
  assert.equal(new Map(await resultProofs(late)).get(key), proof);

  await club.stop();
  await rm(club.data, { recursive: true });
  await withPassphrase("restore", file("disk"), "--alone");
  await club.run(["restore", "--dismiss"]);
  await club.start();
  await until("the tie is settled", () => club.json("election", "decide", ballot, "bo", "--by", "lot"));

  await early.reload();
  await early.locator("[data-proof=present]").waitFor({ state: "attached" });
  assert.ok(await alarm(early).isHidden(), "the restore kept the close");
  await late.goto(resultPage(ballot));
  await alarm(late).waitFor();
  assert.match(await alarm(late).innerText(), /a result that this device showed is no longer[^]*was restored on[^]*Decision on a tie/);
  await looked(late, "result-alarm");

  const [saved] = await Promise.all([late.waitForEvent("download"), alarm(late).getByRole("button", { name: "Save the proof" }).click()]);
  const text = await readFile(await saved.path(), "utf8");
  await club.run(["receipt", "page", "--output", file("verify.html")]);
  for (const [change, answer] of [[{}, "The record was rewritten"], [{ leaf: JSON.parse(proof).leaf }, "proves nothing"]]) {
    await early.goto(pathToFileURL(file("verify.html")).href);
    await early.locator("#receipt").fill(JSON.stringify({ ...JSON.parse(text), ...change }));
    await early.locator("form button").click();
    await shows(early, answer);
  }

  assert.match(await recount(late, ballot), /records have been changed/);
  await shows(late, /\(Decision on a tie\): It is genuine, but/);
});

/** cuttingProxy forwards requests to the site, but only half of each full response that cuts selects. cut then breaks it off. */
async function cuttingProxy(t, cuts) {
  const answers = [];
  const server = createServer(async (request, response) => {
    const [answer] = await once(get(site + request.url, { headers: request.headers }), "response");
    const body = await buffer(answer);
    answers.push(answer);
    response.writeHead(answer.statusCode, answer.headers);
    if (answer.statusCode === 200 && cuts(request)) response.write(body.subarray(0, body.length / 2), () => (server.cut = () => response.destroy()));
    else response.end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return { address: `http://127.0.0.1:${server.address().port}/results/files/recount.html#download`, answers, cut: () => server.cut() };
}

test("a page that is cut off says so, and the records resume although the ledger has grown", async (t) => {
  expectFailures(/^net::ERR_CONTENT_LENGTH_MISMATCH /);
  const page = await device(t);
  await asMember(page, club);
  let broken = "recount.html";
  const { address, answers, cut } = await cuttingProxy(t, ({ url }) => url.includes(broken));

  await page.goto(address, { waitUntil: "commit" });
  await shows(page, "Getting ready");
  cut();
  await page.evaluate(() => (Date.now = () => 100 * performance.now() + performance.timeOrigin)); // it allows for half a minute of silence
  await shows(page, "This page is incomplete");
  assert.equal(answers[0].headers["content-encoding"], "gzip");
  assert.match(answers[0].headers["cache-control"], /no-transform/);

  broken = "chain.entries";
  await page.reload();
  await page.locator("[data-state=downloading] + progress[value]").waitFor();
  await club.run(["put", "--kind", "note", "text=meanwhile"]);
  cut();
  await shows(page, "This browser counted");
  assert.match(answers.at(-1).headers["content-range"], /^bytes [1-9]/);
});

/** holdRobbedMeeting holds a meeting of two items. In the second, "Huts", somebody else replaces the attendee's vote. */
async function holdRobbedMeeting(t) {
  const { ballot } = (await club.json("meeting", "define", "--title", "Spring meeting")).ballot;
  const chair = (step, ...more) => until(`meeting ${step}`, () => club.json("meeting", step, ballot, ...more));
  const [card] = await register(ballot, 1);
  for (const title of ["Oars", "Huts"]) await chair("add", "--recorded", "--title", title, "--motion");
  await chair("start");
  await chair("check-in", "v0");

  const attendee = await device(t);
  await enter(attendee, linkOf(card));
  await press(attendee, "Yes, it is mine");
  for (const robbed of [false, true]) {
    await chair("open");
    await choose(attendee, "Yes");
    await send(attendee);
    if (robbed) {
      await attendee.goto("about:blank");
      await act(card, "--choice", "no");
    }
    await chair("close");
    if (!robbed) await keeps(attendee, 1);
  }
  await chair("end");
  return { attendee, card };
}

test("a card's link leads to its result after a change of parties, and an open page stays calm", async (t) => {
  expectFailures(/^(403|404|422) \w+ \/api\/v1\/(cards|passes)/);
  const { ballot, cards } = await hold(2, "--motion");
  const [page, victim] = [await device(t), await device(t)];
  await vote(page, linkOf(cards[0]), "Yes");
  await vote(victim, linkOf(cards[1]), "No");
  await victim.goto("about:blank");
  await act(cards[1], "--choice", "yes");
  await close(ballot);
  await shows(page, "Your vote was counted");
  const meeting = await holdRobbedMeeting(t);

  const first = (await club.json("status")).network;
  await club.run(["identity", "--next"]);
  await club.run(["network", "propose", "--replace", "Club"]);
  await until("the parties have changed", async () => (await (await fetch(`${site}/api/v1/ballots`)).json()).earlier.includes(first));
  await Promise.all([page.waitForResponse("**/api/v1/ballots"), page.evaluate(() => dispatchEvent(new Event("online")))]);

  const other = await device(t);
  await enter(other, linkOf(cards[0]));
  await shows(other, "The motion is carried.");
  await keeps(other, 1);
  await shows(page, "Your vote was counted");
  assert.ok(await alarm(page).isHidden());

  await victim.goto(linkOf(cards[1]));
  await shows(victim, replaced);
  await looked(victim, "my-vote-earlier-network");

  const { attendee } = meeting;
  const warnings = attendee.locator("[data-vote-warning]:visible");
  await attendee.goto(linkOf(meeting.card));
  await attendee.locator("[data-vote-warning]:focus").waitFor();
  assert.equal(await warnings.count(), 1);
  await attendee.locator("section", { hasText: "Huts" }).getByText(replaced).waitFor();
  await looked(attendee, "meeting-earlier-network");
  await warnings.getByRole("link").click();
  await attendee.locator("[data-found]").getByText(replaced).waitFor();
});
