// One real browser for all tests of pages, and what every page is looked at for.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { expectFailures, plain, watch } from "./failures.mjs";
import { until } from "./nodes.mjs";

const axe = await readFile(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

export { plain };

// open starts the browser. It must be closed.
export const open = () =>
  chromium.launch({
    executablePath: process.env.CHROMIUM,
    args: [`--host-resolver-rules=MAP ${plain} 127.0.0.1`, "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
  });

// visitor returns a page of somebody with a browser of their own. Anything that goes wrong in it fails the current test.
export async function visitor(browser, options = {}) {
  const context = await browser.newContext({ locale: "en-GB", timezoneId: "Africa/Cairo", viewport: { width: 1280, height: 800 }, ...options });
  context.setDefaultTimeout(60_000); // other checks may be using the processor
  watch(context);
  const page = await context.newPage();
  page.leave = () => context.close();
  return page;
}

/**
 * asMember opens a node's member link, after which the visitor can read all its public pages.
 * @param {import("playwright-core").Page} page
 * @param {import("./nodes.mjs").Node} node
 */
export async function asMember(page, node) {
  const { code, url } = await until("the node can make a member link", () => node.json("member-link"));
  const link = new URL(url || `${(await node.json("status")).web_public}/en/members#${code}`);
  link.hostname = "127.0.0.1";
  await page.goto(link.href, { waitUntil: "commit" });
  await page.locator("[data-poll]").waitFor(); // the home page
}

// login logs a user in at the console of a node.
export async function login(page, node, who) {
  await page.goto(node.ready.web);
  await page.getByLabel("Name").fill(who.name);
  await page.getByLabel("Password").fill(who.password);
  await page.getByLabel("Code").fill(await who.code());
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("navigation", { name: "Pages" }).waitFor();
}

/**
 * welcome opens the setup link of a node that was only started. The link redirects, so the form can appear before
 * its script has filled in the setup code.
 * @param {import("playwright-core").Page} page
 * @param {{data: string}} node
 */
export async function welcome(page, node) {
  await page.goto(pathToFileURL(path.join(node.data, "setup.html")).href);
  await page.locator("[data-hide-when-filled][hidden]").waitFor({ state: "attached" });
}

/**
 * firstUser creates the first user of a node that was only started.
 * @param {import("playwright-core").Page} page
 * @param {{data: string}} node
 * @param {string} name
 * @param {string} password
 */
export async function firstUser(page, node, name, password) {
  await welcome(page, node);
  await page.getByLabel("Your name").fill(name);
  await page.getByLabel("Choose a password").fill(password);
  await page.getByLabel("look around").check();
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByRole("heading", { name: "What do you want to do?" }).waitFor();
}

// reauthenticate gives a new code if the page asks for one.
export async function reauthenticate(page, code) {
  await page.waitForLoadState();
  if (!(await page.getByRole("heading", { name: "Confirm that it is you" }).isVisible())) return;
  expectFailures(new RegExp(`^403 \\w+ ${new URL(page.url()).pathname}$`));
  await page.getByLabel("Code", { exact: true }).fill(await code());
  await page.getByRole("button", { name: "Confirm" }).click();
}

// colourRules are the only rules of axe whose results depend on the colour scheme.
const colourRules = ["color-contrast", "link-in-text-block"];

/**
 * accessible fails if axe finds something in the page.
 * @param {import("playwright-core").Page} page
 * @param {string[]} [runOnly] the rules to check; all by default
 */
export async function accessible(page, runOnly) {
  // The page's own policy lets no script in but its own, so this one comes by the debugger.
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(`(() => { ${axe}; globalThis.axe = axe; })()`);
  const { violations } = await page.evaluate((options) => globalThis.axe.run(document, options), { runOnly, resultTypes: ["violations"] });
  assert.deepEqual(
    violations.map((v) => `${v.id}: ${v.help}: ${v.nodes.map((n) => n.html.slice(0, 160)).join(" | ")}`),
    [],
    `axe, at ${page.url()}`,
  );
}

/**
 * picture saves a screenshot of the whole page, if --pictures asks for them. Those that are in docs/images need realistic data.
 * @param {import("playwright-core").Page} page
 * @param {string} name
 */
export async function picture(page, name) {
  await page.evaluate(() => scrollTo(0, 0)); // otherwise the sticky menu is drawn halfway down
  if (process.env.ALL_PICTURES) await page.screenshot({ path: path.join(process.env.PICTURES, `${name}.png`), fullPage: true });
}

// looked checks a page in light, dark and on a telephone, and takes a picture of each and one right-to-left.
export async function looked(page, name) {
  const size = page.viewportSize();
  const views = [
    ["", { colorScheme: "light" }, size],
    ["-dark", { colorScheme: "dark" }, size],
    ["-phone", { colorScheme: "light" }, { width: 375, height: 720 }],
  ];
  for (const [suffix, media, view] of views) {
    await page.emulateMedia(media);
    await page.setViewportSize(view);
    await accessible(page, media.colorScheme === "dark" ? colourRules : undefined);
    const wide = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
    assert.ok(wide <= 0, `${page.url()} is ${wide} px too wide at ${view.width} px`);
    await picture(page, name + suffix);
  }
  const direction = await page.evaluate(() => document.dir);
  await page.evaluate(() => (document.dir = "rtl"));
  await picture(page, `${name}-mirrored`);
  await page.evaluate((before) => (document.dir = before), direction);
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize(size);
}

/**
 * meter counts in the browser itself: every page that a node shows, in any tab, and every press of the mouse.
 * A page counts again on each return to it. Typing is not counted.
 * @param {import("playwright-core").Page} page
 * @returns {Promise<{screens: string[], clicks: number}>}
 */
export async function meter(page) {
  const used = { screens: [], clicks: 0 };
  await page.context().exposeFunction("countClick", () => used.clicks++);
  await page.context().addInitScript(() => addEventListener("pointerdown", () => globalThis.countClick(), true));
  page.context().on("response", (response) => {
    const request = response.request();
    if (!request.isNavigationRequest() || !request.url().startsWith("http") || Math.floor(response.status() / 100) === 3) return;
    used.screens.push(new URL(request.url()).pathname.replace(/[0-9a-f]{64}/, "ID"));
  });
  return used;
}
