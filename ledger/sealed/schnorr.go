package sealed

import (
	"errors"

	"filippo.io/edwards25519"
)

// Proof is a non-interactive zero-knowledge proof of knowledge of a discrete logarithm (C. P.
// Schnorr). Belenios uses it for signatures, keys and partial decryptions, and combines several to
// prove that a vote is well formed.
type Proof struct {
	Challenge Scalar `json:"challenge"`
	Response  Scalar `json:"response"`
}

// proofSize is the encoded size of a proof in a sealed vote or a share.
const proofSize = 64

func (p Proof) appendBytes(dst []byte) []byte {
	return append(append(dst, p.Challenge[:]...), p.Response[:]...)
}

// values decodes the challenge and response.
func (p Proof) values() (challenge, response *scalar, err error) {
	challenge, err = p.Challenge.value()
	if err == nil {
		response, err = p.Response.value()
	}
	return challenge, response, err
}

// challengeOf computes the Fiat-Shamir challenge: the hash of a prefix, which identifies the
// statement, and the commitments.
func challengeOf(prefix string, commitments []Point) *scalar {
	hashed := make([]byte, 0, len(prefix)+len(commitments)*65)
	hashed = append(hashed, prefix...)
	for i, c := range commitments {
		if i > 0 {
			hashed = append(hashed, ',')
		}
		hashed = c.appendText(hashed)
	}
	return hashScalar(hashed)
}

// proveKnowledge proves knowledge of secret, the discrete logarithm of secret·b for every base b.
// With two bases it is a Chaum-Pedersen proof.
func proveKnowledge(prefix string, secret *scalar, random scalars, bases ...*point) (Proof, error) {
	w, err := random.next()
	if err != nil {
		return Proof{}, err
	}
	commitments := make([]Point, len(bases))
	for i, b := range bases {
		commitments[i] = encodePoint(new(point).ScalarMult(w, b))
	}
	challenge := challengeOf(prefix, commitments)
	response := new(scalar).Subtract(w, new(scalar).Multiply(secret, challenge))
	return Proof{encodeScalar(challenge), encodeScalar(response)}, nil
}

// product is a base and its claimed multiple by a secret scalar.
type product struct{ base, is *point }

var errProof = errors.New("a proof does not hold")

// checkKnowledge verifies that all products have the same discrete logarithm, and that the prover
// knows it.
func (p Proof) checkKnowledge(prefix string, products ...product) error {
	challenge, response, err := p.values()
	if err != nil {
		return err
	}
	commitments := make([]Point, len(products))
	for i, of := range products {
		commitments[i] = encodePoint(new(point).VarTimeMultiScalarMult([]*scalar{response, challenge}, []*point{of.base, of.is}))
	}
	if challengeOf(prefix, commitments).Equal(challenge) != 1 {
		return errProof
	}
	return nil
}

// generator returns G.
func generator() *point { return edwards25519.NewGeneratorPoint() }

// SignedMessage is a message with its author's signature (§4.6.1).
type SignedMessage struct {
	Message   string `json:"message"`
	Signature Proof  `json:"signature"`
}

func signaturePrefix(message string) string { return "sigmsg|" + message + "|" }

func sign(message string, key *scalar, random scalars) (SignedMessage, error) {
	signature, err := proveKnowledge(signaturePrefix(message), key, random, generator())
	return SignedMessage{message, signature}, err
}

func (m *SignedMessage) check(key *point) error {
	return m.Signature.checkKnowledge(signaturePrefix(m.Message), product{generator(), key})
}
