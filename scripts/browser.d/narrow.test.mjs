// Every page on a telephone, with texts as long as people write them: nothing is wider than the screen.
import assert from "node:assert/strict";
import { readdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { asMember, firstUser, login, open, plain, reauthenticate, visitor, welcome } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Node, found, until, user } from "./nodes.mjs";

expectOutages(); // a node restarts when it enters a new network

const telephone = { viewport: { width: 375, height: 720 } };
const long = "Donaudampfschifffahrtsgesellschaftskapitänswitwenrentenauszahlungsstelle"; // one word, and a real one
const passphrase = "a boat for every member";
const seen = new Set(); // names of pages
let network, node, fresh, browser, ballots, meeting, book;

before(async () => {
  network = await found(long, [`${long} 2`], "--legacy-listen", "127.0.0.1:0", "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0", "--view-after", "1", "--web-hosts", plain);
  [node] = network.nodes;
  const secret = path.join(network.home, "passphrase.txt");
  await writeFile(secret, `${passphrase}\n`);
  await node.run(["vault", "init", "--passphrase-file", secret]);
  const members = path.join(network.home, "members.csv");
  await writeFile(members, `Name;Number;Desk\n${long};M-1;${node.name}\nCarla;M-2;card\n`);
  ballots = [];
  for (const phase of ["defined", "open", "closed"]) { // each has other pages
    const draft = path.join(network.home, "draft.json");
    const questions = [{ text: `${long}?`, options: [long, "No"] }];
    await writeFile(draft, JSON.stringify({ title: `${long} ${phase}`, contact: `${long}@example.org`, questions, desks: ["this"], voters: "both" }));
    const { ballot } = (await node.json("election", "define", "--recorded", draft)).ballot;
    ballots.push(ballot);
    await node.run(["election", "serve", ballot]);
    await node.run(["election", "roll", members, "--ballot", ballot, "--passphrase-file", secret, "--cards", path.join(network.home, phase)]);
    if (phase !== "defined") await node.run(["election", "open", ballot]);
    if (phase === "closed") {
      await node.run(["election", "closing", ballot]);
      await until("it is closed", () => node.run(["election", "close", ballot]));
    }
  }
  const plan = path.join(network.home, "meeting.json");
  await writeFile(plan, JSON.stringify({ title: `${long} meeting`, meeting: { quorum: 2 } }));
  meeting = (await node.json("election", "define", plan)).ballot.ballot;
  await writeFile(members, `Name;Number\n${long};M-1\n`);
  await node.run(["election", "roll", members, "--ballot", meeting, "--passphrase-file", secret, "--cards", path.join(network.home, "meeting")]);
  await node.run(["election", "open", meeting]);
  const held = `${long} held`;
  await node.run(["meeting", "define", "--title", held]);
  await node.run(["election", "register", held, "--voter", "v1", "--commit", "0".repeat(64), "--new-card"]);
  for (const [step, ...more] of [["add", "--recorded", "--title", long, "--motion"], ["start"], ["check-in", "v1"], ["open"], ["close"], ["note", long], ["end"]]) {
    await node.run(["meeting", step, held, ...more]);
  }
  const keep = (...args) => node.json("book", ...args);
  book = (await keep("create", long)).book.book;
  for (const use of ["holding", "income", "spending"]) await keep("account", book, `${long} ${use}`, "--class", use, "--asset", "USD/2");
  await keep("fund", book, long);
  await keep("donate", book, "9,999,999,999.99", "--purpose", long, "--donor", long, "--named");
  await keep("pay", book, "1,234,567.89", "--purpose", long, "--recipient", long, "--named");
  await node.run(["put", "--kind", "note", `text=${long}`]);
  await node.run(["put", "--kind", "order", "--key", long, "--replaces", "none", "--json", JSON.stringify({ text: long })]);
  browser = await open();
});
after(async () => {
  await browser?.close();
  await fresh?.stop(); // or the test would never end
  await network?.end();
});

