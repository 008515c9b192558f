// The page: what it is given, and what it says of it, in the language of the reader.
import { hex, utf8 } from '../assets/bytes.js';
import { bdi, code, element, row, seen, when } from '../assets/elements.js';
import { peerID } from '../assets/form.js';
import { Dict } from '../assets/pack.js';
import { caveatsOf, checkCertificate, checksumOf, isCertificate, isSummary } from './certificate.js';
import { networksOf } from './chain.js';
import { checkReceiptFile, endOfSecond, isJSONReceipt, unwrapReceipt } from './existence.js';
import { formatMoney } from './money.js';
import { checkNotarised } from './notary.js';
import { networkOfReceipt, part } from './receipt.js';
import { texts } from './tables.js';
import { checkVoteProof, genesisInProof, isVoteProof } from './voteproof.js';

const find = (selector) => document.querySelector(selector);
const given = {}; // bytes of receipt, certificate and genesis document
let words; // texts of the language
let answer = () => []; // makes the elements of the newest answer
let edits = 0; // counts the changes of the input
/** @type {Promise<unknown>} */
let reading = Promise.resolve(); // settles when all chosen and dropped files are read

// say returns a text as nodes, with values in it.
const say = (key, values = {}) => words[key].split(/\{\{\.(\w+)\}\}/).map((part, i) => (i % 2 === 0 ? part : element('bdi', {}, values[part])));

function speak(language) {
  words = texts[language];
  document.documentElement.lang = language;
  document.documentElement.dir = find(`nav [lang=${language}]`).dir;
  document.title = words.title;
  for (const place of document.querySelectorAll('[data-say]')) place.replaceChildren(...say(place.dataset.say));
  for (const place of document.querySelectorAll('[data-label]')) place.setAttribute('aria-label', words[place.dataset.label]);
  for (const button of document.querySelectorAll('nav button')) button.setAttribute('aria-pressed', button.lang === language);
  find('[data-answer]').replaceChildren(...answer());
}

// shown returns a value of a record as nodes. In a book's record, money shows the amounts.
function shown(value, money) {
  if (typeof value === 'string') return value.length > long ? element('details', {}, element('summary', {}, say('whole', { Size: value.length })), seen(value)) : seen(value);
  if (typeof value === 'bigint' || typeof value === 'number') return code(String(value));
  if (value instanceof Uint8Array) return element('span', {}, say('bytes', { Size: value.length }), ' ', code(hex(value.slice(0, 32))));
  if (value instanceof Dict) return element('table', {}, element('tbody', {}, fieldRows(value, money)));
  return element('ol', {}, (value.items ?? value).map((item) => element('li', {}, shown(item, money))));
}

const fieldRows = (dict, money) => dict.pairs.map(([key, value]) =>
  row(shown(key), money && key === 'amount' && typeof value === 'bigint' ? money(value) : shown(value, money)));

/**
 * contentShown shows the fields of a record. A transaction leads with the amounts of its moves.
 * @param {string} kind
 * @param {Dict} payload
 */
function contentShown(kind, payload) {
  if (!['book', 'book-note'].includes(kind)) return [facts('content', fieldRows(payload))];

  const money = (units) => bdi(formatMoney(units, payload.get('asset'), document.documentElement.lang) ?? say('units', { Number: String(units) }));
  const moves = payload.get('Action') === 'post' && Array.isArray(payload.get('moves')) ? payload.get('moves') : [];
  const amounts = moves.map((move) => move instanceof Dict && move.get('amount')).filter((units) => typeof units === 'bigint');
  return [
    amounts.length > 0 ? element('h2', {}, amounts.map((units, i) => [i > 0 ? ' · ' : '', money(units)])) : '',
    facts('content', fieldRows(payload, money)),
  ];
}

const long = 2000; // characters

// moment shows a time that somebody says, which may be none.
function moment(milliseconds) {
  const date = new Date(Number(milliseconds));
  return isNaN(date) ? code(String(milliseconds)) : when(date.toISOString());
}

const told = (how, first, ...more) => element('div', { class: `answer ${how}` }, element('b', {}, first), element('p', {}, more.flat()));
const facts = (name, ...rows) => element('table', {}, element('caption', {}, say(name)), element('tbody', {}, rows.flat()));

/**
 * trust says how far the founding document can be believed.
 * @param {boolean} compared whether the reader entered a fingerprint
 * @param {import('./chain.js').Network} network
 */
