// Checks a receipt in either of its forms, and works out by when its record existed, as package ledger/proof
// does in Go. docs/design/formats/receipts.md specifies the rule.
import { utf8 } from '../../assets/bytes.js';
import { textOf } from '../../assets/form.js';
import { check, part } from './receipt.js';
import { checkSightings } from './sightings.js';

/** @typedef {{origin: string, second: bigint}} Clock a party's clock, rounded down to a Unix second */

/**
 * @typedef {object} ReceiptFile
 * @property {Uint8Array} text the receipt in its text form
 * @property {'json' | 'no-receipt'} [fault] set if the file starts as JSON, but is invalid or holds no receipt
 * @property {Uint8Array} [handovers] the chain that a JSON receipt brings
 * @property {unknown} [sightings] unchecked
 * @property {unknown} [fileHeader] the header line of a notarised file; unchecked
 * @property {unknown} [document] the document of a private record, in base64; unchecked
 */

/**
 * @typedef {object} Existence
 * @property {bigint} second the record existed by the end of this Unix second
 * @property {string[]} parties those that would all have to be wrong, with the writer first
 * @property {Clock[]} sighted
 * @property {string[]} notShown
 */

const year10000 = 253_402_300_800n; // in Unix seconds
const byteOrderMark = [0xef, 0xbb, 0xbf];

/**
 * isJSONReceipt tells a JSON receipt from a genesis document or a chain, even if it is cut off.
 * @param {string} text
 * @returns {boolean}
 */
export const isJSONReceipt = (text) => /"receipt"\s*:\s*"|"handovers"\s*:\s*\{/.test(text);

/**
 * restoreLineEndings undoes the changes that editors and mail programs make to a text.
 * @param {Uint8Array} text
 * @returns {Uint8Array} with one line feed at the end of every line, and no empty line after the last one
 */
function restoreLineEndings(text) {
  const [carriageReturn, lineFeed] = [13, 10];
  const unix = text.filter((byte, i) => byte !== carriageReturn || text[i + 1] !== lineFeed);

  let end = unix.length;
  while (unix[end - 1] === lineFeed) end -= 1;

  const restored = new Uint8Array(end + 1).fill(lineFeed);
  restored.set(unix.subarray(0, end));
  return restored;
}

/**
 * unwrapReceipt returns the parts of a receipt, which may be text or JSON, after a byte order mark.
 * @param {Uint8Array} raw
 * @returns {ReceiptFile}
 */
export function unwrapReceipt(raw) {
  const text = byteOrderMark.every((byte, i) => raw[i] === byte) ? raw.subarray(byteOrderMark.length) : raw;
  if (!/^[ \t\r\n]*\{/.test(new TextDecoder('latin1').decode(text))) return { text: restoreLineEndings(text) };

  let file;
  try {
    file = JSON.parse(textOf(text));
  } catch {
    return { text, fault: 'json' };
  }
  if (typeof file.receipt !== 'string') return { text, fault: 'no-receipt' };

  return {
    text: utf8(file.receipt),
    handovers: file.handovers ? utf8(JSON.stringify(file.handovers)) : undefined,
    sightings: file.seen ?? undefined,
    fileHeader: file.file,
    document: file.content,
  };
}

/**
 * checkReceiptFile returns what a receipt proves, including its existence, or fails with a Wrong.
 * @param {ReceiptFile} file
 * @param {Uint8Array} founding the genesis document
 */
export async function checkReceiptFile({ text, sightings }, founding) {
  const proven = await check(text, founding);
  const sighted = sightings === undefined ? undefined : await part('seen', () => checkSightings(sightings, proven, proven.genesis));
  return { ...proven, existence: existenceOf(proven, sighted) };
}

/**
 * existenceOf combines the clocks of a verified receipt.
 * @param {{genesis: import('./sightings.js').Cosigning, header: any, cosigned: {origin: string, time: bigint}[]}} proven
 * @param {Map<string, bigint> | undefined} sighted undefined if the receipt has no list of sightings
 * @returns {Existence}
 */
function existenceOf({ genesis, header, cosigned }, sighted) {
  /** @type {Clock} */
  const writer = { origin: header.origin, second: header.time / 1000n };
  const others = genesis.cosigners.filter((origin) => origin !== writer.origin);
  const sightings = others.flatMap((origin) => {
    const second = sighted?.get(origin);
    return second === undefined ? [] : { origin, second };
  });

  const all = [writer, ...sightings, ...cosigned.map(({ origin, time }) => ({ origin, second: time }))].sort(bySecond);
  const earliestOfEach = genesis.cosigners.flatMap((cosigner) => all.find(({ origin }) => origin === cosigner) ?? []);
  const quorum = earliestOfEach.sort(bySecond).slice(0, genesis.quorum); // ties keep their order

  return {
    second: quorum.reduce((latest, { second }) => (second > latest ? second : latest), writer.second),
    parties: [...new Set([writer, ...quorum].map(({ origin }) => origin))],
    sighted: sightings,
    notShown: sighted ? others.filter((origin) => !sighted.has(origin)) : [],
  };
}

/** @type {(a: Clock, b: Clock) => number} */
const bySecond = (a, b) => Number(a.second - b.second);

/**
 * endOfSecond formats the end of a Unix second. It returns undefined if that is after the year 9999.
 * @param {bigint} second
 * @returns {string | undefined}
 */
export function endOfSecond(second) {
  if (second + 1n >= year10000) return undefined;
  return new Date(Number(second + 1n) * 1000).toISOString().replace('T', ' ').replace('.000Z', ' UTC');
}
