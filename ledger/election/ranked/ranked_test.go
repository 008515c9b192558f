package ranked

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
)

// ballots reads words such as 3:abc, where a is candidate 0.
func ballots(t *testing.T, text string) (all []Ballot) {
	t.Helper()
	for word := range strings.FieldsSeq(text) {
		weight, ranking, _ := strings.Cut(word, ":")
		b := Ballot{Weight: int64(number(t, weight))}
		for _, c := range ranking {
			b.Ranking = append(b.Ranking, uint8(c-'a'))
		}
		all = append(all, b)
	}
	return all
}

// names writes candidates as ballots reads them.
func names(candidates ...int) (text string) {
	for _, c := range candidates {
		text += string(rune('a' + c))
	}
	return text
}

// TestTies has the ways in which ties are decided, or not.
func TestTies(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name       string
		rule       Rule
		candidates int
		seats      int
		ballots    string
		lots       [][]int
		want       string // what happens after the first round; ? is an open tie
		elected    string
	}{
		{"nobody voted", InstantRunoff, 2, 1, "5:", nil, "?exclusion of ab", ""},
		{"nobody voted, and lots were drawn", InstantRunoff, 3, 1, "", [][]int{{2, 0, 1}}, "exclusion of c from abc by lot, exclusion of a from ab by lot", "b"},
		{"one candidate", InstantRunoff, 1, 1, "", nil, "", "a"},
		{"half is no majority", InstantRunoff, 3, 1, "2:a 1:b 1:ca", nil, "?exclusion of bc", ""},
		{"who was drawn is excluded", InstantRunoff, 3, 1, "2:a 1:b 1:ca", [][]int{{2, 1}}, "exclusion of c from bc by lot", "a"},
		{"a lot without one of the tied decides nothing", InstantRunoff, 3, 1, "2:a 1:b 1:ca", [][]int{{2}, {0, 1, 2}}, "exclusion of b from bc by lot", "a"},
		{"an earlier round decides", InstantRunoff, 4, 1, "5:a 4:b 3:c 1:dc", nil, "exclusion of d, exclusion of c from bc", "a"},
		{"it decides between some, and a lot between the others", InstantRunoff, 5, 1, "9:a 4:b 3:c 3:d 1:ec 1:ed", nil, "exclusion of e, ?exclusion of cd", ""},
		{"who has no votes needs no lot", InstantRunoff, 5, 1, "2:a 2:b 1:ca", nil, "exclusion of d, exclusion of e, exclusion of c", "a"},
		{"unless one of them gets a seat", ScottishSTV, 4, 2, "9:a", nil, "surplus of a, ?exclusion of bcd", "a"},
		{"equal surpluses", ScottishSTV, 4, 3, "6:ac 6:bd", nil, "?surplus of ab", "ab"},
		{"and a lot for them", ScottishSTV, 4, 3, "6:ac 6:bd", [][]int{{1, 0}}, "surplus of b from ab by lot, surplus of a, exclusion of c from cd", "abd"},
		{"more seats than candidates", ScottishSTV, 2, 5, "1:a 7:b", nil, "", "ba"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r, err := Count(&Election{c.rule, c.candidates, c.seats, ballots(t, c.ballots), c.lots})
			if err != nil {
				t.Fatal(err)
			}
			var told []string
			for _, round := range r.Rounds[1:] {
				text := fmt.Sprintf("%s of %s", round.Action, names(round.From))
				if tie := round.Tie; tie != nil {
					text += " from " + names(tie.Among...)
					if tie.Lot != nil {
						text += " by lot"
					}
				}
				told = append(told, text)
			}
			if r.Open != nil {
				told = append(told, fmt.Sprintf("?%s of %s", r.Open.Action, names(r.Open.Lot...)))
			}
			if got := strings.Join(told, ", "); got != c.want {
				t.Errorf("%s, and not %s", got, c.want)
			}
			if got := names(r.Elected...); got != c.elected {
				t.Errorf("%q are elected, and not %q", got, c.elected)
			}
		})
	}
}

// TestRefused has elections that cannot be counted.
func TestRefused(t *testing.T) {
	t.Parallel()
	for name, e := range map[string]Election{
		"no rule":              {Candidates: 2, Seats: 1},
		"no candidates":        {Rule: InstantRunoff, Seats: 1},
		"too many candidates":  {Rule: InstantRunoff, Candidates: MaxCandidates + 1, Seats: 1},
		"no seat":              {Rule: ScottishSTV, Candidates: 2},
		"two seats":            {Rule: InstantRunoff, Candidates: 2, Seats: 2},
		"an unknown candidate": {Rule: InstantRunoff, Candidates: 2, Seats: 1, Ballots: []Ballot{{[]uint8{2}, 1}}},
		"one ranked twice":     {Rule: InstantRunoff, Candidates: 2, Seats: 1, Ballots: []Ballot{{[]uint8{1, 1}, 1}}},
		"a negative weight":    {Rule: InstantRunoff, Candidates: 2, Seats: 1, Ballots: []Ballot{{[]uint8{1}, -1}}},
		"too much weight":      {Rule: ScottishSTV, Candidates: 2, Seats: 1, Ballots: []Ballot{{[]uint8{1}, math.MaxInt64 / places}, {nil, 1}}},
		"a lot of strangers":   {Rule: InstantRunoff, Candidates: 2, Seats: 1, Lots: [][]int{{-1}}},
		"one drawn twice":      {Rule: InstantRunoff, Candidates: 2, Seats: 1, Lots: [][]int{{1, 1}}},
	} {
		if r, err := Count(&e); err == nil {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

// TestHeaviest: the greatest weight, and the most candidates, can be counted.
func TestHeaviest(t *testing.T) {
	t.Parallel()
	e := &Election{Rule: ScottishSTV, Candidates: MaxCandidates, Seats: 3}
	b := Ballot{Weight: math.MaxInt64 / places}
	for c := range MaxCandidates {
		b.Ranking = append(b.Ranking, uint8(c))
	}
	e.Ballots = []Ballot{b}
	r, err := Count(e)
	if err != nil || r.Open != nil || names(r.Elected...) != "abc" {
		t.Error(r, err)
	}
}

// BenchmarkCount counts a million different rankings of ten candidates.
func BenchmarkCount(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 2))
	e := &Election{Candidates: 10, Ballots: make([]Ballot, 1_000_000)}
	for i := range e.Ballots {
		ranking := []uint8{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}
		r.Shuffle(len(ranking), func(i, j int) { ranking[i], ranking[j] = ranking[j], ranking[i] })
		e.Ballots[i] = Ballot{ranking, 1}
	}
	for _, e.Rule = range []Rule{InstantRunoff, ScottishSTV} {
		e.Seats = 1
		if e.Rule == ScottishSTV {
			e.Seats = 4
		}
		b.Run(string(e.Rule), func(b *testing.B) {
			for b.Loop() {
				if _, err := Count(e); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
