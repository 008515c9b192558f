// Steps of a treasurer, for the tests of books.

/** @typedef {import("playwright-core").Page} Page */

/** @type {(page: Page, name: string) => Promise<void>} */
export const press = (page, name) => page.getByRole("button", { name, exact: true }).click();

/** @type {(page: Page, name: string) => Promise<void>} */
export const choose = (page, name) => page.getByRole("link", { name, exact: true }).first().click();

/** Opens one of a book's tabs, whose name may be followed by a count.
 * @type {(page: Page, name: string) => Promise<void>} */
export const tab = (page, name) => page.getByRole("navigation", { name: "Pages of the book" }).getByRole("link", { name }).click();

/** Fills in fields by their labels.
 * @type {(page: Page, fields: Record<string, string>) => Promise<void>} */
export async function fill(page, fields) {
  for (const [name, value] of Object.entries(fields)) {
    const field = page.getByLabel(name, { exact: true });
    if (await field.evaluate((element) => element.tagName === "SELECT")) await field.selectOption(value);
    else await field.fill(value);
  }
}

/** Fills in the open form, reviews it and adds it to the book.
 * @type {(page: Page, fields?: Record<string, string>, button?: string) => Promise<void>} */
export async function write(page, fields = {}, button = "Add to the book") {
  await fill(page, fields);
  await press(page, "Review");
  await press(page, button);
  await page.getByRole("navigation", { name: "Pages of the book" }).waitFor();
}

/** Uploads a statement from the book's page, and stops at the first step.
 * @type {(page: Page, account: string, text: string) => Promise<void>} */
export async function upload(page, account, text) {
  await choose(page, "Import statement");
  await page.getByLabel("Statement file").setInputFiles({ name: "statement.csv", mimeType: "text/csv", buffer: Buffer.from(text) });
  await fill(page, { "Which account is it for?": account });
  await press(page, "Read the file");
  await page.getByRole("heading", { name: "Is this how your file is meant to be read?" }).waitFor();
}

/** Confirms how the statement is read, imports it, and waits for the register.
 * @type {(page: Page) => Promise<void>} */
export async function openWaiting(page) {
  await press(page, "Yes, continue");
  const preview = page.getByRole("button", { name: "Import", exact: true });
  const slowImport = page.getByRole("link", { name: "Answer them" });
  const register = page.getByRole("heading", { name: /waiting in/ });
  await register.or(slowImport).or(preview).waitFor();
  if (await preview.isVisible()) await preview.click();
  await register.or(slowImport).waitFor();
  if (await slowImport.isVisible()) await slowImport.click();
  await register.waitFor();
}

/** Returns the waiting lines that have a text.
 * @type {(page: Page, text: string | RegExp) => import("playwright-core").Locator} */
export const waitingLine = (page, text) => page.locator("tbody.unbooked").filter({ has: page.locator(".said", { hasText: text }) });

/** Answers every waiting line with its suggestion, or else with its closest candidate or its first category.
 * @type {(page: Page) => Promise<void>} */
export async function answerAll(page) {
  let button = "Add completed lines to the book";
  for (const line of await page.locator("tbody.unbooked.needs").all()) {
    const category = line.getByLabel("Category");
    const candidate = line.locator("fieldset").getByRole("checkbox").first();
    await line.locator("[name=tick]").check();
    if (await category.inputValue()) continue;
    if (await line.getByRole("button", { name: "Accept" }).count()) button = "Accept their suggestions";
    else if (await candidate.count()) await candidate.check();
    else await category.selectOption({ index: 1 });
  }
  await press(page, button);
  await page.locator(".go", { hasText: /Reconcile|Confirm the reconciliation/ }).waitFor();
}

/** Opens the list of all accounts' entries.
 * @type {(page: Page) => Promise<void>} */
export const allAccounts = (page) => page.getByRole("link", { name: "All accounts" }).click();
