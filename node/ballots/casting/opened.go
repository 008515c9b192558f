package casting

import (
	"encoding/json"
	"errors"
	"fmt"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
)

// MaxOpened is how many bytes an opened vote has at most.
const MaxOpened = 9 << 20

// OpenedVote is a secret vote as a device shows it to a voter who wants to know whether the device encrypts what it
// says. It is never sent. See docs/formats.md.
type OpenedVote struct {
	Election string           `json:"election"` // the document that it was encrypted to
	Card     election.CardKey `json:"card"`
	Sealed   []byte           `json:"sealed"`
	Opening  *sealed.Opening  `json:"opening"`
}

// ReadOpened reads an opened vote, with what it was encrypted to. Whether that is the key of a ballot's trustees, its
// hash tells.
func ReadOpened(raw []byte) (*OpenedVote, *sealed.Election, error) {
	o := new(OpenedVote)
	if err := json.Unmarshal(raw, o); err != nil {
		return nil, nil, errors.New(record.ExplainJSON(raw, err))
	}
	if o.Opening == nil {
		return nil, nil, errors.New("it has no opening")
	}
	e, err := sealed.ParseElection([]byte(o.Election))
	return o, e, err
}

// Check says whether the vote is valid and has the choices that its opening shows, and returns its tracker. The voter
// compares that with what the device showed before it knew that it was checked.
func (o *OpenedVote) Check(e *sealed.Election) (tracker string, err error) {
	if tracker, err = e.Tracker(sealed.Point(o.Card), o.Sealed); err != nil {
		return "", fmt.Errorf("it is not a vote in this ballot: %w", err)
	}
	return tracker, e.CheckOpening(sealed.Point(o.Card), o.Sealed, o.Opening)
}

// Chosen returns the labels of the options that the opening shows as chosen, for each question. None are a blank vote.
// It has to be of a vote that was checked.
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
