package intake_test

import (
	"context"
	"maps"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestDesk: as soon as a node has said that it serves a ballot, a vote in it takes the desk's role;
// what others say that they serve is nothing to it.
func TestDesk(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	put := func(w *intake.Writer, kind string, pairs ...string) (records.Outcome, error) {
		return w.WriteOne(t.Context(), records.Input{Kind: kind, Text: ledgertest.Fresh(t, ledgertest.Texts(pairs...))})
	}
	defined, err := put(n.Writer, "ballot", "Action", "define", "title", "Board", "uuid", "u-1")
	nodetest.Must(t, err)
	ballot := defined.ContentID.String()
	w := n.Writer.Serving(admission.NewDesk(n.S, n.Own))
	foreign := n.Writer.Serving(admission.NewDesk(n.S, ledgertest.Origin("bob")))
	user, desk := authority.Author{Who: "user"}, authority.Author{Who: "desk", Roles: users.Desk}

	_, err = put(w.By(user), "vote", "Action", "cast", "ballot", ballot)
	nodetest.Must(t, err)
	_, err = put(w, "ballot", "Action", "serve", "ballot", ballot)
	nodetest.Must(t, err)
	for _, named := range [][]string{{"ballot", ballot}, {"buuid", "u-1"}, {"buuid", "u-1", "ballot", "x"}} {
		_, err = put(w.By(user), "vote", append([]string{"Action", "cast"}, named...)...)
		if err == nil || !strings.Contains(err.Error(), "needs the role desk") {
			t.Errorf("%v by a user without role: %v", named, err)
		}
		_, err = put(w.By(desk), "vote", append([]string{"Action", "cast"}, named...)...)
		nodetest.Must(t, err)
		_, err = put(foreign.By(user), "vote", append([]string{"Action", "cast"}, named...)...)
		nodetest.Must(t, err)
	}
	_, err = put(w.By(user), "vote", "Action", "cast", "ballot", strings.Repeat("0", 64))
	nodetest.Must(t, err)
}

func TestDeskStaffWithdrawOnlyTheirOwnVotersInAnOpenBallot(t *testing.T) {
	t.Parallel()
	n := newOffice(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	ballot := ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID
	ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionServe, Ballot: "Roof"})

	register := func(r ballots.Registering) string {
		r.Commit = ballottest.Commitment
		return ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionRegister, Ballot: "Roof", Register: &r}).Reg
	}
	wantRole := func(reg string, want users.Roles) {
		t.Helper()
		for _, role := range []users.Roles{users.Desk, users.Officer} {
			text := ledgertest.Fresh(t, ledgertest.Texts("Action", "withdraw", "ballot", ballot.String(), "reg", reg))
			_, err := n.writer.By(authority.Author{Roles: role}).WriteOne(t.Context(), records.Input{Kind: "vote", Text: text})
			if (err == nil) != (role == want) {
				t.Errorf("a withdrawal by the role %v: %v; want it to need %v", role, err, want)
			}
		}
	}
	wantRole(register(ballots.Registering{VoterID: "early", Desk: "this"}), users.Officer)

	// An opening that misstates the roll opens nothing.
	invalid, err := (&election.Open{Registered: 9, Weight: 9}).Payload(ballot)
	nodetest.Must(t, err)
	_, err = n.writer.WriteOne(t.Context(), records.Input{Kind: "ballot", Text: ledgertest.Fresh(t, invalid)})
	nodetest.Must(t, err)
	wantRole(register(ballots.Registering{VoterID: "still early", Desk: "this"}), users.Officer)

	atDesk := register(ballots.Registering{VoterID: "desk", Desk: "this"})
	byCard := register(ballots.Registering{VoterID: "card", NewCard: true})
	ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionOpen, Ballot: "Roof"})
	wantRole(atDesk, users.Desk)
	wantRole(byCard, users.Officer)
}

