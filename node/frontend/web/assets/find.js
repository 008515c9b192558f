// Finds something by its number without telling the node which one: it asks for everything whose number has
// a hash with the same beginning.
import { hex, utf8 } from './bytes.js';
import { sha256 } from './noble.js';
import { carries } from './words.js';

const binary = (bytes) => Array.from(bytes, (byte) => byte.toString(2).padStart(8, '0')).join('');

// looksFor has a page look for what is typed into its form, or stands after the # of its address, which
// browsers send to nobody.
export function looksFor(root, lookUp) {
  const look = (text) => lookUp(text).then(() => root.querySelector('[data-found]').focus()); // the answer is above the form
  const form = root.querySelector('form');
  const field = form.querySelector('input');
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    look(field.value);
  });
  addEventListener('beforeprint', () => root.querySelectorAll('details').forEach((fold) => (fold.open = true)));
  carries(() => field.value);
  root.hidden = false;
  if (location.hash.length > 1 && location.hash !== '#main') {
    field.value = decodeURIComponent(location.hash.slice(1));
    history.replaceState(null, '', location.pathname);
    look(field.value);
  }
}

// rowsOf returns the rows that a number names. The address takes the first bits of its hash.
// In a private network the request needs the page's pass, which is in a cookie or in the query.
export async function rowsOf(address, bits, number) {
  const hash = sha256(utf8(number));
  const answer = await fetch(address + binary(hash).slice(0, bits) + location.search);
  if (answer.status === 404) location.reload(); // there is more than before
  if (answer.status === 403) location.reload(); // the pass has expired, so the page asks for a card again
  if (!answer.ok) throw new Error(answer.status);
  const { rows } = await answer.json();
  return (rows ?? []).filter(({ name }) => name === hex(hash).slice(0, 16));
}
