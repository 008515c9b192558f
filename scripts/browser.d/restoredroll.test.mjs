// After a restore by command, the officer is asked to check the roll, and the pages doubt the backup.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { firstUser, looked, open, picture, visitor } from "./browser.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Node, found, until } from "./nodes.mjs";
import { freeAddress } from "./ports.mjs";
import { vote } from "./voting.mjs";

const password = "correct horse battery";

test("a restored roll is pointed out to the officer and in the result", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const lost = new Node(home, "Club", "lost");
  const fresh = new Node(home, "Club", "fresh");
  const browser = await open();
  t.after(async () => {
    await Promise.all([browser.close(), lost.stop(), fresh.stop()]);
    await rm(home, { recursive: true });
  });
  const disk = path.join(home, "disk");
  const page = await visitor(browser);
  await lost.run(["init", "--public"]);
  await firstUser(page, await lost.start(), "ana", password);
  await lost.run(["election", "define", "--recorded", "--title", "Roof", "--motion", "--voters", "card"]);
  await lost.run(["election", "register", "Roof", "--commit", "ab".repeat(32), "--new-card"]);
  await lost.run(["election", "open", "Roof"]);
  await lost.run(["backup", disk, "--passphrase-file", "-"], password);
  await lost.stop();

  await fresh.run(["restore", disk, "--alone", "--passphrase-file", "-"], password);
  await fresh.start("--web-public-listen", "127.0.0.1:0");
  await page.goto(fresh.ready.web);
  await page.getByLabel("Name").fill("ana");
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("link", { name: "Read the report" }).waitFor();
  await looked(page, "home-restored");

  await page.getByText("These votes were unfinished").getByRole("link", { name: "Roof" }).click();
  await page.getByRole("link", { name: "Check who can vote" }).waitFor();
  await looked(page, "vote-restored");

  await page.goto(fresh.ready.web);
  await page.getByRole("link", { name: "Back up now" }).click();
  await page.getByRole("button", { name: "Make a backup" }).waitFor();
  await page.getByText("on the same disk as the records").waitFor();
  await looked(page, "backup-same-disk");

  await fresh.run(["election", "closing", "Roof"]);
  await fresh.run(["election", "close", "Roof"]);
  await page.goto((await fresh.json("status")).web_public);
  await page.getByRole("link", { name: "Roof" }).first().click();
  await page.getByText("Cards that were cancelled").waitFor();
  await looked(page, "result-restored");
});

test("the report of a restore leads to unlocking, and back", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = new Node(home, "Club", "club");
  const browser = await open();
  t.after(async () => {
    await Promise.all([browser.close(), node.stop()]);
    await rm(home, { recursive: true });
  });
  const disk = path.join(home, "disk");
  const list = path.join(home, "members.csv");
  await writeFile(list, "Name\nKim King\nLeo Lane\n");
  const withPassphrase = (...args) => node.run([...args, "--passphrase-file", "-"], password);

  const page = await visitor(browser);
  await firstUser(page, await node.start(), "ana", password);
  await page.goto("about:blank"); // live updates would fail while the node is stopped
  await node.stop();
  await withPassphrase("vault", "init");
  await node.run(["election", "define", "--recorded", "--title", "Roof", "--motion", "--voters", "card"]);
  await withPassphrase("backup", disk);
  await withPassphrase("election", "roll", list, "--ballot", "Roof", "--cards", path.join(home, "cards"));
  const receipt = path.join(home, "receipt.pdf");
  await writeFile(receipt, "%PDF-1.4\n");
  await node.run(["book", "create", "Relief", "--currency", "GBP"]);
  await node.run(["book", "donate", "Relief", "10.00", "--to", "Bank"]);
  await withPassphrase("book", "pay", "Relief", "2.00", "--from", "Bank", "--ref", "P1", "--receipt", receipt);
  await withPassphrase("restore", disk, "--only", "vault");

  await node.start();
  await page.goto(node.ready.web);
  await page.getByLabel("Name").fill("ana");
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByText("Only some of its files were replaced").waitFor();
  await page.getByRole("link", { name: "Read the report" }).click();
  await page.getByText("of 3 records are presumed missing").waitFor();
  await looked(page, "restore-report-locked");

  await page.getByRole("link", { name: "Unlock private details" }).click();
  await page.getByLabel("Passphrase for private details").fill(password);
  await page.getByRole("button", { name: "Unlock and continue" }).click();
  await page.getByText("of 3 records are missing").waitFor();
  await page.getByRole("link", { name: "Receipts of book entry P1" }).click();
  await page.waitForURL(/entry\?ref=P1$/);
});

