// Checks the proof file that a voter's browser offers; docs/design/formats/receipts.md describes it.
import { utf8 } from '../../assets/bytes.js';
import { must, originOf, textOf } from '../../assets/form.js';
import { checkInclusion, checkProof, openCheckpoint } from '../../assets/inclusion.js';
import { readGenesis } from './genesis.js';
import { part } from './receipt.js';

/** @param {string} text */
export const isVoteProof = (text) => /^\s*\{\s*"(vote|result)_proof"/.test(text);

/** @param {{vote_proof?: number, result_proof?: number}} proof */
const formatOf = (proof) => proof.vote_proof ?? proof.result_proof;

/**
 * genesisInProof returns the genesis document that a file carries, if it is a proof.
 * @param {Uint8Array} raw
 * @returns {Uint8Array | undefined}
 */
export function genesisInProof(raw) {
  try {
    const proof = JSON.parse(textOf(raw));
    return formatOf(proof) === 1 && proof.genesis ? utf8(proof.genesis) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * checkVoteProof returns the signed facts of a proof, or fails with a Wrong. Its title and time are not among them.
 * @param {Uint8Array} raw
 * @param {Uint8Array} founding the genesis document
 */
export async function checkVoteProof(raw, founding) {
  const genesis = await part('genesis', () => readGenesis(founding));
  return part('proof', async () => {
    /** @type {import('../../assets/proofstore.js').Proof} */
    const proof = JSON.parse(textOf(raw));
    const origin = originOf(proof.origin) ?? '';
    must(formatOf(proof) === 1 && proof.network === genesis.network && (genesis.open || genesis.members.includes(origin)));

    await checkProof(proof);
    if ('vote_proof' in proof) {
      const { cosigned } = await openCheckpoint(utf8(proof.checkpoint), origin, genesis);
      must(cosigned.length >= genesis.quorum);
    }

    if (proof.later) {
      await checkInclusion(proof, proof.later);
      must(proof.later.hash !== proof.hash);
    }
    return { genesis, origin, place: `${proof.origin}/${proof.seq}@${proof.hash}`, rewritten: Boolean(proof.later) };
  });
}
