package sealed

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"filippo.io/edwards25519"

	"pyvnode/ledger"
)

// Sum is the homomorphic tally of votes, the encrypted_tally of §4.18. Decrypting it reveals how
// often each option was chosen, but no individual vote.
type Sum struct {
	Votes  int
	Weight int64 // total weight of the votes

	election *Election
	choices  [][]encryptedSum
}

type encryptedSum struct{ alpha, beta *point }

// NewSum returns an empty sum.
func (e *Election) NewSum() *Sum {
	s := &Sum{election: e, choices: make([][]encryptedSum, len(e.Questions))}
	for i := range e.Questions {
		s.choices[i] = make([]encryptedSum, e.Questions[i].choices())
		for n := range s.choices[i] {
			s.choices[i][n] = encryptedSum{edwards25519.NewIdentityPoint(), edwards25519.NewIdentityPoint()}
		}
	}
	return s
}

// Add adds a vote with the given weight. The vote must have passed [Election.CheckVote].
func (s *Sum) Add(sealed []byte, weight int64) error {
	v, err := s.election.parse(sealed)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	if weight < 1 || weight > MaxWeight-s.Weight {
		return fmt.Errorf("cannot add a weight of %d to %d; the total must be 1 to %d", weight, s.Weight, int64(MaxWeight))
	}
	var points []*point // decode all first, so that an error leaves s unchanged
	for i := range v.answers {
		for _, c := range v.answers[i].choices {
			for _, encoded := range []Point{c.alpha, c.beta} {
				p, err := encoded.onCurve()
				if err != nil {
					return err
				}
				points = append(points, p)
			}
		}
	}
	for i := range s.choices {
		for n := range s.choices[i] {
			sum := &s.choices[i][n]
			sum.alpha.Add(sum.alpha, times(weight, points[0]))
			sum.beta.Add(sum.beta, times(weight, points[1]))
			points = points[2:]
		}
	}
	s.Votes++
	s.Weight += weight
	return nil
}

// Merge adds another sum of the same election, so that partial sums can be computed in parallel.
func (s *Sum) Merge(o *Sum) error {
	if o.election != s.election {
		return errors.New("the sum belongs to another election")
	}
	if o.Weight > MaxWeight-s.Weight {
		return fmt.Errorf("the total weight of the votes exceeds %d", int64(MaxWeight))
	}
	for i := range s.choices {
		for n := range s.choices[i] {
			sum, other := &s.choices[i][n], &o.choices[i][n]
			sum.alpha.Add(sum.alpha, other.alpha)
			sum.beta.Add(sum.beta, other.beta)
		}
	}
	s.Votes += o.Votes
	s.Weight += o.Weight
	return nil
}

// Document returns the encrypted_tally of §4.18.
func (s *Sum) Document() []byte {
	b := []byte{'['}
	for i, choices := range s.choices {
		b = append(comma(b, i), '[')
		for n, c := range choices {
			b = ciphertext{encodePoint(c.alpha), encodePoint(c.beta)}.appendJSON(comma(b, n))
		}
		b = append(b, ']')
	}
	return append(b, ']')
}

// Hash returns the SHA-256 of the document, which trustees use to agree on the sum to decrypt.
func (s *Sum) Hash() ledger.Hash { return sha256.Sum256(s.Document()) }
