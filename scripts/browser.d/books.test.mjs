// A year of a small charity, kept in a browser, with a board that approves large payments on its own node.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { after, before, test } from "node:test";
import { allAccounts, answerAll, choose, fill, openWaiting, press, tab, upload, waitingLine, write } from "./bookkeeping.mjs";
import { asMember, login, looked, open, picture, visitor } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { found, Node, until, user } from "./nodes.mjs";

expectOutages(); // a node is stopped while its pages are open

const passphrase = "a well for every village";
const names = ["Amina Haddad", "Ida Marsh", "Ben Okafor", "Selby Glazing", "Hartley Timber", "Fran Doyle"];
const motion = "Spend up to £800 on greenhouse glass";
let network, browser, treasurer, board, tina, page, book, receipt, invoice;

before(async () => {
  network = await found("Gardens", ["Garden Society", "Board"], "--web-public-listen", "127.0.0.1:0");
  [treasurer, board] = network.nodes;
  tina = await user(treasurer, "tina", "treasurer");
  browser = await open();
  page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  const paper = await visitor(browser, { viewport: { width: 300, height: 200 } });
  const scan = async (name, text) => {
    await paper.setContent(`<pre style="margin: 24px">${text}</pre>`);
    return { name, mimeType: "image/png", buffer: await paper.screenshot() };
  };
  receipt = await scan("receipt-2291.png", "HARTLEY TIMBER\nReceipt 2291\n\n12 larch boards     168.00\nDelivery             18.00\n\nPaid               £186.00");
  invoice = await scan("invoice-310.png", "SELBY GLAZING LTD\nInvoice 310\n\n24 toughened panes  660.00\nFitting             120.00\n\nTotal due          £780.00");
  await paper.leave();
  await login(page, treasurer, tina);
});
after(async () => {
  await browser?.close();
  await network?.end();
});

/** @type {(click: () => Promise<unknown>) => Promise<string>} */
async function download(click) {
  const [file] = await Promise.all([page.waitForEvent("download"), click()]);
  const saved = path.join(network.home, file.suggestedFilename());
  await file.saveAs(saved);
  return saved;
}

/** @type {(on: import("playwright-core").Page) => Promise<void>} */
const showsReceipt = (on) => until("the receipt is shown", () => on.getByRole("img", { name: "Picture of the receipt" }).evaluate((image) => image.naturalWidth === 300));

test("a book is started with one form", async () => {
  expectFailures(/^422 POST \/books\/new$/);
  await choose(page, "Books");
  await choose(page, "Start a book");
  await page.getByText("I have no statement file").click();
  await fill(page, { "Name of the book": "Society accounts", Currency: "pounds", "Money in the bank": "£2,000.00", "On this date": "2024-12-31", "Approved by": "Board", "Approval needed above": "500" });
  await page.getByRole("checkbox", { name: "Board" }).check();
  await press(page, "Start the book");
  await page.getByRole("alert").getByText("Enter a currency code").waitFor();
  await fill(page, { Currency: "GBP" });
  await looked(page, "book-new");
  await press(page, "Start the book");
  await page.locator(".figures").getByText("2,000.00 GBP").waitFor();
  book = page.url();
  await tab(page, "Funds and accounts");
  await choose(page, "Add a fund");
  await page.getByLabel("Restricted").check();
  await write(page, { Name: "Greenhouse", "Days within which money is paid out": "90" });
  await choose(page, "Add an account");
  await write(page, { Name: "Stripe", Type: "holding", Currency: "GBP" });
  await looked(page, "book-accounts");
});

test("donations and payments are entered, with names and a receipt", async () => {
  expectFailures(/^422 POST .*\/do\/pay$/);
  await choose(page, "New entry");
  await looked(page, "book-kinds");
  await choose(page, "Donation");
  await fill(page, { Amount: "900", Fund: "Greenhouse", "Paid into": "Bank", Donor: "Amina Haddad", Date: "2025-02-03" });
  await press(page, "Review");
  await page.locator("#passphrase").fill(passphrase);
  await page.locator("#again").fill(passphrase);
  await page.keyboard.press("Enter");
  await press(page, "Add to the book");
  await choose(page, "New entry");
  await choose(page, "Payment");
  await fill(page, { Amount: "186", Fund: "General", "Paid from": "Cash", "Paid to": "Hartley Timber", Date: "2025-02-19", Description: "Boards for raised beds" });
  await press(page, "Review");
  await page.locator("#amount-error").getByText("Cash has 0.00 GBP available").waitFor();
  await looked(page, "book-refused");
  await fill(page, { "Paid from": "Bank" });
  await press(page, "Review");
  await page.getByLabel("Receipt or invoice").setInputFiles(receipt);
  await looked(page, "book-review");
  await press(page, "Add to the book");
  await choose(page, "Hartley Timber");
  await showsReceipt(page);
  await page.getByText("Correct this entry").click();
  await looked(page, "book-entry");
});

