// A vote by card: the code, the choice, what is signed, the confirmation. The code and the keys that come of it stay
// in the browser, and so do the choices of a secret ballot.
import { CardError, cardKey, eventID, nextNumber, parseCard, signed, signedText } from './card.js';
import { readBallot } from './definition.js';
import { bdi, code, element, grouped, row, seen, when } from './elements.js';
import { answerTo, chosenIn, chosenText, questionOf } from './questions.js';
import { clearItself, nextVoter } from './tablet.js';
import { carries, knows, say } from './words.js';
import { Sealer } from './worker.js';

const root = document.querySelector('[data-cast]');
const find = (selector) => root.querySelector(selector);
const steps = [...root.querySelectorAll('[data-step]')];
const problem = find('[data-problem]');
const atDesk = 'desk' in root.dataset;

let keys, ballot, paper, statement;
let given = ''; // the card as it was entered, for the same page in another language
let last = 0; // number of the newest statement: each is used once, also if it was not sent
let sealer, tracker; // of a secret ballot: what encrypts, and by what the voter finds the vote again

// show shows one step, and brings the focus there.
function show(name) {
  for (const step of steps) step.hidden = step.dataset.step !== name;
  problem.hidden = true;
  const step = find(`[data-step=${name}]`);
  (step.querySelector('h2:not([hidden])') ?? step.querySelector('input')).focus();
}

// Refused is what the node or this page does not do, with its reason and the values of its text.
class Refused extends Error {
  constructor(reason, values = {}) {
    super(reason);
    this.values = values;
  }
}

async function ask(address, options) {
  const answer = await fetch(address, { ...options, credentials: 'omit' });
  const said = await answer.json();
  if (!answer.ok) throw new Refused(said.error.reason);
  return said;
}

// attempt does something, and says what went wrong with it.
async function attempt(button, what) {
  if (button) button.disabled = true;
  try {
    await what();
  } catch (error) {
    const key = error instanceof CardError ? error.fault : error.message;
    problem.replaceChildren(...say(knows(key) ? key : 'away', { position: String(error.position), ...error.values }));
    problem.hidden = false;
    problem.scrollIntoView({ block: 'nearest' });
  } finally {
    if (button) button.disabled = false;
  }
}

// The card.
async function enter(text) {
  const card = parseCard(text);
  if (card.network && card.network !== root.dataset.network) throw new Refused('other-network');
  const chosen = find('[name=ballot]')?.selectedOptions[0];
  ballot = card.ballot ?? chosen?.value;
  if (!ballot) throw new Refused('which');
  // A code alone does not say for which ballot it was printed: this one, or one of which it took the place.
  const printedFor = card.ballot ? [ballot] : [ballot, ...(chosen.dataset.amends ?? '').split(' ').filter(Boolean)];
  for (const [i, id] of printedFor.entries()) {
    keys = cardKey(card.code, root.dataset.network, id);
    try {
      await look(id, card.ballot ? undefined : printedFor[0]);
      find('[data-amended]').hidden = !paper.amended && i === 0;
      break;
    } catch (error) {
      if (error.message !== 'not-registered' || i === printedFor.length - 1) throw error;
    }
  }
  find('[name=card]').value = '';
  given = text.split('#').pop();
  show('choose');
}

// look asks for the card under the ballot ID that its key derives from. If the voter picked a ballot, it has to lead there.
async function look(printed, picked) {
  paper = await ask(`${root.dataset.cards}${printed}/${keys.card}`);
  const { id, sealed } = await readBallot(printed, paper);
  if (picked && id !== picked) throw new Refused('not-registered');
  sealer?.end();
  sealer = sealed && new Sealer();
  find('[data-secret]').hidden = true;
  if (sealer) await readSecret(printed);
  ballot = id;
  const shown = sealed ? ['secret', ...(paper.risks ?? [])] : ['open'];
  for (const line of root.querySelectorAll('[data-secrecy]')) line.hidden = !shown.includes(line.dataset.secrecy);
  const { definition, known, ended, open } = paper;
  find('[data-title]').replaceChildren(bdi(definition.title));
  find('[data-test]').hidden = !definition.test;
  find('[data-questions]').replaceChildren(...definition.questions.map(questionOf));
  const before = [];
  if (ended) before.push(element('b', {}, say(ended)));
  else if (!open) before.push(element('b', {}, say('before-open')));
  if (known.length > 0) before.push(element('p', {}, says(known[0]), known[0].action === 'cast' && !ended ? [' ', ...say('replaces')] : ''));
  const limit = definition.overwrite ?? -1;
  if (!ended && limit >= 0 && paper.votes > limit) before.push(element('p', {}, say('limit', { limit: String(limit) })));
  find('[data-before]').replaceChildren(...before);
  find('[data-before]').hidden = before.length === 0;
  find('[data-before]').classList.toggle('warn', Boolean(ended) || !open);
}

