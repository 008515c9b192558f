// Keeps a proof of each vote that this browser sends. The receipt that it comes from can show the choice, and is not kept.
import { hex, utf8 } from './bytes.js';
import { recordOf } from './entry.js';
import { must, peerID, textOf } from './form.js';
import { checkInclusion, leafHash, readReceipt } from './inclusion.js';
import { identify } from './votestatus.js';

/** @typedef {import('./cardvote.js').CardVote} CardVote */

const firstPause = 2000; // ms after a failure; it doubles each time

/** @type {Set<string>} the IDs of the statements that this page has dealt with */
const started = new Set();

/**
 * keepProof stores the proof of a card's last statement, once that is confirmed. It can be called any number of times.
 * @param {CardVote} vote
 */
export async function keepProof(vote) {
  const { signed, store, answer: { paper } } = vote;
  if (!signed || !paper || paper.unconfirmed || started.has(signed.id)) return;
  const statement = paper.known.find((known) => known.received && identify(known) === signed.id);
  if (!statement) return;

  started.add(signed.id);
  for (let pause = firstPause; store.needsProof(signed.id); pause *= 2) {
    try {
      const key = store.writeProof(signed.id, await fetchProof(vote, statement.sig));
      dispatchEvent(new CustomEvent('proofkept', { detail: key }));
    } catch {
      await new Promise((wake) => setTimeout(wake, pause));
    }
  }
}

/**
 * fetchProof fetches a statement's receipt, verifies it, and drops the record.
 * @param {CardVote} vote
 * @param {string} sig the statement's signature
 * @returns {Promise<import('./proofstore.js').VoteProof>}
 */
async function fetchProof({ box, ballot, card, title }, sig) {
  const { receipt, genesis } = await box.receipt(ballot, card, sig);
  const { record, header, signature, path, checkpoint } = readReceipt(utf8(receipt));
  const payload = recordOf(header, record).get('PayLoad');
  must(payload.get('sig') === sig);

  const place = { network: box.network, origin: peerID(header.origin), seq: Number(header.seq) };
  const inclusion = { hash: hex(leafHash(header.raw, signature)), path: path.map(hex), checkpoint: textOf(checkpoint) };
  await checkInclusion(place, inclusion);

  const time = new Date(Number(header.time)).toISOString();
  return { vote_proof: 1, ...place, ...inclusion, ballot: payload.get('ballot'), title, time, genesis };
}
