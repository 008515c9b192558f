// Decides what a member is told about their vote. The functions are pure, and no other code on the voting page may say
// that a vote is in, counted or taken back. They return keys of the texts in cast.html.
import { hex, utf8 } from './bytes.js';
import { sha256 } from './noble.js';

/**
 * The last statement that this browser signed for a card in a ballot.
 * @typedef {object} Signed
 * @property {string} id see identify
 * @property {number} n
 * @property {string} action
 * @property {string} [entry] the hash of the entry in which the node stored it
 * @property {'received' | 'refused' | 'late' | 'unsent'} [reply] the node's reply; unsent if the item closed first
 */

/**
 * A statement that the node has stored.
 * @typedef {{action: string, n: number, sig: string, decides?: boolean, received?: string, tracker?: string}} Known
 */

/**
 * The node's description of a card; see cardPaper in package public.
 * @typedef {object} Paper
 * @property {Known[]} known newest first
 * @property {{action?: string, source?: string, left: number, final?: boolean, stopped?: boolean}} [vote]
 * @property {boolean} [open]
 * @property {string} [ended]
 * @property {boolean} [extendable]
 * @property {boolean} [unconfirmed]
 * @property {boolean} [restored]
 * @property {boolean} [paused] the restored node refuses votes, and may still recover some
 * @property {boolean} [truncated] known may lack older statements
 * @property {string} [reg] the card's registration, which a withheld paper has only if the card is on the roll
 * @property {boolean} [withheld] a private network tells a replaced or withdrawn card nothing more
 */

/**
 * The node's latest answer. It is empty from the signing of a statement until the node has answered again.
 * @typedef {object} Answer
 * @property {Paper} [paper]
 * @property {import('./ballotbox.js').Outcome} [outcome] after the close, outside a meeting
 * @property {boolean} [missing] the node does not know the card or the ballot
 * @property {boolean} [stopped] the meeting lists the item as stopped
 */

/**
 * What became of the last statement. It is "none" if there is none.
 * @typedef {'none' | 'received' | 'stands' | 'superseded' | 'unsure' | 'refused' | 'missed' | 'lost' | 'unsent' | 'stopped'} Fate
 */

/**
 * @typedef {object} Status
 * @property {Fate} fate
 * @property {string[]} says a heading, and the sentences below it
 * @property {'good' | 'waiting' | 'none' | 'warn' | 'bad'} mood
 * @property {boolean} voted whether the card has a vote of its own that counts or awaits confirmation
 */

/** @type {Record<string, Status['mood']>} by heading */
const moods = {
  in: 'good',
  counted: 'good',
  sent: 'waiting',
  'request-sent': 'waiting',
  'card-counts': 'none',
  'card-counted': 'none',
  'card-so-far': 'waiting',
  'no-vote': 'none',
  uncounted: 'none',
};

/** @type {Record<string, string>} the texts for a browser that knows that the card's vote is not its own */
const afterReplacement = { 'card-counts': 'other-counts', 'card-counted': 'other-counted' };

/**
 * identify returns a statement's identifier. It hashes the signature, because the choices could be guessed from a hash
 * of the content.
 * @param {{sig: string}} statement
 * @returns {string}
 */
export const identify = ({ sig }) => hex(sha256(utf8(sig)));

/**
 * hasClosed reports whether the ballot takes no votes from anybody.
 * @param {Paper} paper
 */
export const hasClosed = ({ ended }) => ended === 'closed' || ended === 'count-started';

/** @param {{ended?: string}} paper */
export const isCancelled = ({ ended }) => ended === 'card-replaced' || ended === 'withdrawn';

/**
 * canObject reports whether the result would show a card's objection. The count ignores a card that was cancelled
 * before voting opened.
 * @param {Paper} paper
 */
export const canObject = ({ withheld, reg, vote }) => Boolean(withheld ? reg : vote);

/**
 * votesOf returns a card's votes and retractions, newest first.
 * @param {Paper} paper
 */
export const votesOf = ({ known }) => known.filter(({ action, received }) => received && ['cast', 'uncast'].includes(action));

/**
 * isAlarming reports whether a status has to come before anything else: a statement has failed or may have, or one from
 * elsewhere has replaced it.
 * @param {Pick<Status, 'says' | 'mood'>} status
 */
export const isAlarming = ({ says, mood }) => mood === 'bad' || says[0] === 'overtaken';

/**
 * outlastsPause reports whether a status is shown even while a restored node waits for its peers. A statement that the
 * node lacks is no alarm then, because the peers may return it.
 * @param {Status} status
 */
export const outlastsPause = (status) => isAlarming(status) && !['lost', 'unsure'].includes(status.fate);

/**
 * voteStatus decides what a member is told.
 * @param {Signed | undefined | null} signed undefined if this browser has signed nothing, and null if it cannot know
 * @param {Answer} answer
 * @returns {Status}
 */
