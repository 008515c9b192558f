package sealed

import (
	"crypto/ed25519"
	"crypto/sha512"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"filippo.io/edwards25519"
)

// Encrypt encrypts a vote for a card. chosen[i][j] selects option j of question i; choosing none is
// a blank vote. n is the number of the statement that will carry the vote. Encrypt reads 32 bytes
// from random.
//
// To retry a submission, send the same bytes. Two encryptions with the same n are two votes that
// annul each other, and the n of an audited (opened) vote must not be reused.
func (e *Election) Encrypt(card ed25519.PrivateKey, n uint64, chosen [][]bool, random io.Reader) ([]byte, *Opening, error) {
	if len(card) != ed25519.PrivateKeySize {
		return nil, nil, errors.New("invalid card key length")
	}
	stream, err := newHedged(random, card.Seed(), e.voteContext(n, chosen))
	if err != nil {
		return nil, nil, err
	}
	return e.encryptVote(card, chosen, scalars{stream})
}

// voteContext returns everything but the card that a vote's challenges depend on. A card keeps its
// key in all items of a meeting, and two signatures with the same nonce would reveal that key.
func (e *Election) voteContext(n uint64, chosen [][]bool) []byte {
	b := append(binary.BigEndian.AppendUint64(nil, n), e.fingerprint()...)
	for _, isChosen := range slices.Concat(chosen...) {
		var m byte
		if isChosen {
			m = 1
		}
		b = append(b, m)
	}
	return b
}

func (e *Election) encryptVote(card ed25519.PrivateKey, chosen [][]bool, random scalars) ([]byte, *Opening, error) {
	if len(chosen) != len(e.Questions) {
		return nil, nil, fmt.Errorf("%d answers to %d questions", len(chosen), len(e.Questions))
	}
	v, opening := new(vote), new(Opening)
	credential := Point(card.Public().(ed25519.PublicKey))
	statement := e.voteStatement(credential)
	for i := range e.Questions {
		plain, err := e.Questions[i].plain(chosen[i])
		if err != nil {
			return nil, nil, fmt.Errorf("question %d: %w", i+1, err)
		}
		a, r, err := e.encryptAnswer(&e.Questions[i], plain, statement, random)
		if err != nil {
			return nil, nil, err
		}
		v.answers = append(v.answers, a)
		opening.Plain = append(opening.Plain, plain)
		opening.Random = append(opening.Random, r)
	}
	hash := ballotHash(e.unsignedBallot(credential, v))
	var err error
	v.signature, err = proveKnowledge(ballotSignaturePrefix(hash), cardSecret(card), random, generator())
	return v.bytes(), opening, err
}

// voteStatement returns the part of a challenge that binds a proof to the election and the card.
func (e *Election) voteStatement(card Point) string { return e.fingerprint() + "|" + card.text() }

// ballotSignaturePrefix returns the challenge prefix for a ballot's signature (§4.16).
func ballotSignaturePrefix(hash string) string { return "sig|" + hash + "|" }

// cardSecret returns the secret scalar of a card's Ed25519 key (RFC 8032 §5.1.5).
func cardSecret(card ed25519.PrivateKey) *scalar {
	h := sha512.Sum512(card.Seed())
	s, err := new(scalar).SetBytesWithClamping(h[:32])
	if err != nil {
		panic(err) // unreachable: the length is fixed
	}
	return s
}

// plain returns an answer's plaintexts: the blank flag, then 0 or 1 for each option.
func (q *Question) plain(chosen []bool) ([]int, error) {
	if len(chosen) != len(q.Options) {
		return nil, fmt.Errorf("got choices for %d options, want %d", len(chosen), len(q.Options))
	}
	plain, count := make([]int, 1, 1+len(chosen)), 0
	for _, c := range chosen {
		m := 0
		if c {
			m = 1
		}
		plain = append(plain, m)
		count += m
	}
	if count == 0 {
		plain[0] = 1
	} else if count < q.least() || count > q.Max {
		return nil, fmt.Errorf("%d options chosen; %d to %d are allowed, or none for a blank vote", count, q.least(), q.Max)
	}
	return plain, nil
}

// encryptAnswer encrypts an answer and proves it well formed (§4.11.1). The statement binds the
// proofs to the election and the credential, so that nobody can replay the answer.
func (e *Election) encryptAnswer(q *Question, plain []int, statement string, random scalars) (answer, []Scalar, error) {
	a := answer{choices: make([]ciphertext, len(plain)), individual: make([][2]Proof, len(plain))}
	r, encoded := make([]*scalar, len(plain)), make([]Scalar, len(plain))
	sum, chosen := new(scalar), int64(0)
	var err error
	for i, m := range plain {
		if r[i], err = random.next(); err != nil {
			return a, nil, err
		}
		encoded[i] = encodeScalar(r[i])
		a.choices[i] = e.encrypt(m, r[i])
		if i > 0 {
			sum.Add(sum, r[i])
			chosen += int64(m)
		}
	}
	for i, m := range plain {
		p, err := e.proveOne(choicePrefix(statement, a.choices[i]), []claim{{r[i], int64(m)}, {r[i], int64(m) - 1}}, random)
		if err != nil {
			return a, nil, err
		}
		a.individual[i] = [2]Proof(p)
	}
	blank := int64(plain[0])
	overall := []claim{{r[0], blank - 1}}
	for m := q.least(); m <= q.Max; m++ {
		overall = append(overall, claim{sum, chosen - int64(m)})
	}
	whole := wholeStatement(statement, a.choices)
	if a.overall, err = e.proveOne(overallPrefix+whole, overall, random); err != nil {
		return a, nil, err
	}
	p, err := e.proveOne(blankPrefix+whole, []claim{{r[0], blank}, {sum, chosen}}, random)
	if err != nil {
		return a, nil, err
	}
	a.blank = [2]Proof(p)
	return a, encoded, nil
}

// Challenge prefixes for the overall and blank proofs (§4.13).
const (
	overallPrefix = "bproof1|"
	blankPrefix   = "bproof0|"
)

// choicePrefix returns the challenge prefix for an individual proof (§4.12).
func choicePrefix(statement string, c ciphertext) string {
	return "prove|" + statement + "|" + c.alpha.text() + "," + c.beta.text() + "|"
}

// wholeStatement extends statement with all ciphertexts of an answer.
func wholeStatement(statement string, choices []ciphertext) string {
	b := append([]byte(statement), '|')
	for i, c := range choices {
		b = c.alpha.appendText(comma(b, i))
		b = c.beta.appendText(append(b, ','))
	}
	return string(append(b, '|'))
}

// encrypt returns the exponential ElGamal encryption of m, which must be 0 or 1.
func (e *Election) encrypt(m int, random *scalar) ciphertext {
	beta := new(point).ScalarMult(random, e.key)
	beta.Add(beta, new(point).Select(generator(), edwards25519.NewIdentityPoint(), m))
	return ciphertext{encodePoint(new(point).ScalarBaseMult(random)), encodePoint(beta)}
}
