// Decides what the look-ups on the public pages say about a vote or a gift. The functions are pure, and return keys of the
// texts in myvote.html and mygift.html.

/** @typedef {{action?: string, class: string, at: {hash: string}}} StoryEvent */

/**
 * A voter's history; see standingStory in package public.
 * @typedef {{events: StoryEvent[], safe?: boolean, left_out?: boolean}} Story
 */

/**
 * What the page and the browser know besides the story.
 * @typedef {object} Context
 * @property {string} [doubt] the text that says why no vote of this ballot can be relied on
 * @property {boolean} [alone] the network has no cosigners, so no vote is ever safe
 * @property {boolean} [lostVote] the ledger has lost a vote that this browser sent
 * @property {boolean} [unanswered] this browser never learned whether the last statement of one of its cards arrived
 * @property {(event: StoryEvent) => boolean} sentHere whether this browser sent an event
 * @property {(event: StoryEvent) => boolean} signedSince whether this browser sent an event, and signed with its card again
 * @property {(event: StoryEvent) => boolean} named whether the visitor asked for an event by its tracking code
 */

/**
 * @typedef {object} Status
 * @property {'good' | 'none' | 'warn' | 'bad'} mood
 * @property {string[]} says a heading, and the sentences below it
 * @property {StoryEvent} [vote] the vote that counts, which the page describes
 */

/**
 * lookUpStatus sums up a voter's story. It says "your vote" only of the last vote that this browser signed with the card.
 * The member has tried to change an earlier one, and a vote from elsewhere may come from somebody who has copied the card.
 * @param {Story} story
 * @param {Context} context
 * @returns {Status}
 */
export function lookUpStatus({ events, safe, left_out: leftOut }, context) {
  const { doubt, alone, lostVote, unanswered, sentHere, signedSince, named } = context;
  if (doubt) return { mood: 'bad', says: [doubt] };
  if (leftOut) return { mood: 'bad', says: ['left-out'] };

  // A withdrawal keeps its verdict after its card has been replaced, but no longer decides.
  const deciding = events.find((event) => ['counted', 'uncast'].includes(event.class)) ?? events.find((event) => event.class === 'withdrawn');
  if (!deciding) return { mood: 'warn', says: unanswered ? ['last-unsure', 'none'] : ['none'] };

  const own = sentHere(deciding);
  const vote = deciding.class === 'counted' ? deciding : undefined;
  if (!own && events.some((event) => event.class !== 'refused' && sentHere(event))) {
    return { mood: 'warn', says: ['overtaken', 'was-it-you', 'overtaken-help', vote ? 'other-counts' : 'none'], vote };
  }
  if (signedSince(deciding)) return { mood: 'warn', says: ['not-latest', 'not-latest-help', vote ? 'earlier-counts' : 'none'], vote };
  if (!vote) return { mood: 'none', says: [own ? deciding.class : `card-${deciding.class}`] };

  if (!own && (lostVote || events.some(sentHere))) return { mood: 'warn', says: ['substitute'], vote };
  if (events.some(named) && !named(vote)) return { mood: 'warn', says: ['replaced'], vote };

  const confirmed = alone || safe;
  if (!own && unanswered) return { mood: 'warn', says: ['last-unsure', confirmed ? 'card-counts' : 'card-so-far'], vote };
  if (!confirmed) return { mood: 'warn', says: [own ? 'so-far' : 'card-so-far'], vote };
  if (own) return { mood: 'good', says: ['counts'], vote };

  const changed = !named(vote) && events.some((event) => event !== vote && event.action === 'cast' && event.class !== 'refused');
  return changed ? { mood: 'warn', says: ['newer', 'card-counts'], vote } : { mood: 'none', says: ['card-counts'], vote };
}

/**
 * needsReading reports whether a member who is on the way to the result must first see the status of their vote.
 * @param {Story} story
 * @param {Status} status
 */
export function needsReading({ events }, { says }) {
  const acted = says[0] === 'last-unsure' || events.some(({ action }) => action !== 'register');
  return acted && !['counts', 'card-counts'].includes(says[0]);
}

/**
 * giftLevel says whether cosigners have confirmed a gift. It returns undefined if the gift has no confirmation level, as in
 * a network without cosigners.
 * @param {{standing?: {state?: string}}} gift
 * @returns {'confirmed' | 'so-far' | undefined}
 */
export function giftLevel({ standing }) {
  if (!standing) return undefined;
  return standing.state === 'confirmed' ? 'confirmed' : 'so-far';
}
