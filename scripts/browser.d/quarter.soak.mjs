// A quarter of a charity's books in a browser: 150 entries, the end of its year, and the next treasurer, who was no party before. hledger
// and beancount compute the balances again.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { allAccounts, answerAll, openWaiting, choose, fill, press, tab, upload, write } from "./bookkeeping.mjs";
import { login, open, visitor } from "./browser.mjs";
import { expectOutages } from "./failures.mjs";
import { Node, found, until, user } from "./nodes.mjs";

expectOutages(); // a node restarts when it enters a new network

const passphrase = "a well for every village";
const donors = ["Ben Okafor", "Amina Haddad", "Jonas Weber", "Grace Lim", "Omar Said"];
const shops = [["Hill Street Shop", "bedding"], ["North Pharmacy", "medicine"], ["Post office", "postage"]];
let network, next, browser;
const people = new Map();

before(async () => {
  network = await found("Relief 2026", { open: ["Treasurer", "Board", "Auditors"] });
  for (const node of network.nodes) people.set(node, await user(node, "tina", "admin", "treasurer", "officer"));
  next = await new Node(network.home, "Nadia", "next").start();
  people.set(next, await user(next, "tina", "admin", "treasurer", "officer"));
  browser = await open();
});
after(async () => {
  await browser?.close();
  await next?.stop();
  await network?.end();
});

const cents = (n) => (n / 100).toFixed(2);

