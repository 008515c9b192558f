// Reads receipts, and verifies checkpoints and inclusion proofs, as package ledger/proof does in Go.
import { hex, joined, unhex, utf8 } from './bytes.js';
import { isSigned, isSignedHeader, keyOf, readHeader } from './entry.js';
import { must, originOf, peerID, textOf, unbase64 } from './form.js';
import { sha256 } from './noble.js';

/** @typedef {{network: string, cosigners: string[], parties: Map<string, string>}} Signers part of a genesis document */

export const bounds = {
  receipt: Math.floor((4 * 65_536) / 3) + 4096 + 65_536, checkpoint: 65_536, entry: 65_536, // bytes
  path: 64, signatures: 100, seq: 2n ** 48n, height: 2n ** 56n, time: 2n ** 63n,
};

/**
 * readReceipt reads the lines of a receipt.
 * @param {Uint8Array} raw
 */
export function readReceipt(raw) {
  must(raw.length <= bounds.receipt, { line: 1 });
  const text = new TextDecoder('latin1').decode(raw); // a character for each byte
  let [at, line] = [0, 0];
  /** @type {(start: string, read: (rest: string) => any) => any} */
  const next = (start, read) => {
    const end = text.indexOf('\n', at);
    line += 1;
    must(end >= 0 && text.startsWith(start, at), { line });
    const rest = text.slice(at + start.length, end);
    at = end + 1;
    try {
      return read(rest);
    } catch {
      return must(false, { line });
    }
  };
  const nothing = (/** @type {string} */ rest) => must(rest === '');
  next('pyvnode/receipt@v1', nothing);
  const record = next('record ', unbase64);
  next('', nothing);
  next('c2sp.org/tlog-proof@v1', nothing);
  const { header, signature } = next('extra ', readLeaf);
  next('index ', (index) => must(index === String(header.seq)));
  /** @type {Uint8Array[]} */
  const path = [];
  while (text[at] !== '\n') path.push(next('', (hash) => readHash(hash, path.length)));
  next('', nothing);
  const size = [header.raw, signature, record].reduce((sum, { length }) => sum + 1 + varintSize(length) + length, 0);
  must(size <= bounds.entry, { line: 2 });
  return { record, header, signature, path, checkpoint: raw.subarray(at) };
}

/**
 * readLeaf reads a header and its signature from base64.
 * @param {string} text
 */
export function readLeaf(text) {
  const leaf = unbase64(text);
  return { header: readHeader(leaf.slice(0, -64)), signature: leaf.slice(-64) };
}

/**
 * readHash reads one hash of an inclusion proof from base64.
 * @param {string} text
 * @param {number} before the number of hashes that precede it
 */
export function readHash(text, before) {
  const hash = unbase64(text);
  must(hash.length === 32 && before < bounds.path);
  return hash;
}

/** @param {number} n */
const varintSize = (n) => (n < 128 ? 1 : n < 16_384 ? 2 : 3);

/**
 * openCheckpoint reads the checkpoint of an origin's log. Signatures of strangers do not count, and a wrong
 * one in the name of the origin or of a cosigner is an error.
 * @param {Uint8Array} raw
 * @param {string} origin
 * @param {Signers} genesis
 */
export async function openCheckpoint(raw, origin, genesis) {
  must(raw.length <= bounds.checkpoint);
  const text = textOf(raw);
  const end = text.indexOf('\n\n') + 1;
  const [said, lines] = [text.slice(0, end), text.slice(end + 1).split('\n')];
  const [, size, root] = /^[^\n]*\n(0|[1-9]\d{0,19})\n([^\n]{44})\n$/.exec(said) ?? [];
  must(size !== undefined && BigInt(size) <= bounds.seq && unbase64(root).length === 32);
  must(said === `${partyName(genesis, origin)}\n${size}\n${root}\n`);
  must(lines.pop() === '' && lines.length > 0 && lines.length <= bounds.signatures);
  const signatures = new Map();
  for (const line of lines) {
    // eslint-disable-next-line no-control-regex -- the format excludes control characters from names
    const [, name, encoded] = /^— ([^\p{White_Space}+\0-\x1f]+) ([A-Za-z0-9+/]+=*)$/u.exec(line) ?? [];
    const signature = unbase64(encoded);
    must(signature.length > 4);
    const key = `${name} ${hex(signature.slice(0, 4))}`;
    if (!signatures.has(key)) signatures.set(key, signature.slice(4)); // the first of a key counts
  }
  must((await signedBy(signatures, genesis, origin, 1, said)) !== undefined);
  const cosigned = [];
  for (const cosigner of genesis.cosigners) {
    const time = await signedBy(signatures, genesis, cosigner, 4, said);
    if (time !== undefined) cosigned.push({ origin: cosigner, time });
  }
  return { size: BigInt(size), root: hex(unbase64(root)), cosigned };
}

