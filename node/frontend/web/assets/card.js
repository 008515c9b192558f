// What a voter's card is and signs: the same as package ledger/election in Go, and as docs/design/formats.md
// describes it. Both are held against ledger/election/testdata/cards.json. WebCrypto would do the same
// only on pages with TLS, and not in all browsers.
import { hex, inOrder, joined, unhex, utf8 } from './bytes.js';
import { unbase64 } from './form.js';
import { getPublicKey, hashes, hkdf, sha256, sha512, sign, verify } from './noble.js';
import { Dict, pack } from './pack.js';

hashes.sha512 = sha512;

const alphabet = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const codeLength = 20;
const scheme = 'pyvnode:card/1?';
const maxEncodedName = 128; // characters; see cards.WithName
const greatest = 2 ** 32; // number of a statement

// CardError says what is wrong with a card: its fault is the key of a text.
export class CardError extends Error {
  constructor(fault, position) {
    super(fault);
    this.fault = fault;
    this.position = position; // of a wrong character, from 1
  }
}

// checkOf returns the last character of a code, which follows from the others.
const checkOf = (others) => alphabet[sha256(utf8(`pyvnode/card-check/1\n${others}`))[0] >> 3];

// parseCode reads a code as people write it, and returns its canonical text.
export function parseCode(text) {
  const code = [...text.replace(/[\s\p{Dash}]/gu, '')].map((written, i) => {
    const c = /^[ -~]$/.test(written) ? written.toUpperCase().replace('O', '0').replace(/[IL]/, '1') : written;
    if (!alphabet.includes(c)) throw new CardError('character', i + 1);
    return c;
  });
  if (code.length !== codeLength) throw new CardError('length');
  const canonical = code.join('');
  if (checkOf(canonical.slice(0, -1)) !== code[code.length - 1]) throw new CardError('check');
  return canonical;
}

// newCode draws a code that nobody else has.
export function newCode() {
  const drawn = [...crypto.getRandomValues(new Uint8Array(codeLength - 1))].map((byte) => alphabet[byte >> 3]).join('');
  return drawn + checkOf(drawn);
}

/**
 * nameIn decodes the name at the end of a link. It is only a label, so a damaged one is left out.
 * @param {string} [encoded] base64url
 * @returns {{name?: string}}
 */
function nameIn(encoded = '') {
  try {
    const raw = atob(encoded.slice(0, maxEncodedName).replace(/-/g, '+').replace(/_/g, '/'));
    const name = new TextDecoder('utf-8', { fatal: true }).decode(Uint8Array.from(raw, (c) => c.charCodeAt(0)));
    return name.trim() ? { name } : {};
  } catch {
    return {};
  }
}

// parseCard reads the text of a card, also after the address of a page, or a code alone. What the card
// does not say is left out.
export function parseCard(text) {
  let whole = text.replace(/[\s\ufeff]/g, '');
  if (/^https?:\/\//.test(whole) && whole.includes('#')) whole = whole.slice(whole.indexOf('#') + 1);
  const compact = /^([\w-]{64})\.([^.]*)(?:\.(.*))?$/.exec(whole);
  if (compact) {
    const ids = hex(unbase64(compact[1].replace(/-/g, '+').replace(/_/g, '/')));
    return { code: parseCode(compact[2]), ballot: ids.slice(0, 64), network: ids.slice(64), ...nameIn(compact[3]) };
  }
  if (!whole.startsWith(scheme)) {
    if (whole.startsWith('pyvnode:')) throw new CardError('version');
    return { code: parseCode(whole) };
  }
  const card = {};
  for (const field of whole.slice(scheme.length).split('&')) {
    const at = field.indexOf('=');
    const [name, value] = [field.slice(0, at), field.slice(at + 1)];
    if (name === 'code') card.code = parseCode(value);
    else if ((name === 'network' || name === 'ballot') && /^[0-9a-f]{64}$/.test(value)) card[name] = value;
    else if (name !== 'node') throw new CardError('version');
  }
  if (!card.code) throw new CardError('length');
  return card;
}

/**
 * isForNetwork reports whether a card may belong to a network. A short link has only the first half of the network's ID.
 * @param {{network?: string}} card
 * @param {string} network
 * @returns {boolean}
 */
export const isForNetwork = (card, network) => network.startsWith(card.network ?? '');

// cardKey returns the pair of keys that a code has in a ballot of a network.
export function cardKey(code, network, ballot) {
  const info = joined(utf8('pyvnode/card-key/1\n'), unhex(network), unhex(ballot));
  const seed = hkdf(sha256, utf8(code), undefined, info, 32);
  return { seed, card: hex(getPublicKey(seed)) };
}

// slipHash returns what a desk's record says of the code on a slip.
export const slipHash = (code) => hex(sha256(utf8(`pyvnode/slip/1\n${code}`)));

// canonical returns choices as they are signed: no question or option twice, in the order of bytes.
const canonical = (choices) => Object.fromEntries(Object.entries(choices ?? {}).map(([id, chosen]) => [id, [...new Set(chosen)].sort(inOrder)]));

// signedText returns what is signed of a statement. A secret vote has its bytes in base64 as sealed, and no choices.
export function signedText({ action, ballot, choices, n, network, reg, sealed, text }) {
  if (sealed) return `pyvnode/vote/2\n${pack([new Dict(Object.entries({ action, ballot, n: BigInt(n), network, reg, sealed: unbase64(sealed) }))])}`;
  const chosen = new Dict(Object.entries(canonical(choices)).sort(([a], [b]) => inOrder(a, b)));
  const fields = { action, ballot, choices: chosen, n: BigInt(n), network, reg };
  if (action === 'challenge') fields.text = text ?? '';
  return `pyvnode/vote/1\n${pack([new Dict(Object.entries(fields))])}`;
}

// eventID returns the ID under which the count lists a statement.
export const eventID = (statement) => hex(sha256(utf8(signedText(statement))));

export const signed = (statement, seed) => ({ ...statement, choices: statement.sealed ? undefined : canonical(statement.choices), sig: hex(sign(utf8(signedText(statement)), seed)) });
export const isSigned = (statement, card) => verify(unhex(statement.sig), utf8(signedText(statement)), unhex(card));

// nextNumber returns the number of a card's next statement: greater than those that it has signed, and
// not less than the time, so that a node that hides some cannot make it use one twice.
export function nextNumber(known, card, now = Date.now()) {
  let n = Math.max(1, Math.floor(now / 1000));
  for (const statement of known) {
    if (statement.n >= n && isSigned(statement, card)) n = statement.n + 1;
  }
  if (n > greatest) throw new CardError('numbers');
  return n;
}
