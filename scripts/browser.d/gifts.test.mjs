// What donors and members see of a charity's book, at a node that is not the treasurer's.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { accessible, asMember, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until } from "./nodes.mjs";

const telephone = { viewport: { width: 375, height: 720 } };
const amina = "4e8b3f0a-51a3-4b9d-9d35-0d9c1c1f7a10"; // in public only the treasurer's vault says who it is
let network, browser, treasurer, auditors, book;

before(async () => {
  network = await found("Relief fund", ["Treasurer", "Board", "Auditors", "Sister charity"], "--web-listen", "off", "--web-public-listen", "127.0.0.1:0");
  [treasurer, , auditors] = network.nodes;
  const keep = (...args) => treasurer.json("book", ...args);
  book = (await keep("create", "Relief fund", "--trustee", "Board", "--trustee", "Auditors")).book.book;
  for (const [name, use] of [["Cash", "holding"], ["Gifts", "income"], ["Spending", "spending"]]) await keep("account", book, name, "--class", use, "--asset", "USD/2");
  await keep("fund", book, "General");
  await keep("fund", book, "Zakat", "--restricted", "--purpose", "for the poor and the needy", "--category", "poor", "--category", "needy", "--administration", "administration", "--cap", "1/8");
  await keep("donate", book, "100.00", "--fund", "Zakat", "--ref", "A17", "--date", "2026-12-01", "--donor", amina, "--named");
  await keep("donate", book, "250.00", "--fund", "General", "--date", "2026-12-02", "--donor", "Town council", "--named");
  await keep("pay", book, "40.00", "--fund", "Zakat", "--category", "poor", "--purpose", "winter coats", "--date", "2026-12-03");
  await keep("pay", book, "22.50", "--fund", "Zakat", "--category", "needy", "--purpose", "medicine", "--date", "2026-12-04");
  await keep("pledge", book, "300.00", "--fund", "General", "--due", "2027-01-31");
  await treasurer.run(["book", "pay", book, "20.00", "--fund", "Zakat", "--category", "administration", "--purpose", "postage", "--date", "2026-12-05", "--wait", "confirmed"]);
  browser = await open();
});
after(async () => {
  await browser?.close();
  await network?.end();
});

// sees waits until "my gift" at the auditors' node says something to whoever has a number.
async function sees(page, lang, number, text) {
  await until(`it says ${text}`, async () => {
    await page.goto(`${auditors.ready.web_public}/${lang}/books/${book}/my-gift`);
    await page.locator("#gift").fill(number);
    await page.keyboard.press("Enter");
    await page.locator("[data-found] .note").waitFor();
    return (await page.locator("[data-found]").innerText()).includes(text);
  });
}

test("a member finds the book and sees what it was spent on", async () => {
  const page = await visitor(browser);
  await asMember(page, auditors);
  await until("the book is there", async () => {
    await page.goto(`${auditors.ready.web_public}/en`);
    return page.getByRole("link", { name: "Relief fund", exact: true }).isVisible();
  });
  await looked(page, "public-home");
  await page.getByRole("link", { name: "Relief fund", exact: true }).click();
  await until("all of it is there", async () => {
    await page.reload();
    return /Donated\s+350\.00 USD\s+Spent\s+82\.50 USD\s+Left\s+267\.50 USD/.test(await page.locator("[data-totals]").innerText());
  });
  await page.getByText("the administration costs of Zakat exceed their limit").waitFor();
  await looked(page, "public-book");
  await page.locator(".languages summary").click();
  await page.getByRole("link", { name: "العربية" }).click();
  await page.getByRole("heading", { name: "لأي غرض خُصّص المال" }).waitFor();
  await looked(page, "public-book-arabic");
  await page.leave();
});

test("a donor sees where a gift went, and the node does not learn who looks", async () => {
  const page = await visitor(browser, telephone);
  await asMember(page, auditors);
  const asked = [];
  page.on("request", (request) => asked.push(request.url().split("#")[0] + (request.postData() ?? "")));
  await sees(page, "en", "A17", "Confirmed by");
  const said = await page.locator("[data-found]").innerText();
  assert.match(said, /Your donation of 100\.00 USD was recorded on Tuesday,? 1 December 2026\.[^]*Confirmed by \d of 4 organisations/);
  assert.match(said, /82\.50 USD went to: winter coats, medicine, postage\. 17\.50 USD is still in the fund Zakat\./);
  const [receipt] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Save a receipt" }).click()]);
  assert.equal(await receipt.failure(), null);
  await looked(page, "my-gift");
  await page.emulateMedia({ media: "print" });
  assert.ok(!(await page.locator("form").isVisible()), "a form is printed");
  await page.emulateMedia({ media: "screen" });
  await sees(page, "ar", amina.toUpperCase(), "سُجِّل تبرعك بمبلغ 100.00 USD");
  await looked(page, "my-gift-arabic");
  await sees(page, "en", "nobody's", "No donation has this number.");
  await page.goto(`${auditors.ready.web_public}/en`); // what follows a # alone loads nothing anew
  await page.goto(`${auditors.ready.web_public}/en/books/${book}/my-gift#A17`);
  await page.getByText("Your donation of 100.00 USD was recorded").waitFor();
  assert.ok(!asked.some((request) => /\ba17\b|4e8b3f0a/i.test(request)), "who looks left the browser");
  await page.leave();
});

test("the book's page refreshes itself, and pages ask for the member link again when the pass has expired", async () => {
  const page = await visitor(browser);
  await page.clock.install();
  await asMember(page, auditors);
  await page.goto(`${auditors.ready.web_public}/en/books/${book}`);
  await treasurer.run(["book", "donate", book, "5.00", "--fund", "General", "--date", "2026-12-06"]);
  const refreshesTo = (locator) => until("the page refreshes", () => page.clock.fastForward(10_000).then(() => locator.isVisible()));
  await refreshesTo(page.locator("[data-totals]").getByText("355.00"));

  const lookup = await page.context().newPage();
  await lookup.goto(`${page.url()}/my-gift`);
  expectFailures(/^403 GET \/(en|api\/v1)\/books\//);
  await page.context().clearCookies();
  await refreshesTo(page.locator("[data-login]"));
  await lookup.locator("#gift").fill("A17");
  await lookup.keyboard.press("Enter");
  await lookup.locator("[data-login]").waitFor();
  await page.leave();
});

test("without JavaScript there is a list of gifts, once the book is open to everyone", async () => {
  await treasurer.run(["audience", book, "everyone"]);
  const page = await visitor(browser, { ...telephone, javaScriptEnabled: false });
  await until("the book is open", async () => (await page.goto(`${auditors.ready.web_public}/en/books/${book}/my-gift`)).ok());
  await page.getByRole("link", { name: "List of donations" }).click();
  const gift = page.locator("tr", { hasText: "A17" });
  await gift.getByText("Spent: 82.50 USD").click();
  await gift.getByText("winter coats").waitFor();
  await page.leave();
});

test("the list of gifts reads well", async () => {
  const page = await visitor(browser);
  await asMember(page, auditors);
  await page.goto(`${auditors.ready.web_public}/en/books/${book}/gifts/all`);
  await page.locator("main summary").first().click();
  await accessible(page);
  await looked(page, "gifts");
  await page.leave();
});