function trust(compared, { first, unapproved }) {
  return [...(unapproved ? [...say('unapproved'), ' '] : []), ...(compared ? say('compared') : [...say('not-compared'), ' ', code(first)])];
}

/**
 * boundShown shows the end of a second in UTC. The format of other times would round it down to a minute.
 * @param {bigint} second
 */
function boundShown(second) {
  const end = endOfSecond(second);
  return end ? element('time', { dir: 'ltr' }, end) : say('far-future');
}

/**
 * existenceShown says by when a record existed, and who vouches for that.
 * @param {import('./existence.js').Existence} existence
 * @param {(origin: string) => Element} party
 */
function existenceShown({ second, parties }, party) {
  const Time = boundShown(second);
  if (parties.length === 1) return element('p', {}, say('existed-alone', { Time, Party: party(parties[0]) }));
  const names = parties.map((origin) => element('li', {}, party(origin)));
  return element('div', {}, element('p', {}, say('existed', { Time })), element('ul', {}, names));
}

/**
 * sightingsShown lists the sightings of a receipt, if it was made with any.
 * @param {import('./existence.js').Existence} existence
 * @param {(origin: string) => Element} party
 */
function sightingsShown({ sighted, notShown }, party) {
  if (sighted.length + notShown.length === 0) return [];
  return [
    facts('sightings',
      sighted.map(({ origin, second }) => row(party(origin), say('seen-by', { Time: boundShown(second) }))),
      notShown.map((origin) => row(party(origin), say('not-shown')))),
    element('p', { class: 'soft' }, say('sightings-limit')),
  ];
}

/**
 * notarisedShown says whether the file of a receipt was compared, or shows its private document.
 * @param {import('./notary.js').Notarised | undefined} notarised undefined for an ordinary record
 */
function notarisedShown(notarised) {
  if (!notarised) return [];
  if (notarised.document !== undefined) {
    const statement = element('p', {}, element('b', {}, say('private-matches')));
    return [statement, element('p', {}, code(seen(notarised.document)))];
  }
  if (notarised.isPrivate) return [element('p', {}, element('b', {}, say('private-absent')))];

  const outcome = notarised.name === undefined ? say('file-not-compared') : say('file-matches', { Name: seen(notarised.name) });
  return [element('p', {}, element('b', {}, outcome), ' ', say('file-limit'))];
}

// held says what a receipt proves. Without the number of the network from elsewhere that is half the truth.
function held({ genesis, header, dict, content, cosigned, existence, notarised }, compared, network) {
  const { cosigners } = genesis;
  const party = (origin) => seen(genesis.parties.get(origin) ?? peerID(origin));
  const values = { Network: seen(genesis.name), Time: moment(header.time), Party: party(header.origin), Signed: cosigned.length, Cosigners: cosigners.length };
  const print = element('button', { type: 'button', class: 'plain' }, say('print'));
  print.addEventListener('click', () => window.print());
  return [
    told(compared && !network.unapproved && cosigners.length > 0 ? 'good' : 'warn', cosigners.length > 0 ? say('holds', values) : say('holds-alone', values), trust(compared, network)),
    ...notarisedShown(notarised),
    existenceShown(existence, party),
    element('p', { class: 'soft' }, say('receipt-not-checked')),
    ...contentShown(header.kind, dict.get('PayLoad')),
    cosigners.length > 0 ? facts('vouch', cosigners.map((cosigner) => {
      const signature = cosigned.find(({ origin }) => origin === cosigner);
      return row(party(cosigner), ...(signature ? [...say('signed'), ' ', moment(signature.time * 1000n)] : say('unsigned')));
    })) : '',
    ...sightingsShown(existence, party),
    element('details', {}, element('summary', {}, say('about')), element('table', {}, element('tbody', {},
      row(say('kind'), code(header.kind)),
      row(say('party'), party(header.origin)),
      row(say('stored'), moment(header.time)),
      row(say('place'), code(`${peerID(header.origin)}/${header.seq}`)),
      row(say('header'), code(dict.get('header'))),
      row(say('content-id'), code(content)),
      row(say('network-name'), seen(genesis.name)),
      row(say('number'), code(network.first))))),
    element('p', { class: 'soft' }, say('clocks')),
    print,
  ];
}