export function voteStatus(signed, answer) {
  const { paper } = answer;
  if (answer.stopped || paper?.vote?.stopped) {
    if (signed || paper?.vote?.action === 'cast') return { fate: 'stopped', says: ['discarded'], mood: 'bad', voted: false };
    return { fate: 'none', says: ['no-vote'], mood: 'none', voted: false };
  }

  const last = signed ?? newestStored(paper);
  const fate = last ? fateOf(last, answer) : 'none';
  if (last && fate === 'received') {
    const voted = last.action === 'cast';
    return { fate, says: [voted ? 'sent' : 'request-sent'], mood: 'waiting', voted };
  }

  const voted = paper?.vote?.action === 'cast' && paper.vote.source === 'this';
  const failed = last && !['none', 'stands', 'superseded'].includes(fate);
  const says = failed ? describeFailure(last, fate, answer) : describeCount(signed ? fate : 'none', answer);
  if (failed && !signed) says[0] = 'card-refused';
  const mood = failed ? 'bad' : moods[says[0]] ?? 'warn';
  return { fate, says: [...new Set([...says, ...describeCard(answer)])], mood, voted };
}

/**
 * newestStored stands in for a statement that another browser signed.
 * @param {Paper | undefined} paper
 * @returns {Signed | undefined}
 */
function newestStored(paper) {
  const newest = paper?.known.find(({ action }) => action !== 'challenge');
  return newest && { id: identify(newest), n: newest.n, action: newest.action, reply: 'received' };
}

/**
 * @param {Signed} last
 * @param {Answer} answer
 * @returns {Fate}
 */
function fateOf(last, { paper, missing }) {
  const { reply } = last;
  if (reply === 'unsent') return paper && !paper.ended ? 'none' : 'unsent'; // a restore can reopen an item
  if (paper?.withheld && paper.ended === 'withdrawn') return last.action === 'withdraw' ? 'stands' : 'superseded';

  const stored = paper?.known.find((known) => identify(known) === last.id);
  if (paper && stored) return fateOfStored(stored, paper);

  if (reply === 'late' && (!paper || hasClosed(paper))) return 'missed';
  if (reply === 'late' || reply === 'refused') return 'refused';
  if (paper?.vote) return fateOfAbsent(last, paper);
  if (reply !== 'received' || missing) return 'unsure';
  return paper ? 'none' : 'received';
}

/**
 * @param {Known} stored
 * @param {Paper} paper
 * @returns {Fate}
 */
function fateOfStored(stored, { vote, known }) {
  if (stored.decides) return 'stands';
  if (vote?.source === 'later' || vote?.action === 'withdraw') return 'superseded';
  if (known.some(({ decides, n }) => decides && n > stored.n)) return 'superseded';
  if (stored.action !== 'cast' && vote?.action !== 'cast') return 'stands'; // there was nothing to remove
  return 'refused';
}

/**
 * fateOfAbsent judges a statement that the node lacks. It may be on its way for as long as the node would accept it.
 * @param {Signed} last
 * @param {Paper} paper
 * @returns {Fate}
 */
function fateOfAbsent({ reply, action, n }, paper) {
  const overtaken = action !== 'withdraw' && paper.known.some((known) => known.decides && known.n >= n);
  if (reply === 'received' && overtaken && paper.truncated && !paper.restored) return 'superseded';
  if (reply === 'received' && (paper.restored || paper.vote?.final)) return 'lost';
  if (overtaken || (paper.ended && !hasClosed(paper))) return 'lost';
  return paper.vote?.final ? 'missed' : 'unsure';
}

/**
 * describeFailure says that a statement has had no effect, and what counts instead.
 * @param {Signed} last
 * @param {Fate} fate
 * @param {Answer} answer
 * @returns {string[]}
 */
function describeFailure(last, fate, answer) {
  const { paper } = answer;
  let heading = String(fate);
  if (fate === 'unsure' && last.action !== 'cast') heading = 'request-unsure';
  if (fate === 'missed' && last.action !== 'cast') heading = 'refused';
  if (fate === 'unsent') heading = 'item-closed';
  if (!paper?.vote) return [heading];

  const { action, source } = paper.vote;
  if (answer.outcome?.verdict === 'in-doubt') return [heading, 'in-doubt'];
  if (action !== 'cast') return [heading, isCounted(answer) ? 'uncounted' : 'no-vote'];
  if (source !== 'this') return [heading, ...describeOtherCard(answer)];
  if (!paper.known.some(({ decides, n }) => decides && (n < last.n || fate === 'unsent'))) return [heading, 'card-counts'];
  return [heading, isCounted(answer) && last.action === 'cast' ? 'earlier-counted' : 'earlier-counts'];
}