// fits fails if a page is wider than the screen, and says by what.
async function fits(page) {
  seen.add(await page.locator("main").getAttribute("data-page"));
  const wide = await page.evaluate(() => {
    const { scrollWidth, clientWidth } = document.documentElement;
    if (scrollWidth <= clientWidth) return [];
    const beyond = [...document.querySelectorAll("main *, header *")].filter((e) => e.getBoundingClientRect().right > clientWidth || e.getBoundingClientRect().left < 0);
    return beyond.map((e) => e.outerHTML.slice(0, 120)).slice(-3);
  });
  return wide.length ? [`${page.url()}: ${wide.join(" | ")}`] : [];
}

// follow opens a page, all that it links to at the same address, and so on. Pages that differ by what they are about it
// opens once, but those of ballots for each of them.
async function follow(page, from, ...also) {
  const wrong = [], known = new Set();
  for (const todo = [from, ...also]; todo.length > 0; ) {
    const url = new URL(todo.shift(), from);
    const sort = url.pathname.replace(/(?<!elections\/)([0-9a-f]{64}|[0-9a-f-]{36}|12D3\w+)/g, "") + [...url.searchParams.keys()];
    if (url.host !== new URL(from).host || known.has(sort)) continue;
    known.add(sort);
    const opened = await page.goto(url.href).then(() => true, (error) => assert.match(error.message, /Download is starting/));
    if (!opened || (await page.locator("main[data-page]").count()) === 0) continue;
    wrong.push(...(await fits(page)));
    todo.push(...(await page.locator("a[href]").evaluateAll((links) => links.map((link) => link.href))));
  }
  return wrong;
}

test("no page of the console is wider than a telephone", async () => {
  expectFailures( // refusals are pages too
    /^404 GET \/no-such-page$/,
    /^403 GET \/books$/,
    /^40[49] GET \/elections\/\w+\/do\//, // a step that the ballot's phase does not allow
    /^409 GET .*\/report\/budget$/, // the book has no budget
  );
  const page = await visitor(browser, telephone);
  const wrong = [];
  await page.goto(node.ready.web);
  wrong.push(...(await fits(page)));
  await page.goto(new URL("login/code", node.ready.web).href);
  wrong.push(...(await fits(page)));
  const anna = await user(node, "anna", "admin", "officer", "desk", "files");
  await login(page, node, anna);
  await page.goto(new URL("books", node.ready.web).href);
  wrong.push(...(await fits(page)));
  await page.getByRole("button", { name: "Give me the role treasurer" }).click();
  await page.getByRole("heading", { name: "Confirm that it is you" }).waitFor();
  wrong.push(...(await fits(page)));
  await reauthenticate(page, anna.code);
  await page.goto(new URL("unlock", node.ready.web).href);
  wrong.push(...(await fits(page)));
  await page.getByLabel("passphrase").fill(passphrase);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Home" }).waitFor();
  const steps = ["serve", "open", "closing", "close", "sign"].flatMap((step) => ballots.map((ballot) => `elections/${ballot}/do/${step}`));
  const report = { restored: new Date(), backup: new Date(), generation: 1, losses: [{ store: "trustees", message: "key shares are lost" }] };
  await writeFile(path.join(node.data, "restore-report.json"), JSON.stringify(report), { mode: 0o600 }); // as a restore leaves it
  wrong.push(...(await follow(page, node.ready.web, ...steps, "network/only-copy", "network/observers", "backup/report", "records/search", "records/keys?kind=order", `records/key?kind=order&key=${long}`, "find", "voters/recover", "administration/files?user=anna", "no-such-page")));
  await page.goto(new URL("administration", node.ready.web).href);
  await page.locator("summary", { hasText: "anna" }).click();
  wrong.push(...(await fits(page)));
  await page.getByRole("button", { name: "Make a code" }).click();
  await reauthenticate(page, anna.code);
  await page.getByText("It works once, until").waitFor();
  wrong.push(...(await fits(page)));
  await page.goto(new URL("administration", node.ready.web).href);
  await page.locator("summary", { hasText: "anna" }).click();
  await page.getByRole("button", { name: "Set up their phone" }).click();
  await page.getByRole("button", { name: "Replace two-step login" }).click();
  await reauthenticate(page, anna.code);
  await page.getByText("This is not shown again").waitFor();
  wrong.push(...(await fits(page)));
  assert.deepEqual(wrong, []);
  await page.leave();
});

