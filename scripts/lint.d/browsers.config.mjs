// ESLint configuration that rejects JavaScript and CSS which the oldest supported browsers lack.
// docs/operating/use-the-console.md promises these versions.
import css from '@eslint/css';
import compat from 'eslint-plugin-compat';
import esx from 'eslint-plugin-es-x';
import globals from 'globals';
import { browserMembers } from './members.mjs';

const oldest = { safari: 14, safari_ios: 14, chrome: 90, firefox: 90 };
const browsers = [`safari ${oldest.safari}`, 'ios_saf 14.0-14.4', `chrome ${oldest.chrome}`, `firefox ${oldest.firefox}`];

// Names that a file may use anyway. Unless a comment says otherwise, it tests for the feature first.
/** @type {Record<string, string[]>} */
const optional = {
  'page.js': ['trustedTypes', 'createPolicy'],
  'worker.js': ['trustedTypes', 'createPolicy', 'createScriptURL'],
  'sealed.js': ['toHex'], // not the one of Uint8Array: a method of noble.js's points
  'scan.js': ['BarcodeDetector', 'detect'],
  'entry.js': ['subtle'], // falls back to noble.js
  'noble.js': ['subtle'], // only in asynchronous functions that it does not export
};

// Aggressive mode flags a method by its name, whatever the receiver. These names also belong to
// arrays or to classes of our own, so their rules apply only where the receiver's type is evident.
const ambiguous = /^es-x\/no-(iterator-prototype-(every|filter|find|flatmap|foreach|includes|join|map|reduce|some|take)|set-prototype-difference|uint8array-prototype-tohex|(array|string)-prototype-at)$/;

const newer = [esx.configs['flat/restrict-to-es2021'], esx.configs['flat/restrict-to-es2021-intl-api'], esx.configs['flat/no-new-in-esnext']]
  .flatMap(({ rules }) => Object.keys(rules ?? {}));

const syntax = {
  'NewExpression[callee.name=/^(Shared)?Worker$/]': 'module workers need Safari 15 and Firefox 114: use worker.js, which has a fallback',
  'Property[key.name=/^(dateStyle|timeStyle)$/]': 'dateStyle and timeStyle need Safari 14.1: list the fields',
  ImportExpression: 'import() fails while the node is offline, and after an upgrade: use a static import',
};

/**
 * restrict returns the setting of no-restricted-syntax.
 * @param {(selector: string) => boolean} applies
 */
const restrict = (applies) => ['error', ...Object.entries(syntax).filter(([selector]) => applies(selector)).map(([selector, message]) => ({ selector, message }))];

export default [
  { linterOptions: { noInlineConfig: true } },
  {
    files: ['**/*.js', '**/*.mjs'],
    languageOptions: { globals: globals.browser },
    plugins: { compat, 'es-x': esx, browsers: { rules: { members: browserMembers(oldest) } } },
    settings: { browsers, lintAllEsApis: true, ignoreConditionalChecks: true, 'es-x': { aggressive: true } },
    rules: {
      ...Object.fromEntries(newer.map((rule) => [rule, ambiguous.test(rule) ? ['error', { aggressive: false }] : 'error'])),
      'es-x/no-regexp-lookbehind-assertions': 'error', // ES2018, but not before Safari 16.4
      'es-x/no-shared-array-buffer': 'error',
      'es-x/no-atomics': 'error',
      'es-x/no-weakrefs': 'error',
      'compat/compat': 'error',
      'browsers/members': 'error',
      'no-restricted-globals': ['error', 'BigInt64Array', 'BigUint64Array'],
      'no-restricted-syntax': restrict(() => true),
    },
  },
  ...Object.entries(optional).map(([file, names]) => ({
    files: [`node/frontend/web/assets/${file}`],
    settings: { polyfills: names },
    rules: { 'browsers/members': ['error', ...names] },
  })),
  { files: ['node/frontend/web/assets/worker.js'], rules: { 'no-restricted-syntax': restrict((selector) => !selector.includes('Worker')) } },
  {
    // count.js tests for DecompressionStream first, and starts a classic worker.
    files: ['node/frontend/web/recountpage/{count,worker}.js'],
    settings: { polyfills: ['DecompressionStream', 'Blob.stream'] },
    rules: {
      'browsers/members': ['error', 'stream', 'pipeThrough', 'run'], // run is a method of Go's loader
      'no-restricted-syntax': restrict((selector) => !selector.includes('Worker')),
    },
  },
  {
    files: ['**/*.css'],
    plugins: { css },
    language: 'css/css',
    rules: {
      // Baseline 2020 ends with Safari 14.0, Chrome 87 and Firefox 84. The exceptions only refine
      // spacing, colour or printing: a browser that ignores them still shows a usable page, and
      // appearance always comes with its -webkit- prefix. Other new features go inside @supports.
      'css/use-baseline': ['error', {
        available: 2020,
        allowAtRules: ['page'],
        allowMediaConditions: ['forced-colors', 'scripting'],
        allowProperties: [
          'accent-color', 'appearance', 'color-scheme', 'forced-color-adjust', 'margin-block', 'outline', 'padding-block', 'padding-inline', 'page',
          'resize', 'scroll-padding-bottom',
        ],
        allowPropertyValues: { 'align-content': ['start'], 'align-self': ['start'], 'break-after': ['avoid'], float: ['inline-end'], 'font-family': ['ui-monospace'], 'overflow-wrap': ['anywhere'] },
        allowSelectors: ['focus-visible'],
      }],
    },
  },
];
