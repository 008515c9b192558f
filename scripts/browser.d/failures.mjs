// Fails a test if a page has a script error, a failed request that the test does not expect, or a request that
// leaves this machine, and if a request hits a bug in a node.
import assert from "node:assert/strict";
import path from "node:path";
import { afterEach } from "node:test";
import { bugs, isRetrying } from "./nodes.mjs";

/** @typedef {import("playwright-core").BrowserContext} Context */

/** plain is a name of this machine that the browser trusts no more than any site without TLS. */
export const plain = "node.example";

/** @type {Set<Context>} */
const contexts = new Set();
/** @type {string[]} */
const failures = [];
/** @type {RegExp[]} */
const expectedInTest = [];
/** @type {RegExp[]} */
const expectedInFile = [];

/**
 * expectFailures allows matching failures during the current test. A failed request reads "404 GET /path", or
 * "net::ERR_CONNECTION_REFUSED GET /path".
 * @param {...RegExp} patterns
 */
export function expectFailures(...patterns) {
  expectedInTest.push(...patterns);
}

/**
 * expectOutages is for a file whose nodes stop or restart while pages are open. It allows lost connections, and
 * live updates that are refused because the session has ended.
 */
export function expectOutages() {
  expectedInFile.push(
    /^net::ERR_(CONNECTION_\w+|EMPTY_RESPONSE|INCOMPLETE_CHUNKED_ENCODING|SOCKET_NOT_CONNECTED) /,
    /^503 GET /,
    /^401 GET /,
  );
}

/** @param {URL} url */
function isLocal({ protocol, hostname }) {
  return ["data:", "blob:", "file:"].includes(protocol) ||
    ["127.0.0.1", "localhost", "[::1]", plain].includes(hostname) ||
    hostname.endsWith(".localhost");
}

/**
 * @param {import("playwright-core").Request} request
 * @param {string | number} reason
 */
function recordFailedRequest(request, reason) {
  if (reason === "net::ERR_ABORTED") return; // the visitor left the page, or the response became a download
  if (request.isNavigationRequest() && reason !== 500 && isRetrying()) return; // the test is waiting for this page
  failures.push(`${reason} ${request.method()} ${new URL(request.url()).pathname}`);
}

/**
 * watch records the failures in all tabs of a browser context.
 * @param {Context} context
 */
export function watch(context) {
  contexts.add(context);
  context.on("close", () => contexts.delete(context));

  context.on("weberror", (event) => failures.push(`script error in ${event.page()?.url()}: ${event.error()}`));
  context.on("console", (message) => {
    // Failed requests are recorded below. Chromium ignores the Opener-Policy on every site without TLS.
    if (message.type() !== "error" || /^Failed to load resource|Opener-Policy header has been ignored/.test(message.text())) return;
    failures.push(`console error in ${message.page()?.url()}: ${message.text()}`);
  });

  context.on("request", (request) => {
    if (!isLocal(new URL(request.url()))) failures.push(`request to another machine: ${request.url()}`);
  });
  context.on("requestfailed", (request) => recordFailedRequest(request, request.failure().errorText));
  context.on("response", (response) => {
    if (response.status() >= 400) recordFailedRequest(response.request(), response.status());
  });
}

/** @returns {string[]} the unexpected failures since the last call */
export function takeFailures() {
  const expected = [...expectedInFile, ...expectedInTest.splice(0)];
  const unexpected = [...new Set(failures.splice(0))].filter((failure) => !expected.some((pattern) => pattern.test(failure)));
  return [...unexpected, ...bugs.splice(0)];
}

/** @param {string} title */
async function photographOpenPages(title) {
  const pages = [...contexts].flatMap((context) => context.pages());
  for (const [i, page] of pages.entries()) {
    const file = path.join(process.env.PICTURES, `failed-${title.replace(/\W+/g, "-")}-${i}.png`);
    await page.screenshot({ path: file, fullPage: true, timeout: 5000 }).catch(() => {}); // the page may have crashed
  }
}

afterEach(async (t) => {
  const unexpected = takeFailures();
  for (const failure of unexpected) t.diagnostic(`unexpected: ${failure}`); // a test reports only its first error
  if (t.error || unexpected.length > 0) await photographOpenPages(t.name);
  assert.deepEqual(unexpected, []);
});
