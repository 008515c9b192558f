// The voting page: from the ballot to the result. The card's code and the keys derived from it stay in the browser, and so do
// the choices of a secret ballot.
import { Attendee } from './attendee.js';
import { BallotBox } from './ballotbox.js';
import { CardError, cardKey, eventID, isForNetwork, parseCard, signed, signedText } from './card.js';
import { CardVote } from './cardvote.js';
import { fact, note, saveFile } from './components.js';
import { readBallot } from './definition.js';
import { bdi, code, element, seen, when } from './elements.js';
import { keepProof } from './keepproof.js';
import { isOutdated, replaceChanged, sentences, statusBox, unfinishedBox, voteItems } from './mycard.js';
import { fragment } from './page.js';
import { logIn } from './pass.js';
import { choicesIn, chosenText, questionOf, summaryOf } from './questions.js';
import { Refused } from './refused.js';
import { forgetResultProofs, isBorrowed, setBorrowed } from './resultproof.js';
import { SignedStore, browserStorage, recentRecords } from './signedstore.js';
import { addressAfter, clearItself } from './tablet.js';
import { showTracker } from './tracker.js';
import { canObject, cautionFor, describeReplaced, hasClosed, isAlarming, isCancelled, outlastsPause, votesOf } from './votestatus.js';
import {
  dropCards, forgetEndedMeetings, hasEnded, isFamiliar, keepCard, keptCards, lookUpBeside, lookUpKept, lookUpToResume, onCardsChange,
} from './wallet.js';
import { check as checkProofs, noteLossShown } from './witness.js';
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
const watchInterval = 3000; // ms between checks for news
const hasCosigners = root.dataset.quorum !== '0';
const draftSteps = ['choose', 'review', 'opened'];
const deliverySteps = ['sending', 'failed', 'done'];
const openedToObject = new URLSearchParams(location.search).has('object'); // see cancellationOf in attendee.js

let step = 'card';
let given = ''; // the card as it was entered, for the same page in another language
let card, printed, keys; // the card, the ballot ID that its keys derive from, and those keys
let ballot, paper; // on the screen, checked against the signed definition
let vote; // the card's CardVote in that ballot
let draft; // the statement under review, and its tracker
let sender; // the CardVote that sent the last statement: vote, or one that only carries an objection
let sealer; // of a secret ballot
let guard;
let losses = ''; // the statements that the node has received and now lacks, as of the last check of the proofs
let listedAsPaused = !find('[data-paused]').hidden; // the node's latest word outside a card's paper
let home; // the step to which Back returns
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
  find('[data-more]').hidden = isShared() && name !== 'done'; // a shared device has only a receipt to offer
  drawPause();
  const heading = all('h1').find((one) => !one.closest('[hidden]'));
  heading.focus({ preventScroll: true });
  attendee?.renderNotices();
  scrollTo(0, 0);
}

// isPaused reports whether a restored node waits for its peers. A finished ballot's result does not depend on them.
function isPaused() {
  if (!attendee && vote?.paper?.vote?.final) return false;
  return listedAsPaused || allVotes().some(({ answer }) => answer.paper?.paused);
}

// drawPause shows one notice in place of the steps while the node waits. The steps keep their state, such as a draft.
function drawPause() {
  const paused = isPaused();
  const notice = find('[data-paused]');
  const isNew = notice.hidden === paused;

  notice.hidden = !paused;
  root.classList.toggle('paused', paused);
  find('[data-status]').parentNode.toggleAttribute('data-despite-pause', Boolean(vote && outlastsPause(vote.status)));
  if (isNew && !isShared()) checkProofs();
}

