// A club for members only adds a forgotten member to an open vote, and emails results whose links open with one tap.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { asMember, login, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";
import { fillMailbox, startSMTP } from "./smtp.mjs";
import { vote } from "./voting.mjs";

const passphrase = "one tap for every member";
const inbox = []; // the messages that the server accepted
let dir, smtp, network, node, browser, officer, phone, ballot, link;

const press = (name) => officer.getByRole("button", { name, exact: true }).click();
const follow = (name) => officer.getByRole("link", { name, exact: true }).click();
const tasksOf = (id) => officer.goto(`${node.ready.web}/elections/${id}`);
const withVault = (...args) => node.run([...args, "--passphrase-file", "-"], passphrase);
const linkIn = (message) => message.text.match(/^http\S+$/m)[0];

/** received empties the inbox once it has a number of messages, and returns them. */
async function received(count) {
  await until(`${count} messages`, async () => inbox.length >= count && (await node.json("mail", "status")).queued === 0);
  return inbox.splice(0);
}

async function importMembers(...names) {
  const list = path.join(dir, "members.csv");
  await writeFile(list, `name,email\n${names.map((name) => `${name},${name.toLowerCase()}@example.org\n`).join("")}`);
  await withVault("members", "import", list);
}

before(async () => {
  dir = await mkdtemp(path.join(tmpdir(), "pyvnode-result-"));
  smtp = await startSMTP(dir, inbox);
  network = await found("Choir", ["Choir"], "--mail-ca", smtp.ca, "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0");
  [node] = network.nodes;
  await withVault("vault", "init");
  await importMembers("Hana");

  browser = await open();
  phone = await visitor(browser, { viewport: { width: 375, height: 720 } });
  officer = await visitor(browser);
  await login(officer, node, await user(node, "olga", "admin", "officer"));
  await officer.goto(`${node.ready.web}/unlock?next=/mail`);
  await officer.getByLabel("Passphrase").fill(passphrase);
  await officer.keyboard.press("Enter");
  await fillMailbox(officer, smtp);
  await officer.getByText("More options").click();
  await officer.getByLabel("Emails a minute").fill("60000");
  await press("Save and send a test");
  await received(1);
});

after(async () => {
  await browser?.close();
  await network?.end();
  smtp?.stop();
  await rm(dir, { recursive: true });
});

/** addAndEmail puts the one new member of the list on the roll, and emails their card. */
async function addAndEmail() {
  await officer.goto(`${node.ready.web}/elections/${ballot}/add`);
  await officer.getByRole("button", { name: /^Add this member ./ }).click();
  const [message] = await received(1);
  return linkIn(message);
}

