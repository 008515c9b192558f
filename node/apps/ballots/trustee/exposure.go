package trustee

import (
	"maps"
	"slices"
	"time"

	"pyvnode/ledger/election"
)

// LeastVotes is the smallest group of people whose votes a node decrypts without asking its
// officer. A proxy holder is one person, however many votes they cast.
const LeastVotes = 10

// LeastItemVotes replaces [LeastVotes] for the items of a meeting, to which the officer has consented
// as a whole.
const LeastItemVotes = 3

// earlyBy is how long before the planned end a closing counts as early. It allows for clocks.
const earlyBy = time.Minute

// Exposure says how the totals of a secret ballot could reveal single votes. If there is any,
// trustees' nodes wait for their officers before they decrypt.
type Exposure struct {
	FewVotes    bool    // fewer than LeastVotes people cast the votes that count
	RareWeights []int64 // see [RareWeights]
	// EarlyClose is set if voting ended early while at least half the roll had not voted. The
	// office may have cast most of the votes itself, with cards that it kept.
	EarlyClose bool
	// Restored is set if a sole trustee's key comes from a backup or a copy. The lost node may have
	// published other totals, and the difference would reveal votes.
	Restored bool
}

// Any reports whether the totals could reveal single votes.
func (e Exposure) Any() bool {
	return e.FewVotes || len(e.RareWeights) > 0 || e.EarlyClose || e.Restored
}

// Vote holds the public facts of a secret vote.
type Vote struct {
	CastBy string // see [election.Definition.CastBy]
	Weight int64
}

// VotesOf returns the votes that count. The argument may be nil.
func VotesOf(s *election.SealedVotes) (votes []Vote) {
	if s == nil {
		return nil
	}
	for i, v := range s.Voters {
		if v.Vote != nil {
			votes = append(votes, Vote{CastBy: s.CastBy[i], Weight: v.Weight})
		}
	}
	return votes
}

// Turnout is what an [Exposure] depends on.
type Turnout struct {
	Item       bool      // the ballot is an item of a meeting
	Weighted   bool      // votes count by weight, and no chair has accepted that weights can reveal them
	Votes      []Vote    // those that count
	Roll       int       // how many voters there are
	Closing    time.Time // zero without a closing
	PlannedEnd string    // in force at the closing, in RFC 3339; empty if there is none
}

// Exposure applies the rules for automatic decryption.
func (t Turnout) Exposure() Exposure {
	if t.Item {
		e := Exposure{FewVotes: fewerPeople(t.Votes, LeastItemVotes)}
		weightsDiffer := slices.ContainsFunc(t.Votes, func(v Vote) bool { return v.Weight != t.Votes[0].Weight })
		if t.Weighted && weightsDiffer {
			e.RareWeights = RareWeights(t.Votes)
		}
		return e
	}
	e := Exposure{FewVotes: fewerPeople(t.Votes, LeastVotes)}
	if t.Weighted {
		e.RareWeights = RareWeights(t.Votes)
	}
	if end, err := time.Parse(time.RFC3339, t.PlannedEnd); err == nil && !t.Closing.IsZero() {
		e.EarlyClose = end.Sub(t.Closing) > earlyBy && 2*(t.Roll-len(t.Votes)) >= t.Roll
	}
	return e
}

// RareWeights returns the weights with which fewer than [LeastVotes] people vote, in ascending
// order. Weights are public, so often only one set of choices fits the totals.
func RareWeights(votes []Vote) []int64 {
	byWeight := map[int64][]Vote{}
	for _, v := range votes {
		byWeight[v.Weight] = append(byWeight[v.Weight], v)
	}
	maps.DeleteFunc(byWeight, func(_ int64, votes []Vote) bool { return !fewerPeople(votes, LeastVotes) })
	return slices.Sorted(maps.Keys(byWeight))
}

// fewerPeople reports whether fewer than n people cast the votes.
func fewerPeople(votes []Vote, n int) bool {
	people := map[string]bool{}
	for _, v := range votes {
		people[v.CastBy] = true
		if len(people) == n {
			return false
		}
	}
	return true
}
