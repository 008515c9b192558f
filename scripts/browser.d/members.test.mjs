// The member list in a browser: import, edit, update from a newer file, and use for a vote.
import assert from "node:assert/strict";
import test from "node:test";
import { login, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, user } from "./nodes.mjs";

const list = (text) => ({ name: "members.csv", mimeType: "text/csv", buffer: Buffer.from(text) });

test("a member list is imported, edited, updated and used", async (t) => {
  expectFailures(/^422 POST \/members\//);
  const network = await found("Garden Society", ["Garden Society"]);
  t.after(network.end);
  const [node] = network.nodes;
  const browser = await open();
  t.after(() => browser.close());
  const page = await visitor(browser, { viewport: { width: 1280, height: 800 } });
  const press = (name) => page.getByRole("button", { name }).click();
  const follow = (name) => page.getByRole("link", { name, exact: true }).click();
  await login(page, node, await user(node, "olga", "officer"));

  await follow("Members");
  await follow("Import a list");
  await page.getByLabel("Your list of members").setInputFiles(list("Name,Member number,Email,Town,Status\nIda Marsh,1,ida@example.org,Leeds,active\nTom Reed,2,,York,active\nأمينة يوسف,3,amina@example.org,Hull,active\nOle Berg,4,,Leeds,lapsed\n"));
  for (const field of await page.locator("input[type=password]").all()) await field.fill("a boat for every member");
  await looked(page, "members-import");
  await press("Check the list");
  await press("Leave them out");
  await press("Update the member list");
  await page.getByText("3 members. 1 has no email address.").waitFor();
  await looked(page, "members");

  await follow("Tom Reed");
  await page.getByLabel("Email address", { exact: true }).fill("tom at home");
  await press("Save changes");
  await looked(page, "member");
  await page.getByLabel("Email address", { exact: true }).fill("tom@example.org");
  await press("Save changes");

  await follow("Update from a file");
  await page.getByLabel("Your list of members").setInputFiles(list("Name,Member number,Town\nIda Marsh-Lee,1,Bath\nTom Reed,2,York\nZoë Müller,5,Leeds\n"));
  await press("Check the list");
  await looked(page, "members-changes");
  await page.getByLabel("Keep them").check();
  await press("Update the member list");
  await page.getByText("4 members. 1 has no email address.").waitFor();

  await node.run(["election", "define", "--recorded", "--title", "New roof", "--option", "Yes", "--option", "No", "--voters", "card"]);
  const vote = `${node.ready.web}/elections/${(await node.json("election", "list")).ballot}`;
  await page.goto(`${vote}/list`);
  await looked(page, "vote-members");
  await press("Add 4 members");
  await page.goto(`${vote}/voters`);
  await page.getByText("4 members", { exact: true }).waitFor();
  assert.deepEqual(await page.locator("tbody th a").allInnerTexts(), ["Ida Marsh-Lee", "Tom Reed", "Zoë Müller", "أمينة يوسف"]);
  await looked(page, "vote-roll");
  await follow("Tom Reed");
  await looked(page, "vote-voter");
  await page.goto(`${node.ready.web}/voters`);
  await looked(page, "private-details");
  await page.leave();
});
