package election

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func question(seats int, h *Threshold, ids ...string) *Question {
	q := &Question{ID: "q", Max: 1, Seats: seats, Threshold: h}
	for _, id := range ids {
		q.Options = append(q.Options, Option{ID: id})
	}
	return q
}

// outcome is what rules 1 and 2 say.
func outcome(q *Question, t *Totals, doubtful Amount, weights bool) *Outcome {
	b := t.measured(weights)
	o := q.outcome(b)
	o.Depends = q.mayDepend(o, b, doubtful.Number)
	return o
}

// TestOutcome has cases that officers argue about.
func TestOutcome(t *testing.T) {
	t.Parallel()
	half := func(of ThresholdOf) *Threshold { return &Threshold{Of: of, More: [2]int64{1, 2}} }
	for _, c := range []struct {
		name            string
		q               *Question
		votes           []int64
		blank, notVoted int64
		doubtful        int64
		elected, tied   string
		passed          string
		margin          int64 // -1: nobody is out
		depends         bool
	}{
		{"one wins", question(1, nil, "a", "b"), []int64{3, 2}, 0, 0, 0, "[a]", "[]", "[]", 1, false},
		{"a tie is never broken", question(1, nil, "a", "b"), []int64{2, 2}, 0, 0, 0, "[]", "[a b]", "[]", 0, false},
		{"a tie for the second seat", question(2, nil, "a", "b", "c"), []int64{2, 5, 2}, 0, 0, 0, "[b]", "[a c]", "[]", 0, false},
		{"a tie among those who are in", question(2, nil, "a", "b", "c"), []int64{5, 5, 2}, 0, 0, 0, "[a b]", "[]", "[]", 3, false},
		{"nobody voted", question(1, nil, "a", "b"), []int64{0, 0}, 1, 1, 0, "[]", "[a b]", "[]", 0, false},
		{"a seat for everybody", question(2, nil, "a", "b"), []int64{1, 0}, 0, 0, 5, "[a b]", "[]", "[]", -1, false},
		{"one doubtful voter can turn a margin of two", question(1, nil, "a", "b"), []int64{4, 2}, 0, 0, 1, "[a]", "[]", "[]", 2, true},
		{"but not of three", question(1, nil, "a", "b"), []int64{5, 2}, 0, 0, 1, "[a]", "[]", "[]", 3, false},
		{"exactly half is not more than half", question(1, half(OfValid), "yes", "no"), []int64{2, 2}, 1, 1, 0, "[]", "[yes no]", "[]", 0, false},
		{"more than half of the valid", question(1, half(OfValid), "yes", "no"), []int64{3, 2}, 1, 1, 0, "[yes]", "[]", "[yes]", 1, false},
		{"but not of the cast", question(1, half(OfCast), "yes", "no"), []int64{3, 2}, 1, 1, 0, "[]", "[]", "[]", 1, false},
		{"more than half of the registered", question(1, half(OfRegistered), "yes", "no"), []int64{5, 2}, 1, 1, 0, "[yes]", "[]", "[yes]", 3, false},
		{"a threshold that one doubtful voter turns", question(1, half(OfRegistered), "yes", "no"), []int64{5, 1}, 1, 2, 1, "[yes]", "[]", "[yes]", 4, true},
		{"two thirds", question(1, &Threshold{Of: OfValid, More: [2]int64{2, 3}}, "yes", "no"), []int64{2, 1}, 0, 0, 0, "[]", "[]", "[]", 1, false},
		{"a share of nothing", question(2, half(OfValid), "yes", "no"), []int64{0, 0}, 0, 3, 0, "[]", "[]", "[]", -1, false},
		{"and one doubtful voter would be all of it", question(2, half(OfValid), "yes", "no"), []int64{0, 0}, 0, 3, 1, "[]", "[]", "[]", -1, true},
	} {
		totals := &Totals{Blank: Amount{c.blank, 10 * c.blank}, NotVoted: Amount{c.notVoted, c.notVoted}}
		for _, n := range c.votes {
			totals.Options = append(totals.Options, Amount{n, 1})
			totals.Valid.Add(Amount{n, 1})
		}
		totals.Registered = Amount{totals.Valid.Number + c.blank + c.notVoted, 0}
		o := outcome(c.q, totals, Amount{c.doubtful, 1000}, false)
		margin := int64(-1)
		if o.Margin != nil {
			margin = *o.Margin
		}
		got := fmt.Sprint(o.Elected, o.Tied, o.Passed, margin, o.Depends)
		if want := fmt.Sprintf("%s %s %s %d %v", c.elected, c.tied, c.passed, c.margin, c.depends); got != want {
			t.Errorf("%s: %s, want %s", c.name, got, want)
		}
	}
}

