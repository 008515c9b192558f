// The pages accept exactly the signatures that nodes accept (ZIP 215), with and without WebCrypto.
import assert from "node:assert/strict";
import path from "node:path";
import { after, before, test } from "node:test";
import { open, plain, visitor } from "./browser.mjs";

// Every encoding of a point of small order, canonical or not.
const smallOrder = [
  "0100000000000000000000000000000000000000000000000000000000000000", "0100000000000000000000000000000000000000000000000000000000000080",
  "0000000000000000000000000000000000000000000000000000000000000000", "0000000000000000000000000000000000000000000000000000000000000080",
  "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
  "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
  "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
  "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a", "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
  "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05", "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
];
const zero = "00".repeat(32);
const groupOrder = "edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010";
const notOnCurve = `02${"00".repeat(31)}`;

// An ordinary key, and an R with a component of small order: only the cofactored equation holds.
const mixed = {
  key: "3cea8537362bd5645c117444130ae987d6770089330e5e1af0635676f9f1e97f",
  message: "7079766e6f64652f656e7472792f310a0401",
  signature: "07a5666a51f6e3aa3761b1e467c35d0264e61dc22ffd9b97b84b57e2a9cdb53a7b8fe105f12e4feafaad6d3e0ac5df05eea75c45c055b6615d715b86575e5a06",
};

const cases = [
  ...smallOrder.flatMap((key) => smallOrder.map((r) => ({ key, message: "01", signature: r + zero, valid: true }))),
  { ...mixed, valid: true },
  { ...mixed, message: "01", valid: false },
  { key: smallOrder[0], message: "01", signature: smallOrder[0] + groupOrder, valid: false },
  { key: smallOrder[0], message: "01", signature: notOnCurve + zero, valid: false },
  { key: notOnCurve, message: "01", signature: smallOrder[0] + zero, valid: false },
];

let browser;
before(async () => (browser = await open()));
after(() => browser?.close());

for (const [host, webCrypto] of [["localhost", true], [plain, false]]) {
  test(`signatures are checked by ZIP 215 ${webCrypto ? "with" : "without"} WebCrypto`, async () => {
    const page = await visitor(browser);
    await page.route("**/*", (route) => {
      const { pathname } = new URL(route.request().url());
      return route.fulfill(pathname.endsWith(".js") ? { path: path.join(process.env.PAGES, pathname) } : { contentType: "text/html", body: "" });
    });
    await page.goto(`http://${host}/`);
    assert.equal(await page.evaluate(() => Boolean(crypto.subtle)), webCrypto);
    const wrong = await page.evaluate(async (all) => {
      const [{ isSigned }, { unhex }] = await Promise.all([import("/assets/entry.js"), import("/assets/bytes.js")]);
      const verdicts = await Promise.all(all.map(({ key, message, signature }) => isSigned(key, unhex(message), unhex(signature))));
      return all.filter(({ valid }, i) => verdicts[i] !== valid);
    }, cases);
    assert.deepEqual(wrong, []);
    await page.leave();
  });
}
