// What a voter's device does in a sealed ballot: it encrypts the vote, and checks what another device
// encrypted. Package ledger/sealed does the same in Go and explains it; votes of both are the same to the
// byte. § is a section of the specification of Belenios 3.0.
//
// A point is text here, as § writes it: the hex digits of its bytes from the last to the first. A scalar
// is a bigint. So the answers of a vote are those of § already, and its bytes are their points and scalars.
import { base64, hex, joined, unhex, utf8 } from './bytes.js';
import { sumOf, tableOf, written } from './multiples.js';
import { Point, sha256, sha512 } from './noble.js';

// Bounds, as in limits.go.
const maxOptions = 64; // of a question
const maxText = 4000; // bytes of a question, an option or a title
const maxVote = 32 << 10; // bytes of a sealed vote
const maxDocument = 8 << 20; // bytes of an election document

// SealedError says in words what is wrong. Its fault is "election" if nobody should vote with that
// document, "choices" if the ballot does not allow them, "opening" if what is checked is not whole, and
// "device" if the device that encrypted it is not to be trusted.
export class SealedError extends Error {
  constructor(fault, message) {
    super(message);
    this.fault = fault;
  }
}

const order = Point.CURVE().n; // q
const modulo = (n) => ((n % order) + order) % order;
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0n);
const number = (bytes) => BigInt(`0x${hex(bytes)}`); // the most significant byte first
const digits = (n, bytes) => n.toString(16).padStart(2 * bytes, '0');
const reversed = (digits) => hex(unhex(digits).reverse());
const neutral = Point.ZERO.toHex().match(/../g).reverse().join('');

// generator returns the table of the base point. It is built on first use, because a page loads this
// module only in case its worker fails.
let generatorTable;
const generator = () => (generatorTable ??= tableOf(Point.BASE));

// fits reports whether a list has an item for each of others, and each fits.
const fits = (list, others, fit) => Array.isArray(list) && list.length === others.length && others.every((other, i) => fit(other, list[i]));

const base64Hash = (text) => base64(sha256(utf8(text))).replace('=', '');

// member reads a point that has to be of prime order.
function member(text, fault, name) {
  try {
    const point = Point.fromBytes(unhex(text).reverse());
    if (!point.is0() && point.isTorsionFree()) return point;
  } catch {
    // it is not on the curve, or not written in its one form
  }
  throw new SealedError(fault, `${name} is no point of the group`);
}

// readElection reads an election document. Whether it is the right one, its network, ballot and hash tell.
export function readElection(document) {
  const wrong = (message) => new SealedError('election', `the election document: ${message}`);
  if (typeof document !== 'string' || document.length > maxDocument) throw wrong('no text, or too long');
  let d;
  try {
    d = JSON.parse(document);
  } catch {
    throw wrong('no JSON');
  }
  if (!Array.isArray(d?.questions) || d.questions.length === 0) throw wrong('a ballot without questions');
  const questions = d.questions.map((q, i) => {
    const [text, options, min, max] = [q?.question, q?.answers, q?.min, q?.max];
    if (!Array.isArray(options) || options.length < 1 || options.length > maxOptions) throw wrong(`question ${i + 1} has not 1 to ${maxOptions} options`);
    if (![min, max].every(Number.isInteger) || min < 1 || min > max || max > options.length) throw wrong(`question ${i + 1} takes a number of options that it cannot`);
    return { text, options, min, max };
  });
  for (const text of [d.name, ...questions.flatMap(({ text, options }) => [text, ...options])]) {
    if (typeof text !== 'string' || /\p{Surrogate}/u.test(text) || utf8(text).length > maxText) throw wrong(`a text is longer than ${maxText} bytes, or is none`);
  }
  const size = voteSize(questions);
  if (size > maxVote) throw wrong(`a sealed vote would have ${size} bytes, and may have ${maxVote}`);
  const { description: network, name: title, public_key: key, uuid } = d;
  const ballot = ballotID(uuid);
  if (![network, key].every((text) => typeof text === 'string' && /^[0-9a-f]{64}$/.test(text)) || !ballot) throw wrong('no network, key or ballot');
  const asked = questions.map(({ text, options, min, max }) => ({ answers: options, blank: true, min, max, question: text }));
  if (JSON.stringify({ version: 1, description: network, name: title, group: 'Ed25519', public_key: key, questions: asked, uuid }) !== document) throw wrong('not one of a sealed ballot');
  const keyTable = tableOf(member(key, 'election', 'the key of the ballot'));
  return { network, ballot, title, questions, uuid, hash: hex(sha256(utf8(document))), fingerprint: base64Hash(document), size, keyTable };
}

