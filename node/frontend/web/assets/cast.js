// The voting page: from the ballot to the result. The card's code and the keys derived from it stay in the browser, and so do
// the choices of a secret ballot.
import { Attendee } from './attendee.js';
import { BallotBox } from './ballotbox.js';
import { CardError, eventID, nextNumber, parseCard, signed, signedText } from './card.js';
import { fact } from './components.js';
import { readBallot } from './definition.js';
import { bdi, code, element, seen, when } from './elements.js';
import { hasClosed, isOutdated, partsOf, voteItems, votesOf } from './mycard.js';
import { fragment } from './page.js';
import { choicesIn, chosenText, questionOf, summaryOf } from './questions.js';
import { Refused } from './refused.js';
import { clearItself, nextVoter } from './tablet.js';
import { showTracker } from './tracker.js';
import { keepCards, keptCards } from './wallet.js';
import { carries, knows, say } from './words.js';
import { Sealer } from './worker.js';

const root = document.querySelector('[data-cast]');
const find = (selector) => root.querySelector(selector);
const all = (selector) => [...root.querySelectorAll(selector)];
const fill = (selector, content) => all(selector).forEach((place) => place.replaceChildren(...content()));
const { network, challenge } = root.dataset;
const atDesk = 'desk' in root.dataset;
const box = new BallotBox(root.dataset.api, network, challenge && { remember: !atDesk, challenge });
const guardTime = 1000; // ms in which Send ignores taps, so that a double tap on Review cannot send
const watchInterval = 5000; // ms between checks for the result

let step = 'card';
let given = ''; // the card as it was entered, for the same page in another language
let card, printed, keys; // the card, the ballot ID that its keys derive from, and those keys
let ballot, paper, statement;
let outgoing; // that statement with its signature, once it may have been sent
let last = 0; // number of the newest statement: each is used once, also if it was not sent
let sealer, tracker; // of a secret ballot
let unsent = false; // whether leaving the page would lose something
let guard;
let outcome; // the verdict and the result, once voting has closed
let home; // the step to which Back returns
const sentHere = new Set(); // numbers of the statements that this page has sent
let attendee, arriving; // at a meeting: the member, and a card whose holder is being asked about the phone

// only shows the elements whose attribute lists one of the names, and hides the others.
function only(attribute, ...names) {
  for (const part of all(`[${attribute}]`)) part.hidden = !part.getAttribute(attribute).split(' ').some((name) => names.includes(name));
}

// show shows one step, and brings the focus there.
function show(name) {
  step = name;
  only('data-step', name);
  only('data-at', attendee ? 'meeting' : 'single');
  find('[data-problem]').hidden = true;
  const heading = all(`[data-step=${name}] h1`).find((one) => !one.closest('[hidden]'));
  heading.focus({ preventScroll: true });
  scrollTo(0, 0);
}

// attempt does something, and says what went wrong with it: at the field, if the card is still being entered.
async function attempt(button, what) {
  if (button) button.disabled = true;
  try {
    await what();
  } catch (error) {
    const key = error instanceof CardError ? error.fault : error.message;
    const text = say(knows(key) ? key : 'offline', { position: String(error.position) });
    if (step === 'loading') show('card');
    const place = find(step === 'card' ? '[data-card-error]' : '[data-problem]');
    (place.querySelector('p') ?? place).replaceChildren(...text);
    place.hidden = false;
    place.scrollIntoView({ block: 'nearest' });
    if (step === 'card') find('[name=card]').setAttribute('aria-invalid', 'true');
  } finally {
    if (button) button.disabled = false;
  }
}

async function enter(text) {
  card = parseCard(text);
  const found = await box.find(card);
  given = text.split('#').pop();
  if (found.length === 1) return take(found[0]);
  fill('[data-found]', () => found.map((one) => {
    const button = element('button', { type: 'button' }, bdi(one.paper.definition.title));
    button.addEventListener('click', () => attempt(button, () => take(one)));
    return button;
  }));
  return show('which');
}