func TestVoteIsCheckedAgainIfItsBallotIsServedMeanwhile(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	w := n.Serving(admission.NewDesk(n.S, n.Own))
	input := func(kind, action string, ballot record.ContentID) records.Input {
		return records.Input{Kind: kind, Text: ledgertest.Fresh(t, ledgertest.Texts("Action", action, "ballot", ballot.String()))}
	}

	vote := input("vote", "cast", record.ContentID{1})
	vote.Admitted = func(ctx context.Context) error {
		_, err := w.WriteOne(ctx, input("ballot", "serve", record.ContentID{1}))
		return err
	}
	if out, err := w.By(authority.Author{}).WriteOne(t.Context(), vote); out.Fate != records.Refused {
		t.Errorf("a vote that a serve record overtook is %s: %v", out.Fate, err)
	}

	both := func(yield func(records.Input, error) bool) {
		_ = yield(input("ballot", "serve", record.ContentID{2}), nil) && yield(input("vote", "cast", record.ContentID{2}), nil)
	}
	sum, err := w.By(authority.Author{Roles: users.Officer}).Write(t.Context(), both, false, func(records.Outcome) error { return nil })
	if err != nil || sum != (records.Summary{Stored: 1, Refused: 1}) {
		t.Errorf("an officer's serve record and vote in one stream: %+v, %v", sum, err)
	}
}

// TestVotesCiteTheOpening: a vote that somebody brings, with the ballot's ID or, at its desk, with
// its uuid only, must cite where the registrar opened the ballot, and nothing that others call its
// opening.
func TestVotesCiteTheOpening(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob", "carol"))
	by := map[string]*nodetest.Party{}
	for _, name := range []string{"alice", "bob", "carol"} {
		by[name] = nodetest.Opened(t, g, store.Options{Key: ledgertest.Key(name)})
	}
	put := func(p *nodetest.Party, pairs ...string) records.Outcome {
		t.Helper()
		out, err := p.Writer.WriteOne(t.Context(), records.Input{Kind: "ballot", Text: ledgertest.Fresh(t, ledgertest.Texts(pairs...))})
		nodetest.Must(t, err)
		return out
	}
	take := func(from, by *nodetest.Party, out records.Outcome) {
		t.Helper()
		e, err := from.S.Get(t.Context(), out.Ack.Ref)
		nodetest.Must(t, err)
		_, err = by.S.IngestRange(t.Context(), []*ledger.Entry{e.Entry})
		nodetest.Must(t, err)
	}
	alice, bob := by["alice"], by["bob"]
	defined := put(bob, "Action", "define", "title", "Board", "uuid", "u-1")
	ballot := defined.ContentID.String()
	w := alice.Writer.Serving(admission.NewDesk(alice.S, alice.Own))
	cites := func(pairs ...string) map[ledger.Origin]uint64 {
		t.Helper()
		d, err := (&ledger.Checker{Genesis: g}).Draft("vote", ledgertest.Fresh(t, ledgertest.Texts(pairs...)))
		nodetest.Must(t, err)
		w.Cite(t.Context(), d)
		return d.MustCite
	}
	take(bob, alice, defined)
	take(by["carol"], alice, put(by["carol"], "Action", "open", "ballot", ballot))
	if got := cites("Action", "cast", "ballot", ballot); got != nil {
		t.Errorf("before the opening a vote must cite %v", got)
	}
	take(bob, alice, put(bob, "Action", "open", "ballot", ballot))
	want := map[ledger.Origin]uint64{ledgertest.Origin("bob"): 1}
	if got := cites("Action", "cast", "ballot", ballot); !maps.Equal(got, want) {
		t.Errorf("a vote must cite %v, want %v", got, want)
	}
	if got := cites("buuid", "u-1", "nuuid", "v"); got != nil {
		t.Errorf("where the ballot is not served, a vote that names only its uuid must cite %v", got)
	}
	put(alice, "Action", "serve", "ballot", ballot)
	if got := cites("buuid", "u-1", "nuuid", "v"); !maps.Equal(got, want) {
		t.Errorf("at a desk a vote of the original must cite %v, want %v", got, want)
	}
	if got := cites("Action", "cast", "ballot", strings.Repeat("0", 64)); got != nil {
		t.Errorf("a vote in an unknown ballot must cite %v", got)
	}
}
