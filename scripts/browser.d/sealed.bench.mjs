// How long a telephone takes to encrypt a sealed vote of ten options: the processor of the browser is
// slowed down four times. Prints figures; see docs/design/benchmarks.md.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { open, visitor } from "./browser.mjs";
import { takeFailures } from "./failures.mjs";

const slower = 4;
const visits = 9; // each as a voter's first

const { belenios } = JSON.parse(await readFile(path.join(process.env.SEALED, "key.json"), "utf8"));
const options = Array.from({ length: 10 }, (_, i) => `Option ${i + 1}`);
const questions = [{ answers: options, blank: true, min: 1, max: 1, question: "Who takes the chair?" }];
const election = JSON.stringify({ ...JSON.parse(belenios.election), questions });
const browser = await open();

async function visit() {
  const page = await visitor(browser);
  await page.route("**/*", (route) => {
    const { pathname } = new URL(route.request().url());
    return pathname === "/" ? route.fulfill({ contentType: "text/html", body: "<!doctype html><title>A vote</title>" }) : route.fulfill({ path: path.join(process.env.PAGES, "assets", pathname) });
  });
  await page.goto("http://localhost/");
  await (await page.context().newCDPSession(page)).send("Emulation.setCPUThrottlingRate", { rate: slower });
  const took = await page.evaluate(async (document) => {
    const [{ cardKey }, sealed] = await Promise.all([import("/card.js"), import("/sealed.js")]);
    const timed = (work) => {
      const start = performance.now();
      return [work(), performance.now() - start];
    };
    const { seed } = cardKey("0000000000000000000E", "00".repeat(32), "00".repeat(32)); // a voter's card is read first
    const [election, reading] = timed(() => { // while the voter reads
      const election = sealed.readElection(document);
      sealed.rehearse(election);
      return election;
    });
    const [vote, encrypting] = timed(() => sealed.encrypt(election, seed, 1, [election.questions[0].options.map((_, i) => i === 3)]));
    const [, checking] = timed(() => sealed.checkOpening(election, vote));
    return { reading, encrypting, checking };
  }, election);
  await page.leave();
  assert.deepEqual(takeFailures(), []);
  return took;
}

try {
  const all = [];
  for (let n = 0; n < visits; n++) all.push(await visit());
  const line = (what, times) => {
    times.sort((a, b) => a - b);
    console.log(`${what.padEnd(44)} ${times[0].toFixed(0)} ms at best, median ${times[(visits - 1) / 2].toFixed(0)} ms`);
  };
  line("reading the election, and a rehearsal", all.map(({ reading }) => reading));
  line("encrypting a vote of ten options", all.map(({ encrypting }) => encrypting));
  line("checking its opening", all.map(({ checking }) => checking));
} finally {
  await browser.close();
}
