// Searches the sections of the manual. This is a classic script, because browsers do not load modules
// from a file.
//
// The stems, synonyms and weights are all in the index, which the Go package search builds and
// describes. The lookups here must give the same results as those of its query.go.

/** @typedef {{url: string, page: string, heading: string, passages: string[] | null}} Section */
/**
 * @typedef {object} Index
 * @property {Section[]} sections
 * @property {Record<string, string>} stems
 * @property {Record<string, string>} terms
 * @property {[string, string][]} endings
 * @property {Record<string, number[]>} points
 */

const maxQueryWords = 40;
const maxQueryLength = 300;
const minGuessLength = 5;
const pairDistance = 2;
const maxResults = 20;
const excerptLength = 220;

/** @type {Index} */
const index = Reflect.get(globalThis, 'manualIndex'); // set by index.js

// Unlike objects, maps have no inherited keys that a query such as "constructor" could find.
const stems = new Map(Object.entries(index.stems));
const replacements = new Map(Object.entries(index.terms));
const points = new Map(Object.entries(index.points));
const knownWords = [...stems.keys()].sort();

const field = /** @type {HTMLInputElement} */ (document.querySelector('input[name=q]'));
const summary = /** @type {HTMLElement} */ (document.getElementById('summary'));
const results = /** @type {HTMLElement} */ (document.getElementById('results'));

/**
 * wordsOf splits a text into lower-case words. It drops apostrophes, so "didn't" is one word.
 * @param {string} text
 * @returns {string[]}
 */
function wordsOf(text) {
  const plain = text.toLowerCase().replace(/['’]/g, '');
  return plain.match(/[a-z0-9]+/g) ?? [];
}

/**
 * queryWords returns the words of a query, with a guess in place of each unknown one.
 * @param {string} query
 */
function queryWords(query) {
  const words = wordsOf(query.slice(0, maxQueryLength)).slice(0, maxQueryWords);
  return words.map((word) => (stems.has(word) ? word : guess(word)));
}

/**
 * guess returns the known word of which a word is another form, the beginning or a misspelling. If there
 * is none, it returns the word itself.
 * @param {string} word
 */
function guess(word) {
  for (const [ending, replacement] of index.endings) {
    const form = word.slice(0, -ending.length) + replacement;
    if (word.endsWith(ending) && stems.has(form)) return form;
  }
  if (word.length < minGuessLength) return word;

  const completed = knownWords.find((known) => known.startsWith(word));
  return completed ?? knownWords.find((known) => isMistyped(known, word)) ?? word;
}

/**
 * isMistyped reports whether typed is known with one letter added, dropped or changed, or with two
 * neighbours swapped. The first letter must be right.
 * @param {string} known
 * @param {string} typed
 */
function isMistyped(known, typed) {
  let same = 0;
  while (same < known.length && known[same] === typed[same]) same++;
  if (same === 0) return false;

  const a = known.slice(same);
  const b = typed.slice(same);
  const swapped = a.length > 1 && b === a[1] + a[0] + a.slice(2);
  return swapped || a.slice(1) === b || a === b.slice(1) || a.slice(1) === b.slice(1);
}

/**
 * termsOf returns the terms of a sequence of words. Stop words and unknown words have none.
 * @param {string[]} words
 */
function termsOf(words) {
  const terms = [];
  for (let i = 0; i < words.length; ) {
    const { term, length } = firstTerm(words.slice(i, i + 3));
    if (term !== '') terms.push(term);
    i += length;
  }
  return terms;
}

/**
 * firstTerm returns the term with which up to three words begin, and its number of words. A stop word
 * may interrupt a phrase, as in "shut it down".
 * @param {string[]} words
 */
function firstTerm(words) {
  const [stem, ...others] = words.map((word) => stems.get(word) ?? '');
  for (const [i, next] of others.entries()) {
    const phrase = replacements.get(`${stem} ${next}`);
    if (phrase !== undefined) return { term: phrase, length: i + 2 };
    if (termOf(next) !== '') break;
  }
  return { term: termOf(stem), length: 1 };
}

/** @param {string} stem */
function termOf(stem) {
  return replacements.get(stem) ?? stem;
}

/**
 * find returns the sections that have any of the terms, the best first.
 * @param {string[]} terms
 */
function find(terms) {
  const pairs = terms.flatMap((term, i) => {
    const nearby = terms.slice(Math.max(0, i - pairDistance), i);
    return nearby.map((earlier) => [earlier, term].sort().join('+'));
  });

  /** @type {Map<number, number>} */
  const totals = new Map();
  for (const key of new Set([...terms, ...pairs])) {
    const list = points.get(key) ?? [];
    for (let i = 0; i < list.length; i += 2) {
      totals.set(list[i], (totals.get(list[i]) ?? 0) + list[i + 1]);
    }
  }

  const ranked = [...totals].sort(([a, totalOfA], [b, totalOfB]) => totalOfB - totalOfA || a - b);
  return ranked.map(([position]) => index.sections[position]);
}

/**
 * bestPassage returns the first of the passages that have the most of the terms.
 * @param {Section} section
 * @param {string[]} terms
 */
function bestPassage(section, terms) {
  const passages = section.passages ?? [''];
  const counts = passages.map((passage) => {
    const present = termsOf(wordsOf(passage));
    return terms.filter((term) => present.includes(term)).length;
  });
  return passages[counts.indexOf(Math.max(...counts))];
}

/**
 * excerpt returns the start of a passage, with the words that have one of the terms marked.
 * @param {string} passage
 * @param {string[]} terms
 */
function excerpt(passage, terms) {
  const end = passage.indexOf(' ', excerptLength);
  const shown = end < 0 ? passage : `${passage.slice(0, end)} …`;

  const paragraph = document.createElement('p');
  for (const piece of shown.split(/([\w'’]+)/)) {
    const isMatch = termsOf(wordsOf(piece)).some((term) => terms.includes(term));
    if (isMatch) {
      const mark = document.createElement('mark');
      mark.textContent = piece;
      paragraph.append(mark);
    } else {
      paragraph.append(piece);
    }
  }
  return paragraph;
}

/** showResults searches for the words in the field. */
function showResults() {
  results.textContent = '';
  if (field.value.trim() === '') {
    summary.textContent = 'Type a question or a few words into the search field.';
    return;
  }

  const terms = termsOf(queryWords(field.value));
  const found = find(terms).slice(0, maxResults);
  summary.textContent = found.length === 0 ? 'Nothing was found. Try other words.' : 'The best matches come first.';

  for (const section of found) {
    const link = document.createElement('a');
    link.href = section.url;
    link.textContent = section.heading === section.page ? section.page : `${section.page} › ${section.heading}`;

    const item = document.createElement('li');
    item.append(link, excerpt(bestPassage(section, terms), terms));
    results.append(item);
  }
}

field.value = (new URLSearchParams(location.search).get('q') ?? '').slice(0, maxQueryLength);
field.addEventListener('input', showResults);

// The address keeps the query, so that the Back button returns to the same results.
results.addEventListener('click', () => history.replaceState(null, '', `?q=${encodeURIComponent(field.value)}`));
showResults();
