// Checks the file that a receipt notarises, as package ledger/notary does in Go. docs/design/formats/files.md
// specifies the rules.
import { hex, joined, utf8 } from '../../assets/bytes.js';
import { isSigned } from '../../assets/entry.js';
import { must, originOf, peerID, unbase64 } from '../../assets/form.js';
import { sha256 } from '../../assets/noble.js';
import { part } from './receipt.js';

/** @typedef {{sha256: string, size: number, isPrivate: boolean}} AddedFile */
/** @typedef {{header: {kind: string, origin: string}, dict: any}} ProvenRecord */
/** @typedef {{name?: string, isPrivate?: boolean, document?: string}} Notarised */

const maxFileObject = (256 << 20) + 512;
const maxDocumentObject = (59 << 10) + 512;
const fileBlock = 4 << 20; // bytes that are in memory at once
const fileHeader = /^pyvnode\/file\/1 (\w+) [0-9a-f]{64} ([^\p{Cc}\p{Cs}]+)$/u;

/**
 * addedFile returns the statement in a record, or undefined if the record neither adds a file nor is private.
 * @param {ProvenRecord} proven
 * @returns {Promise<AddedFile | undefined>}
 */
async function addedFile({ header, dict }) {
  try {
    const payload = dict.get('PayLoad');
    const isPrivate = header.kind !== 'pyvnode.file';
    const field = isPrivate ? '_Private' : '_JSON';
    must(payload.pairs.every((/** @type {unknown[]} */ [key]) => key === field || key === 'Default'));

    const text = payload.get(field);
    const { sha256: digest, sig, size, to } = JSON.parse(text);
    must(typeof digest === 'string' && /^(?!0{64})[0-9a-f]{64}$/.test(digest));
    must(Number.isInteger(size) && size > 0 && size <= (isPrivate ? maxDocumentObject : maxFileObject));
    must(Array.isArray(to) && to.length <= 64);
    must(to.every((/** @type {string} */ id, /** @type {number} */ i) => originOf(id) && (i === 0 || to[i - 1] < id)));

    // With sorted keys and these values, JSON.stringify gives the form of RFC 8785.
    const bound = isPrivate ? { header: dict.get('header').toLowerCase(), kind: header.kind } : {};
    const start = { action: isPrivate ? 'put' : 'add', by: peerID(header.origin), ...bound, sha256: digest };
    must(text === JSON.stringify({ ...start, sig, size, to }));
    must(await isSigned(header.origin, utf8(`pyvnode/file/1\n${JSON.stringify({ ...start, size, to })}`), unbase64(sig)));
    return { sha256: digest, size, isPrivate };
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
 * documentOf returns the document in the field "content" of a private record's receipt, or fails.
 * @param {AddedFile} added
 * @param {string} line
 * @param {string} encoded
 */
async function documentOf(added, line, encoded) {
  const padded = unbase64(encoded);
  must(await isAddedObject(added, line, new Blob([padded])));
  const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(padded).trimEnd();
  JSON.parse(text);
  return text;
}

/**
 * checkNotarised checks the file or the private document of a verified receipt, or fails with a Wrong. It returns
 * undefined for an ordinary record. The result has a name only if the content was compared, because nothing else
 * authenticates it.
 * @param {ProvenRecord} proven
 * @param {{fileHeader?: unknown, document?: unknown}} receipt its fields "file" and "content"
 * @param {Blob | undefined} content
 * @returns {Promise<Notarised | undefined>}
 */
export async function checkNotarised(proven, receipt, content) {
  const added = await addedFile(proven);
  const line = typeof receipt.fileHeader === 'string' ? receipt.fileHeader : '';
  const encoded = added?.isPrivate && typeof receipt.document === 'string' ? receipt.document : '';
  const hasFields = added && (line !== '' || encoded !== '');
  if (!hasFields && !content) return added && { isPrivate: added.isPrivate };

  const [, owner, name = ''] = fileHeader.exec(line) ?? [];
  await part('file', () => must(added && owner === peerID(proven.header.origin) && utf8(name).length <= 255));
  if (!added) return {};

  if (content) await part('content', async () => must(await isAddedObject(added, line, content)));
  if (added.isPrivate) return { isPrivate: true, document: await part('content', () => documentOf(added, line, encoded)) };
  return content ? { name } : {};
}