test("the members carry a motion", async () => {
  const { ballot } = (await treasurer.json("election", "define", "--recorded", "--title", "Glass", "--question", motion, "--amount", "800 GBP", "--motion", "--desk", "this")).ballot;
  const steps = [["serve"], ["register", "--commit", "9f".repeat(32), "--desk", "this", "--voter", "v1"], ["open"], ["cast", "v1", "yes", "--wait", "confirmed"], ["closing"], ["close", "--wait", "confirmed"]];
  for (const [step, ...args] of steps) await treasurer.run(["election", step, ballot, ...args]);
});

test("the board sees the payee and the invoice, even after the treasurer has gone offline", async () => {
  expectFailures(/^422 POST .*\/do\/pay$/);
  await page.goto(`${book}/do/pay`);
  await fill(page, { Amount: "780", Fund: "Greenhouse", "Paid from": "Bank", "Paid to": "Selby Glazing", Description: "Greenhouse glass", "Authorised by": `Glass: ${motion}` });
  await press(page, "Review");
  await press(page, "Ask for approval");
  await page.getByLabel("Receipt or invoice").setInputFiles(invoice);
  await press(page, "Send for approval");
  await page.getByText("Waiting for approval").waitFor();

  const theirs = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await login(theirs, board, await user(board, "ben", "treasurer"));
  await until("the board has the invoice", async () => (await board.json("book", "proposals", "--names")).receipts[0].name);
  await treasurer.stop();
  await theirs.goto(board.ready.web);
  await choose(theirs, "Review 780.00 GBP");
  await theirs.getByText("Selby Glazing").waitFor();
  await theirs.getByText(motion).first().waitFor();
  await showsReceipt(theirs);
  await looked(theirs, "proposal");
  await press(theirs, "Approve 780.00 GBP");
  await theirs.getByText("Approved", { exact: true }).waitFor();
  await theirs.leave();

  const offline = page;
  await treasurer.peers(board);
  await treasurer.start();
  book = new URL(new URL(book).pathname, treasurer.ready.web).href;
  page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await offline.context().close();
  await login(page, treasurer, tina);
  await until("the approval has arrived", async () => (await treasurer.json("book", "proposals")).state === "approved" && (await treasurer.json("status")).signing === "ready");
  await page.goto(book);
  assert.doesNotMatch(await page.locator("main").innerText(), /Amina/);
  await looked(page, "book-locked");
  await press(page, "Unlock private details");
  await page.locator("#passphrase").fill(passphrase);
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Amina Haddad" }).waitFor();
});

