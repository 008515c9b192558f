// Logs in to a private network. The node gets a signature, never the card's code or the member link.
import { hex, utf8 } from './bytes.js';
import { sign } from './noble.js';

/**
 * logIn returns a pass. It throws Refused if the node does not accept the keys.
 * @param {import('./ballotbox.js').BallotBox} box
 * @param {{seed: Uint8Array, card: string}} keys
 * @param {string | undefined} ballot undefined for a member link
 * @param {boolean} remember whether the browser also keeps the pass as a cookie, which opens pages
 * @returns {Promise<string>}
 */
export async function logIn(box, keys, ballot, remember) {
  const { challenge } = await box.request('challenge');
  const sig = hex(sign(utf8(`pyvnode/login/1\n${challenge}`), keys.seed));
  const { pass } = await box.request('passes', {
    method: 'POST',
    credentials: remember ? 'same-origin' : 'omit',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ ballot, challenge, key: keys.card, sig }),
  });
  return pass;
}
