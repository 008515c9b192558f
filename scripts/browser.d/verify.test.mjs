// The page that checks receipts: a file on disk, in a browser that reaches nothing.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { looked, open, visitor } from "./browser.mjs";
import { Node, found, until } from "./nodes.mjs";

let network, browser, file, receipt, seenReceipt, genesis, number;

before(async () => {
  network = await found("Relief <fund>", ["Treasurer", "Oak Party", "Maple Party", "Observers"], "--web-listen", "off", "--web-public-listen", "127.0.0.1:0");
  const [, oak] = network.nodes;
  const { origin, seq } = await oak.json("put", "--kind", "gift", "donor=Amina \u202e<b>Núñez</b>", "amount:=125", "purpose=a well", 'parts:=["pump",{"depth":40}]');
  receipt = await until("there is a receipt", () => oak.run(["receipt", `${origin}/${seq}`]));
  seenReceipt = await oak.run(["receipt", `${origin}/${seq}`, "--seen"]);
  genesis = await readFile(path.join(oak.data, "genesis.json"), "utf8");
  number = (await oak.json("network", "show")).network;
  file = path.join(network.home, "verify.html");
  await oak.run(["receipt", "page", "--output", file]);
  browser = await open();
});
after(async () => {
  await browser?.close();
  await network?.end();
});

// reader opens the file, and checks receipts in it.
async function reader(options) {
  const page = await visitor(browser, { offline: true, ...options });
  await page.goto(pathToFileURL(file).href);
  const answer = page.locator("[data-answer]");
  page.give = (name, text) => page.locator(`fieldset:has(#${name}) input[type=file]`).setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
  page.judge = async () => {
    await answer.evaluate((element) => (element.dataset.answer = ""));
    await page.locator("form button").click();
    await page.locator("[data-answer]:not([data-answer=''])").waitFor();
    return answer.getAttribute("data-answer");
  };
  page.said = () => answer.innerText();
  page.checksum = async () => (await page.locator("tr", { hasText: "Checksum of the result" }).locator("td").innerText()).replace(/\s/g, "");
  return page;
}

test("a receipt of a real node holds, and a changed one does not, in both languages", async () => {
  const page = await reader();
  await looked(page, "verify");
  assert.equal(await page.judge(), "missing");
  await page.give("receipt", receipt);
  await page.give("genesis", genesis);
  assert.equal(await page.judge(), "holds");
  assert.match(await page.said(), /^This entry is in the shared record of Relief <fund>\. Oak Party recorded it on .+, and [34] of 4 organisations confirmed it\.\s+This holds only if the founding document is genuine/);
  assert.match(await page.said(), /Not checked: whether this entry counts/);
  await page.locator("#network").fill(`${number}  genesis.json`); // as sha256sum prints it
  assert.equal(await page.judge(), "holds");
  assert.match(await page.said(), /matches the fingerprint you entered[^]*Amina \\u202e<b>Núñez<\/b>/);
  await looked(page, "verify-holds");
  await page.getByRole("button", { name: "العربية" }).click();
  assert.match(await page.said(), /^هذا القيد موجود في السجل المشترك لـ Relief <fund>\. سجّله Oak Party/);
  await looked(page, "verify-holds-arabic");

  const lines = receipt.split("\n");
  const changed = (line) => lines.map((text, i) => (i === line - 1 ? text.replace(/(.)(.{20})$/, (_, c, end) => (c === "A" ? "B" : "A") + end) : text)).join("\n");
  await page.give("receipt", changed(2));
  assert.equal(await page.judge(), "record");
  assert.match(await page.said(), /السطر 2 خاطئ/);
  await looked(page, "verify-refused-arabic");
  await page.getByRole("button", { name: "English" }).click();
  assert.match(await page.said(), /^This receipt proves nothing\.\s+Line 2 is wrong/);
  await page.give("receipt", changed(5));
  assert.equal(await page.judge(), "entry");
  assert.match(await page.said(), /Line 5 is wrong/);
  await page.give("receipt", changed(lines.length - 1));
  assert.equal(await page.judge(), "checkpoint");
  assert.match(await page.said(), /The signature of (Treasurer|Oak Party|Maple Party|Observers) does not match/);
  await page.locator("#network").fill(number.replace(/^./, (c) => (c === "0" ? "1" : "0")));
  assert.equal(await page.judge(), "told");
  assert.match(await page.said(), /ask one of them for handovers\.json/);
  await looked(page, "verify-other-network");
  await page.leave();
});