// TestMotion has the majorities that statutes ask for, at their borders.
func TestMotion(t *testing.T) {
	t.Parallel()
	more, least := func(of ThresholdOf, n, d int64) *Threshold { return &Threshold{Of: of, More: [2]int64{n, d}} },
		func(of ThresholdOf, n, d int64) *Threshold { return &Threshold{Of: of, Least: [2]int64{n, d}} }
	for _, c := range []struct {
		name                                     string
		needs, turnout                           *Threshold
		yes, no, abstained, blank, notVoted, out int64
		want                                     string
	}{
		{"abstentions are left out", more(OfForAndAgainst, 1, 2), nil, 4, 3, 2, 0, 0, 0, "carried 0"},
		{"or are votes like others", more(OfValid, 1, 2), nil, 4, 3, 2, 0, 0, 0, "rejected 0"},
		{"a tie does not carry it", more(OfForAndAgainst, 1, 2), nil, 4, 4, 0, 0, 0, 0, "rejected 0"},
		{"unless half is enough", least(OfForAndAgainst, 1, 2), nil, 4, 4, 0, 0, 0, 0, "carried 0"},
		{"two thirds are reached", least(OfForAndAgainst, 2, 3), nil, 4, 2, 5, 0, 0, 0, "carried 0"},
		{"and not exceeded", more(OfForAndAgainst, 2, 3), nil, 4, 2, 5, 0, 0, 0, "rejected 0"},
		{"and just missed", least(OfForAndAgainst, 2, 3), nil, 199, 100, 0, 0, 0, 0, "rejected 0"},
		{"blank votes are cast", least(OfCast, 1, 2), nil, 4, 0, 2, 3, 0, 0, "rejected 0"},
		{"of all who are registered", least(OfRegistered, 1, 2), nil, 4, 0, 0, 0, 3, 1, "carried 0"},
		{"everybody abstained", least(OfForAndAgainst, 1, 2), nil, 0, 0, 9, 0, 0, 0, "rejected 0"},
		{"too few voted", more(OfForAndAgainst, 1, 2), least(OfRegistered, 1, 2), 4, 0, 0, 0, 5, 0, "rejected 1"},
		{"just enough, with blank votes", more(OfForAndAgainst, 1, 2), least(OfRegistered, 1, 2), 4, 0, 0, 1, 5, 0, "carried 0"},
		{"more than half have to", more(OfForAndAgainst, 1, 2), more(OfRegistered, 1, 2), 4, 0, 0, 1, 5, 0, "rejected 1"},
	} {
		q := question(1, c.needs, "yes", "no", "abstain")
		q.Motion, q.Turnout = true, c.turnout
		if err := q.validateStatutes(); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		totals := &Totals{Blank: Amount{c.blank, 0}, NotVoted: Amount{c.notVoted, 0}, Withdrawn: Amount{c.out, 0}}
		for _, n := range []int64{c.yes, c.no, c.abstained} {
			totals.Options = append(totals.Options, Amount{n, 0})
			totals.Valid.Add(Amount{n, 0})
		}
		totals.Registered = Amount{totals.Valid.Number + c.blank + c.notVoted + c.out, 0}
		o := q.outcome(totals.measured(false))
		if got := fmt.Sprint(o.Motion, " ", o.TurnoutMissed); got != c.want || len(o.Elected)+len(o.Tied) > 0 {
			t.Errorf("%s: %s, elected %v, tied %v; want %s", c.name, got, o.Elected, o.Tied, c.want)
		}
	}
}

// TestDepends: a replaced card can change one vote, and not both ways at once.
func TestDepends(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name      string
		votes     []int64 // of all
		did       []int64 // of the doubtful among them
		idle      int64   // doubtful ones who did not vote
		older, is bool
	}{
		{"eight shares did not vote, and are no sixteen", []int64{88, 73}, []int64{0, 0}, 8, true, false},
		{"they voted for the winner, and could have for the other", []int64{88, 73}, []int64{8, 0}, 0, true, true},
		{"they voted for the loser", []int64{88, 73}, []int64{0, 8}, 0, true, false},
		{"who did not vote could have made a tie", []int64{81, 73}, []int64{0, 0}, 8, true, true},
		{"but not out of nine", []int64{82, 73}, []int64{0, 0}, 8, true, false},
		{"nobody is doubtful", []int64{73, 73}, []int64{0, 0}, 0, false, false},
	} {
		totals, doubtful := new(Totals), new(Totals)
		for i := range c.votes {
			totals.Options, doubtful.Options = append(totals.Options, Amount{Weight: c.votes[i]}), append(doubtful.Options, Amount{Weight: c.did[i]})
			totals.Valid.Weight, doubtful.Valid.Weight = totals.Valid.Weight+c.votes[i], doubtful.Valid.Weight+c.did[i]
		}
		doubtful.NotVoted.Weight, doubtful.Registered.Weight = c.idle, c.idle+doubtful.Valid.Weight
		totals.NotVoted.Weight, totals.Registered.Weight = c.idle, totals.Valid.Weight+c.idle
		q := question(1, nil, "a", "b")
		all := totals.measured(true)
		o := q.outcome(all)
		if older, is := q.mayDepend(o, all, doubtful.Registered.Weight), dependsIn(q, o, all, doubtful.measured(true), false); older != c.older || is != c.is {
			t.Errorf("%s: %v, by older rules %v; want %v and %v", c.name, is, older, c.is, c.older)
		}
	}
}

