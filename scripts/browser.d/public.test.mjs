// What voters and everybody else see in a network that anybody can read: a card that votes in a telephone at one node, and pages at others.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { accessible, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until } from "./nodes.mjs";
import { choose, enter, received, send, untilListed, vote } from "./voting.mjs";

const telephone = { viewport: { width: 375, height: 667 } };
const otherBallots = /^403 GET \/api\/v1\/cards\//; // a typed code is tried in every version of every ballot
let network, browser, office, oak, observers, ballot, former, cards;

before(async () => {
  network = await found("Town council", { open: ["Electoral office", "Oak Party", "Maple Party", "Observers"] },
    "--web-listen", "off", "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0", "--view-after", "1");
  [office, oak, , observers] = network.nodes;
  const draft = path.join(network.home, "draft.json");
  await writeFile(draft, JSON.stringify({
    title: "Town council 2026", contact: "office@example.org", closes: new Date(Date.now() - 3_600_000).toISOString(), autoclose: false,
    questions: [
      { id: "chair", text: "Who takes the chair?", options: [{ id: "oak", label: "Oka Party" }, { id: "maple", label: "Maple Party" }, { id: "elm", label: "Elm" }] },
      { id: "roads", text: "Which roads are mended first?", max: 2, options: ["Mill Lane", "High Street", "Harbour Road"] },
    ],
  }));
  ballot = (await office.json("election", "define", "--recorded", draft)).ballot.ballot;
  cards = [];
  for (let n = 1; n <= 3; n++) {
    const { card_text: text } = await office.json("election", "register", ballot, "--voter", `member-${n}`, "--new-card", "--commit", `${n}`.repeat(64));
    cards.push(`${oak.ready.web_cast}/#${text}`);
  }
  former = ballot; // for which the cards are printed
  ballot = (await office.json("election", "amend", ballot, "--option", "oak=Oak Party")).ballot.ballot;
  await office.run(["election", "open", ballot, "--wait", "confirmed"]);
  for (const node of [oak, observers]) await until("the ballot is open", async () => (await node.json("election", "status", ballot)).status === "open");
  browser = await open();
});
after(async () => {
  await browser?.close();
  await network?.end();
});

const press = (page, name) => page.getByRole("button", { name }).click();
const heading = (page, name) => page.getByRole("heading", { name }).waitFor();
async function inArabic(page) {
  await page.locator(".languages summary").click();
  await page.getByRole("link", { name: "العربية" }).click();
}

// sees waits until "my vote" at a node says something to whoever has a number.
async function sees(page, lang, number, text) {
  await until(`it says ${text}`, async () => {
    await page.goto(`${observers.ready.web_public}/${lang}/elections/${ballot}/my-vote`);
    await page.locator("#who").fill(number);
    await page.keyboard.press("Enter");
    await page.locator("[data-found] .note").waitFor();
    return (await page.locator("[data-found]").innerText()).includes(text);
  });
}

test("a browser signs as package election does", async () => {
  const vectors = JSON.parse(await readFile(process.env.VECTORS, "utf8"));
  const page = await visitor(browser);
  await page.goto(`${oak.ready.web_cast}/en`);
  const got = await page.evaluate(async ({ network, ballot, codes, statements }) => {
    const card = await import(document.querySelector("script[src*='cast.js']").src.replace("cast.js", "card.js"));
    const { seed } = card.cardKey(codes[2].canonical, network, ballot);
    return {
      codes: codes.map(({ print }) => card.cardKey(card.parseCode(print), network, ballot).card),
      signed: statements.map((s) => [card.signedText(s), card.eventID(s), card.signed(s, seed).sig]),
    };
  }, vectors);
  assert.deepEqual(got, {
    codes: vectors.codes.map(({ card }) => card),
    signed: vectors.statements.map(({ signed, event, sig }) => [signed, event, sig]),
  });
  await page.leave();
});