test("every receipt says by when its entry existed, and one in JSON shows its sightings", async () => {
  const page = await reader();
  await page.give("receipt", seenReceipt); // it brings its founding document
  await page.locator("#network").fill(number);
  assert.equal(await page.judge(), "holds");

  const saved = path.join(network.home, "seen.json");
  await writeFile(saved, seenReceipt);
  const verified = await network.nodes[0].json("verify", saved);
  const time = (json) => json.replace("T", " ").replace(".000Z", " UTC");
  const parties = verified.time_parties.map(({ party }) => party).join("\\s+");
  const said = await page.said();
  assert.match(said, new RegExp(`existed by ${time(verified.existed_by)}, unless each of these lied or had a slow clock:\\s+${parties}\\s+Not checked`));
  assert.ok(verified.seen_by.length >= 2);
  for (const seen of verified.seen_by) assert.match(said, new RegExp(`${seen.party}\\s+by ${time(seen.time)}, on its own clock`));
  assert.match(said, /A missing time proves nothing/);

  const changed = JSON.parse(seenReceipt);
  const [first] = changed.seen;
  await page.give("receipt", JSON.stringify({ ...changed, seen: [first] }, null, 2));
  assert.equal(await page.judge(), "holds");
  assert.match(await page.said(), /not shown/);
  await looked(page, "verify-seen");
  await page.getByRole("button", { name: "العربية" }).click();
  await looked(page, "verify-seen-arabic");
  await page.getByRole("button", { name: "English" }).click();

  await page.give("receipt", JSON.stringify({ ...changed, seen: [first, first] }));
  assert.equal(await page.judge(), "seen");
  assert.match(await page.said(), /^This receipt proves nothing\.\s+The part that says who had the entry/);

  await page.give("receipt", receipt);
  await page.give("genesis", genesis);
  assert.equal(await page.judge(), "holds");
  assert.match(await page.said(), /existed by .+ UTC, unless each of these lied or had a slow clock:\s+Oak Party/);
  assert.doesNotMatch(await page.said(), /not shown|on its own clock/);
  await page.leave();
});

test("a JSON receipt may have a byte order mark, and a broken one is called broken", async () => {
  const page = await reader();
  const choose = async (text) => {
    const chosen = { name: "bid.json", mimeType: "application/json", buffer: Buffer.from(text) };
    await page.locator("input[type=file]").first().setInputFiles(chosen);
    await until("the file is read", async () => (await page.locator("#receipt").inputValue()) === text.replace("\ufeff", ""));
  };

  await choose(`\ufeff${seenReceipt}`);
  assert.equal(await page.judge(), "holds");
  await choose(seenReceipt.slice(0, 500));
  assert.equal(await page.judge(), "form");
  assert.match(await page.said(), /cut off or damaged: it is not valid JSON/);
  await choose(seenReceipt.replace('"receipt"', '"Receipt"'));
  assert.equal(await page.judge(), "form");
  assert.match(await page.said(), /has no receipt in it/);
  await page.leave();
});

test("a sole party's receipt says that nobody else vouches for the time", async () => {
  const { cases } = JSON.parse(await readFile(path.join(path.dirname(process.env.RECEIPTS), "sightings.json"), "utf8"));
  const alone = cases.find(({ name }) => name === "nobody cosigns");
  const page = await reader();
  await page.give("receipt", alone.receipt);
  await page.give("genesis", alone.genesis);
  assert.equal(await page.judge(), "holds");
  assert.match(await page.said(), /existed by 2027-01-04 14:30:06 UTC, unless alice lied or had a slow clock\. No other party vouches for the time/);
  await page.leave();
});

