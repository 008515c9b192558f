// What needs an approval: a treasurer proposes it at one node, and the board answers at another.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { choose, fill, press, tab, write } from "./bookkeeping.mjs";
import { login, looked, open, reauthenticate, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";

let network, browser, treasurer, board, tina, ben;

before(async () => {
  network = await found("Relief", ["Treasurer", "Board"]);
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

// propose proposes a payment with the form of the book.
async function propose(page, amount, recipient, purpose) {
  await page.goto(new URL("books", treasurer.ready.web).href);
  await choose(page, "Relief fund");
  await choose(page, "New entry");
  await choose(page, "Ask for approval");
  await fill(page, { Amount: amount, "Paid to": recipient, Description: purpose });
  await page.getByText("More options").click();
  await page.getByLabel("Publish the name permanently").check();
  await press(page, "Review");
  await press(page, "Send for approval");
  await page.getByRole("heading", { name: "Approvals" }).waitFor();
}

test("the board sees what waits, and approves or rejects it with one button", async () => {
  expectFailures(/^403 GET \/books$/); // until the user has the role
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
    return (await answering.getByRole("link", { name: /^Review [69]/ }).count()) === 2;
  });
  await answering.getByRole("listitem").filter({ hasText: "Hill Street Shop: two pumps" }).getByText("Relief fund").waitFor();
  await looked(answering, "waiting");
  await choose(answering, "Books");
  const pumps = answering.locator("section", { hasText: "two pumps" });
  for (const text of ["650.00 USD", "Hill Street Shop", "Wells", "Bank → Aid", "Relief fund"]) await pumps.getByText(text).first().waitFor();
  await looked(answering, "books");
  await press(answering, "Approve 650.00 USD");
  const van = answering.locator("section", { hasText: "a van" });
  await pumps.getByText("Approved", { exact: true }).waitFor();
  await van.getByText("Do not approve").click();
  await van.getByLabel("Reason").fill("three offers are missing");
  await press(answering, "Reject this payment");
  await van.getByText("Rejected", { exact: true }).waitFor();
  await choose(answering, "Books");
  assert.equal(await answering.locator("section").count(), 0, "something waits still");
  await answering.leave();

  await until("the treasurer has the answers", async () => {
    await page.reload();
    return (await page.getByText("three offers are missing").isVisible()) && (await page.getByRole("link", { name: "Add it by hand" }).isVisible());
  });
  await looked(page, "proposal-answered");
  await choose(page, "Add it by hand");
  await write(page);
  await page.locator(".figures").getByText("1,350.00 USD").waitFor();

  // Correcting an approved payment needs another approval, and changes nothing until then.
  await choose(page, "Hill Street Shop");
  await page.getByText("Correct this entry").click();
  await fill(page, { "Amount (USD)": "640" });
  await press(page, "Save correction");
  await page.getByText("This correction needs approval.").waitFor();
  await until("the board approves it", async () => {
    const { proposal } = JSON.parse((await board.run(["--format", "json", "book", "proposals"])).split("\n")[0]);
    return (await board.run(["book", "proposals"])).includes("waits for you") && board.json("book", "approve", "Relief fund", proposal);
  });
  await page.locator(".back").click();
  await page.locator(".figures").getByText("1,350.00 USD").waitFor();
  await until("the approval has arrived", async () => {
    await tab(page, "To do");
    return page.getByRole("link", { name: "Finish the correction" }).isVisible();
  });
  await choose(page, "Finish the correction");
  await press(page, "Save correction");
  await page.getByRole("heading", { name: "640.00 USD paid to Hill Street Shop" }).waitFor();
  await page.leave();
});

test("the board continues the book of a treasurer who is lost", async () => {
  await until("the board has the correction", async () => (await board.json("book", "balance", "Relief fund")).held[0].balance === "1360.00");
  const page = await visitor(browser);
  await login(page, board, ben);
  await choose(page, "Books");
  await choose(page, "Relief fund");
  await tab(page, "Funds and accounts");
  await page.getByText("If the treasurer’s computer is lost").click();
  await looked(page, "book-lost");
  await choose(page, "Ask to continue this book");
  await write(page);
  for (const step of ["Approve the new treasurer", "Take over the book"]) {
    await choose(page, "Home");
    await choose(page, step);
    await write(page);
  }
  await page.locator(".figures").getByText("1,360.00 USD").waitFor(); // with all that was in the old one
  await choose(page, "New entry");
  await page.leave();
});
