package ballots_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestWhichDecisionsCount writes decisions that a node would refuse, and checks that it and the Python
// verifier apply only the first one about the result.
func TestWhichDecisionsCount(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	e := ballottest.Elections(n)
	draft := &ballots.BallotDraft{Title: "Chair", Recorded: true, Desks: []string{"this"}, Questions: []ballots.DraftQuestion{{
		Text: "Who?", Rule: ranked.InstantRunoff, Options: []ballots.DraftOption{{Label: `Ana "A"`}, {Label: "Ben"}, {Label: "Cy"}},
	}}}
	id := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID
	ballottest.VoteAtDesk(t, e, "Chair", ballottest.Choosing("ben", "ana,ben", "ben", "ana")...)
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: "Chair"})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: "Chair"})
	tally := func() *ballots.Tally {
		tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: "Chair"}, Rankings: true}, nil)
		nodetest.Must(t, err)
		return tally
	}
	before := tally()
	for _, d := range []election.Decision{
		{Digest: ledger.Hash{1}, Options: []string{"ana", "ben"}},
		{Digest: before.Digest, Options: []string{"ana", "ben", "cy"}},
		{Digest: before.Digest, Options: []string{"ben", "ana"}},
		{Digest: before.Digest, Options: []string{"ana", "ben"}},
	} {
		d.Ballot, d.Question, d.By = id, "q1", election.ByLot
		payload, err := d.Payload()
		nodetest.Must(t, err)
		_, err = n.Writer.WriteOne(t.Context(), records.Make(t.Context(), n.Genesis(), records.ToMake{Kind: election.KindBallot, Payload: payload}))
		nodetest.Must(t, err)
	}
	after := tally()
	var states []ballots.DecisionState
	for _, d := range after.Decisions {
		states = append(states, d.State)
	}
	want := []ballots.DecisionState{ballots.DecisionUnused, ballots.DecisionApplied, ballots.DecisionUnused}
	if !slices.Equal(states, want) || !slices.Equal(after.Outcomes[0].Elected, []string{"ben"}) || !bytes.Equal(after.Bytes, before.Bytes) {
		t.Errorf("decisions are %v, and the outcome is %+v", states, after.Outcomes)
	}

	var blt strings.Builder
	nodetest.Must(t, after.WriteBLT(&blt, 0))
	if want := "3 1\n-3\n1 1 0\n1 1 2 0\n2 2 0\n0\n\"Ana 'A'\"\n\"Ben\"\n\"Cy\"\n\"Who?\"\n"; blt.String() != want {
		t.Errorf("BLT is %q, want %q", &blt, want)
	}

	var export bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&export, n.Genesis())
	nodetest.Must(t, err)
	for entry, err := range n.S.Chain(t.Context()) {
		nodetest.Must(t, err)
		nodetest.Must(t, w.Write(entry))
	}
	nodetest.Must(t, w.Close())
	var cases []any
	for reason, votes := range map[string]string{"": blt.String(), "other votes": strings.Replace(blt.String(), "2 2 0", "3 2 0", 1)} {
		cases = append(cases, map[string]any{"name": reason, "reason": reason, "export": export.Bytes(), "document": after.Document,
			"blt": []string{votes}, "outcome": after.Outcomes})
	}
	raw, err := json.Marshal(map[string]any{"cases": cases})
	nodetest.Must(t, err)
	file := filepath.Join(t.TempDir(), "outcome.json")
	nodetest.Must(t, os.WriteFile(file, raw, 0o600))
	ledgertest.VerifierFile(t, file)
}