test("the certificate of a meeting holds, and shows what its minutes say", async () => {
  const club = new Node(network.home, "Club", "club");
  await club.run(["network", "create", "--public", "--name", "Club", "--party", "Club", "--strength", "1"]);
  await club.run(["meeting", "define", "--title", "AGM", "--quorum", "2"]);
  await club.run(["election", "register", "AGM", "--voter", "ana", "--commit", "0".repeat(64), "--new-card"]);
  const opening = ["open", "--without-quorum"];
  for (const [step, ...more] of [["add", "--recorded", "--title", "Fee <b>", "--motion"], ["start"], ["check-in", "ana"], opening, ["stop"], opening, ["close"], ["note", "No other business"], ["end"]]) {
    await club.run(["meeting", step, "AGM", ...more]);
  }
  await club.run(["election", "certify", "AGM"]);
  const certificate = await club.run(["election", "certificate", "AGM"]);

  const page = await reader();
  await page.give("certificate", certificate);
  await page.give("genesis", await readFile(path.join(club.data, "genesis.json"), "utf8"));
  assert.equal(await page.judge(), "holds");
  assert.match(await page.said(), /^Club signed this result\. No partner confirms it[^]*Fee <b>\s+Present: 1 of 1\s+There was no quorum[^]*has no result[^]*not carried/);
  assert.equal(await page.checksum(), (await club.json("election", "summary", "AGM")).digest);
  await looked(page, "verify-meeting");
  await page.give("certificate", certificate.replace('"quorum_met":false', '"quorum_met":true'));
  assert.equal(await page.judge(), "certificate");

  for (const language of ["en", "ar"]) {
    const minutes = path.join(network.home, `minutes-${language}.html`);
    await writeFile(minutes, await club.run(["election", "minutes", "AGM", "--language", language]));
    await page.goto(pathToFileURL(minutes).href);
    assert.match(await page.locator("article").innerText(), /Fee <b>[^]*No other business/);
    await looked(page, `meeting-minutes-${language}`);
  }
  await page.leave();
});

test("a sole party's certificate has the checksum of the count, the minutes and the printed sheet", async () => {
  const club = new Node(network.home, "Choir", "choir");
  await club.run(["network", "create", "--public", "--name", "Choir", "--party", "Choir", "--strength", "1"]);
  await club.run(["election", "define", "--recorded", "--title", "Piano", "--option", "Upright", "--option", "Grand"]);
  await club.run(["election", "register", "Piano", "--voter", "ana", "--commit", "0".repeat(64), "--new-card"]);
  for (const step of ["open", "closing", "close", "certify"]) await club.run(["election", step, "Piano"]);
  const { digest } = await club.json("election", "tally", "Piano");

  const page = await reader();
  await page.give("certificate", await club.run(["election", "certificate", "Piano"]));
  await page.give("genesis", await readFile(path.join(club.data, "genesis.json"), "utf8"));
  assert.equal(await page.judge(), "holds");
  assert.equal(await page.checksum(), digest);
  assert.doesNotMatch(await page.said(), /first choices/);
  await looked(page, "verify-sole-party");

  for (const [name, flag] of [["minutes", "--output"], ["certificate", "--print"]]) {
    const paper = path.join(network.home, `piano-${name}.html`);
    await club.run(["election", name, "Piano", flag, paper]);
    await page.goto(pathToFileURL(paper).href);
    assert.ok((await page.locator("article").innerText()).replace(/\s/g, "").includes(digest), name);
    await looked(page, `sole-party-${name}`);
  }
  await page.leave();
});

