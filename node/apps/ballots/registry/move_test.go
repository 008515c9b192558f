package registry_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// cutOff are elections in which the power fails when that many voters are registered.
type cutOff struct {
	ballots.Elections
	after int
}

var errPower = errors.New("the power failed")

func (c *cutOff) Enroll(ctx context.Context, e ballots.Enrolling, p problem.Progress) (*ballots.Enrolled, error) {
	e.Voters = e.Voters[:min(c.after, len(e.Voters))]
	_, err := c.Elections.Enroll(ctx, e, p)
	return nil, errors.Join(err, errPower)
}

// frozenDesks reports that the logs of all desks are frozen.
type frozenDesks struct{ ballots.Elections }

func (f frozenDesks) Status(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.BallotStatus, error) {
	s, err := f.Elections.Status(ctx, q, p)
	if err != nil {
		return nil, err
	}
	for i := range s.Desks {
		s.Desks[i].Frozen = true
	}
	return s, nil
}

func TestMoveToAFrozenDeskIsRefused(t *testing.T) {
	t.Parallel()
	r, ballot := registryOf(t, nodetest.NewNode(t), ballottest.Roof())
	_, _, err := enter(t, r, ballot, filepath.Join(t.TempDir(), "cards"), "name;card\nAna;card\n")
	nodetest.Must(t, err)
	voters, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
	nodetest.Must(t, err)

	r.Elections = frozenDesks{r.Elections}
	_, err = r.Move(t.Context(), registry.Moving{Ballot: ballot, Voters: []string{voters[0].VoterID}, To: "Town hall"}, nil)
	if err == nil || !strings.Contains(err.Error(), "is frozen") {
		t.Errorf("Move = %v, want a refusal of the frozen desk", err)
	}
}

// TestMove: the voters of a desk that broke down get cards, or another desk, also after an interruption, and no vote is lost.
func TestMove(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	south := ledgertest.Origin("south")
	d := ballottest.Roof()
	d.Desks = append(d.Desks, south.String())
	r, ballot := registryOf(t, n, d)
	r.Names[south] = "South"
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionServe, Ballot: ballot})
	dir := filepath.Join(t.TempDir(), "cards")
	_, _, err := enter(t, r, ballot, dir, "name;card\nAna;card\nBen;Town hall\nCem;town hall\nDan;town hall\nEve;South\n")
	nodetest.Must(t, err)
	voters := func() map[string]registry.NamedVoter {
		all, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
		nodetest.Must(t, err)
		byName := map[string]registry.NamedVoter{}
		for _, v := range all {
			byName[v.Person.Name] = v
		}
		if len(all) != 5 || len(byName) != 5 {
			t.Fatalf("%d voters", len(all))
		}
		return byName
	}
	move := func(m registry.Moving) *registry.Moved {
		t.Helper()
		m.Ballot = ballot
		got, err := r.Move(t.Context(), m, nil)
		nodetest.Must(t, err)
		return got
	}
	before := n.S.Held().Entries
	for reason, m := range map[string]registry.Moving{
		"usage": {To: "card"}, "not-a-desk": {From: "South", To: "North"}, "no-cards": {From: "South", To: "card"}, "not-registered": {Voters: []string{"nobody"}, To: "South"},
	} {
		m.Ballot = ballot
		if _, err := r.Move(t.Context(), m, nil); err == nil || explain.Error(err).Reason != reason {
			t.Errorf("%v, want %s", err, reason)
		}
	}
	if got := move(registry.Moving{From: "South", To: "town hall", DryRun: true}); got.Voters.Number != 1 || got.Status != "checked" || n.S.Held().Entries != before {
		t.Errorf("%+v", got)
	}
	if got := move(registry.Moving{From: "South", To: "town hall"}); got.Voters.Number != 1 || got.Status != "moved" || got.To != "Town hall" || got.Cards != "" || voters()["Eve"].By != "Town hall" {
		t.Errorf("%+v", got)
	}
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	for name, option := range map[string]string{"Ben": "yes", "Cem": "no"} {
		ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: voters()[name].VoterID, Chosen: []string{option}})
	}
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionWithdraw, Ballot: ballot, Voter: voters()["Dan"].VoterID})

	// The desk breaks down, and so does the office when one of three is moved.
	whole := r.Elections
	r.Elections = &cutOff{whole, 1}
	moved := filepath.Join(t.TempDir(), "moved")
	all := registry.Moving{Ballot: ballot, From: "Town hall", To: "card", Cards: moved}
	if got, err := r.Move(t.Context(), all, nil); !errors.Is(err, errPower) || got.Status != "begun" {
		t.Errorf("%+v, %v", got, err)
	}
	r.Elections = whole
	first, err := os.ReadFile(filepath.Join(moved, "cards.csv"))
	nodetest.Must(t, err)
	voted := 0 // voters are moved in the order of their random IDs
	for _, name := range []string{"Ben", "Cem"} {
		if voters()[name].By != "card" {
			voted++
		}
	}
	got := move(all)
	if got.Voters.Number != 2 || got.Voted != voted || got.Withdrawn != 1 || got.Status != "moved" || len(got.Sheets) != 1 {
		t.Errorf("%+v", got)
	}
	second, err := os.ReadFile(got.Cards)
	if err != nil || !bytes.Equal(first, second) {
		t.Errorf("the file of cards was written anew: %v\n%s\n%s", err, first, second)
	}
	written := n.S.Held().Entries
	if got := move(all); got.Voters.Number != 0 || n.S.Held().Entries != written || len(got.Sheets) != 1 {
		t.Errorf("again: %+v", got)
	}
	now := voters()
	if now["Dan"].By != "Town hall" || now["Ben"].By != "card" || now["Ben"].Stands != election.ActionCast || now["Eve"].Stands != "" {
		t.Errorf("%+v", now)
	}

	// A card that was replaced by a desk is not given out again: it may be lost.
	lost := *now["Eve"].Card
	move(registry.Moving{Voters: []string{now["Eve"].VoterID}, To: "Town hall"})
	move(registry.Moving{Voters: []string{now["Eve"].Entry.String()}, To: "card", Cards: moved})
	if card := voters()["Eve"].Card; card == nil || *card == lost {
		t.Errorf("the card %v came back", lost)
	}
	tally, err := r.Elections.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}}, nil)
	nodetest.Must(t, err)
	if q := tally.Document.Questions[0]; q.All.Valid.Number != 2 || q.Replaced.Registered.Number != 3 || q.All.Registered.Number != 5 {
		t.Errorf("%+v", q)
	}
	nodetest.Must(t, balanced(r, t, ballot))
}