// take checks a card's paper against the signed definition, and shows the questions or the card's state.
// With revote, a card that has voted gets the questions again.
async function take(found, revote = false) {
  const { withheld } = found.paper; // the card can only object
  const { id, sealed, meeting } = withheld ? { id: found.paper.ballot } : await readBallot(found.printed, found.paper);
  if (meeting && found.paper.ended !== 'card-replaced') return arrive(found);
  outcome = !attendee && !withheld && hasClosed(found.paper) ? found.outcome ?? await box.outcome(found) : undefined;
  sealer?.end();
  sealer = sealed && new Sealer();
  if (sealer) await readSecret(found);
  ({ printed, keys, paper } = found);
  [ballot, statement] = [id, undefined];
  const { definition: { title, test, questions, overwrite = -1, weights }, known, ended, open, votes, weight } = paper;
  find('[name=card]').value = '';
  only('data-secrecy', ...(sealed ? ['secret', ...(paper.risks ?? [])] : [!withheld && 'open']));
  only('data-if', test && 'test', sealed && 'sealed', ended ? 'ended' : 'usable', paper.amended && 'amended',
    sealed ? 'secret' : 'recorded', withheld ? 'withheld' : 'readable');
  fill('[data-title]', () => [bdi(title)]);
  fill('[data-ended]', () => (ended ? say(ended) : []));
  fill('[data-questions]', () => questions.map((question) => questionOf(question, { title, seed: keys.seed, shared: atDesk || attendee?.shared })));
  const before = [];
  if (known.length > 0 && !meeting && !ended) before.push([says(known[0]), known[0].action === 'cast' ? [' ', say('replaces')] : '']);
  if (paper.replacement && open && !ended && !attendee && votesOf(paper).length === 0) before.push(say('replacement'));
  if (!ended && overwrite >= 0 && votes > overwrite) before.push(say('limit'));
  if (weights) before.push(say('weight', { weight: String(weight) }));
  const lines = before.map((line) => element('p', {}, line));
  fill('[data-before]', () => lines.map((line) => line.cloneNode(true)));
  for (const note of all('[data-before]')) note.parentNode.hidden = lines.length === 0;
  for (const link of all('[data-finder]')) link.href = `${link.dataset.finder}/elections/${ballot}/my-vote#${keys.card}`;
  const voted = !attendee && !ended && votesOf(paper).length > 0;
  if (outcome || (voted && !revote)) return showMine();
  home = open && !ended ? 'choose' : 'wait';
  show(home);
  if (!open && !ended && !attendee) awaitOpening();
}

// showMine shows the card's votes and, after the count, the result.
function showMine() {
  const votes = votesOf(paper);
  only('data-mine', ...partsOf(paper, outcome, sentHere));
  fill('[data-votes]', () => voteItems(votes));
  fill('[data-choice]', () => (votes.length > 0 ? says(votes[0]) : []));
  fragment(find('[data-result]'), outcome?.html ?? '');
  home = 'mine';
  show(home);
}

// awaitsNews reports whether the member is looking at a vote whose state can still change.
function awaitsNews() {
  if (attendee || document.hidden) return false;
  if (step === 'done') return statement?.action === 'cast';
  return step === 'mine' && (!outcome || outcome.verdict === 'counting');
}

// update fetches the card's state. It redraws only after a change, which would otherwise move the focus.
async function update() {
  const found = await box.lookUp(card.code, printed);
  if (hasClosed(found.paper)) found.outcome = await box.outcome(found);
  if (!awaitsNews()) return;
  const shown = step === 'done' ? statement : votesOf(paper)[0];
  const changed = found.paper.ended !== paper.ended || found.outcome?.verdict !== outcome?.verdict ||
    votesOf(found.paper)[0]?.n !== shown?.n || (step === 'mine' && found.paper.unconfirmed !== paper.unconfirmed);
  if (changed) await take(found);
}

// watch moves on to the result when voting closes.
async function watch() {
  try {
    if (awaitsNews() && isOutdated(paper, (await box.ballots()).find((listed) => listed.ballot === ballot))) await update();
  } catch {
    // The organiser's laptop may be asleep. It is asked again.
  }
  setTimeout(watch, watchInterval);
}

const refresh = async () => (attendee ? attendee.resume() : take(await box.lookUp(card.code, printed)));

// arrive takes a card for a meeting. Only a member's own phone keeps cards, so it asks about every new card but a proxy's.
async function arrive(found) {
  const kept = keptCards().filter((other) => [found.paper.ballot, found.printed].includes(other.printed));
  arriving = { code: card.code, found };
  find('[name=card]').value = given = '';
  card = undefined;
  if (atDesk) return join(true);
  if (found.paper.ended || kept.some(({ code }) => code === arriving.code) || (kept.length > 0 && found.paper.proxy)) return join(false);
  return show('own');
}

