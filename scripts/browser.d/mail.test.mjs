// An officer emails 120 members through a real SMTP server, and they vote over HTTPS from the links that they received.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { get } from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { startCA } from "./ca.mjs";
import { found, until, user } from "./nodes.mjs";
import { fillMailbox, startSMTP } from "./smtp.mjs";
import { vote } from "./voting.mjs";

const members = 120;
const languages = ["en", "ar", "de", "es", "fr", "tr", "ur"];
const passphrase = "a link for every member";
const inbox = []; // the messages that the server accepted
let dir, smtp, ca, network, node, browser, officer, ballot;

const addressOf = (n) => `member${n}@example.org`;
const messagesTo = (address) => inbox.filter((message) => message.to === address);
const linkIn = (message) => message.text.match(/^https:\S+$/m)[0];
const press = (name) => officer.getByRole("button", { name, exact: true }).click();

/** delivered waits until the server has a number of messages that match a pattern, and the node knows it. */
async function delivered(pattern, count) {
  await until(`${count} messages`, () => inbox.filter((message) => pattern.test(message.text)).length >= count);
  await until("the queue is empty", async () => (await node.json("mail", "status")).queued === 0);
  await officer.reload();
}

before(async () => {
  dir = await mkdtemp(path.join(tmpdir(), "pyvnode-mail-"));
  smtp = await startSMTP(dir, inbox);
  ca = await startCA();
  network = await found("Allotments", ["Allotment Society"], "--mail-ca", smtp.ca, ...ca.flags);
  [node] = network.nodes;
  await node.run(["address", ca.url]);
  ballot = (await node.json("election", "define", "--recorded", "--title", "New chair", "--option", "Ada", "--option", "Ben", "--voters", "card")).ballot.ballot;
  const rows = Array.from({ length: members }, (_, n) => `Member ${n},${n === 0 ? "farid@typo.example" : addressOf(n)},${languages[n % languages.length]}`);
  const list = path.join(dir, "members.csv");
  await writeFile(list, `name,email,language\n${rows.join("\n")}\n`);
  await node.run(["vault", "init", "--passphrase-file", "-"], passphrase);
  await node.run(["election", "roll", list, "--ballot", ballot, "--passphrase-file", "-", "--cards", path.join(node.data, "cards", ballot)], passphrase);
  browser = await open();
  officer = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await login(officer, node, await user(node, "olga", "admin", "officer"));
});

after(async () => {
  await browser?.close();
  await network?.end();
  await ca?.stop();
  smtp?.stop();
  await rm(dir, { recursive: true });
});

