// The other tests rely on failures.mjs to notice a broken page.
import assert from "node:assert/strict";
import { test } from "node:test";
import { open, visitor } from "./browser.mjs";
import { expectFailures, takeFailures } from "./failures.mjs";

test("failed requests and script errors are recorded in every tab, unless they are expected", async (t) => {
  const browser = await open();
  t.after(() => browser.close());
  const context = (await visitor(browser)).context();
  await context.route("**/*", (route) => route.fulfill({ status: 403 }));
  await context.route("**/dropped", (route) => route.abort("connectionreset"));
  await context.route("**/page", (route) => route.fulfill({
    contentType: "text/html",
    body: `<script>
      Promise.allSettled(["/refused", "/dropped", "/expected"].map((path) => fetch(path))).then(() => { throw new Error("broken"); });
    </script>`,
  }));

  expectFailures(/^403 GET \/expected$/);
  const tab = await context.newPage();
  await Promise.all([context.waitForEvent("weberror"), context.waitForEvent("requestfailed"), tab.goto("http://localhost/page")]);

  assert.deepEqual(takeFailures().sort(), [
    "403 GET /refused",
    "net::ERR_CONNECTION_RESET GET /dropped",
    "script error in http://localhost/page: Error: broken",
  ]);
});
