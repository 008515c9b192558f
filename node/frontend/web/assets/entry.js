// Reads entries of the ledger, and checks who signed them, as package ledger does in Go.
import { hex, joined, unhex, utf8 } from './bytes.js';
import { isKind, isOrigin, must } from './form.js';
import { hashes, sha256, sha512, verify } from './noble.js';
import { readRecord } from './record.js';

hashes.sha512 = sha512;

const [mostCitations, longestRecord] = [16, 61_440n]; // of an entry, and in bytes

// The fields of a header and of a citation by their numbers: what each is called, and how many bytes it has
// if it is no number.
const headerFields = {
  1: ['network', 32], 2: ['origin', 38], 3: ['seq'], 4: ['prev', 32], 5: ['root', 32], 6: ['height'], 7: ['time'], 8: ['kind', 0],
  9: ['recordName', 16], 10: ['recordHash', 32], 11: ['recordLength'], 12: ['seen', 0], 13: ['originProof', 8],
};
const citationFields = { 1: ['origin', 38], 2: ['seq'], 3: ['hash', 32], 4: ['height'] };

const entryFields = { 1: ['header', 0], 2: ['signature', 0], 3: ['record', 0] };

// splitEntry returns the parts of an entry as they are, unchecked.
export const splitEntry = (raw) => fieldsOf(raw, entryFields);

// readEntry reads an entry in its encoding, and the record in it.
export async function readEntry(raw) {
  const { header: rawHeader, signature, record } = splitEntry(raw);
  const header = readHeader(rawHeader);
  must(signature.length === 64 && (await isSignedHeader(header, signature)));
  return { header, dict: recordOf(header, record) };
}

// recordOf reads the record that a header names.
export function recordOf(header, raw) {
  must(BigInt(raw.length) === header.recordLength && hex(sha256(raw)) === header.recordHash);
  return readRecord(raw);
}

export function readHeader(raw) {
  const header = { raw, seen: [], ...fieldsOf(raw, headerFields, ['seen']) };
  header.kind = String.fromCharCode(...(header.kind ?? []));
  header.seen = header.seen.map((citation) => fieldsOf(citation, citationFields));
  const whole = ['network', 'origin', 'prev', 'root', 'recordName', 'recordHash'].every((name) => header[name]);
  must(whole && isOrigin(header.origin) && isKind(header.kind) && header.recordLength <= longestRecord);
  must(header.seen.length <= mostCitations && header.seen.every(({ origin, hash }) => hash && origin && isOrigin(origin)));
  return header;
}

// fieldsOf reads a message in the one encoding it has: fields in the order of their numbers, in as few bytes
// as possible, and without numbers that are 0. Bytes of a certain length become hex.
function fieldsOf(raw, fields, repeated = []) {
  const read = Object.fromEntries(Object.values(fields).filter(([, size]) => size === undefined).map(([name]) => [name, 0n]));
  let [at, last] = [0, 0];
  const varint = () => {
    let [value, shift, byte] = [0n, 0n];
    do {
      must(at < raw.length && shift < 64n);
      byte = BigInt(raw[at]);
      value |= (byte & 127n) << shift;
      shift += 7n;
      at += 1;
    } while (byte > 127n);
    must(value < 1n << 64n && (byte > 0n || shift === 7n));
    return value;
  };
  while (at < raw.length) {
    const tag = Number(varint());
    must(tag < 128);
    const [name, size] = fields[tag >> 3] ?? [];
    must(name && (tag & 7) === (size === undefined ? 0 : 2) && (tag >> 3 > last || (tag >> 3 === last && repeated.includes(name))));
    last = tag >> 3;
    const value = varint();
    if (size === undefined) {
      must(value > 0n);
      read[name] = value;
      continue;
    }
    must(value <= BigInt(raw.length - at));
    const bytes = raw.slice(at, (at += Number(value)));
    must(size === 0 || bytes.length === size);
    if (repeated.includes(name)) (read[name] ??= []).push(bytes);
    else read[name] = size === 0 ? bytes : hex(bytes);
  }
  return read;
}

export const keyOf = (origin) => origin.slice(-64);

// isSignedHeader reports whether the origin of a header signed it.
export const isSignedHeader = (header, signature) => isSigned(header.origin, joined(utf8('pyvnode/entry/1\n'), header.raw), signature);

// isSigned checks a signature by ZIP 215, as nodes do. The browser's own check is faster, but it may
// be missing, and it rejects some valid signatures, so the library has the last word on a rejection.
export async function isSigned(origin, message, signature) {
  const raw = unhex(keyOf(origin));
  try {
    const key = await crypto.subtle.importKey('raw', raw, 'Ed25519', false, ['verify']);
    if (await crypto.subtle.verify('Ed25519', key, signature, message)) return true;
  } catch {
    // An old browser, or plain HTTP.
  }
  return verify(signature, message, raw, { zip215: true });
}
