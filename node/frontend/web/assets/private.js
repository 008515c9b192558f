// Opens a page for members with a card or the member link, which is typed or follows the # of the address.
import { BallotBox } from './ballotbox.js';
import { CardError, cardKey, parseCard } from './card.js';
import { logIn } from './pass.js';
import { Refused } from './refused.js';
import { say } from './words.js';

const form = /** @type {HTMLFormElement} */ (document.querySelector('[data-login]'));
const field = /** @type {HTMLInputElement} */ (form.querySelector('input'));
const problem = /** @type {HTMLElement} */ (form.querySelector('.error'));
const { api = '', network = '', ballots = '', next } = form.dataset;
const box = new BallotBox(api, network);
const zero = '0'.repeat(64); // a member link is a card of no network and no ballot

/**
 * unlock tries a code as a card for each version of the ballot, and then as a member link.
 * @param {string} text
 * @returns {Promise<string>} the pass
 */
async function unlock(text) {
  const { code } = parseCard(text);
  for (const ballot of ballots.split(' ').filter(Boolean)) {
    try {
      return await logIn(box, cardKey(code, network, ballot), ballot, true);
    } catch (error) {
      if (!(error instanceof Refused) || error.message !== 'not-registered') throw error;
    }
  }
  return logIn(box, cardKey(code, zero, zero), undefined, true);
}

/** @param {string} text */
async function enter(text) {
  try {
    await unlock(text);
    if (next) location.replace(next);
    else location.reload();
  } catch (error) {
    const wrong = error instanceof CardError || (error instanceof Refused && error.message !== 'busy');
    const suspended = error instanceof Refused && error.message === 'cannot-store';
    problem.replaceChildren(...say(suspended ? 'cannot-store' : wrong ? 'wrong' : 'offline'));
    problem.hidden = false;
    field.setAttribute('aria-invalid', 'true');
  }
}

/** followLink logs in with the member link in the address, and removes it from there. */
function followLink() {
  if (!next || ['', '#main'].includes(location.hash)) return;
  field.value = location.hash.slice(1);
  history.replaceState(null, '', location.pathname);
  enter(field.value);
}

form.addEventListener('submit', (event) => {
  event.preventDefault();
  enter(field.value);
});
form.hidden = false;
/** @type {HTMLElement} */ (document.querySelector('[data-no-script]')).hidden = true;
addEventListener('hashchange', followLink);
followLink();
