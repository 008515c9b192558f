package registry_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// rollWithoutCy returns a request for a ballot with proxies, from which Cy Young was removed.
func rollWithoutCy(t *testing.T) (*registry.Registry, registry.EnterRoll) {
	t.Helper()
	draft := ballottest.Roof()
	draft.Proxies = 2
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

func TestRemovedVoterReturnsOnlyByName(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)

	for _, c := range []struct {
		readmit []string
		added   int
		leftOut []string
	}{
		{leftOut: []string{"Cy Young"}},
		{readmit: []string{"Ana Lee"}, leftOut: []string{"Cy Young"}},
		{readmit: []string{"cy young"}, added: 1},
		{readmit: []string{"2"}},
		{},
	} {
		ask.Readmit = c.readmit
		e, err := r.EnterMembers(t.Context(), ask, nil)
		nodetest.Must(t, err)
		if e.New != c.added || !slices.Equal(e.Removed, c.leftOut) {
			t.Errorf("readmitting %q added %d voters, and left out %q", c.readmit, e.New, e.Removed)
		}
	}

	ask.Readmit = []string{"Cy Yung"}
	if _, err := r.EnterMembers(t.Context(), ask, nil); err == nil || explain.Error(err).Reason != "not-registered" {
		t.Errorf("a misspelt name: got %v", err)
	}
}

func TestRemovalOutlastsANewNumber(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)
	ask.KeepMembers = false
	e, err := r.EnterRoll(t.Context(), strings.NewReader("name,number\nCy Young,14\n"), ask, nil)
	nodetest.Must(t, err)
	if e.New != 0 || !slices.Equal(e.Removed, []string{"Cy Young"}) {
		t.Errorf("%d voters were added, and %q left out", e.New, e.Removed)
	}
}

func TestRemovalOutlastsAnAmendment(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)
	amended := ballottest.Roof()
	amended.Proxies = 1
	amended.Contact = "the secretary"
	ballottest.Act(t, r.Elections, ballots.Act{Action: ballots.ActionAmend, Ballot: ask.Ballot, Draft: amended})

	e, err := r.EnterMembers(t.Context(), ask, nil)
	nodetest.Must(t, err)
	if e.New != 0 || !slices.Equal(e.Removed, []string{"Cy Young"}) {
		t.Errorf("%d voters were added, and %q left out", e.New, e.Removed)
	}
}

func TestLeavingOutARemovedVoterKeepsTheProxiesOfOthers(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)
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

func TestChangeOfProxyNeedsANewCard(t *testing.T) {
	t.Parallel()
	r, ask := rollWithoutCy(t)
	_, err := r.EnterRoll(t.Context(), strings.NewReader("name,number,proxy\nDee Dee,3,\nEli Fox,4,Dee Dee\n"), ask, nil)
	nodetest.Must(t, err)

	for change, of := range map[string]registry.Proxy{
		"appointed": {Voter: "Ana Lee", Holder: "Dee Dee"},
		"moved":     {Voter: "Eli Fox", Holder: "Ana Lee"},
		"ended":     {Voter: "Eli Fox", InPerson: true},
	} {
		of.Ballot = ask.Ballot
		if _, err := r.GiveProxy(t.Context(), of, nil); err == nil || explain.Error(err).Reason != "same-card" {
			t.Errorf("a proxy is %s: got %v", change, err)
		}
	}
}
