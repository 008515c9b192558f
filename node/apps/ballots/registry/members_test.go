package registry_test

import (
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestMembersAreReused checks that a list uploaded once serves later ballots under fresh IDs, and
// that editing it registers nobody twice.
func TestMembersAreReused(t *testing.T) {
	t.Parallel()
	ctx, n := t.Context(), nodetest.NewNode(t)
	r, first := registryOf(t, n, ballottest.Roof())
	ask := registry.EnterRoll{Ballot: first, Cards: t.TempDir(), KeepMembers: true}
	ask.Read.Otherwise = "card"
	_, err := r.EnterRoll(ctx, strings.NewReader("name\nAda Lovelase\nBen Okri\nCy Young\n"), ask, nil)
	nodetest.Must(t, err)

	list, err := members.List(r.Vault)
	nodetest.Must(t, err)
	list[0].Person.Name = "Augusta King"
	for _, m := range []members.Member{list[0], {Person: vault.Person{Name: "Dee Dee"}}} {
		_, err := members.Save(ctx, r.Vault, m)
		nodetest.Must(t, err)
	}
	_, err = r.Vault.Forget(ctx, list[2].ID)
	nodetest.Must(t, err)
	e, err := r.EnterMembers(ctx, ask, nil)
	nodetest.Must(t, err)
	if e.New != 1 || e.Held != 2 || e.Unlisted != 1 || cardsHold(t, r, first, ask.Cards) != 4 {
		t.Errorf("after the edits: %+v", e)
	}

	d := ballottest.Roof()
	d.Title, d.Weights = "Next year", true
	ask.Ballot, ask.Cards = ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String(), t.TempDir()
	if _, err := r.EnterMembers(ctx, ask, nil); err == nil {
		t.Error("members without a weight were registered without a question")
	}
	ask.DryRun = true
	e, err = r.EnterMembers(ctx, ask, nil)
	nodetest.Must(t, err)
	ask.DryRun, ask.Agreed = false, e.Agree
	_, err = r.EnterMembers(ctx, ask, nil)
	nodetest.Must(t, err)

	seen := map[string]bool{}
	for _, ballot := range []string{first, ask.Ballot} {
		voters, err := r.Voters(ctx, registry.OfVoters{Ballot: ballot}, nil)
		nodetest.Must(t, err)
		for _, v := range voters {
			seen[v.VoterID], seen[v.Commit], seen[v.Card.String()] = true, true, true
		}
	}
	if len(seen) != 3*(4+3) {
		t.Errorf("the two ballots have %d distinct IDs, commitments and keys, want 21", len(seen))
	}
}
