// The state of a card that has voted, or whose ballot has ended, outside a meeting.
import { element, when } from './elements.js';
import { showTracker } from './tracker.js';
import { say } from './words.js';

/** @typedef {{action: string, n: number, received?: string, tracker?: string, sealed?: string}} Statement */
/** @typedef {{known: Statement[], ended?: string, unconfirmed?: boolean}} Paper */
/** @typedef {import('./ballotbox.js').Outcome} Outcome */

/**
 * votesOf returns a card's votes and retractions, newest first.
 * @param {Paper} paper
 * @returns {Statement[]}
 */
export const votesOf = ({ known }) => known.filter(({ action, received }) => received && ['cast', 'uncast'].includes(action));

/**
 * hasClosed reports whether voting has ended for everybody.
 * @param {Paper} paper
 * @returns {boolean}
 */
export const hasClosed = ({ ended }) => ended === 'closed' || ended === 'count-started';

/**
 * partsOf returns the names of the page's parts that describe a card.
 * @param {Paper} paper
 * @param {Outcome | undefined} outcome set once voting has closed
 * @param {Set<number>} sent the numbers of the statements that this page sent, which need no warning
 * @returns {string[]}
 */
export function partsOf(paper, outcome, sent) {
  const parts = [];
  if (outcome) parts.push(outcome.verdict === 'counting' ? 'counting' : 'result');

  const [latest, ...earlier] = votesOf(paper);
  if (!latest) return parts;
  parts.push('votes');

  const suspect = earlier.length > 0 && !sent.has(latest.n);
  if (suspect) parts.push('suspect');
  if (latest.action === 'uncast') return outcome ? parts : [...parts, 'taken-back'];

  if (suspect) parts.push('replaced');
  else if (!outcome) parts.push(paper.unconfirmed ? 'sent' : 'in');
  if (paper.unconfirmed) parts.push('unconfirmed');
  if (!latest.sealed) parts.push('choice');
  return parts;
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
    if (action === 'uncast') item.append(element('p', {}, say('taken-back')));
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
  if (!listed) return false;
  if (hasClosed(paper)) return Boolean(listed.counted);
  return Boolean(paper.unconfirmed) || ['closing', 'closed'].includes(listed.status);
}
