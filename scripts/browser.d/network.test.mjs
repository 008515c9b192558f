// The Network page, during the README's tour and in a large network.
import assert from "node:assert/strict";
import { exec, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { looked, open, visitor } from "./browser.mjs";
import { expectOutages } from "./failures.mjs";
import { Node } from "./nodes.mjs";

expectOutages(); // nodes are stopped while their pages are open

let browser;
before(async () => (browser = await open()));
after(() => browser.close());

const table = (page) => page.getByRole("region", { name: "I have / you have" });
const row = (page, party) => table(page).getByRole("row").filter({ has: page.getByRole("rowheader", { name: party }) });
const drawing = (page) => page.getByRole("region", { name: "Picture of the network" });
const box = (page, name) => drawing(page).getByRole("listitem").filter({ hasText: name });

// takeReadmePicture takes a picture of the drawing and the table, without the rest of the page.
async function takeReadmePicture(page) {
  const margin = 16;

  // Both are measured in one step, because a live update may replace them at any time.
  const [top, bottom] = await page.evaluate(() => ["section:has(> .map)", "#holdings"].map((part) => document.querySelector(part).getBoundingClientRect().toJSON()));
  const clip = { x: top.x - margin, y: top.y - margin, width: top.width + 2 * margin, height: bottom.y + bottom.height - top.y + 2 * margin };
  await page.screenshot({ path: path.join(process.env.PICTURES, "practice-network.png"), fullPage: true, clip });
}

test("in the practice network, a stopped party falls behind and catches up", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const options = { cwd: home, env: { HOME: home, TMPDIR: home } };
  const practice = spawn(process.env.PYVNODE, ["practice", "--parties", "4", "--no-browser", "--format", "json"], { ...options, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(practice, "exit");
  t.after(async () => {
    practice.kill();
    await exited;
    await rm(home, { recursive: true });
  });
  const guide = JSON.parse((await Promise.race([once(createInterface(practice.stdout), "line"), exited]))[0]);
  const [write, follow, stop, writeAgain, start, share, check] = guide.steps.map(({ command }) => async () => (await promisify(exec)(command, options)).stdout);

  const page = await visitor(browser);
  await page.goto(guide.link);
  await page.getByRole("button", { name: "Log in" }).click();
  await box(page, "South").getByText("the same as here").waitFor();

  await write();
  assert.match(await follow(), /hops=[1-4] note .*Hello from an original client/);
  await page.getByText("This computer wrote the newest record.").waitFor();

  await stop();
  await writeAgain();
  await row(page, "South").getByText("1 behind").first().waitFor();
  await row(page, "South").locator(".lag").first().waitFor(); // after ten seconds
  assert.equal(await row(page, "East").locator(".lag").count(), 0);

  // A record from another party shows a hop count, in the picture and in the lists.
  const east = new Node(path.dirname(guide.peer_list), "East", "east");
  await east.run(["put", "--kind", "note", "text=hello", "--wait", "confirmed"]);
  await page.getByText(/East wrote the newest record, which arrived here in \d hop/).waitFor();
  await box(page, "South").getByText("offline").waitFor();
  await looked(page, "party-behind");
  if (process.env.ALL_PICTURES) await takeReadmePicture(page);
  const lists = await page.context().newPage();
  for (const name of ["records", "live"]) {
    await lists.goto(new URL(`/${name}`, guide.link).href);
    assert.match(await lists.getByRole("row").filter({ hasText: "East" }).locator("[data-label=Hops]").innerText(), /^[1-4]$/);
  }
  await lists.close();

  const south = start(); // ends when the node does
  await box(page, "South").getByText("the same as here").waitFor();
  await row(page, "South").getByText("behind").first().waitFor({ state: "detached" });
  assert.match(await share(), /^existed by/m);
  assert.match(await check(), /^PASSED/m);

  await page.leave();
  practice.kill("SIGINT");
  assert.equal((await exited)[0], 0);
  await south;
  assert.deepEqual(await readdir(home), []);
});

test("fourteen parties fit, and the table stays scrolled while it is updated", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const names = ["Office", "نادي الحديقة", "The Allotment Society of Upper Sampleton", ..."ABCDEFGHIJK".split("").map((letter) => `Branch ${letter}`)];
  const nodes = names.map((name, i) => new Node(home, name, `node${i}`));
  const [office, partner] = nodes;
  t.after(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await rm(home, { recursive: true });
  });
  const members = [];
  for (const node of nodes.slice(1)) members.push("--member", `${node.name}=${(await node.json("identity", "--create")).origin}`);
  await office.run(["network", "create", "--public", "--party", office.name, "--no-cosigners", ...members]);
  await office.run(["user", "add", "anna", "--admin", "--web-only", "--password-file", "-"], "correct horse battery\n");
  await office.start("--alone");
  await partner.run(["network", "join", path.join(office.data, "genesis.json"), office.ready.listen[0]]);
  await partner.start("--alone");

  const page = await visitor(browser);
  await page.goto((await office.json("web", "login", "anna")).link.replace("#", "?next=/network#"));
  await page.getByRole("button", { name: "Log in" }).click();
  await row(page, partner.name).getByText(/^compared/).waitFor();
  await row(page, "Branch K").getByText("not compared").waitFor();
  assert.equal(await box(page, "").count(), 13);
  await looked(page, "fourteen-parties");

  await page.setViewportSize({ width: 375, height: 720 });

  // A locator finds its element and uses it in two steps, and a live update may replace it in between.
  await page.evaluate(() => (document.getElementById("holdings").scrollLeft = 200));
  await partner.run(["put", "--kind", "note", "text=hello"]);
  await page.getByText("which arrived here in 1 hop.").waitFor();
  assert.equal(await page.evaluate(() => document.getElementById("holdings").scrollLeft), 200);
  await page.leave();
});
