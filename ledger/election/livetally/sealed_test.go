package livetally

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// TestSealedCount: the result of a sealed ballot is remembered at its close, and opened when trustees say
// more. Nobody cosigns, so the registrar's word closes it. After a restart, no proof is verified again.
func TestSealedCount(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "alice", []string{"alice", "bob"}, 0, 0)
	d := &election.Definition{Registrar: ledgertest.Origin("alice"), Title: "t", UUID: "u", Voters: election.ByCard,
		Questions: []election.Question{{ID: "q", Max: 1, Seats: 1, Options: []election.Option{{ID: "a", Label: "A"}, {ID: "b", Label: "B"}}}},
		Sealed:    &election.Sealed{Trustees: []ledger.Origin{ledgertest.Origin("alice"), ledgertest.Origin("bob")}, Threshold: 2}}
	payload, err := d.Payload()
	_, d.ID = w.says("alice", election.KindBallot, payload, err)
	trustees := electiontest.NewTrustees(t, d, w.g.Network())
	var last [2]election.Place // what each trustee said last
	say := func(number int, says ceremony.Statement) (id record.ContentID) {
		t.Helper()
		last[number-1], id = w.says([]string{"alice", "bob"}[number-1], election.KindBallot, says.Payload(d.ID), nil)
		return id
	}
	key := trustees.MakeKey(say)
	unled := func(want int) {
		t.Helper()
		must(t, w.store.VerifySignatures(t.Context(), nil))
		must(t, w.elections.Update(t.Context()))
		if got, err := w.elections.Unled(t.Context(), last[:]); err != nil || len(got) != want || (want > 0 && got[0] != last[1]) {
			t.Errorf("this node's log does not lead to %v, %v; want %d", got, err, want)
		}
	}
	unled(1)
	r := &election.Registration{Ballot: d.ID, BUUID: "u", VoterID: "v", ElectronicID: "e", Weight: 1, Commit: "c", Card: election.CardKeyOf(ledgertest.Key("v"))}
	payload, err = r.Payload()
	_, r.ID = w.says("alice", election.KindVote, payload, err)
	unled(0)
	payload, err = key.Payload(d.ID, election.Open{Registered: 1, Weight: 1})
	w.says("alice", election.KindBallot, payload, err)
	vote, _, err := trustees.Election.Encrypt(ledgertest.Key("v"), 1, [][]bool{{false, true}}, ledgertest.NewRand(1))
	must(t, err)
	s := &election.Statement{Network: w.g.Network(), Ballot: d.ID, Reg: r.ID, Action: election.ActionCast, Sealed: vote, N: 1}
	must(t, s.Sign(ledgertest.Key("v")))
	payload, err = s.Payload(d, r)
	w.says("alice", election.KindVote, payload, err)
	w.officer("alice", election.ActionClosing, d.ID)
	closed := w.officer("alice", election.ActionClose, d.ID)

	result := func() *election.Result {
		t.Helper()
		must(t, w.store.VerifySignatures(t.Context(), nil))
		must(t, w.elections.Update(t.Context()))
		r, err := w.elections.Result(t.Context(), d.ID, nil)
		must(t, err)
		at, err := w.elections.CountAt(t.Context(), d.ID, closed, nil)
		must(t, err)
		if at.Sealed.Opened() != r.Sealed.Opened() {
			t.Errorf("the count is open: %v in all, %v at the close", r.Sealed.Opened(), at.Sealed.Opened())
		}
		return r
	}
	first := result()
	if first.Close == nil || first.Sealed.Opened() || first.Questions[0].All.Sealed.Number != 1 {
		t.Fatalf("the ballot is %s with %+v", first.Phase, first.Questions[0].All)
	}
	sum, err := first.Sealed.Sum()
	must(t, err)
	say(1, trustees.Share(1, 1, sum))
	if r := result(); r.Sealed.Opened() {
		t.Error("one share opens the count")
	}
	say(2, trustees.Share(2, 1, sum))
	if r := result(); !r.Sealed.Opened() || r.Questions[0].All.Options[1].Number != 1 {
		t.Errorf("with both shares the totals are %+v", r.Questions[0].All)
	}

	// The registrar is not a cosigner, so it cites the other trustee's partial decryption only because
	// the summary needs it.
	lacks := func() string {
		t.Helper()
		s, err := w.elections.Summary(t.Context(), d.ID, nil, nil)
		must(t, err)
		return s.Lacks
	}
	w.reopen()
	steps := w.expect("a share is not cited", "")
	if lacks() == "" || w.elections.finished() {
		t.Error("the summary is complete, or the ballot finished, before the registrar has cited the share")
	}
	w.write(steps[0])
	w.expect("the share is cited")
	if lacks() != "" || !w.elections.finished() {
		t.Errorf("after the citation the summary lacks %q, or the ballot is unfinished", lacks())
	}

	// Every check that runs is appended to the proof cache, so its size counts them.
	file := filepath.Join(t.TempDir(), "proofs")
	restart := func(name string, wantIDs int) []byte {
		t.Helper()
		w.reopen()
		cache := CacheProofs(w.elections, file, slog.New(slog.DiscardHandler))
		if r := result(); !r.Sealed.Opened() || r.Questions[0].All.Options[1].Number != 1 {
			t.Errorf("%s: the totals are %+v", name, r.Questions[0].All)
		}
		must(t, cache.Close())
		raw, err := os.ReadFile(file)
		must(t, err)
		if len(raw) != wantIDs*ledger.HashSize {
			t.Fatalf("%s: the cache has %d bytes, want %d IDs", name, len(raw), wantIDs)
		}
		return raw
	}
	restart("without a cache", 2) // the card and the vote
	raw := restart("with a cache", 2)
	must(t, os.WriteFile(file, raw[:len(raw)-5], 0o600))
	if !bytes.Equal(restart("with a torn ID", 2), raw) {
		t.Error("the torn ID was not written again")
	}
	raw[0] ^= 1
	must(t, os.WriteFile(file, raw, 0o600))
	restart("with a damaged ID", 3)
}
