// What the console costs: an idle node with its Live page open, and the page while a thousand records a
// second come in for a minute. Prints figures; see docs/design/benchmarks.md.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { login, open, visitor } from "./browser.mjs";
import { takeFailures } from "./failures.mjs";
import { Node, user } from "./nodes.mjs";

const rate = 1000; // records a second
const seconds = 60;
const pause = (ms) => new Promise((wake) => setTimeout(wake, ms));

const home = await mkdtemp(path.join(tmpdir(), "pyvnode-bench-"));
const node = new Node(home, "Bench", "node");
await node.run(["init", "--public", "--name", "Bench", "--strength", "0"]);
await node.start();
const browser = await open();

// worked returns the seconds of processor time that the node has used.
const worked = async () => {
  const fields = (await readFile(`/proc/${node.process.pid}/stat`, "utf8")).split(") ")[1].split(" ");
  return (Number(fields[11]) + Number(fields[12])) / 100;
};
const idle = async () => {
  const before = await worked();
  await pause(30_000);
  return `${(((await worked()) - before) / 0.3).toFixed(2)}% of a core`;
};

try {
  const anna = await user(node, "anna", "admin");
  await pause(5000);
  console.log(`idle node                     ${await idle()}`);
  const page = await visitor(browser);
  await login(page, node, anna);
  await page.goto(new URL("live", node.ready.web).href);
  await page.getByRole("heading", { name: "Live" }).waitFor();
  console.log(`the same, with the page open  ${await idle()}`);

  await page.evaluate(() => {
    globalThis.seen = { longest: 0, long: 0, rows: 0 };
    new PerformanceObserver((list) => {
      for (const { duration } of list.getEntries()) {
        seen.long++;
        seen.longest = Math.max(seen.longest, duration);
      }
    }).observe({ type: "longtask" }); // over 50 ms
    new MutationObserver(() => (seen.rows = Math.max(seen.rows, document.querySelectorAll("[data-topic] tr, [data-topic] li").length))).observe(document.body, { subtree: true, childList: true });
  });
  const heap = async () => {
    const session = await page.context().newCDPSession(page);
    await session.send("HeapProfiler.collectGarbage");
    return ((await session.send("Runtime.getHeapUsage")).usedSize / 2 ** 20).toFixed(1);
  };
  const records = (await node.run(["mint", "--strength", "1", "--kind", "note", "--count", `${rate * seconds}`, "text=so it goes"])).trim().split("\n");
  const before = { heap: await heap(), worked: await worked() };
  const putting = spawn(process.env.PYVNODE, ["--quiet", "--data", node.data, "put", "--stdin"], { stdio: ["pipe", "ignore", "inherit"] });
  const ended = new Promise((done) => putting.once("exit", done));
  const start = Date.now();
  for (let n = 0; n < rate * seconds; ) {
    const due = Math.min(rate * seconds, Math.floor(((Date.now() - start) * rate) / 1000));
    const some = `${records.slice(n, due).join("\n")}\n`;
    n = due;
    if (!putting.stdin.write(some)) await new Promise((drained) => putting.stdin.once("drain", drained));
    await pause(20);
  }
  putting.stdin.end();
  const code = await ended;
  const took = (Date.now() - start) / 1000;
  const { longest, long, rows } = await page.evaluate(() => globalThis.seen);
  console.log(`${rate * seconds} records in ${took.toFixed(1)} s, exit code ${code}`);
  console.log(`node                          ${(((await worked()) - before.worked) / took * 100).toFixed(0)}% of a core`);
  console.log(`rows in the page, at most     ${rows}`);
  console.log(`tasks over 50 ms              ${long}${long ? `, the longest ${longest} ms` : ""}`);
  console.log(`the page's memory             ${before.heap} MiB before, ${await heap()} MiB after`);
  await page.leave();
  assert.deepEqual(takeFailures(), []);
} finally {
  await browser.close();
  await node.stop();
  await rm(home, { recursive: true });
}