test("the figures of a ranked vote are labelled as first choices", async () => {
  const club = new Node(network.home, "Rowers", "rowers");
  await club.run(["network", "create", "--public", "--name", "Rowers", "--party", "Rowers", "--strength", "1"]);
  await club.run(["election", "define", "--recorded", "--title", "Venue", "--option", "Hall", "--option", "Pub", "--rule", "instant-runoff"]);
  await club.run(["election", "register", "Venue", "--voter", "ana", "--commit", "0".repeat(64), "--new-card"]);
  for (const step of ["open", "closing", "close", "certify"]) await club.run(["election", step, "Venue"]);
  const summary = await club.run(["election", "certificate", "Venue"]);

  const page = await reader();
  await page.give("certificate", summary);
  await page.give("genesis", await readFile(path.join(club.data, "genesis.json"), "utf8"));
  assert.equal(await page.judge(), "holds");
  assert.match(await page.said(), /These figures are first choices/);
  await looked(page, "verify-ranked");
  await page.leave();
});

test("it takes what is pasted, by keyboard alone, and what is dropped", async () => {
  const page = await reader({ locale: "ar-EG" });
  assert.equal(await page.evaluate(() => document.documentElement.dir), "rtl");
  const paste = async (name, text) => {
    await page.locator(`#${name}`).focus();
    await page.keyboard.insertText(text);
  };
  await paste("receipt", `\n${receipt.trim()}`);
  for (const id of ["notarised", "", "certificate", "", "genesis"]) { // each text has a button for a file before it
    await page.keyboard.press("Tab");
    assert.equal(await page.evaluate(() => document.activeElement.id), id);
  }
  await paste("genesis", genesis.trim());
  await page.keyboard.press("Tab");
  await page.keyboard.type(number.toUpperCase());
  await page.keyboard.press("Enter");
  await page.locator("[data-answer=holds]").waitFor();
  assert.ok(await page.evaluate(() => document.activeElement.matches("[data-answer]")), "the answer has the focus");
  await page.reload();
  await page.evaluate((texts) => {
    const dropped = new DataTransfer();
    for (const text of texts) dropped.items.add(new File([text], "file"));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer: dropped, bubbles: true, cancelable: true }));
  }, [genesis, receipt]);
  await until("both files are read", async () => (await page.locator("#receipt").inputValue()) && page.locator("#genesis").inputValue());
  assert.equal(await page.judge(), "holds");
  await page.leave();
});

test("it says of all receipts what nodes say", async () => {
  const { genesis, cases } = JSON.parse(await readFile(process.env.RECEIPTS, "utf8"));
  const page = await reader();
  const said = {};
  let last;
  for (const { name, receipt, genesis: own = genesis } of cases) {
    if (own !== last) await page.give("genesis", (last = own));
    await page.give("receipt", JSON.stringify({ receipt })); // so that its line endings stay as they are
    const answer = await page.judge();
    said[name] = answer === "holds" ? "" : answer;
    if (answer === "network") assert.match(await page.said(), /ask one of them for handovers\.json/);
  }
  assert.deepEqual(said, Object.fromEntries(cases.map(({ name, reason }) => [name, reason])));
  await page.leave();
});

test("every node gives away the same file, and in a browser it can reach nothing", async () => {
  const page = await browser.newPage(); // no visitor, who takes what is refused for an error
  for (const { ready } of network.nodes) {
    await page.goto(`${ready.web_public}/en/check`);
    const saving = page.waitForEvent("download");
    await page.getByRole("link", { name: "Save the checker" }).click();
    assert.deepEqual(await readFile(await (await saving).path()), await readFile(file));
  }
  assert.equal((await network.nodes[0].json("version")).verifier, createHash("sha256").update(await readFile(file)).digest("hex"));
  await page.goto(pathToFileURL(file).href);
  const refused = await page.evaluate((address) => new Promise((done) => {
    document.addEventListener("securitypolicyviolation", (event) => done(event.effectiveDirective));
    fetch(address).then(() => done("it reached a node"), () => {});
  }), network.nodes[0].ready.web_public);
  assert.equal(refused, "connect-src");
  await page.close();
});
