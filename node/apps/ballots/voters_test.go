package ballots_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestEnrollCases runs its cases in order, on one roll.
func TestEnrollCases(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	d := ballottest.Roof()
	d.Weights = true
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionServe, Ballot: "Roof"})
	ana, ben := ballottest.Commitment, ballottest.Commitment[:len(ballottest.Commitment)-4]+"0123"
	card := election.CardKeyOf(election.NewCode().CardKey([32]byte{}, statusOf(t, e, "Roof").ID)).String()

	type voter = ballots.Registering
	for _, c := range []struct {
		name      string
		openFirst bool
		voter     voter
		want      string
	}{
		{name: "a new voter is written", voter: voter{VoterID: "ana", Commit: ana, Desk: "this"}, want: "1 new, 0 held"},
		{name: "the same again is skipped", voter: voter{VoterID: "ana", Commit: ana, Desk: "this"}, want: "0 new, 1 held"},
		{name: "a voter needs an ID", voter: voter{Commit: ben, Desk: "this"}, want: "has no voter ID"},
		{name: "an ID is used once", voter: voter{VoterID: "ana", Commit: ana, Desk: "this", Weight: 2}, want: "in another way"},
		{name: "a person has one ID", voter: voter{VoterID: "ann", Commit: ana, Desk: "this"}, want: "as voter ana"},
		{name: "only a voter is replaced", voter: voter{VoterID: "ben", Replaces: "ben"}, want: "not on the roll"},
		{name: "nobody replaces another voter", voter: voter{VoterID: "ana", Replaces: "ben"}, want: "not on the roll"},
		{name: "a replacement keeps the weight", voter: voter{VoterID: "ana", Replaces: "ana", Weight: 2}, want: "keeps the voter ID"},
		{name: "a replacement inherits the desk", voter: voter{VoterID: "ana", Replaces: "ana"}, want: "0 new, 1 held"},
		{name: "nobody joins late", openFirst: true, voter: voter{VoterID: "ben", Commit: ben, Desk: "this"}, want: "late"},
		{name: "a replacement is never late", voter: voter{VoterID: "ana", Replaces: "ana", Card: card}, want: "1 new, 0 held"},
	} {
		if c.openFirst {
			ballottest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: "Roof"})
		}

		done, err := e.Enroll(t.Context(), ballots.Enrolling{Ballot: "Roof", Voters: []voter{c.voter}}, nil)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%d new, %d held", done.New, done.Held)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
