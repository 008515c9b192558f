package registry_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// voteFromFile returns a vote whose voters come from a file, and so are not linked to the member list.
// The rows of the member list have a number, a name and an email address.
func voteFromFile(t *testing.T, weights bool, file, memberRows string) *listedVote {
	t.Helper()
	draft := ballottest.Roof()
	draft.Weights = weights
	v := &listedVote{t: t}
	v.Registry, v.ballot = registryOf(t, nodetest.NewNode(t), draft)
	v.update(memberRows)

	ask := registry.EnterRoll{Ballot: v.ballot, StoreCodes: true, DryRun: true}
	ask.Read.Otherwise = "card"
	checked, err := v.EnterRoll(t.Context(), strings.NewReader(file), ask, nil)
	nodetest.Must(t, err)

	ask.DryRun = false
	ask.Agreed = checked.Agree
	_, err = v.EnterRoll(t.Context(), strings.NewReader(file), ask, nil)
	nodetest.Must(t, err)
	return v
}

func TestVoterWithoutANumberIsNotOfferedAgain(t *testing.T) {
	t.Parallel()
	v := voteFromFile(t, false, "name,email\nAda Alder,ada@example.org\nBen Birch,ben@example.org\nEli Elm,\n",
		"1,Ada Alder,ADA@example.org\n2,Ben Birch,other@example.org\n3,Eli Elm,\n")

	offered, err := registry.Candidates(t.Context(), v.Registry, v.ballot)
	nodetest.Must(t, err)
	if len(offered) != 1 || offered[0].Person.Name != "Ben Birch" {
		t.Errorf("%d members are offered, want only the namesake with another address", len(offered))
	}

	list, err := members.List(v.Vault)
	nodetest.Must(t, err)
	ask := registry.Addition{Ballot: v.ballot, Member: members.Member{ID: list[0].ID}, Confirmed: true}
	if _, err := registry.AddMember(t.Context(), v.Registry, ask); err == nil || !strings.Contains(err.Error(), "can already vote") {
		t.Errorf("adding a voter again: %v", err)
	}
}