// witnessed says what a voter's proof shows.
function witnessed({ genesis, origin, place, rewritten }, compared, network) {
  const values = { Party: seen(genesis.parties.get(origin) ?? peerID(origin)) };
  return [
    told(rewritten ? 'bad' : 'warn', rewritten ? say('rewritten', values) : say('witnessed', values), trust(compared, network)),
    element('p', { class: 'soft' }, say('proof-not-checked')),
    facts('about', row(say('place'), code(place)), row(say('network-name'), seen(genesis.name)), row(say('number'), code(network.first))),
  ];
}

// certified says what a certificate proves. It names questions and options by their IDs; the receipt of the ballot says what they are called.
function certified({ genesis, document, signed, alone, unproved }, ballot, compared, network) {
  const party = (origin) => seen(genesis.parties.get(origin) ?? peerID(origin));
  const values = { Signed: signed.length, Cosigners: genesis.cosigners.length, Network: seen(genesis.name) };
  const caveats = caveatsShown(document, genesis);
  const checksum = checksumOf(document);
  return [
    told(compared && !network.unapproved && !alone && !unproved && caveats.length === 0 ? 'good' : 'warn', alone ? say('certified-alone', values) : say('certified', values), trust(compared, network)),
    unproved ? element('p', {}, element('b', {}, say('unproved'))) : '',
    ...caveats,
    ...(isSummary(document) ? summaryShown(document) : resultShown(document, ballot)),
    element('p', { class: 'soft' }, say('not-checked')),
    facts('vouch', signed.map(({ origin, time }) => row(party(origin), ...say('signed'), ' ', moment(time)))),
    element('table', {}, element('tbody', {},
      row(say('ballot'), code(document.ballot)),
      checksum ? row(say('digest'), code(checksum)) : '',
      row(say('number'), code(network.first)))),
  ];
}

/**
 * caveatsShown shows the reasons to doubt a result document or a summary.
 * @param {any} signed
 * @param {{parties: Map<string, string>}} genesis
 * @returns {Element[]}
 */
function caveatsShown(signed, genesis) {
  const names = new Map([...genesis.parties].map(([origin, name]) => [peerID(origin), name]));
  const items = isSummary(signed) ? signed.items.filter((item) => item.document) : [{ document: signed }];
  const all = items.flatMap(({ title, document }) => caveatsOf(document).map((caveat) => ({ ...caveat, title })));
  if (signed.meeting?.challenges.length > 0) all.push({ kind: 'challenges', count: signed.meeting.challenges.length, title: signed.title });
  return all.map(({ kind, party = '', count, title }) => element('p', {},
    signed.meeting ? [seen(title), ': '] : '', element('b', {}, say(kind, { Party: seen(names.get(party) ?? party), Number: count }))));
}

/**
 * resultShown shows a result document.
 * @param {any} document
 * @param {Dict | undefined} ballot its definition, if the reader added the receipt
 */
function resultShown(document, ballot) {
  const questions = ballot?.get('questions').map((question) => [question.get('text') || ballot.get('title'), new Map(question.get('options').map((option) => [option.get('id'), option.get('label')]))]);
  return [
    element('h2', {}, ballot ? seen(ballot.get('title')) : code(document.ballot)),
    document.test === 1 ? element('p', {}, say('rehearsal')) : '',
    ballot ? '' : element('p', {}, say('unnamed')),
    ...document.questions.map((question, i) => {
      const [text, labels] = questions?.[i] ?? [question.id, new Map()];
      return totalsShown(text, question.all.options.map((option) => ({ ...option, label: labels.get(option.id) ?? option.id })), question);
    }),
  ];
}

/**
 * summaryShown shows every item of a summary, with its outcome.
 * @param {any} summary
 */
function summaryShown({ title, test, meeting, items }) {
  return [
    element('h2', {}, seen(title)),
    test ? element('p', {}, say('rehearsal')) : '',
    ...items.flatMap(({ number, title, attendance, state, questions, document, outcome, tellers }) => [
      meeting ? element('h3', {}, seen(number ? `${number}. ${title}` : title)) : '',
      attendance ? element('p', {}, say('present', { Present: attendance.present.number, Members: attendance.members.number })) : '',
      attendance?.quorum_met === false ? element('p', {}, element('b', {}, say('no-quorum'))) : '',
      state === 'counted' ? '' : element('p', {}, say('no-result')),
      tellers ? element('p', {}, say('attested')) : '',
      ...questions.filter((_, i) => outcome[i]?.motion).flatMap(({ details }) => details.split('\n')).map((line) => line && element('p', {}, seen(line))),
      ...outcome.map((decided, i) => totalsShown(
        questions[i].text || title,
        (tellers?.declared ? [] : document.questions[i].all.options).map((option, position) => {
          const attested = tellers?.totals[i].options[position];
          return { ...option, ...(tellers && { number: attested, weight: attested }), label: questions[i].labels[position] };
        }),
        { ...decided, tied: [...decided.tied, ...decided.run_off], ranked: document.questions[i].ranked })),
    ]),
  ];
}

