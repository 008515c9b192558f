// One secret vote in Debian's firefox-esr, or in the program that FIREFOX names. scripts/release-check runs it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { launch } from "puppeteer-core"; // Playwright needs its own build of Firefox
import { Office } from "./modeloffice.mjs";

const timeout = 120_000; // ms

test("a secret vote from Firefox is counted", async (t) => {
  const office = new Office({ secret: true, membersOnly: true });
  t.after(() => office.end());
  await office.define();
  const code = await office.issue("ana");
  await office.open();

  const browser = await launch({ browser: "firefox", executablePath: process.env.FIREFOX ?? "/usr/bin/firefox-esr", timeout });
  t.after(() => browser.close());
  t.diagnostic(await browser.version());
  const page = await browser.newPage();
  const find = (selector) => page.waitForSelector(selector, { visible: true, timeout });
  const press = async (selector) => (await find(selector)).click();

  await page.goto(`${office.site}/en`, { timeout });
  await (await find("#card")).type(code);
  await press("[data-step=card] .go");
  await press("[data-question] input[value=no]");
  await press("[data-step=choose] .go");
  await press("[data-step=review] .go:not([aria-disabled])");
  await find("[data-says=in]");

  await office.close();
  await find("[data-says=counted]");
  assert.deepEqual(await office.totals(office.printed), [0, 1, 0]);
});