// join starts to follow the meeting with the card that has arrived and, on the member's own phone, the kept ones.
async function join(shared) {
  const cards = [arriving];
  for (const { code, printed: other } of shared ? [] : keptCards()) {
    if (code === arriving.code) continue;
    const found = await box.lookUp(code, other).catch((error) => {
      if (!['not-registered', 'no-such-ballot'].includes(error.message)) throw error;
    });
    if (found?.paper.ballot === arriving.found.paper.ballot && !found.paper.ended) cards.push({ code, found });
  }
  arriving = undefined;
  attendee = new Attendee(root, box, { step: () => step, showStep: show, showItem: take, only, fill, attempt, abandon, forget }, shared);
  show('loading');
  for (const { code, found } of cards) attendee.add(code, found);
  if (shared && !atDesk) clearWhenIdle();
}

// addCard adds a proxy's card, or one that replaces a lost card, on the member's own phone.
async function addCard() {
  const field = find('[name=other]');
  const other = parseCard(field.value);
  const found = (await box.find(other)).find((one) => one.paper.ballot === attendee.meeting);
  if (!found) throw new Refused('not-registered');
  if (found.paper.withheld) throw new Refused(found.paper.ended);
  await readBallot(found.printed, found.paper);
  field.value = '';
  field.closest('details').open = false;
  await attendee.add(other.code, found);
}

// abandon ends the vote in progress when its item has closed, and reports whether the vote is lost. If nobody knows
// whether it arrived, sending it again finds out. Before the close, only the member resends a vote: it could replace
// one that they have since cast on a device with a slower clock.
function abandon() {
  if (step === 'failed' && unsent) send();
  if (!['choose', 'review', 'opened', 'wait'].includes(step)) return false;
  statement = undefined;
  unsent = false;
  return true;
}

// forget drops everything that a shared device could vote with, or show of a secret vote.
function forget() {
  for (const holder of box.holders.values()) holder.keys = undefined;
  keys = keys && { card: keys.card };
  sealer?.end();
  sealer = undefined;
  find('[data-questions]').replaceChildren();
  find('[data-said]').replaceChildren();
}

// awaitOpening shows the questions when voting opens, unless the voter is busy with something else.
async function awaitOpening() {
  for (const waiting = paper; paper === waiting; ) {
    await box.opening(printed);
    if (paper === waiting && step === 'wait') await attempt(undefined, refresh);
  }
}

// readSecret takes what the voter reads of a secret ballot from what was checked, not from the node's word.
async function readSecret({ printed: named, paper: { definition, definition_entry, former, meeting, election, ready, trustees } }) {
  const { title, questions, sealed } = await sealer.do('ballot', network, named, { definition_entry, former, meeting, election, ready });
  const visible = (text) => seen(text).textContent;
  Object.assign(definition, {
    title: visible(title),
    questions: questions.map((question) => ({ ...question, text: visible(question.text), options: question.options.map((option) => ({ ...option, label: visible(option.label) })) })),
  });
  const names = element('span', {}, trustees.map((name, i) => [i > 0 ? ' · ' : '', bdi(name)]));
  const sole = sealed.threshold === 1; // voters must see this without unfolding anything
  for (const part of all('[data-sole-key]')) part.hidden = !sole;
  for (const part of all('[data-shared-key]')) part.hidden = sole;
  if (sole) fill('[data-sole-key]', () => say('sole-key', { names: names.cloneNode(true) }));
  else fill('[data-keyholders]', () => say('keyholders', { needed: String(sealed.threshold), trustees: String(sealed.trustees.length), names }));
}

// says tells what a statement says.
const says = ({ action, choices, sealed, text, tracker: of }) =>
  sealed ? say('said-secret', { tracker: of ? showTracker(of) : '' }) : say(`said-${action}`, { chosen: chosenText(paper.definition.questions, choices), text: text ?? '' });

