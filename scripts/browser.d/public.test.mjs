// What voters and everybody else see: a card that votes in a telephone at one node, and pages at others.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { accessible, looked, open, visitor } from "./browser.mjs";
import { found, until } from "./nodes.mjs";

const telephone = { viewport: { width: 375, height: 720 } };
let network, browser, office, oak, observers, ballot, former, cards;

before(async () => {
  network = await found("Town council", { cosigners: ["Electoral office", "Oak Party", "Maple Party", "Observers"] },
    "--web-listen", "off", "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0", "--view-after", "1");
  [office, oak, , observers] = network.nodes;
  const draft = path.join(network.home, "draft.json");
  await writeFile(draft, JSON.stringify({
    title: "Town council 2026", contact: "office@example.org", closes: new Date(Date.now() - 3_600_000).toISOString(),
    questions: [
      { id: "chair", text: "Who takes the chair?", options: [{ id: "oak", label: "Oka Party" }, { id: "maple", label: "Maple Party" }, { id: "elm", label: "Elm" }] },
      { id: "roads", text: "Which roads are mended first?", max: 2, options: ["Mill Lane", "High Street", "Harbour Road"] },
    ],
  }));
  ballot = (await office.json("election", "define", draft)).ballot.ballot;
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
const safe = (page) => page.locator("[data-level=safe]").waitFor({ timeout: 60_000 });

// sees waits until "my vote" at a node says something to whoever has a number.
async function sees(page, lang, number, text) {
  await until(`it says ${text}`, async () => {
    await page.goto(`${observers.ready.web_public}/${lang}/elections/${ballot}/my-vote`);
    await page.locator("#who").fill(number);
    await page.keyboard.press("Enter");
    await page.locator("[data-found] .answer").waitFor();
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
  await page.getByText("People can still vote.").waitFor();
  await page.getByText("Voting goes on until Electoral office ends it.").waitFor();
  await page.getByText("This ballot was changed before it opened").click();
  await page.getByRole("row", { name: "Option" }).getByText("Oka Party").waitFor();
  await looked(page, "election-amended");
  await page.getByRole("link", { name: "العربية" }).click();
  await page.getByText("عُدِّل هذا الاقتراع قبل افتتاحه").click();
  await looked(page, "election-amended-arabic");
  await page.getByRole("link", { name: "الانتخابات والدفاتر", exact: true }).click();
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
  await press(page, "Review your vote");
  await page.locator("[data-secrecy=open]:visible").waitFor();
  await looked(page, "cast-review");
  await press(page, "Sign and send");
  await safe(page);
  await page.locator("[data-secrecy=open]:visible").waitFor();
  await looked(page, "cast-receipt");
  await sees(page, "en", "Member-1", "Your vote counts: cast on");
  await looked(page, "my-vote");
  const code = /code=([^&]*)/.exec(cards[0])[1];
  await sees(page, "ar", code, "صوتك محتسب");
  await looked(page, "my-vote-arabic");
  assert.ok(!asked.some((request) => request.includes(code) || request.toLowerCase().includes("member-1")), "who looks, or a code, left the browser");
  await page.leave();
});

test("the card votes again by keyboard, and objects", async () => {
  const page = await visitor(browser);
  await page.goto(`${observers.ready.web_cast}/en`); // another node, where the code is typed
  await page.keyboard.press("Tab");
  await page.locator("#card").focus();
  await page.keyboard.type(/code=([^&]*)/.exec(cards[0])[1].toLowerCase());
  await page.keyboard.press("Enter");
  await page.getByText("Your card has voted: Oak Party").waitFor();
  await page.getByText("Take back your vote, withdraw, or object").click();
  for (const [name, what] of [["Take my vote back", "Take my vote back"], ["Withdraw from this ballot", "Withdraw from this ballot"], ["Object in public", "This is not what I did."]]) {
    await press(page, name);
    await page.locator("[data-said]").getByText(what, { exact: true }).waitFor();
    assert.ok(!(await page.locator("[data-said]").innerText()).includes("[object"), "what is signed is said in words");
    await press(page, "Back");
  }
  assert.equal(await page.locator("[data-question] :checked").count(), 0, "nothing is chosen beforehand");
  await page.getByLabel("Oak Party").focus();
  for (const key of ["Space", "Enter"]) await page.keyboard.press(key);
  await page.getByRole("alert").getByText("Which roads are mended first?").waitFor();
  await page.getByLabel("High Street").check();
  await page.getByRole("group", { name: "Which roads" }).getByLabel("Blank vote").check(); // which is instead of others
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "This will be signed" }).waitFor();
  await accessible(page);
  const chosen = await page.locator("[data-said] tr").nth(1).innerText();
  assert.match(chosen, /Oak Party/);
  await press(page, "Back");
  await page.getByLabel("Maple Party").check();
  await press(page, "Review your vote");
  let answers = 0, go;
  const seen = new Promise((done) => (go = done));
  await page.route("**/api/v1/votes", async (route) => { // at first nobody vouches for it
    if (answers++ > 0) return seen.then(() => route.continue());
    const response = await route.fetch();
    const said = await response.json();
    return route.fulfill({ response, json: { ...said, level: "recorded", standing: { ...said.standing, backers: 0 } } });
  });
  await press(page, "Sign and send");
  await page.locator(".answer.warn[data-level=recorded]").getByText("not safe yet").waitFor();
  go();
  await safe(page);
  await page.locator(".answer:not(.warn)[data-level=safe]").waitFor();
  await sees(page, "en", "member-1", "You chose: Who takes the chair? Maple Party");
  await page.goto(cards[0].replace(oak.ready.web_cast, observers.ready.web_cast));
  await page.getByText("Take back your vote, withdraw, or object").click();
  await press(page, "Object in public");
  await press(page, "Sign and send");
  await safe(page);
  await page.leave();
});

test("in Arabic a card votes, and withdraws", async () => {
  const page = await visitor(browser, telephone);
  const inArabic = cards[1].replace("/#", "/ar#");
  await page.goto(cards[1]);
  await page.getByRole("group", { name: "Who takes the chair?" }).waitFor();
  await page.getByRole("link", { name: "العربية" }).click(); // which takes the card along
  await page.getByLabel("Elm").check();
  await page.getByLabel("ورقة بيضاء").last().check();
  await press(page, "اعرض ما سيُوقَّع");
  await press(page, "وقّع وأرسل");
  await safe(page);
  await looked(page, "cast-receipt-arabic");
  await sees(page, "ar", "member-2", "صوتك محتسب");
  await page.goto(inArabic);
  await page.getByText("استرجاع الصوت أو الانسحاب أو الاعتراض").click();
  await press(page, "انسحب من هذا الاقتراع");
  await press(page, "وقّع وأرسل");
  await safe(page);
  await sees(page, "ar", "member-2", "انسحبت من هذا الاقتراع.");
  await page.leave();
});

test("the result is for everybody, and equal everywhere", async () => {
  const page = await visitor(browser);
  await office.run(["election", "closing", ballot]);
  await until("it is closed", () => office.run(["election", "close", ballot]));
  const digests = new Set();
  for (const node of network.nodes) {
    await until("the result is final", async () => {
      await page.goto(`${node.ready.web_public}/en/elections/${ballot}`);
      return page.getByText("This result is final.").isVisible();
    });
    digests.add(await page.locator("tr", { hasText: "Digest of the result document" }).locator("code").innerText());
  }
  assert.equal(digests.size, 1);
  await page.getByText("This is not what I did.").first().waitFor();
  await looked(page, "election");
  await page.getByRole("link", { name: "العربية" }).click();
  await page.getByText("هذه النتيجة نهائية.").waitFor();
  await looked(page, "election-arabic");
  await page.getByRole("link", { name: "الانتخابات والدفاتر", exact: true }).click();
  await looked(page, "elections-arabic");
  await page.getByRole("link", { name: "تحقّق بنفسك" }).click();
  await looked(page, "check-arabic");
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
  assert.deepEqual(await page.locator(".paper").evaluate((paper) => [getComputedStyle(paper).color, getComputedStyle(paper.querySelector(".signatures p")).borderTopColor]), ["rgb(0, 0, 0)", "rgb(28, 32, 36)"]);
  await page.emulateMedia({ media: "screen", colorScheme: "light" });
  await until("there is a certificate", async () => (await page.goto(`${at}/certificate`)).ok());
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
  await page.getByText("3 of 4 parties of Town council counted this result, and signed it.").waitFor();
  await page.getByRole("row", { name: "Maple Party 1 elected" }).waitFor();
  await looked(page, "verify-certificate");
  await page.leave();
});

test("without JavaScript there is a list, and a word about cards", async () => {
  const page = await visitor(browser, { ...telephone, javaScriptEnabled: false });
  await page.goto(`${observers.ready.web_public}/en/elections/${ballot}/my-vote`);
  await page.getByRole("link", { name: "List of all voters" }).click();
  await page.locator("tr", { hasText: "member-1" }).getByText("vote counts").waitFor();
  await page.goto(`${observers.ready.web_cast}/en`);
  await page.getByText("This page needs JavaScript.").waitFor();
  await page.leave();
});
