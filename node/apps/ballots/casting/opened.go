package casting

import (
	"errors"
	"fmt"

	"pyvnode/ledger/election"
	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
)

// MaxOpened is the maximum size of an opened vote in bytes.
const MaxOpened = 9 << 20

// OpenedVote is an encrypted vote with its opening, as a device reveals it in a cast-or-audit
// (Benaloh) challenge. It is never cast. See docs/design/formats.md.
type OpenedVote struct {
	Election string           `json:"election"` // the document that it was encrypted to
	Card     election.CardKey `json:"card"`
	Sealed   []byte           `json:"sealed"`
	Opening  *sealed.Opening  `json:"opening"`
}

// ReadOpened parses an opened vote and the election document that it was encrypted to. The caller
// must compare the document's hash with the ballot's.
func ReadOpened(raw []byte) (*OpenedVote, *sealed.Election, error) {
	o := new(OpenedVote)
	if err := jsonlimit.Unmarshal(raw, o); err != nil {
		return nil, nil, errors.New(record.ExplainJSON(raw, err))
	}
	if o.Opening == nil {
		return nil, nil, errors.New("it has no opening")
	}
	e, err := sealed.ParseElection([]byte(o.Election))
	return o, e, err
}

// Check verifies that the vote is valid and encrypts the choices in its opening, and returns its
// tracker. The voter compares that with the tracker that the device showed before the challenge.
func (o *OpenedVote) Check(e *sealed.Election) (tracker string, err error) {
	if tracker, err = e.Tracker(sealed.Point(o.Card), o.Sealed); err != nil {
		return "", fmt.Errorf("it is not a vote in this ballot: %w", err)
	}
	return tracker, e.CheckOpening(sealed.Point(o.Card), o.Sealed, o.Opening)
}

// Chosen returns the labels chosen in each question; a blank vote has none. [OpenedVote.Check] must
// have succeeded.
func (o *OpenedVote) Chosen(e *sealed.Election) [][]string {
	all := make([][]string, len(e.Questions))
	for i := range e.Questions {
		for n, label := range e.Questions[i].Options {
			if o.Opening.Plain[i][n+1] == 1 {
				all[i] = append(all[i], label)
			}
		}
	}
	return all
}
