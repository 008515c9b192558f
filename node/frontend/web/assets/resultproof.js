// Keeps a proof of each result that this browser shows: the signed close, and any decision on a tie. They come with the
// result's HTML, so keeping them takes no request; see resultProofs in package public.
import { openLeaf } from './inclusion.js';
import { proofPrefix, savedProofs } from './proofstore.js';

const borrowedName = 'pyvnode-borrowed';

/** @param {string} subject the ID of a ballot, or of the meeting of an item */
const prefixOf = (subject) => `${proofPrefix}result/${subject}/`;

/**
 * setBorrowed says whether this tab is on a shared or borrowed device. The window's name follows the visitor to the other
 * pages, without storing anything.
 * @param {boolean} borrowed
 */
export function setBorrowed(borrowed) {
  window.name = borrowed ? borrowedName : '';
}

export const isBorrowed = () => window.name === borrowedName;

/**
 * keepResultProofs verifies and stores the proofs that accompany a result. It throws if storage is blocked or full.
 * @param {string} text the attribute data-result-proofs
 * @returns {Promise<string[]>} the keys of the proofs
 */
export async function keepResultProofs(text) {
  const { subject, genesis, entries } = JSON.parse(text);
  const keys = [];
  for (const { kind, ballot, title, leaf } of entries) {
    /** @type {import('./proofstore.js').ResultProof} */
    const proof = { result_proof: 1, ...await openLeaf(leaf), leaf, kind, ballot, title, genesis };
    if (isBorrowed()) break;

    const key = prefixOf(subject) + proof.hash;
    if (!(key in localStorage)) localStorage.setItem(key, JSON.stringify(proof));
    keys.push(key);
  }
  return keys;
}

/**
 * forgetResultProofs deletes the proofs of a ballot's or meeting's results. It keeps those of any
 * ballot for which this browser still holds the proof of another card's vote.
 * @param {string} subject
 */
export function forgetResultProofs(subject) {
  const all = savedProofs();
  for (const [key, { ballot }] of all) {
    const hasVote = all.some(([, other]) => !other.kind && other.ballot === ballot);
    if (key.startsWith(prefixOf(subject)) && !hasVote) localStorage.removeItem(key);
  }
}
