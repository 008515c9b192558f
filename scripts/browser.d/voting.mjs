// What a voter does on the voting page, for every test that needs a vote.
import { connect, createServer } from "node:net";
import { until } from "./nodes.mjs";

/** @typedef {import("playwright-core").Page} Page */

/**
 * untilListed waits until a site lists a new ballot. The node caches its list for two seconds, and a page needs the
 * list to find a typed code, and to keep a meeting's cards through a reload.
 * @param {string} site
 * @param {string} ballot
 */
export async function untilListed(site, ballot) {
  await until("the voting page lists the ballot", async () => {
    const response = await fetch(`${site}/api/v1/ballots`);
    return (await response.text()).includes(ballot);
  });
}

/**
 * enter opens a card's link, or types its code into the voting page at an address.
 * @param {Page} page
 * @param {string} address
 * @param {string} [code]
 */
export async function enter(page, address, code) {
  await page.goto(address);
  if (code === undefined) return;
  await page.locator("#card").fill(code);
  await page.keyboard.press("Enter");
}

/**
 * choose ticks options by their labels and goes on to the review. It returns the tracking code of a secret vote.
 * @param {Page} page
 * @param {...string} labels
 */
export async function choose(page, ...labels) {
  await page.locator("[data-step=choose]").waitFor(); // until then, the hidden answers of the previous item would match
  for (const label of labels) await page.locator("[data-question] label").filter({ has: page.locator("b").getByText(label, { exact: true }) }).last().locator("input").check();
  await page.locator("[data-step=choose] .go").click();
  await page.locator("[data-step=review]").waitFor();
  return page.locator("[data-step=review] [data-tracker]").textContent();
}

/**
 * received waits until the page says that the vote is received: confirmed by partners, if there are any.
 * @param {Page} page
 */
export const received = (page) => page.locator("[data-level=safe]:visible, [data-level=alone]:visible").waitFor({ timeout: 60_000 });

/**
 * send presses Send on the review, once it takes taps, and waits until the vote is received.
 * @param {Page} page
 */
export async function send(page) {
  await page.locator("[data-step=review] .go").click();
  await received(page);
}

/**
 * vote votes with a card's link, or with { address, code }. It returns the tracking code of a secret vote.
 * @param {Page} page
 * @param {string | {address: string, code: string}} card
 * @param {...string} labels
 */
export async function vote(page, card, ...labels) {
  await (typeof card === "string" ? enter(page, card) : enter(page, card.address, card.code));
  const tracker = await choose(page, ...labels);
  await send(page);
  return tracker;
}

/**
 * moreOptions unfolds a meeting's further options on a phone, and then one of them.
 * @param {Page} page
 * @param {string} name
 */
export async function moreOptions(page, name) {
  await page.getByText("More options").click();
  await page.getByText(name).click();
}

/**
 * meter forwards connections to a site on loopback, and counts the bytes that the site sends, headers included.
 * @param {string} address
 */
export async function meter(address) {
  const { hostname, port } = new URL(address);
  let bytes = 0;
  const server = createServer((client) => {
    const site = connect(Number(port), hostname);
    site.on("data", (chunk) => (bytes += chunk.length));
    for (const [from, to] of [[client, site], [site, client]]) from.on("error", () => to.destroy()).pipe(to);
  });
  await new Promise((listens) => server.listen(0, "127.0.0.1", listens));
  server.unref();
  return { address: `http://127.0.0.1:${server.address().port}`, bytes: () => bytes };
}