// readSecret takes what the voter reads of a secret ballot from what was checked, not from the node's word.
async function readSecret(printed) {
  const { definition_entry, former, election, ready, trustees } = paper;
  const { title, questions, sealed } = await sealer.do('ballot', root.dataset.network, printed, { definition_entry, former, election, ready });
  const visible = (text) => seen(text).textContent;
  Object.assign(paper.definition, {
    title: visible(title),
    questions: questions.map((question) => ({ ...question, text: visible(question.text), options: question.options.map(({ id, label }) => ({ id, label: visible(label) })) })),
  });
  const names = trustees.flatMap((name, i) => [i > 0 ? ' · ' : '', bdi(name)]);
  find('[data-secret]').hidden = false;
  find('[data-secret]').replaceChildren(...say('secret', { needed: String(sealed.threshold), trustees: String(sealed.trustees.length), names: element('span', {}, names) }));
}

// says tells what a statement says.
const says = ({ action, choices, sealed, text, tracker }) =>
  sealed ? say('said-secret', { tracker: tracker ? grouped(tracker) : '' }) : say(`said-${action}`, { chosen: chosenText(paper.definition.questions, choices), text: text ?? '' });

// chosen returns the choices, if they are whole.
function chosen() {
  const all = {};
  for (const question of paper.definition.questions) {
    const { id, text, min, max } = question;
    const ids = answerTo(question);
    if (!ids) throw new Refused('unanswered', { question: bdi(text) });
    if (ids.length > Math.max(1, max) || (ids.length > 0 && ids.length < (min ?? 0))) throw new Refused('bad-choice');
    if (ids.length > 0) all[id] = ids;
  }
  return all;
}

// What is signed is shown first, and signed only then.
async function review(action) {
  const { definition, known, open, reg } = paper;
  const choices = action === 'cast' ? chosen() : {};
  const secret = action === 'cast' && Boolean(sealer);
  if (secret && !open) throw new Refused('before-open');
  last = Math.max(nextNumber(known, keys.card), last + 1);
  statement = { network: root.dataset.network, ballot, reg, action, n: last };
  if (secret) await encrypt(choices);
  else statement.choices = choices;
  if (action === 'challenge') statement.text = find('[name=text]').value.trim();
  const rows = [row(say('ballot'), bdi(definition.title))];
  if (action === 'cast') rows.push(...definition.questions.map((question) => row(bdi(question.text), element('b', {}, chosenIn(question, choices)))));
  else rows.push(row(say('do'), say(`do-${action}`)));
  if (statement.text !== undefined) rows.push(row(say('text'), bdi(statement.text)));
  rows.push(row(say('number'), code(String(statement.n))));
  find('[data-said]').replaceChildren(...rows);
  find('[data-signed]').textContent = signedText(statement);
  for (const part of root.querySelectorAll('[data-of]')) part.hidden = (part.dataset.of === 'secret') !== secret;
  show('review');
}

async function encrypt(choices) {
  const working = find('[data-working]');
  working.hidden = false;
  try {
    const plain = paper.definition.questions.map(({ id, options }) => options.map((option) => Boolean(choices[id]?.includes(option.id))));
    ({ sealed: statement.sealed, tracker } = await sealer.do('encrypt', keys.seed, statement.n, plain));
  } finally {
    working.hidden = true;
  }
  find('[data-tracker]').replaceChildren(grouped(tracker));
}

// open opens the vote to check this device. It can never be sent then.
async function open() {
  statement = undefined;
  const opened = await sealer.do('open');
  find('[data-opened]').value = find('[data-copy]').dataset.copy = opened;
  find('[data-noted]').replaceChildren(grouped(tracker));
  find('[data-save]').href = URL.createObjectURL(new Blob([opened], { type: 'application/json' }));
  for (const link of root.querySelectorAll('[data-checker]')) link.href = `${link.dataset.checker}#${encodeURIComponent(opened)}`;
  show('opened');
}

