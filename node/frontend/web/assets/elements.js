// Elements that scripts make. Texts of others only ever become text.

// element makes an element with attributes and content: texts and nodes, or lists of them as say returns them.
export function element(name, attributes = {}, ...content) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value === true) made.setAttribute(key, '');
    else if (value !== false && value !== undefined) made.setAttribute(key, value);
  }
  made.append(...content.flat(Infinity));
  return made;
}

// seen returns a text of others with all there is in it: what would not show, or would show elsewhere, is
// there as JSON escapes it. So is a pile of marks.
export function seen(text) {
  const hidden = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]|[\u2800\p{Default_Ignorable_Code_Point}]/u;
  const escaped = (c) => JSON.stringify(c).slice(1, -1).replace(/[^ -~]/g, (half) => `\\u${half.charCodeAt(0).toString(16).padStart(4, '0')}`);
  const shown = element('bdi');
  let [run, before, marks] = ['', ' ', 0];
  for (const c of text) {
    marks = /\p{M}/u.test(c) ? marks + 1 : 0;
    if (hidden.test(c) || marks > 6 || (marks > 0 && before === ' ')) {
      shown.append(run, element('span', { class: 'odd' }, escaped(c)));
      run = '';
    } else run += c;
    before = c;
  }
  shown.append(run);
  return shown;
}

// grouped shows a text that people compare by eye, in groups of four characters.
export const grouped = (text) => element('code', { class: 'id digest' }, text.match(/.{1,4}/g).map((four) => element('span', {}, four)));

export const bdi = (text) => element('bdi', {}, text);
export const code = (text) => element('code', { class: 'id' }, text);

// language is that of the page, as the reader's country writes it.
function language() {
  const { lang } = document.documentElement;
  return `${navigator.languages.find((wish) => wish.split('-')[0] === lang) ?? lang}-u-nu-latn-ca-gregory`;
}

const dateFields = {
  long: { year: 'numeric', month: 'long', day: 'numeric' },
  full: { weekday: 'long', year: 'numeric', month: 'long', day: 'numeric' },
};

// day shows a date, which is the same everywhere.
export const day = (date, style = 'full') => element('time', { datetime: date }, new Intl.DateTimeFormat(language(), { ...dateFields[style], timeZone: 'UTC' }).format(new Date(date)));

// amount writes an amount of a book, such as 1234.50, with all its decimals.
export function amount(text) {
  const decimals = text.split('.')[1]?.length ?? 0;
  return new Intl.NumberFormat(language(), { minimumFractionDigits: decimals, maximumFractionDigits: decimals }).format(text);
}

// percent writes a share with one decimal. As on the node's pages, only all of the whole is 100 %, and only none is 0 %.
export function percent(part, whole) {
  if (whole === 0) return '—';
  let tenths = Math.round((1000 * part) / whole);
  if (part > 0 && part < whole) tenths = Math.min(Math.max(tenths, 1), 999);
  return new Intl.NumberFormat(language(), { style: 'percent', minimumFractionDigits: 1 }).format(tenths / 1000);
}

// when shows a time where the reader is, with the zone.
export function when(time) {
  const format = new Intl.DateTimeFormat(language(), { ...dateFields.full, hour: 'numeric', minute: '2-digit' });
  const zone = new Intl.DateTimeFormat('en', { timeZoneName: 'short' }).formatToParts(new Date(time)).find(({ type }) => type === 'timeZoneName').value;
  return element('time', { datetime: time }, `${format.format(new Date(time))} (${zone})`);
}

// row is one of a table of facts.
export const row = (name, ...value) => element('tr', {}, element('th', { scope: 'row' }, name), element('td', {}, value));
