// A file is shared and erased in the console, and checked offline by three independent programs.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFile, truncate, writeFile } from "node:fs/promises";
import path from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { login, looked, open, visitor } from "./browser.mjs";
import { expectFailures } from "./failures.mjs";
import { found, until, user } from "./nodes.mjs";

const name = "<b>Núñez scan.pdf";
const content = Buffer.from("%PDF-1.7\n\0Invoice 17");
const verifier = process.env.VERIFIER;

/** @type {(page: import("playwright-core").Page, label: string) => Promise<void>} */
const press = (page, label) => page.getByRole("button", { name: label, exact: true }).first().click();

/** @type {(page: import("playwright-core").Page, text: string) => Promise<void>} */
const shows = (page, text) => page.getByText(text).first().waitFor();

/** @type {(page: import("playwright-core").Page, ...files: [name: string, bytes: Buffer][]) => Promise<void>} */
const drop = (page, ...files) => page.evaluate((all) => {
  const dataTransfer = new DataTransfer();
  for (const [name, bytes] of all) dataTransfer.items.add(new File([new Uint8Array(bytes)], name));
  document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}, files.map(([name, bytes]) => [name, [...bytes]]));

/** @type {(page: import("playwright-core").Page, link: string) => Promise<string>} */
async function download(page, link) {
  const saving = page.waitForEvent("download");
  await page.getByRole("link", { name: link }).click();
  return (await saving).path();
}