// voteSize returns how many bytes a sealed vote has.
const voteSize = (questions) => questions.reduce((size, { options, min, max }) => size + (1 + options.length) * 6 * 32 + (max - min + 4) * 64, 64);

// ballotID returns the ID of a ballot from its text in Base58, or nothing. A 1 at the beginning is a zero byte.
function ballotID(uuid) {
  if (typeof uuid !== 'string' || !/^[1-9A-HJ-NP-Za-km-z]{32,44}$/.test(uuid)) return undefined;
  const alphabet = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
  const rest = uuid.replace(/^1+/, '');
  const n = [...rest].reduce((n, digit) => n * 58n + BigInt(alphabet.indexOf(digit)), 0n);
  const bytes = rest && Math.ceil(n.toString(16).length / 2);
  return uuid.length - rest.length + Number(bytes) === 32 ? digits(n, 32) : undefined;
}

// encrypt makes the sealed vote of a card: chosen says for each question of each option whether it is
// chosen, and none is a blank vote. n is the number of the statement that will carry it.
//
// To send a vote again send the same bytes. Two encryptions with one n annul each other, and a vote whose
// opening was shown must not be followed by one with its n. Otherwise nobody may see the opening.
export const encrypt = (election, seed, n, chosen, random = crypto.getRandomValues(new Uint8Array(32))) =>
  encryptWith(election, seed, chosen, hedged(random, seed, voteContext(election, n, chosen)));

/**
 * voteContext returns everything but the card that a vote's challenges depend on; see encrypt.go.
 * @param {{fingerprint: string, questions: object[]}} election
 * @param {number | bigint} n
 * @param {boolean[][]} chosen
 * @returns {Uint8Array}
 */
function voteContext({ fingerprint, questions }, n, chosen) {
  const choices = plainOf(questions, chosen).flatMap((answer) => answer.slice(1));
  return joined(unhex(digits(BigInt(n), 8)), utf8(fingerprint), Uint8Array.from(choices, Number));
}

// rehearse makes a vote that nobody sends, while the voter still reads. The first one takes a browser several times as
// long as the next.
export const rehearse = (election) => void encrypt(election, new Uint8Array(32), 0, election.questions.map(({ options }) => options.map(() => false)));

// hedged is an endless stream of random bytes for scalars, which a poor generator does not spoil: see
// random.go.
function* hedged(random, seed, context) {
  const input = joined(random, seed, context);
  for (let i = 0n; ; i++) yield sha512(joined(input, unhex(digits(i, 8))));
}

// encryptWith is encrypt with all random bytes given, 64 for each scalar.
export function encryptWith(election, seed, chosen, random) {
  const draw = () => number(random.next().value.reverse()) % order;
  const plain = plainOf(election.questions, chosen);
  const secret = cardSecret(seed);
  const [credential] = written([sumOf([generator(), secret])]);
  const scalars = [];
  const answers = election.questions.map((question, i) => {
    const r = plain[i].map(draw);
    scalars.push(r.map(String));
    const choices = ciphertexts(election, plain[i], r);
    const proofs = prove(election, statements(election, credential, question, choices, plain[i], r), draw);
    return { choices, individual_proofs: proofs.slice(0, -2), overall_proof: proofs[proofs.length - 2], blank_proof: proofs[proofs.length - 1] };
  });
  const w = draw();
  const challenge = signatureChallenge(ballotHash(election, credential, answers), sumOf([generator(), w]));
  const proof = { challenge, response: modulo(w - secret * challenge) };
  return {
    card: reversed(credential),
    sealed: joined(...parts([answers, proof]).map((part) => unhex(part).reverse())),
    tracker: trackerOf(election, credential, answers, proof),
    opening: { plain, random: scalars },
  };
}

