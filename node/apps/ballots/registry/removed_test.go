package registry_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// rollWithoutCy returns a request for a ballot with proxies, from which Cy Young was removed.
func rollWithoutCy(t *testing.T) (*registry.Registry, registry.EnterRoll) {
	t.Helper()
	draft := ballottest.Roof()
	draft.Proxies = 1
	r, _ := registryOf(t, nodetest.NewNode(t), draft)

	ask := registry.EnterRoll{Ballot: draft.Title, StoreCodes: true, KeepMembers: true}
	ask.Read.Otherwise = "card"
	_, err := r.EnterRoll(t.Context(), strings.NewReader("name,number\nAna Lee,1\nCy Young,2\n"), ask, nil)
	nodetest.Must(t, err)

	cy, err := r.FindVoter(t.Context(), ask.Ballot, "Cy Young", nil)
	nodetest.Must(t, err)
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionWithdraw, Ballot: ask.Ballot, Voter: cy.VoterID})
	return r, ask
}

func TestRemovedVoterIsAddedAgainWithAWarning(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)

	e, err := r.EnterMembers(t.Context(), ask, nil)
	nodetest.Must(t, err)
	if e.New != 1 || !strings.Contains(strings.Join(e.Warnings, "\n"), "Cy Young was removed from this vote") {
		t.Errorf("%d voters were added, with the warnings %q", e.New, e.Warnings)
	}

	e, err = r.EnterMembers(t.Context(), ask, nil)
	nodetest.Must(t, err)
	if len(e.Warnings) > 0 {
		t.Errorf("a voter who is back causes the warnings %q", e.Warnings)
	}
}

func TestRemovalOutlastsAnAmendment(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)
	amended := ballottest.Roof()
	amended.Proxies = 1
	amended.Contact = "the secretary"
	ballottest.Act(t, r.Elections, ballots.Act{Action: ballots.ActionAmend, Ballot: ask.Ballot, Draft: amended})

	e, err := r.EnterMembers(t.Context(), registry.WithoutRemoved(ask), nil)
	nodetest.Must(t, err)
	if e.New != 0 || !slices.Equal(e.Removed(), []string{"Cy Young"}) {
		t.Errorf("%d voters were added, and %q left out", e.New, e.Removed())
	}
}

func TestLeavingOutARemovedVoterKeepsTheProxiesOfOthers(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)
	ask = registry.WithoutRemoved(ask)
	const list = "name,number,email,proxy\nCy Young,2,cy@example.org,\nDee Dee,3,,\nEli Fox,4,,"

	if e, err := r.EnterRoll(t.Context(), strings.NewReader(list+"Cy Young\n"), ask, nil); err == nil || e.Wrong != 1 {
		t.Fatalf("a removed voter was accepted as a proxy: %+v, %v", e, err)
	}
	_, err := r.EnterRoll(t.Context(), strings.NewReader(list+"Dee Dee\n"), ask, nil)
	nodetest.Must(t, err)

	all, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ask.Ballot}, nil)
	nodetest.Must(t, err)
	if len(all) != 3 || all[1].Name() != "Dee Dee" || all[2].Proxy != all[1].VoterID {
		t.Errorf("the roll is %+v", all)
	}
}

func TestChangeOfProxyWarnsThatTheCardStaysValid(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)
	_, err := r.EnterRoll(t.Context(), strings.NewReader("name,number\nDee Dee,3\nEli Fox,4\n"), ask, nil)
	nodetest.Must(t, err)

	for _, holder := range []string{"Dee Dee", "Eli Fox", ""} {
		done, err := r.GiveProxy(t.Context(), registry.Proxy{Ballot: ask.Ballot, Voter: "Ana Lee", Holder: holder, InPerson: holder == ""}, nil)
		nodetest.Must(t, err)
		if !strings.Contains(strings.Join(done.Warnings, "\n"), "whoever has the card") {
			t.Errorf("giving the vote to %q warns %q", holder, done.Warnings)
		}
	}
}
