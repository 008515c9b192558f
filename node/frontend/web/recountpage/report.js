// Puts the report of ledger/recount/inspect into words. That package documents the fields.
import { amount, bdi, code, element, row } from '../assets/elements.js';
import { say } from './language.js';
import { outcomeOf, totalsTable } from './outcome.js';

/** @typedef {import('./language.js').Content} Content */
/** @typedef {{name: string, state: string, kind?: string}} Receipt */

/**
 * @typedef {object} Book
 * @property {string} title
 * @property {number} transactions
 * @property {{amount: string, asset: string}[]} [held]
 * @property {boolean} shown
 * @property {number} openings
 * @property {boolean} has_receipt
 */

/**
 * @typedef {object} Ballot
 * @property {string} title
 * @property {string} [digest]
 * @property {number} votes
 * @property {import('./outcome.js').Question[]} [questions]
 * @property {boolean} signed
 * @property {boolean} shown
 * @property {boolean} in_room
 * @property {boolean} unproved
 * @property {boolean} test
 * @property {boolean} weights
 * @property {boolean} no_quorum
 * @property {boolean} has_receipt
 */

/**
 * @typedef {object} Report
 * @property {string} outcome
 * @property {string} [network]
 * @property {string} name
 * @property {string} [digest]
 * @property {number} entries
 * @property {string[]} [failures]
 * @property {string[]} [warnings]
 * @property {Ballot[]} [ballots]
 * @property {Book[]} [books]
 * @property {Receipt[]} [receipts]
 * @property {Receipt[]} [others]
 * @property {Receipt[]} [copies]
 * @property {number} unreadable
 * @property {boolean} partial
 * @property {boolean} noted
 */

/** @type {Record<string, string>} the states of a copy that a receipt's words do not fit */
const copyTexts = { contradicted: 'copy-contradicted', absent: 'copy-absent', invalid: 'copy-invalid' };

export const command = () => code('pyvnode audit chain.entries --recount');

/** @type {(tone: string, sentence: Content[], ...more: Content[][]) => HTMLElement} */
export const answer = (tone, sentence, ...more) =>
  element('div', { class: `answer ${tone}` }, element('b', {}, sentence), more.map((text) => element('p', {}, text)));

/** @type {(text: string) => Content[]} */
export const inEnglish = (text) => [element('bdi', { lang: 'en', dir: 'ltr' }, text)];

/** @type {(heading: Content[], items: Content[][]) => HTMLElement[]} */
const listing = (heading, items) =>
  items.length === 0 ? [] : [element('h2', {}, heading), element('ul', {}, items.map((item) => element('li', {}, item)))];

/** @type {(title: string, text: Content[]) => Content[]} */
const titled = (title, text) => [bdi(title), ': ', ...text];

/**
 * leadOf returns the sentence that answers the visitor's question.
 * @param {Report} report
 */
export function leadOf(report) {
  const { outcome } = report;
  switch (outcome) {
    case 'same':
    case 'counted':
      return successOf(report);
    case 'no-result':
    case 'copy-has-more':
      return answer('warn', say(outcome));
    case 'unusable-file':
      return answer('warn', say(outcome), say('start-again'));
    case 'lacks-receipt':
      return answer('warn', say(outcome), say('lacks-receipt-help'));
    case 'damaged':
      return answer('bad', say(outcome), say('damaged-help'));
    case 'rewritten':
    case 'copies-differ':
      return answer('bad', say(outcome), say('rewritten-help'), say('keep-files'));
    default:
      return answer('bad', say(outcome), say('keep-files'));
  }
}

/** @param {Report} report */
function successOf({ outcome, ballots = [], books = [], warnings, unreadable, noted }) {
  const same = outcome === 'same';
  const sentences = [];
  if (ballots.some((ballot) => ballot.questions && !ballot.in_room)) {
    const votes = ballots.reduce((sum, ballot) => sum + ballot.votes, 0);
    sentences.push(say(same ? 'votes-same' : 'votes-counted', { Count: votes }));
  }
  if (books.length > 0) {
    const entries = books.reduce((sum, book) => sum + book.transactions, 0);
    sentences.push(say(same ? 'book-same' : 'book-counted', { Count: entries }));
  }
  if (sentences.length === 0) return answer('warn', say('in-room'));

  const [first, ...more] = sentences;
  if (!same) more.push(say('compare'));
  if (noted) return answer('warn', first, ...more, say('receipt-noted'));
  if (warnings || unreadable > 0 || ballots.some((ballot) => ballot.unproved)) return answer('warn', first, ...more, say('see-notes'));
  return answer('good', first, ...more);
}

