package ballots

import (
	"testing"

	"pyvnode/ledger/election"
)

func TestOnlyARewriteMakesSummariesConflict(t *testing.T) {
	t.Parallel()
	counted := election.ItemSummary{State: election.StateCounted}
	lot := func(order ...string) election.ItemSummary {
		return election.ItemSummary{State: election.StateCounted, Decisions: []election.Decision{{Options: order}}}
	}
	declared := func(outcome election.MotionOutcome) election.ItemSummary {
		return election.ItemSummary{State: election.StateCounted, Tellers: &election.TellersCount{Declared: outcome}}
	}
	other := counted
	other.Ballot[0] = 1

	for name, c := range map[string]struct {
		a, b election.ItemSummary
		want bool
	}{
		"decrypted later":     {election.ItemSummary{State: election.StateUnfinished}, counted, false},
		"tie settled later":   {counted, lot("ana", "ben"), false},
		"another lot":         {lot("ben", "ana"), lot("ana", "ben"), true},
		"another declaration": {declared("carried"), declared("rejected"), true},
		"stopped instead":     {election.ItemSummary{State: election.StateStopped}, counted, true},
		"another item":        {other, counted, true},
	} {
		a := &election.Summary{Items: []election.ItemSummary{c.a}}
		b := &election.Summary{Items: []election.ItemSummary{c.b}}
		if summariesConflict(a, b) != c.want || summariesConflict(b, a) != c.want {
			t.Errorf("%s: want a conflict: %v", name, c.want)
		}
	}
}
