// Two months of statements: the first teaches the register, and the second is booked and reconciled in few clicks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { answerAll, choose, fill, openWaiting, press, tab, upload, waitingLine, write } from "./bookkeeping.mjs";
import { login, looked, meter, open, picture, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";

const donors = ["Ida", "Tom", "Una", "Ben"].flatMap((first) => ["Marsh", "Reed", "Okafor", "Hale", "Doyle"].map((last) => [`${first} ${last}`, "thanks", 10]));
const regulars = [["Amina Haddad", "Zakat", 40], ["Northern Water", "bill", -20], ["Parish Hall", "hire", -50], ...donors];

/** Returns a month's statement, with one line a day.
 * @type {(month: number, balance: number, lines: [string, string, number][]) => string} */
function statement(month, balance, lines) {
  const rows = lines.map(([who, text, amount], i) => {
    balance += amount;
    return `2025-0${month}-${String(i + 1).padStart(2, "0")},${who},${text} ${month}${i},${amount}.00,${balance}.00`;
  });
  return `date,payee,description,amount,balance\n${rows.join("\n")}\n`;
}

/** Books the page's completed lines and its suggestions, with two clicks. */
async function acceptAll(page) {
  await page.getByRole("button", { name: "Tick all" }).click();
  await press(page, "Accept their suggestions");
}

/** Starts a network that ends with the test, and logs in as a treasurer with the private details unlocked. */
async function startNetwork(t, parties) {
  const network = await found("Relief", parties);
  t.after(() => network.end());
  const browser = await open();
  t.after(() => browser.close());
  const [node] = network.nodes;
  const page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  const used = await meter(page);
  await login(page, node, await user(node, "tina", "treasurer"));
  await page.goto(new URL("unlock", node.ready.web).href);
  for (const field of await page.locator("input[type=password]").all()) await field.fill("a well for every village");
  await Promise.all([page.waitForEvent("load"), page.keyboard.press("Enter")]);
  return { network, node, page, used };
}

/** Starts a network, and a book without an opening balance. */
async function startBook(t, parties) {
  const { node, page, used } = await startNetwork(t, parties);
  await page.goto(new URL("books/new", node.ready.web).href);
  await fill(page, { "Name of the book": "Relief", Currency: "GBP" });
  await press(page, "Start the book");
  return { node, page, used };
}

test("a later month of 27 lines with three new names takes at most 25 clicks, including reconciliation", async (t) => {
  const { node, page, used } = await startBook(t, ["Relief", "Board"]);
  await tab(page, "Funds and accounts");
  await choose(page, "Add a fund");
  await page.getByLabel("Restricted").check();
  await write(page, { Name: "Zakat" });

  const book = page.url().replace("/accounts", "");
  const heading = (name) => page.getByRole("heading", { name }).waitFor();
  const categorise = async (where, label) => {
    await where.getByLabel("Category").selectOption({ label });
    used.clicks += 2; // the list opens outside the page
  };
  await upload(page, "Bank", statement(3, 100, [...regulars, ["Hartley Timber", "invoice", -30]]));
  await openWaiting(page);
  await heading("24 lines are waiting");
  await page.getByText("Answer similar lines at once").click();
  await categorise(page.getByRole("group", { name: "20 lines" }), "Donations");
  await picture(page, "register-similar");
  await press(page, "Answer all 20 lines");
  await heading("4 lines are waiting");

  await categorise(waitingLine(page, "Amina"), "Donations");
  await waitingLine(page, "Amina").getByLabel("Fund").selectOption("Zakat");
  await categorise(waitingLine(page, "Water"), "Utilities");
  await categorise(waitingLine(page, "Parish"), "Rent");
  await waitingLine(page, "Hartley").getByLabel("Who").press("Enter"); // it must book nothing
  await press(page, "Add completed lines to the book");
  await heading("1 line is waiting");
  await choose(page, "Edit or split");
  await page.getByText("Another part", { exact: true }).first().click();
  await page.getByLabel("Amount").nth(0).fill("-18");
  await page.getByLabel("Amount").nth(1).fill("12");
  await page.getByLabel("Fund").nth(1).selectOption("Zakat");
  for (const part of [0, 1]) await page.locator(`#what-${part}`).selectOption("payment");
  await looked(page, "split");
  await press(page, "Add to the book");
  await choose(page, "Rules");
  await looked(page, "rules");
  await page.goto(`${book}/do/pay`);
  await write(page, { Amount: "35.50", Fund: "General", "Paid from": "Bank", "Paid to": "Example Print", Date: "2025-04-02", Description: "Cheque 104" });

  used.clicks = 2; // choosing the file happens outside the page
  const newcomers = [["Eve Lund", "thanks", 25], ["Yoga Club", "room", 60], ["Selby Glazing", "repair", -45]];
  await upload(page, "Bank", statement(4, 240, [...newcomers, ...regulars, donors[0]]));
  await openWaiting(page);
  await heading("27 lines are waiting");
  await page.getByText("24 have a suggestion").waitFor();
  await looked(page, "register");
  await categorise(waitingLine(page, "Eve"), "Donations");
  await categorise(waitingLine(page, "Yoga"), "Other income");
  await categorise(waitingLine(page, "Selby"), "Repairs");
  await acceptAll(page);
  await page.getByText("27 lines").waitFor();
  for (const last of ["24 March", "27 April"]) {
    await choose(page, "Reconcile");
    await page.getByText(`your statement to ${last}`).waitFor();
    if (last === "27 April") await looked(page, "reconcile");
    await press(page, "Confirm the reconciliation");
  }
  await page.getByText("Reconciled to 27 Apr").waitFor();
  await page.getByRole("row", { name: "Example Print" }).getByText("Not cleared").waitFor();
  t.diagnostic(`${used.clicks} clicks`);
  assert.ok(used.clicks <= 25, `${used.clicks} clicks`);

  const { balances } = await node.json("book", "balance", "Relief");
  const held = Object.fromEntries(balances.filter((b) => b.account === "Bank").map((b) => [b.fund, b.balance]));
  assert.deepEqual(held, { General: "356.50", Zakat: "68.00" });

  await t.test("an unknown layout is mapped once", async () => {
    const headings = "Nap,Name,Amount,Díj,Fajta\n";
    await page.goto(book);
    await upload(page, "Bank", `${headings}13/05/2025,Ida,50.00,2,adomány\n14/05/2025,Tom,-20.00,1,zárolás\n15/05/2025,Una,9.00,0,adomány\n`);
    assert.equal(await page.getByText("Check this column").count(), 2);
    await looked(page, "statement-mapping");
    await page.getByLabel("Díj").selectOption("fee");
    await page.getByLabel("Fajta").selectOption("type");
    await press(page, "Yes, continue");
    await page.getByRole("row", { name: /All 5 lines.*59.00.*23.00/ }).waitFor();
    await page.getByLabel("zárolás").selectOption("none");
    await press(page, "Update the preview");
    await page.getByRole("row", { name: /All 3 lines.*59.00.*2.00/ }).waitFor();
    await looked(page, "statement-types");
    await openWaiting(page);

    await page.goto(book);
    await upload(page, "Bank", `${headings}01/06/2025,Eve,30.00,1,adomány\n02/06/2025,Tom,-4.00,0,zárolás\n`);
    await page.getByRole("row", { name: /All 2 lines.*30.00.*1.00/ }).waitFor();
    assert.equal(await page.getByLabel("Díj").isVisible(), false);
  });
});

test("a correction asks whether it repeats an imported payment", async (t) => {
  expectFailures(/^422 POST .*\/correct/);
  const { node, page } = await startBook(t, ["Relief"]);
  await tab(page, "To do");
  const book = page.url().replace("/inbox", "");
  await page.goto(book);
  await upload(page, "Bank", "date,payee,amount\n2025-03-13,Ida Marsh,500\n2025-03-14,Parish Hall,-120\n");
  await openWaiting(page);
  await answerAll(page);
  await node.json("book", "pay", "Relief", "210", "--from", "Bank", "--fund", "General", "--ref", "typo", "--date", "2025-03-14");

  await page.goto(`${book}/entry?ref=typo`);
  await page.getByText("Correct this entry").click();
  await page.getByLabel("Amount").fill("120");
  await press(page, "Save correction");
  await page.getByText("Which is it?").waitFor();
  await looked(page, "correction-same-as");
  await page.getByRole("radio", { name: "Parish Hall" }).check();
  await press(page, "Save correction");
  assert.match(await node.run(["book", "balance", "Relief"]), /Bank +General +380\.00/);
});

test("overlapping statements show their candidates, their unreadable rows and their gap", async (t) => {
  const { page } = await startBook(t, ["Relief"]);
  await tab(page, "To do");
  const book = page.url().replace("/inbox", "");

  const march = (day) => `date,payee,amount,balance\n2025-03-13,Ida Marsh,50,150\n2025-03-${day},Parish Hall,-20,130\n2025-03-18,Tom Reed,5,135\n`;
  await page.goto(book);
  await upload(page, "Bank", march(14));
  await openWaiting(page);
  await answerAll(page);

  // The bank has changed a date.
  await upload(page, "Bank", march(16));
  await openWaiting(page);
  await waitingLine(page, "Parish Hall").getByText("Another statement’s line").waitFor();
  await looked(page, "feed-question");
  await answerAll(page);

  await upload(page, "Bank", "date,payee,amount\n2025-03-19,Ben Doyle,-8\n2025-03-19,Una Hale,lots\n");
  await openWaiting(page);
  await answerAll(page);
  await tab(page, "To do");
  await page.getByText("1 row of a statement for Bank could not be read").waitFor();
  await looked(page, "feed-to-do");
  await press(page, "Dismiss");
  await page.getByText("could not be read").waitFor({ state: "detached" });

  await page.goto(book);
  await upload(page, "Bank", "date,payee,amount,balance\n2025-03-20,Ida Marsh,10,137\n2025-03-21,Parish Hall,-7,130\n");
  await page.getByText("So has the book, counting the lines that are waiting or left out").waitFor();
  await looked(page, "feed-preview");

  // April's statement is missing.
  await page.goto(book);
  await upload(page, "Bank", "date,payee,amount,balance\n2025-05-20,Ida Marsh,10,510\n2025-05-21,Parish Hall,-7,503\n");
  await page.getByText("Something outside this statement").waitFor();
  await looked(page, "feed-preview-gap");
  await openWaiting(page);
  await answerAll(page);
  await choose(page, "Reconcile");
  await page.getByText("They last agreed on 18 March").waitFor();
  await looked(page, "feed-reconcile");
});

test("a book starts from its statements, and a later month with savings takes at most 22 clicks", async (t) => {
  const { node, page, used } = await startBook(t, ["Relief"]);
  await node.json("book", "account", "Relief", "Savings", "--class", "holding", "--asset", "GBP/2");
  const book = page.url();
  const categorise = async (text, label) => {
    await waitingLine(page, text).getByLabel("Category").selectOption({ label });
    used.clicks += 2; // the list opens outside the page
  };
  const usual = [...regulars, ["", "TFR TO SAVER 40112233", -100], ["", "gross interest", 1]];
  const saved = (month, balance) =>
    `date,description,amount,balance\n2025-0${month}-25,TFR FROM CURRENT 40998877,100.00,${balance + 100}.00\n2025-0${month}-28,interest,2.00,${balance + 102}.00\n`;

  await upload(page, "Bank", statement(3, 100, usual));
  await page.getByRole("checkbox", { name: "Start Bank with 100.00 GBP", checked: true }).waitFor();
  await looked(page, "opening-preview");
  await openWaiting(page);
  await categorise("TFR", "To Savings");
  await categorise("interest", "Interest");
  await answerAll(page);
  await press(page, "Confirm the reconciliation");
  await upload(page, "Savings", saved(3, 500));
  await openWaiting(page);
  await answerAll(page);
  await press(page, "Confirm the reconciliation");
  await page.getByText("Reconciled to 28 Mar").waitFor();

  used.clicks = 4; // choosing the two files happens outside the page
  const newcomers = [["Eve Lund", "thanks", 25], ["Yoga Club", "room", 60], ["Selby Glazing", "repair", -45]];
  await upload(page, "Bank", statement(4, 171, [...usual, ...newcomers]));
  await looked(page, "routine-preview");
  await openWaiting(page);
  await categorise("Eve", "Donations");
  await categorise("Yoga", "Other income");
  await categorise("Selby", "Repairs");
  await acceptAll(page);
  await page.getByText("The book agrees with the bank").waitFor();
  await looked(page, "register-agrees");
  await press(page, "Confirm the reconciliation");
  await choose(page, "Import for Savings");
  await page.getByLabel("Statement file").setInputFiles({ name: "savings.csv", mimeType: "text/csv", buffer: Buffer.from(saved(4, 602)) });
  await press(page, "Read the file");
  await openWaiting(page);
  await acceptAll(page);
  await press(page, "Confirm the reconciliation");
  await page.getByText("Reconciled to 28 Apr").nth(1).waitFor();
  t.diagnostic(`${used.clicks} clicks`);
  assert.ok(used.clicks <= 22, `${used.clicks} clicks`);

  // An earlier month moves the opening balance back, but only once that is confirmed.
  await upload(page, "Bank", statement(2, 80, donors.slice(0, 2)));
  await page.getByLabel("Change the opening balance of Bank to 80.00 GBP").uncheck();
  await openWaiting(page);
  await answerAll(page);
  await page.goto(node.ready.web);
  await looked(page, "home-warnings");
  await choose(page, "See what needs a look");
  await looked(page, "opening-to-do");
  await press(page, "Confirm the opening balance");
  await page.getByText("There is nothing to do.").waitFor();
  await page.goto(book);
  await page.getByRole("link", { name: "Bank 282.00" }).waitFor();
});

test("To do names a dropped pending payment, and an opening balance that may be missing", async (t) => {
  const { node, page } = await startBook(t, ["Relief"]);
  await node.json("book", "account", "Relief", "Savings", "--class", "holding", "--asset", "GBP/2");
  const book = page.url();
  const top = "date,payee,amount,balance\n";
  const finishImport = async () => {
    await openWaiting(page);
    await answerAll(page);
    await page.goto(book);
  };

  await upload(page, "Bank", `${top}2025-03-01,Ida Marsh,50,150\n2025-03-01,Parish Hall,-50,100\n`);
  await page.getByRole("checkbox", { name: "the amount is 150.00 GBP instead", checked: false }).check();
  await looked(page, "opening-either");
  await finishImport();
  await upload(page, "Bank", `${top}2025-03-10,Tom Reed,5,105\n2025-03-12,Fuel Stop,-1,\n`);
  await finishImport();
  await upload(page, "Bank", `${top}2025-03-20,Una Hale,10,115\n2025-03-21,Ben Doyle,7,122\n`);
  await page.getByText("apart from pending payments").waitFor();
  await finishImport();
  await upload(page, "Savings", "Balance as of 2025-04-30:,530.00\n\ndate,payee,amount\n2025-03-10,Eve Lund,32.00\n2025-03-11,Fen Print,-2.00\n");
  await finishImport();

  await tab(page, "To do");
  await page.getByRole("link", { name: /2025-03-12, -1.00 GBP.*Fuel Stop/ }).waitFor();
  await page.getByRole("link", { name: "add an opening balance of 500.00 GBP" }).waitFor();
  assert.equal(await page.getByText("than the book").count(), 0);
  await looked(page, "dropped-to-do");
});

test("To do keeps an opening balance true, moves a payment into its year, and shows the sum", async (t) => {
  const { node, page } = await startBook(t, ["Relief"]);
  const book = page.url();
  const year = new Date().getFullYear() - 1;
  await node.json("book", "opening", "Relief", "Cash", "200", "--date", `${year}-03-31`);
  await node.json("book", "donate", "Relief", "150", "--to", "Cash", "--date", `${year}-02-10`);
  await node.json("book", "pay", "Relief", "300", "--from", "Bank", "--date", `${year + 1}-01-01`, "--recipient", "Elm Hall", "--named");
  await upload(page, "Bank", `date,payee,amount,balance\n${year}-12-02,Ann Reed,30,1030\n${year}-12-30,Elm Hall,-300,730\n`);
  await openWaiting(page);
  await answerAll(page);
  await node.json("book", "assert", "Relief", "Bank", `${year}-12-31`, "730");

  const conclusion = page.getByText("the statement has £730.00, and the accounts have £1,030.00");
  await page.goto(`${book}/report/annual`);
  await conclusion.waitFor();
  await looked(page, "year-end-report");
  await page.goto(`${book}/do/close-period?close=${year}-12-31`);
  await page.locator("button[value=preview]").click();
  await conclusion.waitFor();
  await looked(page, "year-end-close");
  await page.goto(`${book}/inbox`);
  await conclusion.waitFor();
  await looked(page, "year-end-to-do");

  await press(page, "Confirm the opening balance");
  await page.getByRole("button", { name: "Change its date to" }).click();
  await page.waitForURL(/done=corrected/);
  await page.goto(`${book}/inbox`);
  await page.getByText("There is nothing to do.").waitFor();

  await node.json("book", "donate", "Relief", "60", "--to", "Cash", "--date", `${year}-02-11`);
  await page.reload();
  await page.locator(".note").getByRole("link", { name: "Correct an opening balance" }).click();
  await looked(page, "year-end-restate");
  await write(page, { "What the account held for this fund": "260" });
  await page.goto(`${book}/inbox`);
  await page.getByText("There is nothing to do.").waitFor();
});

test("payments name their bills, and the year's mistakes are corrected in that year", async (t) => {
  const { node, page } = await startBook(t, ["Relief"]);
  const book = page.url().match(/^.*\/books\/[0-9a-f]+/)[0];
  const command = (name, ...args) => node.json("book", name, "Relief", ...args);
  await command("account", "Owed", "--class", "liability", "--asset", "GBP");
  await command("donate", "900", "--to", "Bank", "--from", "Donations", "--date", "2025-01-05");
  const bills = [["Pat Print", "40", "09-01"], ["Pat Print", "45", "09-02"], ["Pat Print", "7", "09-03"], ["Dora Finch", "80", "12-28"], ["Northern Water", "30", "09-01"]];
  for (const [i, [who, amount, day]] of bills.entries()) {
    await command("bill", amount, "--from", "Owed", "--ref", `B${i + 1}`, "--date", `2025-${day}`, "--with", who, "--named");
  }

  await page.goto(book);
  const october = "date,payee,amount\n2025-10-05,Pat Print,-85.00\n2025-10-06,Dora Finch,-80.00\n2025-10-07,Northern Water,-35.00\n";
  await upload(page, "Bank", october);
  await openWaiting(page);
  await looked(page, "register-debts");
  for (const bill of ["B1", "B2"]) await waitingLine(page, "Pat Print").getByRole("checkbox", { name: bill }).check();
  await waitingLine(page, "Water").getByRole("checkbox", { name: "B5" }).check();
  await press(page, "Add completed lines to the book");
  await page.getByRole("heading", { name: "1 line is waiting" }).waitFor();
  await waitingLine(page, "Dora").getByLabel("Category").selectOption({ label: "Repairs" });
  await waitingLine(page, "Dora").getByRole("button", { name: "None of these" }).click();
  await page.getByText("1 line was added").waitFor();

  await command("repay", "7", "--from", "Bank", "--settles", "B4", "--ref", "P", "--date", "2025-11-03");
  await command("close-period", "2025-11-30");
  await tab(page, "To do");
  await page.getByText("It settles a debt that is dated after it").waitFor();
  await looked(page, "inbox-debts");
  await choose(page, "Choose its debt");
  const debt = page.getByLabel("What is being paid");
  await debt.selectOption(await debt.locator("option", { hasText: "B3" }).getAttribute("value"));
  await looked(page, "allocate");
  await write(page);
  await page.getByText("There is nothing to do.").waitFor();

  await command("repay", "2", "--from", "Bank", "--to", "Owed", "--with", "Slate Roofing", "--named", "--date", "2025-12-03");
  await page.reload();
  await press(page, "This is right");
  await page.getByText("There is nothing to do.").waitFor();

  await command("fund", "Organ", "--restricted");
  await command("pay", "3", "--from", "Bank", "--fund", "Organ", "--date", "2025-12-04");
  await page.reload();
  await page.getByText("Organ is overspent").waitFor();
  await looked(page, "inbox-to-explain");
  await choose(page, "Explain");
  await fill(page, { "What happened": "The grant was late" });
  await looked(page, "explain");
  await write(page);
  await page.getByText("There is nothing to do.").waitFor();
  await page.getByText("The grant was late").waitFor();
  await looked(page, "inbox-explained");

  await page.goto(`${book}/report/owed`);
  await page.getByRole("row", { name: /Slate Roofing.*2\.00/ }).waitFor();
  await page.getByRole("row", { name: /Dora Finch.*80\.00/ }).waitFor();
  assert.equal(await page.getByRole("row", { name: /Pat Print/ }).count(), 0);

  await page.goto(`${book}/entry?ref=B1`);
  await page.getByText("Correct this entry").click();
  await page.getByText(/the accounts will show the correction on .*31.*2025/).waitFor();
  await fill(page, { Category: "Printing" });
  await press(page, "Save correction");
  await page.getByText(/the accounts show the correction on .*31.*2025/).waitFor();

  await page.goto(`${book}/import`);
  await page.locator("details:has(form[action$='/reverse']) > summary").first().click();
  await looked(page, "undo-closed");
  await Promise.all([page.waitForEvent("load"), page.locator("form[action$='/reverse'] button").first().click()]);

  // Although their month is closed, the undone lines can be answered again.
  await page.goto(book);
  await upload(page, "Bank", october);
  await openWaiting(page);
  await page.getByRole("heading", { name: "3 lines are waiting" }).waitFor();
});

test("a split above the approval limit offers its proposal, and is booked once that is approved", async (t) => {
  expectFailures(/^4\d\d POST .*\/register\//); // until the split is approved
  const { network, node, page } = await startNetwork(t, ["Relief", "Board"]);
  const board = network.nodes[1];
  await node.json("book", "create", "Hall", "--currency", "GBP", "--approver", "Board", "--above", "2000.00 GBP/2");
  await node.json("book", "fund", "Hall", "Roof", "--restricted");
  for (const fund of ["General", "Roof"]) await node.json("book", "opening", "Hall", "Bank", "5000", "--fund", fund, "--date", "2025-01-01");
  await page.goto(new URL("books", node.ready.web).href);
  await choose(page, "Hall");
  await upload(page, "Bank", "date,payee,description,amount\n2025-03-01,Oak Joinery,invoice,-2500.00\n");
  await openWaiting(page);
  await choose(page, "Edit or split");

  const line = page.url();
  const split = async (settles) => {
    await page.getByText("Another part", { exact: true }).first().click();
    for (const [i, amount, fund, category] of [[0, "1500", "General", "Repairs"], [1, "1000", "Roof", "Roofing"]]) {
      await page.locator(`#amount-${i}`).fill(amount);
      await page.locator(`#what-${i}`).selectOption("payment");
      await page.locator(`#settles-${i}`).fill(settles);
      await page.locator(`#fund-${i}`).selectOption(fund);
      await page.locator(`#category-${i}`).fill(category);
    }
    await press(page, "Add to the book");
  };
  await split("");
  await looked(page, "split-refused");
  await choose(page, "Ask for approval");
  await fill(page, { "Paid to": "Oak Joinery" });
  await looked(page, "propose-several");
  await press(page, "Review");
  await press(page, "Send for approval");
  await until("the board approves it", async () => {
    const { proposal } = JSON.parse((await board.run(["--format", "json", "book", "proposals"])).split("\n")[0]);
    return board.json("book", "approve", "Hall", proposal);
  });
  await until("the approval has arrived", async () => (await node.run(["book", "check", "Hall"])).includes("is approved"));

  await page.goto(line);
  await split(await page.locator("#candidates option").first().getAttribute("value"));
  await page.getByText("1 line was added").waitFor();
  assert.match(await node.run(["book", "balance", "Hall"]), /Roof.*4,?000\.00/);
});

test("a payout follows its gifts, and To do lets go of an unused approval", async (t) => {
  const { network, node, page } = await startNetwork(t, ["Relief", "Board"]);
  const board = network.nodes[1];
  const book = (command, ...args) => node.json("book", command, "Relief", ...args);
  await book("create", "--currency", "GBP", "--opening", "9000", "--date", "2024-12-31", "--approver", "Board", "--above", "1000.00 GBP/2");
  await book("fund", "Roof", "--restricted");
  await book("account", "Stripe", "--class", "holding", "--asset", "GBP/2");
  await page.goto(new URL("books", node.ready.web).href);
  if (page.url().endsWith("/books")) await choose(page, "Relief");

  await upload(page, "Stripe", `balance_transaction_id,created_utc,currency,gross,fee,net,reporting_category,description,customer_name
txn_1,2025-03-01 10:00:00,gbp,300.00,4.70,295.30,charge,Donation,Sara Lind
txn_2,2025-03-02 10:00:00,gbp,200.00,3.20,196.80,charge,Donation,Bilal Anwar
txn_3,2025-03-09 10:00:00,gbp,-492.10,0.00,-492.10,payout,STRIPE PAYOUT,
`);
  await openWaiting(page);
  for (const donor of ["Sara", "Bilal"]) await waitingLine(page, donor).getByLabel("Category").selectOption({ label: "Donations" });
  await waitingLine(page, "Sara").getByLabel("Fund").selectOption({ label: "Roof" });
  await waitingLine(page, "PAYOUT").getByLabel("Category").selectOption({ label: "To Bank" });
  await looked(page, "register-all-funds");
  await press(page, "Add completed lines to the book");
  await page.getByText("In the book").first().waitFor();
  const { balances } = await book("balance");
  assert.equal(balances.find((cell) => cell.account === "Bank" && cell.fund === "Roof").balance, "295.30");

  const { id } = await book("propose", "1500", "--type", "payment", "--from", "Bank", "--fund", "General");
  await until("the board has approved", () => board.json("book", "approve", "Relief", id));
  await until("the approval has arrived", async () => (await book("proposals")).state === "approved");

  await tab(page, "To do");
  await choose(page, "Set this approval aside");
  await page.getByText("it stays valid in the ledger").waitFor();
  await looked(page, "set-aside");
  await write(page);
  await tab(page, "To do");
  assert.doesNotMatch(await page.locator("main").innerText(), /1,500\.00/);

  await tab(page, "Funds and accounts");
  await choose(page, "Close a period");
  await page.getByText("Leave the last month").waitFor();
  await looked(page, "close-period");
});
