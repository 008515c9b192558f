// States the outcome of a question with the texts of the result page. Package ledger/recount/wording chooses the
// sentences, and the figures follow the templates "figures", "count" and "sums".
import { amount, bdi, element, percent, row } from '../assets/elements.js';
import { say } from './language.js';

/** @typedef {import('./language.js').Content} Words */
/** @typedef {{key: string, names?: string[], count?: number}} Phrase */
/** @typedef {{text: string, motion: boolean, outcome: Phrase[], figures?: Figures}} Question */

/**
 * @typedef {object} Figures
 * @property {{label: string, total: string, base: number}[]} options
 * @property {number} rounds of a ranked count, up to the deciding round
 * @property {number} [base]
 * @property {number} needed
 * @property {number} voted
 * @property {number} registered
 * @property {number} [turnout_needed]
 * @property {Record<'valid' | 'blank' | 'not_voted' | 'withdrawn', {number: number, weight: number}>} sums
 * @property {boolean} weights_alone
 * @property {{valid: number, blank: number, spoilt: number}} [tellers]
 */

const englishNumbers = ['One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine'];

/** @type {(...sentences: Words[][]) => HTMLElement} */
const paragraph = (...sentences) => element('p', {}, sentences.map((words, i) => [i > 0 ? ' ' : '', words]));

/** @param {HTMLElement[]} rows */
export const totalsTable = (rows) => element('table', { class: 'totals' }, element('tbody', {}, rows));

/**
 * @param {Question} question
 * @param {{title: string, weights: boolean}} ballot
 * @returns {HTMLElement[]}
 */
export function outcomeOf({ text, motion, outcome, figures }, { title, weights }) {
  const [headline, ...more] = outcome.map(sayPhrase);
  const parts = [];
  if (text && text !== title) parts.push(paragraph([bdi(text)]));
  parts.push(paragraph([element('b', {}, headline)], ...more));
  if (!figures) return [...parts, paragraph(say('majority.declared'))];

  if (figures.tellers) parts.push(paragraph(say('majority.attested')));
  parts.push(...thresholdsOf(figures, motion, weights));

  const options = [...figures.options].sort((a, b) => Number(b.total) - Number(a.total));
  parts.push(totalsTable(options.map((option) => rowOf(option, figures))));
  if (figures.rounds > 0) parts.push(paragraph(say(figures.rounds > 1 ? 'ranking.deciding' : 'ranking.table')));
  return [...parts, paragraph(sumsOf(figures))];
}

/**
 * rowOf returns an option's total, with its share unless votes were transferred.
 * @param {Figures['options'][number]} option
 * @param {Figures} figures
 */
function rowOf({ label, total, base }, { rounds }) {
  const line = row(bdi(label), amount(total));
  if (rounds <= 1) line.append(element('td', { class: 'share' }, percent(Number(total), base)));
  return line;
}

/** @param {Phrase} phrase */
function sayPhrase({ key, names = [], count = names.length }) {
  const before = (/** @type {number} */ i) => (i === 0 ? [] : say(i === names.length - 1 ? 'announce.and' : 'announce.comma'));
  return say(`announce.${key}`, {
    Names: element('span', { dir: document.dir }, names.map((name, i) => [before(i), bdi(name)])),
    Count: count,
    Number: (document.documentElement.lang === 'en' && englishNumbers[count - 1]) || count,
  });
}

/**
 * thresholdsOf compares the votes with the majority and the turnout that a question needs.
 * @param {Figures} figures
 * @param {boolean} motion
 * @param {boolean} weights
 */
function thresholdsOf({ options, base, needed, voted, registered, turnout_needed: turnoutNeeded }, motion, weights) {
  const lines = [];
  if (base) {
    const votes = Number(options[0].total);
    const support = say(motion ? 'majority.support' : 'majority.base', { Votes: votes, Base: base, Share: percent(votes, base) });
    lines.push(paragraph(support, say('majority.needed', { Needed: needed })));
  }
  if (turnoutNeeded !== undefined) {
    const values = { Voted: voted, Registered: registered, Share: percent(voted, registered) };
    lines.push(paragraph(say(weights ? 'majority.by-weight' : 'majority.by-voters', values), say('majority.needed', { Needed: turnoutNeeded })));
  }
  return lines;
}

/** @param {Figures} figures */
function sumsOf({ sums, weights_alone: weightsAlone, tellers }) {
  if (tellers) return say('majority.papers', { Valid: tellers.valid, Blank: tellers.blank, Spoilt: tellers.spoilt });

  const unit = weightsAlone ? 'weight' : 'number';
  return say(weightsAlone ? 'election.weights' : 'election.sums', {
    Valid: sums.valid[unit],
    Blank: sums.blank[unit],
    NotVoted: sums.not_voted.number,
    Withdrawn: sums.withdrawn.number,
  });
}