test("a new vote takes a forgotten member, but does not open empty", async () => {
  expectFailures(/GET \/elections\/\w+\/do\/open$/);
  await officer.goto(`${node.ready.web}/votes/new`);
  await officer.getByLabel("Title", { exact: true }).fill("New conductor");
  await officer.getByLabel("Candidate 1", { exact: true }).fill("Ada");
  await officer.getByLabel("Candidate 2", { exact: true }).fill("Ben");
  await press("Save and continue");
  await officer.locator("summary", { hasText: "Publish without opening" }).click();
  await press("Publish");
  await officer.waitForURL(/\/elections\//);
  [ballot] = officer.url().match(/[0-9a-f]{64}/);

  await officer.goto(`${node.ready.web}/elections/${ballot}/do/open`);
  await officer.getByText("Nobody is registered").waitFor();

  const first = await addAndEmail();
  await node.run(["election", "open", ballot]);
  await importMembers("Hana", "Omar");
  const late = await addAndEmail();
  for (const [card, choice] of [[first, "Ada"], [late, "Ben"]]) {
    const member = await visitor(browser);
    await vote(member, card, choice);
    await member.leave();
  }

  await node.run(["election", "closing", ballot]);
  await node.run(["election", "close", ballot]);
  await until("it is counted", async () => {
    await node.run(["election", "trustee", "count", ballot]).catch(() => {}); // so few votes need approval, once
    return (await node.json("election", "tally", ballot)).outcome;
  });
});

test("the tasks do not offer to email a tie, and remember who was told of it", async () => {
  await tasksOf(ballot);
  await officer.getByText("Settle the tie").waitFor();
  assert.equal(await officer.getByRole("link", { name: "Email the result" }).count(), 0);
  await looked(officer, "tasks-tie");

  await officer.goto(`${node.ready.web}/elections/${ballot}/mail?kind=result`);
  await officer.getByText("A tie is not settled yet").waitFor();
  await press("Send 2 emails");
  await received(2);

  await node.run(["election", "decide", ballot, "ada", "--by", "lot"]);
  await tasksOf(ballot);
  await officer.getByText("2 members were told that it was a tie.").waitFor();
  await looked(officer, "tasks-told-tie");
  await follow("Email the result");
  await officer.locator("summary", { hasText: "Email everyone again" }).click();
  await officer.locator("button[name=again]").click();
  link = linkIn((await received(2))[0]);
  await tasksOf(ballot);
  assert.equal(await officer.getByText("told that it was a tie").count(), 0);
});

test("the link opens the totals and caveats, and nothing else", async () => {
  expectFailures(/^403 GET \/\w+\/elections\/\w+$/);
  const secret = new URL(link).hash.slice(1);
  phone.on("request", (request) => assert.ok(!request.url().split("#")[0].includes(secret), request.url()));
  await phone.goto(link);
  await phone.getByText("Ada is elected").waitFor();
  await phone.getByText("One member was added after voting opened.").waitFor();
  await looked(phone, "result-link");
  assert.deepEqual(await phone.context().cookies(), []);

  await phone.locator(".languages summary").click();
  await phone.locator("a[hreflang=ar]").click();
  await phone.locator("html[lang=ar] .outcome").first().waitFor();
  await looked(phone, "result-link-ar");

  await phone.goto(link);
  await phone.locator(".outcome").first().waitFor();
  await phone.getByRole("link", { name: "Check the details with your voting card" }).click();
  await phone.getByRole("heading", { name: "For members" }).waitFor();
});

test("a meeting's results are emailed in the same way", async () => {
  const meeting = (await node.json("meeting", "define", "--title", "AGM", "--allow-tellers")).ballot.ballot;
  await withVault("election", "roll", "--members", "--ballot", meeting, "--cards", path.join(dir, "cards"));
  await node.run(["meeting", "add", meeting, "--recorded", "--title", "Buy a piano", "--motion"]);
  await node.run(["meeting", "start", meeting]);
  await withVault("meeting", "check-in", meeting, "Hana", "Omar", "--names");
  await node.run(["meeting", "open", meeting, "--by", "hands"]);
  await node.run(["meeting", "close", meeting, "--count", "yes=2,no=0"]);
  await node.run(["meeting", "end", meeting]);

  await tasksOf(meeting);
  await looked(officer, "meeting-tasks-email");
  await follow("Email the result");
  await officer.getByText("the minutes are not signed yet").waitFor();
  await press("Send 2 emails");
  const [message] = await received(2);
  assert.match(message.text, /“AGM” has ended[^]*1\. Buy a piano\n.*carried/);
  await assert.rejects(node.run(["election", "certificate", meeting])); // sending has not signed the minutes

  await phone.goto(linkIn(message));
  await phone.getByRole("heading", { name: "Buy a piano" }).waitFor();
  await looked(phone, "result-link-meeting");
});

test("a link without its whole secret is called incomplete", async () => {
  expectFailures(/^403 POST \/\w+\/results\/\w+$/);
  for (const cut of [link.split("#")[0], link.slice(0, -1)]) {
    await phone.goto("about:blank");
    await phone.goto(cut);
    await phone.getByText("This link is incomplete.").waitFor();
  }
  await looked(phone, "result-link-incomplete");
});

test("a link whose # was encoded says how to fix it", async () => {
  expectFailures(/^404 GET /);
  await phone.goto(link.replace(/#.*/, "%23abc")); // no request may carry the real secret
  await phone.getByText("replace %23 by #").waitFor();
  await looked(phone, "result-link-altered");
});

test("making the member link ends the result link", async () => {
  expectFailures(/^403 POST \/\w+\/results\/\w+$/);
  const member = await visitor(browser);
  await asMember(member, node);
  await member.goto(link);
  await member.getByRole("link", { name: "Minutes" }).waitFor(); // the full result
  await member.leave();

  await phone.goto("about:blank");
  await phone.goto(link);
  await phone.getByText("This link no longer works.").waitFor();
  await looked(phone, "result-link-ended");
});
