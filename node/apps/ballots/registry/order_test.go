package registry_test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// batches records the voter IDs that are passed to Enroll.
type batches struct {
	ballots.Elections
	ids []string
}

func (b *batches) Enroll(ctx context.Context, e ballots.Enrolling, p problem.Progress) (*ballots.Enrolled, error) {
	for _, v := range e.Voters {
		b.ids = append(b.ids, v.VoterID)
	}
	return b.Elections.Enroll(ctx, e, p)
}

// TestPublishedOrder checks that every batch of registrations reaches the ledger in the order of
// its random voter IDs, while officers still read the roll by name.
func TestPublishedOrder(t *testing.T) {
	t.Parallel()
	const voters = 20
	r, ballot := registryOf(t, nodetest.NewNode(t), ballottest.Roof())
	enrolled := &batches{Elections: r.Elections}
	r.Elections = enrolled
	wantSorted := func(step string, want int) {
		t.Helper()
		var ids []string
		err := r.Elections.Voters(t.Context(), ballots.VotersQuestion{Ballot: ballot}, nil, func(v *ballots.Voter) error {
			ids = append(ids, v.VoterID)
			return nil
		})
		if err != nil || len(ids) != want || !slices.IsSorted(ids) {
			t.Errorf("%s: the ledger has %q, %v", step, ids, err)
		}
		if !slices.IsSorted(enrolled.ids) { // or the parts of a long list would follow its order
			t.Errorf("%s: split up before it was sorted: %q", step, enrolled.ids)
		}
		enrolled.ids = nil
	}

	list, dir := "name;card\n", filepath.Join(t.TempDir(), "cards")
	for i := range voters {
		list += fmt.Sprintf("Kim %cberg;card\n", 'A'+i)
	}
	_, _, err := enter(t, r, ballot, dir, list)
	nodetest.Must(t, err)
	wantSorted("roll", voters)
	named, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
	if err != nil || !slices.IsSortedFunc(named, func(a, b registry.NamedVoter) int { return strings.Compare(a.Name(), b.Name()) }) {
		t.Errorf("the officers' list is not sorted by name: %v", err)
	}

	_, err = r.Move(t.Context(), registry.Moving{Ballot: ballot, From: "card", To: "Town hall"}, nil)
	nodetest.Must(t, err)
	wantSorted("move", voters)

	// A single registration, such as a late member's, does not keep its place in an amendment.
	single := &ballots.Registering{VoterID: "0", Commit: ballottest.Commitment, NewCard: true}
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: single})
	draft := ballottest.Roof()
	draft.Title = "Amended"
	ballottest.Act(t, r.Elections, ballots.Act{Action: ballots.ActionAmend, Ballot: ballot, Draft: draft})
	wantSorted("amend", voters+1)

	ballot = ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	batch := ballots.Enrolling{Ballot: ballot}
	for _, id := range []string{"c", "a", "b"} {
		batch.Voters = append(batch.Voters, ballots.Registering{VoterID: id, Commit: strings.Repeat(id, 64), Desk: "this"})
	}
	_, err = enrolled.Elections.Enroll(t.Context(), batch, nil)
	nodetest.Must(t, err)
	wantSorted("a program's batch", 3)
}
