// The organiser objects to a voter after the opening, and no page says that the voter was removed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asMember, login, looked, open, visitor } from "./browser.mjs";
import { found, until, user } from "./nodes.mjs";

test("an objection is shown as one, to the officer and to the member", async (t) => {
  const { nodes: [node], end } = await found("Club", ["Club"], "--web-public-listen", "127.0.0.1:0");
  const browser = await open();
  t.after(() => browser.close().then(end));
  const { ballot } = (await node.json("election", "define", "--recorded", "--title", "Roof", "--option", "Yes", "--option", "No")).ballot;
  for (const n of ["1", "2"]) await node.run(["election", "register", ballot, "--voter", `m${n}`, "--commit", n.repeat(64), "--new-card"]);
  await node.run(["election", "open", ballot]);

  const officer = await visitor(browser);
  await login(officer, node, await user(node, "sam", "officer"));
  await officer.goto(`${node.ready.web}/elections/${ballot}/voter/m1`);
  await officer.getByRole("link", { name: "Object to their vote" }).click();
  await officer.getByText("Nobody is removed.").waitFor();
  await looked(officer, "objection-step");
  await officer.getByRole("button", { name: "Object to their vote" }).click();
  await officer.getByRole("link", { name: "The organiser objected" }).waitFor();
  await looked(officer, "objection-voter");
  await officer.getByRole("link", { name: "Who can vote" }).click();
  await officer.getByRole("row", { name: "m1" }).getByText("Disputed").waitFor();
  await looked(officer, "objection-roll");
  assert.match(await node.run(["election", "voters", ballot, "--ids"]), /^m1 .*\(contested\)$/m);

  const member = await visitor(browser);
  await asMember(member, node);
  const story = member.locator("[data-found]");
  await until("the history has the objection", async () => {
    await member.goto(`${node.ready.web_public}/en/elections/${ballot}/my-vote`);
    await member.locator("#who").fill("m1");
    await member.keyboard.press("Enter");
    await story.getByText("History of my vote").click();
    return (await story.innerText()).includes("The organiser disputed a voter.");
  });
  assert.doesNotMatch(await story.innerText(), /withdr/i);
  await looked(member, "objection-history");
});
