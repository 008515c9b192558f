// The questions of a ballot, as a voter answers them, and what was chosen.
import { hex, joined, utf8 } from './bytes.js';
import { bdi, element, seen } from './elements.js';
import { sha256 } from './noble.js';
import { say } from './words.js';

// prose shows a text with its line breaks. The signed record can hold anything here, so the type is checked.
const prose = (tag, text) => (typeof text === 'string' && text ? element(tag, {}, text.split(/\r?\n/).map((line, i) => [i > 0 ? element('br') : '', seen(line)])) : '');

// linkTo opens a candidate's page in another tab, and names the site.
function linkTo(link) {
  if (typeof link !== 'string' || !/^https?:\/\//i.test(link)) return '';
  try {
    return element('small', {}, element('a', { href: link, target: '_blank', rel: 'noopener noreferrer' }, say('link', { site: new URL(link).host })));
  } catch {
    return '';
  }
}

// ordered returns the options in the order that this voter sees. A random order derives from the card's secret key,
// so it stays the same on every visit and the node cannot know it. Votes name options by ID, never by this order.
function ordered({ id, options, shuffle, motion }, seed) {
  if (motion || (shuffle !== true && shuffle !== 1)) return options;
  const rank = new Map(options.map((option) => [option, hex(sha256(joined(utf8('pyvnode/option-order/1\n'), seed, utf8(`${id}\n${option.id}`))))]));
  return [...options].sort((a, b) => (rank.get(a) < rank.get(b) ? -1 : 1));
}

function limitOf({ rule, min = 0, max }) {
  const values = { min: String(min), max: String(max) };
  if (rule) return say('rank');
  if (!(max > 1)) return say('choose-one');
  return say(min === max ? 'choose-exactly' : min > 1 ? 'choose-between' : 'choose-up-to', values);
}

const choice = (input, ...label) => element('label', { class: 'choice' }, element('input', input), element('span', {}, label));

// questionOf is a question with its options, of which one is blank. None is chosen beforehand: a vote that says
// nothing has to be meant. A shared screen gets no links, because they would leave the voting page.
export function questionOf(question, { title, seed, shared }) {
  const name = `q-${question.id}`;
  const type = question.rule || question.max > 1 ? 'checkbox' : 'radio';
  const about = ({ label, statement, link }) => [element('b', {}, bdi(label)), ' ', prose('small', statement), shared ? '' : linkTo(link)];
  const places = () => [element('option', { value: '' }, say('unranked')), Array.from({ length: question.max }, (_, i) => element('option', { value: String(i + 1) }, String(i + 1)))];
  const options = ordered(question, seed).map((option) => (question.rule
    ? element('label', { class: 'card pad rank' }, element('span', {}, about(option)), element('select', { name, 'data-option': option.id }, places()))
    : choice({ type, name, value: option.id }, about(option))));
  const status = `status-${encodeURIComponent(question.id)}`;
  const field = element('fieldset', { 'data-question': question.id, 'aria-describedby': status },
    element('legend', { class: question.text && question.text !== title ? undefined : 'unseen' }, bdi(question.text || title)),
    element('div', { class: 'tight' }, prose('p', question.details), element('p', { class: 'soft' }, limitOf(question)), options,
      choice({ type, name, value: '' }, element('b', {}, say('blank')), ' ', element('small', {}, say('blank-help')))),
    element('p', { id: status, role: 'alert' }));
  field.addEventListener('change', ({ target }) => {
    exclude(field, target);
    const count = answerTo(question)?.length ?? 0;
    if (count > Math.max(1, question.max)) report(question, faultOf(question), true);
    else report(question, count > 0 && type === 'checkbox' && !question.rule ? say('chosen', { number: String(count), max: String(question.max) }) : [], false);
  });
  return field;
}

// exclude undoes the answers that a new one rules out: a vote is blank or it is not, and each place is given once.
function exclude(field, target) {
  const ranks = target.tagName === 'SELECT';
  if (ranks ? !target.value : !target.checked) return;
  for (const other of field.querySelectorAll('input')) if (!other.value !== !target.value) other.checked = false;
  for (const other of field.querySelectorAll('select')) if (other !== target && (!ranks || other.value === target.value)) other.value = '';
}

const fieldOf = ({ id }) => [...document.querySelectorAll('[data-question]')].find(({ dataset }) => dataset.question === id);

// answerTo returns the IDs of the options that are chosen in a question: none is a blank vote. Without an answer it
// returns nothing. In a ranking, 001.ID is the first, and places that were left out close up.
function answerTo(question) {
  const field = fieldOf(question);
  const ranked = [...field.querySelectorAll('select')].filter(({ value }) => value).sort((a, b) => a.value - b.value);
  if (ranked.length > 0) return ranked.map(({ dataset }, i) => `${String(i + 1).padStart(3, '0')}.${dataset.option}`);
  const checked = [...field.querySelectorAll('input:checked')];
  return checked.length > 0 ? checked.map(({ value }) => value).filter(Boolean) : undefined;
}

// faultOf says what is wrong with the answer to a question, if anything.
function faultOf(question) {
  const ids = answerTo(question);
  const [min, max] = [question.min ?? 0, Math.max(1, question.max)];
  if (!ids) return say('unanswered');
  if (ids.length > max) return say('too-many-chosen', { max: String(max), number: String(ids.length - max) });
  return ids.length > 0 && ids.length < min ? say('too-few-chosen', { min: String(min) }) : undefined;
}

// report writes below a question. On a long list, the stylesheet keeps an error in view.
function report(question, text, wrong) {
  const status = fieldOf(question).querySelector('[role=alert]');
  status.replaceChildren(...text);
  status.className = wrong ? 'error' : '';
}

// choicesIn returns the choices by question. If an answer is missing or breaks a limit, it says so at the question,
// goes to the first such question, and returns nothing.
export function choicesIn(questions) {
  const wrong = questions.filter(faultOf);
  if (wrong.length === 0) return Object.fromEntries(questions.map((question) => [question.id, answerTo(question)]).filter(([, ids]) => ids.length > 0));
  for (const question of wrong) report(question, faultOf(question), true);
  const field = fieldOf(wrong[0]);
  field.querySelector('input, select').focus({ preventScroll: true });
  field.scrollIntoView({ block: 'nearest' });
  return undefined;
}

// labelsOf returns what was chosen in a question, as a list of contents.
function labelsOf({ id, options, rule }, choices) {
  const ids = choices?.[id] ?? [];
  if (ids.length === 0) return [say('blank')];
  const labelOf = (wanted) => bdi(options.find((option) => option.id === wanted)?.label ?? wanted);
  return ids.map((one, i) => (rule ? [`${i + 1}. `, labelOf(one.slice(4))] : labelOf(one)));
}

// summaryOf shows an answer for review.
export function summaryOf(question, choices, title) {
  const count = choices[question.id]?.length ?? 0;
  const spare = count > 0 && !question.rule ? Math.min(question.max, question.options.length) - count : 0;
  return element('div', {}, element('h2', { class: 'hint' }, bdi(question.text || title)),
    element('ul', {}, labelsOf(question, choices).map((label) => element('li', {}, element('b', {}, label)))),
    spare > 0 ? element('small', {}, say('spare', { number: String(spare) })) : '');
}

// chosenText tells in one line what was chosen in all questions.
export const chosenText = (questions, choices) =>
  element('span', {}, questions.map((question, i) => [i > 0 ? ' · ' : '', labelsOf(question, choices).map((label, n) => [n > 0 ? ', ' : '', label])]));
