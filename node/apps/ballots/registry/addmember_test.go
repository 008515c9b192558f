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

	offered, err := v.Registry.Candidates(t.Context(), v.ballot)
	nodetest.Must(t, err)
	if len(offered) != 1 || offered[0].Person.Name != "Ben Birch" {
		t.Errorf("%d members are offered, want only the namesake with another address", len(offered))
	}

	list, err := members.List(v.Vault)
	nodetest.Must(t, err)
	ask := registry.Addition{Ballot: v.ballot, Member: members.Member{ID: list[0].ID}, Confirmed: true}
	if _, err := v.Registry.AddMember(t.Context(), ask); err == nil || !strings.Contains(err.Error(), "can already vote") {
		t.Errorf("adding a voter again: %v", err)
	}
}

func (v *listedVote) voter(name string) registry.NamedVoter {
	v.t.Helper()
	all, err := v.Voters(v.t.Context(), registry.OfVoters{Ballot: v.ballot}, nil)
	nodetest.Must(v.t, err)
	for _, voter := range all {
		if voter.Name() == name && voter.Class != election.OffRoll {
			return voter
		}
	}
	v.t.Fatalf("%s cannot vote", name)
	return registry.NamedVoter{}
}

func (v *listedVote) remove(name string) {
	v.t.Helper()
	ballottest.Act(v.t, v.Elections, ballots.Act{Action: election.ActionWithdraw, Ballot: v.ballot, Voter: v.voter(name).VoterID})
}

// add adds a member, and returns the doubts that had to be confirmed.
func (v *listedVote) add(m members.Member) string {
	v.t.Helper()
	ask := registry.Addition{Ballot: v.ballot, Member: m, Confirmed: true}
	added, err := v.Registry.AddMember(v.t.Context(), ask)
	nodetest.Must(v.t, err)
	return strings.Join(added.Doubts, "\n")
}

func TestReadmittedMemberKeepsTheirWeight(t *testing.T) {
	t.Parallel()
	v := voteFromFile(t, true, "name,email,weight\nAda Alder,ada@example.org,5\nCy Cedar,cy@example.org,9\n",
		"3,Cy Cedar,cy@example.org\n")
	list, err := members.List(v.Vault)
	nodetest.Must(t, err)
	cy := list[0]

	// Each step starts from the registration of the step before.
	for _, step := range []struct {
		listed, typed, want int64
		doubt               string
	}{
		{want: 9},
		{typed: 9, want: 9},
		{typed: 2, want: 9, doubt: "although you typed 2"},
		{listed: 4, want: 4},
		{want: 4},
	} {
		cy.Weight = step.listed
		_, err := members.Save(t.Context(), v.Vault, cy)
		nodetest.Must(t, err)
		v.remove("Cy Cedar")

		doubts := v.add(members.Member{ID: cy.ID, Weight: step.typed})
		if got := v.voter("Cy Cedar").Weight; got != step.want {
			t.Errorf("%+v: the weight is %d", step, got)
		}
		if !strings.Contains(doubts, step.doubt) || (step.doubt == "" && doubts != "") {
			t.Errorf("%+v: the doubts are %q", step, doubts)
		}
	}
}

func TestTypedMemberRaisesDoubts(t *testing.T) {
	t.Parallel()
	v := voteFromFile(t, false, "name,email\nAda Alder,ada@example.org\nCy Cedar,cy@example.org\n",
		"1,Ada Alder,ada@example.org\n3,Cy Cedar,cy@example.org\n")
	v.remove("Cy Cedar")

	for want, person := range map[string]vault.Person{
		"Cy Cedar, who was removed":        {Name: "cy cedar"},
		"Ada Alder has this email address": {Name: "Fay Fir", Email: "Ada@example.org"},
	} {
		if doubts := v.add(members.Member{Person: person}); !strings.Contains(doubts, want) {
			t.Errorf("the doubts %q do not say %q", doubts, want)
		}
	}
}
