// The manual: in the console of a node that is not set up yet, and as files.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { looked, open, visitor, welcome } from "./browser.mjs";
import { Node } from "./nodes.mjs";

let home, node, browser;

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  node = await new Node(home, "Club", "club").start("--web-public-listen", "127.0.0.1:0");
  browser = await open();
});
after(async () => {
  await browser?.close();
  await node?.stop();
  if (home) await rm(home, { recursive: true });
});

// search types a query, and returns the best result.
async function search(page, query) {
  await page.getByRole("searchbox").fill(query);
  await page.keyboard.press("Enter");
  const best = page.locator("#results a").first();
  await best.waitFor();
  return best;
}

test("a page's Help link opens its section, where the manual can be searched", async () => {
  const page = await visitor(browser);
  await welcome(page, node);
  const [help] = await Promise.all([page.waitForEvent("popup"), page.getByRole("link", { name: "Help" }).click()]);
  await help.waitForURL(/\/help\/guides\/first-start\.html#./);
  assert.match(await help.locator(":target").innerText(), /log in/);

  const best = await search(help, "stolen keys");
  await looked(help, "help-search");
  await best.click();
  await help.waitForURL(/emergencies\.html#a-stolen-key$/);

  await help.goto(new URL("help/joining", node.ready.web).href); // it has a drawing, a table and code
  await looked(help, "help-page");
  await page.leave();
});

test("the public pages do not serve the manual", async () => {
  const response = await fetch(new URL("help/index.html", node.ready.web_public));
  assert.equal(response.status, 404);
});

test("the search works without a server", async () => {
  const site = path.join(home, "site");
  await node.run(["man", "--html", "--dir", site]);
  const page = await visitor(browser);
  await page.goto(pathToFileURL(path.join(site, "guides", "install.html")).href);

  await (await search(page, "stolen key")).click();
  await page.waitForURL(/emergencies\.html#a-stolen-key$/);

  await page.goBack();
  for (const question of ["restoring", "How do I restore a backup?"]) {
    await page.getByRole("searchbox").fill(question);
    assert.match(await page.locator("#results a").first().innerText(), /restor/i, question);
  }

  for (const query of ["(xyzzy", "<xyzzy onxyzzy=xyzzy>"]) {
    await page.getByRole("searchbox").fill(query);
    await page.getByText("Nothing was found").waitFor();
  }
  await page.leave();
});

test("the browser finds the same sections as the command", async () => {
  const page = await visitor(browser);
  await page.goto(new URL("help/search.html", node.ready.web).href);

  // Between them, these need every step of a lookup: phrases, endings, beginnings and each kind of typing mistake.
  for (const query of [
    "A member’s email didn't arrive",
    "how do I shut it down?",
    "2FA for the AGM",
    "constructor chasing postponing",
    "reconcil",
    "pasword recieve tresaurer budgett quorom",
    "tie ".repeat(39) + "budget proxy",
  ]) {
    const printed = await node.run(["help", query]);
    const wanted = [...printed.matchAll(/^ +pyvnode help '?([^'\s]+)'?$/gm)].map((match) => match[1]);
    assert.equal(wanted.length, 5, printed);

    await page.getByRole("searchbox").fill(query);
    const links = await page.locator("#results a").evaluateAll((all) => all.map((a) => a.getAttribute("href")));
    wanted.forEach((topic, i) => {
      const [name, anchor = ""] = topic.split("#");
      assert.match(links[i], new RegExp(`${name}(/index)?\\.html#${anchor}`), query);
    });
  }
  await page.leave();
});

test("the changelog links to the manual", async () => {
  const page = await visitor(browser);
  await page.goto(new URL("help/changelog", node.ready.web).href);
  await page.getByRole("main").getByRole("link", { name: "Upgrading", exact: true }).first().click();
  await page.waitForURL(/\/help\/operating\/upgrading\.html$/);
  await page.leave();
});