test("no page of a node that is being set up is wider than a telephone", async () => {
  fresh = await new Node(network.home, long, "fresh").start();
  const page = await visitor(browser, telephone);
  const wrong = [];
  await welcome(page, fresh);
  await page.getByLabel("Your name").fill(long.slice(0, 64));
  wrong.push(...(await fits(page)));
  await firstUser(page, fresh, long.slice(0, 64), passphrase);
  wrong.push(...(await fits(page)));
  await page.getByRole("link", { name: "Keep books" }).click();
  await page.getByLabel("Us and other organisations").check();
  await page.getByLabel("Name of your organisation").fill(long);
  wrong.push(...(await fits(page)));
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByLabel("Partner organisations", { exact: true }).fill(`${long} 2`);
  wrong.push(...(await fits(page)));
  await page.getByRole("button", { name: "Create the invitations" }).click();
  await page.getByRole("link", { name: "Invitation for" }).click();
  const invitation = await page.getByLabel("The invitation").inputValue();
  wrong.push(...(await fits(page)));
  await page.getByRole("link", { name: long }).click();
  await page.getByText("has not answered yet").waitFor();
  wrong.push(...(await fits(page)));
  await page.getByRole("button", { name: "Start again" }).click();
  await page.getByText("This cannot be undone.").waitFor();
  await page.getByRole("button", { name: "Start again" }).click();
  await page.getByRole("link", { name: "Join by invitation" }).click();
  await page.getByLabel("Paste the invitation here").fill(invitation);
  await page.getByRole("button", { name: "Read the invitation" }).click();
  await page.getByRole("button", { name: "Accept" }).waitFor();
  wrong.push(...(await fits(page)));
  assert.deepEqual(wrong, []);
  await page.leave();
});

test("no page for everybody is wider than a telephone", async () => {
  const page = await visitor(browser, telephone);
  const wrong = [];
  await asMember(page, node);
  const device = `${node.ready.web_public}/en/check-device`; // the first page links to it only if a ballot is secret
  const projector = `${node.ready.web_cast}/en/meetings/${meeting}`;
  for (const site of [node.ready.web_public, node.ready.web_cast]) wrong.push(...(await follow(page, `${site}/en`, device, projector))); // which links to all languages
  assert.deepEqual(wrong, []);
  await page.leave();
});

test("a page that came by plain HTTP copies too", async () => {
  const page = await visitor(browser);
  await page.goto(`${node.ready.web_public}/en/check`.replace("127.0.0.1", plain));
  assert.equal(await page.evaluate(() => isSecureContext), false);
  const copy = page.getByRole("button", { name: "Copy" });
  await copy.click();
  await page.locator(".copied").waitFor();
  await page.evaluate(() => document.querySelector("main").append(document.createElement("textarea")));
  await page.locator("textarea").press("ControlOrMeta+v");
  assert.equal(await page.locator("textarea").inputValue(), await copy.getAttribute("data-copy"));
  await page.leave();
});

test("that was every page", async () => {
  const templates = (await readdir(path.dirname(process.env.PAGES), { recursive: true })).filter((file) => path.basename(path.dirname(file)) === "templates");
  const others = ["layout", "paper", "forms", "certificate", "keypart", "earlier", "opening", "unconfirmed"]; // the last five take several parties, or networks: public, sealed, setup and history.test.mjs have some
  others.push("private", "readers"); // private.test.mjs checks their width
  others.push("files"); // files.test.mjs checks its width
  others.push("waiting"); // inbox.test.mjs checks its width
  others.push("review"); // practice.test.mjs checks its width
  others.push("openjob"); // it is only a heading and a progress bar, which TestProgressOfOpeningAVote renders
  others.push("moved"); // restoredroll.test.mjs checks its width
  others.push("relogin"); // ties.test.mjs checks its width
  others.push("resultlink", "totals"); // resultlink.test.mjs checks their width
  const all = templates.map((file) => path.basename(file, ".html")).filter((name) => !others.includes(name) && !name.startsWith("parts"));
  assert.deepEqual(all.filter((name) => !seen.has(name)), []);
});