// attempt does something, and says what went wrong with it: at the field, if the card is still being entered.
async function attempt(button, what) {
  if (button) button.disabled = true;
  try {
    await what();
  } catch (error) {
    const key = error instanceof CardError ? error.fault : error.message;
    const fallback = error instanceof Refused ? 'busy' : 'page-failed';
    const text = say(knows(key) ? key : fallback, { position: String(error.position) });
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
  const earlier = !isForNetwork(card, network) && await box.earlierNetwork(card);
  if (earlier) return showEarlierResult(earlier);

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

// showEarlierResult leads to the public page of a card's ballot from before a change of parties. The way there is through
// the look-up, which stops it if the card's vote was replaced or does not count.
async function showEarlierResult(earlier) {
  const { results } = root.dataset;
  if (!results || !card.ballot || atDesk) throw new Refused('earlier-network');

  const page = `${results}/elections/${card.ballot}`;
  const earlierKeys = cardKey(card.code, earlier, card.ballot);
  try {
    if (box.login) await logIn(box, earlierKeys, card.ballot, true);
    location.replace(`${page}/my-vote#result:${earlierKeys.card}`);
  } catch {
    location.replace(page); // which asks for another card, or for the member link
  }
}

// take starts to follow a card that was looked up.
async function take(found) {
  const { withheld, ended } = found.paper;
  if (isCancelled(found.paper) && !isBorrowed() && !openedToObject) {
    const [kept] = await lookUpBeside(box, { code: card.code, printed: found.printed });
    if (kept) return joinInstead(kept, found);
  }
  if (!withheld && ended !== 'card-replaced' && (await readBallot(found.printed, found.paper)).meeting) return arrive(found);

  setBorrowed(atDesk);
  fill('[data-which-card]', () => (card.name && !atDesk ? [seen(card.name)] : []));
  const store = new SignedStore(atDesk ? undefined : browserStorage(), found.keys.seed);
  const own = new CardVote(box, { printed: found.printed, card: found.keys.card }, store, changed);
  await own.refresh(found.paper);
  return showBallot(found, own);
}

// showBallot checks a card's paper against the signed definition, and shows the questions or the card's status.
// With revote, a card that has voted gets the questions again.
async function showBallot(found, own, revote = false) {
  const { withheld } = found.paper; // the card can only object
  const { id, sealed, meeting } = withheld ? { id: found.paper.ballot } : await readBallot(found.printed, found.paper);
  sealer?.end();
  sealer = sealed && new Sealer();
  if (sealer) await readSecret(found);
  ({ printed, keys, paper } = found);
  ballot = id;
  vote = own;
  draft = undefined;
  const { definition: { title, test, questions }, ended, open } = paper;
  find('[name=card]').value = '';
  only('data-secrecy', ...(sealed ? ['secret', ...(paper.risks ?? [])] : [!withheld && 'open']));
  only('data-if', test && 'test', sealed && 'sealed', ended ? 'ended' : 'usable', paper.amended && 'amended',
    paper.restored && !ended && 'restored', canObject(paper) ? 'on-roll' : 'off-roll',
    sealed ? 'secret' : 'recorded', withheld ? 'withheld' : 'readable');
  fill('[data-title]', () => [bdi(title)]);
  fill('[data-ended]', () => (ended ? say(ended) : []));
  fill('[data-questions]', () => questions.map((question) => questionOf(question, { title, seed: keys.seed, shared: atDesk || attendee?.shared })));
  for (const link of all('[data-finder]')) link.href = `${link.dataset.finder}/elections/${ballot}/my-vote#${keys.card}`;
  closeMore();
  drawNotes();
  drawActions();
  keepProof(vote);

  home = open && !ended ? 'choose' : 'wait';
  if (!attendee && !meeting && hasStatus() && !(revote && home === 'choose')) {
    home = 'mine';
    drawMine();
  }
  show(home);
}

// showCard shows the ballot again with the card's latest paper.
const showCard = (revote) => showBallot({ printed, keys, paper: vote.paper ?? paper }, vote, revote);

// hasStatus reports whether the card's status matters more than the questions.
function hasStatus() {
  if (hasClosed(paper) || isAlarming(vote.status)) return true;
  return paper.ended ? paper.vote?.action === 'cast' : votesOf(paper).length > 0;
}

// drawNotes draws the notes above the questions.
function drawNotes() {
  const { status, answer, title } = vote;
  // In a meeting, Attendee.renderNotices shows failures instead.
  const failure = isAlarming(status) && !attendee ? [status.says[0]] : [];
  const lines = sentences([...failure, ...describeReplaced(answer)], title);
  if (paper.definition.weights) lines.push(element('p', {}, say('weight', { weight: String(paper.weight) })));

  for (const place of all('[data-before]')) {
    replaceChanged(place, lines.map((line) => line.cloneNode(true)));
    place.parentNode.hidden = lines.length === 0;
  }
}

// drawActions offers only the actions that the node would allow.
function drawActions() {
  const latest = vote.paper ?? paper;
  find('[data-uncast-help]').hidden = Boolean(latest.obstacles?.uncast || cautionFor('uncast', latest));

  find('[data-change]').parentNode.hidden = vote.isExhausted;
  find('[data-no-change]').hidden = !vote.isExhausted;
  find('[data-own-receipt]').hidden = isShared() || !confirmedStatement();
}

// confirmedStatement returns the card's statement that counts, if it can have a receipt.
function confirmedStatement() {
  const { paper: latest } = vote.answer;
  return latest && !latest.unconfirmed ? latest.known.find(({ decides }) => decides) : undefined;
}

async function saveReceipt() {
  await vote.refresh(); // which renews an expired pass
  const { receipt } = await box.receipt(vote.ballot, vote.card, confirmedStatement().sig);
  saveFile('vote.receipt', receipt);
}

// drawMine draws the card's status, its votes and, after the count, the result. It reports whether the status is new.
function drawMine() {
  const { status, answer: { paper: latest, outcome } } = vote;
  const votes = latest ? votesOf(latest) : [];
  const recorded = votes.find(({ decides, action, sealed }) => decides && action === 'cast' && !sealed);
  only('data-mine', outcome && (outcome.verdict === 'counting' ? 'counting' : 'result'), votes.length > 0 && 'votes', recorded && 'choice');
  replaceChanged(find('[data-votes]'), voteItems(votes));
  replaceChanged(find('[data-choice]'), recorded ? [chosenText(paper.definition.questions, recorded.choices)] : []);
  fragment(find('[data-result]'), outcome?.html ?? '');
  return drawStatus(status);
}

// drawStatus draws the page's heading, and reports whether it is new. The level is that of a receipt.
function drawStatus(status, level) {
  const whose = [...find('[data-which-card]').cloneNode(true).childNodes];
  const looksFinished = ['good', 'waiting'].includes(status.mood);
  const heading = looksFinished && attendee?.isUnfinished() ? unfinishedBox(status, vote.title, whose) : statusBox(status, vote.title, whose);
  if (level) heading.dataset.level = level;
  if (vote.status.fate === 'lost' && !isPaused()) { // the status now says all that the other notices about a restore would
    all('[data-if=restored]').forEach((part) => (part.hidden = true));
    noteLossShown();
  }
  replaceChanged(find('[data-change]'), say(vote.status.voted ? 'change' : 'vote-again'));
  return replaceChanged(find('[data-status]'), [heading]);
}

// shown returns the CardVote whose delivery is on the screen.
const shown = () => (deliverySteps.includes(step) ? sender : undefined);
const allVotes = () => (attendee ? [...attendee.votes.keys()] : [vote].filter(Boolean));

// changed brings the page up to date after any answer from the node.
function changed() {
  allVotes().forEach(keepProof);
  drawPause();
  noticeLosses();
  attendee?.render();
  if (!vote) return;
  drawActions();
  if (shown()) return showDelivery();

  const moved = vote.paper && ['ballot', 'reg', 'open', 'ended'].some((field) => vote.paper[field] !== paper[field]);
  if (moved && !attendee) return attempt(undefined, interrupt);
  if (step === 'mine') return drawMine() && show('mine');
  return drawNotes();
}

// noticeLosses checks the proofs again if the node loses a statement while the page is open.
function noticeLosses() {
  const lacking = allVotes().filter(({ signed, status }) => signed?.reply === 'received' && ['unsure', 'lost'].includes(status.fate));
  const now = lacking.map(({ signed, status }) => signed.id + status.fate).join();
  if (now !== losses && !isShared()) checkProofs();
  losses = now;
}

// interrupt shows that voting has opened, closed or been extended, or that the card has ended.
async function interrupt() {
  const dropped = hasDraft();
  await showCard();
  if (dropped) throw new Error('not-sent');
}

// reconnect asks at once about all votes, because anything can have happened while the page was hidden or offline.
function reconnect() {
  if (document.hidden) return;
  if (attendee) attendee.poll(true);
  else vote?.poll();
}

// watch keeps asking about the votes that can still change.
async function watch(connected = true) {
  let answered = true;
  try {
    if (attendee && !document.hidden) attendee.poll(false);
    const followsVote = !attendee && vote && !vote.isFinal;
    if (!document.hidden && (followsVote || isPaused())) {
      const { rows, paused } = await box.list();
      await followPause(paused);

      const listed = rows.find((one) => [one.ballot, ...one.amends ?? []].includes(printed));
      const outdated = vote?.paper && !vote.isTied && isOutdated(vote.paper, listed); // the list says nothing of ties
      if (followsVote && (!connected || vote.isDue || outdated)) await vote.refresh();
    }
  } catch {
    answered = false; // the organiser's laptop may be asleep
  }
  setTimeout(watch, watchInterval, answered);
}

// followPause takes the node's word on whether it waits. Once the wait is over, it first looks the votes up again,
// because the earlier answers may lack what the node has recovered since.
async function followPause(paused) {
  if (isPaused() && !paused) await Promise.all(allVotes().map((one) => one.poll()));
  if (listedAsPaused === paused) return;
  listedAsPaused = paused;
  changed();
}

async function refresh() {
  if (attendee) return attendee.resume();
  await vote.refresh();
  return showCard();
}

// arrive takes a card for a meeting. Only a member's own phone keeps cards, so it asks unless it has this card already, or
// another that the same person votes with.
async function arrive(found) {
  const name = atDesk ? undefined : card.name; // the next voter may see the screen
  arriving = { code: card.code, name, found, justOpened: given !== '' }; // a reload enters no card
  find('[name=card]').value = given = '';
  card = undefined;
  if (atDesk) return join(true);
  if (found.paper.ended) return join(false); // it is not kept
  return isFamiliar(found, network) ? join(false) : show('own');
}

// join starts to follow the meeting with the card that has arrived and, on the member's own phone, the kept ones.
async function join(shared) {
  const { code, found } = arriving;
  const cards = [arriving, ...(shared ? [] : await lookUpKept(box, found.paper.ballot, [code]))];
  arriving = undefined;
  if (!shared) keepCard(cards[0]);
  if (!found.paper.ended) setBorrowed(shared);

  const page = { step: () => step, showStep: show, showItem: showBallot, shown, hasDraft, onChange: changed, only, fill, attempt, forget };
  attendee = new Attendee(root, box, page, shared);
  find('[data-extras]').append(...document.querySelectorAll('[data-extra], [data-proofs]'));
  show('loading');
  for (const one of cards) attendee.add(one);
  if (shared && !atDesk) clearWhenIdle();
}

/**
 * joinInstead follows the meeting with the kept cards, so that a cancelled card's link makes nobody miss an item.
 * @param {import('./wallet.js').EnteredCard} kept
 * @param {import('./ballotbox.js').Found} found the cancelled card
 */
async function joinInstead(kept, found) {
  const cancelled = { code: card.code, name: card.name, membership: found.paper };
  dropCards(({ code }) => code === cancelled.code);
  find('[name=card]').value = given = '';
  card = undefined;

  arriving = kept;
  await join(false);
  attendee.showCancelled(cancelled);
}

// followOtherTabs adds the cards that other tabs have kept. If they have signed out, it drops this tab's keys too.
async function followOtherTabs() {
  if (!attendee || attendee.shared) return;
  const codes = () => attendee.cards.map(({ code }) => code);

  if (attendee.isKept && !keptCards().some(({ code }) => codes().includes(code))) {
    const isOver = await hasEnded(box, attendee.cards[0]).catch(() => false); // which empties the storage too
    if (!isOver) leave();
    return;
  }

  const others = await lookUpKept(box, attendee.meeting, codes()).catch(() => []); // meanwhile, the page lists them as missing
  for (const other of others) {
    if (!codes().includes(other.code)) attendee.add({ ...other, shownElsewhere: attendee.hall?.open });
  }
}

// resume returns to a meeting with the kept cards, or else asks for a card.
async function resume() {
  const kept = await lookUpToResume(box);
  if (!kept) {
    show('card');
    return recallLastVote();
  }
  card = kept;
  return take(kept.found);
}

// closeMore folds a meeting's further options away again.
const closeMore = () => all('[data-more], [data-add-fold]').forEach((fold) => (fold.open = false));

// addCard adds a proxy's card, or one that replaces a lost card, on the member's own phone. Another vote's card opens
// that vote.
async function addCard() {
  const field = find('[name=other]');
  const other = parseCard(field.value);
  const found = (await box.find(other)).find((one) => one.paper.ballot === attendee.meeting);
  if (!found) {
    history.replaceState(null, '', `#${other.code}`);
    location.reload();
    return;
  }
  if (found.paper.withheld) throw new Refused(found.paper.ended);
  await readBallot(found.printed, found.paper);

  field.value = '';
  closeMore();
  const entered = { code: other.code, name: other.name, found };
  keepCard(entered);
  await attendee.add(entered);
}

// forget drops everything that a shared device could vote with, or show of a secret vote.
function forget() {
  keys = keys && { card: keys.card };
  sealer?.end();
  sealer = undefined;
  find('[data-questions]').replaceChildren();
  find('[data-said]').replaceChildren();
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

// says tells what a recorded vote or an objection says.
const says = ({ action, choices, text }) => say(`said-${action}`, { chosen: chosenText(paper.definition.questions, choices), text: text ?? '' });

// refuseObstacle throws if the node has said that it would refuse an action.
function refuseObstacle(action) {
  const reason = vote.paper?.obstacles?.[action];
  if (reason) throw new Refused(reason);
}

// review shows what will be signed. Nothing is signed or sent until the voter presses Send.
async function review(action) {
  if (paper.withheld && action !== 'challenge') return;
  if (action !== 'cast') await vote.refresh();
  if (action === 'challenge' && !canObject(vote.paper ?? paper)) return; // the refresh shows that the card was cancelled
  refuseObstacle(action);
  const { definition: { title, questions }, reg } = paper;
  const choices = action === 'cast' ? choicesIn(questions) : {};
  if (!choices) return;
  const secret = action === 'cast' && Boolean(sealer);
  const next = { network, ballot, reg, action, n: vote.nextNumber() };
  const { sealed, tracker } = secret ? await encrypt(choices, next.n) : {};
  Object.assign(next, secret ? { sealed } : { choices });
  if (action === 'challenge') next.text = find('[name=text]').value.trim();
  if (attendee && !attendee.voting) return; // the item closed while the vote was being encrypted
  draft = { statement: next, tracker };
  const caution = cautionFor(action, vote.paper ?? paper);
  fill('[data-caution]', () => (caution ? say(caution) : []));
  find('[data-caution]').parentNode.hidden = !caution;
  const effect = action === 'challenge' ? bdi(next.text) : caution || action === 'cast' ? '' : say(`${action}-help`);
  fill('[data-said]', () => (action === 'cast'
    ? questions.map((question) => summaryOf(question, choices, title))
    : [title && element('h2', { class: 'hint' }, bdi(title)), element('p', {}, element('b', {}, say(`do-${action}`))), element('p', {}, effect)]));
  fill('[data-tracker]', () => (secret ? [showTracker(tracker)] : []));
  fill('[data-full-tracker]', () => (secret ? [code(tracker)] : []));
  find('[data-signed]').textContent = signedText(next);
  only('data-of', action === 'cast' ? 'vote' : 'request', secret && 'secret');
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
    return await sealer.do('encrypt', keys.seed, n, plain);
  } finally {
    working.hidden = true;
  }
}

function back() {
  if (draft?.statement.action !== 'cast') draft = undefined;
  show(home);
  changed();
}

// audit opens the vote to test this device. It can never be sent then.
async function audit() {
  draft = undefined;
  const opened = await sealer.do('open');
  find('[data-opened]').value = find('[data-copy]').dataset.copy = opened;
  find('[data-save]').href = URL.createObjectURL(new Blob([opened], { type: 'application/json' }));
  for (const link of all('[data-checker]')) link.href = `${link.dataset.checker}#${encodeURIComponent(opened)}`;
  show('opened');
}

// send signs the statement under review. An objection changes no count, so it must not displace the card's last vote.
function send() {
  const objects = draft.statement.action === 'challenge';
  sender = objects ? new CardVote(box, { printed, card: keys.card }, new SignedStore(undefined, keys.seed), changed) : vote;
  sealer?.do('forget').catch(() => {}); // not awaited: a shared device may end the worker meanwhile
  return deliver(signed(draft.statement, keys.seed));
}

async function deliver(statement) {
  const own = sender;
  show('sending'); // which has no way back to the test: a vote that may have been sent must not be opened
  await own.send(statement);
  confirm(own); // not awaited: at a meeting it goes on after the page has moved to another card or item
  attendee?.advance(); // the next item may have opened meanwhile
}

// confirm asks what counts, once the cosigners have confirmed a statement.
async function confirm(own) {
  if (hasCosigners) await own.awaitCosigners();
  if (own.signed.action !== 'challenge') await own.poll();
}

// showDelivery shows what became of the statement that this page sent, until events overtake it.
function showDelivery() {
  const { status, delivery, answer } = sender;
  if (delivery.busy) return;

  const failed = status.mood === 'bad';
  const overtaken = ['superseded', 'stopped', 'none'].includes(status.fate) || sender.signed.n !== delivery.statement.n;
  if (attendee && (overtaken || attendee.placeOf(vote) !== 'above' || (failed && !attendee.isOpen(vote)))) {
    attendee.endVote();
    return;
  }
  if (!attendee && (overtaken || (answer.paper && hasClosed(answer.paper)))) {
    attempt(undefined, showCard);
    return;
  }

  const next = failed ? 'failed' : 'done';
  const arrived = next === 'done' && step !== 'done';
  const isNew = failed ? drawFailure(status, delivery) : drawReceipt(status, delivery);
  if (isNew || step !== next) show(next);
  if (arrived) attendee?.sent(vote);
}

function drawFailure(status, { failure }) {
  const reason = failure && (knows(failure) ? failure : 'offline');
  only('data-failure', status.fate === 'unsure' ? 'unknown' : 'refused');
  fill('[data-reason]', () => (reason && !status.says.includes(reason) ? say(reason) : []));
  return drawStatus(status);
}

// drawReceipt draws a statement that the node has. The receipt is missing if the node's reply was lost.
function drawReceipt(status, { statement, receipt }) {
  const { tracker } = draft;
  const level = !hasCosigners ? 'alone' : receipt?.level === 'safe' ? 'safe' : 'recorded';
  const objected = statement.action === 'challenge' && level !== 'recorded';
  const waiting = status.mood === 'waiting' && !objected;
  only('data-while', waiting && 'recorded');

  // In a meeting, the list of cards below the receipt says more.
  const hasUnvotedCard = sender.answer.paper?.related?.some(({ voted }) => !voted);
  find('[data-more-cards]').hidden = Boolean(attendee) || statement.action !== 'cast' || !hasUnvotedCard;

  const standing = receipt && say(level, { backers: String(receipt.standing.backers), cosigners: String(receipt.standing.cosigners) });
  replaceChanged(find('[data-standing]'), standing ?? []);
  fill('[data-sent]', () => (!tracker && ['cast', 'challenge'].includes(statement.action) ? says(statement) : []));
  replaceChanged(find('[data-receipt]'), [
    tracker ? fact(say('full-tracker'), code(tracker)) : '',
    fact(say('ballot'), code(ballot)),
    fact(say('event'), code(eventID(statement))),
    ...(receipt ? entryFacts(receipt) : []),
  ]);
  for (const link of all('[data-finder]')) link.hash = encodeURIComponent(tracker ?? keys.card);
  if (statement.action === 'withdraw') all('[data-if=usable]').forEach((part) => (part.hidden = true));

  const message = objected ? { says: ['request-received'], mood: 'good' } : status;
  return drawStatus(message, waiting ? 'recorded' : hasCosigners ? 'safe' : 'alone');
}

const entryFacts = ({ time, party, place, header, content_id: content }) => [
  fact(say('time'), when(time)),
  fact(say('party'), bdi(party || place.origin)),
  fact(say('header'), code(header)),
  fact(say('content'), code(content)),
  fact(say('place'), code(`${place.origin}/${place.seq}`)),
];

function onSubmit(name, what) {
  const form = find(`form[data-step=${name}]`);
  const button = form.querySelector('.go');
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    if (!button.hasAttribute('aria-disabled')) attempt(button, what);
  });
}
const onClick = (selector, what) => all(selector).forEach((button) => button.addEventListener('click', () => attempt(button, () => what(button))));

