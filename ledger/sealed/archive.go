package sealed

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
)

// Archive holds all public data of a sealed ballot whose tally was decrypted, for independent
// verification. Belenios tools read it as UUID.bel (§4.4).
type Archive struct {
	Election *Election
	Key      *Key
	Weights  bool // votes are weighted; otherwise every weight is 1
	Voters   []Voter
	Sum      []byte  // the encrypted tally's document
	Shares   []Share // valid partial decryptions by a threshold of trustees
	Totals   Totals
}

// Voter is a voter in an archive. Card is the credential whose vote counts or, if there is none,
// the newest.
type Voter struct {
	Card   Point
	Weight int64
	Vote   []byte // the sealed vote; nil if the voter did not vote
}

// compareCards orders credentials by their Belenios text form.
func compareCards(a, b Point) int {
	slices.Reverse(a[:])
	slices.Reverse(b[:])
	return bytes.Compare(a[:], b[:])
}

// votesPerTask is the number of votes verified per task.
const votesPerTask = 16

// Verify verifies the whole archive, from the key to the totals. Verifying the votes takes nearly
// all the time, so the caller supplies inTurn to run those tasks: one after the other, or in
// parallel and in any order.
//
// An archive has no share proofs, so Verify does not show that the totals are the true ones.
func (a *Archive) Verify(inTurn func(n int, do func(i int) error) error) error {
	e := a.Election
	if a.Key.Public() != e.Key {
		return errors.New("the election's key is not the one that the trustees made")
	}
	if len(a.Shares) != a.Key.Threshold() {
		return fmt.Errorf("the archive has %d shares, want %d", len(a.Shares), a.Key.Threshold())
	}
	var votes []*Voter
	for i := range a.Voters {
		if a.Voters[i].Vote != nil {
			votes = append(votes, &a.Voters[i])
		}
	}
	sums := make([]*Sum, (len(votes)+votesPerTask-1)/votesPerTask)
	err := inTurn(len(sums), func(i int) error {
		sums[i] = e.NewSum()
		for _, v := range votes[i*votesPerTask : min((i+1)*votesPerTask, len(votes))] {
			if err := e.CheckVote(v.Card, v.Vote); err != nil {
				return fmt.Errorf("the vote of %s: %w", v.Card, err)
			}
			if err := sums[i].Add(v.Vote, v.Weight); err != nil {
				return fmt.Errorf("the vote of %s: %w", v.Card, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	sum := e.NewSum()
	for _, s := range sums {
		if err := sum.Merge(s); err != nil {
			return err
		}
	}
	if !bytes.Equal(sum.Document(), a.Sum) {
		return errors.New("the encrypted sum is not that of the votes")
	}
	totals, err := sum.Totals(a.Key, a.Shares)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(totals, a.Totals, slices.Equal) {
		return errors.New("the totals do not match the decrypted sum")
	}
	return nil
}
