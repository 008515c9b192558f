// Searches the sections of the manual. This is a classic script, because browsers do not load modules
// from a file.

/** @typedef {{url: string, page: string, heading: string, text: string}} Section */

const maxResults = 30;
const excerptLength = 220;
const missingWordPenalty = 4; // divides a score

/** @type {Section[]} */
const sections = Reflect.get(globalThis, 'manualSections'); // set by sections.js
const field = /** @type {HTMLInputElement} */ (document.querySelector('input[name=q]'));
const summary = /** @type {HTMLElement} */ (document.getElementById('summary'));
const results = /** @type {HTMLElement} */ (document.getElementById('results'));

// These words of a question occur in nearly every section.
const stopWords = 'a an and are can do does for how i in is it my of on the to what where why with'.split(' ');

/**
 * stem drops the ending of a plural or of "-ing", so that "cards" finds "card", "restoring" finds
 * "restore", and "running" finds "run". A stem matches every word that begins with it.
 * @param {string} word
 */
function stem(word) {
  const shorter = word.replace(/s$|ing$|([nptg])\1ing$/, '$1');
  return shorter.length >= 3 ? shorter : word;
}

/**
 * wordsOf returns the stems of a query's words. It leaves out stop words, unless there are no others.
 * @param {string} query
 */
function wordsOf(query) {
  const words = query.toLowerCase().match(/[\p{L}\p{N}_]+/gu) ?? [];
  const telling = words.filter((word) => !stopWords.includes(word));
  return (telling.length > 0 ? telling : words).map(stem);
}

/**
 * startingWith returns a pattern that matches at the start of a word.
 * @param {string} source
 */
const startingWith = (source) => new RegExp(`\\b(${source})`, 'gi');

/**
 * @param {string} text
 * @param {RegExp} pattern
 */
const count = (text, pattern) => text.match(pattern)?.length ?? 0;

/**
 * score rates a section, and returns 0 if it has none of the words.
 * @param {Section} section
 * @param {RegExp[]} words
 * @param {RegExp} phrase all the words in a row
 */
function score(section, words, phrase) {
  /** @param {RegExp} pattern */
  const rate = (pattern) =>
    6 * Math.sign(count(section.heading, pattern)) +
    3 * Math.sign(count(section.page, pattern)) +
    Math.min(3, count(section.text, pattern));

  const rates = words.map(rate);
  const total = rates.reduce((sum, one) => sum + one, 2 * rate(phrase));
  const missing = rates.filter((one) => one === 0).length;

  // Most readers want a guide, so the guides come before the reference, and the design comes last.
  const weight = { guides: 3, operating: 3, reference: 2 }[section.url.split('/')[0]] ?? 1;
  return (weight * total) / missingWordPenalty ** missing;
}

/**
 * excerpt returns the text around the first match, with all matches marked.
 * @param {string} text
 * @param {RegExp} anyWord
 * @param {RegExp} phrase
 */
function excerpt(text, anyWord, phrase) {
  const match = text.search(count(text, phrase) > 0 ? phrase : anyWord);
  const start = text.lastIndexOf(' ', match - excerptLength / 3) + 1;
  const end = text.indexOf(' ', start + excerptLength);
  const shown = (start > 0 ? '… ' : '') + (end < 0 ? text.slice(start) : `${text.slice(start, end)} …`);

  const paragraph = document.createElement('p');
  shown.split(anyWord).forEach((piece, i) => {
    const isMatch = i % 2 === 1; // split keeps the pattern's group
    const element = document.createElement(isMatch ? 'mark' : 'span');
    element.textContent = piece;
    paragraph.append(element);
  });
  return paragraph;
}

/** showResults searches for the words in the field. */
function showResults() {
  results.textContent = '';
  const words = wordsOf(field.value);
  if (words.length === 0) {
    summary.textContent = 'Type a word or two into the search field.';
    return;
  }

  const eachWord = words.map(startingWith);
  const anyWord = startingWith(words.join('|'));
  const phrase = startingWith(words.join('\\w*\\W+(?:an? |the )?'));
  const found = sections
    .map((section) => ({ section, score: score(section, eachWord, phrase) }))
    .filter((result) => result.score > 0)
    .sort((a, b) => b.score - a.score);

  summary.textContent = found.length === 0 ? 'Nothing was found. Try other words.' : `Sections found: ${found.length}`;
  if (found.length > maxResults) summary.append(`. These are the best ${maxResults}.`);

  for (const { section } of found.slice(0, maxResults)) {
    const link = document.createElement('a');
    link.href = section.url;
    link.textContent = section.heading === section.page ? section.page : `${section.page} › ${section.heading}`;

    const item = document.createElement('li');
    item.append(link, excerpt(section.text, anyWord, phrase));
    results.append(item);
  }
}

field.value = new URLSearchParams(location.search).get('q') ?? '';
field.addEventListener('input', showResults);

// The address keeps the query, so that the Back button returns to the same results.
results.addEventListener('click', () => history.replaceState(null, '', `?q=${encodeURIComponent(field.value)}`));
showResults();