test("a Stripe export and bank statements are imported", async () => {
  await upload(page, "Stripe", `balance_transaction_id,created_utc,currency,gross,fee,net,reporting_category,description,customer_name
txn_1,2025-06-20 10:00:00,gbp,45.00,1.00,44.00,charge,gift,Ida Marsh
txn_2,2025-06-23 10:00:00,gbp,-44.00,0.00,-44.00,payout,,
`);
  await page.getByText("Recognised as: Stripe").waitFor();
  await openWaiting(page);
  await waitingLine(page, "payout").getByLabel("Category").selectOption({ label: "To Bank" });
  await answerAll(page);

  await upload(page, "Bank", `date,payee,description,amount,balance
2025-02-03,A Haddad,greenhouse,900.00,2900.00
2025-02-20,HARTLEY TIMBER,INV 2291,-186.00,2714.00
2025-03-02,Fran Doyle,not greenhouse,120.00,2834.00
2025-03-05,SG LTD,INV 310,-780.00,2054.00
2025-04-11,Ben Okafor,seeds repaid,-23.40,2030.60
`);
  await looked(page, "statement-check");
  await openWaiting(page);
  await page.getByRole("heading", { name: "5 lines are waiting" }).waitFor();
  await looked(page, "register-questions");
  assert.equal(await waitingLine(page, "not greenhouse").getByLabel("Fund").inputValue(), "");
  await waitingLine(page, "not greenhouse").getByLabel("Fund").selectOption("General");
  await waitingLine(page, "Haddad").getByLabel("Fund").selectOption("Greenhouse");
  await answerAll(page);
  await allAccounts(page);
  await page.getByRole("row", { name: "Selby Glazing" }).getByText("Attached").waitFor();

  await upload(page, "Bank", "date,payee,description,amount,balance\n2025-06-24,Stripe,payout,44.00,2074.60\n2025-11-30,Ben Okafor,twine,-4.60,2070.00\n");
  await page.getByText("So has the book, counting the lines that are waiting or left out").waitFor();
  await openWaiting(page);
  await answerAll(page);
  await allAccounts(page);
  await looked(page, "book");
  await choose(page, "Import statement");
  await looked(page, "statement-upload");
});

test("entries are found by name, and a missing receipt is attached", async () => {
  await page.goto(book);
  await page.getByRole("searchbox", { name: "Search entries" }).fill("okafor");
  await page.keyboard.press("Enter");
  await page.getByText("Total of 2 entries").waitFor();
  assert.equal(page.url(), book);
  await tab(page, "No receipt 2");
  await choose(page, "Receipt missing");
  await page.getByLabel("Photo or PDF").setInputFiles({ name: "twine.pdf", mimeType: "application/pdf", buffer: Buffer.from("%PDF-1.4 twine") });
  await press(page, "Attach receipt");
  assert.equal(await readFile(await download(() => choose(page, "twine.pdf")), "utf8"), "%PDF-1.4 twine");
});

/** Opens the annual report of 2025, and returns it as a spreadsheet.
 * @type {() => Promise<string>} */
async function annualReport() {
  await page.goto(book);
  await tab(page, "Reports");
  await choose(page, "Annual report");
  await fill(page, { From: "2025-01-01", To: "2025-12-31" });
  await press(page, "Show");
  await page.getByRole("heading", { name: "Annual report 2025" }).waitFor();
  return readFile(await download(() => press(page, "Download spreadsheet")), "utf8");
}

