package sealed

import (
	"errors"
	"fmt"
)

// Opening holds the plaintexts and encryption randomness of a sealed vote, known only to the
// voter's device. The device reveals it only in a cast-or-audit (Benaloh) challenge, after which
// the vote must not be cast.
type Opening struct {
	Plain  [][]int    `json:"plain"`  // per question: the blank flag, then 1 for each chosen option and 0 for the others
	Random [][]Scalar `json:"random"` // the randomness of each ciphertext
}

// CheckOpening audits a device: it verifies that a sealed vote is valid and encrypts the choices in
// its opening. To confirm that it is the vote that the voter was shown, compare its
// [Election.Tracker].
func (e *Election) CheckOpening(card Point, sealed []byte, o *Opening) error {
	if err := e.CheckVote(card, sealed); err != nil {
		return err
	}
	v, err := e.parse(sealed)
	if err != nil {
		return err
	}
	if len(o.Plain) != len(v.answers) || len(o.Random) != len(v.answers) {
		return fmt.Errorf("the opening has %d answers, want %d", len(o.Plain), len(v.answers))
	}
	for i, a := range v.answers {
		if len(o.Plain[i]) != len(a.choices) || len(o.Random[i]) != len(a.choices) {
			return fmt.Errorf("question %d: the opening has %d choices, want %d", i+1, len(o.Plain[i]), len(a.choices))
		}
		for n, c := range a.choices {
			r, err := o.Random[i][n].value()
			if err != nil {
				return err
			}
			if m := o.Plain[i][n]; (m != 0 && m != 1) || e.encrypt(m, r) != c {
				return fmt.Errorf("question %d: %w", i+1, errOtherChoice)
			}
		}
	}
	return nil
}

var errOtherChoice = errors.New("the device encrypted a different choice than it shows")
