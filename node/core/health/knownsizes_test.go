package health

import (
	"maps"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// openObserver returns an empty store, and a function that adds the network's new entries to it.
func openObserver(t *testing.T, n *ledgertest.Network) (s *store.Store, receive func()) {
	t.Helper()
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), n.Genesis, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })

	return s, func() {
		t.Helper()
		if _, err := s.Ingest(t.Context(), n.Entries[s.Held().Entries:]...); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSignedEntriesCorrectAnOldReport(t *testing.T) {
	t.Parallel()
	n := ledgertest.NewNetwork(t, ledgertest.Genesis(t, ledgertest.Doc("alice", "bob", "carol")))
	s, receive := openObserver(t, n)
	known := NewKnownSizes(s)

	n.Put("alice")
	receive()
	report := s.Frontier()
	expect := func(when string, want map[string]uint64) {
		t.Helper()
		receive()
		got, err := known.Of(t.Context(), ledgertest.Origin("bob"), report, SizesOf(s.Frontier()))
		maps.DeleteFunc(got, func(_ ledger.Origin, size uint64) bool { return size == 0 })
		if err != nil || !maps.Equal(got, sizesOf(want)) {
			t.Errorf("%s: got %v and %v, want %v", when, got, err, want)
		}
	}

	n.Put("alice")
	n.Put("carol")
	expect("before bob has written", map[string]uint64{"alice": 1})

	n.Put("bob", "carol")
	for range 600 {
		n.Put("alice")
		n.Put("bob", "alice")
	}
	expect("long after bob cited carol", map[string]uint64{"alice": 602, "bob": 601, "carol": 1})

	n.Put("carol")
	n.Put("bob")
	expect("after a record that bob has not cited", map[string]uint64{"alice": 602, "bob": 602, "carol": 1})

	n.Put("bob", "carol")
	expect("after bob has cited it", map[string]uint64{"alice": 602, "bob": 603, "carol": 2})
}
