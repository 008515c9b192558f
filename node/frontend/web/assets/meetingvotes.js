// Warns on a past meeting's page if a card's vote in an item was replaced or does not count. A card's link leads to that page
// after a change of parties.
import { note } from './components.js';
import { element } from './elements.js';
import { rowsOf } from './find.js';
import { passingCard, statusOf } from './lookup.js';
import { needsReading } from './lookupstatus.js';
import { say } from './words.js';

/**
 * warningsOf looks a card up in one item, and returns the note that the member must read, if there is one.
 * @param {DOMStringMap} item
 * @param {string} card
 * @returns {Promise<HTMLElement[]>}
 */
async function warningsOf(item, card) {
  const link = element('a', { href: `${item.lookUp}#${card}` }, say('look-up'));
  try {
    const [story] = await rowsOf(item.voters, item.bits, card);
    if (!story) return [];

    const status = await statusOf(story, item);
    if (!needsReading(story, status)) return [];

    const [heading, ...details] = status.says.map((key) => say(key));
    return [note(status.mood, heading, ...details, link)];
  } catch {
    return [note('bad', say('offline'), link)];
  }
}

/**
 * warn fills in the warnings of all items, and scrolls to the first one.
 * @param {string} card
 */
async function warn(card) {
  const places = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('[data-vote-warning]'));
  for (const place of places) {
    place.replaceChildren(...await warningsOf(place.dataset, card));
    place.hidden = !place.hasChildNodes();
  }

  /** @type {HTMLElement | null} */
  const first = document.querySelector('[data-vote-warning]:not([hidden])');
  first?.focus();
}

if (passingCard) {
  history.replaceState(null, '', location.pathname + location.search);
  warn(passingCard);
}