/**
 * detailsOf returns everything that follows the lead.
 * @param {Report} report
 * @param {string} file the name of the entry file that was counted
 * @returns {HTMLElement[]}
 */
export function detailsOf(report, file) {
  const { failures = [], warnings = [], receipts = [], others = [], copies = [], ballots = [], books = [] } = report;
  const findings = listing(say('findings'), [...failures, ...warnings].map(inEnglish));
  if (report.outcome === 'damaged') return [element('p', {}, bdi(file)), ...findings];

  return [
    element('p', {}, say('audited', { Name: report.name, Entries: report.entries }), ' ', copies.length > 0 ? say('counted-file', { File: file }) : []),
    ...findings,
    ...listing(say('receipts'), receipts.map(receiptLine)),
    ...listing(say('copies'), copies.map(({ name, state }) => titled(name, say(copyTexts[state] ?? `receipt-${state}`)))),
    ...ballots.filter((ballot) => ballot.questions || ballot.signed).map(ballotSection),
    ...books.map(bookSection),
    ...listing(say('unchecked'), limitsOf(report)),
    ...listing(say('other-receipts'), others.map(otherLine)),
    checksumsOf(report),
  ];
}

/**
 * @param {Receipt} receipt
 * @param {string} text its key
 * @returns {Content[]}
 */
function aboutReceipt({ name, kind }, text) {
  const label = kind === 'close' || kind === 'decision' ? [' (', ...say(`proof.kind-${kind}`), ')'] : [];
  return [bdi(name), ...label, ': ', ...say(text)];
}

/**
 * receiptLine says what became of a receipt's entry. A vote that is present need not be the one that counts.
 * @param {Receipt} receipt
 */
function receiptLine(receipt) {
  const { kind, state } = receipt;
  return aboutReceipt(receipt, kind === 'vote' && state === 'present' ? 'proof.present-vote' : `receipt-${state}`);
}

/** @param {Receipt} receipt of another ballot or book, which may have the same title as the one that was counted */
const otherLine = (receipt) => (receipt.state === 'present' ? aboutReceipt(receipt, 'other-present') : receiptLine(receipt));

/** @param {Ballot} ballot */
function ballotSection(ballot) {
  const { title, questions = [], signed, shown } = ballot;
  return element('section', {},
    element('h2', {}, bdi(title)),
    ballot.test ? answer('warn', say('election.test')) : [],
    element('div', { class: 'outcome' }, questions.map((question) => outcomeOf(question, ballot))),
    ballot.no_quorum ? answer('warn', say('announce.no-quorum')) : [],
    element('p', {}, say(signed ? 'signed' : 'unsigned'), ' ', shown ? say('shown') : []));
}

/** @param {Book} book */
function bookSection({ title, held = [], shown, openings }) {
  return element('section', {},
    element('h2', {}, bdi(title)),
    totalsTable(held.map((total) => row(say('balance'), bdi(`${amount(total.amount)} ${total.asset}`)))),
    element('p', {}, shown ? say('shown') : [], ' ', openings > 0 ? say('openings') : []));
}

/**
 * limitsOf lists what the recount did not check.
 * @param {Report} report
 */
function limitsOf({ ballots = [], books, unreadable, partial }) {
  const limits = [];
  for (const ballot of ballots) {
    if (!ballot.digest) limits.push(titled(ballot.title, say('skipped')));
    if (ballot.in_room) limits.push(titled(ballot.title, say('in-room')));
    if (ballot.unproved) limits.push(titled(ballot.title, say('unproved')));
  }
  if (unreadable > 0) limits.push(say('unreadable'));

  const counted = [...ballots.filter((ballot) => ballot.questions && !ballot.in_room), ...books ?? []];
  const unproved = counted.filter((one) => !one.has_receipt);
  if (unproved.length === counted.length) limits.push(say('no-receipts'));
  else limits.push(...unproved.map(({ title }) => titled(title, say('no-receipts'))), say('replaced'));

  limits.push(say('other-copies'));
  if (ballots.length > 0) limits.push(say('real-voters'));
  if (books) limits.push(say('real-money'));
  if (partial) limits.push(say('others'));
  limits.push(say('advice'));
  return limits;
}

/** @param {Report} report */
function checksumsOf({ network, digest, ballots = [] }) {
  const rows = [
    row(say('network'), code(network)),
    row(say('records'), code(digest)),
    ...ballots.filter((ballot) => ballot.digest).map((ballot) => row(bdi(ballot.title), code(ballot.digest))),
  ];
  return element('details', {}, element('summary', {}, say('checksums')), element('table', {}, element('tbody', {}, rows)));
}
