// The components of style.css that scripts of public pages build.
import { element } from './elements.js';

/** @typedef {string | Node | (string | Node)[]} Content */
/** @typedef {'good' | 'warn' | 'bad' | 'none' | 'waiting'} Mood */

const warning = 'M10 3 2 17h16zm0 5v4m0 2.5v.1';
const icons = {
  good: 'm4 11 4 4 8-10',
  warn: warning,
  bad: warning,
  none: 'M10 2a8 8 0 1 0 .1 0M10 9v5m0-8v.1',
  waiting: 'M10 2a8 8 0 1 0 .1 0M10 6v4l3 2',
};

/**
 * icon returns the symbol of a mood, so that colour is not the only cue.
 * @param {Mood} mood
 * @returns {SVGElement}
 */
export function icon(mood) {
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  const path = document.createElementNS('http://www.w3.org/2000/svg', 'path');
  for (const [name, value] of [['class', 'i'], ['viewBox', '0 0 20 20'], ['aria-hidden', 'true']]) svg.setAttribute(name, value);
  path.setAttribute('d', icons[mood]);
  svg.append(path);
  return svg;
}

/**
 * note returns a coloured box with an answer, and a paragraph for each detail that is not empty.
 * @param {Mood} mood
 * @param {Content} answer
 * @param {...Content} details
 * @returns {HTMLElement}
 */
export const note = (mood, answer, ...details) => element('div', { class: `note ${mood}` }, icon(mood),
  element('div', { class: 'tight' }, element('p', {}, element('b', {}, answer)), details.filter((detail) => detail !== '').map((detail) => element('p', {}, detail))));

/**
 * fact returns an item of a description list.
 * @param {Content} name
 * @param {...Content} value
 * @returns {HTMLElement}
 */
export const fact = (name, ...value) => element('div', {}, element('dt', {}, name), element('dd', {}, ...value));

/**
 * fold returns a section that is closed until its summary is pressed.
 * @param {Content} summary
 * @param {...Content} content
 * @returns {HTMLElement}
 */
export const fold = (summary, ...content) => element('details', { class: 'fold' }, element('summary', {}, summary), ...content);

/**
 * saveFile offers a text as a download. Its media type keeps browsers from changing the name.
 * @param {string} name
 * @param {string} text
 */
export function saveFile(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  element('a', { href, download: name }).click();
}
