// Remembers the last statement that a card signed in each ballot, so that a page that is opened later can tell whether
// it arrived. The records hold no key and no choice.
import { hex, joined, utf8 } from './bytes.js';
import { sha256 } from './noble.js';
import { proofPrefix } from './proofstore.js';

/** @typedef {import('./votestatus.js').Signed & {title: string, unsure: boolean, read?: boolean}} SignedRecord */

const prefix = 'signed/';
const recent = 7 * 24 * 3600; // seconds

/** @returns {Storage | undefined} local storage, unless it is blocked or full */
export function browserStorage() {
  try {
    localStorage.setItem(prefix, ' '.repeat(1000));
    localStorage.removeItem(prefix);
    return localStorage;
  } catch {
    return undefined;
  }
}

/**
 * @param {Storage | undefined} storage
 * @param {string} key
 * @returns {SignedRecord | undefined | null} null if the record cannot be read
 */
function readRecord(storage, key) {
  if (!storage) return null;
  try {
    const text = storage.getItem(key);
    if (text === null) return undefined;
    const record = JSON.parse(text);
    return typeof record.id === 'string' && Number.isInteger(record.n) ? record : null;
  } catch {
    return null;
  }
}

/**
 * @param {Storage | undefined} storage
 * @param {string} start
 */
const keysUnder = (storage, start) => Object.keys(storage ?? {}).filter((key) => key.startsWith(start));

/**
 * recentRecords returns the last week's records of all cards. A statement's number is the time of its signing.
 * @param {Storage | undefined} storage
 * @returns {SignedRecord[]}
 */
export function recentRecords(storage) {
  const all = keysUnder(storage, prefix).flatMap((key) => readRecord(storage, key) ?? []);
  return all.filter(({ n }) => n > Date.now() / 1000 - recent);
}

/**
 * storedEntries returns the hashes of the entries with the last statements of all cards.
 * @param {Storage | undefined} storage
 * @returns {string[]}
 */
export const storedEntries = (storage) => keysUnder(storage, prefix).flatMap((key) => readRecord(storage, key)?.entry ?? []);

/**
 * lastStatements returns the last statement of each card in a ballot. It needs no card.
 * @param {Storage | undefined} storage
 * @param {string[]} ballots the IDs under which the ballot's records can be stored
 * @returns {(SignedRecord & {proofs: string})[]} each with the prefix of the keys of its card's proofs
 */
export function lastStatements(storage, ballots) {
  return keysUnder(storage, prefix).flatMap((key) => {
    const [owner, ballot] = key.slice(prefix.length).split('/');
    const record = ballots.includes(ballot) && readRecord(storage, key);
    return record ? [{ ...record, proofs: proofsOf(owner) }] : [];
  });
}

/** @param {string} owner the hash that stands for a card */
const proofsOf = (owner) => `${proofPrefix}${owner}/`;

/** SignedStore holds the records of one card. The members of a family can therefore share a phone. */
export class SignedStore {
  /**
   * @param {Storage | undefined} storage undefined to store nothing
   * @param {Uint8Array} seed the card's private key, without which nobody can tell whose records they are
   */
  constructor(storage, seed) {
    this.storage = storage;
    const owner = hex(sha256(joined(utf8('pyvnode/signed-store/1\n'), seed)));
    this.prefix = `${prefix}${owner}/`;
    this.proofs = proofsOf(owner);
  }

  /** ballots returns the IDs of the ballots that have a record. */
  ballots() {
    return keysUnder(this.storage, this.prefix).map((key) => key.slice(this.prefix.length));
  }

  /** unreadBallots returns the IDs of the ballots that have a record, unless markRead has marked it. */
  unreadBallots() {
    return this.ballots().filter((ballot) => !this.read(ballot)?.read);
  }

  /**
   * markRead notes that the member has read the warning about a ballot's last statement. The record
   * stays, because the look-up would otherwise take an earlier vote for the last one.
   * @param {string} ballot
   */
  markRead(ballot) {
    const record = this.read(ballot);
    if (record) this.write(ballot, { ...record, unsure: false, read: true });
  }

  /** @param {string} ballot */
  read(ballot) {
    return readRecord(this.storage, this.prefix + ballot);
  }

  /**
   * write replaces a ballot's record, or removes it.
   * @param {string} ballot
   * @param {SignedRecord} [record]
   */
  write(ballot, record) {
    try {
      this.storage?.removeItem(this.prefix + ballot); // an older record must not outlive a failed write
      if (record) this.storage?.setItem(this.prefix + ballot, JSON.stringify(record));
    } catch {
      // Storage is full. The page knows the statement until it is closed.
    }
  }

  /**
   * needsProof reports whether the proof of a statement can be stored, and is not yet.
   * @param {string} id
   */
  needsProof(id) {
    return this.storage?.getItem(this.proofs + id) === null;
  }

  /**
   * writeProof stores the proof of a statement, and returns its key. It throws if storage is full.
   * @param {string} id
   * @param {import('./proofstore.js').VoteProof} proof
   */
  writeProof(id, proof) {
    this.storage?.setItem(this.proofs + id, JSON.stringify(proof));
    return this.proofs + id;
  }

  /** erase removes all records and proofs, and stores none from then on. */
  erase() {
    for (const ballot of this.ballots()) this.write(ballot);
    for (const key of keysUnder(this.storage, this.proofs)) this.storage?.removeItem(key);
    this.storage = undefined;
  }
}
