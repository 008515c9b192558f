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

/** Adds the statement at the second step, and returns to the book's page.
 * @type {(page: Page, lines: number) => Promise<void>} */
export async function addStatement(page, lines) {
  await press(page, "Add to the book");
  await page.getByText(lines === 1 ? "1 line was added" : `${lines} lines were added`).waitFor();
  await choose(page, "See the entries");
}
