// The secretary's pages in a meeting of eight items: attendance, the projector and the minutes. Then the node is stopped.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { Node, user } from "./nodes.mjs";

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const passphrase = "a plot for every member";
const longMotion = Array.from({ length: 10 }, (_, i) =>
  `${i + 1}. Every member shall keep their plot cultivated and its paths clear, and shall report any damage to the committee.`).join("\n");

test("a secretary checks members in, writes the minutes and stops the node", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = new Node(home, "Sampleton Garden Society", "node");
  const browser = await open();
  t.after(() => browser.close().then(() => node.stop()).then(() => rm(home, { recursive: true })));
  await node.run(["network", "create", "--name", node.name, "--party", node.name, "--strength", "0", "--private"]);
  await node.start("--web-cast-listen", "127.0.0.1:0");

  const numbers = Array.from({ length: 30 }, (_, i) => String(i + 10));
  const list = path.join(home, "members.csv");
  const unlock = ["--passphrase-file", path.join(home, "passphrase")];
  await writeFile(list, `name,number\n${numbers.map((n) => `Member ${n},M${n}`).join("\n")}`);
  await writeFile(unlock[1], passphrase, { mode: 0o600 });
  await node.run(["vault", "init", ...unlock]);
  const { ballot } = (await node.json("meeting", "define", "--title", "Annual general meeting", "--quorum", "15")).ballot;
  await node.run(["election", "roll", list, "--ballot", ballot, "--cards", path.join(home, "cards"), ...unlock]);

  const meeting = (step, ...args) => node.json("meeting", step, ballot, ...args);
  const motion = (title, details, ...more) => meeting("add", "--title", title, "--motion", "--details", details, ...more);
  await motion("Previous minutes", "That the minutes be approved.");
  await meeting("topic", "Chair’s report");
  await motion("Accounts", "That the accounts be adopted.");
  await motion("Subscription", "That the subscription be £35 from January.");
  await motion("Bicycle shelter", "That a bicycle shelter be built.");
  await meeting("add", "--recorded", "--title", "Election of the treasurer", "--option", "Chloe", "--option", "Dev");
  await motion("New rules", longMotion, "--threshold", "at-least-2/3:valid");
  await meeting("start");
  await meeting("check-in", ...numbers.slice(0, 23).map((n) => `M${n}`), "--names", ...unlock);

  const page = await visitor(browser);
  const at = (tab) => `${node.ready.web}/elections/${ballot}/${tab}`;
  await login(page, node, await user(node, "sam", "officer", "admin"));
  await page.goto(at("attendance"));
  await page.getByRole("link", { name: "Unlock" }).click();
  await page.getByLabel("Passphrase").fill(passphrase);
  await page.keyboard.press("Enter");
  const row = page.locator("li", { hasText: "Member 35" });
  const button = await row.getByRole("button").getAttribute("id");

  // The button is found and used in one step, because a live update may replace it at any time.
  const top = () => page.evaluate((id) => document.getElementById(id).getBoundingClientRect().top, button);
  await page.evaluate((id) => document.getElementById(id).scrollIntoView({ block: "center" }), button);
  const before = await top();
  await press(page, "Check in Member 35");
  await row.locator("button:focus", { hasText: "Check out" }).waitFor();
  assert.ok(Math.abs((await top()) - before) < 2, "the list has moved");

  const decide = async (...result) => {
    await meeting("open", "--by", "hands");
    return meeting("close", ...result);
  };
  await decide("--declare", "carried");
  await page.goto(at("chair"));
  await page.getByText("Add a note to the minutes").click();
  await page.locator("input[name=text]:visible").fill("The auditor’s letter was read.");
  await press(page, "Add the note");
  await page.getByText("[3] The auditor’s letter").waitFor();
  await decide("--count", "yes=21,no=1,abstain=1");
  await meeting("amend", "4", "--wording", "That the subscription be £30 from January.");
  await decide("--count", "yes=12,no=11,abstain=1");
  await decide("--count", "yes=17,no=6");
  await decide("--count", "yes=11,no=11,abstain=2");
  await node.run(["election", "decide", "Bicycle shelter", "--by", "chair", "no"]);
  await decide("--count", "chloe=15,dev=9");

  const projector = await visitor(browser, { viewport: { width: 1280, height: 720 } });
  await projector.goto(await page.getByRole("link", { name: "Projector view" }).getAttribute("href"));
  const fits = async (text) => {
    await projector.getByText(text).waitFor();
    const hidden = await projector.locator("html, .wording").evaluateAll((all) => all.map((e) => e.scrollHeight - e.clientHeight));
    assert.deepEqual(hidden, [0, 0], "a motion of 200 words does not fit the projector");
  };
  await meeting("open", "--by", "paper");
  await fits("10. Every member");
  await looked(projector, "projector-long");
  await meeting("close", "--count", "yes=18,no=6");
  await fits("The motion is carried.");
  await projector.goto(projector.url().replace("/en/", "/ar/")); // which adds a note about the translation
  await fits("10. Every member");
  await looked(projector, "projector-long-arabic");
  await projector.leave();
  await meeting("end");
  await node.run(["election", "certify", ballot]);

  await page.goto(at("agenda"));
  await page.getByLabel("Subject").fill("Any other business");
  await press(page, "Add without a vote");
  await page.getByRole("link", { name: "Any other business", exact: true }).waitFor();
  await looked(page, "agenda-topics");
  await page.goto(at("count"));
  const particulars = { Place: "Sample Hall", Chair: "Amira Sample", Secretary: "Helen Sample", "Apologies for absence": "Gwen Mock" };
  for (const [label, text] of Object.entries(particulars)) await page.getByLabel(label, { exact: true }).fill(text);
  const notes = { "Chair’s report": "All plots are let.\nThe east fence was rebuilt.", "Any other business": "Members asked for a <b>second</b> tap & hose." };
  for (const [title, text] of Object.entries(notes)) {
    const fold = page.locator("details", { hasText: title });
    await fold.locator("summary").click();
    await fold.locator("textarea").fill(text);
  }
  await press(page, "Save");
  await page.getByText("The names and notes are saved.").waitFor();
  await looked(page, "minutes-form");

  const [minutes] = await Promise.all([page.waitForEvent("popup"), press(page, "Print with names")]);
  const [body] = (await minutes.locator("article").innerText()).split("Annex A. The votes");
  assert.match(body, /Gwen Mock[^]*2\. Chair’s report\s+All plots[^]*3\. Accounts\s+The auditor[^]*casting vote[^]*8\. Any other business\s+Members asked for a <b>/);
  const annex = await minutes.locator(".new-page").boundingBox();
  assert.ok(annex.y < 1970, "the minutes need more than two A4 pages before the annex, even in the screen's larger type");
  await minutes.close();
  for (const language of ["en", "ar"]) {
    await page.locator("form[action$=print] select").selectOption(language);
    const [file] = await Promise.all([page.waitForEvent("download"), press(page, "Download for Word")]);
    assert.equal(file.suggestedFilename(), "minutes.docx");
    if (process.env.ALL_PICTURES) await file.saveAs(path.join(process.env.PICTURES, `minutes-${language}.docx`));
  }

  await page.goto(`${node.ready.web}/administration`);
  await page.getByRole("link", { name: "Stop pyvnode" }).click();
  await page.getByRole("heading", { name: "Stop pyvnode" }).waitFor();
  await looked(page, "stop");
  await press(page, "Stop pyvnode");
  await page.getByRole("heading", { name: "pyvnode is stopping" }).waitFor();
  assert.equal(await node.ended, 0);
});