async function send(wait) {
  return ask(root.dataset.votes, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ ballot, card: keys.card, statement: signed(statement, keys.seed), wait }),
  });
}

function confirm(receipt) {
  const { standing, level } = receipt;
  const counts = { backers: String(standing.backers), cosigners: String(standing.cosigners) };
  const state = root.dataset.quorum === '0' ? 'alone' : level === 'safe' ? 'safe' : 'recorded';
  find('[data-level]').replaceChildren(element('b', {}, says({ ...statement, tracker })), ...say(state, counts));
  find('[data-level]').dataset.level = state;
  find('[data-level]').classList.remove('bad');
  find('[data-level]').classList.toggle('warn', state === 'recorded'); // until then it can be lost
  find('[data-receipt]').replaceChildren(
    row(say('ballot'), bdi(paper.definition.title), ' ', code(ballot)),
    row(say('time'), when(receipt.time)),
    row(say('party'), bdi(receipt.party || receipt.place.origin)),
    row(say('header'), code(receipt.header)),
    row(say('content'), code(receipt.content_id)),
    row(say('place'), code(`${receipt.place.origin}/${receipt.place.seq}`)),
    row(say('event'), code(eventID(statement))),
  );
  for (const link of root.querySelectorAll('[data-finder]')) link.href = `${link.dataset.finder}/elections/${ballot}/my-vote`;
  return state;
}

// The reasons why a vote that was recorded turns out not to count.
const uncounted = ['overwrite-limit', 'number-used', 'withdrawn', 'closed', 'count-started'];

// refute replaces the confirmation with such a reason.
function refute(reason) {
  const level = find('[data-level]');
  level.replaceChildren(element('b', {}, say('uncounted')), ...say(reason));
  level.dataset.level = 'refused';
  level.classList.replace('warn', 'bad');
}

// follow asks again and again until the vote is safe: the node answers when it is, or after a while.
async function follow() {
  const followed = statement;
  for (let pause = 1000; statement === followed; pause = Math.min(2 * pause, 30_000)) {
    try {
      if (confirm(await send('safe')) !== 'recorded') return;
    } catch (error) {
      if (error instanceof Refused && uncounted.includes(error.message) && statement === followed) return refute(error.message);
      // It stays recorded. The node is away, or asked for too much; it is asked again.
    }
    await new Promise((wake) => setTimeout(wake, pause));
  }
}

find('[data-step=card]').addEventListener('submit', (event) => {
  event.preventDefault();
  attempt(event.submitter, () => enter(find('[name=card]').value));
});
find('[data-step=choose]').addEventListener('submit', (event) => {
  event.preventDefault();
  attempt(event.submitter, () => review('cast'));
});
for (const button of root.querySelectorAll('[data-action]')) {
  button.addEventListener('click', () => attempt(button, () => review(button.dataset.action)));
}
find('[data-step=review]').addEventListener('submit', (event) => {
  event.preventDefault();
  attempt(event.submitter, async () => {
    find('[data-check]').hidden = true; // a vote that may have been sent must not be opened
    await sealer?.do('forget');
    const state = confirm(await send('recorded'));
    show('done');
    if (state === 'recorded') follow();
  });
});
find('[data-check]').addEventListener('click', ({ target }) => attempt(target, open));
for (const button of root.querySelectorAll('[data-back]')) button.addEventListener('click', () => show('choose'));
for (const button of root.querySelectorAll('[data-again]')) button.addEventListener('click', nextVoter);

carries(() => given);
root.hidden = false;
document.querySelector('[data-no-script]').hidden = true; // it is for browsers that cannot run this, for whatever reason
if (atDesk) clearItself((soon) => { find('[data-soon]').hidden = !soon; });
addEventListener('hashchange', () => location.reload()); // another card was scanned into this page
if (location.hash.length > 1) { // browsers send it to nobody
  const card = decodeURIComponent(location.hash.slice(1));
  history.replaceState(null, '', location.pathname); // nor does it stay in the history
  find('[name=card]').value = card;
  attempt(undefined, () => enter(card));
}
