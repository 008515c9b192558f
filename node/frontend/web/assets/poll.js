// An element with data-poll is updated by loading its page again from time to time. If nothing has changed,
// the node answers with a few bytes.
import { fragment } from './page.js';

const every = 10_000; // ms

async function renew(part) {
  if (document.hidden || part.contains(document.activeElement)) return;
  const answer = await fetch(location.pathname + location.search);
  if (answer.status === 403) location.reload(); // the pass has expired, so the page asks for a card again
  if (!answer.ok) return;
  const page = document.createElement('template');
  fragment(page, await answer.text());
  const now = page.content.querySelector('[data-poll]');
  if (!now) return;
  const folds = part.querySelectorAll('details');
  now.querySelectorAll('details').forEach((fold, i) => (fold.open = folds[i]?.open ?? fold.open));
  if (now.innerHTML !== part.innerHTML) part.replaceChildren(...now.childNodes);
}

for (const part of document.querySelectorAll('[data-poll]')) {
  setInterval(() => renew(part).catch(() => {}), every); // the node is away: it is asked again
}
