// The cards that a member's own phone keeps during a meeting. Session storage survives a reload and a discarded tab,
// and ends when the tab is closed.

/** @typedef {{code: string, printed: string}} KeptCard */

const key = 'meeting-cards';

/** @returns {KeptCard[]} */
export function keptCards() {
  try {
    return JSON.parse(sessionStorage.getItem(key) ?? '[]');
  } catch {
    return []; // the browser blocks storage
  }
}

/**
 * keepCards replaces the kept cards. Without storage, they last until the page is reloaded.
 * @param {KeptCard[]} cards
 */
export function keepCards(cards) {
  try {
    if (cards.length === 0) sessionStorage.removeItem(key);
    else sessionStorage.setItem(key, JSON.stringify(cards.map(({ code, printed }) => ({ code, printed }))));
  } catch {
    // The browser blocks storage.
  }
}
