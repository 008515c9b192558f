// Shows the totals that the link in a result email opens. Its secret follows the # of the address, which browsers
// send to nobody, so the page posts it.
import { fragment } from './page.js';

const main = /** @type {HTMLElement} */ (document.querySelector('main'));
const offline = /** @type {HTMLElement} */ (main.querySelector('[data-offline]'));
const { hash, pathname } = location;

/** showAnswer replaces the page's content with the totals, or with the reason why the link does not open them. */
async function showAnswer() {
  const body = new URLSearchParams({ secret: hash.slice(1) });
  const answer = await fetch(pathname, { method: 'POST', body, credentials: 'omit' });
  const page = document.createElement('template');
  fragment(page, await answer.text());

  const content = page.content.querySelector('main');
  if (!content) throw new Error('the answer is not a page of the node');
  main.replaceChildren(...content.childNodes);
  document.title = page.content.querySelector('title')?.textContent ?? document.title;
}

for (const link of document.querySelectorAll('.languages a')) {
  /** @type {HTMLAnchorElement} */ (link).hash = hash;
}

// The skip link must not replace the secret, which a reload needs.
document.querySelector('.skip')?.addEventListener('click', (event) => {
  event.preventDefault();
  main.tabIndex = -1;
  main.focus();
});

// A newer email's link differs only in its fragment, so the browser does not load it by itself.
addEventListener('hashchange', () => location.reload());

showAnswer().catch(() => {
  offline.hidden = false;
});