test("a file is shared, checked offline and erased", async (t) => {
  const network = await found("Market", ["Office", "Bakery"]);
  const browser = await open();
  t.after(async () => {
    await browser.close();
    await network.end();
  });
  const [office, bakery] = network.nodes;
  const [sender, recipient] = await Promise.all(network.nodes.map(async (node) => {
    const page = await visitor(browser);
    await login(page, node, await user(node, "sam", "files"));
    await page.getByRole("link", { name: "Files" }).click();
    return page;
  }));

  // The recipient is filling in the form when the file arrives.
  await recipient.getByLabel("Office").check();
  await recipient.getByLabel("File", { exact: true }).setInputFiles({ name: "draft.txt", mimeType: "text/plain", buffer: content });

  await sender.getByLabel("Bakery").check();
  await sender.getByLabel("File", { exact: true }).setInputFiles({ name, mimeType: "application/pdf", buffer: content });
  await press(sender, "Add the file");
  await sender.getByText("The file is added.").waitFor();
  await shows(sender, "Bakery says it received the file");
  await shows(sender, "Save the receipt");
  await looked(sender, "files");

  await shows(recipient, name);
  assert.ok(await recipient.getByLabel("Office").first().isChecked());
  assert.match(await recipient.getByLabel("File", { exact: true }).inputValue(), /draft\.txt$/);
  const copy = await download(recipient, "Download");
  assert.deepEqual(await readFile(copy), content);
  await until("there is a receipt", async () => bakery.json("file", "receipt", (await bakery.json("file", "list")).id));
  const receipt = await download(recipient, "Save the receipt");
  const other = path.join(network.home, "other.pdf");
  await writeFile(other, "%PDF-1.7\n\0Invoice 18");

  await t.test("sha256sum and verify.py confirm it", async () => {
    /** @type {(file: string) => import("node:child_process").SpawnSyncReturns<string>} */
    const verify = (file) => spawnSync("python3", ["-B", verifier, "receipt", receipt, "--genesis", receipt, "--content", file], { encoding: "utf8" });
    const { stdout, stderr } = verify(copy);
    assert.match(stdout, /^content +matches$/m, stderr);
    assert.equal(verify(other).status, 4);

    const line = `${JSON.parse(await readFile(receipt, "utf8")).file}\n`;
    const digest = execFileSync("sha256sum", { input: Buffer.concat([Buffer.from(line), content]), encoding: "utf8" }).slice(0, 64);
    assert.ok(stdout.includes(`"sha256":"${digest}"`), stdout);
  });

  const checker = path.join(network.home, "verify.html");
  await office.run(["receipt", "page", "--output", checker]);
  const openChecker = async () => {
    const page = await visitor(browser, { offline: true });
    await page.goto(pathToFileURL(checker).href);
    return page;
  };

  await t.test("verify.html confirms it", async () => {
    const page = await openChecker();
    await page.locator("fieldset:has(#receipt) input[type=file]").setInputFiles(receipt);
    await until("the receipt is read", () => page.locator("#receipt").inputValue());

    for (const [chosen, answer] of [[[], "File not compared"], [other, "This is not the file"], [copy, `It was recorded as ${name}`]]) {
      await page.locator("#notarised").setInputFiles(chosen);
      await press(page, "Check");
      await page.getByText(answer).waitFor();
    }
    await looked(page, "verify-file");
  });

  await t.test("verify.html drops its answer when any input changes", async () => {
    const page = await openChecker();
    const answer = page.locator("[data-answer]");
    await drop(page, ["receipt", await readFile(receipt)]);
    await until("the receipt is read", () => page.locator("#receipt").inputValue());

    const changes = [
      () => page.locator("#notarised").setInputFiles(other),
      () => page.locator("#network").fill("0"),
      () => page.locator("fieldset:has(#receipt) input[type=file]").setInputFiles(receipt),
      () => drop(page, [name, content]),
      () => page.locator("#receipt").fill("x"),
    ];
    for (const change of changes) {
      await press(page, "Check");
      await answer.waitFor();
      await change();
      assert.ok(await answer.isHidden(), String(change));
    }
  });

  await t.test("verify.html takes a dropped file, before or after its receipt", async () => {
    const invoice = path.join(network.home, "invoice.json");
    await writeFile(invoice, '{"certificate": "none", "receipt": "R-17"}');
    await office.run(["file", "add", invoice]);

    for (const [file, itsReceipt] of [[copy, receipt], [invoice, `${invoice}.receipt`]]) {
      const pair = [["receipt", await readFile(itsReceipt)], ["file", await readFile(file)]];
      for (const order of [pair, pair.toReversed()]) {
        const page = await openChecker();
        for (const dropped of order) await drop(page, dropped);
        await press(page, "Check");
        assert.match(await page.locator("[data-answer]:visible").innerText(), /The file matches/);
        await page.leave();
      }
    }
    await office.run(["file", "erase", (await office.json("verify", `${invoice}.receipt`)).notarised.id, "--yes"]);
  });

  await t.test("all three verifiers say who has the receipt that a file needs", async () => {
    const plain = path.join(network.home, "plain.receipt");
    const { file: line, ...withoutLine } = JSON.parse(await readFile(receipt, "utf8"));
    assert.ok(line);
    await writeFile(plain, JSON.stringify(withoutLine));
    const advice = /that has the file for the file.s\s+own\s+receipt/;

    const python = spawnSync("python3", ["-B", verifier, "receipt", plain, "--genesis", plain, "--content", copy], { encoding: "utf8" });
    assert.match(python.stderr, advice);
    const program = spawnSync(process.env.PYVNODE, ["--data", office.data, "verify", plain, "--content", copy], { encoding: "utf8" });
    assert.match(program.stderr, advice);
    assert.match(program.stderr, /file receipt ID/);

    const page = await openChecker();
    await drop(page, ["receipt", await readFile(plain)]);
    await page.locator("#notarised").setInputFiles(copy);
    await press(page, "Check");
    assert.match(await page.locator("[data-answer]:visible").innerText(), advice);
    await looked(page, "verify-plain-receipt");
    await press(page, "العربية");
    await looked(page, "verify-plain-receipt-arabic");
  });

  await t.test("the page hands the checker over, and takes a saved copy", async () => {
    await sender.getByText("Let somebody check a file").click();
    assert.deepEqual(await readFile(await download(sender, "Save the checker")), await readFile(checker));

    await sender.getByText("Put a saved copy back").click();
    await looked(sender, "files-import");
    await sender.getByLabel("Its receipt").setInputFiles(receipt);
    await sender.getByLabel("Your copy").setInputFiles(copy);
    await press(sender, "Put it back");
    await sender.waitForURL(/files$/);
  });

  await t.test("a file over the limit is refused before it is sent", async () => {
    const large = path.join(network.home, "large.bin");
    await writeFile(large, "");
    await truncate(large, 257 << 20);
    const field = sender.getByLabel("File", { exact: true });
    await field.setInputFiles(large);
    assert.match(await field.evaluate((input) => input.validationMessage), /more than 256 MiB/);
    await field.setInputFiles([]);
  });

  await press(sender, "Erase");
  await sender.getByText("have not said that they erased it: Bakery").waitFor();
  await looked(sender, "files-erase");
  await press(sender, "Erase the file");
  await shows(recipient, "You are asked to erase");
  await recipient.goto(bakery.ready.web);
  const notice = recipient.getByRole("link", { name: "Keep any that you need" });
  await notice.waitFor();
  await looked(recipient, "files-home");
  await notice.click();
  await shows(recipient, "You are asked to erase");
  await looked(recipient, "files-to-erase");
  await recipient.getByText("Keep it instead").click();
  await recipient.getByLabel("Why do you keep it?").fill("tax law");
  await looked(recipient, "files-keep");
  await press(recipient, "Keep the file");
  await shows(sender, "Bakery says it keeps the file");
  await press(recipient, "Erase");
  await press(recipient, "Erase the file");
  await shows(sender, "Bakery says it erased the file");
});