test("a browser encrypts as package sealed does", async () => {
  const [{ belenios }, { cards }, { votes }] = await Promise.all(["key", "cards", "votes"].map(async (name) => JSON.parse(await readFile(path.join(process.env.SEALED, `${name}.json`), "utf8"))));
  const page = await visitor(browser);
  await page.goto(`${oak.ready.web_cast}/en`);
  const got = await page.evaluate(async ({ document: text, cards, votes }) => {
    const { src } = document.querySelector("script[src*='cast.js']");
    const [sealed, { sha512 }, { base64, unhex, utf8 }] = await Promise.all(["sealed.js", "noble.js", "bytes.js"].map((name) => import(src.replace("cast.js", name))));
    function* randomness(label) {
      for (let i = 0; ; i++) yield sha512(utf8(`pyvnode test randomness ${label} ${i}`));
    }
    const election = sealed.readElection(text);
    return votes.map(({ card, choices, randomness: label }) => {
      const { seed } = cards.find((one) => one.card === card);
      const vote = sealed.encryptWith(election, unhex(seed), choices.map((chosen) => chosen.map(Boolean)), randomness(label));
      sealed.checkOpening(election, vote);
      return { ...vote, sealed: base64(vote.sealed) };
    });
  }, { document: belenios.election, cards, votes });
  assert.deepEqual(got, votes.map(({ card, sealed, tracker, opening }) => ({ card, sealed, tracker, opening })));
  await page.leave();
});

test("everybody sees what was changed, and that time is over", async () => {
  const page = await visitor(browser);
  await page.goto(`${observers.ready.web_public}/en/elections/${former}`);
  assert.ok(page.url().endsWith(ballot), "the old address leads to the new one");
  await page.getByText(/The deadline has passed .*, and members can still vote\./).waitFor();
  await page.getByText("Voting stays open until the organiser closes it.").waitFor();
  await page.getByText("This vote was edited on").click();
  await page.getByRole("row", { name: "Option" }).getByText("Oka Party").waitFor();
  await looked(page, "election-amended");
  await inArabic(page);
  await page.getByText("عُدِّل هذا الاقتراع في").click();
  await looked(page, "election-amended-arabic");
  await page.getByRole("link", { name: "الاقتراعات والدفاتر", exact: true }).click();
  assert.equal(await page.getByText("Town council 2026").count(), 1);
  await page.leave();
});

test("a card votes in a telephone at one node, and another one shows it, in Arabic too", async () => {
  const page = await visitor(browser, telephone);
  const asked = [];
  page.on("request", (request) => asked.push(request.url().split("#")[0] + (request.postData() ?? "")));
  await page.goto(cards[0]);
  await page.getByRole("group", { name: "Who takes the chair?" }).waitFor();
  await page.locator("[data-secrecy=open]:visible").waitFor();
  await looked(page, "cast");
  await page.getByLabel("Oak Party").check();
  await page.getByLabel("Mill Lane").check();
  await press(page, "Review my vote");
  await page.getByText("You can choose 1 more if you wish.").waitFor();
  await page.locator("[data-secrecy=open]:visible").waitFor();
  await looked(page, "cast-review");
  await send(page);
  await page.locator("[data-secrecy=open]:visible").waitFor();
  await looked(page, "cast-receipt");
  await sees(page, "en", "Member-1", "A vote with this card or slip counts.");
  await looked(page, "my-vote");
  const code = /code=([^&]*)/.exec(cards[0])[1];
  await sees(page, "ar", code, "يُحتسب صوت بهذه البطاقة أو القسيمة");
  await looked(page, "my-vote-arabic");
  assert.ok(!asked.some((request) => request.includes(code) || request.toLowerCase().includes("member-1")), "who looks, or a code, left the browser");
  await page.leave();
});

