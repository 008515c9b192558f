package ballots

import (
	"strings"
	"testing"

	"pyvnode/ledger/election"
)

func TestRowsOfTheResultsTable(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name     string
		change   func(*Tally, *election.QuestionResult)
		withhold bool
		want     []string // ends of rows
		omits    string
	}{{
		name: "an option has its votes and standing, and the sums follow",
		want: []string{",all,ana,Ana,3,3,elected", ",all,ben,Ben,1,1,", ",all,,valid votes,4,4,", ",all,,registered,4,4,"},
	}, {
		name:   "only the group of all voters has outcomes",
		change: func(_ *Tally, r *election.QuestionResult) { r.Roll = r.All },
		want:   []string{",roll,ana,Ana,3,3,"},
	}, {
		name:   "a leader is ahead until the close",
		change: func(t *Tally, _ *election.QuestionResult) { t.Phase = election.PhaseOpen },
		want:   []string{",all,ana,Ana,3,3,ahead"},
	}, {
		name:   "a tie elects nobody",
		change: func(_ *Tally, r *election.QuestionResult) { r.Elected, r.Tied = nil, []string{"ana", "ben"} },
		want:   []string{",all,ana,Ana,3,3,tied", ",all,ben,Ben,1,1,tied"},
	}, {
		name: "a tie can go to a run-off",
		change: func(t *Tally, _ *election.QuestionResult) {
			t.Outcomes = []election.QuestionOutcome{{Question: "q1", RunOff: []string{"ana", "ben"}}}
		},
		want: []string{",all,ana,Ana,3,3,run-off"},
	}, {
		name: "a candidate can miss the threshold",
		change: func(_ *Tally, r *election.QuestionResult) {
			r.Threshold, r.Passed = &election.Threshold{}, []string{"ana"}
		},
		want: []string{",all,ana,Ana,3,3,elected", ",all,ben,Ben,1,1,below the threshold"},
	}, {
		name:     "withheld totals leave the turnout, and no rounds",
		withhold: true,
		change: func(_ *Tally, r *election.QuestionResult) {
			r.Ranked = &election.RankedResult{Rounds: []election.RankedRound{{Votes: []string{"3", "1"}}}}
		},
		want:  []string{",all,ana,Ana,,,", ",all,,valid votes,4,4,"},
		omits: "round 1",
	}, {
		name:   "encrypted votes have no options, and are neither valid nor blank",
		change: func(_ *Tally, r *election.QuestionResult) { r.All.Options = nil },
		want:   []string{",all,,secret votes,4,4,"},
		omits:  "blank votes",
	}, {
		name: "a weighted secret ballot reveals weights alone",
		change: func(_ *Tally, r *election.QuestionResult) {
			r.All.Options[0].Number, r.All.Valid.Number, r.All.Sealed.Number = 0, 0, 4
		},
		want: []string{",all,ana,Ana,,3,elected", ",all,,valid votes,,4,", ",all,,secret votes,4,4,"},
	}, {
		name:   "unproved totals are marked on every option",
		change: func(t *Tally, _ *election.QuestionResult) { t.Decryption = election.DecryptionUnproved },
		want:   []string{",all,ana,Ana,3,3,elected; totals unproved", ",all,ben,Ben,1,1,totals unproved"},
	}, {
		name: "the chair's declaration has no figures",
		change: func(t *Tally, _ *election.QuestionResult) {
			t.Item = &ItemFacts{Tellers: &election.TellersCount{Declared: election.Carried}}
		},
		want: []string{",all,,valid votes,,,"},
	}} {
		tally := chairTally()
		if c.change != nil {
			c.change(tally, &tally.Document.Questions[0])
		}

		table := resultsCSV(t, tally, !c.withhold)
		for _, row := range c.want {
			if !strings.Contains(table, row+"\n") {
				t.Errorf("%s: no row ends in %q:\n%s", c.name, row, table)
			}
		}
		if c.omits != "" && strings.Contains(table, c.omits) {
			t.Errorf("%s: the table has %q:\n%s", c.name, c.omits, table)
		}
	}
}