test("a donation that is corrected after the close stays in its year", async () => {
  await page.goto(`${book}/accounts`);
  await choose(page, "Close a period");
  await write(page, { "Last day of the period": "2025-12-31" }, "Close the period");
  const signed = await annualReport();
  await page.goto(book);
  await choose(page, "Fran Doyle");
  await page.getByText("Correct this entry").click();
  await fill(page, { Fund: "Greenhouse", Reason: "It was meant for the greenhouse" });
  await press(page, "Save correction");
  await page.getByText("The correction is in the book.").waitFor();
  await looked(page, "book-corrected");
  const corrected = page.url();
  assert.equal(await annualReport(), signed);
  await treasurer.run(["audience", "Society accounts", "everyone"]); // otherwise letters have no link
  await page.goto(corrected);
  await choose(page, "Letter for the donor");
  await page.getByText("2 March 2025").waitFor();
  await looked(page, "book-letter");
  const link = await page.getByText("/my-gift#").innerText();
  const donor = await visitor(browser);
  await donor.goto(link);
  await donor.getByText("120.00 GBP").first().waitFor();
  await donor.leave();
  await treasurer.run(["audience", "Society accounts", "members"]);

  await page.goto(`${book}/report/donors?since=2025-01-01&until=2025-12-31`);
  await choose(page, "Your address and wording");
  await fill(page, { "Your organisation’s address": "The Potting Shed\nSampleton ZZ1 2AB", "Who signs the letters": "Tina Sample", "Their role": "Treasurer", "Message to donors": "We finished the greenhouse." });
  await looked(page, "book-stationery");
  await press(page, "Save");
  await fill(page, { From: "2025-01-01", To: "2025-12-31" });
  await press(page, "Show");
  await page.getByRole("row", { name: "Fran Doyle" }).getByText("120.00").waitFor();
  await looked(page, "donors");
  const letters = page.waitForEvent("popup");
  await press(page, "Print all letters");
  await (await letters).getByText("31 December 2025").first().waitFor();
  assert.match(await (await letters).locator("article").first().innerText(), /Garden Society.*Potting Shed.*Dear Amina Haddad.*£900.00.*finished the greenhouse.*Tina Sample/s);
  await picture(await letters, "donor-letters");
  await (await letters).close();
  await choose(page, "Donors");
  await looked(page, "donors-named");
  const table = await download(() => choose(page, "Download the table"));
  await writeFile(table, (await readFile(table, "utf8")).replace("Ida Marsh,,,,,,,,,", "Ida B. Marsh,4 Mill Lane,,ab12cd,,,,,,2025-06-01"));
  await page.getByLabel("Your edited table").setInputFiles(table);
  await press(page, "Update donors");
  await page.getByText("The donor of 1 donation was updated.").waitFor();
  await page.goto(`${book}/report/tax-claim?since=2025-01-01&until=2025-12-31`);
  await page.getByRole("row", { name: "Fran Doyle" }).getByText("without a declaration").waitFor();
  assert.match(await readFile(await download(() => choose(page, "Download all that are left out")), "utf8"), /Amina Haddad,900\.00,GBP,a donor without a declaration/);
  await looked(page, "tax-claim");
  await page.getByLabel("First name or initial").fill("Idalia");
  await press(page, "Confirm the ticked donors");
  await page.getByRole("row", { name: "Idalia" }).waitFor();
  await press(page, "Mark as claimed");
  await page.getByRole("row", { name: "Ida B. Marsh" }).getByText("already in claim 1").waitFor();
  await page.getByText("Withdraw a claim").click();
  await press(page, "Withdraw claim 1");
  await page.getByRole("row", { name: "Idalia" }).waitFor();
  await choose(page, "Receipts and payments");
  await looked(page, "book-report");
  await page.goto(`${book}/report/statement?of=Bank`);
  await page.getByRole("row", { name: "Ben Okafor: twine" }).waitFor();
  await looked(page, "book-statement");
  await page.goto(book);
  await choose(page, "Amina Haddad");
  await choose(page, "See how it was used");
  await looked(page, "book-trace");
});

test("the annual report can be printed and downloaded", async () => {
  const lines = (await annualReport()).split("\r\n");
  const wanted = [
    "Total receipts,165.00,900.00,1065.00,0.00", "Total payments,215.00,780.00,995.00,0.00", "Brought forward,2000.00,0.00,2000.00,0.00",
    "Greenhouse,0.00,120.00,120.00,0.00", "Total funds,1950.00,120.00,2070.00,2000.00", "Total cash funds,1950.00,120.00,2070.00,2000.00",
  ];
  assert.deepEqual(lines.filter((line) => wanted.includes(line)), wanted);
  await looked(page, "book-annual");
  const [printed] = await Promise.all([page.waitForEvent("popup"), press(page, "Print for signing")]);
  await printed.getByText("The trustees approved these accounts").waitFor();
  assert.doesNotMatch(await printed.locator("main").innerText(), /draft/i);
  await picture(printed, "book-annual-print");
  await printed.close();
});

test("a donor follows a gift to its payment and the vote on the board's node, and sees what is overdue", async () => {
  await page.goto(book);
  await choose(page, "Selby Glazing");
  await page.getByText("780.00 of 800.00 GBP has been paid.").waitFor();
  await looked(page, "book-cited");
  await page.goto(`${book}/inbox`);
  await page.getByText("240.00 GBP in Greenhouse").waitFor();
  await looked(page, "book-overdue");

  const donor = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  await asMember(donor, board);
  const shown = (language, below = "") => `${board.ready.web_public}/${language}${new URL(book).pathname}${below}`;
  await until("the board has the correction", async () => (await donor.goto(shown("en"))) && donor.getByText("240.00 GBP in Greenhouse is overdue").isVisible());
  await donor.getByText("780.00 of 800.00 GBP has been paid.").waitFor();
  await looked(donor, "book-public");
  await donor.goto(shown("ar"));
  await looked(donor, "book-public-ar");
  await donor.goto(shown("ar", "/my-gift#1"));
  await donor.getByRole("link", { name: motion }).waitFor();
  await looked(donor, "book-gift-ar");
  await donor.goto(shown("en", "/my-gift#1"));
  await donor.locator("[data-found]").getByText("It is overdue: the fund promised to pay it out by").waitFor();
  await looked(donor, "book-gift");
  await donor.getByRole("link", { name: motion }).click();
  await donor.getByRole("heading", { name: "Glass", exact: true }).waitFor();
  await donor.goto(shown("en", "/my-gift#3")); // the number on the letter from before the correction
  await donor.locator("[data-found]").getByText("This entry was corrected.").waitFor();
  await donor.leave();
});

