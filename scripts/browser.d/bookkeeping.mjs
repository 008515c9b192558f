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
 * @type {(page: Page, fields?: Record<string, string>) => Promise<void>} */
export async function write(page, fields = {}) {
  await fill(page, fields);
  await press(page, "Review");
  await press(page, "Add to the book");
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

/** Imports the statement at the second step, and opens its waiting lines.
 * @type {(page: Page) => Promise<void>} */
export async function openWaiting(page) {
  await press(page, "Import");
  await choose(page, "Answer them");
}

/** Accepts some groups of waiting lines, which must be the last, and returns to the book's page.
 * @type {(page: Page, groups: number) => Promise<void>} */
export async function acceptGroups(page, groups) {
  for (let i = 0; i < groups; i++) await Promise.all([page.waitForEvent("framenavigated"), page.locator("main button.go").click()]);
  await page.getByRole("heading", { name: "No lines are waiting" }).waitFor();
  await choose(page, "See the entries");
}