test("a private record is read, shared, checked by three verifiers and erased", async (t) => {
  const network = await found("Trade", ["Supplier", "Buyer", "Haulier"]);
  const browser = await open();
  t.after(async () => {
    await browser.close();
    await network.end();
  });
  const [supplier, buyer, haulier] = network.nodes;
  const document = '{"eur":900,"for":"<b>Núñez"}';
  const writer = await visitor(browser);
  await login(writer, supplier, await user(supplier, "sam", "files"));
  await writer.goto(new URL("files?records=1", supplier.ready.web).href);
  await writer.getByText("Add a private record").click();
  await writer.getByLabel("Kind").fill("invoice");
  await writer.getByLabel("Key").fill("A1");
  await writer.getByLabel("Document").fill("900 euros");
  await writer.getByLabel("Buyer").check();
  expectFailures(/^4\d\d POST .*\/(records|share)/);
  await press(writer, "Add the record");
  await looked(writer, "private-add");
  await writer.getByLabel("Document").fill(document);
  await press(writer, "Add the record");
  await shows(writer, "Buyer says it received");

  const [reader, outsider] = await Promise.all([buyer, haulier].map(async (node) => {
    const page = await visitor(browser);
    await login(page, node, await user(node, "sam", "files"));
    await until("the record is confirmed", async () => (await node.json("state", "--kind", "invoice")).key);
    await page.goto(new URL("records/keys?kind=invoice", node.ready.web).href);
    return page;
  }));
  await shows(outsider, "Private, and not for you to read");
  await shows(reader, document);
  await looked(reader, "private-keys");
  await reader.getByRole("link", { name: "A1" }).click();
  await looked(reader, "private-key");

  await reader.goto(new URL("files", buyer.ready.web).href);
  await reader.getByRole("link", { name: "Private records" }).click();
  await reader.getByRole("link", { name: "Open", exact: true }).click();
  await shows(reader, document);
  await looked(reader, "private-record");
  await reader.getByRole("link", { name: "Share, prove or erase it" }).click();
  await reader.getByText("Share it with others").click();
  await press(reader, "Share it");
  await shows(reader, "at least one other party");
  await reader.locator("form[action$='/share']").getByLabel("Haulier").check();
  await looked(reader, "private-share");
  await press(reader, "Share it");
  await shows(reader, "Haulier says it received");
  await outsider.reload();
  await shows(outsider, document);

  const receipt = await download(reader, "Save the receipt");
  const genuine = JSON.parse(await readFile(receipt, "utf8"));
  const altered = Buffer.from(Buffer.from(genuine.content, "base64").toString().replace("900", "100")).toString("base64");
  const checker = path.join(network.home, "verify.html");
  await supplier.run(["receipt", "page", "--output", checker]);
  for (const [changes, status, printed, shown] of [
    [{}, 0, /"eur": ?900/, /the one that was recorded[^]*"eur":900/],
    [{ file: undefined, content: undefined }, 0, /not in this receipt/, /does not include its document/],
    [{ content: altered }, 4, /document\s+differs/, /is not the/],
    [{ content: undefined }, 4, /document/, /is not the/],
  ]) {
    const file = path.join(network.home, "A1.json");
    await writeFile(file, JSON.stringify({ ...genuine, ...changes }));
    for (const [program, ...args] of [
      ["python3", "-B", verifier, "receipt", file, "--genesis", file],
      [process.env.PYVNODE, "--data", supplier.data, "verify", file],
    ]) {
      const result = spawnSync(program, args, { encoding: "utf8" });
      assert.equal(result.status, status, result.stderr);
      assert.match(result.stdout + result.stderr, printed);
    }

    const page = await visitor(browser, { offline: true });
    await page.goto(pathToFileURL(checker).href);
    await drop(page, ["receipt", await readFile(file)]);
    await until("the receipt is read", () => page.locator("#receipt").inputValue());
    await press(page, "Check");
    assert.match(await page.locator("[data-answer]:visible").innerText(), shown);
    if (Object.keys(changes).length === 0) await looked(page, "private-verified");
    await page.leave();
  }

  await reader.getByText("Put a saved copy back").click();
  await reader.getByLabel("Its receipt").setInputFiles(receipt);
  await press(reader, "Put it back");
  await reader.waitForURL(/files$/);
  await reader.getByRole("link", { name: "Private records" }).click();
  await press(reader, "Erase");
  await shows(reader, "Receipts have the whole document");
  await looked(reader, "private-erase");
  await press(reader, "Erase the file");
  await reader.goto(new URL("records/keys?kind=invoice", buyer.ready.web).href);
  await shows(reader, "Private, and erased");
});
