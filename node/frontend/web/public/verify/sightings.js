// Verifies the sightings of a JSON receipt, as package ledger/proof does in Go. docs/design/formats/receipts.md
// specifies them.
import { hex } from '../../assets/bytes.js';
import { must } from '../../assets/form.js';
import { leafHash, readHash, readLeaf, rootFrom } from '../../assets/inclusion.js';
import { checkHeader } from './receipt.js';

/** @typedef {{header: any, signature: Uint8Array}} SignedHeader */
/** @typedef {{network: string, cosigners: string[], quorum: number}} Cosigning part of a genesis document */

const maxSightings = 100;
const sightingMembers = ['citing', 'cited', 'path'];

/**
 * checkSightings throws unless every element of a list is a sighting of an entry, each by another cosigner.
 * @param {any} list
 * @param {SignedHeader} entry
 * @param {Cosigning} genesis
 * @returns {Promise<Map<string, bigint>>} each cosigner's clock, in Unix seconds
 */
export async function checkSightings(list, entry, genesis) {
  must(Array.isArray(list) && list.length <= maxSightings);

  const seconds = new Map();
  for (const sighting of list) {
    const { origin, time } = await checkSighting(sighting, entry, genesis);
    must(!seconds.has(origin));
    seconds.set(origin, time / 1000n);
  }
  return seconds;
}

/**
 * checkSighting verifies one sighting of an entry, and returns the citing header.
 * @param {any} sighting
 * @param {SignedHeader} entry
 * @param {Cosigning} genesis
 * @returns {Promise<{origin: string, time: bigint}>}
 */
async function checkSighting(sighting, entry, genesis) {
  must(Object.keys(sighting).every((name) => sightingMembers.includes(name)));
  const { path: encodedPath = [] } = sighting;
  must(Array.isArray(encodedPath) && encodedPath.every((text) => typeof text === 'string'));
  const path = encodedPath.map(readHash);

  const citing = readSignedHeader(sighting.citing, genesis);
  must(genesis.cosigners.includes(citing.header.origin));

  const cited = 'cited' in sighting ? readSignedHeader(sighting.cited, genesis) : entry;
  must(cited.header.origin === entry.header.origin && cites(citing, cited));
  if (cited === entry) {
    must(path.length === 0);
  } else {
    const leaf = leafHash(entry.header.raw, entry.signature);
    must(rootFrom(leaf, entry.header.seq, cited.header.seq, path) === cited.header.root);
    await checkHeader(cited.header, cited.signature, genesis);
  }

  await checkHeader(citing.header, citing.signature, genesis);
  return citing.header;
}

/**
 * readSignedHeader reads a header of a network, with its signature, from base64.
 * @param {any} text
 * @param {Cosigning} genesis
 * @returns {SignedHeader}
 */
function readSignedHeader(text, genesis) {
  must(typeof text === 'string');
  /** @type {SignedHeader} */
  const signed = readLeaf(text);
  must(signed.header.network === genesis.network);
  return signed;
}

/**
 * cites reports whether one header cites the position and the hash of another.
 * @param {SignedHeader} citing
 * @param {SignedHeader} cited
 * @returns {boolean}
 */
function cites(citing, { header, signature }) {
  const hash = hex(leafHash(header.raw, signature));
  /** @type {{origin: string, seq: bigint, hash: string}[]} */
  const citations = citing.header.seen;
  return citations.some((c) => c.origin === header.origin && c.seq === header.seq && c.hash === hash);
}