test("the audit pack verifies, hledger and beancount agree, and no name is public", async () => {
  await page.goto(book);
  await page.locator(".figures").getByText("2,070.00 GBP").waitFor();
  await tab(page, "Export");
  await looked(page, "book-export");
  const pack = await download(() => press(page, "Download audit pack"));
  const verified = await new Node(network.home, "Auditor", "auditor").json("book", "verify-pack", pack, "--genesis", path.join(board.data, "genesis.json"));
  assert.deepEqual([verified.receipts, verified.no_receipt.length, verified.withheld, verified.held[0].balance], [3, 1, [], "2070.00"]);

  const run = (program, ...args) => execFileSync(program, args, { encoding: "utf8", env: { ...process.env, LANG: "C.UTF-8" } }).trim().split("\n").at(-1);
  await page.getByLabel("Include names").check();
  const journal = await download(() => press(page, "hledger"));
  assert.match(await readFile(journal, "utf8"), /Amina Haddad/);
  assert.match(run("hledger", "-f", journal, "balance", "Assets", "-O", "csv"), /^"total","2070\.00 /);
  const beans = await download(() => press(page, "beancount"));
  const beanSum = (accounts) => run("bean-query", "-f", "csv", beans, `SELECT sum(number) WHERE account ~ '${accounts}'`).trim();
  assert.equal(beanSum("^Assets"), "2070.00");
  const { balances } = await treasurer.json("book", "balance", "Society accounts");
  const used = balances.filter((one) => one.balance !== "0.00" && one.class !== "equity");
  assert.ok(used.length >= 6);
  for (const { account, fund, balance, class: kind } of used) {
    const [name, signed] = [`:${account}:${fund}$`, kind === "income" ? `-${balance}` : balance];
    assert.equal(beanSum(name), signed, name);
    assert.ok(run("hledger", "-f", journal, "balance", name, "-O", "csv").startsWith(`"total","${signed} `), name);
  }

  const open = [await treasurer.run(["export"]), await readFile(treasurer.log, "utf8"), await readFile(board.log, "utf8")];
  await asMember(page, treasurer);
  const at = new URL(book).pathname;
  const files = ["annual.csv", "balances.csv", "receipts.csv", "spending.csv", "owed.csv", "ledger.csv", "book.journal", "book.beancount"];
  for (const address of [...["", "/my-gift", "/gifts/all"].map((below) => `/en${at}${below}`), `/api/v1${at}/gifts/b`, ...files.map((name) => `/files${at}/${name}`)]) {
    const answer = await page.context().request.get(`${treasurer.ready.web_public}${address}`);
    assert.ok(answer.ok(), address);
    open.push(await answer.text());
  }
  assert.match(open[0], /Greenhouse glass/); // the export is readable, so a name would show
  for (const secret of [...names, "Ida B. Marsh", "Mill Lane", "INV 310", "twine"]) assert.ok(!open.some((text) => new RegExp(`\\b${secret}\\b`, "i").test(text)), `${secret} is public`);
  await page.leave();
});

test("without JavaScript a payment is entered by keyboard", async () => {
  const page = await visitor(browser, { javaScriptEnabled: false });
  await login(page, treasurer, tina);
  await page.goto(`${book}/do/pay`);
  await page.locator("#amount:focus").waitFor();
  for (const text of ["20", "General", "Bank"]) {
    await page.keyboard.type(text);
    await page.keyboard.press("Tab");
  }
  await page.getByRole("button", { name: "Review" }).press("Enter");
  await page.getByRole("button", { name: "Add to the book" }).press("Enter");
  await page.locator(".figures").getByText("2,050.00 GBP").waitFor();
  await page.leave();
});
