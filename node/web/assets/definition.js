// Reads the signed definition of the ballot that a card votes in. Whether the vote is secret follows from the ID on
// the card, never from the node's word. Package casting does the same in Go.
import { readEntry } from './entry.js';
import { must, originOf, unbase64 } from './form.js';
import { Dict } from './pack.js';
import { contentID } from './record.js';

/** @typedef {{trustees: string[], threshold: number}} Sealed */
/** @typedef {{id: string, registrar: string, amends: string[], title: string, questions: object[], sealed?: Sealed}} Definition */

const sealedRules = 2; // the first rules with secret ballots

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
  const { registrar, amends = [], title, questions, rules, sealed } = plain(dict.get('PayLoad'));
  must(header.origin === originOf(registrar));
  return { id: contentID(dict), registrar, amends, title, questions, sealed: rules >= sealedRules ? sealed : undefined };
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
 * readBallot returns the definition that a card votes under. It throws an error whose fault is the key of a text.
 * @param {string} named the ballot ID from which the card's key derives
 * @param {{definition_entry: string, former?: string}} said the node's entries: former is that of named, if it was amended
 * @returns {Promise<Definition>}
 */
export async function readBallot(named, { definition_entry: defined, former }) {
  let fault = 'election';
  try {
    const now = await readDefinition(defined);
    const before = former ? await readDefinition(former) : now;
    must(before.id === named);
    if (!former) return now;
    must(now.amends.includes(named) && now.registrar === before.registrar);
    fault = 'secrecy-weakened';
    must(keepsSecrecy(now.sealed, before.sealed));
    return now;
  } catch {
    throw Object.assign(new Error(fault), { fault });
  }
}
