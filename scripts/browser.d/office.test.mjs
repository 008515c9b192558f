// An election on four nodes: its office, a desk with the original's programs, one where cards vote, and
// one that watches. A day at the office's desk passes without the mouse.
import assert from "node:assert/strict";
import path from "node:path";
import { after, before, test } from "node:test";
import { writeFile } from "node:fs/promises";
import { accessible, login, looked, open, visitor } from "./browser.mjs";
import { found, until, user } from "./nodes.mjs";
import { vote } from "./voting.mjs";

const day = 40; // voters of the office's own desk
const all = day + 2;
let network, browser, page, watching, office, school, harbour, auditors, ballot, card;

before(async () => {
  network = await found("Sailing club", { cosigners: ["Club office", "Youth section", "Harbour", "Auditors"] },
    "--legacy-listen", "127.0.0.1:0", "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0", "--view-after", "1");
  [office, school, harbour, auditors] = network.nodes;
  browser = await open();
  page = await visitor(browser);
  await login(page, office, await user(office, "olga", "officer", "desk"));
});
after(async () => {
  await browser?.close();
  await network?.end();
});

const number = (n) => `M-${String(n).padStart(3, "0")}`; // of a member
const press = (name) => page.getByRole("button", { name, exact: true }).click();
const at = (where = "") => new URL(`elections/${ballot}${where}`, office.ready.web).href;

// act takes a step of the ballot, which is shown before.
async function act(step, says) {
  await page.goto(at(`/do/${step}`));
  await page.getByText("This cannot be undone.").waitFor();
  for (const tick of await page.locator("main form input[type=checkbox]").all()) await tick.check();
  await page.locator("main form button").click();
  await until(says, async () => {
    await page.goto(at());
    return page.getByText(says).first().isVisible();
  });
}

test("a ballot is defined, and its voters come from a list", async () => {
  await page.goto(new URL("voters", office.ready.web).href);
  await page.getByLabel("Choose a passphrase").fill("a boat for every member");
  await page.getByLabel("Repeat it").fill("a boat for every member");
  await press("Create the vault");
  await page.goto(new URL("elections/new", office.ready.web).href);
  await page.getByLabel("Title").fill("New boat");
  await page.getByLabel("Question", { exact: true }).fill("Which boat do we buy?");
  await page.getByLabel("Options", { exact: true }).fill("Dinghy\nCuter\nNeither");
  await page.getByLabel("Everybody. Each vote is public").check(); // or there would be no desks
  for (const desk of ["Club office", "Youth section"]) await page.getByRole("group", { name: "Where people vote" }).getByLabel(desk).check();
  await page.getByText("Times, contact and other rules").click();
  await page.getByLabel("Programs of the original server can vote").check();
  await page.getByLabel("How many votes a voter may hold for others (proxies)").fill("1");
  const closes = new Date(Date.now() + 30.5 * 86_400_000).toISOString().slice(0, 16);
  await page.getByLabel("Closes (announced time)").fill(closes);
  assert.equal(await page.getByLabel("Time zone").inputValue(), "Africa/Cairo"); // the browser's
  await press("Preview it");
  await page.getByText("This is how voters will see it.").waitFor();
  await page.locator("article").getByText(`${closes.slice(11)} Africa/Cairo`).waitFor();
  await looked(page, "ballot-preview");
  await press("Define this ballot");
  await page.getByRole("heading", { name: "New boat" }).waitFor();
  await page.getByRole("link", { name: "Change the ballot" }).click(); // a boat is spelt wrong
  assert.equal(await page.getByLabel("Closes (announced time)").inputValue(), closes);
  await looked(page, "amend");
  await page.getByLabel("Options", { exact: true }).fill("Dinghy\nCutter\nNeither");
  await press("Preview it");
  await page.getByText("Everybody can see what was changed, and when.").waitFor();
  await press("Change the ballot");
  await page.getByText("Changed before the opening").waitFor();
  await page.getByText("Move the planned end").first().click();
  await looked(page, "ballot-amended");
  ballot = page.url().split("/").at(-1);

  const list = path.join(network.home, "members.csv");
  const rows = Array.from({ length: day }, (_, i) => `Member ${i + 1};${number(i + 1)};Club office;${i === 1 ? number(1) : ""}`);
  await writeFile(list, ["Name;Number;Desk;Proxy", ...rows, "Yara;Y-1;Youth section;", "Carla;C-1;card;", ""].join("\n"));
  const doubtful = path.join(network.home, "doubtful.csv");
  await writeFile(doubtful, "Name;Number;Voter ID;Desk\nAna & Ben Lind;1;a.lind;card\nCem Özil;2;c.ozil;card\nTotal;2;;\n");
  await page.goto(at("/list"));
  await page.getByLabel("File from a spreadsheet").setInputFiles(doubtful);
  await press("Check the list");
  await page.getByText("would be published beside the votes").waitFor();
  await press("Register 2 voters"); // the browser asks for the tick
  await page.locator("input[name=agreed]:invalid").waitFor();
  await looked(page, "list-asks");
  await page.getByLabel("File from a spreadsheet").setInputFiles(list);
  await press("Check the list");
  await page.getByText(`The list can be entered: ${all} new`).waitFor();
  await accessible(page);
  await press(`Register ${all} voters`);
  await page.getByText("The list was entered.").waitFor({ timeout: 60_000 });
  await page.getByRole("link", { name: "Their cards are ready to print." }).click();
  const sheet = page.waitForEvent("popup");
  await press("Open for printing");
  await (await sheet).getByText("Carla").first().waitFor();
  card = await (await sheet).locator(".code").innerText();
  await (await sheet).getByText(`${office.ready.web_cast}/`).first().waitFor(); // no program to be run
  await (await sheet).close();
  await press("Delete these files");
  await page.getByText(`${all} cards and letters in 2 files are destroyed.`).waitFor();
  await looked(page, "step");
  await page.getByRole("link", { name: "Cancel" }).click();
  await page.getByRole("heading", { name: "Cards to print" }).waitFor();
});