// TestOutcomeDepends lets a few doubtful voters do whatever they can in a small ballot. The result says that it
// depends on them whenever they can change who is elected or tied, or what becomes of a motion; and since rules 3 only then. In
// a secret ballot it says so whenever that is possible by what is known.
func TestOutcomeDepends(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	share := func() *Threshold {
		d := 2 + r.Int64N(3)
		h, part := &Threshold{Of: []ThresholdOf{OfRegistered, OfCast, OfValid}[r.IntN(3)]}, [2]int64{1 + r.Int64N(d-1), d}
		if h.More = part; r.IntN(2) == 0 {
			h.More, h.Least = h.Least, part
		}
		return h
	}
	for range 3000 {
		q := question(1+r.IntN(2), nil, "a", "b", "c")
		if r.IntN(2) == 0 {
			q.Threshold = share()
		}
		if r.IntN(4) == 0 {
			q.Turnout = share()
			q.Turnout.Of = OfRegistered
		}
		if r.IntN(3) == 0 {
			q.Motion, q.Seats, q.Threshold = true, 1, share()
			if r.IntN(2) == 0 {
				q.Threshold.Of = OfForAndAgainst
			}
		}
		doubtful := 1 + r.IntN(2)
		states := make([]int, 0, 12) // 0–2 an option, 3 blank, 4 not voted, 5 not on the roll
		for range doubtful + r.IntN(10) {
			states = append(states, r.IntN(5))
		}
		count := func(states []int) *Totals {
			t := &Totals{Options: make([]Amount, 3)}
			one := Amount{1, 1}
			for _, s := range states {
				switch {
				case s < 3:
					t.Options[s].Add(one)
					t.Valid.Add(one)
				case s == 3:
					t.Blank.Add(one)
				case s == 4:
					t.NotVoted.Add(one)
				}
				if s < 5 {
					t.Registered.Add(one)
				}
			}
			return t
		}
		now, did := count(states).measured(false), count(states[:doubtful])
		before, turned := q.outcome(now), false
		var try func(i int)
		try = func(i int) {
			if i == doubtful {
				turned = turned || !q.outcome(count(states).measured(false)).same(before, q.Threshold)
				return
			}
			old := states[i]
			for s := range 6 {
				states[i] = s
				try(i + 1)
			}
			states[i] = old
		}
		try(0)
		if depends := dependsIn(q, before, now, did.measured(false), false); depends != turned {
			t.Fatalf("it depends on %d of %v: %v; they can turn %+v, threshold %+v, turnout %+v, motion %v, which says %+v: %v",
				doubtful, states, depends, now, q.Threshold, q.Turnout, q.Motion, before, turned)
		}
		if turned && !q.Motion && q.Turnout == nil && !q.mayDepend(before, now, int64(doubtful)) {
			t.Fatalf("by older rules it does not depend on %d of %v, who can turn %+v, threshold %+v, which says %+v", doubtful, states, now, q.Threshold, before)
		}
		did.Sealed = Amount{did.Valid.Number + did.Blank.Number, 0}
		did.Valid, did.Blank, did.Options = Amount{}, Amount{}, make([]Amount, 3)
		if turned && !dependsIn(q, before, now, did.measured(false), true) {
			t.Fatalf("in a secret ballot it does not depend on %d of %v, who can turn %+v, threshold %+v, which says %+v", doubtful, states, now, q.Threshold, before)
		}
	}
}

func TestGreater(t *testing.T) {
	t.Parallel()
	const big = 1 << 62
	for _, c := range []struct {
		a, b, c, d int64
		want       bool
	}{{1, 2, 2, 1, false}, {3, 1, 2, 1, true}, {-1, 5, 0, 0, false}, {big, big, big, big - 1, true}, {big, big, big, big, false}, {0, 1, 0, 1, false}} {
		if got := greater(c.a, c.b, c.c, c.d); got != c.want {
			t.Errorf("%d×%d > %d×%d: %v", c.a, c.b, c.c, c.d, got)
		}
	}
}

// TestTie: statutes have nothing to decide between options that fail the threshold.
func TestTie(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		h    *Threshold
		want string
	}{
		{nil, "[yes no]"},
		{&Threshold{Of: OfValid, More: [2]int64{1, 3}}, "[yes no]"},
		{&Threshold{Of: OfValid, More: [2]int64{1, 2}}, "[]"},
	} {
		totals := &Totals{Options: []Amount{{2, 2}, {2, 2}, {1, 1}}, Valid: Amount{5, 5}, Registered: Amount{5, 5}}
		r := QuestionResult{Threshold: c.h, Outcome: *outcome(question(1, c.h, "yes", "no", "later"), totals, Amount{}, false)}
		if got := fmt.Sprint(r.Tie()); got != c.want {
			t.Errorf("threshold %v: %s, want %s", c.h, got, c.want)
		}
	}
}

func dependsIn(q *Question, o *Outcome, all, doubtful *measuredTotals, sealed bool) bool {
	return depends(func(b *measuredTotals) bool { return !q.outcome(b).same(o, q.Threshold) }, all, doubtful, sealed)
}
