// Draws the status of a card's vote, which votestatus.js decides.
import { icon } from './components.js';
import { element, when } from './elements.js';
import { showTracker } from './tracker.js';
import { hasClosed } from './votestatus.js';
import { say } from './words.js';

/** @typedef {import('./votestatus.js').Known} Statement */
/** @typedef {import('./votestatus.js').Paper} Paper */
/** @typedef {Pick<import('./votestatus.js').Status, 'says' | 'mood'>} Message */

/**
 * replaceChanged replaces an element's content unless it is the same, so that a poll neither moves the focus nor makes
 * a screen reader repeat itself. It reports whether there was a change.
 * @param {Element} place
 * @param {(Node | string)[]} content
 */
export function replaceChanged(place, content) {
  const draft = element('div', {}, content);
  if (draft.innerHTML === place.innerHTML) return false;
  place.replaceChildren(...draft.childNodes);
  return true;
}

/**
 * sentences returns a paragraph for each text.
 * @param {string[]} keys
 * @param {string} title of the ballot
 * @returns {HTMLElement[]}
 */
export const sentences = (keys, title) => keys.map((key) => element('p', {}, say(key, { title })));

/**
 * statusBox returns a status as the heading of the page.
 * @param {Message} status
 * @param {string} title of the ballot
 * @param {Node[]} whose the card's name; empty if it needs none
 * @returns {HTMLElement}
 */
export function statusBox({ says, mood }, title, whose) {
  const heading = element('h1', { tabindex: '-1' }, say(says[0], { title }));
  const details = sentences(says.slice(1), title);
  if (whose.length > 0) details.unshift(element('p', {}, element('b', {}, whose)));
  const box = mood === 'good' || mood === 'waiting'
    ? element('div', { class: `hero ${mood}` }, element('span', { class: 'disc' }, icon(mood)), heading, details)
    : element('div', { class: `note ${mood}` }, icon(mood), element('div', { class: 'tight' }, heading, details));
  box.dataset.says = says.join(' ');
  return box;
}

/**
 * unfinishedBox returns the heading for a member who has voted with one card, and still has to with another.
 * @param {Message} status of the vote that was sent
 * @param {string} title of the ballot
 * @param {Node[]} whose the name of that vote's card
 * @returns {HTMLElement}
 */
export function unfinishedBox({ says }, title, whose) {
  const heading = element('h1', { tabindex: '-1' }, say('unfinished'));
  const sent = element('p', {}, whose, ' · ', say(says[0], { title }));
  return element('div', { class: 'note warn' }, icon('warn'), element('div', { class: 'tight' }, heading, sent));
}

/**
 * voteItems returns a list item for each vote, with its time and tracking code but not its choices.
 * @param {Statement[]} votes
 * @returns {HTMLElement[]}
 */
export function voteItems(votes) {
  return votes.map(({ action, received, tracker }, i) => {
    const item = element('li');
    if (votes.length > 1) item.append(element('span', { class: i === 0 ? 'tag warn' : 'tag' }, say(i === 0 ? 'latest' : 'earlier')));
    if (action === 'uncast') item.append(element('p', {}, say('retraction')));
    item.append(element('p', {}, say('received-on', { when: when(received) })));
    if (tracker) item.append(element('small', {}, say('tracker')), element('b', {}, showTracker(tracker)));
    return item;
  });
}

/**
 * isOutdated reports whether a card's paper may have changed, judging by the list of ballots. The node caches that
 * list, so waiting phones do not use up the requests that one address may make.
 * @param {Paper} paper
 * @param {import('./ballotbox.js').ListedBallot | undefined} listed
 * @returns {boolean}
 */
export function isOutdated(paper, listed) {
  if (!listed || paper.withheld) return false;
  if (!paper.open) return listed.status !== 'defined';
  if (paper.extendable) return !listed.extendable;
  if (hasClosed(paper)) return Boolean(listed.counted);
  return !paper.ended && (listed.status !== 'open' || Boolean(listed.extendable));
}