/** @type {(genesis: Signers, origin: string) => string} */
const partyName = (genesis, origin) => `pyvnode/${genesis.network.slice(0, 16)}/${peerID(origin)}`;

/**
 * signedBy returns the time of a party's signature, 0 of an origin, and undefined if there is none. Its role
 * is the type of the signature: 1 of an origin, over the text; 4 of a cosigner, over a time and the text.
 * @param {Map<string, Uint8Array>} signatures
 * @param {Signers} genesis
 * @param {string} origin
 * @param {number} role
 * @param {string} text
 */
async function signedBy(signatures, genesis, origin, role, text) {
  const name = partyName(genesis, origin);
  const id = sha256(joined(utf8(`${name}\n`), [role], unhex(keyOf(origin)))).slice(0, 4);
  const signature = signatures.get(`${name} ${hex(id)}`);
  if (!signature) return undefined;
  const party = genesis.parties.get(origin) ?? peerID(origin);
  const time = role === 1 ? 0n : BigInt(`0x${hex(signature.slice(0, 8))}`);
  const message = role === 1 ? text : `cosignature/v1\ntime ${time}\n${text}`;
  must(signature.length === (role === 1 ? 64 : 72) && time < bounds.time && (await isSigned(origin, utf8(message), signature.slice(-64))), { party });
  return time;
}

/** @type {(left: Uint8Array, right: Uint8Array) => Uint8Array} */
export const nodeHash = (left, right) => sha256(joined([1], left, right));

/** @type {(header: Uint8Array, signature: Uint8Array) => Uint8Array} */
export const leafHash = (header, signature) => sha256(joined([0], header, signature));

/**
 * rootFrom returns the root to which a path leads from a leaf (RFC 6962 §2.1.1).
 * @param {Uint8Array} leaf
 * @param {bigint} index
 * @param {bigint} size
 * @param {Uint8Array[]} path
 */
export function rootFrom(leaf, index, size, path) {
  must(index < size);
  const inner = (index ^ (size - 1n)).toString(2).replace(/^0$/, '').length; // up to there the tree is whole
  const border = [...(index >> BigInt(inner)).toString(2)].filter((bit) => bit === '1').length;
  must(path.length === inner + border);
  const root = path.reduce((hash, sibling, level) => {
    const isRight = level >= inner || (index >> BigInt(level)) & 1n;
    return isRight ? nodeHash(sibling, hash) : nodeHash(hash, sibling);
  }, leaf);
  return hex(root);
}

/**
 * openLogCheckpoint verifies only the origin's signature of a checkpoint, which takes no genesis document.
 * @param {{network: string, origin: string}} log its origin is a peer ID
 * @param {string} checkpoint
 */
export function openLogCheckpoint({ network, origin }, checkpoint) {
  return openCheckpoint(utf8(checkpoint), originOf(origin) ?? '', { network, cosigners: [], parties: new Map() });
}

/**
 * checkInclusion throws unless the origin of a log has signed that it has a hash at a position.
 * @param {{network: string, origin: string, seq: number}} place
 * @param {import('./proofstore.js').Inclusion} inclusion
 */
export async function checkInclusion(place, { hash, path, checkpoint }) {
  must(Number.isSafeInteger(place.seq) && place.seq >= 0);
  must([hash, ...path].every((text) => typeof text === 'string' && /^[0-9a-f]{64}$/.test(text)));
  const { size, root } = await openLogCheckpoint(place, checkpoint);
  must(rootFrom(unhex(hash), BigInt(place.seq), size, path.map(unhex)) === root);
}

/**
 * openLeaf verifies the signature of an entry's header, and returns the entry's place and time.
 * @param {string} leaf the header and its signature, in base64
 */
export async function openLeaf(leaf) {
  const { header, signature } = readLeaf(leaf);
  must(header.seq < bounds.seq && await isSignedHeader(header, signature));
  return {
    network: header.network,
    origin: peerID(header.origin),
    seq: Number(header.seq),
    hash: hex(leafHash(header.raw, signature)),
    time: new Date(Number(header.time)).toISOString(),
  };
}

/**
 * checkProof throws unless the origin of a log has signed the entry that a browser's proof names.
 * @param {import('./proofstore.js').Proof} proof
 */
export async function checkProof(proof) {
  if (!('result_proof' in proof)) return checkInclusion(proof, proof);
  const { network, origin, seq, hash } = await openLeaf(proof.leaf);
  return must(network === proof.network && origin === proof.origin && seq === proof.seq && hash === proof.hash);
}
