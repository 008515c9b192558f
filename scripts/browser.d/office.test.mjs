// An election on four nodes: its office, a desk with the original's programs, one where cards vote, and
// one that watches. A day at the office's desk passes without the mouse.
import assert from "node:assert/strict";
import path from "node:path";
import { after, before, test } from "node:test";
import { writeFile } from "node:fs/promises";
import { accessible, asMember, login, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";
import { vote } from "./voting.mjs";

const day = 40; // voters of the office's own desk
const all = day + 2;
let network, browser, page, watching, office, school, harbour, auditors, ballot, card;

before(async () => {
  network = await found("Sailing club", ["Club office", "Youth section", "Harbour", "Auditors"],
    "--legacy-listen", "127.0.0.1:0", "--web-public-listen", "127.0.0.1:0", "--web-cast-listen", "127.0.0.1:0", "--view-after", "1");
  [office, school, harbour, auditors] = network.nodes;
  browser = await open();
  page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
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
  expectFailures(/^422 POST \/votes\/new$/);
  await page.goto(new URL("votes/new", office.ready.web).href);
  await page.getByLabel("Title", { exact: true }).fill("New boat");
  for (const [i, name] of ["Dinghy", "Cuter", "Neither"].entries()) await page.getByLabel(`Candidate ${i + 1}`, { exact: true }).fill(name);
  await page.getByText("Statement and link").first().click();
  await page.getByLabel("Statement of candidate 1").fill("Light enough for the youth section.");
  await page.getByLabel("Link for candidate 1").fill("boats.example");
  for (const fold of ["Quorum and other options", "Language, proxies, weights and more", "Voting at desks"]) await page.getByText(fold, { exact: true }).click();
  await page.getByLabel("Question, if it differs").fill("Which boat do we buy?");
  for (const desk of ["Club office", "Youth section"]) await page.getByLabel(`Desk at ${desk}`).check();
  await page.getByLabel("The original server’s programs can vote").check();
  await page.getByLabel("Proxies per member").fill("1");
  const closes = new Date(Date.now() + 30.5 * 86_400_000).toISOString().slice(0, 16);
  await page.getByLabel("Deadline", { exact: true }).fill(closes);
  assert.equal(await page.getByLabel("Time zone").inputValue(), "Africa/Cairo"); // the browser's
  await press("Save and continue");
  await page.locator("#votes-error").getByText("need a recorded vote").waitFor();
  await looked(page, "define-errors");
  await page.locator("[aria-invalid=true]").fill("https://boats.example/dinghy");
  await page.getByLabel("Everyone who can read the result: a recorded vote").check();
  await press("Save and continue");
  await press("Publish");
  await page.getByRole("link", { name: "New boat" }).click();
  await page.getByText(`${closes.slice(11)} Africa/Cairo`).first().waitFor();
  await page.getByRole("link", { name: "Write the questions" }).click(); // a boat is spelt wrong
  assert.equal(await page.getByLabel("Deadline", { exact: true }).inputValue(), closes);
  await page.getByLabel("Candidate 2", { exact: true }).fill("Cutter");
  await press("Review the changes");
  await looked(page, "amend");
  await press("Save the changes");
  for (const fold of await page.locator("main summary").all()) await fold.click();
  await page.getByText("Edited before opening").waitFor();
  await looked(page, "ballot-amended");
  ballot = page.url().split("/").at(-1);

  const list = path.join(network.home, "members.csv");
  const rows = Array.from({ length: day }, (_, i) => `${["Hannah Berg", "Tomas Novak"][i] ?? `Member ${i + 1}`};${number(i + 1)};Club office;${i === 1 ? number(1) : ""}`);
  await writeFile(list, ["Name;Number;Desk;Proxy", ...rows, "Yara;Y-1;Youth section;", "Carla;C-1;card;", ""].join("\n"));
  const doubtful = path.join(network.home, "doubtful.csv");
  await writeFile(doubtful, "Name;Number;Voter ID;Desk\nAna & Ben Lind;1;a.lind;card\nCem Özil;2;c.ozil;card\nTotal;2;;\n");
  await page.goto(at("/list"));
  await page.getByLabel("Your list of members").setInputFiles(doubtful);
  for (const field of ["#passphrase", "#again"]) await page.locator(field).fill("a boat for every member");
  await press("Check the list");
  await page.getByText("would be published beside the votes").waitFor();
  await press("Add 2 members"); // the browser asks for the tick
  await page.locator("input[name=agreed]:invalid").waitFor();
  await looked(page, "list-asks");
  await page.getByText("Choose another file").click();
  await page.getByLabel("Your list of members").setInputFiles(list);
  await press("Check the list");
  await page.getByText(`${all} members from this file`).waitFor();
  await accessible(page);
  await press(`Add ${all} members`);
  await until("the members are added", async () => (await office.json("election", "status", ballot)).held.registered.number === all);
  await page.goto(at("/cards"));
  await press("Delete the codes");
  await page.getByText("This cannot be undone.").waitFor();
  await looked(page, "step");
  await page.getByRole("link", { name: "Cancel" }).click();
});

test("a voter moves to another desk, and back", async () => {
  for (const desk of ["Club office", "Youth section"]) {
    await page.goto(at("/voters"));
    await page.getByRole("row", { name: "Yara" }).getByRole("checkbox").check();
    await looked(page, "roll");
    await press("Change how the selected members vote");
    await page.getByText("1 member is selected.").waitFor();
    await page.getByLabel("Will use").selectOption(desk);
    await looked(page, "move");
    await press("Review the change");
    await page.getByText(`1 member will use: ${desk}`).waitFor();
    await looked(page, "move-step");
    await press("Change how they vote");
    await page.getByText("1 member was moved.").waitFor();
  }
  await page.goto(at("/voters"));
  await page.getByRole("row", { name: "Votes by proxy" }).getByRole("link").click();
  await page.getByRole("link", { name: "Hannah Berg", exact: true }).waitFor();
  await looked(page, "voter");
  await page.goto(at("/voters"));
  await page.getByRole("row", { name: "Carla" }).getByRole("link").click(); // who has lost her card
  await press("Make a new card");
  await press("Make a new card");
  await page.getByText("The new card is ready").waitFor();
  await looked(page, "voter-card");
  const sheet = page.waitForEvent("popup");
  await press("Print the card");
  card = await (await sheet).locator(".code").innerText();
  await (await sheet).getByText(`${office.ready.web_cast}/`).first().waitFor();
  await (await sheet).close();
});

test("a day at a desk without the mouse", async () => {
  expectFailures(/^4\d\d POST .*\/desk/); // two members come to the wrong desk
  await until("the other desk has the ballot", () => school.run(["election", "serve", ballot]));
  await act("serve", "Open voting");
  await until("the other desk serves", async () => (await office.json("election", "status", ballot)).desks.every(({ serves }) => serves));
  await act("open", `0 of ${all} have voted`);
  await page.goto(at("/desk"));
  const focused = (selector) => page.locator(`${selector}:focus`).waitFor();
  for (let n = 1; n <= day; n++) {
    await focused("#voter");
    await page.keyboard.type(number(n)); // as a scanner does
    await page.keyboard.press("Enter");
    await focused("input[type=radio]");
    await page.waitForLoadState(); // the field gets the focus before the script that handles digits has run
    if (n === 1) await looked(page, "desk");
    await page.keyboard.press(`${(n % 4) + 1}`);
    await page.keyboard.press("Enter");
    await focused("button");
    if (n === 1) {
      await page.getByRole("heading", { name: "Hannah Berg", exact: true }).waitFor();
      await page.locator("main").getByText("Which boat do we buy?").waitFor();
      await looked(page, "desk-review");
    }
    await page.keyboard.press("Enter");
    await page.getByRole("status").getByText("Saved.").waitFor();
    if (n === 1) { // who votes for another one too
      await page.getByText("Also votes as proxy for:").waitFor();
      await page.getByRole("button", { name: "Tomas Novak" }).waitFor();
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
  await page.getByLabel("In the member’s words").fill("I chose the dinghy");
  await press("Review the objection");
  await page.getByText("This objection will be published: I chose the dinghy").waitFor();
  await press("Publish the objection");
  await page.getByRole("status").getByText("Saved.").waitFor();
  await page.goto(at());
  await page.getByText(`${day} of ${all} have voted`).waitFor();
});

test("an original client votes at the other desk, a card in a telephone, and a fourth party sees it", async () => {
  expectFailures(/^403 POST \/api\/v1\/passes$/); // a typed code is tried in both versions of the amended ballot
  watching = await visitor(browser);
  await login(watching, auditors, await user(auditors, "ada", "officer"));
  await watching.goto(new URL(`elections/${ballot}`, auditors.ready.web).href);
  await watching.getByText(`${day} of ${all} have voted`).waitFor();

  const yara = await office.json("election", "voters", ballot, "--ids", "--desk", "Youth section");
  const clerk = await user(school, "clerk", "desk");
  const { uuid } = await office.json("election", "list");
  const record = await school.run(["mint", "--strength", "1", "--kind", "vote", `nuuid=${yara.nuuid}`, `buuid=${uuid}`, "vprim=Cutter"]);
  await school.run(["legacy", "client", "--user", clerk.name, "--password-file", `${school.data}-clerk.txt`, school.ready.legacy, "rput", "vote", "-"], record);
  await watching.getByText(`${all - 1} of ${all} have voted`).waitFor(); // by itself

  const telephone = await visitor(browser, { viewport: { width: 375, height: 720 } });
  await vote(telephone, { address: `${harbour.ready.web_cast}/en`, code: card }, "Cutter"); // as it is printed
  await telephone.leave();
  await watching.getByText(`${all} of ${all} have voted`).waitFor();
});

test("the office closes it, and all come to one result", async () => {
  await page.goto(at("/do/closing"));
  await page.getByText(`${all} of ${all} have voted`).waitFor();
  await page.getByText("30 days from now").waitFor();
  await looked(page, "closing-early");
  assert.equal(await page.getByRole("checkbox").count(), 0); // closing early costs nobody their vote
  await act("closing", "This result is final.");
  await page.getByRole("link", { name: "Check and sign the result" }).click();
  const shown = await page.locator("table.count tbody").innerText();
  assert.match(shown, /Cutter/);
  await looked(page, "sign");
  await press("Sign this result");
  await page.getByText("Signed this result", { exact: true }).waitFor();
  assert.equal(await page.locator("table.count tbody").innerText(), shown);
  await looked(page, "count");
  await page.getByRole("link", { name: "Votes", exact: true }).first().click();
  await looked(page, "votes");
  await page.leave();
  const digests = new Set();
  for (const node of network.nodes) {
    await asMember(watching, node);
    await until("the result is final", async () => {
      await watching.goto(`${node.ready.web_public}/en/elections/${ballot}`);
      return watching.getByText("Final result", { exact: true }).isVisible();
    });
    digests.add(await watching.locator("[data-digest]").textContent());
  }
  assert.equal(digests.size, 1);
  await watching.goto(`${auditors.ready.web_public}/en/elections/${ballot}/my-vote`);
  await watching.locator("#who").fill(card);
  await watching.keyboard.press("Enter");
  await watching.locator("[data-found]").getByText("A vote with this card or slip counts.").waitFor();
  await watching.leave();
});
