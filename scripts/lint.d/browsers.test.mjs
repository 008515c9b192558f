// The browser check must reject each kind of feature that would lock out an old phone.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ESLint } from 'eslint';
import config from './browsers.config.mjs';

const eslint = new ESLint({ overrideConfigFile: true, overrideConfig: config });
const problems = async (text, filePath) => (await eslint.lintText(text, { filePath }))[0].messages;

const tooNew = {
  'new.js': [
    '/(?<=a)b/.test("ab");', 'new RegExp("(?<!a)b");', '/a/v;', '/a/d;',
    'await fetch("/");', 'import("./a.js");', 'class A { static b = 1; }', 'class A { #b() {} }', 'class A { static {} }',
    'export const f = (a) => a.at(-1);', 'export const f = (a) => a?.findLast(Boolean);', 'export const f = (a) => a.toSorted();',
    'Object.hasOwn({}, "a");', 'structuredClone({});', 'new BigInt64Array(1);', 'export const f = (view) => view.getBigUint64(0);',
    'export const f = (form) => form.requestSubmit();', 'export const f = (dialog) => dialog.showModal();', 'AbortSignal.timeout(1);',
    'crypto.subtle.digest("SHA-256", new Uint8Array());', 'crypto.randomUUID();', 'new Worker("a.js", { type: "module" });',
    'new Intl.DateTimeFormat("en", { dateStyle: "full" });', 'new Intl.ListFormat("en");', 'new Intl.Segmenter("en");', 'new BroadcastChannel("a");',
  ],
  'new.css': ['p:has(a) { display: none }', 'p { & a { color: red } }', 'p { inset: 0 }', '@layer a { p { color: red } }', 'p { color: light-dark(red, blue) }'],
};

for (const [file, texts] of Object.entries(tooNew)) {
  for (const text of texts) {
    test(`rejects ${text}`, async () => {
      const found = await problems(text, file);
      assert.ok(found.length > 0 && found.every(({ ruleId }) => ruleId), JSON.stringify(found));
    });
  }
}

test('accepts what Safari 14 has', async () => {
  assert.deepEqual(await problems('export const f = (a) => a?.map(String).join("").replaceAll("a", "b") ?? 1n;', 'old.js'), []);
  assert.deepEqual(await problems('@supports selector(:has(a)) { p:has(a) { display: none } }', 'old.css'), []);
});
