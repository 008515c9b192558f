// Reads a record as docs/design/formats.md describes it, and as package ledger/record does in Go.
import { hex, inOrder, utf8 } from './bytes.js';
import { must, textOf, unbase64 } from './form.js';
import { sha256 } from './noble.js';
import { Dict, Tuple, pack } from './pack.js';

const deepest = 32; // levels
const longest = 1000; // digits of an integer

// readRecord reads a record, which must be in its one form, and returns its dict.
export function readRecord(raw) {
  const text = textOf(raw);
  const [dict, ...more] = new Unpacker(text).all();
  must(more.length === 0 && dict instanceof Dict && dict.pairs.every(([key]) => typeof key === 'string'));
  const sorted = [...dict.pairs].sort(([a], [b]) => inOrder(a, b));
  must(pack([new Dict(sorted)]) === text && dict.get('Replicated') === 0n);
  return dict;
}

// Unpacker reads packed text. It passes over what pack writes in one way only, since whoever wants that
// packs the values again.
class Unpacker {
  constructor(text) {
    this.chars = [...text];
    this.at = 0;
    this.depth = 0;
  }

  take(n) {
    must(n <= this.chars.length - this.at);
    this.at += n;
    return this.chars.slice(this.at - n, this.at).join('');
  }

  skip(text) {
    must(this.take(text.length) === text);
  }

  number(form) {
    const end = this.chars.indexOf(' ', this.at);
    const text = end < 0 ? '' : this.take(end - this.at);
    must(form.test(text));
    this.skip(' ');
    return text;
  }

  // framed reads what stands between quotes after its length.
  framed(letter, read) {
    this.skip(letter);
    const length = Number(this.number(/^\d{1,5}$/));
    this.skip("'");
    const got = read(length);
    this.skip("' ");
    return got;
  }

  letters() {
    this.skip('pg ');
    return [...this.framed('s', (n) => this.take(n))];
  }

  all() {
    const items = this.pack();
    must(this.at === this.chars.length);
    return items;
  }

  pack() {
    return this.letters().map((letter) => this.item(letter));
  }

  item(letter) {
    switch (letter) {
      case 'i':
        this.skip('i4 ');
        return BigInt(this.number(new RegExp(`^-?\\d{1,${longest}}$`)));
      case 'f':
        this.skip('f8 ');
        return Number(this.number(/^-?\d{1,309}\.\d{6}$/));
      case 'c': {
        this.skip('c1 ');
        const text = this.take(1);
        this.skip(' ');
        return text;
      }
      case 's':
        return this.framed('s', (n) => this.take(n));
      case 'b':
        return this.framed('b', (n) => unbase64(this.take(n)));
      case 'a':
        return this.deeper(() => this.framed('a', () => this.pack()));
      case 't':
        return this.deeper(() => new Tuple(this.framed('t', () => this.pack())));
      case 'd':
        return this.deeper(() => this.framed('d', () => this.dict()));
      default:
        throw new Error(`no type is called ${letter}`);
    }
  }

  deeper(read) {
    this.depth += 1;
    must(this.depth <= deepest);
    const got = read();
    this.depth -= 1;
    return got;
  }

  // dict reads the pairs of a dict: a list of tuples of two, of which none counts as a level.
  dict() {
    this.skip("pg s1 'a' ");
    const pairs = this.framed('a', () => this.letters().map(() => this.framed('t', () => this.pack())));
    const names = new Set(pairs.map(([key]) => pack([name(key)])));
    must(names.size === pairs.length && pairs.every((pair) => pair.length === 2));
    return new Dict(pairs);
  }
}

// name returns the key of a dict so that equal ones are packed alike: 1 and 1.0 are equal.
function name(key) {
  if (key instanceof Tuple) return new Tuple(key.items.map(name));
  must(key !== undefined && !Array.isArray(key) && !(key instanceof Dict));
  return Number.isInteger(key) ? BigInt(key) : key;
}

export const without = (dict, ...names) => dict.pairs.filter(([key]) => !names.includes(key));

// contentID returns the ID of what a record says.
export const contentID = (dict) => hex(sha256(utf8(pack([new Dict(without(dict, 'Replicated', '_PrevHash', '_Link', '_PowRand', '_Proof'))]))));
