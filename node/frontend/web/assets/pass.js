// Logs in to a private network. The node gets a signature, never the card's code or the member link.
import { hex, utf8 } from './bytes.js';
import { sign } from './noble.js';
import { Refused } from './refused.js';
import { isCancelled } from './votestatus.js';

/**
 * logIn returns a pass. It throws Refused if the node does not accept the keys.
 * @param {import('./ballotbox.js').BallotBox} box
 * @param {{seed: Uint8Array, card: string}} keys
 * @param {string | undefined} ballot undefined for a member link
 * @param {boolean} remember whether the browser also keeps the pass as a cookie, which opens pages
 * @returns {Promise<string>}
 */
export async function logIn(box, keys, ballot, remember) {
  const answer = async (/** @type {string} */ challenge) => {
    const sig = hex(sign(utf8(`pyvnode/login/1\n${challenge}`), keys.seed));
    const { pass } = await box.request('passes', {
      method: 'POST',
      credentials: remember ? 'same-origin' : 'omit',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ ballot, challenge, key: keys.card, sig }),
    });
    return pass;
  };
  try {
    if (box.login?.challenge) return await answer(box.login.challenge);
  } catch (error) {
    if (!(error instanceof Refused) || error.message !== 'bad-signature') throw error; // else the page's challenge has expired
  }
  return answer((await box.request('challenge')).challenge);
}

/**
 * paperWithPass fetches a card's paper, and logs in if necessary. A replaced or withdrawn card gets a paper without
 * content, with which it can object if it is on the roll.
 * @param {import('./ballotbox.js').BallotBox} box
 * @param {string} path
 * @param {string} card the public key of a card that was looked up
 * @returns {Promise<any>}
 */
export async function paperWithPass(box, path, card) {
  const holder = box.holders.get(card);
  const paper = () => box.request(`${path}?pass=${box.passOf(card)}`);
  if (!holder?.keys) return paper();
  const { keys, printed } = holder;
  try {
    // The cookie that all cards share ends when any of them is revoked. Logging in again renews it.
    const current = holder.pass && await paper();
    if (current && (!box.login?.remember || current.pass_tag === holder.tag)) return current;
  } catch (error) {
    if (!(error instanceof Refused) || error.message !== 'members-only') throw error;
  }
  try {
    holder.pass = await logIn(box, keys, printed, Boolean(box.login?.remember));
  } catch (error) {
    const { objection, message } = /** @type {Refused & {objection?: {ballot: string, reg: string}}} */ (error);
    if (!isCancelled({ ended: message })) throw error;
    holder.pass = '';
    return { ballot: printed, ...objection, withheld: true, ended: message, known: [], definition: { title: '', questions: [] } };
  }

  const first = await paper();
  holder.tag = first.pass_tag;
  return first;
}