// plainOf returns the numbers that the answers encrypt: whether each is blank, and whether it has each option.
function plainOf(questions, chosen) {
  if (!fits(chosen, questions, ({ options }, list) => fits(list, options, (_, c) => typeof c === 'boolean'))) throw new SealedError('choices', 'not a choice for each option of each question');
  return questions.map(({ min, max }, i) => {
    const count = chosen[i].filter(Boolean).length;
    if (count > 0 && (count < min || count > max)) throw new SealedError('choices', `question ${i + 1}: ${count} options chosen; ${min} to ${max} are allowed, or none for a blank vote`);
    return [count === 0, ...chosen[i]].map(Number);
  });
}

// cardSecret returns the number whose product with the generator is the card's key (RFC 8032 §5.1.5).
function cardSecret(seed) {
  const half = sha512(seed).slice(0, 32);
  half[0] &= 0xf8;
  half[31] = (half[31] & 0x7f) | 0x40;
  return number(half.reverse()) % order;
}

// ciphertexts encrypts numbers, each 0 or 1.
function ciphertexts({ keyTable }, plain, r) {
  const texts = written(plain.flatMap((m, i) => [sumOf([generator(), r[i]]), sumOf([keyTable, r[i]], [generator().slice(0, 1), BigInt(m)])]));
  return plain.map(() => ({ alpha: texts.shift(), beta: texts.shift() }));
}

// statements returns what is proven of an answer: something of each choice (§4.12), then of all, and of the
// blank one (§4.13). Of the claims of each statement one is true: that a ciphertext, or the sum of several,
// encrypts a certain number. Its excess is what is encrypted less that number.
function statements({ fingerprint }, credential, { min, max }, choices, plain, r) {
  const about = `${fingerprint}|${credential}|`;
  const texts = choices.map(({ alpha, beta }) => `${alpha},${beta}`);
  const rest = modulo(sum(r.slice(1)));
  const count = plain.slice(1).filter(Boolean).length;
  const allowed = Array.from({ length: max - min + 1 }, (_, i) => ({ r: rest, excess: count - min - i }));
  return [
    ...plain.map((m, i) => ({ prefix: `prove|${about}${texts[i]}|`, claims: [{ r: r[i], excess: m }, { r: r[i], excess: m - 1 }] })),
    { prefix: `bproof1|${about}${texts}|`, claims: [{ r: r[0], excess: plain[0] - 1 }, ...allowed] },
    { prefix: `bproof0|${about}${texts}|`, claims: [{ r: r[0], excess: plain[0] }, { r: rest, excess: count }] },
  ];
}

const challengeOf = (prefix, commitments) => number(sha256(utf8(prefix + commitments))) % order;

// challengesOf returns the challenge of each statement. Whoever knows r needs no multiples of the ciphertext for
// the commitments, neither to prove nor to check. The true claim of a statement takes less work than the others,
// but there is one in each, so the time does not tell which.
function challengesOf({ keyTable }, all, proofs) {
  const commit = ({ r, excess }, { challenge, response }) => {
    const exponent = modulo(challenge * r + response);
    const more = excess === 0 ? [] : [[generator(), modulo(BigInt(excess) * challenge)]];
    return [sumOf([generator(), exponent]), sumOf([keyTable, exponent], ...more)];
  };
  const texts = written(all.flatMap(({ claims }, i) => claims.flatMap((claim, at) => commit(claim, proofs[i][at]))));
  return all.map(({ prefix, claims }) => challengeOf(prefix, texts.splice(0, 2 * claims.length)));
}

const sumOfChallenges = (proof) => sum(proof.map(({ challenge }) => challenge));

// prove proves that one claim of each statement is true without telling which: see disjunction.go.
function prove(election, all, draw) {
  const begun = all.map(({ claims }) => {
    const w = draw();
    return claims.map(({ excess }) => (excess === 0 ? { challenge: 0n, response: w } : { challenge: draw(), response: draw() }));
  });
  const challenges = challengesOf(election, all, begun);
  return all.map(({ claims }, i) => {
    const challenge = modulo(challenges[i] - sumOfChallenges(begun[i]));
    return claims.map(({ r, excess }, at) => (excess === 0 ? { challenge, response: modulo(begun[i][at].response - r * challenge) } : begun[i][at]));
  });
}

const hold = (election, all, proofs) => challengesOf(election, all, proofs).every((challenge, i) => modulo(sumOfChallenges(proofs[i])) === challenge);

