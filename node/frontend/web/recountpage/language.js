// Gives the page's texts in the reader's language.
import { amount, bdi } from '../assets/elements.js';

/** @typedef {Node | string} Content */

/** @param {string} selector of an element that the page always has */
export const find = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

/** @type {Record<string, Record<string, Record<string, string | Record<string, string>>>[]>} the files of each language */
const catalogues = JSON.parse(find('#texts').textContent ?? '');

/**
 * say returns a text with its values filled in. The value Count selects the plural form.
 * @param {string} key of one of the page's own texts, or such as "announce.carried"
 * @param {Record<string, Content | number>} values
 * @returns {Content[]}
 */
export function say(key, values = {}) {
  const { lang } = document.documentElement;
  const [file, name] = key.includes('.') ? key.split('.') : ['page', key];
  let text = Object.assign({}, ...catalogues[lang])[file][name];
  if (typeof text !== 'string') text = text[new Intl.PluralRules(lang).select(Number(values.Count))] ?? text.other;

  return String(text).split(/\{\{\.(\w+)\}\}/).map((part, i) => {
    if (i % 2 === 0) return part;
    const value = values[part];
    return typeof value === 'number' ? amount(String(value)) : bdi(value);
  });
}

/**
 * setLanguage switches to the first of the wished languages that the page has, or to English.
 * @param {...string} wishes
 */
export function setLanguage(...wishes) {
  const known = Object.keys(catalogues);
  const lang = wishes.map((wish) => wish.split('-')[0]).find((wish) => known.includes(wish)) ?? 'en';

  document.documentElement.lang = lang;
  document.documentElement.dir = find(`nav [lang=${lang}]`).dir;
  document.title = say('title').join('');
  for (const button of find('nav').querySelectorAll('button')) button.setAttribute('aria-pressed', String(button.lang === lang));
}