/**
 * totalsShown shows the votes for the options of a question. In a ranked count, those are first choices.
 * @param {string} text
 * @param {{id: string, label: string, number?: number, weight: number}[]} options
 * @param {{motion?: string, elected: string[], tied: string[], ranked?: object}} outcome
 */
function totalsShown(text, options, outcome) {
  const firstChoices = outcome.ranked ? element('p', {}, say('first-choices')) : '';
  const caption = element('caption', {}, seen(text), ' ', outcomes(outcome), firstChoices);
  return element('table', {}, caption, element('tbody', {}, options.map((option, position) =>
    row(seen(option.label), ...votesOf(option), ' ', outcome.motion ? roleOf(position) : outcome.elected.includes(option.id) ? element('b', {}, say('elected')) : '', outcome.tied.includes(option.id) ? element('b', {}, say('tied')) : ''))));
}

const outcomes = ({ motion }) => (motion ? element('b', {}, motion === 'carried' ? say('carried') : say('rejected')) : '');

/**
 * roleOf says how an option of a motion was counted, which shows if its answers are reversed.
 * @param {number} position
 * @returns {Element | string}
 */
function roleOf(position) {
  if (position > 1) return '';
  return element('span', { class: 'soft' }, position === 0 ? say('counted-for') : say('counted-against'));
}

// votesOf says how many votes an option has, and their weight if that is another number, or all that is known.
function votesOf({ number, weight }) {
  if (number === undefined) return say('weight', { Weight: weight });
  return number === weight ? [String(number)] : [String(number), ', ', ...say('weight', { Weight: weight })];
}

// refused says why a receipt proves nothing, and what to do.
function refused(reason, { line, party, signed, quorum }) {
  const why = party ? say('bad-signature', { Party: seen(party) }) : say(`bad-${reason}`, { Line: line, Signed: signed, Quorum: quorum });
  if (given.certificate) return [told('bad', say('refused-certificate'), why)];
  if (reason === 'content') return [told('bad', say('file-differs'), why)];
  if (reason === 'network') return [told('bad', say('refused'), why), element('p', {}, say('try-handovers'))];
  if (reason === 'file') return [told('bad', say('refused-file'), why, ' ', say('file-again'))];
  return [told('bad', say('refused'), why, ['genesis', 'proof'].includes(reason) ? '' : [' ', ...say('again')])];
}

// judge returns in one word what became of a check, and what makes the elements that say it.
async function judge() {
  const receipt = given.receipt && unwrapReceipt(given.receipt);
  if (receipt?.fault && !isVoteProof(new TextDecoder().decode(given.receipt))) return ['form', () => refused(receipt.fault, {})];
  const founding = given.genesis ?? receipt?.handovers ?? genesisInProof(given.receipt);
  if (!(given.receipt || given.certificate) || !founding) return ['missing', () => [told('warn', say('missing'))]];
  const number = find('#network').value.toLowerCase().replace(/\s/g, '');
  try {
    const networks = await part('genesis', () => networksOf(founding));
    const text = new TextDecoder().decode(given.certificate ?? given.receipt);
    const named = given.certificate || isVoteProof(text) ? /"network": ?"([0-9a-f]{64})"/.exec(text)?.[1] : networkOfReceipt(receipt.text);
    const network = networks.find(({ id }) => id === named) ?? networks[networks.length - 1];
    if (number && !networks.some(({ id, first }) => first === network.first && number.startsWith(id))) {
      return ['told', () => [told('bad', say('refused'), say('bad-told'), ' ', code(network.first)), element('p', {}, say('try-handovers'))]];
    }
    if (given.certificate) {
      const proven = await checkCertificate(given.certificate, network.document);
      const ballot = receipt && (await checkReceiptFile(receipt, network.document));
      return ['holds', () => certified(proven, ballot?.content === proven.document.ballot ? ballot.dict.get('PayLoad') : undefined, Boolean(number), network)];
    }
    if (isVoteProof(text)) {
      const proven = await checkVoteProof(given.receipt, network.document);
      return [proven.rewritten ? 'rewritten' : 'holds', () => witnessed(proven, Boolean(number), network)];
    }
    const proven = await checkReceiptFile(receipt, network.document);
    const notarised = await checkNotarised(proven, receipt, find('#notarised').files[0]);
    return ['holds', () => held({ ...proven, notarised }, Boolean(number), network)];
  } catch (error) {
    return [error.reason, () => refused(error.reason, error.values)];
  }
}