const isShared = () => atDesk || Boolean(attendee?.shared);
const hasChoices = () => all('[data-questions] input:checked').length > 0 || all('[data-questions] select').some(({ selectedIndex }) => selectedIndex > 0);
const hasDraft = () => draftSteps.includes(step) && (step !== 'choose' || hasChoices());

// unfinished says whether leaving would drop a vote that is "unsent", or whose fate is "unsure".
function unfinished() {
  const fates = allVotes().map(({ status }) => status.fate);
  if (fates.includes('unsure')) return 'unsure';
  return hasDraft() ? 'unsent' : undefined;
}

// mayLeave warns once of an unfinished vote. The browser's own warning does not appear on iPhones and iPads.
function mayLeave() {
  const dropped = unfinished();
  const place = find('[data-problem]');
  if (!dropped) return true;

  const warning = [...say(`last-${dropped}`), ' ', ...say('leave-anyway')];
  if (!replaceChanged(place.querySelector('p'), warning) && !place.hidden) return true;
  place.hidden = false;
  place.scrollIntoView({ block: 'nearest' });
  return false;
}

// leave starts afresh without the browser's warning: nobody may find the last voter's choices on a shared screen.
function leave() {
  root.hidden = true;
  location.replace(addressAfter(unfinished()));
}

// recallLastVote says what a page without a card knows of the votes that were made here before.
function recallLastVote() {
  const dropped = new URLSearchParams(location.search).get('last');
  const records = atDesk || fromLink() ? [] : recentRecords(browserStorage());
  const last = ['unsent', 'unsure'].includes(dropped) ? dropped : records.some(({ unsure }) => unsure) && 'unsure';
  if (!last && records.length === 0) return;

  const place = find('[data-recall]');
  place.append(last ? note('bad', say(`last-${last}`), say('reopen')) : note('none', say('reopen')));
  place.dataset.step = fromLink() ? 'card own hall choose' : 'card';
  place.hidden = false;
}

