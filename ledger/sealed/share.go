package sealed

import (
	"errors"
	"fmt"
	"io"

	"filippo.io/edwards25519"
)

// Share is one trustee's partial decryption of a sum (§4.20): each ciphertext's alpha times the
// trustee's key share, followed by a Chaum-Pedersen proof for each. Points and scalars take 32
// bytes. Only the share proof shows that the factors are right; see [Sum.CheckProvedShare].
type Share struct {
	Trustee int
	Share   []byte
	Proof   []byte // the share proof; releases up to 0.2.0 write none
}

// Share returns the trustee's partial decryption of a sum. offers and deals must be those of all
// trustees. The caller must ensure that a trustee only ever decrypts one sum per ballot, because
// two sums that differ by one vote would reveal that vote.
func (t *Trustee) Share(offers []Offer, deals []Deal, sum *Sum, random io.Reader) (*Share, error) {
	secret, _, err := t.secret(offers, deals)
	if err != nil {
		return nil, err
	}
	if secret == nil {
		return nil, errors.New("the key was never made: a dealer sent this trustee a wrong secret")
	}

	st := sum.statement(t.number, secret)
	r, err := t.random(random, st.prefix())
	if err != nil {
		return nil, err
	}
	return st.share(secret, r)
}

// share encodes the factors with all their proofs. Each proof takes its own nonce from random.
func (st *shareStatement) share(secret *scalar, random scalars) (*Share, error) {
	prefix := st.sum.election.sharePrefix(encodePoint(st.key))
	var factors, proofs []byte
	for i, alpha := range st.sum.alphas() {
		p, err := proveKnowledge(prefix, secret, random, generator(), alpha)
		if err != nil {
			return nil, err
		}
		factors = append(factors, st.factors[i].Bytes()...)
		proofs = p.appendBytes(proofs)
	}

	proof, err := st.prove(secret, random)
	if err != nil {
		return nil, err
	}
	return &Share{Trustee: st.trustee, Share: append(factors, proofs...), Proof: proof}, nil
}

// sharePrefix returns the challenge prefix for the proofs in a share.
func (e *Election) sharePrefix(key Point) string {
	return "decrypt|" + e.fingerprint() + "|" + key.text() + "|"
}

// factors holds the decryption factors of a verified share, one per ciphertext of the sum.
type factors []*point

// split decodes a share into its factors and proofs.
func (s *Share) split(size int) ([]Point, []Proof, error) {
	if want := size * (32 + proofSize); len(s.Share) != want {
		return nil, nil, fmt.Errorf("a share of this sum has %d bytes, not %d", want, len(s.Share))
	}
	points, proofs := make([]Point, size), make([]Proof, size)
	rest := s.Share
	for i := range points {
		rest = rest[copy(points[i][:], rest):]
	}
	for i := range proofs {
		rest = rest[copy(proofs[i].Challenge[:], rest):]
		rest = rest[copy(proofs[i].Response[:], rest):]
	}
	return points, proofs, nil
}

// CheckShare verifies the parts of a partial decryption that an archive holds. A share with wrong
// factors can pass; see [Sum.CheckProvedShare].
func (s *Sum) CheckShare(key *Key, share *Share) error {
	_, err := s.checkShare(key, share)
	return err
}

func (s *Sum) checkShare(key *Key, share *Share) (factors, error) {
	if share.Trustee < 1 || share.Trustee > key.Trustees() {
		return nil, fmt.Errorf("a share of trustee %d of %d", share.Trustee, key.Trustees())
	}
	points, proofs, err := share.split(s.election.choices())
	if err != nil {
		return nil, err
	}
	part := key.parts[share.Trustee-1]
	prefix := s.election.sharePrefix(encodePoint(part))
	all := make(factors, 0, len(points))
	for i, choices := range s.choices {
		for n, c := range choices {
			at := len(all)
			factor, err := factorOf(c.alpha, points[at])
			if err == nil {
				err = proofs[at].checkKnowledge(prefix, product{generator(), part}, product{c.alpha, factor})
			}
			if err != nil {
				return nil, fmt.Errorf("trustee %d's share of question %d, choice %d: %w", share.Trustee, i+1, n, err)
			}
			all = append(all, factor)
		}
	}
	return all, nil
}

// factorOf decodes a decryption factor. If there are no votes, or all voters colluded in choosing
// their randomness, alpha is the identity and so is the factor.
func factorOf(alpha *point, p Point) (*point, error) {
	if p == neutral && alpha.Equal(edwards25519.NewIdentityPoint()) == 1 {
		return alpha, nil
	}
	return p.member()
}

// shareDocument returns a share as partial_decryption of §4.20.
func (e *Election) shareDocument(s *Share) ([]byte, error) {
	points, proofs, err := s.split(e.choices())
	if err != nil {
		return nil, err
	}
	b := []byte(`{"decryption_factors":[`)
	for i := range e.Questions {
		b = append(comma(b, i), '[')
		for n := range e.Questions[i].choices() {
			b = append(points[0].appendText(append(comma(b, n), '"')), '"')
			points = points[1:]
		}
		b = append(b, ']')
	}
	b = append(b, `],"decryption_proofs":[`...)
	for i := range e.Questions {
		n := e.Questions[i].choices()
		b = appendProofs(comma(b, i), proofs[:n])
		proofs = proofs[n:]
	}
	return append(b, "]}"...), nil
}