test("the card votes again by keyboard, and objects", async () => {
  expectFailures(otherBallots);
  const page = await visitor(browser);
  await page.goto(`${observers.ready.web_cast}/en`); // another node, where the code is typed
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter"); // the skip link is no card
  await page.locator("#card").focus();
  await page.keyboard.type(/code=([^&]*)/.exec(cards[0])[1].toLowerCase());
  await page.keyboard.press("Enter");
  await heading(page, "A vote with this card counts");
  assert.ok(await page.locator("[data-choice]").isHidden(), "the choice is not folded away");
  await page.getByText("Show the choice that counts").click();
  await page.locator("[data-choice]").getByText("Oak Party").waitFor();
  await looked(page, "cast-in");
  await page.getByText("Take back my vote, withdraw or object").click();
  assert.match(await page.locator("main").innerText(), /You can vote again/);
  for (const [name, what] of [["Take my vote back", "Take my vote back"], ["Withdraw from this vote", "Withdraw from this vote"], ["Object in public", "This is not what I did."]]) {
    await press(page, name);
    await page.locator("[data-said]").getByText(what, { exact: true }).waitFor();
    assert.ok(!(await page.locator("[data-said]").innerText()).includes("[object"), "what is signed is said in words");
    await page.getByRole("button", { name: "Back", exact: true }).click();
  }
  await press(page, "Change my vote");
  await page.locator("[data-step=choose]").waitFor();
  assert.equal(await page.locator("[data-question] :checked").count(), 0, "nothing is chosen beforehand");
  await page.getByLabel("Oak Party").focus();
  for (const key of ["Space", "Enter"]) await page.keyboard.press(key);
  await page.getByRole("group", { name: "Which roads" }).getByRole("alert").getByText("Choose an answer").waitFor();
  await page.getByLabel("High Street").check();
  await page.getByRole("group", { name: "Which roads" }).getByLabel("Blank vote").check(); // which is instead of others
  await page.keyboard.press("Enter");
  await heading(page, "Not sent yet");
  await accessible(page);
  assert.deepEqual(await page.locator("[data-said] li").allInnerTexts(), ["Oak Party", "Blank vote"]);
  await page.goBack(); // to the choices
  await page.getByLabel("Maple Party").check();
  await press(page, "Review my vote");
  let answers = 0, go;
  const seen = new Promise((done) => (go = done));
  await page.route("**/api/v1/votes", async (route) => { // at first nobody vouches for it
    if (answers++ > 0) return seen.then(() => route.continue());
    const response = await route.fetch();
    const said = await response.json();
    return route.fulfill({ response, json: { ...said, level: "recorded", standing: { ...said.standing, backers: 0 } } });
  });
  await press(page, "Send my vote");
  await page.locator("[data-level=recorded]:not(.good)").getByText("Vote sent").waitFor();
  await page.getByRole("status").getByText("Waiting for confirmation").waitFor();
  await looked(page, "cast-sent");
  go();
  await page.locator(".good[data-level=safe]").getByText("Your vote is in").waitFor();
  await sees(page, "en", "member-1", "The choice that counts: Who takes the chair? Maple Party");
  await page.addInitScript(() => localStorage.clear()); // a browser that sent the change is not warned of it
  await page.goto(cards[0].replace(oak.ready.web_cast, observers.ready.web_cast));
  await heading(page, "A newer vote has replaced an earlier one");
  await page.getByText("Take back my vote, withdraw or object").click();
  await press(page, "Object in public");
  await send(page);
  await page.leave();
});

test("in Arabic a card votes, and withdraws", async () => {
  const page = await visitor(browser, telephone);
  const link = cards[1].replace("/#", "/ar#");
  await page.goto(cards[1]);
  await page.getByRole("group", { name: "Who takes the chair?" }).waitFor();
  await inArabic(page); // which takes the card along
  await heading(page, "Town council 2026");
  await choose(page, "Elm", "ورقة بيضاء");
  await send(page);
  await looked(page, "cast-receipt-arabic");
  await sees(page, "ar", "member-2", "يُحتسب صوت بهذه البطاقة أو القسيمة");
  await page.goto(link);
  await page.getByText("استرجاع صوتي أو الانسحاب أو الاعتراض").click();
  await press(page, "انسحب من هذا الاقتراع");
  await send(page);
  await sees(page, "ar", "member-2", "سُحب هذا الناخب من التصويت.");
  await page.leave();
});

