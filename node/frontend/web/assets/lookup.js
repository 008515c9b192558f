// Gathers this browser's own knowledge of a vote, for the pages that look one up.
import { lookUpStatus } from './lookupstatus.js';
import { savedProofs } from './proofstore.js';
import { browserStorage, lastStatements, storedEntries } from './signedstore.js';
import { hasLostVote } from './witness.js';

/** @typedef {import('./lookupstatus.js').StoryEvent} StoryEvent */

/**
 * The key of the card whose link has led here. After a change of parties, the voting page sends a card through the look-up
 * on its way to the result.
 * @type {string | undefined}
 */
export const passingCard = location.hash.match(/^#result:(\w+)$/)?.[1];

/**
 * wasSentHere reports whether this browser sent an event. On another site than the voting page, it never knows.
 * @param {StoryEvent} event
 * @returns {boolean}
 */
export function wasSentHere({ at }) {
  return storedEntries(browserStorage()).includes(at.hash) || savedProofs().some(([, { hash }]) => hash === at.hash);
}

/**
 * hasSignedSince reports whether this browser sent an event, and then signed another statement with the same card.
 * The key of the event's proof links it to the card's last statement.
 * @param {StoryEvent} event
 * @param {ReturnType<typeof lastStatements>} statements
 * @returns {boolean}
 */
function hasSignedSince({ at }, statements) {
  const keys = savedProofs().filter(([, { hash }]) => hash === at.hash).map(([key]) => key);
  return statements.some(({ id, proofs }) => keys.some((key) => key.startsWith(proofs) && key !== proofs + id));
}

/**
 * statusOf decides what to say about a voter's story.
 * @param {import('./lookupstatus.js').Story} story
 * @param {DOMStringMap} dataset has the ballot's ID, any other IDs on its cards, and its network's quorum
 * @param {{doubt?: string, named?: (event: StoryEvent) => boolean}} [asked] see Context in lookupstatus.js
 * @returns {Promise<import('./lookupstatus.js').Status>}
 */
export async function statusOf(story, { ballot = '', ballots = '', quorum }, { doubt, named = () => false } = {}) {
  const statements = lastStatements(browserStorage(), [ballot, ...ballots.split(' ')]);
  return lookUpStatus(story, {
    doubt,
    named,
    alone: quorum === '0',
    lostVote: await hasLostVote(ballot),
    unanswered: statements.some(({ reply }) => !reply),
    sentHere: wasSentHere,
    signedSince: (event) => hasSignedSince(event, statements),
  });
}
