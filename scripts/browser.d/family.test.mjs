// Several cards on one phone at a meeting: those of members who share it, and those of a proxy holder.
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { login, looked, meter, open, visitor } from "./browser.mjs";
import { freePort } from "./ports.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";
import { startSMTP } from "./smtp.mjs";
import { choose, enter, moreOptions, send, untilListed } from "./voting.mjs";

const inbox = [];
let dir, smtp, network, club, browser, site;

const press = (place, name) => place.getByRole("button", { name, exact: true }).click();
const heading = (page, name) => page.getByRole("heading", { name, exact: true });
const nameOf = (card) => `Card ending in ${card.code.slice(-5)}`;
const rowOf = (page, card) => page.locator("[data-cards] li", { hasText: nameOf(card) });
const ballotOf = (page, card) => page.locator("[data-step=choose]").getByText(nameOf(card));
const offers = (page, card) => rowOf(page, card).getByRole("button", { name: "Vote with this card" }).waitFor();

before(async () => {
  browser = await open();
  dir = await mkdtemp(path.join(tmpdir(), "pyvnode-family-"));
  smtp = await startSMTP(dir, inbox);
  network = await found("Rowing Club", ["Club"], "--mail-ca", smtp.ca);
  [club] = network.nodes;
  site = `http://127.0.0.1:${await freePort()}`;
  await club.run(["address", site]);
});
after(async () => {
  await browser?.close();
  await network?.end();
  smtp?.stop();
  await rm(dir, { recursive: true });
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
  for (const motion of ["Oars", "Huts"]) await chair("add", "--recorded", "--title", motion, "--motion");
  await chair("start");
  await untilListed(site, ballot);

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
  await moreOptions(phone, "Add a proxy’s card");
  await phone.getByLabel("Code on the other card").fill(ben.code);
  await press(phone, "Add this card");
  await rowOf(phone, ben).getByText("not checked in, and is not recorded as a proxy card").waitFor();
  assert.equal(await present(), 1);

  const departures = phone.getByRole("button", { name: "I am leaving" });
  await press(rowOf(phone, ben), "I am here");
  await moreOptions(phone, "Leave the meeting");
  await departures.nth(1).waitFor();
  assert.equal(await present(), 2);
  await looked(phone, "hall-two-members");

  await departures.first().click();
  await rowOf(phone, ana).getByText("not checked in").waitFor();
  assert.equal(await present(), 1);
});

test("a phone that opens a cancelled card names it, and keeps following the meeting", async (t) => {
  const { chair, phone, ana, ben } = await setUp(t, "Summer meeting");
  await club.run(["election", "register", "Summer meeting", "--replaces", "ben", "--commit", "b2".repeat(32), "--new-card"]);
  const openCancelled = async () => {
    await phone.goto("about:blank");
    await enter(phone, `${site}/en#${ben.card_text}`);
    await rowOf(phone, ben).getByText("This card has been replaced").waitFor();
    assert.ok(await heading(phone, "You are checked in").isVisible());
  };

  await openCancelled();
  await looked(phone, "hall-cancelled-card");
  await chair("open");
  await phone.locator("[data-step=choose]").waitFor();

  // While an item is open, Ana's ballot must not appear as if it were Ben's.
  await openCancelled();
  await offers(phone, ana);

  const objection = rowOf(phone, ben).getByRole("link", { name: "Object on the record" });
  const [tab] = await Promise.all([phone.context().waitForEvent("page"), objection.click()]);
  await tab.locator("summary").getByText("Object on the record").click();
  await press(tab, "Object on the record");
  await send(tab);
  await tab.close();

  await press(rowOf(phone, ana), "Vote with this card");
  await choose(phone, "Yes");
  await send(phone);
});