// register defines a ballot with cards, and returns its ID and their texts.
async function register(draft, voters) {
  const file = path.join(network.home, "draft.json");
  await writeFile(file, JSON.stringify(draft));
  const { ballot: id } = (await office.json("election", "define", "--recorded", file)).ballot;
  const texts = [];
  for (let n = 1; n <= voters; n++) {
    const lines = await office.run(["--format", "json", "election", "register", id, "--voter", `voter-${n}`, "--new-card", "--commit", `${n}`.repeat(64), "--wait", "backed"]);
    texts.push(JSON.parse(lines.split("\n")[0]).card_text); // the second line reports the wait
  }
  await untilListed(office.ready.web_cast, id);
  return { id, texts, codes: texts.map((text) => /code=([^&]*)/.exec(text)[1]) };
}

test("a page opened early notices the opening, and a motion takes three taps", async () => {
  const details = "That rule 7 be changed:\nthe subscription rises from £25 to £30.";
  const { id, texts } = await register({ title: "Raise the subscription", questions: [{ text: "Raise the subscription", motion: true, details }] }, 1);
  const page = await visitor(browser, { ...telephone, hasTouch: true });
  await page.clock.install();
  await enter(page, `${office.ready.web_cast}/en#${texts[0]}`);
  await heading(page, "Voting has not opened yet");
  await looked(page, "cast-early");
  await office.run(["election", "open", id]);
  await heading(page, "Raise the subscription");
  assert.ok((await page.locator("[data-question]").innerText()).includes(details));
  await looked(page, "cast-motion");
  const posts = [];
  page.on("request", (request) => request.method() === "POST" && posts.push(request));
  await page.evaluate(() => addEventListener("pointerup", () => (globalThis.taps = (globalThis.taps ?? 0) + 1)));
  await page.getByText("No", { exact: true }).tap();
  await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 5000);
  await page.getByRole("button", { name: "Review my vote" }).tap();
  await heading(page, "Not sent yet");
  const button = page.getByRole("button", { name: "Send my vote" });
  await page.clock.runFor(900);
  await button.dispatchEvent("click"); // as a double tap would
  assert.ok(await button.isVisible(), "Send took a tap in its first second");
  await page.clock.resume();
  assert.equal(await page.locator(".good:visible").count(), 0, "an unsent vote is green");
  const warning = page.waitForEvent("dialog");
  await page.close({ runBeforeUnload: true });
  await (await warning).dismiss();
  assert.deepEqual(posts, []);
  await button.tap();
  await received(page);
  assert.equal(await page.evaluate(() => globalThis.taps), 3);
  await page.goto(`${office.ready.web_public}/en/elections/${id}`);
  await page.getByText("the subscription rises from").waitFor();
  await looked(page, "election-motion");
  await page.leave();
});

test("a typed code finds its ballot, whose limits, statements and random order the page shows", async () => {
  expectFailures(otherBallots);
  const names = Array.from("ABCDEFGHIJKLMN", (letter) => `Candidate ${letter}`);
  const options = names.map((label, i) => (i > 0 ? label : { label, statement: "I will <b>finish</b> the greenhouse.", link: "https://example.org/a" }));
  const { id, codes } = await register({ title: "Committee", questions: [{ text: "Who sits on the committee?", min: 2, max: 3, seats: 3, shuffle: true, options }] }, 2);
  await office.run(["election", "open", id]);
  const page = await visitor(browser, telephone);
  const address = `${office.ready.web_cast}/en`;
  await enter(page, address, codes[0].slice(1));
  await page.getByRole("alert").getByText("A code has 20 characters.").waitFor();
  await looked(page, "cast-code");
  const orderFor = (code) => until("the ballot is listed", async () => {
    await enter(page, address, code);
    await page.getByText("Choose 2 to 3.").waitFor({ timeout: 3000 });
    return page.locator("[data-question] b bdi").allInnerTexts();
  });
  const [first, second, again] = [await orderFor(codes[0]), await orderFor(codes[1]), await orderFor(codes[0])];
  assert.notDeepEqual(first, second);
  assert.deepEqual([again, first.toSorted(), second.toSorted()], [first, names, names]);
  await page.getByText("I will <b>finish</b> the greenhouse.").waitFor();
  assert.equal(await page.getByRole("link", { name: "Read more at example.org" }).getAttribute("href"), "https://example.org/a");
  await page.getByLabel(names[0]).check();
  await press(page, "Review my vote");
  await page.getByRole("alert").getByText("Choose at least 2").waitFor();
  for (const name of names.slice(1, 4)) await page.getByLabel(name).check();
  await press(page, "Review my vote");
  await page.getByRole("alert").getByText("You can only choose 3. Untick 1 to continue.").waitFor();
  await looked(page, "cast-too-many");
  await vote(page, { address, code: codes[1] }, names[2], names[9]);
  const { events } = await office.json("election", "explain", id, "voter-2");
  assert.equal(events.find((event) => event.class === "counted").chosen.match(/Candidate \w/g).join(), `${names[2]},${names[9]}`);
  await page.leave();
});

