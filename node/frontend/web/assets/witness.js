// Runs on every public page. It checks the proofs that this browser holds, and warns if the ledger has lost a vote.
import { fold, note, saveFile } from './components.js';
import { bdi, element, when } from './elements.js';
import { checkProofs } from './proofcheck.js';
import { amendProof, savedProofs } from './proofstore.js';
import { say } from './words.js';

/** @typedef {import('./proofstore.js').VoteProof} VoteProof */
/** @typedef {import('./proofcheck.js').Finding['state']} State */
/** @typedef {{key: string, proof: VoteProof, state: State}} Checked */

const alarm = /** @type {HTMLElement} */ (document.querySelector('[data-proof-alarm]'));
const list = /** @type {HTMLElement} */ (document.querySelector('[data-proofs]'));
const recheckPause = 60_000; // ms at least between the checks of a page that comes back into view

/** @type {Map<string, State>} by the proof's key */
const states = new Map();
/** @type {{origin: string, time: string}[] | undefined} */
let restores;
let checkedAt = 0;
let firstCheck = Promise.resolve();

/**
 * get fetches JSON without the cookies, the ETag and the referrer, which could tell the node who is asking.
 * @param {string} path
 */
async function get(path) {
  const response = await fetch(list.dataset.proofs + path, { credentials: 'omit', cache: 'no-store', referrerPolicy: 'no-referrer' });
  if (!response.ok) throw new Error(response.statusText);
  return response.json();
}

/** check looks for the entries of all proofs, and shows the outcome. */
export async function check() {
  const saved = savedProofs(); // before the requests, so that no proof is newer than their answers
  if (saved.length === 0) return;
  checkedAt = Date.now();

  // Every check asks for the restores. Asking only after a loss would single out the voters who were hit.
  const reported = get('restores').then(({ rows }) => rows, () => undefined);
  const findings = await checkProofs(saved.map(([, proof]) => proof), get);
  restores = await reported;

  for (const [i, { state, learned }] of findings.entries()) {
    const [key] = saved[i];
    if (state !== 'unknown') states.set(key, state);
    if (learned) amendProof(key, learned);
  }
  draw();
}

/**
 * mayBeSubstitute reports whether a ballot has lost a vote from this browser, and an entry is none that it has sent.
 * @param {string} ballot
 * @param {string} hash of the entry
 */
export async function mayBeSubstitute(ballot, hash) {
  await firstCheck;
  const sent = savedProofs().filter(([, proof]) => proof.ballot === ballot);
  return sent.some(([key]) => states.get(key) === 'missing') && !sent.some(([, proof]) => proof.hash === hash);
}

function draw() {
  /** @type {Checked[]} */
  const all = savedProofs().map(([key, proof]) => ({ key, proof, state: states.get(key) ?? (proof.later ? 'missing' : 'unknown') }));
  const lost = all.filter(({ proof, state }) => ['missing', 'awaited'].includes(state) && proof.dismissed !== state);
  alarm.hidden = lost.length === 0;
  alarm.replaceChildren(lost.length > 0 ? warning(lost) : '');

  const items = all.map(({ proof, state }) => element('li', { class: 'tight', 'data-proof': state },
    element('p', {}, say(`proof-${state}`)), describe(proof)));
  list.hidden = all.length === 0;
  list.replaceChildren(fold(say('proof-title'), element('div', { class: 'tight' },
    element('p', {}, say('proof-help')),
    element('ul', { class: 'card list' }, items),
    element('p', {}, button('proof-delete', 'link', () => remove(all))))));
}

/** @param {Checked[]} lost newest first */
function warning(lost) {
  const { proof, state } = lost.find((one) => one.state === 'missing') ?? lost[0];
  const dismiss = () => {
    for (const one of lost) amendProof(one.key, { dismissed: one.state });
    draw();
  };
  return note(state === 'missing' ? 'bad' : 'warn', say(`proof-${state}`), causeOf(proof), say('proof-advice'),
    ...lost.map((one) => describe(one.proof)), button('proof-dismiss', 'link', dismiss));
}

/**
 * causeOf names the first restore after a vote, or says that the node reports none.
 * @param {VoteProof} proof
 */
function causeOf({ origin, time }) {
  if (!restores) return '';
  const voted = new Date(time).setMilliseconds(0); // notices of restores have whole seconds
  const restore = restores.find((one) => one.origin === origin && Date.parse(one.time) >= voted);
  return restore ? say('proof-restored', { when: when(restore.time) }) : say('proof-unexplained');
}

/**
 * describe names a vote, and offers its proof as a file.
 * @param {VoteProof} proof
 */
function describe(proof) {
  const file = `${JSON.stringify({ ...proof, block: undefined, dismissed: undefined })}\n`;
  return element('span', { class: 'row' },
    element('span', { class: 'grow' }, element('b', {}, bdi(proof.title)), element('br'), when(proof.time)),
    button('proof-save', 'sm', () => saveFile('vote-proof.json', file)));
}

/** @param {Checked[]} all */
function remove(all) {
  if (!confirm(element('p', {}, say('proof-sure')).textContent)) return;
  for (const { key } of all) localStorage.removeItem(key);
  draw();
}

/**
 * @param {string} text its key
 * @param {string} style
 * @param {() => void} onClick
 */
function button(text, style, onClick) {
  const made = element('button', { type: 'button', class: style }, say(text));
  made.addEventListener('click', onClick);
  return made;
}

if (!document.querySelector('[data-desk], .stage')) { // a shared tablet and the projector show nobody's proofs
  addEventListener('proofkept', (event) => {
    states.set(/** @type {CustomEvent} */ (event).detail, 'present');
    draw();
  });
  addEventListener('online', check);
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden && Math.abs(Date.now() - checkedAt) >= recheckPause) check();
  });
  firstCheck = check();
}
