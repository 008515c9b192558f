// Checks a receipt with the genesis document and nothing else, in the order of docs/design/formats.md: the same as
// package ledger/proof does in Go. ledger/proof/testdata/receipts.json holds both to it.
import { hex, joined, unhex, utf8 } from '../assets/bytes.js';
import { isSignedHeader, keyOf, recordOf } from '../assets/entry.js';
import { must } from '../assets/form.js';
import { bounds, leafHash, openCheckpoint, readReceipt, rootFrom } from '../assets/inclusion.js';
import { sha256 } from '../assets/noble.js';
import { readGenesis } from './genesis.js';
import { checkRecord } from './work.js';

// Wrong says in one word why a receipt proves nothing: one of the reasons of docs/design/formats.md, or "genesis" if
// the other document is none. The values are for people.
export class Wrong extends Error {
  constructor(reason, cause) {
    super(reason);
    this.cause = cause;
    this.reason = reason;
    this.values = cause.values ?? {};
  }
}

// check returns what a receipt proves, or fails with a Wrong.
export async function check(receipt, document) {
  const genesis = await part('genesis', () => readGenesis(document));
  const { record, header, signature, path, checkpoint } = await part('form', () => readReceipt(receipt));
  await part('network', () => must(header.network === genesis.network));
  await part('entry', () => checkHeader(header, signature, genesis));
  const { dict, content } = await part('record', () => checkRecordOf(header, record, genesis));
  const { size, root, cosigned } = await part('checkpoint', () => openCheckpoint(checkpoint, header.origin, genesis));
  await part('path', () => must(rootFrom(leafHash(header.raw, signature), header.seq, size, path) === root));
  await part('quorum', () => must(cosigned.length >= genesis.quorum, { signed: cosigned.length, quorum: genesis.quorum }));
  return { genesis, header, signature, dict, content, size, cosigned };
}

/**
 * networkOfReceipt returns the ID of the network that a receipt names, if it can be read.
 * @param {Uint8Array} receipt
 * @returns {string | undefined}
 */
export function networkOfReceipt(receipt) {
  try {
    return readReceipt(receipt).header.network;
  } catch {
    return undefined;
  }
}

// part does one step of a check, and says which one failed.
export async function part(reason, step) {
  try {
    return await step();
  } catch (error) {
    throw new Wrong(reason, error);
  }
}

// checkHeader checks what the genesis document asks of a header, and that its origin signed it.
export async function checkHeader(header, signature, genesis) {
  const { origin, seq, height, kind, seen, originProof } = header;
  const inBounds = (place) => place.seq < bounds.seq && place.height > 0n && place.height <= bounds.height;
  must(genesis.open || genesis.members.includes(origin));
  must(inBounds(header) && seen.every(inBounds));
  must(!genesis.privateKinds.includes(kind) && header.recordLength <= BigInt(genesis.recordLimit));
  must(new Set([origin, ...seen.map((citation) => citation.origin)]).size === 1 + seen.length);
  if (genesis.originBits > 0 && seq === 0n) {
    const work = sha256(joined(utf8('pyvnode/origin-proof/1\n'), unhex(header.network + keyOf(origin) + (originProof ?? ''))));
    must(originProof && BigInt(`0x${hex(work)}`) >> BigInt(256 - genesis.originBits) === 0n);
  } else {
    must(!originProof);
  }
  must(await isSignedHeader(header, signature));
}

export function checkRecordOf(header, raw, genesis) {
  const dict = recordOf(header, raw);
  const { name, content } = checkRecord(dict, genesis.kindStrength.get(header.kind) ?? genesis.strength);
  must(name.replaceAll('-', '') === header.recordName);
  return { dict, content };
}
