// Checks the hashes of a record, and its proof of work, as package ledger/record does in Go.
import { hex, utf8 } from '../assets/bytes.js';
import { must } from '../assets/form.js';
import { sha256 } from '../assets/noble.js';
import { Dict, Tuple, pack } from '../assets/pack.js';
import { contentID, without } from '../assets/record.js';
import { codePage437, printableEdges } from './tables.js'; // verifier.go makes it

// checkRecord checks what a record says of itself: its name, its hashes and its proof of work, which has to
// end in some zeros. It returns the name and the content ID.
export function checkRecord(dict, zeros) {
  const [header, hash, proof, random, link, before] = ['header', '_Hash', '_Proof', '_PowRand', '_Link', '_PrevHash'].map((key) => dict.get(key));
  const values = pack([without(dict, '_Hash', '_PrevHash', '_Link', '_PowRand', '_Proof', 'Replicated').map(([, value]) => value)]);
  const proven = without(dict, '_Hash', '_PrevHash', '_Link', '_Proof', 'Replicated').map(([key, value]) => key + pythonText(value)).join('');
  must(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text(header)) && dict.get('PayLoad') instanceof Dict);
  must([hashOf(utf8(values)), hashOf(oldBytes(values))].includes(hash));
  must(hashOf(oldBytes(proven)) === proof && proof.endsWith('0'.repeat(zeros)) && (random === undefined || random instanceof Uint8Array));
  must(link === undefined || (/^[0-9a-f]{64}$/.test(text(before)) && hashOf(oldBytes(pack([new Dict(without(dict, '_Hash', '_Link', '_Proof', 'Replicated'))]))) === link));
  return { name: header, content: contentID(dict) };
}

const text = (value) => (typeof value === 'string' ? value : '');
const hashOf = (bytes) => hex(sha256(bytes));

// oldBytes returns a text in code page 437 if all of it can be written so, and otherwise in UTF-8.
function oldBytes(text) {
  const bytes = [];
  for (const c of text) {
    const code = c.codePointAt(0);
    const high = code < 128 ? 0 : codePage437.indexOf(c);
    if (high < 0) return utf8(text);
    bytes.push(code < 128 ? code : 128 + high);
  }
  return new Uint8Array(bytes);
}

// pythonText is Python's str(), over which the proof of work is.
const pythonText = (value) => (typeof value === 'string' ? value : repr(value));

function repr(value) {
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'number') return floatText(value);
  if (typeof value === 'string') return quoted([...value], printable);
  if (value instanceof Uint8Array) return `b${quoted(Array.from(value, (byte) => String.fromCharCode(byte)), (code) => code > 31 && code < 127)}`;
  if (value instanceof Tuple) return `(${value.items.map(repr).join(', ')}${value.items.length === 1 ? ',' : ''})`;
  if (Array.isArray(value)) return `[${value.map(repr).join(', ')}]`;
  return `{${value.pairs.map(([key, of]) => `${repr(key)}: ${repr(of)}`).join(', ')}}`;
}

function floatText(float) {
  const size = Math.abs(float);
  if (float !== 0 && (size < 1e-4 || size >= 1e16)) return float.toExponential().replace(/([+-])(\d)$/, '$10$2');
  const text = Object.is(float, -0) ? '-0' : String(float);
  return text.includes('.') ? text : `${text}.0`;
}

function quoted(chars, shows) {
  const quote = chars.includes("'") && !chars.includes('"') ? '"' : "'";
  const escapes = { '\t': '\\t', '\n': '\\n', '\r': '\\r', '\\': '\\\\', [quote]: `\\${quote}` };
  const escaped = (c) => {
    const code = c.codePointAt(0);
    if (escapes[c] || shows(code)) return escapes[c] ?? c;
    const [letter, digits] = code < 0x100 ? ['x', 2] : code < 0x10000 ? ['u', 4] : ['U', 8];
    return `\\${letter}${code.toString(16).padStart(digits, '0')}`;
  };
  return quote + chars.map(escaped).join('') + quote;
}

// printable reports whether Python writes a character as it is: an odd number of edges is up to it.
function printable(code) {
  let [from, to] = [0, printableEdges.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (printableEdges[middle] <= code) from = middle + 1;
    else to = middle;
  }
  return from % 2 === 1;
}
