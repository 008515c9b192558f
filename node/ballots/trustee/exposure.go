package trustee

import (
	"maps"
	"slices"
	"time"
)

// LeastVotes is the smallest group of votes that a node decrypts without asking its officer.
const LeastVotes = 10

// LeastItemVotes replaces [LeastVotes] for the items of a meeting, to which the officer has consented
// as a whole. Weights and turnout do not matter there.
const LeastItemVotes = 3

// earlyBy is how long before the planned end a closing counts as early. It allows for clocks.
const earlyBy = time.Minute

// Exposure says how the totals of a secret ballot could reveal single votes. If there is any,
// trustees' nodes wait for their officers before they decrypt.
type Exposure struct {
	FewVotes    bool    // fewer than LeastVotes count
	RareWeights []int64 // see [RareWeights]
	// EarlyClose is set if voting ended early while at least half the roll had not voted. The
	// office may have cast most of the votes itself, with cards that it kept.
	EarlyClose bool
}

// Any reports whether the totals could reveal single votes.
func (e Exposure) Any() bool { return e.FewVotes || len(e.RareWeights) > 0 || e.EarlyClose }

// Turnout is what an [Exposure] depends on.
type Turnout struct {
	Item       bool      // the ballot is an item of a meeting
	Weighted   bool      // votes count by weight
	Weights    []int64   // of the votes that count, one for each
	Roll       int       // how many voters there are
	Closing    time.Time // zero without a closing
	PlannedEnd string    // in force at the closing, in RFC 3339; empty if there is none
}

// Exposure applies the rules for automatic decryption.
func (t Turnout) Exposure() Exposure {
	votes := len(t.Weights)
	if t.Item {
		return Exposure{FewVotes: votes < LeastItemVotes}
	}
	e := Exposure{FewVotes: votes < LeastVotes}
	if t.Weighted {
		e.RareWeights = RareWeights(t.Weights)
	}
	if end, err := time.Parse(time.RFC3339, t.PlannedEnd); err == nil && !t.Closing.IsZero() {
		e.EarlyClose = end.Sub(t.Closing) > earlyBy && 2*(t.Roll-votes) >= t.Roll
	}
	return e
}

// RareWeights returns the weights that occur fewer than [LeastVotes] times, in ascending order.
// Weights are public, so often only one set of choices fits the totals.
func RareWeights(weights []int64) []int64 {
	times := map[int64]int{}
	for _, w := range weights {
		times[w]++
	}
	maps.DeleteFunc(times, func(_ int64, n int) bool { return n >= LeastVotes })
	return slices.Sorted(maps.Keys(times))
}