const clearWhenIdle = () => clearItself((soon) => { find('[data-soon]').hidden = !soon; }, leave);

onSubmit('card', () => enter(find('[name=card]').value));
onSubmit('choose', () => review('cast'));
onSubmit('review', send);
onSubmit('failed', () => deliver(sender.delivery.statement));
onClick('[data-action]', ({ dataset }) => review(dataset.action));
onClick('[data-check]', audit);
onClick('[data-own-receipt] button', saveReceipt);
onClick('[data-back]', back);
onClick('[data-refresh]', refresh);
onClick('[data-change]', async () => {
  await vote.refresh();
  refuseObstacle('cast');
  await showCard(true);
});
onClick('[data-again]', () => mayLeave() && leave());
onClick('[data-own]', ({ dataset }) => join(dataset.own === 'no'));
onClick('[data-check-in]', () => attendee.attend(attendee.cards[0], true));
onClick('[data-sign-out]', async () => {
  if (!mayLeave()) return;
  for (const { store } of [...allVotes(), ...attendee?.cards ?? []]) store.erase();
  forgetResultProofs(attendee?.meeting ?? ballot);
  setBorrowed(true);
  dropCards();
  root.hidden = true;
  await box.logOut().catch(() => {}); // the keys must go even without a connection; clearing the history removes the cookie
  leave();
});
find('[data-add-card]').addEventListener('submit', (event) => {
  event.preventDefault();
  attempt(event.target.querySelector('button'), addCard);
});
addEventListener('popstate', () => ['review', 'opened'].includes(step) && !fromLink() && back());
document.addEventListener('visibilitychange', reconnect);
for (const event of ['online', 'pageshow']) addEventListener(event, reconnect);
onCardsChange(followOtherTabs);
addEventListener('beforeprint', () => {
  find('[data-receipt]').parentNode.open = true;
  find('[data-more]').open = true;
});
addEventListener('beforeunload', (event) => {
  const atStake = draftSteps.includes(step) ? draft || step === 'opened' : shown()?.status.fate === 'unsure';
  if (root.hidden || !atStake) return;
  event.preventDefault();
  event.returnValue = true; // Chrome before 119 needs it
});

// fromLink returns the card in the address. Browsers send that part to nobody. The skip link sets it too.
const fromLink = () => (location.hash === '#main' ? '' : location.hash.slice(1));

carries(() => given);
drawPause();
root.hidden = false;
document.querySelector('[data-no-script]').hidden = true;
watch();
if (atDesk) {
  setBorrowed(true);
  clearWhenIdle();
}
addEventListener('hashchange', () => { // another card was scanned into this page
  if (!fromLink()) return;
  if (isShared()) history.replaceState(null, '', addressAfter(unfinished()) + location.hash);
  location.reload();
});
const hasKeptCards = keptCards().length > 0;
if (hasKeptCards && !fromLink() && !isBorrowed()) {
  show('loading');
  attempt(undefined, resume);
} else {
  if (hasKeptCards) forgetEndedMeetings(box).catch(() => {}); // the next visit tries again
  recallLastVote();
}
if (fromLink()) {
  const link = fromLink();
  history.replaceState(null, '', location.pathname); // Back cannot return to it, but the browser's list of visited pages keeps it
  show('loading');
  attempt(undefined, () => enter((find('[name=card]').value = decodeURIComponent(link))));
}
