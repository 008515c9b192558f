// Looks for the entries of saved proofs in the node's signed logs; see Outline in package tiles. No request names an
// entry or the size of a checkpoint, because either would identify the voter.
import { hex } from './bytes.js';
import { must, unbase64 } from './form.js';
import { checkProof, nodeHash, openLogCheckpoint } from './inclusion.js';

/** @typedef {import('./proofstore.js').Proof} Proof */
/** @typedef {{checkpoint?: string, roots?: string, leaves?: string, held: number, whole?: boolean, alone?: boolean}} Outline */
/** @typedef {Omit<Outline, 'roots' | 'leaves'> & {size: number, roots: Uint8Array[], blocks: Uint8Array[][]}} Log */

/**
 * @typedef {object} Finding
 * @property {'present' | 'missing' | 'awaited' | 'unknown'} state awaited if a sole party may still recover the entry
 * @property {Pick<Proof, 'later' | 'block'>} [learned] fields to store with the proof
 */

const blockSize = 4096;
const hashSize = 32;

/**
 * checkProofs returns a finding for each proof. A failed request or an invalid answer proves nothing, and gives "unknown".
 * @param {Proof[]} proofs
 * @param {(path: string) => Promise<any>} get fetches JSON from the node's API
 * @returns {Promise<Finding[]>}
 */
export function checkProofs(proofs, get) {
  // One request for each path, so that their number does not reveal how often the member has voted.
  /** @type {Record<string, Promise<any>>} */
  const answers = {};

  return Promise.all(proofs.map(async (proof) => {
    const path = `logs/${proof.network}/${proof.origin}`;
    try {
      const log = await (answers[path] ??= get(path).then((outline) => readOutline(proof, outline)));
      await checkProof(proof);
      return await findEntry(proof, log, (block) => (answers[`${path}/${block}`] ??= get(`${path}/${block}`)));
    } catch {
      return { state: 'unknown' };
    }
  }));
}

/**
 * readOutline verifies that an outline's hashes are those that the log's origin signed.
 * @param {{network: string, origin: string}} name of the log
 * @param {Outline} outline
 * @returns {Promise<Log>}
 */
async function readOutline(name, outline) {
  /** @type {Log} */
  const log = { ...outline, size: 0, roots: splitHashes(outline.roots), blocks: [] };
  if (!outline.checkpoint) return log;

  const leaves = splitHashes(outline.leaves);
  log.size = log.roots.length * blockSize + leaves.length;
  while (leaves.length > 0) {
    const block = leaves.splice(0, blockSize);
    log.blocks[log.roots.length] = block;
    log.roots.push(merkleTree(block).root);
  }

  const { size, root } = await openLogCheckpoint(name, outline.checkpoint);
  must(size === BigInt(log.size) && root === hex(merkleTree(log.roots).root));
  return log;
}

/**
 * findEntry compares a proof with a log. An entry's hash covers all earlier entries, so a log that has it is
 * unchanged up to there. A fork after that does not concern this proof.
 * @param {Proof} proof
 * @param {Log} log
 * @param {(block: number) => Promise<{leaves: string}>} getBlock
 * @returns {Promise<Finding>}
 */
async function findEntry(proof, log, getBlock) {
  if (!log.checkpoint || proof.seq >= log.size) {
    const absent = proof.seq >= log.held;
    if (absent && log.whole) return { state: 'missing' };
    return { state: absent && log.alone ? 'awaited' : 'unknown' };
  }

  const number = Math.floor(proof.seq / blockSize);
  const block = hex(log.roots[number]);
  if (block === proof.block) return { state: 'present' };

  let leaves = log.blocks[number];
  if (!leaves) {
    leaves = splitHashes((await getBlock(number)).leaves);
    must(leaves.length === blockSize && hex(merkleTree(leaves).root) === block);
  }

  const index = proof.seq % blockSize;
  const hash = hex(leaves[index]);
  if (hash === proof.hash) return { state: 'present', learned: { block: leaves.length === blockSize ? block : undefined, later: undefined } };

  const path = [...merkleTree(leaves, index).path, ...merkleTree(log.roots, number).path].map(hex);
  return { state: 'missing', learned: { block: undefined, later: { hash, path, checkpoint: log.checkpoint } } };
}

/** @param {string} [encoded] concatenated hashes in base64 */
function splitHashes(encoded = '') {
  const raw = unbase64(encoded);
  return Array.from({ length: raw.length / hashSize }, (_, i) => raw.subarray(i * hashSize, (i + 1) * hashSize));
}

/**
 * merkleTree returns the root over some hashes, and the path to it from one of them (RFC 6962 §2.1).
 * @param {Uint8Array[]} hashes
 * @param {number} [index]
 */
function merkleTree(hashes, index = 0) {
  const path = [];
  let level = hashes;
  for (let at = index; level.length > 1; at >>= 1) {
    if (level[at ^ 1]) path.push(level[at ^ 1]);

    const parents = [];
    for (let i = 0; i < level.length; i += 2) parents.push(level[i + 1] ? nodeHash(level[i], level[i + 1]) : level[i]);
    level = parents;
  }
  return { root: level[0], path };
}
