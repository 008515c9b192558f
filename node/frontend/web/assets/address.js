// Keeps the result of the address test up to date, so that the page shows when a phone or a certificate arrives.
import { fragment } from './page.js';

const interval = 2000; // ms

/**
 * follow replaces an element's content whenever the node renders it differently.
 * @param {HTMLElement} part
 */
function follow(part) {
  let shown = '';
  setInterval(async () => {
    if (document.hidden) return;
    const html = await fetch(part.dataset.addressState ?? '').then((answer) => answer.json()).catch(() => null);
    if (typeof html === 'string' && html !== shown) fragment(part, (shown = html));
  }, interval);
}

for (const part of document.querySelectorAll('[data-address-state]')) follow(/** @type {HTMLElement} */ (part));