test("a voter moves to another desk, and back", async () => {
  for (const desk of ["Club office", "Youth section"]) {
    await page.goto(at("/voters"));
    await page.getByRole("row", { name: "Yara" }).getByRole("checkbox").check();
    await looked(page, "roll");
    await press("Move the chosen voters");
    await page.getByText("1 voter was chosen.").waitFor();
    await page.getByLabel("Will vote by or at").selectOption(desk);
    await looked(page, "move");
    await press("Continue");
    await page.getByText(`1 voter votes here from now on: ${desk}`).waitFor();
    await looked(page, "move-step");
    await press("Move these voters");
    await page.getByText(`1 voter was moved. New place: ${desk}.`).waitFor();
  }
  await page.goto(at("/voters"));
  await page.getByRole("row", { name: "through another voter" }).getByRole("link").click();
  await page.getByRole("row", { name: "Who votes for them" }).getByText("Member 1").waitFor();
  await looked(page, "voter");
  await page.goto(at("/voters"));
  await page.getByRole("row", { name: "Carla" }).getByRole("link").click(); // who has lost her card
  await press("Make a new card");
  await page.getByLabel("I have read this.").check(); // the cards lead to this machine
  await press("Make a new card");
  await page.getByText("The new card or letter is ready.").waitFor();
  await looked(page, "voter-card");
  const sheet = page.waitForEvent("popup");
  await press("Open for printing");
  card = await (await sheet).locator(".code").innerText();
  await (await sheet).close();
});

