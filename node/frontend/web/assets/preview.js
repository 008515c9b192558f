// Refreshes the preview beside a form while the user types. Without this script, a button does it.
import { fragment } from './page.js';

const pause = 500; // ms without typing before the node is asked

const preview = /** @type {HTMLElement} */ (document.querySelector('[data-preview]'));
const form = /** @type {HTMLFormElement} */ (preview.closest('form'));
let timer = 0;
let latest = 0;

/** refresh replaces the preview with one of the form's current values. */
async function refresh() {
  const request = ++latest;
  const body = new URLSearchParams();
  new FormData(form).forEach((value, name) => body.append(name, String(value)));
  const answer = await fetch(form.action, { method: 'POST', body }).catch(() => null);
  if (!answer?.ok) return;
  const page = document.createElement('template');
  fragment(page, await answer.text());
  const now = page.content.querySelector('[data-preview]');
  if (now && request === latest) preview.replaceChildren(...now.childNodes);
}

form.querySelector('[data-refresh]')?.remove();
form.addEventListener('input', () => {
  clearTimeout(timer);
  timer = window.setTimeout(refresh, pause);
});
