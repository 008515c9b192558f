// Collects the inputs of a recount: the entry file, the visitor's receipts, and the result that they
// were shown.
import { savedProofs } from '../assets/proofstore.js';

/** @typedef {{name: string, text: string, saved: boolean}} ReceiptFile */
/** @typedef {(stage: string, percent?: number) => void} Progress */

export const maxMegabytes = 50; // of all entry files; a phone has no memory for much more
const maxReceiptBytes = 17 << 20; // more than any receipt or certificate has
const entryFileStart = 'pyvnode-entries-';

/** Refusal is an expected reason why there is no recount. Its message is the key of a text. */
export class Refusal extends Error {}

/** @param {number} milliseconds */
export const sleep = (milliseconds) => new Promise((wake) => setTimeout(wake, milliseconds));

/** @param {number} bytes the size of the entry files */
export function checkSize(bytes) {
  if (bytes > maxMegabytes * 1e6) throw new Refusal('too-large');
}

/** @param {File} file */
export async function isEntryFile(file) {
  return file.name.endsWith('.entries') || (await file.slice(0, entryFileStart.length).text()) === entryFileStart;
}

/**
 * @param {File} file
 * @returns {Promise<ReceiptFile>}
 */
export async function readReceipt(file) {
  return { name: file.name, text: await file.slice(0, maxReceiptBytes).text(), saved: false };
}

/**
 * takeProofs returns the proofs that a voting site on another origin has put into the page's address.
 * It moves them into the tab's history, so that they survive a reload but are not in a shared link.
 * @param {URLSearchParams} link
 * @returns {string[]}
 */
export function takeProofs(link) {
  if (link.has('proof')) {
    const proofs = link.getAll('proof');
    link.delete('proof');
    history.replaceState(proofs, '', `#${link}`);
  }
  return history.state ?? [];
}

/**
 * savedReceipts returns the proofs that the voting page has kept in this browser.
 * @param {string[]} passed the result of takeProofs
 * @returns {ReceiptFile[]}
 */
export function savedReceipts(passed) {
  const texts = new Set([...savedProofs().map(([, proof]) => JSON.stringify(proof)), ...passed]);
  return [...texts].flatMap((text) => {
    try {
      return { name: String(JSON.parse(text).title), text, saved: true };
    } catch {
      return []; // the link was cut short
    }
  });
}

/**
 * shownResult returns the fields of inspect.Request that a result page passes in its link.
 * @param {URLSearchParams} link
 */
export function shownResult(link) {
  return {
    subject: link.get('subject'),
    digests: link.getAll('digest'),
    held: link.getAll('held'),
    up_to: link.get('up-to'),
  };
}
