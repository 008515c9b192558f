// Stores the proofs of the votes that this browser has sent, and of the results that it has shown. A proof
// holds no key and no choice.

/**
 * Shows that the origin of a log signed a checkpoint with an entry in it. Hashes are in hex.
 * @typedef {{hash: string, path: string[], checkpoint: string}} Inclusion
 */

/**
 * @typedef {object} ProofFacts
 * @property {string} network
 * @property {string} origin a peer ID
 * @property {number} seq
 * @property {string} ballot
 * @property {string} title
 * @property {string} time
 * @property {string} genesis the genesis document, so that nobody has to ask the accused party for it
 * @property {Inclusion} [later] another entry that was signed at the same position
 * @property {string} [block] the root of the full block in which the entry was last found
 * @property {string} [dismissed] the state whose warning the member has hidden
 */

/** @typedef {ProofFacts & Inclusion & {vote_proof: 1, kind?: undefined}} VoteProof */

/**
 * Shows that the origin of a log signed a close or a decision on a tie. The leaf is the entry's header and signature, in
 * base64. There is no checkpoint, so the proof is the same whenever a visitor came.
 * @typedef {ProofFacts & {result_proof: 1, kind: 'close' | 'decision', hash: string, leaf: string}} ResultProof
 */

/** @typedef {VoteProof | ResultProof} Proof */

export const proofPrefix = 'proof/';

/** @returns {[string, Proof][]} the readable proofs with their keys, newest first */
export function savedProofs() {
  /** @type {[string, Proof][]} */
  const all = [];
  for (const key of proofKeys()) {
    try {
      const proof = JSON.parse(localStorage[key]);
      if ((proof.vote_proof ?? proof.result_proof) === 1 && Date.parse(proof.time)) all.push([key, proof]);
    } catch {
      // A damaged proof must not hide the others.
    }
  }
  return all.sort(([, a], [, b]) => Date.parse(b.time) - Date.parse(a.time));
}

function proofKeys() {
  try {
    return Object.keys(localStorage).filter((key) => key.startsWith(proofPrefix));
  } catch {
    return []; // storage is blocked
  }
}

/**
 * amendProof changes some fields of a stored proof. It does nothing if the proof has been deleted, as
 * happens when its member signs out.
 * @param {string} key
 * @param {Partial<ProofFacts>} fields
 */
export function amendProof(key, fields) {
  try {
    if (key in localStorage) localStorage.setItem(key, JSON.stringify({ ...JSON.parse(localStorage[key]), ...fields }));
  } catch {
    // Storage is full. The proof itself is unharmed.
  }
}
