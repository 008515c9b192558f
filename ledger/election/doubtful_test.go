package election

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger/election/ranked"
)

func (s *settler) doubtfulOptions(all, doubtful *measuredTotals, sealed bool) []string {
	o := s.plainOutcome(all)
	s.tryDoubtful(o, all, doubtful, sealed)
	return o.Doubtful
}

// TestDoubtfulOptions lets the doubtful voters of small elections cast every possible vote. An open
// ballot flags exactly the options whose outcome changes, and a secret ballot at least those.
func TestDoubtfulOptions(t *testing.T) {
	t.Parallel()
	const options, absent = 4, -1
	// A vote is a bit set of options.
	count := func(votes []int) *measuredTotals {
		b := &measuredTotals{registered: int64(len(votes)), options: make([]int64, options)}
		for _, vote := range votes {
			if vote == absent {
				continue
			}
			if b.cast++; vote != 0 {
				b.valid++
			}
			for i := range b.options {
				b.options[i] += int64(vote >> i & 1)
			}
		}
		return b
	}
	r := rand.New(rand.NewPCG(3, 4))
	for range 2000 {
		q := question(1+r.IntN(3), nil, "a", "b", "c", "d")
		possible := []int{absent, 0, 1, 2, 4, 8}
		if q.Max = 1 + r.IntN(2); q.Max == 2 {
			possible = append(possible, 3, 5, 6, 9, 10, 12)
		}
		if r.IntN(2) == 0 {
			q.Threshold = &Threshold{Of: []ThresholdOf{OfRegistered, OfCast, OfValid}[r.IntN(3)], More: [2]int64{1, 2 + r.Int64N(4)}}
		}
		if r.IntN(4) == 0 {
			q.Turnout = &Threshold{Of: OfRegistered, Least: [2]int64{3, 4}}
		}
		doubtful := 1 + r.IntN(2)
		votes := make([]int, doubtful+r.IntN(16))
		for i := range votes {
			votes[i] = possible[r.IntN(len(possible))]
		}
		all, theirs := count(votes), count(votes[:doubtful])
		s := &settler{Question: q, needsVote: r.IntN(2) == 0}
		actual := s.plainOutcome(all)
		var want []string
		var try func(voter int)
		try = func(voter int) {
			if voter < doubtful {
				for _, votes[voter] = range possible {
					try(voter + 1)
				}
				return
			}
			o := s.plainOutcome(count(votes))
			for _, id := range q.ids() {
				if o.seat(id) != actual.seat(id) {
					want = append(want, id)
				}
			}
		}
		try(0)
		slices.Sort(want)
		want = slices.Compact(want)
		if got := s.doubtfulOptions(all, theirs, false); !slices.Equal(got, want) {
			t.Fatalf("%+v, threshold %+v, votes %+v, doubtful %+v: got %v, want %v", q, q.Threshold, all, theirs, got, want)
		}
		got := s.doubtfulOptions(all, &measuredTotals{registered: theirs.registered, cast: theirs.cast}, true)
		if slices.ContainsFunc(want, func(id string) bool { return !slices.Contains(got, id) }) {
			t.Fatalf("secret %+v, threshold %+v, votes %+v, doubtful %+v: got %v, want at least %v", q, q.Threshold, all, theirs, got, want)
		}
	}
}

// TestClearOutcomesAreNotDoubtful covers secret and ranked ballots, for which the list is an estimate.
func TestClearOutcomesAreNotDoubtful(t *testing.T) {
	t.Parallel()
	q := question(2, nil, "a", "b", "c", "d")
	all := &measuredTotals{registered: 21, cast: 20, valid: 20, options: []int64{10, 5, 5, 0}}
	late := &measuredTotals{registered: 1, options: make([]int64, 4)}
	s := &settler{Question: q}
	if got := s.doubtfulOptions(all, late, true); !slices.Equal(got, []string{"b", "c"}) {
		t.Errorf("secret ballot: got %v", got)
	}
	q.Rule = ranked.ScottishSTV
	votes := []ranked.Ballot{{Ranking: []uint8{0}, Weight: 10}, {Ranking: []uint8{1}, Weight: 5}, {Ranking: []uint8{2}, Weight: 5}}
	o, err := s.rankedOutcome(votes, all.cast, all)
	if err == nil {
		err = s.tryDoubtfulRanked(o, votes, all, late)
	}
	if err != nil || !slices.Equal(o.Doubtful, []string{"b", "c"}) {
		t.Errorf("ranked ballot: got %+v, %v", o, err)
	}
}

func TestNeeded(t *testing.T) {
	t.Parallel()
	for _, h := range []*Threshold{
		{Of: OfValid, More: [2]int64{1, 2}}, {Of: OfValid, Least: [2]int64{2, 3}}, {Of: OfValid, More: [2]int64{MaxShare - 1, MaxShare}},
	} {
		for _, base := range []int64{0, 1, 2, 9, 76, 2000, 1e12} {
			b, n := &measuredTotals{valid: base}, h.Needed(base)
			if (base > 0 && !h.passed(n, b)) || n < 1 || h.passed(n-1, b) {
				t.Errorf("%+v of %d: got %d", h, base, n)
			}
		}
	}
}