test("the officer sets up the mailbox and emails the cards", async () => {
  await officer.goto(`${node.ready.web}/elections/${ballot}`);
  await officer.getByRole("link", { name: "Email the cards" }).click();
  await officer.getByLabel("Passphrase").fill(passphrase);
  await officer.keyboard.press("Enter");
  await officer.getByRole("link", { name: "Set up email" }).click();
  await fillMailbox(officer, smtp);
  await officer.getByText("More options").click();
  await officer.getByLabel("Emails a minute").fill("60000");
  await looked(officer, "mailbox");
  await press("Save and send a test");
  await press(`Send ${members} emails`);
  assert.equal(messagesTo(smtp.user).length, 1);
  await delivered(/#/, members - 1);
  await officer.getByRole("link", { name: "See who" }).click();
  await officer.getByText("This address does not exist.").waitFor();
  await officer.getByText("Preview the email").click();
  await officer.getByText("Fix address").click();
  await looked(officer, "mailing");
  await officer.getByLabel("Email address: Member 0").fill(addressOf(0));
  await press("Send to this address");
  await delivered(/#/, members);
  assert.equal(new Set(inbox.slice(1).map(linkIn)).size, members);
});

test("a card that is sent again has the same link", async () => {
  await officer.getByRole("link", { name: /^All/ }).click();
  await officer.getByPlaceholder("Name or email address").fill(addressOf(7));
  await press("Search");
  await press("Resend: Member 7");
  await delivered(/#/, members + 1);
  const [first, second] = messagesTo(addressOf(7));
  assert.equal(linkIn(second), linkIn(first));
});

test("a new address gets a new card, and the old one a notice", async () => {
  await officer.getByPlaceholder("Name or email address").fill(addressOf(21));
  await press("Search");
  await officer.getByText("Fix address").click();
  await officer.getByLabel("Email address: Member 21").fill("moved@example.org");
  await press("Send to this address");
  await looked(officer, "mailing-replace");
  await officer.getByText("applies only to this ballot").waitFor();
  await press("Replace the card and email it");
  await delivered(/has cancelled/, 1);
  assert.notEqual(linkIn(messagesTo("moved@example.org")[0]), linkIn(messagesTo(addressOf(21))[0]));
});

test("the messages load nothing, and fit a phone", async () => {
  const reader = await visitor(browser, { offline: true });
  reader.on("request", (request) => assert.fail(`the message loads ${request.url()}`));
  for (const [n, name] of [[7, "email"], [1, "email-ar"]]) {
    const [message] = messagesTo(addressOf(n));
    await reader.setContent(message.html);
    assert.equal(await reader.getByRole("link").getAttribute("href"), linkIn(message));
    await looked(reader, name);
  }
  await reader.leave();
});

test("a scanner changes nothing, and members vote over HTTPS", async () => {
  await node.run(["election", "open", ballot]);
  const link = (n) => linkIn(messagesTo(addressOf(n)).at(-1));
  const { entries } = await node.json("status");
  const scanned = await new Promise((resolve, reject) => {
    const { port, pathname, host, hostname } = new URL(link(0));
    get({ host: "127.0.0.1", port, path: pathname, servername: hostname, headers: { host }, ca: readFileSync(ca.roots) }, resolve).on("error", reject);
  });
  assert.equal(scanned.resume().statusCode, 200); // with a certificate from the authority
  const phone = await visitor(browser, { ignoreHTTPSErrors: true, viewport: { width: 375, height: 720 } });
  await phone.goto(link(0)); // some scanners run the page's scripts
  await phone.locator("[data-question]").first().waitFor();
  assert.equal((await node.json("status")).entries, entries);

  // Members 0 to 7 cover every language, the corrected address and the card that was sent again.
  for (let n = 0; n < 8; n++) {
    await phone.goto("about:blank");
    await vote(phone, link(n), n < 5 ? "Ada" : "Ben");
    assert.equal(await phone.locator("html").getAttribute("lang"), languages[n % languages.length]);
  }
  await phone.leave();
});

test("the others are reminded, and everybody gets the result", async () => {
  inbox.length = 0;
  await officer.goto(`${node.ready.web}/elections/${ballot}`);
  await officer.getByRole("link", { name: "Email a reminder" }).click();
  await press(`Send ${members - 8} emails`);
  await delivered(/#/, members - 8);
  assert.deepEqual(messagesTo(addressOf(7)), []);
  const phone = await visitor(browser, { ignoreHTTPSErrors: true });
  await vote(phone, linkIn(messagesTo(addressOf(14))[0]), "Ada");

  inbox.length = 0;
  await node.run(["election", "closing", ballot]);
  await until("it is closed", () => node.run(["election", "close", ballot]));
  await officer.goto(`${node.ready.web}/elections/${ballot}`);
  await officer.getByRole("link", { name: "Email the result" }).click();
  await press(`Send ${members} emails`);
  await delivered(/results/, members);
  const [result] = messagesTo(addressOf(0));
  assert.match(result.text, /Ada is elected\.\n- Ada: 6\n- Ben: 3[^]*Turnout: 9 of 120\./);
  assert.equal((await phone.goto(linkIn(result))).status(), 200);
  await phone.goto("about:blank");
  await phone.setContent(messagesTo(addressOf(1))[0].html);
  await looked(phone, "email-result-ar");
  await phone.leave();

  const [question] = (await node.json("election", "tally", ballot)).document.questions;
  assert.equal(question.roll.valid.number, 9); // nobody is late, replaced or contested
  const log = await readFile(node.log, "utf8");
  assert.ok(!log.includes(smtp.password) && !log.includes("@example.org"));
  await officer.leave();
});