test("a moved node asks whether anything was lost, and withdraws its notice", async (t) => {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = new Node(home, "Club", "club");
  const browser = await open();
  t.after(async () => {
    await Promise.all([browser.close(), node.stop()]);
    await rm(home, { recursive: true });
  });
  const page = await visitor(browser);
  await node.run(["init", "--public"]);
  await firstUser(page, await node.start(), "ana", password);
  await node.run(["election", "define", "--recorded", "--title", "Roof", "--motion", "--voters", "card"]);
  await node.run(["election", "register", "Roof", "--commit", "ab".repeat(32), "--new-card"]);
  await node.run(["election", "open", "Roof"]);
  await page.goto("about:blank"); // live updates would fail while the node is stopped
  await node.stop();
  await node.run(["restore", "--copied"]);
  await node.start("--alone", "--web-public-listen", "127.0.0.1:0");

  const member = await visitor(browser);
  const notice = member.getByText("Votes that it received between");
  await member.goto((await node.json("status")).web_public);
  await member.getByRole("link", { name: "Roof" }).first().click();
  await notice.first().waitFor();

  await page.goto(node.ready.web);
  await page.getByLabel("Name").fill("ana");
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("heading", { name: "Home" }).waitFor();
  await picture(page, "home-moved");
  await page.locator('a[href$="/network/moved"]').click();
  await page.getByLabel("Nothing was lost").check();
  await looked(page, "moved");
  await page.getByRole("button", { name: "Save the answer" }).click();

  await until("the notice is gone", async () => {
    await member.reload();
    return (await notice.count()) === 0;
  });
});

for (const [kind, parties] of [["public", { open: ["Club", "Partner"] }], ["private", ["Club"]]]) {
  test(`the voting page has one notice while a restored ${kind} node waits`, async (t) => {
    expectOutages();
    expectFailures(/^403 \w+ \/api\/v1\/(cards|passes)/); // a restart ends passes and challenges
    if (kind === "private") expectFailures(/^502 GET \/api\/v1\/cards\//); // it cannot tell yet who may read
    const address = await freeAddress();
    const network = await found("League", parties, "--web-cast-listen", (node) => (node.name === "Club" ? address : "off"));
    const [club, partner] = network.nodes;
    const fresh = new Node(network.home, "Club", "fresh");
    const browser = await open();
    t.after(async () => {
      await Promise.all([browser.close(), fresh.stop()]);
      await network.end();
    });

    const disk = path.join(network.home, "disk");
    await club.run(["election", "define", "--recorded", "--title", "Roof", "--motion", "--voters", "card"]);
    const { code } = await club.json("election", "register", "Roof", "--commit", "ab".repeat(32), "--new-card");
    await club.run(["election", "open", "Roof"]);
    await club.run(["backup", disk, "--passphrase-file", "-"], password);

    const home = `http://${address}/en`;
    const page = await visitor(browser, { viewport: { width: 375, height: 740 } });
    await vote(page, { address: home, code }, "Yes");
    await page.locator("[data-proof=present]").waitFor({ state: "attached" });

    await Promise.all(network.nodes.map((node) => node.stop()));
    await fresh.run(["restore", disk, "--passphrase-file", "-"], password);
    await fresh.start(...club.options);

    const reopened = await page.context().newPage();
    await reopened.goto(home);
    const notice = (tab) => tab.getByRole("heading", { name: "This site cannot take votes yet" });
    for (const tab of [page, reopened]) {
      await notice(tab).waitFor();
      await tab.locator("[data-proofs] summary").waitFor();
      assert.equal(await tab.locator(".note:visible").count(), 1);
      assert.equal(await tab.locator("main button:visible").count(), 0);
      assert.doesNotMatch(await tab.locator("main").innerText(), /lost|missing|no vote|is in/);
    }
    await looked(page, `vote-paused-${kind}`);

    // The partner returns the vote. Without one, the vote is lost for good.
    if (partner) {
      await partner.peers(fresh);
      await partner.start();
    } else {
      await fresh.run(["confirm-only-copy", "--yes"]);
    }
    for (const tab of [page, reopened]) await notice(tab).waitFor({ state: "hidden", timeout: 60_000 });
    await page.getByRole("heading", { name: partner ? "Your vote is in" : "What you last sent from this device was lost" }).waitFor();
    if (!partner) await reopened.locator("[data-proof-alarm]").getByText("The record has been changed").waitFor();
  });
}
