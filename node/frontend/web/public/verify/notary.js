// Checks the file that a receipt notarises, as package ledger/notary does in Go. docs/design/formats/files.md
// specifies the rules.
import { hex, joined, utf8 } from '../../assets/bytes.js';
import { isSigned } from '../../assets/entry.js';
import { must, originOf, peerID, unbase64 } from '../../assets/form.js';
import { sha256 } from '../../assets/noble.js';
import { part } from './receipt.js';

/** @typedef {{sha256: string, size: number}} AddedFile */
/** @typedef {{header: {kind: string, origin: string}, dict: any}} ProvenRecord */

const maxFileObject = (256 << 20) + 512;
const fileBlock = 4 << 20; // bytes that are in memory at once
const fileHeader = /^pyvnode\/file\/1 (\w+) [0-9a-f]{64} ([^\p{Cc}\p{Cs}]+)$/u;

/**
 * addedFile returns the statement in a record, or undefined if the record adds no file.
 * @param {ProvenRecord} proven
 * @returns {Promise<AddedFile | undefined>}
 */
async function addedFile({ header, dict }) {
  try {
    const payload = dict.get('PayLoad');
    must(header.kind === 'pyvnode.file');
    must(payload.pairs.every((/** @type {unknown[]} */ [key]) => key === '_JSON' || key === 'Default'));

    const text = payload.get('_JSON');
    const { sha256: digest, sig, size, to } = JSON.parse(text);
    must(typeof digest === 'string' && /^(?!0{64})[0-9a-f]{64}$/.test(digest));
    must(Number.isInteger(size) && size > 0 && size <= maxFileObject);
    must(Array.isArray(to) && to.length <= 64);
    must(to.every((/** @type {string} */ id, /** @type {number} */ i) => originOf(id) && (i === 0 || to[i - 1] < id)));

    // With sorted keys and these values, JSON.stringify gives the form of RFC 8785.
    const start = { action: 'add', by: peerID(header.origin), sha256: digest };
    must(text === JSON.stringify({ ...start, sig, size, to }));
    must(await isSigned(header.origin, utf8(`pyvnode/file/1\n${JSON.stringify({ ...start, size, to })}`), unbase64(sig)));
    return { sha256: digest, size };
  } catch {
    return undefined; // an ordinary record
  }
}

/**
 * isAddedObject reports whether a header line and content form the notarised object.
 * @param {AddedFile} added
 * @param {string} line
 * @param {Blob} content
 */
async function isAddedObject(added, line, content) {
  const start = joined(utf8(line), utf8('\n'));
  if (start.length + content.size !== added.size) return false;

  const digest = sha256.create().update(start);
  for (let at = 0; at < content.size; at += fileBlock) {
    digest.update(new Uint8Array(await content.slice(at, at + fileBlock).arrayBuffer()));
  }
  return hex(digest.digest()) === added.sha256;
}

/**
 * checkNotarised checks the file of a verified receipt, or fails with a Wrong. It returns undefined if the record
 * adds no file. The result has a name only if the content was compared, because nothing else authenticates it.
 * @param {ProvenRecord} proven
 * @param {unknown} line the receipt's field "file"
 * @param {Blob | undefined} content
 * @returns {Promise<{name?: string} | undefined>}
 */
export async function checkNotarised(proven, line, content) {
  const added = await addedFile(proven);
  const hasLine = added && typeof line === 'string' && line !== '';
  if (!hasLine && !content) return added && {};

  const [, owner, name = ''] = (typeof line === 'string' && fileHeader.exec(line)) || [];
  await part('file', () => must(added && owner === peerID(proven.header.origin) && utf8(name).length <= 255));
  if (!added || !content) return {};

  await part('content', async () => must(await isAddedObject(added, String(line), content)));
  return { name };
}
