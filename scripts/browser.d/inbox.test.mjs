// Two months of statements: the first teaches the rules, and the second takes at most ten clicks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { choose, fill, press, tab, upload, write } from "./bookkeeping.mjs";
import { login, looked, meter, open, visitor } from "./browser.mjs";
import { found, user } from "./nodes.mjs";

/** Returns a statement of 200 lines. Its donors and one supplier are new in each month.
 * @type {(month: number) => string} */
function statement(month) {
  const rows = Array.from({ length: 200 }, (_, i) => {
    const date = `2025-0${month}-${String(1 + Math.floor(i / 8)).padStart(2, "0")}`;
    if (i === 199) return `${date},,Service charge,-5.00`;
    if (i === 198) return `${date},Supplier ${month},invoice,-30.00`;
    if (i > 195) return `${date},Northern Water,bill ${month}${i},-20.00`;
    return `${date},Donor ${month}${i},${i % 49 ? "thanks" : "Zakat"},10.00`;
  });
  return `date,payee,description,amount\n${rows.join("\n")}\n`;
}

test("a second month of 200 lines takes at most ten clicks", async (t) => {
  const network = await found("Relief", ["Relief", "Board"]);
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
  await page.goto(new URL("books/new", node.ready.web).href);
  await fill(page, { "Name of the book": "Relief", Currency: "GBP", "Money in the bank": "100", "On this date": "2024-12-31" });
  await press(page, "Start the book");
  await tab(page, "Funds and accounts");
  await choose(page, "Add a fund");
  await page.getByLabel("Restricted").check();
  await write(page, { Name: "Zakat" });

  const group = (name) => page.getByRole("form", { name });
  const heading = (name) => page.getByRole("heading", { name }).waitFor();
  await upload(page, "Bank", statement(3));
  await press(page, "Yes, continue");
  await looked(page, "statement-import");
  await press(page, "Import");
  await choose(page, "Answer them");
  await heading("199 lines need your answer");
  await looked(page, "waiting");
  await press(group(/Donations.*Zakat/), "Always do this…");
  await heading("It matches 4 waiting lines");
  await looked(page, "rule");
  await press(page, "Save rule and add its lines");
  await press(group(/Donations.*General/), "Add to the book");
  await heading("3 lines need your answer");

  await page.getByRole("checkbox", { name: "Supplier" }).uncheck();
  await page.getByText("Change the ticked lines").click();
  await page.getByLabel("Category").fill("water");
  await press(page, "Always do this…");
  await press(page, "Save rule and add its lines");
  await choose(page, "Edit or split");
  await page.getByText("Another part", { exact: true }).first().click();
  await page.getByLabel("Amount").nth(0).fill("-18");
  await page.getByLabel("Amount").nth(1).fill("12");
  await page.getByLabel("Fund").nth(1).selectOption("Zakat");
  await looked(page, "split");
  await press(page, "Add to the book");
  await choose(page, "Rules");
  await looked(page, "rules");
  await page.goto(page.url().replace("/import/rules", ""));

  used.clicks = 2; // choosing the file happens outside the page
  await upload(page, "Bank", statement(4));
  await press(page, "Yes, continue");
  await heading("7 lines are ready to add");
  await press(page, "Import");
  await choose(page, "Answer them");
  await press(group(/Donation/), "Add to the book");
  await heading("1 line needs your answer");
  await press(page, "Add to the book");
  await heading("No lines are waiting");
  t.diagnostic(`${used.clicks} clicks`);
  assert.ok(used.clicks <= 10, `${used.clicks} clicks`);

  const { balances } = await node.json("book", "balance", "Relief");
  const held = Object.fromEntries(balances.filter((b) => b.account === "Bank").map((b) => [b.fund, b.balance]));
  assert.deepEqual(held, { General: "3802.00", Zakat: "68.00" });

  await t.test("an unknown layout is mapped once", async () => {
    const book = page.url().replace(/\/import.*/, "");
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
    await press(page, "Yes, continue");
    await press(page, "Import");
    await choose(page, "Answer them");

    await page.goto(book);
    await upload(page, "Bank", `${headings}01/06/2025,Eve,30.00,1,adomány\n02/06/2025,Tom,-4.00,0,zárolás\n`);
    await page.getByRole("row", { name: /All 2 lines.*30.00.*1.00/ }).waitFor();
    assert.equal(await page.getByLabel("Díj").isVisible(), false);
  });
});
