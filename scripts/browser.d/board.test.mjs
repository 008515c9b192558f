// What needs an approval: a treasurer proposes it at one node, and the board answers at another.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { login, looked, open, reauthenticate, visitor } from "./browser.mjs";
import { found, until, user } from "./nodes.mjs";

let network, browser, treasurer, board, tina, ben;

before(async () => {
  network = await found("Relief", { cosigners: ["Treasurer", "Board"] });
  [treasurer, board] = network.nodes;
  const keep = (...args) => treasurer.json("book", ...args);
  await keep("create", "Relief fund", "--approver", "Board", "--above", "500.00 USD/2", "--trustee", "Board");
  for (const [name, use] of [["Bank", "holding"], ["Gifts", "income"], ["Aid", "spending"]]) await keep("account", "Relief fund", name, "--class", use, "--asset", "USD/2");
  await keep("fund", "Relief fund", "Wells");
  await keep("donate", "Relief fund", "2000");
  tina = await user(treasurer, "tina", "treasurer");
  ben = await user(board, "ben", "admin"); // he takes the role that it needs in the browser
  browser = await open();
});
after(async () => {
  await browser?.close();
  await network?.end();
});

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const choose = (page, name) => page.getByRole("link", { name, exact: true }).click();

// propose proposes a payment with the form of the book.
async function propose(page, amount, recipient, purpose) {
  await page.goto(new URL("books", treasurer.ready.web).href);
  await choose(page, "Relief fund");
  await choose(page, "Propose a payment");
  await page.getByLabel("Amount").fill(amount);
  await page.getByLabel("Who gets it").fill(recipient);
  await page.getByLabel("Purpose").fill(purpose);
  await page.getByLabel("Publish the name for ever").check();
  await press(page, "Preview");
  await press(page, "Write it into the book");
  await page.getByRole("heading", { name: "About this book" }).waitFor();
}

test("the board sees what waits, and approves or rejects it with one button", async () => {
  const page = await visitor(browser);
  await login(page, treasurer, tina);
  await propose(page, "650", "Hill Street Shop", "two pumps");
  await propose(page, "900", "Harbour Garage", "a van");

  const answering = await visitor(browser);
  await login(answering, board, ben);
  await choose(answering, "Books");
  await looked(answering, "role");
  await press(answering, "Give me the role treasurer");
  await looked(answering, "reauth");
  await reauthenticate(answering, ben.code);
  await until("both proposals are there", async () => {
    await answering.goto(board.ready.web);
    return (await answering.getByRole("link", { name: /^Approve [69]/ }).count()) === 2;
  });
  const waits = answering.getByRole("listitem").filter({ hasText: "Hill Street Shop: two pumps" });
  await waits.getByText("Relief fund").waitFor();
  await looked(answering, "waiting");
  await choose(answering, "Books");
  const pumps = answering.locator("section", { hasText: "two pumps" });
  for (const text of ["650.00 USD", "Hill Street Shop", "Wells", "Bank → Aid", "Relief fund"]) await pumps.getByText(text).first().waitFor();
  await looked(answering, "proposal");
  await choose(answering, "Home");
  await waits.getByRole("link", { name: "Approve 650.00 USD" }).click();
  await press(answering, "Preview");
  await press(answering, "Write it into the book");
  await answering.getByRole("heading", { name: "About this book" }).waitFor();
  await choose(answering, "Books");
  const van = answering.locator("section", { hasText: "a van" });
  await van.getByLabel("Reason (public)").fill("three offers are missing");
  await van.getByRole("button", { name: "Reject" }).click();
  await answering.getByRole("heading", { name: "About this book" }).waitFor();
  await choose(answering, "Books");
  assert.equal(await answering.locator("section").count(), 0, "something waits still");
  await answering.leave();

  await until("the treasurer has the answers", async () => {
    await page.goto(new URL("books", treasurer.ready.web).href);
    await choose(page, "Relief fund");
    await choose(page, "To do");
    return (await page.getByText("three offers are missing").isVisible()) && (await page.getByRole("link", { name: "Book an approved payment" }).isVisible());
  });
  await looked(page, "proposal-answered");
  await choose(page, "Book an approved payment");
  await press(page, "Preview");
  await press(page, "Write it into the book");
  await page.getByText("1,350.00 USD in all").waitFor();
  await page.getByText("two pumps").waitFor();
  await page.leave();
});

test("the board continues the book of a treasurer who is lost", async () => {
  const page = await visitor(browser);
  await login(page, board, ben);
  await choose(page, "Books");
  await choose(page, "Relief fund");
  await page.getByText("If the party that keeps this book is lost").click();
  await looked(page, "book-lost");
  const write = async (shows) => {
    await press(page, "Preview");
    await page.getByText(shows).first().waitFor();
    await looked(page, `continue-${shows.length}`);
    await press(page, "Write it into the book");
    await page.getByRole("heading", { name: "About this book" }).waitFor();
  };
  await choose(page, "Propose to continue this book");
  await write("Board continues this book after transaction");
  for (const step of ["Approve who continues the book", "Create the book that goes on"]) {
    await choose(page, "Home");
    await choose(page, step);
    await write("Board continues this book after transaction");
  }
  await page.getByText("1,350.00 USD in all").waitFor(); // with all that was in the old one
  await choose(page, "Enter a gift");
  await page.leave();
});
