// The cards that a member's own phone keeps until their meeting ends. Each link in an email opens another tab, so the
// cards are in local storage, which all tabs share. Nothing in it is ever sent.
import { cardKey } from './card.js';

/** @typedef {{code: string, printed: string, name?: string}} KeptCard */
/** @typedef {{code: string, name?: string, found: Found}} EnteredCard a card that was looked up */
/** @typedef {import('./ballotbox.js').BallotBox} BallotBox */
/** @typedef {import('./ballotbox.js').Found} Found */
/** @typedef {import('./ballotbox.js').ListedBallot} ListedBallot */

const cardsKey = 'meeting-cards';
const tabKey = 'meeting'; // in session storage: the ballot on the card that this tab last opened

/** @returns {KeptCard[]} the card that was opened last comes first */
export function keptCards() {
  try {
    const cards = JSON.parse(localStorage.getItem(cardsKey) ?? '[]');
    return cards.filter((/** @type {KeptCard} */ { code, printed }) => typeof code === 'string' && typeof printed === 'string');
  } catch {
    return []; // the browser blocks storage
  }
}

/** @param {KeptCard[]} cards */
function write(cards) {
  try {
    if (cards.length > 0) {
      localStorage.setItem(cardsKey, JSON.stringify(cards));
    } else {
      localStorage.removeItem(cardsKey);
      sessionStorage.removeItem(tabKey);
    }
  } catch {
    // Storage is blocked or full, so the cards last until the page is reloaded.
  }
}

/**
 * keepCard stores a card unless it has ended, and lets this tab return to its meeting after a reload.
 * @param {EnteredCard} card if it was typed, it gets the name that its link has brought before
 */
export function keepCard(card) {
  const { code, found: { printed, paper } } = card;
  card.name = card.name ?? keptCards().find((kept) => kept.code === code)?.name;
  if (paper.ended) {
    dropCards((kept) => kept.code === code);
    return;
  }

  write([{ code, printed, name: card.name }, ...keptCards().filter((kept) => kept.code !== code)]);
  try {
    sessionStorage.setItem(tabKey, printed);
  } catch {
    // The browser blocks storage.
  }
}

/**
 * dropCards forgets cards and their names.
 * @param {(card: KeptCard) => boolean} [selects] all by default
 */
export function dropCards(selects = () => true) {
  write(keptCards().filter((card) => !selects(card)));
}

/**
 * isFamiliar reports whether the phone keeps a card already, or another that the same person votes with.
 * @param {Found} found
 * @param {string} network
 */
export function isFamiliar({ keys, paper }, network) {
  const together = [keys, ...paper.related ?? []].map(({ card }) => card);
  return keptCards().some(({ code, printed }) => together.includes(cardKey(code, network, printed).card));
}

/**
 * lookUp fetches a kept card's paper, and forgets the card if it has ended. It returns undefined if the node does not
 * know the card.
 * @param {BallotBox} box
 * @param {KeptCard} card
 * @returns {Promise<EnteredCard | undefined>}
 */
async function lookUp(box, { code, printed, name }) {
  const found = await box.lookUp(code, printed).catch((error) => {
    if (!['not-registered', 'no-such-ballot'].includes(error.message)) throw error;
  });
  if (!found) return undefined;
  if (found.paper.ended) dropCards((kept) => kept.code === code);
  return { code, name, found };
}

/**
 * lookUpKept returns the usable cards that are kept for a meeting.
 * @param {BallotBox} box
 * @param {string} meeting
 * @param {string[]} except the codes to skip
 * @returns {Promise<EnteredCard[]>}
 */
export async function lookUpKept(box, meeting, except) {
  const cards = [];
  for (const kept of keptCards().filter(({ code }) => !except.includes(code))) {
    const card = await lookUp(box, kept);
    if (card && card.found.paper.ballot === meeting && !card.found.paper.ended) cards.push(card);
  }
  return cards;
}

/**
 * lookUpBeside returns the usable cards that are kept for the meeting of a cancelled card.
 * @param {BallotBox} box
 * @param {{code: string, printed: string}} cancelled
 * @returns {Promise<EnteredCard[]>}
 */
export async function lookUpBeside(box, cancelled) {
  if (keptCards().length === 0) return [];

  // A private network may not tell a cancelled card that its meeting was amended.
  const meeting = meetingOf(cancelled, await box.ballots());
  return meeting ? lookUpKept(box, meeting.ballot, [cancelled.code]) : [];
}

/**
 * meetingOf returns the newest version of the meeting on a card, if the node lists it.
 * @param {{printed: string}} card
 * @param {ListedBallot[]} listed
 */
function meetingOf({ printed }, listed) {
  return listed.find(({ ballot, amends = [] }) => ballot === printed || amends.includes(printed));
}

/**
 * statusOf returns the status of the meeting on a card. A meeting that the node does not list is over.
 * @param {{printed: string}} card
 * @param {ListedBallot[]} listed
 */
const statusOf = (card, listed) => meetingOf(card, listed)?.status ?? 'closed';

/**
 * hasEnded asks the node whether the meeting on a card is over.
 * @param {BallotBox} box
 * @param {{printed: string}} card
 */
export const hasEnded = async (box, card) => statusOf(card, await box.ballots()) === 'closed';

/**
 * forgetEndedMeetings drops the cards of meetings that ended while no page was open. It returns the node's ballots.
 * @param {BallotBox} box
 */
export async function forgetEndedMeetings(box) {
  const listed = await box.ballots();
  dropCards((kept) => statusOf(kept, listed) === 'closed');
  return listed;
}

/**
 * lookUpToResume returns the card with which a page starts if it was opened without a link: one of this tab's meeting, or
 * else of a meeting in session. A meeting that is weeks away must not hide the form for another vote's code. The card has
 * ended only if all of them have.
 * @param {BallotBox} box
 * @returns {Promise<EnteredCard | undefined>}
 */
export async function lookUpToResume(box) {
  const listed = await forgetEndedMeetings(box);
  const ofTab = keptCards().filter(({ printed }) => printed === sessionStorage.getItem(tabKey));
  const inSession = keptCards().filter((kept) => statusOf(kept, listed) === 'open');

  let card;
  for (const kept of ofTab.length > 0 ? ofTab : inSession) {
    card = await lookUp(box, kept) ?? card;
    if (card && !card.found.paper.ended) break;
  }
  return card;
}

/**
 * onCardsChange calls back whenever another tab may have changed the cards. A tab that was asleep gets no storage events.
 * @param {() => void} callback
 */
export function onCardsChange(callback) {
  addEventListener('storage', ({ key }) => (key === cardsKey || key === null) && callback());
  document.addEventListener('visibilitychange', () => document.hidden || callback());
}
