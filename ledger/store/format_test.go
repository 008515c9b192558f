package store_test

import (
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/store/storetest"
)

// TestRejoin: entries that stood beside their log, because of evidence that is gone, go on where it ends.
func TestRejoin(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	history := ledgertest.NewNetwork(t, g)
	history.Put("alice")
	history.Put("alice")
	history.Put("bob", "alice")
	history.Put("alice", "bob")
	d := storetest.NewMemory()
	s := open(t, d, g, "bob")
	_, err := s.Ingest(t.Context(), history.Entries[0])
	must(t, err)
	for _, e := range history.Entries[1:] {
		value := raw.EncodeValue(e)
		raw.SetHops(value, raw.BranchHops)
		must(t, d.Put(t.Context(), raw.Key(raw.BranchKey(e.Header.Origin, e.Header.Seq, e.Hash)), value))
	}
	must(t, s.Close())
	s = open(t, d, g, "bob")
	must(t, s.Rejoin(t.Context()))
	if got := s.Held().Entries; got != 4 {
		t.Errorf("%d entries", got)
	}
	must(t, s.Close())
	auditClean(t, d, g)
}