// review shows what will be signed. Nothing is signed or sent until the voter presses Send.
async function review(action) {
  if (paper.withheld && action !== 'challenge') return;
  const { definition: { title, questions }, known, reg } = paper;
  const choices = action === 'cast' ? choicesIn(questions) : {};
  if (!choices) return;
  const secret = action === 'cast' && Boolean(sealer);
  last = Math.max(nextNumber(known, keys.card), last + 1);
  const next = { network, ballot, reg, action, n: last };
  tracker = undefined;
  Object.assign(next, secret ? { sealed: await encrypt(choices, next.n) } : { choices });
  if (action === 'challenge') next.text = find('[name=text]').value.trim();
  if (attendee && !attendee.voting) return; // the item closed while the vote was being encrypted
  [statement, outgoing] = [next, undefined];
  fill('[data-said]', () => (action === 'cast'
    ? questions.map((question) => summaryOf(question, choices, title))
    : [title && element('h2', { class: 'hint' }, bdi(title)), element('p', {}, element('b', {}, say(`do-${action}`))), element('p', {}, next.text === undefined ? say(`${action}-help`) : bdi(next.text))]));
  fill('[data-tracker]', () => (secret ? [showTracker(tracker)] : []));
  fill('[data-full-tracker]', () => (secret ? [code(tracker)] : []));
  find('[data-signed]').textContent = signedText(statement);
  only('data-of', action === 'cast' ? 'vote' : 'request', secret && 'secret');
  unsent = true;
  const button = find('[data-step=review] .go');
  button.setAttribute('aria-disabled', 'true');
  clearTimeout(guard);
  guard = setTimeout(() => button.removeAttribute('aria-disabled'), guardTime);
  if (!atDesk && !history.state) history.pushState('review', ''); // so that the Back button returns to the choices
  show('review');
}

async function encrypt(choices, n) {
  const working = find('[data-working]');
  working.hidden = false;
  try {
    const plain = paper.definition.questions.map(({ id, options }) => options.map((option) => Boolean(choices[id]?.includes(option.id))));
    const vote = await sealer.do('encrypt', keys.seed, n, plain);
    tracker = vote.tracker;
    return vote.sealed;
  } finally {
    working.hidden = true;
  }
}

function back() {
  if (statement && statement.action !== 'cast') unsent = false;
  show(home);
}

// audit opens the vote to test this device. It can never be sent then.
async function audit() {
  statement = undefined;
  const opened = await sealer.do('open');
  find('[data-opened]').value = find('[data-copy]').dataset.copy = opened;
  find('[data-save]').href = URL.createObjectURL(new Blob([opened], { type: 'application/json' }));
  for (const link of all('[data-checker]')) link.href = `${link.dataset.checker}#${encodeURIComponent(opened)}`;
  show('opened');
}

// The refusals after which the same statement can still be accepted.
const transient = ['busy', 'too-many', 'cannot-store'];

// fail says that the statement was refused, or else that nobody knows whether it arrived.
function fail(error) {
  const known = error instanceof Refused && knows(error.message);
  const refused = known && !transient.includes(error.message);
  unsent = !refused;
  only('data-failure', refused ? 'refused' : 'unknown');
  fill('[data-reason]', () => say(known ? error.message : 'offline'));
  show('failed');
}

async function send() {
  const sent = (outgoing = outgoing ?? signed(statement, keys.seed));
  sentHere.add(sent.n);
  show('sending'); // which has no way back to the test: a vote that may have been sent must not be opened
  try {
    sealer?.do('forget').catch(() => {}); // not awaited: a shared device may end the worker meanwhile
    if (confirm(await box.send(sent, keys.card, 'recorded')) === 'recorded') follow(sent);
    attendee?.sent(keys.card, sent, tracker, paper.definition.title);
  } catch (error) {
    fail(error);
    if (!unsent && error.message === 'closed') attendee?.missed(paper.definition.title, paper.ballot, keys.card);
  }
  attendee?.advance(); // the next item may have opened meanwhile
}

// confirm shows a receipt, and returns how safe the statement is.
function confirm({ standing, level, time, party, place, header, content_id: content }) {
  const state = root.dataset.quorum === '0' ? 'alone' : level === 'safe' ? 'safe' : 'recorded';
  const changed = step !== 'done' || find('[data-level]').dataset.level !== state;
  unsent = false;
  find('[data-level]').dataset.level = state;
  find('[data-level]').classList.toggle('good', state !== 'recorded'); // until then it can be lost
  only('data-while', state === 'recorded' ? 'recorded' : 'received');
  fill('[data-standing]', () => say(state, { backers: String(standing.backers), cosigners: String(standing.cosigners) }));
  fill('[data-sent]', () => (tracker ? [] : says(statement)));
  fill('[data-receipt]', () => [
    fact(say('time'), when(time)),
    fact(say('party'), bdi(party || place.origin)),
    tracker ? fact(say('full-tracker'), code(tracker)) : '',
    fact(say('ballot'), code(ballot)),
    fact(say('header'), code(header)),
    fact(say('content'), code(content)),
    fact(say('place'), code(`${place.origin}/${place.seq}`)),
    fact(say('event'), code(eventID(statement))),
  ]);
  for (const link of all('[data-finder]')) link.hash = encodeURIComponent(tracker ?? keys.card);
  if (statement.action === 'withdraw') all('[data-if=usable]').forEach((part) => (part.hidden = true));
  if (changed) show('done');
  return state;
}

