package ballots

import (
	"cmp"
	"context"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/base/problem"
)

// Stray counts the votes in one log that belong to no ballot for the same reason.
type Stray struct {
	Why     StrayReason   `json:"why"`
	Text    string        `json:"text"` // completes a phrase that starts with "votes"
	Log     ledger.Origin `json:"log"`
	Votes   int           `json:"votes"`
	Example uuid.UUID     `json:"example"` // header of the first one
}

// StrayReason says why a vote belongs to no ballot.
type StrayReason string

// Why votes belong to no ballot.
const (
	NamesNoBallot  StrayReason = "no-ballot"      // written by the original server's clients before ballots existed
	UnknownBallot  StrayReason = "unknown-ballot" // no official ballot with this ID or uuid is stored here
	NotForOriginal StrayReason = "not-for-originals"
	NotServed      StrayReason = "not-served"
)

var strayTexts = map[StrayReason]string{
	NamesNoBallot:  "without a ballot: the records name none, so they count nowhere",
	UnknownBallot:  "for a ballot that is not official, or not held here",
	NotForOriginal: "of the original server's programs, which the ballot does not allow",
	NotServed:      "of the original server's programs, written before this log's node served the ballot, or by a node that is not one of its desks",
}

// Strays implements [Elections].
func (o *OfficeReader) Strays(ctx context.Context, _ ListBallots, p problem.Progress) ([]Stray, error) {
	if err := o.countHeld(ctx, p); err != nil {
		return nil, err
	}
	ballots, err := o.tallies.Ballots(ctx)
	if err != nil {
		return nil, err
	}
	var counted []*election.Result
	for _, b := range ballots {
		if b.Standing != livetally.Official {
			continue
		}
		r, err := o.tallies.Result(ctx, b.ID, p.Counting)
		if err != nil {
			return nil, err
		}
		counted = append(counted, r)
	}
	type key struct {
		why StrayReason
		log ledger.Origin
	}
	found := map[key]*Stray{}
	err = o.eachRecord(ctx, p, func(h *heldRecord) error {
		why := strayReason(h, counted)
		if why == "" {
			return nil
		}
		k := key{why, h.entry.Header.Origin}
		if found[k] == nil {
			found[k] = &Stray{Why: why, Text: strayTexts[why], Log: k.log, Example: h.entry.Header.RecordUUID}
		}
		found[k].Votes++
		return nil
	}, election.KindVote)
	all := make([]Stray, 0, len(found))
	for _, s := range found {
		all = append(all, *s)
	}
	slices.SortFunc(all, func(a, b Stray) int {
		return cmp.Or(cmp.Compare(b.Votes, a.Votes), cmp.Compare(a.Why, b.Why), a.Log.Compare(b.Log))
	})
	return all, err
}

// strayReason returns why a vote record belongs to none of the ballots, or "" if it belongs to one.
func strayReason(h *heldRecord, counted []*election.Result) StrayReason {
	why := UnknownBallot
	if !h.event.NamesBallot && h.event.BUUID == "" {
		why = NamesNoBallot
	}
	for _, r := range counted {
		if _, _, judged := r.Verdicts.Find(h.entry.Hash); judged {
			return ""
		}
		if h.event.IsOriginal() && h.event.BUUID == r.Definition.UUID {
			why = NotServed
			if !r.Definition.Original {
				why = NotForOriginal
			}
		}
	}
	return why
}
