package wording_test

import (
	"slices"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/recount/wording"
)

func TestDecidingRound(t *testing.T) {
	t.Parallel()
	round := func(action ranked.Action, elected int, votes ...string) election.RankedRound {
		return election.RankedRound{Action: action, Votes: votes, Elected: make([]string, elected)}
	}

	for name, c := range map[string]struct {
		rounds []election.RankedRound
		want   int
	}{
		"first choices decide": {[]election.RankedRound{round(ranked.First, 1, "3", "1")}, 0},
		"a rival is left": {[]election.RankedRound{
			round(ranked.First, 0, "4", "3", "2"),
			round(ranked.Exclusion, 1, "4", "5", "0"),
		}, 1},
		"the last rival is excluded": {[]election.RankedRound{
			round(ranked.First, 1, "6.00000", "4.00000", "3.00000", "1.00000"),
			round(ranked.Exclusion, 0, "6.00000", "5.00000", "3.00000", "0.00000"),
			round(ranked.Exclusion, 1, "6.00000", "5.00000", "0.00000", "0.00000"),
		}, 1},
		"a surplus decides": {[]election.RankedRound{
			round(ranked.First, 1, "10.00000", "0.00000", "0.00000"),
			round(ranked.Surplus, 1, "4.00000", "6.00000", "0.00000"),
		}, 1},
	} {
		if got := wording.DecidingRound(&election.RankedResult{Rounds: c.rounds}); got != c.want {
			t.Errorf("%s: got round %d, want %d", name, got, c.want)
		}
	}
}

func TestOutcomeMentionsALevelDecidingRound(t *testing.T) {
	t.Parallel()
	for _, tie := range [][]string{nil, {"pia", "quin"}} {
		q := wording.Question{
			Result: &election.QuestionResult{
				Seats:   1,
				Outcome: election.Outcome{Elected: []string{"pia"}},
				Ranked: &election.RankedResult{Rounds: []election.RankedRound{
					{Action: ranked.First, Votes: []string{"4", "3", "1"}},
					{Action: ranked.Exclusion, Votes: []string{"4", "4", "0"}},
					{Action: ranked.Exclusion, Votes: []string{"4", "0", "0"}, Tie: tie, Elected: []string{"pia"}},
				}},
			},
			Labels: func(ids []string) []string { return ids },
			Ranked: true,
			Closed: true,
		}

		mentions := slices.ContainsFunc(q.Outcome(), func(p wording.Phrase) bool { return p.Key == "deciding-level" })
		if mentions != (tie != nil) {
			t.Errorf("with the tie %v, the outcome is %v", tie, q.Outcome())
		}
	}
}
