// ESLint configuration for JavaScript files that are not listed in exempt.txt.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { languageOptions: { globals: globals.browser } }, // browser tests have functions that run in the page
  { ignores: ['node/frontend/**'], languageOptions: { globals: globals.node } },
];
