// Checks a certificate with the genesis document and nothing else, as package ledger/election does in Go.
import { hex, utf8 } from '../assets/bytes.js';
import { readHeader, splitEntry } from '../assets/entry.js';
import { must, peerID, textOf, unbase64 } from '../assets/form.js';
import { sha256 } from '../assets/noble.js';
import { readGenesis } from './genesis.js';
import { checkHeader, checkRecordOf, part } from './receipt.js';

export const isCertificate = (text) => text.startsWith('{"certificate":');

/**
 * isSummary reports whether the document of a certificate is the summary of a meeting or ballot.
 * @param {object} document
 */
export const isSummary = (document) => 'items' in document;

// checkCertificate returns the result document or the summary of a certificate, and who signed it, or fails with a Wrong.
export async function checkCertificate(raw, founding) {
  const genesis = await part('genesis', () => readGenesis(founding));
  const { document, results } = await part('certificate', () => readCertificate(raw));
  await part('certificate', () => must(document.network === genesis.network));
  const digest = digestOf(document);
  const alone = isSummary(document) && genesis.quorum === 0 && genesis.members.length === 1 && peerID(genesis.members[0]) === document.office;
  const [parties, quorum] = alone ? [genesis.members, 1] : [genesis.cosigners, genesis.quorum];
  const signed = await part('certificate', async () => {
    const all = [];
    for (const result of results) {
      const header = await signedResult(unbase64(result), genesis, document, digest);
      must(parties.includes(header.origin) && all.every(({ origin }) => origin !== header.origin));
      all.push(header);
    }
    return all;
  });
  await part('quorum', () => must(quorum > 0 && signed.length >= quorum, { signed: signed.length, quorum }));
  const unproved = acceptsUnproved(document) && signed.filter(({ proved }) => proved).length < quorum;
  return { genesis, document, digest, signed, alone, unproved };
}

/**
 * checksumOf returns the checksum that pages, minutes and recounts show for a certified result. For a
 * single ballot, that is the digest of its result document, even if the certificate wraps it in a summary.
 * @param {any} document a result document or a summary
 * @returns {string | undefined} undefined for a ballot that has no result
 */
export function checksumOf(document) {
  const wrapsOneBallot = isSummary(document) && !document.meeting;
  const result = wrapsOneBallot ? document.items[0]?.document : document;
  return result ? digestOf(result) : undefined;
}

/** @param {object} document */
const digestOf = (document) => hex(sha256(utf8(canonical(document))));

/**
 * acceptsUnproved reports whether a document has secret totals under rules that do not require share proofs.
 * @param {any} document a result document or a summary
 * @returns {boolean}
 */
function acceptsUnproved(document) {
  const proofRules = 5;
  const results = isSummary(document) ? document.items.map((item) => item.document) : [document];
  return results.some((result) => result?.sealed && result.rules < proofRules);
}

/**
 * caveatsOf returns the reasons to doubt a result document, as ballots.DocumentCaveats does in Go.
 * @param {any} document
 * @returns {{kind: string, party?: string, count?: number}[]}
 */
export function caveatsOf({ alarms, questions, close, missing, flags, challenges }) {
  return [
    ...alarms.map(({ origin }) => ({ kind: 'alarm', party: origin })),
    ...questions.filter((question) => question.outcome_depends === 1).map(() => ({ kind: 'depends' })),
    ...(close ? missing.cosigners.map((party) => ({ kind: 'no-view', party })) : []),
    ...(close ? missing.desks.map((party) => ({ kind: 'no-shut', party })) : []),
    ...(flags.length > 0 ? [{ kind: 'flags', count: flags.length }] : []),
    ...(challenges.length > 0 ? [{ kind: 'challenges', count: challenges.length }] : []),
  ];
}

// readCertificate reads a certificate, which is written in one way only (RFC 8785).
function readCertificate(raw) {
  const text = textOf(raw);
  const read = JSON.parse(text);
  must(canonical(read) === text && read.certificate === (isSummary(read.document) ? 2 : 1) && Object.keys(read).length === 3);
  must(read.document.sealed === undefined || read.document.sealed.opened === 1); // otherwise there is no result in it
  return read;
}

// canonical writes JSON with its names in order, and no space.
function canonical(value) {
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  return `{${Object.keys(value).sort().map((name) => `${JSON.stringify(name)}:${canonical(value[name])}`).join(',')}}`;
}

// signedResult returns the header of an entry in which a party says that it came to a result, and whether it calls that proved.
async function signedResult(raw, genesis, document, digest) {
  const { header: rawHeader, signature, record } = splitEntry(raw);
  const header = readHeader(rawHeader);
  must(header.network === genesis.network && header.kind === 'ballot' && signature.length === 64);
  await checkHeader(header, signature, genesis);
  const said = checkRecordOf(header, record, genesis).dict.get('PayLoad');
  const stated = isSummary(document) ? { Action: 'certify', subject: document.ballot, at: document.at } : { Action: 'result', ballot: document.ballot, at: document.domain };
  for (const [name, value] of Object.entries({ ...stated, digest })) must(said.get(name) === value);
  return { ...header, proved: said.get('decryption') === 'proved' };
}
