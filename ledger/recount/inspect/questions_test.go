package inspect

import (
	"slices"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
)

func TestFiguresShowTheDecidingRound(t *testing.T) {
	t.Parallel()
	asked := &election.Question{Options: []election.Option{{Label: "Alder"}, {Label: "Beech"}, {Label: "Cedar"}}}
	result := &election.QuestionResult{Ranked: &election.RankedResult{Rounds: []election.RankedRound{
		{Action: ranked.First, Votes: []string{"6", "1", "3"}, Elected: []string{"alder"}},
		{Action: ranked.Surplus, Votes: []string{"4", "2.5", "3"}},
		{Action: ranked.Exclusion, Votes: []string{"4", "0", "3"}, Elected: []string{"cedar"}},
	}}}
	result.All.Options = make([]election.OptionTotals, len(asked.Options))

	var got []string
	for _, option := range figuresOf(asked, result, false).Options {
		got = append(got, option.Total)
	}
	if want := []string{"4", "2.5", "3"}; !slices.Equal(got, want) {
		t.Errorf("got the totals %q, want %q", got, want)
	}
}
