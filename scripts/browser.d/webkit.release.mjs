// A secret vote and its recount in WebKitGTK, through Caddy, on a slow link that twelve visitors share.
// scripts/release-check runs it. It needs Caddy, and Debian's webkit2gtk-driver and xvfb.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readFile, rm, truncate } from "node:fs/promises";
import { get } from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
import { freePort } from "./ports.mjs";
import { startCaddy } from "./caddy.mjs";
import { Node, until } from "./nodes.mjs";
import { slowLink } from "./slowlink.mjs";

const visitors = 12;
const uplink = visitors * 100_000; // bits per second
const patience = 900_000; // ms
let home, caddy, club, display, driver, session, site, ballot;

const file = (name) => path.join(home, name);

/** command sends a WebDriver command. Playwright would need its own build of WebKit. */
async function command(route, body = {}, method = "POST") {
  const response = await fetch(session + route, { method, body: JSON.stringify(body) });
  const { value } = await response.json();
  assert.ok(response.ok, `${route}: ${JSON.stringify(value)}`);
  return value;
}

const run = (script, ...args) => command("/execute/sync", { script, args });
const visit = (url) => command("/url", { url });

/** find waits for a visible element. */
async function find(selector) {
  const script = "return [...document.querySelectorAll(arguments[0])].find((one) => one.getClientRects().length > 0)";
  for (const end = Date.now() + patience; Date.now() < end; await sleep(500)) {
    const found = await run(script, selector).catch(() => undefined); // the page may be changing
    if (found) return found;
  }
  return assert.fail(`no ${selector} in: ${await run("return document.body.innerText")}`);
}

const press = async (selector) => run("arguments[0].click()", await find(selector));
const lead = async () => run("return arguments[0].innerText", await find("#lead:not([data-state=page-stalled]) .answer"));

async function startWebKit() {
  display = spawn("Xvfb", ["-displayfd", "1", "-nolisten", "tcp"], { stdio: ["ignore", "pipe", "ignore"] });
  const [number] = await once(display.stdout, "data");
  const env = { ...process.env, DISPLAY: `:${Number(number)}`, WEBKIT_DISABLE_COMPOSITING_MODE: "1", NO_AT_BRIDGE: "1" };
  const port = await freePort();
  driver = spawn("WebKitWebDriver", [`--port=${port}`], { env, stdio: "ignore" });
  await until("the driver listens", () => fetch(`http://127.0.0.1:${port}/status`));

  session = `http://127.0.0.1:${port}/session`;
  const { sessionId } = await command("", { capabilities: { alwaysMatch: { acceptInsecureCerts: true, pageLoadStrategy: "none" } } });
  session += `/${sessionId}`;
}

/** downloadPage fetches the recount page as another visitor. */
async function downloadPage() {
  const options = { ca: await readFile(caddy.roots), family: 4, agent: false, headers: { "Accept-Encoding": "gzip" } };
  const [response] = await once(get(`${site}/results/files/recount.html`, options), "response");
  return gunzipSync(await buffer(response));
}

before(async () => {
  home = await mkdtemp(path.join(tmpdir(), "pyvnode-webkit-"));
  const target = `127.0.0.1:${await freePort()}`;
  caddy = await startCaddy(home, target, "localhost");
  site = `https://localhost:${await slowLink(Number(new URL(caddy.url).port), uplink)}`;

  club = new Node(home, "Club", "club");
  await club.run(["network", "create", "--name", "Club", "--private", "--strength", "0"]);
  const notes = Array.from({ length: 300 }, () => JSON.stringify({ kind: "note", json: { text: randomBytes(15_000).toString("hex") } }));
  await club.run(["put", "--batch", "--stdin"], notes.join("\n")); // more than the buffers on the way can hold
  await club.start("--public-address", `proxy:${site}`, "--public-listen", target);
  await club.run(["receipt", "page", "--recount", "--output", file("recount.html")]);
  await startWebKit();
});
after(async () => {
  await command("", {}, "DELETE").catch(() => {}); // there may be no session
  driver?.kill();
  display?.kill();
  await Promise.all([club?.stop(), caddy?.stop()]);
  await rm(home, { recursive: true });
});

test("a secret vote from WebKit is counted, and its result is witnessed", async () => {
  ({ ballot } = (await club.json("election", "define", "--title", "Roof", "--motion", "--sealed")).ballot);
  const { code } = await club.json("election", "register", ballot, "--commit", "ab".repeat(32), "--new-card");
  await until("the ballot opens", () => club.json("election", "open", ballot));

  await visit(`${site}/en#${code}`);
  await press("[data-question] input[value=yes]");
  await press("[data-step=choose] .go");
  await press("[data-step=review] .go:not([aria-disabled])");
  await find("[data-says=in]");

  await club.run(["election", "closing", ballot]);
  await until("the ballot closes", () => club.json("election", "close", ballot));
  await until("it is decrypted", () => club.json("election", "trustee", "count", ballot));
  await find("[data-says=counted]");
  await until("both proofs are kept", () => run("return document.querySelectorAll('[data-proof=present]').length === 2"));
});

test("WebKit recounts while eleven others download the page", async () => {
  await visit((await club.json("member-link")).link);
  await press(`a[href$="${ballot}"]`);
  await press("a[href*='recount.html']");

  const [answer, ...pages] = await Promise.all([lead(), ...Array.from({ length: visitors - 1 }, downloadPage)]);
  assert.match(answer, /counted 1 vote and got the same result/);
  const whole = await readFile(file("recount.html"));
  assert.ok(pages.every((page) => page.equals(whole)));
});

test("WebKit counts from disk, and says if the page is incomplete", async () => {
  await club.run(["export", "--raw", "--output", file("chain.entries")]);
  await visit(pathToFileURL(file("recount.html")).href);
  await find("[data-state=waiting]");
  const [chooser] = Object.values(await find("#files"));
  await command(`/element/${chooser}/value`, { text: file("chain.entries") });
  assert.match(await lead(), /counted 1 vote/);

  await truncate(file("recount.html"), 2_000_000);
  await command("/refresh");
  await find("[data-state=page-incomplete]");
});