test("a quarter, the end of the year, and the next treasurer", async () => {
  const [treasurer, board, auditors] = network.nodes;
  const pages = new Map();
  for (const node of [treasurer, board, auditors, next]) {
    const page = await visitor(browser);
    pages.set(node, page);
    await login(page, node, people.get(node));
  }
  const page = pages.get(treasurer);
  await page.goto(new URL("unlock", treasurer.ready.web).href);
  await page.locator("#passphrase").fill(passphrase);
  await page.locator("#again").fill(passphrase);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Home" }).waitFor();
  await choose(page, "Books");
  await choose(page, "Start a book");
  await fill(page, { "Name of the book": "Relief fund", Currency: "USD" });
  for (const name of ["Board", "Auditors"]) await page.getByRole("checkbox", { name }).check();
  await press(page, "Start the book");
  await tab(page, "Funds and accounts");
  await choose(page, "Add a fund");
  await write(page, { Name: "Wells" });
  await tab(page, "Register");
  await allAccounts(page);
  const book = page.url();

  // 40 lines of the bank in each month, and ten entries by hand.
  const held = { General: 0, Wells: 0 };
  let entries = 0;
  for (const month of ["2026-09", "2026-10", "2026-11"]) {
    const lines = [];
    for (let i = 0; i < 40; i++) {
      const day = `${month}-${String(1 + (i * 7) % 28).padStart(2, "0")}`;
      const units = i % 4 === 3 ? -(1050 + 75 * i) : 2000 + 125 * i + entries;
      const [who, what] = units < 0 ? shops[i % 3] : [donors[i % 5], "gift"];
      held.General += units;
      lines.push(`${day},${who},${what} ${month} ${i},${cents(units)}`);
    }
    await page.goto(book);
    await upload(page, "Bank", `date,payee,description,amount\n${lines.join("\n")}\n`);
    await openWaiting(page);
    await answerAll(page);
    for (let i = 0; i < 10; i++) {
      await page.goto(book);
      const gift = i % 3 !== 2;
      const units = 3000 + 111 * i;
      held.Wells += gift ? units : -Math.floor(units / 2);
      await choose(page, "New entry");
      await choose(page, gift ? "Donation" : "Payment");
      await write(page, { Amount: cents(gift ? units : Math.floor(units / 2)), Fund: "Wells", Date: `${month}-${String(10 + i)}`, Description: gift ? "wells in the north" : "pump parts" });
    }
    entries += 50;
  }
  const all = cents(held.General + held.Wells);
  const shown = Number(all).toLocaleString("en-GB", { minimumFractionDigits: 2 });
  await page.goto(book);
  await page.locator(".figures").getByText(`${shown} USD`).waitFor();

  // The year ends: the books are closed, donors get their statements, and other programs agree.
  await tab(page, "Funds and accounts");
  await choose(page, "Close a period");
  await write(page, { "Last day of the period": "2026-11-30" }, "Close the period");
  const journal = async (as) => {
    const file = path.join(network.home, `book.${as || "journal"}`);
    await writeFile(file, await (await page.context().request.get(`${book}/journal?as=${as}`)).text());
    return file;
  };
  const hledger = execFileSync("hledger", ["-f", await journal(""), "bal", "-N", "--flat", "-E", "-O", "csv", "--layout", "bare", "type:a"], { encoding: "utf8", env: { ...process.env, LANG: "C.UTF-8" } });
  const beans = execFileSync("bean-query", ["-f", "csv", await journal("beancount"), "SELECT sum(number) WHERE account ~ '^Assets'"], { encoding: "utf8" });
  console.log(`${entries} entries; the page says ${all}, hledger\n${hledger}beancount\n${beans}`);
  const sum = hledger.trim().split("\n").slice(1).reduce((sum, row) => sum + Math.round(100 * Number(row.split(",").at(-1).replaceAll('"', ""))), 0);
  assert.equal(cents(sum), all);
  assert.equal(Number(beans.trim().split("\n").at(-1)).toFixed(2), all);

  // The treasurer leaves. The board founds the next network with Nadia, and the auditors.
  const theirs = pages.get(board);
  await theirs.goto(new URL("setup?next", board.ready.web).href);
  const plan = theirs.locator("section", { hasText: "Invite your partners" });
  await plan.getByLabel("Name for your shared record").fill("Relief 2027");
  await plan.getByLabel("Name of your organisation").fill("Board");
  await plan.getByLabel("Partner organisations").fill("Auditors\nNadia");
  await press(theirs, "Create the invitations");
  for (const guest of [auditors, next]) {
    const page = pages.get(guest);
    await choose(theirs, `Invitation for ${guest.name}`);
    const invitation = await theirs.getByLabel("The invitation").inputValue();
    await theirs.locator("a.back").click();
    await page.goto(new URL(guest === next ? "setup" : "setup?next", guest.ready.web).href);
    if (guest === next) await page.getByRole("link", { name: "Join by invitation" }).click();
    await page.getByLabel("Paste the invitation here").fill(invitation);
    await press(page, "Read the invitation");
    await press(page, "Accept the invitation");
    await press(page, "The words are the same");
    await theirs.getByText(`Call ${guest.name}`).waitFor();
    await press(theirs, "The words are the same");
    await theirs.getByText(`Call ${guest.name}`).waitFor({ state: "detached" });
  }
  await press(theirs, "Finish setting up");
  await press(theirs, "Finish setting up");

  // Nadia goes on with the book, and knows the donors.
  const hers = pages.get(next);
  await until("the earlier records are there", async () => {
    await hers.goto(new URL("earlier", next.ready.web).href);
    return hers.getByRole("link", { name: "Relief fund" }).isVisible();
  });
  await press(hers, "Continue this book");
  await press(hers, "Continue this book");
  await hers.locator(".figures").getByText(`${shown} USD`).waitFor();
  const new_book = hers.url();
  await page.goto(new URL("voters/copy", treasurer.ready.web).href);
  if (await page.getByLabel("Passphrase for private details").isVisible()) {
    await page.getByLabel("Passphrase for private details").fill(passphrase);
    await press(page, "Unlock and continue");
  }
  const secret = await page.locator("#secret").innerText();
  const [copy] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Download the copy" }).click()]);
  await hers.goto(new URL("earlier", next.ready.web).href);
  await hers.getByLabel("The file they sent").setInputFiles(await copy.path());
  await hers.getByLabel("Its passphrase").fill(secret);
  await press(hers, "Bring them across");
  await hers.getByText("were brought across").waitFor();
  for (const node of [board, auditors]) {
    const page = pages.get(node);
    await until(`${node.name} is asked to compare`, async () => {
      await page.goto(node.ready.web);
      return page.getByRole("link", { name: "Check the opening balances" }).isVisible();
    });
    await choose(page, "Check the opening balances");
    await press(page, "Confirm the opening balances");
  }
  await until("both have confirmed it", async () => {
    await hers.goto(`${new_book}/opening`);
    return /Confirmed by .*(Board.*Auditors|Auditors.*Board)/.test(await hers.locator("main").innerText());
  });
});
