// Reads the signed definition of the ballot that a card votes in. Whether the vote is secret follows from the ID on
// the card, never from the node's word. Package casting does the same in Go.
import { readEntry } from './entry.js';
import { must, originOf, unbase64 } from './form.js';
import { Dict } from './pack.js';
import { contentID } from './record.js';

/** @typedef {{trustees: string[], threshold: number}} Sealed */
/** @typedef {{sealed?: Sealed, secret: boolean}} Meeting */
/**
 * @typedef {object} Definition
 * @property {string} id
 * @property {string} registrar
 * @property {string[]} amends
 * @property {string} title
 * @property {object[]} questions
 * @property {number} rules
 * @property {string} voters
 * @property {boolean} weights
 * @property {number} proxies
 * @property {Sealed} [sealed]
 * @property {Meeting} [meeting]
 * @property {string} [item] the ID of its meeting
 */
/**
 * The entries that a node gives for a card. Former defines the ballot on the card, if that was amended. For an item,
 * meeting has the entries of the meeting on the card.
 * @typedef {{definition_entry: string, former?: string, meeting?: Entries}} Entries
 */

const sealedRules = 2; // the first rules with secret ballots
const meetingRules = 4; // the first rules with meetings
const proofRules = 5; // the first rules that require share proofs

/**
 * plain returns a value of a record without its types.
 * @param {unknown} value
 * @returns {any}
 */
export function plain(value) {
  if (value instanceof Dict) return Object.fromEntries(value.pairs.map((/** @type {[string, unknown]} */ [key, of]) => [key, plain(of)]));
  if (Array.isArray(value)) return value.map(plain);
  return typeof value === 'bigint' ? Number(value) : value;
}

/**
 * readDefinition reads an entry that defines a ballot in its registrar's log.
 * @param {string} raw the entry in base64
 * @returns {Promise<Definition>}
 */
async function readDefinition(raw) {
  const { header, dict } = await readEntry(unbase64(raw));
  const { registrar, amends = [], title, questions, voters, weights, proxies = 0, rules, sealed, meeting, item } = plain(dict.get('PayLoad'));
  must(header.origin === originOf(registrar));
  const definition = {
    id: contentID(dict), registrar, amends, title, questions, rules, voters, weights: weights === 1, proxies,
    sealed: rules >= sealedRules ? sealed : undefined,
  };
  if (!(rules >= meetingRules)) return definition;
  const keyholders = meeting?.trustees && { trustees: meeting.trustees, threshold: meeting.threshold };
  return { ...definition, item, meeting: meeting && { sealed: keyholders, secret: meeting.secret === 1 } };
}

/**
 * keepsSecrecy reports whether votes are at least as secret as before: no new trustee, and no lower threshold.
 * @param {Sealed | undefined} now
 * @param {Sealed | undefined} before
 * @returns {boolean}
 */
function keepsSecrecy(now, before) {
  if (!before) return true;
  if (!now) return false;
  // A trustee that is listed twice must not stand in for two.
  return now.threshold >= before.threshold && new Set(now.trustees).size >= now.threshold &&
    now.trustees.every((trustee) => before.trustees.includes(trustee));
}

/**
 * keepsMeeting reports whether an amended meeting protects votes as well as the original does.
 * @param {Definition} now
 * @param {Definition} before
 * @returns {boolean}
 */
function keepsMeeting(now, before) {
  if (!before.meeting) return true;
  if (!now.meeting) return false;
  return (now.meeting.secret || !before.meeting.secret) && now.weights === before.weights && keepsSecrecy(now.meeting.sealed, before.meeting.sealed);
}

/**
 * isItemOf reports whether the definitions alone allow a ballot as an item of a meeting.
 * @param {Definition} item
 * @param {Definition} of
 * @returns {boolean}
 */
function isItemOf(item, { id, registrar, rules, weights, proxies, meeting }) {
  if (!meeting || item.meeting || item.item !== id || item.registrar !== registrar || item.rules !== rules) return false;
  if (item.weights !== weights || item.proxies !== proxies || item.voters !== 'card' || item.amends.length > 0) return false;
  return item.sealed ? Boolean(meeting.sealed) && keepsSecrecy(item.sealed, meeting.sealed) : !meeting.secret;
}

/**
 * readBallot returns the definition that a card votes under. It throws an error whose fault is the key of a text.
 * @param {string} named the ballot ID from which the card's key derives
 * @param {Entries} said
 * @returns {Promise<Definition>}
 */
export async function readBallot(named, { definition_entry: defined, former, meeting }) {
  const held = meeting && (await readBallot(named, meeting));
  let fault = held ? 'invalid-item' : 'election';
  try {
    const now = await readDefinition(defined);
    if (held) {
      must(isItemOf(now, held));
      return now;
    }
    const before = former ? await readDefinition(former) : now;
    must(before.id === named);
    if (!former) return now;
    must(now.amends.includes(named) && now.registrar === before.registrar);
    fault = 'secrecy-weakened';
    must(keepsSecrecy(now.sealed, before.sealed) && keepsMeeting(now, before));
    must(before.rules < proofRules || now.rules >= proofRules);
    return now;
  } catch {
    throw Object.assign(new Error(fault), { fault });
  }
}