// clearAnswer removes the answer, which must never stand beside input that it is not about.
function clearAnswer() {
  edits += 1;
  answer = () => [];

  const section = find('[data-answer]');
  section.dataset.answer = '';
  section.replaceChildren();
  section.hidden = true;
}

/**
 * isEvidence reports whether a text is a receipt, certificate, voter's proof or founding document, even one that is
 * cut off. It looks for the names of their formats, because a notarised file can be JSON too.
 * @param {string} text
 * @returns {boolean}
 */
function isEvidence(text) {
  const isTextReceipt = /^\s*pyvnode\/receipt@/.test(text);
  const isJSON = /^\s*\{/.test(text);
  const namesFormat = /"pyvnode_genesis"\s*:|"handovers"\s*:\s*1\b|"receipt"\s*:\s*"pyvnode\\?\/receipt@/.test(text);
  const isSignedResult = isCertificate(text) && /"network"\s*:\s*"[0-9a-f]{64}"/.test(text);
  return isTextReceipt || (isJSON && namesFormat) || isSignedResult || isVoteProof(text);
}

/**
 * takeAll starts to read chosen or dropped files. A check waits for them.
 * @param {FileList} files
 * @param {boolean} dropped
 */
function takeAll(files, dropped) {
  clearAnswer();
  reading = Promise.allSettled([reading, ...[...files].map((file) => take(file, dropped))]);
}

/**
 * take takes a file for what it is, whichever button it came by. A dropped file of no known format is the
 * notarised one.
 * @param {File} file
 * @param {boolean} dropped
 */
async function take(file, dropped) {
  const bytes = new Uint8Array(await file.slice(0, 17 << 20).arrayBuffer()); // more than any may have
  const text = new TextDecoder().decode(bytes);
  if (dropped && !isEvidence(text)) {
    const chosen = new DataTransfer();
    chosen.items.add(file);
    find('#notarised').files = chosen.files;
    return;
  }

  const isGenesis = text.trimStart().startsWith('{') && !isVoteProof(text) && !isJSONReceipt(text);
  const name = isCertificate(text) ? 'certificate' : isGenesis ? 'genesis' : 'receipt';
  given[name] = bytes;
  find(`#${name}`).value = text;
  if (!isVoteProof(text)) return;
  given.certificate = undefined; // it would take the proof for the receipt of its ballot
  find('#certificate').value = '';
}

for (const name of ['receipt', 'certificate', 'genesis']) {
  find(`#${name}`).addEventListener('input', ({ target }) => {
    const text = target.value.trim(); // what is pasted often lacks the last end of a line, or has more
    given[name] = text ? utf8(name === 'certificate' ? text : `${text}\n`) : undefined;
  });
}
for (const input of document.querySelectorAll('input[type=file]:not(#notarised)')) {
  input.addEventListener('change', () => takeAll(input.files, false));
}
document.addEventListener('dragover', (event) => event.preventDefault());
document.addEventListener('drop', (event) => {
  event.preventDefault();
  takeAll(event.dataTransfer.files, true);
});
for (const button of document.querySelectorAll('nav button')) button.addEventListener('click', () => speak(button.lang));
find('form').addEventListener('input', clearAnswer);
find('form').addEventListener('submit', async (event) => {
  event.preventDefault();
  const editsBefore = edits;
  await reading;
  const verdict = await judge();
  if (edits !== editsBefore) return; // hashing a large file leaves time to choose another

  const section = find('[data-answer]');
  [section.dataset.answer, answer] = verdict;
  section.replaceChildren(...answer());
  section.hidden = false;
  section.focus();
});

speak(navigator.languages.map((wish) => wish.split('-')[0]).find((wish) => wish in texts) ?? 'en');
find('[data-page]').hidden = false;
