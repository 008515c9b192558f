package election

import (
	"slices"
	"testing"
)

func TestResolveEvents(t *testing.T) {
	t.Parallel()
	const (
		unlimited = -1
		badVote   = 1 // the value of candidateEvent.eval that marks a cast with invalid proofs
	)
	cast := func(n uint64) candidateEvent { return candidateEvent{n: n, action: doesCast} }
	badCast := func(n uint64) candidateEvent { return candidateEvent{n: n, action: doesCast, eval: badVote} }
	uncast := func(n uint64) candidateEvent { return candidateEvent{n: n, action: doesUncast} }
	withdraw := func(n uint64) candidateEvent { return candidateEvent{n: n, action: doesWithdraw} }
	type events = []candidateEvent

	for _, c := range []struct {
		name     string
		events   events
		limit    int
		verdicts []fate
		want     resolution
		verified int // how many proofs are verified in a sealed ballot
	}{
		{"without events nothing counts", nil, unlimited, nil, resolution{last: -1}, 0},
		{"the highest number wins", events{cast(1), cast(5)}, unlimited,
			[]fate{superseded, counted}, resolution{last: 1, used: 2}, 2},
		{"an uncast takes a vote back", events{cast(1), uncast(2)}, unlimited,
			[]fate{superseded, isUncast}, resolution{last: 1, used: 2}, 1},
		{"an uncast without a vote is free", events{uncast(1), cast(2)}, 0,
			[]fate{unchanged, counted}, resolution{last: 1, used: 1}, 1},
		{"a second uncast is free", events{cast(1), uncast(2), uncast(3)}, unlimited,
			[]fate{superseded, isUncast, unchanged}, resolution{last: 1, used: 2}, 1},
		{"votes beyond the limit are refused unverified", events{cast(1), cast(2), cast(3)}, 1,
			[]fate{superseded, counted, overwriteLimit}, resolution{last: 1, used: 2}, 2},
		{"a limit of zero allows one vote", events{cast(1), uncast(2)}, 0,
			[]fate{counted, overwriteLimit}, resolution{last: 0, used: 1}, 1},
		{"two votes with one number annul the vote", events{cast(1), cast(2), cast(2)}, unlimited,
			[]fate{superseded, equivocation, equivocation}, resolution{last: -1, annulled: true, used: 2}, 1},
		{"an uncast can equivocate too", events{uncast(1), cast(1)}, unlimited,
			[]fate{equivocation, equivocation}, resolution{last: -1, annulled: true, used: 1}, 0},
		{"an uncast does not lift an annulment", events{cast(1), cast(1), uncast(2)}, unlimited,
			[]fate{equivocation, equivocation, unchanged}, resolution{last: -1, annulled: true, used: 1}, 0},
		{"a later vote lifts an annulment", events{cast(1), cast(1), cast(2)}, unlimited,
			[]fate{equivocation, equivocation, counted}, resolution{last: 2, used: 2}, 1},
		{"a bad proof uses a turn but keeps the vote", events{cast(1), badCast(2), cast(3)}, 1,
			[]fate{counted, badProof, overwriteLimit}, resolution{last: 0, used: 2}, 2},
		{"a withdrawal ends the registration", events{cast(1), withdraw(2), cast(3)}, unlimited,
			[]fate{superseded, withdrawn, refusedWithdrawn}, resolution{last: 1, withdrawn: true, used: 1}, 1},
		{"only the first withdrawal has an effect", events{withdraw(1), withdraw(2)}, unlimited,
			[]fate{withdrawn, unchanged}, resolution{last: 0, withdrawn: true}, 0},
		{"a vote with the withdrawal's number is superseded", events{withdraw(1), cast(1)}, unlimited,
			[]fate{withdrawn, superseded}, resolution{last: 0, withdrawn: true, used: 1}, 1},
		{"a withdrawal ignores the limit and an annulment", events{cast(1), cast(1), withdraw(2)}, 0,
			[]fate{equivocation, equivocation, withdrawn}, resolution{last: 2, withdrawn: true, used: 1}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			check := func(holds func(*candidateEvent) bool) {
				t.Helper()
				resolved := slices.Clone(c.events)
				got := resolveEvents(resolved, c.limit, holds)

				var verdicts []fate
				for _, e := range resolved {
					verdicts = append(verdicts, e.out)
				}
				if got != c.want || !slices.Equal(verdicts, c.verdicts) {
					t.Errorf("got %+v with verdicts %v, want %+v with %v", got, verdicts, c.want, c.verdicts)
				}
			}

			verified := 0
			check(func(e *candidateEvent) bool {
				verified++
				return e.eval != badVote
			})
			if verified != c.verified {
				t.Errorf("%d proofs were verified, want %d", verified, c.verified)
			}

			if !slices.Contains(c.verdicts, badProof) {
				check(nil) // An open ballot has the same outcome.
			}
		})
	}
}
