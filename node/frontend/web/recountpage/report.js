// Puts the report of ledger/recount/inspect into words. That package documents the fields.
import { amount, bdi, code, element, row } from '../assets/elements.js';
import { say } from './language.js';

/** @typedef {import('./language.js').Content} Content */
/** @typedef {{label: string, total: number, elected: boolean}} Option */
/** @typedef {{text: string, ranked: boolean, motion?: string, options?: Option[], blank: number}} Question */
/** @typedef {{title: string, transactions: number, held?: {amount: string, asset: string}[], shown: boolean, openings: number}} Book */

/**
 * @typedef {object} Ballot
 * @property {string} title
 * @property {string} [digest]
 * @property {number} votes
 * @property {Question[]} [questions]
 * @property {boolean} signed
 * @property {boolean} shown
 * @property {boolean} in_room
 * @property {boolean} unproved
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
 * @property {{name: string, state: string}[]} [receipts]
 * @property {{name: string, state: string}[]} [copies]
 * @property {number} unreadable
 * @property {boolean} partial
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
function successOf({ outcome, ballots = [], books = [], warnings, unreadable }) {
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
  const { failures = [], warnings = [], receipts = [], copies = [], ballots = [], books = [] } = report;
  const findings = listing(say('findings'), [...failures, ...warnings].map(inEnglish));
  if (report.outcome === 'damaged') return [element('p', {}, bdi(file)), ...findings];

  return [
    element('p', {}, say('audited', { Name: report.name, Entries: report.entries }), ' ', copies.length > 0 ? say('counted-file', { File: file }) : []),
    ...findings,
    ...listing(say('receipts'), receipts.map(({ name, state }) => titled(name, say(`receipt-${state}`)))),
    ...listing(say('copies'), copies.map(({ name, state }) => titled(name, say(copyTexts[state] ?? `receipt-${state}`)))),
    ...ballots.filter((ballot) => ballot.questions || ballot.signed).map(ballotSection),
    ...books.map(bookSection),
    ...listing(say('unchecked'), limitsOf(report)),
    fingerprintsOf(report),
  ];
}

/** @param {Ballot} ballot */
function ballotSection({ title, questions = [], signed, shown }) {
  return element('section', {},
    element('h2', {}, bdi(title)),
    questions.map((question) => questionTotals(question, title)),
    element('p', {}, say(signed ? 'signed' : 'unsigned'), ' ', shown ? say('shown') : []));
}

/**
 * @param {Question} question
 * @param {string} title of its ballot
 */
function questionTotals({ text, ranked, motion, options = [], blank }, title) {
  const rows = options.map(({ label, total, elected }) =>
    row([bdi(label), elected ? [' · ', element('b', {}, say('elected'))] : []], amount(String(total))));
  if (blank > 0) rows.push(row(say('blank'), amount(String(blank))));

  const parts = [];
  if (text && text !== title) parts.push(element('p', {}, bdi(text)));
  if (motion) parts.push(element('p', {}, element('b', {}, say(motion === 'carried' ? 'carried' : 'not-carried'))));
  if (ranked) parts.push(element('p', { class: 'soft' }, say('ranked')));
  if (rows.length > 0) parts.push(totalsTable(rows));
  return parts;
}

/** @param {HTMLElement[]} rows */
const totalsTable = (rows) => element('table', { class: 'totals' }, element('tbody', {}, rows));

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
function limitsOf({ ballots = [], books, receipts = [], unreadable, partial }) {
  const limits = [];
  for (const ballot of ballots) {
    if (!ballot.digest) limits.push(titled(ballot.title, say('skipped')));
    if (ballot.in_room) limits.push(titled(ballot.title, say('in-room')));
    if (ballot.unproved) limits.push(titled(ballot.title, say('unproved')));
  }
  if (unreadable > 0) limits.push(say('unreadable'));
  if (receipts.every(({ state }) => ['foreign', 'invalid'].includes(state))) limits.push(say('no-receipts'));
  if (receipts.some(({ state }) => state === 'present')) limits.push(say('replaced'));

  limits.push(say('other-copies'));
  if (ballots.length > 0) limits.push(say('real-voters'));
  if (books) limits.push(say('real-money'));
  if (partial) limits.push(say('others'));
  limits.push(say('advice', { Command: command() }));
  return limits;
}

/** @param {Report} report */
function fingerprintsOf({ network, digest, ballots = [] }) {
  const rows = [
    row(say('network'), code(network)),
    row(say('records'), code(digest)),
    ...ballots.filter((ballot) => ballot.digest).map((ballot) => row(bdi(ballot.title), code(ballot.digest))),
  ];
  return element('details', {}, element('summary', {}, say('fingerprints')), element('table', {}, element('tbody', {}, rows)));
}