// TestProxy: a vote is given to somebody else, changed and taken back as the count allows it.
func TestProxy(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	d := ballottest.Roof()
	d.Proxies = 1
	r, ballot := registryOf(t, n, d)
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionServe, Ballot: ballot})
	_, _, err := enter(t, r, ballot, filepath.Join(t.TempDir(), "cards"), "name;card\nAna;card\nBen;Town hall\nCem;town hall\nDan;card\n")
	nodetest.Must(t, err)
	id := map[string]string{}
	all, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	for _, v := range all {
		id[v.Person.Name] = v.VoterID
	}
	give := func(voter, holder string) string {
		_, err := r.GiveProxy(t.Context(), registry.Proxy{Ballot: ballot, Voter: id[voter], Holder: id[holder], InPerson: holder == ""}, nil)
		if err != nil && explain.Error(err).Reason == "same-card" {
			change := registry.Reissue{Ballot: ballot, Voter: id[voter], Holder: id[holder], InPerson: holder == ""}
			_, err = r.Reissue(t.Context(), change, nil, func(*cards.About, *cards.Voter) error { return nil })
		}
		if err == nil {
			return ""
		}
		return explain.Error(err).Reason
	}
	for _, step := range []struct{ voter, holder, reason string }{
		{"Ana", "Ana", "proxy-chain"}, {"Ana", "Ben", ""}, {"Ana", "Ben", "unchanged"}, {"Cem", "Ben", "proxy-limit"}, {"Ben", "Cem", "proxy-chain"}, {"Cem", "Ana", "proxy-chain"},
		{"Ana", "Cem", ""}, {"Dan", "Ben", ""}, {"Dan", "", ""}, {"Dan", "Ben", ""}, {"Ben", "", "unchanged"},
	} {
		if got := give(step.voter, step.holder); got != step.reason {
			t.Errorf("%s to %s: %q, want %q", step.voter, step.holder, got, step.reason)
		}
	}
	if _, err := r.Elections.Act(t.Context(), ballots.Act{Action: election.ActionWithdraw, Ballot: ballot, Voter: id["Cem"]}, nil); err == nil || explain.Error(err).Reason != "proxy-holder" {
		t.Errorf("who holds a vote is taken off the roll: %v", err)
	}
	ballottest.Act(t, r.Elections, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	if got := give("Ana", "Ben"); got != "proxy-late" {
		t.Errorf("after the opening: %s", got)
	}
	status := func() ballots.Roll {
		s, err := r.Elections.Status(t.Context(), ballots.BallotQuestion{Ballot: ballot}, nil)
		nodetest.Must(t, err)
		return s.Roll
	}
	if s := status(); s.Proxies.Number != 2 || s.Registered.Number != 4 {
		t.Errorf("%+v", s)
	}
	if _, err := r.Reissue(t.Context(), registry.Reissue{Ballot: ballot, Voter: id["Ana"], InPerson: true}, nil, func(*cards.About, *cards.Voter) error { return nil }); err != nil {
		t.Error(err)
	}
	if s := status(); s.Proxies.Number != 1 || s.Replaced.Number != 1 {
		t.Errorf("%+v", s)
	}
	events, err := ballots.ListEvents(t.Context(), r.Elections, ballots.BallotQuestion{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	for _, e := range events {
		if e.Class == election.Refused {
			t.Errorf("the count refuses what was written: %+v", e)
		}
	}
	nodetest.Must(t, balanced(r, t, ballot))
}

// TestProxyList: a list says who votes for whom, and so do cards and letters.
func TestProxyList(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	d := ballottest.Roof()
	d.Proxies = 1
	r, ballot := registryOf(t, n, d)
	dir := filepath.Join(t.TempDir(), "cards")
	const heading = "Name;Number;Card;Vertreten durch\n"
	for list, want := range map[string]string{
		"Ana;1;card;Ben\nBen;2;card;Cem\nCem;3;card;\n":        "2 bad-proxy true",
		"Ana;1;card;3\nBen;2;card;Cem\nCem;3;card;\n":          "3 bad-proxy true",
		"Ana;1;card;Dan\nBen;2;card;Ben\nCem;3;card;\n":        "2 bad-proxy true; 3 bad-proxy true",
		"Ana;1;card;Cem\nCem;2;card;\nCem;3;card;\nDan;;card;": "2 bad-proxy true; 4 same-name false",
	} {
		if _, found, err := enter(t, r, ballot, dir, heading+list); err == nil || found != want {
			t.Errorf("%s: %q, want %q: %v", list, found, want, err)
		}
	}
	list := heading + "Ana;1;card;3\nBen;2;card;\nCem;3;Town hall;\n"
	got, found, err := enter(t, r, ballot, dir, list)
	if err != nil || found != "" || got.New != 3 || got.Proxies != 1 {
		t.Fatalf("%+v %s: %v", got, found, err)
	}
	voters, err := r.Voters(t.Context(), registry.OfVoters{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	if ana, cem := voters[0], voters[2]; ana.Person.Name != "Ana" || ana.Proxy != cem.VoterID || ana.At.Seq < cem.At.Seq {
		t.Errorf("%+v", voters)
	}
	sheets, err := os.ReadFile(got.Sheets[0])
	nodetest.Must(t, err)
	for _, want := range []string{"<bdi>Cem</bdi> is your proxy. Give this to them.", "You are also the proxy for <bdi>Ana</bdi>."} {
		if !strings.Contains(string(sheets), want) {
			t.Errorf("no sheet says: %s", want)
		}
	}
	if again, found, err := enter(t, r, ballot, dir, list); err != nil || found != "" || again.New != 0 {
		t.Errorf("again: %+v %s: %v", again, found, err)
	}
	if _, found, err := enter(t, r, ballot, dir, strings.Replace(list, "card;3", "card;2", 1)); err != nil || found != "2 bad-proxy false" {
		t.Errorf("with another holder: %s: %v", found, err)
	}
}