/**
 * describeCount returns the keys of the sentences that tell a member which vote counts, if any. It is
 * for a member who is not waiting for any statement.
 * @param {Fate} fate of this browser's own last statement
 * @param {Answer} answer
 * @returns {string[]}
 */
function describeCount(fate, answer) {
  const { paper } = answer;
  const own = fate === 'stands';
  const says = describeDeciding(own, answer);

  // A change that this browser did not make may come from somebody who has copied the link.
  if (fate === 'superseded') return ['overtaken', 'was-it-you', 'overtaken-help', ...says.map((key) => afterReplacement[key] ?? key)];
  if (own || paper?.vote?.source !== 'this' || says[0] === 'in-doubt') return says;

  const changed = votesOf(paper).length > 1;
  if (paper.vote.action === 'cast') return changed ? ['replaced', 'replaced-help', 'not-you', ...says] : [...says, 'check-time'];
  return changed && paper.vote.action === 'uncast' ? [...says, 'not-you'] : says;
}

/**
 * describeDeciding returns the keys of the sentences about the statement that decides a card's vote.
 * They attribute the statement to the member only if this browser sent it, and otherwise to the card.
 * @param {boolean} own
 * @param {Answer} answer
 * @returns {string[]}
 */
function describeDeciding(own, answer) {
  const { paper } = answer;
  if (!paper?.vote) return [paper?.ended === 'withdrawn' ? 'withdrawn' : 'unusable'];
  if (answer.outcome?.verdict === 'in-doubt') return ['in-doubt'];

  const { action, source } = paper.vote;
  if (action !== 'cast') {
    if (isCounted(answer)) return ['uncounted'];
    if (paper.unconfirmed) return ['request-sent'];
    if (action === 'withdraw') return ['withdrawn'];
    return action === 'uncast' ? [own ? 'taken-back' : 'card-taken-back', 'no-vote'] : ['no-vote'];
  }

  if (source !== 'this') return describeOtherCard(answer);
  if (isCounted(answer)) return [own ? 'counted' : 'card-counted'];
  if (paper.unconfirmed !== false) return own ? ['sent', 'so-far'] : ['card-so-far'];
  return [own ? 'in' : 'card-counts'];
}

/**
 * describeOtherCard says that a vote counts which this card did not cast.
 * @param {Answer} answer
 */
function describeOtherCard(answer) {
  if (answer.paper?.vote?.source === 'later') return [isCounted(answer) ? 'other-counted' : 'other-counts'];
  return [isCounted(answer) ? 'inherited-counted' : 'inherited-counts', 'inherited-help'];
}

/**
 * describeCard says why the card cannot vote, unless the ballot has closed for good.
 * @param {Answer} answer
 * @returns {string[]}
 */
function describeCard({ paper, missing }) {
  if (missing) return ['card-missing'];
  if (paper?.extendable) return ['extendable'];
  if (!paper?.ended || hasClosed(paper)) return [];

  // A withdrawal no longer decides once its card has been replaced.
  if (paper.ended === 'withdrawn' && paper.vote && paper.vote.action !== 'withdraw') return ['card-replaced'];
  return paper.ended === 'withdrawn' && paper.unconfirmed ? [] : [paper.ended];
}

/** @param {Answer} answer */
const isCounted = ({ paper, outcome }) => Boolean(paper?.vote?.final && outcome && outcome.verdict !== 'counting');

/**
 * cautionFor returns the text that a member must read before signing an action that the node would accept, if any.
 * @param {string} action
 * @param {Paper} paper
 * @returns {string | undefined}
 */
export function cautionFor(action, { vote }) {
  if (!vote || !['cast', 'uncast'].includes(action)) return undefined;
  if (action === 'uncast' && vote.action !== 'cast') return 'no-vote';
  return vote.left === 1 ? 'last-change' : undefined;
}

/**
 * describeReplaced says which vote a new one would replace.
 * @param {Answer} answer
 * @returns {string[]}
 */
export function describeReplaced({ paper }) {
  if (paper?.vote?.action !== 'cast' || paper.ended || paper.vote.source === 'later') return [];
  return [paper.vote.source === 'this' ? 'earlier-counts' : 'inherited-counts', 'replaces'];
}

/**
 * placeInMeeting returns where to show a message about an item, relative to the meeting's current
 * item. A message about another item is shown only if it is a warning. It goes below the current
 * item's result, because above the result it would seem to be about that result.
 * @param {Pick<Status, 'says' | 'mood'>} status
 * @param {string} item the ID of the item that the message is about
 * @param {{item?: string, counted?: boolean}} [current]
 * @returns {'above' | 'below' | 'nowhere'}
 */
export function placeInMeeting(status, item, current = {}) {
  if (item === current.item) return 'above';
  if (!isAlarming(status)) return 'nowhere';
  return current.counted ? 'below' : 'above';
}
