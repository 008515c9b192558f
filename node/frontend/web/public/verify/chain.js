// Reads a chain of handovers as docs/design/formats.md describes it, and as package handover does in Go.
import { hex, joined, unhex, utf8 } from '../../assets/bytes.js';
import { isSigned } from '../../assets/entry.js';
import { must, peerID, textOf, unbase64 } from '../../assets/form.js';
import { sha256 } from '../../assets/noble.js';
import { readGenesis } from './genesis.js';

const maxChain = 16 << 20;

/**
 * @typedef {object} Network
 * @property {Uint8Array} document its genesis document
 * @property {string} id
 * @property {string} first the earliest network from which only certified links lead to it
 * @property {boolean} unapproved whether an uncertified link lies before it
 */

/**
 * networksOf returns the networks of a chain, oldest first. A genesis document is a chain of one.
 * @param {Uint8Array} raw
 * @returns {Promise<Network[]>}
 */
export async function networksOf(raw) {
  const chain = parseChain(raw);
  const document = chain ? unbase64(chain.first) : raw;
  const id = hex(sha256(document));
  const all = [{ document, id, first: id, unapproved: false }];
  if (!chain) return all;
  must(raw.length <= maxChain && hasOnly(chain, 'handovers', 'first', 'links') && chain.handovers === 1 && typeof chain.first === 'string' && Array.isArray(chain.links));
  let old = readGenesis(document);
  for (const link of chain.links) {
    must(hasOnly(link, 'genesis', 'signatures') && typeof link.genesis === 'string' && isObject(link.signatures));
    must(Object.values(link.signatures).every((signature) => signature === null || typeof signature === 'string'));
    const document = unbase64(link.genesis);
    const next = readGenesis(document);
    must(next.predecessor === old.network);
    const { first, unapproved } = all[all.length - 1];
    const certified = await isCertified(old, next.network, link.signatures);
    all.push({ document, id: next.network, first: certified ? first : next.network, unapproved: unapproved || !certified });
    old = next;
  }
  return all;
}

/**
 * parseChain returns the JSON of a chain, or undefined if raw is something else.
 * @param {Uint8Array} raw
 * @returns {any}
 */
function parseChain(raw) {
  try {
    const read = JSON.parse(textOf(raw));
    return 'handovers' in read ? read : undefined;
  } catch {
    return undefined;
  }
}

/** @param {any} value */
const isObject = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * @param {any} value
 * @param {string[]} names
 */
const hasOnly = (value, ...names) => isObject(value) && Object.keys(value).length === names.length && names.every((name) => name in value);

/**
 * isCertified reports whether a quorum of a network's signers signed its successor.
 * @param {{network: string, members: string[], cosigners: string[], quorum: number}} old
 * @param {string} successor
 * @param {Record<string, string | null>} signatures by peer ID
 * @returns {Promise<boolean>}
 */
async function isCertified(old, successor, signatures) {
  const [signers, quorum] = old.cosigners.length > 0 ? [old.cosigners, old.quorum] : [old.members, old.members.length];
  const message = joined(utf8('pyvnode/handover/1\n'), unhex(old.network), utf8('sign\n'), unhex(successor));
  let signed = 0;
  for (const signer of signers) {
    const signature = signatures[peerID(signer)] ?? '';
    if (/^[0-9a-f]{128}$/.test(signature) && (await isSigned(signer, message, unhex(signature)))) signed += 1;
  }
  return quorum > 0 && signed >= quorum;
}
