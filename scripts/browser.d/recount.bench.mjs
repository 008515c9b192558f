// How long the recount page takes for the entry file in RECOUNT_FILE, from opening the page to
// its answer. BenchmarkSecretVotes in ledger/recount/inspect writes such a file.
import { execFileSync } from "node:child_process";
import { statSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { open, visitor } from "./browser.mjs";

const entries = process.env.RECOUNT_FILE;
execFileSync(process.env.PYVNODE, ["receipt", "page", "--recount", "--output", "recount.html"]);
console.log(`the page has ${statSync("recount.html").size} bytes, and the entry file ${statSync(entries).size}`);

const browser = await open();
const session = await browser.newBrowserCDPSession();
const processorSeconds = async () => (await session.send("SystemInfo.getProcessInfo")).processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);

const page = await visitor(browser);
const before = await processorSeconds();
const start = performance.now();
await page.goto(pathToFileURL("recount.html").href);
await page.locator("#files").setInputFiles(entries);
const answer = await page.locator("#lead .answer b").textContent({ timeout: 600_000 });

const elapsed = (performance.now() - start) / 1000;
console.log(`${answer} ${elapsed.toFixed(1)} s, and ${((await processorSeconds()) - before).toFixed(1)} s of processor time`);
await browser.close();