test("a day at a desk without the mouse", async () => {
  await until("the other desk has the ballot", () => school.run(["election", "serve", ballot]));
  await act("serve", "open for voters");
  await until("the other desk serves", async () => (await office.json("election", "status", ballot)).desks.every(({ serves }) => serves));
  await act("open", "It is open.");
  await page.goto(at("/desk"));
  const focused = (selector) => page.locator(`${selector}:focus`).waitFor();
  for (let n = 1; n <= day; n++) {
    await focused("#voter");
    await page.keyboard.type(number(n)); // as a scanner does
    await page.keyboard.press("Enter");
    await focused("input[type=radio]");
    if (n === 1) await looked(page, "desk");
    await page.keyboard.press(`${(n % 4) + 1}`);
    await page.keyboard.press("Enter");
    await focused("button");
    if (n === 1) {
      await page.locator(".answer").getByText("Member 1", { exact: true }).waitFor();
      await page.locator("main").getByText("Which boat do we buy?").waitFor();
      await looked(page, "desk-review");
    }
    await page.keyboard.press("Enter");
    await page.getByRole("status").getByText("Saved.").waitFor();
    if (n === 1) { // who votes for another one too
      await page.getByText("Votes for these voters too:").waitFor();
      await page.getByRole("button", { name: "Member 2" }).waitFor();
      await looked(page, "desk-proxy");
    }
  }
  await looked(page, "desk-slip");
  const slip = (await page.locator(".slip .code").innerText()).replace("\n", "-");
  for (const [who, where] of [["Yara", "Yara votes at another desk: Youth section"], ["C-1", "Carla votes by card"]]) {
    await page.locator("#voter").fill(who);
    await page.keyboard.press("Enter");
    await page.getByRole("alert").getByText(where).waitFor();
  }
  await page.locator("#voter").fill(slip); // the voter comes back with it
  await page.keyboard.press("Enter");
  await page.getByText("This vote counts.").waitFor();
  await looked(page, "desk-objection");
  await page.getByLabel("In the voter’s words").fill("I chose the dinghy");
  await press("Publish an objection");
  await page.getByText("Publishes this objection to the vote: I chose the dinghy").waitFor();
  await press("Save");
  await page.getByRole("status").getByText("Saved.").waitFor();
  await page.goto(at());
  await page.getByText(`It is open. ${day} of ${all} have voted.`).waitFor();
});

test("an original client votes at the other desk, a card in a telephone, and a fourth party sees it", async () => {
  watching = await visitor(browser);
  await login(watching, auditors, await user(auditors, "ada", "officer"));
  await watching.goto(new URL(`elections/${ballot}`, auditors.ready.web).href);
  await watching.getByText(`It is open. ${day} of ${all} have voted.`).waitFor();

  const yara = await office.json("election", "voters", ballot, "--ids", "--desk", "Youth section");
  const clerk = await user(school, "clerk", "desk");
  const { uuid } = await office.json("election", "list");
  const record = await school.run(["mint", "--strength", "1", "--kind", "vote", `nuuid=${yara.nuuid}`, `buuid=${uuid}`, "vprim=Cutter"]);
  await school.run(["legacy", "client", "--user", clerk.name, "--password-file", `${school.data}-clerk.txt`, school.ready.legacy, "rput", "vote", "-"], record);
  await watching.getByText(`It is open. ${all - 1} of ${all} have voted.`).waitFor(); // by itself

  const telephone = await visitor(browser, { viewport: { width: 375, height: 720 } });
  await vote(telephone, { address: `${harbour.ready.web_cast}/en`, code: card }, "Cutter"); // as it is printed
  await telephone.leave();
  await watching.getByText(`It is open. ${all} of ${all} have voted.`).waitFor();
});

test("the office closes it, and all come to one result", async () => {
  await page.goto(at("/do/closing"));
  await page.getByText(`${all} of ${all} voters have voted`).waitFor();
  await page.getByText("30 days from now").waitFor();
  await looked(page, "closing-early");
  await press("End the vote, and close the ballot");
  await page.locator("[name=sure]:invalid").waitFor(); // it wants to be read
  await act("closing", "It is closed, and the result is final.");
  await page.goto(at("/count"));
  await page.getByText("This result is final.").waitFor();
  await looked(page, "count");
  const cells = await page.locator(".counted tbody td.n:nth-of-type(2)").allInnerTexts();
  assert.ok(cells.length >= 3, "the count shows its options");
  await page.leave();
  const digests = new Set();
  for (const node of network.nodes) {
    await until("the result is final", async () => {
      await watching.goto(`${node.ready.web_public}/en/elections/${ballot}`);
      return watching.getByText("This result is final.").isVisible();
    });
    digests.add(await watching.locator("tr", { hasText: "Digest of the result document" }).locator("code").innerText());
  }
  assert.equal(digests.size, 1);
  await watching.goto(`${auditors.ready.web_public}/en/elections/${ballot}/my-vote`);
  await watching.locator("#who").fill(card);
  await watching.keyboard.press("Enter");
  await watching.locator("[data-found]").getByText("Your vote counts: cast on").waitFor();
  await watching.leave();
});
