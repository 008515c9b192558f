// Package ballottest defines ballots and casts votes for tests.
//
// This package is internal to pyvnode, and can change with every release.
package ballottest

import (
	"testing"

	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
)

const Commitment = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"

// Elections returns the election interface of a party's ledger.
func Elections(p *nodetest.Party) ballots.Elections {
	return ballots.NewElections(p.Reader, ballots.ElectionOptions{Writer: p.Writer.Serving(admission.NewDesk(p.S, p.Own))})
}

// Act performs an action, and fails the test if it is rejected.
func Act(t testing.TB, e ballots.Elections, a ballots.Act) *ballots.Acted {
	t.Helper()
	done, err := e.Act(t.Context(), a, nil)
	if err != nil {
		t.Fatalf("%s %s: %v", a.Action, a.Voter, err)
	}
	return done
}

func Roof() *ballots.BallotDraft {
	return &ballots.BallotDraft{
		Title:     "Roof",
		Recorded:  true,
		Late:      new(false),
		Desks:     []string{"this"},
		Questions: []ballots.DraftQuestion{{Text: "Now?", Options: []ballots.DraftOption{{Label: "Yes"}, {Label: "No"}}}},
	}
}
