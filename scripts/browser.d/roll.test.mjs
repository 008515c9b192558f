// A club for members only adds one member, moves proxies, and emails a result that has an objection.
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { login, looked, meter, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";
import { startSMTP } from "./smtp.mjs";
import { choose, send } from "./voting.mjs";

const passphrase = "a seat for every member";
const objection = "My lodger Quentin took my card";
const inbox = []; // the messages that the server accepted
let dir, smtp, network, node, browser, officer, used;

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const follow = (name) => officer.getByRole("link", { name, exact: true }).click();
const withVault = (...args) => node.run([...args, "--passphrase-file", "-"], passphrase);
const linkIn = (message) => message.text.match(/^http\S+$/m)[0];

/** received empties the inbox once it has a number of messages, and returns them by the names in their addresses. */
async function received(count) {
  await until(`${count} messages`, async () => inbox.length >= count && (await node.json("mail", "status")).queued === 0);
  return Object.fromEntries(inbox.splice(0).map((message) => [message.to.split("@")[0], message]));
}

/** enrol puts the whole member list on a ballot's roll. */
async function enrol(ballot, count) {
  await officer.goto(`${node.ready.web}/elections/${ballot}/list`);
  await press(officer, `Add ${count} members`);
  await until("the members are added", async () => (await node.json("election", "status", ballot)).held.registered.number === count);
}

async function phoneWith(t, message) {
  const phone = await visitor(browser, { viewport: { width: 375, height: 720 } });
  t.after(phone.leave);
  await phone.goto(linkIn(message));
  return phone;
}

before(async () => {
  dir = await mkdtemp(path.join(tmpdir(), "pyvnode-roll-"));
  smtp = await startSMTP(dir, inbox);
  network = await found("Choir", ["Choir"], "--mail-ca", smtp.ca, "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0");
  [node] = network.nodes;

  const list = path.join(dir, "members.csv");
  await writeFile(list, `name,email\n${["Ana", "Ben", "Cy", "Dee"].map((name) => `${name},${name.toLowerCase()}@example.org\n`).join("")}`);
  await withVault("vault", "init");
  await withVault("members", "import", list);
  const server = ["--host", "127.0.0.1", "--port", String(smtp.port), "--user", smtp.user, "--per-minute", "60000"];
  await node.run(["mail", "setup", "--from", smtp.user, ...server, "--password-file", "-"], smtp.password);

  browser = await open();
  officer = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  used = await meter(officer);
  await login(officer, node, await user(node, "olga", "officer"));
  await officer.goto(`${node.ready.web}/unlock?next=/votes`);
  await officer.getByLabel("Passphrase").fill(passphrase);
  await officer.keyboard.press("Enter");
  await officer.waitForURL(`${node.ready.web}/votes`);
});

after(async () => {
  await browser?.close();
  await network?.end();
  smtp?.stop();
  await rm(dir, { recursive: true });
});

test("both holders' phones learn that a proxy has moved", async (t) => {
  expectFailures(/^403 \w+ \/api\/v1\/(cards|passes|meetings)/);
  const { ballot } = (await node.json("meeting", "define", "--title", "Winter meeting", "--proxies", "2")).ballot;
  await enrol(ballot, 4);
  await withVault("mail", "send", "card", ballot);
  const cards = await received(4);

  const appoint = async (voter, holder) => {
    await officer.goto(`${node.ready.web}/elections/${ballot}/attendance`);
    await officer.getByLabel("Member who is away").fill(voter);
    await officer.getByLabel("Member who votes for them").fill(holder);
    await press(officer, "Appoint this proxy");
    await looked(officer, "proxy-step");
    await press(officer, "Appoint and email the card");
    return received(2);
  };
  await appoint("Cy", "Ana");
  await appoint("Dee", "Ana");
  await node.run(["meeting", "start", ballot]);

  const [ana, ben] = [await phoneWith(t, cards.ana), await phoneWith(t, cards.ben)];
  for (const phone of [ana, ben]) {
    await press(phone, "Yes, it is mine");
    await press(phone, "I am here");
    await phone.getByRole("heading", { name: "You are checked in" }).waitFor();
  }
  const missing = (phone) => phone.locator("[data-cards]").getByText("You hold a proxy whose card is not on this phone");
  assert.match(await missing(ana).innerText(), /×2/);
  assert.equal(await ana.getByRole("button", { name: "Type its code instead" }).count(), 1);
  await looked(ana, "hall-two-missing");

  const emails = await appoint("Dee", "Ben");
  assert.match(emails.ana.text, /Another proxy now votes for Dee/);
  await looked(officer, "voter-with-proxy");
  await missing(ben).waitFor();
  await until("Ana holds one proxy", async () => !(await missing(ana).innerText()).includes("×2"));

  // A member who takes back their vote during an item is absent until they check in.
  await node.run(["meeting", "add", ballot, "--recorded", "--title", "New robes", "--motion"]);
  await node.run(["meeting", "open", ballot]);
  const voter = (await withVault("election", "voters", ballot, "--format", "json")).split("\n").find((line) => line.includes('"name":"Cy"'));
  const card = path.join(dir, "cy.html");
  await withVault("election", "proxy", ballot, JSON.parse(voter).nuuid, "--in-person", "--output", card);
  const [code] = (await readFile(card, "utf8")).replace(/<[^>]*>|[\s-]/g, "").match(/[0-9A-Z]{20}/);

  const cy = await visitor(browser, { viewport: { width: 375, height: 720 } });
  t.after(cy.leave);
  await cy.goto(`${node.ready.web_cast}/en#${code}`);
  await press(cy, "Yes, it is mine");
  await choose(cy, "Yes");
  await send(cy);
  await looked(cy, "receipt-while-absent");
  await press(cy, "I am here");
  await cy.getByRole("button", { name: "I am here" }).waitFor({ state: "hidden" });
  await until("Cy is present", async () => /^present +4\b/m.test(await node.run(["meeting", "status", ballot])));
});

test("a forgotten member votes, objects, and fetches the certificate that the email lacks", async (t) => {
  expectFailures(/^403 \w+ \/api\/v1\/(cards|passes)/, /^404 GET .*%23/);
  await node.run(["election", "define", "--recorded", "--title", "Roof", "--option", "Yes", "--option", "No", "--voters", "card", "--proxies", "1", "--late"]);
  const { ballot } = await node.json("election", "status", "Roof");
  const page = `${node.ready.web}/elections/${ballot}`;
  await enrol(ballot, 4);
  const cy = (await withVault("election", "voters", ballot, "--format", "json")).split("\n").find((line) => line.includes('"Cy"'));
  await node.run(["election", "withdraw", ballot, JSON.parse(cy).nuuid]);
  await officer.goto(`${page}/list`);
  await officer.getByText("1 person was removed from this vote").waitFor();
  await looked(officer, "list-removed");

  await officer.goto(page);
  const earlier = used.clicks;
  await follow("Who can vote");
  await follow("Add a member");
  await officer.getByLabel("Name", { exact: true }).fill("Eli");
  await officer.getByLabel("Email address").fill("eli@example.org");
  await looked(officer, "add-member");
  await press(officer, "Add this member");
  await officer.getByText("The card is on its way to the member.").waitFor();
  assert.equal(used.clicks - earlier, 3);
  await looked(officer, "member-added");
  const { eli } = await received(1);

  await follow("Who can vote");
  await follow("Dee");
  await officer.getByLabel("Appoint a proxy").fill("Eli");
  await press(officer, "Appoint this proxy");
  await press(officer, "Appoint and email the card");
  await received(1);
  await node.run(["election", "open", ballot]);

  const phone = await phoneWith(t, eli);
  await choose(phone, "Yes");
  await send(phone);
  await phone.locator("[data-more-cards]").getByText("You have another card to vote with.").waitFor();
  await looked(phone, "vote-with-unused-proxy");

  const [code] = eli.text.match(/\b\w{5}(-\w{5})+\b/);
  await node.run(["vote", "-", "--ballot", ballot, "--node", node.ready.listen[0], `--challenge=${objection}`, "--yes"], code);
  await node.run(["election", "closing", ballot, "--yes"]);
  await until("it is closed", () => node.json("election", "close", ballot).catch(() => node.json("election", "tally", ballot)));
  assert.match(await until("the result is emailed", () => withVault("mail", "send", "result", ballot, "--yes")), /no certificate, because it quotes/);
  const results = await received(4);
  assert.match(results.ana.text, /1 voter has objected[^]*The certificate is not attached/);
  assert.doesNotMatch(JSON.stringify(results), /certificate\.json|Quentin/);

  const stranger = await visitor(browser, { viewport: { width: 375, height: 720 } });
  t.after(stranger.leave);
  await stranger.goto(`${linkIn(results.ana)}.`);
  await stranger.getByText("1 voter has objected").waitFor();
  await stranger.goto(linkIn(eli).replace("#", "%23"));
  await stranger.getByText("type the code from your email").waitFor();
  await looked(stranger, "altered-link");

  await phone.goto("about:blank");
  await phone.goto(linkIn(eli));
  await phone.getByRole("heading", { name: "Your vote was counted" }).waitFor();
  await phone.goto(linkIn(results.eli));
  const address = await phone.locator('a[href$="certificate.json"]').first().evaluate((link) => link.href);
  assert.match(await phone.evaluate(async (from) => (await fetch(from)).text(), address), new RegExp(objection));
});