// The reasons why a vote that was recorded turns out not to count.
const uncounted = ['overwrite-limit', 'number-used', 'withdrawn', 'closed', 'count-started'];

// follow asks again and again until the vote is safe: the node answers when it is, or after a while. At a meeting it
// goes on after the page has moved to another card or item.
async function follow(sent) {
  const [followed, key, { title }] = [statement, keys.card, paper.definition];
  const shown = () => statement === followed && step === 'done';
  for (let pause = 1000; statement === followed || attendee; pause = Math.min(2 * pause, 30_000)) {
    try {
      const receipt = await box.send(sent, key, 'safe');
      if (shown() ? confirm(receipt) !== 'recorded' : receipt.level === 'safe') return;
    } catch (error) {
      if (error instanceof Refused && uncounted.includes(error.message)) {
        if (error.message === 'closed') attendee?.notCounted(title);
        return shown() ? fail(error) : undefined;
      }
      // It stays recorded. The node is offline or busy, and is asked again.
    }
    await new Promise((wake) => setTimeout(wake, pause));
  }
}

function onSubmit(name, what) {
  const form = find(`form[data-step=${name}]`);
  const button = form.querySelector('.go');
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    if (!button.hasAttribute('aria-disabled')) attempt(button, what);
  });
}
const onClick = (selector, what) => all(selector).forEach((button) => button.addEventListener('click', () => attempt(button, () => what(button))));

// leave starts afresh without the warning: nobody may find the last voter's choices on a shared screen.
function leave() {
  unsent = false;
  nextVoter();
}

const clearWhenIdle = () => clearItself((soon) => { find('[data-soon]').hidden = !soon; }, leave);

onSubmit('card', () => enter(find('[name=card]').value));
onSubmit('choose', () => review('cast'));
onSubmit('review', send);
onSubmit('failed', send);
onClick('[data-action]', ({ dataset }) => review(dataset.action));
onClick('[data-check]', audit);
onClick('[data-back]', back);
onClick('[data-refresh]', refresh);
onClick('[data-change]', async () => take(await box.lookUp(card.code, printed), true));
onClick('[data-again]', nextVoter);
onClick('[data-own]', ({ dataset }) => join(dataset.own === 'no'));
onClick('[data-attend]', ({ dataset }) => attendee.attend(dataset.attend === 'in'));
onClick('[data-sign-out]', async () => {
  keepCards([]);
  root.hidden = true;
  await box.logOut().catch(() => {}); // the keys must go even without a connection; clearing the history removes the cookie
  leave();
});
find('[data-add-card]').addEventListener('submit', (event) => {
  event.preventDefault();
  attempt(event.target.querySelector('button'), addCard);
});
addEventListener('popstate', () => ['review', 'opened'].includes(step) && !fromLink() && back());
document.addEventListener('visibilitychange', () => awaitsNews() && update().catch(() => {}));
addEventListener('beforeprint', () => (find('[data-receipt]').parentNode.open = true));
addEventListener('beforeunload', (event) => {
  if (!unsent) return;
  event.preventDefault();
  event.returnValue = true; // Chrome before 119 needs it
});

// fromLink returns the card in the address. Browsers send that part to nobody. The skip link sets it too.
const fromLink = () => (location.hash === '#main' ? '' : location.hash.slice(1));

carries(() => given);
root.hidden = false;
document.querySelector('[data-no-script]').hidden = true;
watch();
if (atDesk) clearWhenIdle();
addEventListener('hashchange', () => fromLink() && location.reload()); // another card was scanned into this page
if (fromLink()) {
  const link = fromLink();
  history.replaceState(null, '', location.pathname); // Back cannot return to it, but the browser's list of visited pages keeps it
  show('loading');
  attempt(undefined, () => enter((find('[name=card]').value = decodeURIComponent(link))));
} else if (!atDesk && keptCards().length > 0) {
  [card] = keptCards();
  show('loading');
  attempt(undefined, async () => take(await box.lookUp(card.code, card.printed)));
}