test("a code that is good for two ballots asks which, and candidates are ranked in a weighted one", async () => {
  expectFailures(otherBallots);
  const { id } = await register({ title: "Chair", weights: true, questions: [{ text: "Who chairs?", rule: "instant-runoff", shuffle: true, options: ["Ana", "Ben", "Cem"] }] }, 1);
  const page = await visitor(browser, telephone);
  const [address, code] = [`${office.ready.web_cast}/en`, /code=([^&]*)/.exec(cards[2])[1]];
  await page.goto(address);
  const key = await page.evaluate(async ([code, id]) => {
    const card = await import(document.querySelector("script[src*='cast.js']").src.replace("cast.js", "card.js"));
    return card.cardKey(card.parseCode(code), document.querySelector("[data-cast]").dataset.network, id).card;
  }, [code, id]);
  await office.run(["election", "register", id, "--voter", "voter-2", "--card", key, "--weight", "3", "--commit", "2".repeat(64)]);
  await office.run(["election", "open", id]);
  await until("both ballots are offered", async () => {
    await enter(page, address, code);
    await page.getByRole("button", { name: "Chair", exact: true }).click({ timeout: 3000 });
    return true;
  });
  await page.getByText("Your vote has a weight of 3.").last().waitFor();
  for (const [name, place] of [["Ben", "1"], ["Cem", "1"], ["Ana", "3"]]) await page.getByLabel(name).selectOption(place); // Cem takes Ben's place
  await looked(page, "cast-ranking");
  await choose(page);
  assert.deepEqual(await page.locator("[data-said] li").allInnerTexts(), ["1. Cem", "2. Ana"]);
  await send(page);
  await page.leave();
});

test("a voter makes a card at home", async () => {
  const page = await visitor(browser, telephone);
  await page.goto(`${office.ready.web_cast}/en`);
  await page.getByRole("link", { name: "Make your own voting card" }).click();
  await press(page, "Make my card");
  assert.match(await page.locator("[data-code]").innerText(), /^(\w{5}-){3}\w{5}$/);
  await looked(page, "own-card");
  await page.leave();
});

test("the result is for everybody, and equal everywhere", async () => {
  expectFailures(otherBallots);
  const page = await visitor(browser);
  const phone = await visitor(browser, telephone);
  await vote(phone, cards[2], "Maple Party", "Mill Lane");
  await office.run(["election", "closing", ballot]);
  await until("it is closed", () => office.run(["election", "close", ballot]));
  const digests = new Set();
  for (const node of network.nodes) {
    await until("the result is final", async () => {
      await page.goto(`${node.ready.web_public}/en/elections/${ballot}`);
      return page.getByText("Final result").isVisible();
    });
    digests.add(await page.locator("[data-digest]").textContent());
  }
  assert.equal(digests.size, 1);
  await page.getByText("This is not what I did.").first().waitFor();
  await looked(page, "election-objection");
  await inArabic(page);
  await page.getByText("النتيجة النهائية").waitFor();
  await looked(page, "election-arabic");
  await page.getByRole("link", { name: "الاقتراعات والدفاتر", exact: true }).click();
  await looked(page, "elections-arabic");
  await page.getByRole("link", { name: "تحقّق بنفسك" }).click();
  await looked(page, "check-arabic");
  await page.goto(`${observers.ready.web_public}/en/elections/${ballot}/voters/all`);
  await looked(page, "public-voters");

  await heading(phone, "Your vote was counted"); // without a reload
  await phone.locator("[data-result]").getByText("Maple Party is elected.").waitFor();
  await looked(phone, "cast-counted");
  await phone.getByRole("link", { name: "Check my vote in the record" }).click();
  await phone.locator("[data-found]").getByText("A vote with this card or slip counts.").waitFor();
  await phone.leave();

  await enter(page, cards[0].replace("/#", "/ar#"));
  await heading(page, "حلّ صوت أحدث محل صوت سابق");
  await page.locator("[data-status]").getByText("احتُسب صوت أُدلي به بهذه البطاقة").waitFor();
  await looked(page, "cast-counted-arabic");
  await enter(page, `${observers.ready.web_cast}/en`, /code=([^&]*)/.exec(cards[1])[1]);
  await heading(page, "No vote was counted for this card");
  await page.getByText("The voter withdrew.").waitFor();
  await page.leave();
});

