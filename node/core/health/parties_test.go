package health

import (
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/p2p/netstatus"
)

func TestCosignerVouchesForAllOnlyByACurrentCount(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()

	own := ledgertest.Origin("alice")
	live := livecount.New(s, own)
	count := func() {
		if _, err := live.Update(t.Context(), time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	put := func(name string, n int, cited ...ledger.Citation) ledger.Citation {
		log := ledger.Log{Origin: ledgertest.Origin(name)}
		e, err := log.Sign(g, ledgertest.Key(name), ledgertest.Draft(t, g, "note", n), cited, time.Now().UnixMilli(), nil)
		if err == nil {
			_, err = s.Ingest(t.Context(), e)
		}
		if err != nil {
			t.Fatal(err)
		}
		return e.Citation()
	}
	expect := func(when string, want bool) {
		t.Helper()
		for _, p := range PartiesOf(s, live, own, new(netstatus.Overview), nil, nil) {
			if p.Origin == ledgertest.Origin("bob") && p.VouchesForAll != want {
				t.Errorf("%s: VouchesForAll is %v", when, p.VouchesForAll)
			}
		}
	}

	put("bob", 2, put("alice", 1))
	expect("before the first count", false)
	count()
	expect("after the count", true)
	put("carol", 3)
	expect("with a record that is not counted yet", false)
	count()
	expect("with another party's record that bob has not cited", false)
}

func TestCosignerThatHasNotJoinedASuccessorVouchesForNothing(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol"))
	chain := handovertest.Extend(t, handover.NewChain(ledgertest.Genesis(t, doc)), doc, ledger.Hash{1}, "alice", "bob")
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), chain.Last(), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()

	own := ledgertest.Origin("alice")
	live := livecount.New(s, own)
	if _, err := live.Update(t.Context(), time.Now()); err != nil {
		t.Fatal(err)
	}
	for _, p := range PartiesOf(s, live, own, new(netstatus.Overview), nil, nil) {
		if p.VouchesForAll {
			t.Errorf("%v vouches for the earlier records", p.Origin)
		}
	}
}

func TestPartyIsTheSameOnlyByItsDigest(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*Party)
		want   Mood
	}{
		"same digest":   {func(*Party) {}, Good},
		"other digest":  {func(p *Party) { p.Peer.Agrees = false }, Warn},
		"no digest yet": {func(p *Party) { p.Peer = new(Peer) }, None},
		"not connected": {func(p *Party) { p.Peer = nil }, None},
		"offline":       {func(p *Party) { p.Away = new(time.Time) }, Bad},
		"silent":        {func(p *Party) { p.Silent = new(livecount.Since) }, Bad},
		"forked":        {func(p *Party) { p.Disputed = new(uint64) }, Bad},
	} {
		p := Party{Peer: &Peer{PeerInfo: netstatus.PeerInfo{Digest: new(ledger.Hash), Agrees: true}}}
		c.change(&p)
		if mood, state := p.describe(new(netstatus.Overview)); mood != c.want || (state == "the same as here") != (c.want == Good) {
			t.Errorf("%s: %s, %q", name, mood, state)
		}
	}
}
