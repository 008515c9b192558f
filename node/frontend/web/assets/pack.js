// The packing of records, as docs/design/formats.md describes it. Text is a string here, an integer a bigint, a
// float a number, bytes a Uint8Array, a list an array, a tuple a Tuple and a dict a Dict.
import { base64 } from './bytes.js';

export class Tuple {
  constructor(items) {
    this.items = items;
  }
}

// Dict keeps its pairs in their order. A Map would make 0 of the key -0, which is packed in another way.
export class Dict {
  constructor(pairs) {
    this.pairs = pairs;
  }

  get(key) {
    return this.pairs.find(([name]) => name === key)?.[1];
  }
}

export const pack = (values) => packed(values.map(item));

const size = (text) => [...text].length; // in characters, not in halves of pairs
const wrapped = (letter, inner) => [letter, `${letter}${size(inner)} '${inner}' `];
const packed = (items) => `pg s${items.length} '${items.map(([letter]) => letter).join('')}' ${items.map(([, text]) => text).join('')}`;

function item(value) {
  if (typeof value === 'bigint') return ['i', `i4 ${value} `];
  if (typeof value === 'number') return ['f', `f8 ${sixDecimals(value)} `];
  if (typeof value === 'string') return size(value) === 1 ? ['c', `c1 ${value} `] : wrapped('s', value);
  if (value instanceof Uint8Array) return wrapped('b', base64(value));
  if (value instanceof Tuple) return wrapped('t', pack(value.items));
  if (Array.isArray(value)) return wrapped('a', pack(value));
  return wrapped('d', packed([wrapped('a', packed(value.pairs.map((pair) => wrapped('t', pack(pair)))))]));
}

// sixDecimals writes a float as C's %f does: exactly, and a half goes to the even digit. toFixed rounds
// halves up.
function sixDecimals(float) {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, float);
  const bits = (BigInt(view.getUint32(0)) << 32n) | BigInt(view.getUint32(4));
  const [exponent, fraction] = [(bits >> 52n) & 0x7ffn, bits & 0xfffffffffffffn];
  const [mantissa, shift] = exponent === 0n ? [fraction, 1074n] : [fraction | (1n << 52n), 1075n - exponent];
  let millionths = mantissa * 1_000_000n;
  if (shift > 0n) {
    const [rest, half] = [millionths & ((1n << shift) - 1n), 1n << (shift - 1n)];
    millionths >>= shift;
    if (rest > half || (rest === half && millionths & 1n)) millionths += 1n;
  } else {
    millionths <<= -shift;
  }
  const digits = String(millionths).padStart(7, '0');
  return `${bits >> 63n ? '-' : ''}${digits.slice(0, -6)}.${digits.slice(-6)}`;
}
