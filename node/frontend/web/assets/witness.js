// Runs on every public page. It checks the proofs that this browser holds, and warns if the ledger has lost a vote
// or a result.
import { fold, note, saveFile } from './components.js';
import { bdi, element, when } from './elements.js';
import { checkProofs } from './proofcheck.js';
import { amendProof, savedProofs } from './proofstore.js';
import { keepResultProofs } from './resultproof.js';
import { say } from './words.js';

/** @typedef {import('./proofstore.js').Proof} Proof */
/** @typedef {import('./proofcheck.js').Finding['state']} State */
/** @typedef {{key: string, proof: Proof, state: State}} Checked */

const alarm = /** @type {HTMLElement} */ (document.querySelector('[data-proof-alarm]'));
const list = /** @type {HTMLElement} */ (document.querySelector('[data-proofs]'));
const recheckPause = 60_000; // ms at least between the checks of a page that comes back into view

/** @type {Map<string, State>} by the proof's key */
const states = new Map();
/** @type {{origin: string, time: string, from?: string}[] | undefined} */
let restores;
let checkedAt = 0;
let lossShown = false; // see noteLossShown
let firstCheck = Promise.resolve();
let shownResult = ''; // the attribute data-result-proofs, when it was last read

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
 * hasLostVote reports whether a ballot has lost a vote from this browser.
 * @param {string} ballot
 */
export async function hasLostVote(ballot) {
  await firstCheck;
  return savedProofs().some(([key, proof]) => !proof.kind && proof.ballot === ballot && states.get(key) === 'missing');
}

/** noteLossShown records that the page has told the member of a lost vote. A restore then needs no second box. */
export function noteLossShown() {
  if (lossShown) return;
  lossShown = true;
  draw();
}

/**
 * noticeResult stores the proofs of the result that the page shows. If that result has replaced
 * another one, outside a meeting, it checks all stored proofs.
 */
async function noticeResult() {
  const before = shownResult;
  shownResult = document.querySelector('[data-result-proofs]')?.getAttribute('data-result-proofs') ?? '';
  if (shownResult === before) return;

  const keys = shownResult ? await keepResultProofs(shownResult).catch(() => []) : [];
  await firstCheck;
  for (const key of keys) states.set(key, 'present');
  draw();

  // In a meeting, each item's result replaces the previous one, which is no reason for a check.
  const inMeeting = document.querySelector('[data-board]:not(:empty)');
  if (before && !inMeeting) check();
}

function draw() {
  /** @type {Checked[]} */
  const all = savedProofs().map(([key, proof]) => ({ key, proof, state: states.get(key) ?? (proof.later ? 'missing' : 'unknown') }));
  const lost = all.filter(isAlarm);
  alarm.hidden = lost.length === 0;
  alarm.replaceChildren(lost.length > 0 ? warning(lost) : '');

  const items = all.map(({ proof, state }) => element('li', { class: 'tight', 'data-proof': state },
    describe(proof), element('p', {}, say(textOf(proof, state)))));
  list.hidden = all.length === 0;
  list.replaceChildren(fold(say('proof-title'), element('div', { class: 'tight' },
    element('p', {}, say('proof-help')),
    element('ul', { class: 'card list' }, items),
    element('p', {}, button('proof-delete', 'link', () => remove(all))))));
}

/**
 * isAlarm reports whether a proof needs a warning. A vote that a restored node may still recover needs none while the
 * page says that the node waits.
 * @param {Checked} checked
 */
function isAlarm({ proof, state }) {
  if (proof.dismissed === state) return false;
  if (state !== 'awaited') return state === 'missing';

  const isPaused = document.querySelector('[data-paused]:not([hidden])');
  return !(isPaused && !proof.kind && restoreOf(proof));
}

/**
 * textOf returns the key of the sentence for a proof's state. A vote that is present need not be the one that counts.
 * @param {Proof} proof
 * @param {State} state
 */
function textOf({ kind }, state) {
  if (state === 'present') return kind ? 'proof-present' : 'proof-present-vote';
  return kind && state !== 'unknown' ? `proof-result-${state}` : `proof-${state}`;
}

/** @param {Checked[]} lost newest first */
function warning(lost) {
  const { proof, state } = lost.find((one) => one.state === 'missing') ?? lost[0];
  const [heading, ...others] = new Set([textOf(proof, state), ...lost.map((one) => textOf(one.proof, one.state))]);
  const advice = lost.every((one) => one.proof.kind) ? 'proof-result-advice' : 'proof-advice';
  const dismiss = () => {
    for (const one of lost) amendProof(one.key, { dismissed: one.state });
    draw();
  };
  const details = [
    ...others.map((key) => say(key)),
    causeOf(proof),
    say(advice),
    ...lost.map((one) => describe(one.proof)),
    button('proof-dismiss', 'link', dismiss),
  ];

  if (lossShown && lost.every((one) => restoreOf(one.proof))) {
    return fold(say(heading), element('div', { class: 'tight' }, details.map((part) => element('p', {}, part))));
  }
  return note(state === 'missing' ? 'bad' : 'warn', say(heading), ...details);
}

/**
 * restoreOf returns the reported restore that lost an entry, if there is one.
 * @param {Proof} proof
 */
function restoreOf({ origin, time }) {
  const written = new Date(time).setMilliseconds(0); // notices of restores have whole seconds
  const later = (restores ?? []).filter((one) => one.origin === origin && Date.parse(one.time) >= written);
  return later.find(({ from }) => !from || Date.parse(from) <= Date.parse(time)) ?? later[0];
}

/**
 * causeOf names the restore that lost an entry, or says that the node reports none.
 * @param {Proof} proof
 */
function causeOf(proof) {
  if (!restores) return '';
  const restore = restoreOf(proof);
  return restore ? say('proof-restored', { when: when(restore.time) }) : say('proof-unexplained');
}

/**
 * describe names a proof, and offers it as a file. It does not show the time of a vote. With that
 * time, anybody who picks up the phone could find the member's recorded choice in the list of voters.
 * @param {Proof} proof
 */
function describe(proof) {
  const file = `${JSON.stringify({ ...proof, block: undefined, dismissed: undefined })}\n`;
  const detail = proof.kind ? [say(`proof-kind-${proof.kind}`), ' · ', when(proof.time)] : say('proof-kind-vote');
  return element('span', { class: 'row' },
    element('span', { class: 'grow' }, element('b', {}, bdi(proof.title)), element('br'), detail),
    button('proof-save', 'sm', () => saveFile(proof.kind ? 'result-proof.json' : 'vote-proof.json', file)));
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
  new MutationObserver(noticeResult).observe(document.body, { childList: true, subtree: true });
  noticeResult();
}
