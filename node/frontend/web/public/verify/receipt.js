// Checks a receipt with the genesis document and nothing else, in the order of docs/design/formats.md: the same as
// package ledger/proof does in Go. ledger/proof/testdata/receipts.json holds both to it.
import { hex, joined, unhex, utf8 } from '../assets/bytes.js';
import { isSigned, isSignedHeader, keyOf, readHeader, recordOf } from '../assets/entry.js';
import { must, peerID, textOf, unbase64 } from '../assets/form.js';
import { sha256 } from '../assets/noble.js';
import { readGenesis } from './genesis.js';
import { checkRecord } from './work.js';

const bounds = {
  receipt: Math.floor((4 * 65_536) / 3) + 4096 + 65_536, checkpoint: 65_536, entry: 65_536, // bytes
  path: 64, signatures: 100, seq: 2n ** 48n, height: 2n ** 56n, time: 2n ** 63n,
};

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
  return { genesis, header, dict, content, size, cosigned };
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

// readReceipt reads the lines of a receipt.
function readReceipt(raw) {
  must(raw.length <= bounds.receipt, { line: 1 });
  const text = new TextDecoder('latin1').decode(raw); // a character for each byte
  let [at, line] = [0, 0];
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
  const nothing = (rest) => must(rest === '');
  next('pyvnode/receipt@v1', nothing);
  const record = next('record ', unbase64);
  next('', nothing);
  next('c2sp.org/tlog-proof@v1', nothing);
  const { header, signature } = next('extra ', readLeaf);
  next('index ', (index) => must(index === String(header.seq)));
  const path = [];
  while (text[at] !== '\n') path.push(next('', (hash) => readHash(hash, path.length)));
  next('', nothing);
  const size = [header.raw, signature, record].reduce((sum, { length }) => sum + 1 + varintSize(length) + length, 0);
  must(size <= bounds.entry, { line: 2 });
  return { record, header, signature, path, checkpoint: raw.subarray(at) };
}

function readLeaf(text) {
  const leaf = unbase64(text);
  return { header: readHeader(leaf.slice(0, -64)), signature: leaf.slice(-64) };
}

function readHash(text, before) {
  const hash = unbase64(text);
  must(hash.length === 32 && before < bounds.path);
  return hash;
}

const varintSize = (n) => (n < 128 ? 1 : n < 16_384 ? 2 : 3);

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

// openCheckpoint reads the checkpoint of an origin's log. Signatures of strangers do not count, and a wrong
// one in the name of the origin or of a cosigner is an error.
async function openCheckpoint(raw, origin, genesis) {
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

const partyName = (genesis, origin) => `pyvnode/${genesis.network.slice(0, 16)}/${peerID(origin)}`;

// signedBy returns the time of a party's signature, 0 of an origin, and undefined if there is none. Its role
// is the type of the signature: 1 of an origin, over the text; 4 of a cosigner, over a time and the text.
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

const leafHash = (header, signature) => sha256(joined([0], header, signature));

// rootFrom returns the root to which a path leads from a leaf (RFC 6962 §2.1.1).
function rootFrom(leaf, index, size, path) {
  must(index < size);
  const inner = (index ^ (size - 1n)).toString(2).replace(/^0$/, '').length; // up to there the tree is whole
  const border = [...(index >> BigInt(inner)).toString(2)].filter((bit) => bit === '1').length;
  must(path.length === inner + border);
  const root = path.reduce((hash, sibling, level) => {
    const isRight = level >= inner || (index >> BigInt(level)) & 1n;
    return sha256(isRight ? joined([1], sibling, hash) : joined([1], hash, sibling));
  }, leaf);
  return hex(root);
}