test("a proxy holder's phone gathers her cards, names them, and forgets them", async (t) => {
  expectFailures(/^403 \w+ \/api\/v1\/(cards|passes|meetings)/);
  const [ana, ben] = ["Anastasia Quill", "Benedikt Żółw"];
  const passphrase = "an oar for every member";
  const { ballot } = (await club.json("meeting", "define", "--title", "Winter meeting", "--proxies", "1")).ballot;
  const chair = (step, ...more) => until(`meeting ${step}`, () => club.json("meeting", step, ballot, ...more));
  for (const motion of ["Oars", "Huts", "Flags", "Fees"]) await chair("add", "--recorded", "--title", motion, "--motion");

  const [list, cards] = [path.join(dir, "members.csv"), path.join(dir, "cards")];
  await writeFile(list, `name,email\n${ana},ana@example.org\n${ben},ben@example.org\n`);
  await club.run(["vault", "init", "--passphrase-file", "-"], passphrase);
  await club.run(["election", "roll", list, "--ballot", ballot, "--cards", cards, "--passphrase-file", "-"], passphrase);
  const server = ["--host", "127.0.0.1", "--port", String(smtp.port), "--user", smtp.user, "--per-minute", "60000"];
  await club.run(["mail", "setup", "--from", smtp.user, ...server, "--password-file", "-"], smtp.password);
  await club.run(["mail", "send", "card", ballot, "--cards", path.join(cards, "cards.csv"), "--passphrase-file", "-"], passphrase);

  const linkTo = (text) => until(`an email with ${text}`, () => {
    return inbox.find((message) => message.to === "ana@example.org" && message.text.includes(text))?.text.match(/^http:\S+$/m)[0];
  });
  const ownLink = await linkTo("invites you");
  await until("both cards are emailed", () => inbox.length === 2);

  const phone = await visitor(browser, { viewport: { width: 375, height: 720 } });
  t.after(phone.leave);
  const requests = [];
  phone.context().on("request", (request) => requests.push(JSON.stringify([request.url().split("#")[0], request.headers(), request.postData()])));
  const stored = (page) => page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));
  const newTab = async (address) => {
    const tab = await phone.context().newPage();
    await tab.goto(address);
    return tab;
  };
  const unfinished = (page) => heading(page, "You have not finished voting");
  const secrets = (links) => [...ana.split(" "), ...ben.split(" "), ...links.flatMap((link) => link.split("#")[1].split(".").slice(1))];
  let proxyLink;

  /** step runs a subtest that builds on the ones before it, unless one of those has failed. */
  let passed = true;
  const step = (what, run) => passed && t.test(what, async () => {
    passed = false;
    await run();
    passed = true;
  });

  await step("the secretary appoints the proxy and emails the card in three clicks", async () => {
    const secretary = await visitor(browser);
    t.after(secretary.leave);
    const used = await meter(secretary);
    await login(secretary, club, await user(club, "sam", "officer"));
    await secretary.goto(`${club.ready.web}/unlock?next=/elections/${ballot}`);
    await secretary.getByLabel("Passphrase").fill(passphrase);
    await secretary.keyboard.press("Enter");

    const before = used.clicks;
    await secretary.getByRole("link", { name: "Attendance", exact: true }).click();
    await secretary.getByLabel("Member who is away").fill("Benedikt");
    await secretary.getByLabel("Member who votes for them").fill("Anastasia");
    await looked(secretary, "proxy-form");
    await press(secretary, "Appoint this proxy");
    await looked(secretary, "proxy-confirm");
    await press(secretary, "Appoint and email the card");
    await secretary.getByText("The card is on its way to the proxy.").waitFor();
    assert.equal(used.clicks - before, 3);
    proxyLink = await linkTo(`This is the card of ${ben}`);
  });

  await step("she is not finished, although she has not opened the proxy's email", async () => {
    await chair("start");
    await untilListed(site, ballot);
    await phone.goto(ownLink);
    await press(phone, "Yes, it is mine");
    await press(phone, "I am here");
    await heading(phone, "You are checked in").waitFor();
    await phone.locator("[data-cards]").getByText("You hold a proxy whose card is not on this phone").waitFor();

    await chair("open");
    await phone.locator("[data-step=choose]").getByText(ana).waitFor();
    await choose(phone, "Yes");
    await send(phone);
    assert.ok(await unfinished(phone).isVisible());
    await looked(phone, "hall-proxy-missing");

    await phone.reload();
    await unfinished(phone).waitFor();
    await press(phone, "Type its code instead");
    assert.ok(await phone.getByLabel("Code on the other card").isVisible());
  });

  await step("the proxy's link in another tab completes both tabs", async () => {
    const tab = await newTab(proxyLink);
    await tab.locator("[data-step=choose]").getByText(`Proxy for ${ben}`).waitFor();
    await phone.locator("[data-cards]").getByText(`Proxy for ${ben}`).waitFor();
    await choose(tab, "No");
    await send(tab);
    await heading(tab, "Your vote is in").waitFor();
    await tab.locator("[data-cards] li", { hasText: ana }).getByText("Your vote is in").waitFor();
    await looked(tab, "hall-proxy-done");
    await tab.close();

    await chair("close");
    await chair("open");
    await choose(phone, "Yes");
    await send(phone);
    assert.ok(await unfinished(phone).isVisible());
    await looked(phone, "hall-proxy-next");
  });

  await step("a borrowed phone keeps nothing, and its vote finishes hers", async () => {
    const borrowed = await visitor(browser);
    await borrowed.goto(proxyLink);
    await press(borrowed, "No, I have borrowed it");
    await choose(borrowed, "No");
    await send(borrowed);
    await borrowed.locator("[data-status]").getByText(`Proxy for ${ben}`).waitFor();
    assert.equal(await stored(borrowed), "[{},{}]");
    await borrowed.leave();

    await phone.evaluate(() => dispatchEvent(new Event("online"))); // so that the page asks at once
    await heading(phone, "Your vote is in").waitFor();
  });

  await step("a card that misses the close leaves a warning, whether or not it is on the phone", async () => {
    const warning = (page) => page.locator("[data-notices] .note", { hasText: "No vote was counted for this card" });
    await chair("close");
    await chair("open");
    await choose(phone, "Yes");
    assert.equal(await warning(phone).count(), 0); // the borrowed phone cast the proxy's vote
    await send(phone);

    const other = await visitor(browser);
    await other.goto(ownLink);
    await press(other, "Yes, it is mine");
    await unfinished(other).waitFor();

    await chair("close");
    await warning(phone).getByText(`Proxy for ${ben}`).waitFor();
    await warning(other).getByText("You hold a proxy whose card is not on this phone").waitFor();
    await other.leave();
    await looked(phone, "hall-proxy-missed");

    await chair("open");
    await choose(phone, "Yes");
    assert.equal(await warning(phone).count(), 1);
    await send(phone);
    await warning(phone).waitFor({ state: "detached" });
    await phone.getByRole("button", { name: "Vote with this card" }).click();
    await choose(phone, "No");
    await send(phone);
    await heading(phone, "Your vote is in").waitFor();
  });

  await step("signing out in one tab signs out all", async () => {
    const tab = await newTab(`${site}/en`);
    await tab.locator("[data-cards]").getByText(`Proxy for ${ben}`).waitFor();
    await moreOptions(tab, "Forget my cards on this phone");
    await looked(tab, "hall-more");
    await press(tab, "Sign out");
    for (const page of [tab, phone]) await page.getByLabel("Code on your voting card").waitFor();

    const left = await stored(phone);
    assert.deepEqual(secrets([ownLink, proxyLink]).filter((secret) => left.includes(secret)), []);
    await tab.close();
  });

  await step("the end of the meeting empties phones, also one whose page was closed", async () => {
    const asleep = await visitor(browser);
    for (const page of [phone, asleep]) {
      await page.goto("about:blank");
      await page.goto(proxyLink);
      await press(page, "Yes, it is mine");
      await page.locator("[data-cards]").getByText(`Proxy for ${ben}`).waitFor();
      assert.ok((await stored(page)).includes(ben));
    }
    await asleep.goto("about:blank");

    await chair("close");
    await chair("end");
    await heading(phone, "The meeting has ended").waitFor();
    await asleep.goto(`${site}/en`);
    await asleep.getByLabel("Code on your voting card").waitFor();
    for (const page of [phone, asleep]) {
      const left = await stored(page) + await page.content();
      assert.deepEqual(secrets([proxyLink]).filter((secret) => left.includes(secret)), []);
    }
    await asleep.leave();
  });

  await step("no name or code has reached a request or the ledger", async () => {
    const sent = [...requests, JSON.stringify(await phone.context().cookies())];
    assert.ok(sent.some((request) => request.includes("/api/v1/votes")));
    await club.run(["export", "--raw", "--output", path.join(dir, "chain.entries")]);
    const everything = sent.join("\n") + await readFile(path.join(dir, "chain.entries"), "utf8");
    assert.ok(everything.includes("Winter meeting"), "texts in the ledger are legible");
    const forms = secrets([ownLink, proxyLink]).flatMap((secret) => [secret, encodeURIComponent(secret)]);
    assert.deepEqual(forms.filter((secret) => everything.includes(secret)), []);
  });
});
