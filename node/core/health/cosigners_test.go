package health

import (
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/p2p/netstatus"
)

func TestOnlyACosignerVouchesForAll(t *testing.T) {
	t.Parallel()
	own, cosigner := ledgertest.Origin("alice"), ledgertest.Origin("bob")
	doc := ledgertest.Doc("alice", "bob", "carol")
	doc.Cosigners = []ledger.Origin{own, cosigner}
	doc.Quorum = 2
	g := ledgertest.Genesis(t, doc)
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()

	// In an empty ledger, no party has a record left to vouch for.
	live := livecount.New(s, own)
	if _, err := live.Update(t.Context(), time.Now()); err != nil {
		t.Fatal(err)
	}
	for _, p := range PartiesOf(s, live, own, new(netstatus.Overview), nil, nil) {
		if !p.Own && p.VouchesForAll != (p.Origin == cosigner) {
			t.Errorf("%v: Cosigner is %v, and VouchesForAll is %v", p.Origin, p.Cosigner, p.VouchesForAll)
		}
	}
}