test("minutes and certificate print on A4, and a stranger checks the certificate", async () => {
  for (const node of network.nodes.slice(0, 3)) await until("it is signed", () => node.run(["election", "result", ballot, "--sign"]));
  const page = await visitor(browser);
  const at = `${oak.ready.web_public}/ar/elections/${ballot}`;
  await page.goto(`${at}/minutes`);
  await looked(page, "minutes-arabic");
  await page.emulateMedia({ media: "print", colorScheme: "dark" });
  assert.equal(await page.getByRole("banner").isVisible(), false, "the head of the site is on paper");
  assert.deepEqual(await page.locator(".paper").evaluate((paper) => [getComputedStyle(paper).color, getComputedStyle(paper.querySelector(".signatures p")).borderTopColor]), ["rgb(23, 27, 38)", "rgb(23, 27, 38)"]);
  await page.emulateMedia({ media: "screen", colorScheme: "light" });
  await until("there is a certificate", async () => (await page.goto(`${at}/certificate`)).ok());
  await page.locator(".languages summary").click();
  await page.getByRole("link", { name: "English" }).click();
  await looked(page, "certificate");

  const save = async (name) => {
    const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name, exact: true }).click()]);
    return readFile(await file.path(), "utf8");
  };
  const files = [await save("certificate.json"), await save("ballot.receipt"), await save("genesis.json")];
  const verifier = path.join(network.home, "verify.html");
  await observers.run(["receipt", "page", "--output", verifier]);
  await page.goto(pathToFileURL(verifier).href);
  await page.evaluate((texts) => {
    const dropped = new DataTransfer();
    for (const text of texts) dropped.items.add(new File([text], "file"));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer: dropped, bubbles: true, cancelable: true }));
  }, files);
  await until("the files are read", async () => (await page.locator("#certificate").inputValue()) && (await page.locator("#receipt").inputValue()) && page.locator("#genesis").inputValue());
  await press(page, "Check");
  await page.getByText("3 of 4 organisations of Town council signed this result.").waitFor();
  await page.getByRole("row", { name: "Maple Party 2 elected" }).waitFor();
  await looked(page, "verify-certificate");
  await page.leave();
});

test("without JavaScript there is a list, and a word about cards", async () => {
  const page = await visitor(browser, { ...telephone, javaScriptEnabled: false });
  await page.goto(`${observers.ready.web_public}/en/elections/${ballot}/my-vote`);
  await page.getByRole("link", { name: "List of voters" }).click();
  await page.locator("tr", { hasText: "member-1" }).getByText("Counted").waitFor();
  await page.goto(`${observers.ready.web_cast}/en`);
  assert.match(await page.locator("main").innerText(), /Turn on JavaScript/);
  await page.leave();
});

test("a slow connection is not told to turn on JavaScript", async () => {
  const page = await visitor(browser, telephone);
  await page.route("**/cast.js", () => {}); // it never arrives
  await page.goto(cards[0], { waitUntil: "commit" });
  await page.getByText("Loading…").waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /JavaScript/);
  await page.leave();
});