// The ballot of §4.17, whose hash is signed without the signature, and is the tracker with it.
const json = (value) => JSON.stringify(value, (_, part) => (typeof part === 'bigint' ? String(part) : part));
const unsigned = ({ uuid, fingerprint }, credential, answers) => ({ election_uuid: uuid, election_hash: fingerprint, credential, answers });
const ballotHash = (...ballot) => base64Hash(json(unsigned(...ballot)));
const trackerOf = (election, credential, answers, proof) =>
  base64Hash(json({ ...unsigned(election, credential, answers), signature: { hash: ballotHash(election, credential, answers), proof } }));
const signatureChallenge = (hash, commitment) => challengeOf(`sig|${hash}|`, written([commitment]));

// parts returns the digits of all points and scalars in their order.
const parts = (value) => (typeof value === 'object' ? Object.values(value).flatMap(parts) : [typeof value === 'bigint' ? digits(value, 32) : value]);

// apart takes a sealed vote apart.
function apart({ questions }, sealed) {
  let at = 0;
  const times = (n, read) => Array.from({ length: n }, read);
  const point = () => hex(sealed.slice(at, (at += 32)).reverse());
  const scalar = () => BigInt(`0x${point()}`);
  const proof = () => ({ challenge: scalar(), response: scalar() });
  const answers = questions.map(({ options, min, max }) => ({
    choices: times(1 + options.length, () => ({ alpha: point(), beta: point() })),
    individual_proofs: times(1 + options.length, () => times(2, proof)),
    overall_proof: times(max - min + 2, proof),
    blank_proof: times(2, proof),
  }));
  return { answers, proof: proof() };
}

// checkOpening checks another device: whether a vote that it made and opened, as encrypt returns it, is valid
// and holds the choices that the opening says. It returns the tracker of that vote. If the device showed another
// one before, it lies.
export function checkOpening(election, { card, sealed, opening }) {
  const { plain, scalars } = readOpening(election, opening);
  if (!(sealed instanceof Uint8Array) || sealed.length !== election.size) throw new SealedError('opening', `a sealed vote of this ballot has ${election.size} bytes`);
  if (typeof card !== 'string' || !/^[0-9a-f]{64}$/.test(card)) throw new SealedError('opening', 'the key of the card is missing');
  const wrong = (message) => new SealedError('device', message);
  const credential = reversed(card);
  const { answers, proof } = apart(election, sealed);
  if (parts([answers.map(({ choices, ...proofs }) => proofs), proof]).some((part) => BigInt(`0x${part}`) >= order)) throw wrong('a number of a proof is too large');
  answers.forEach(({ choices, individual_proofs: individual, overall_proof: overall, blank_proof: blank }, i) => {
    const expected = ciphertexts(election, plain[i], scalars[i]);
    const same = ({ alpha, beta }, at) => alpha === expected[at].alpha && beta === expected[at].beta && alpha !== neutral && beta !== neutral;
    if (!choices.every(same)) throw wrong(`question ${i + 1}: the device encrypted another choice than it shows`);
    const all = statements(election, credential, election.questions[i], choices, plain[i], scalars[i]);
    if (!hold(election, all, [...individual, overall, blank])) throw wrong(`question ${i + 1}: a proof does not hold, so the vote would not count`);
  });
  const key = member(credential, 'device', 'the key of the card');
  const commitment = sumOf([generator(), proof.response], [tableOf(key), proof.challenge]);
  if (signatureChallenge(ballotHash(election, credential, answers), commitment) !== proof.challenge) throw wrong('the signature does not hold, so the vote would not count');
  return trackerOf(election, credential, answers, proof);
}

// readOpening reads an opening, which has a number and a scalar for each choice.
function readOpening({ questions }, opening) {
  const all = (lists, isOne) => fits(lists, questions, ({ options }, list) => fits(list, ['blank', ...options], (_, one) => isOne(one)));
  const isScalar = (text) => typeof text === 'string' && /^(0|[1-9]\d{0,75})$/.test(text) && BigInt(text) < order;
  if (!all(opening?.plain, (m) => m === 0 || m === 1) || !all(opening.random, isScalar)) throw new SealedError('opening', 'the opening is not whole, or of another ballot');
  return { plain: opening.plain, scalars: opening.random.map((r) => r.map(BigInt)) };
}
