package store_test

import (
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/store/storetest"
)

// TestRoute checks that a route survives a restart, and that only a route raises the format.
func TestRoute(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	history := ledgertest.NewNetwork(t, g)
	alice := ledgertest.Origin("alice")
	d := storetest.NewMemory()

	for seq, c := range []struct {
		route  store.Route
		from   string
		sent   uint8
		hops   uint32
		known  bool
		format string
	}{
		{store.NoRoute, "alice", 0, 1, false, `"format":2`},
		{store.BySync, "alice", 0, 1, true, `"format":3`},
		{store.BySync, "carol", 0, 1, false, `"format":3`},
		{store.BySync, "carol", 16, 16, true, `"format":3`},
		{store.BySync, "alice", 17, 1, false, `"format":3`},
		{store.ByLink, "carol", 2, 2, true, `"format":3`},
		{store.ByLink, "carol", 1, 1, false, `"format":3`}, // carol has imported it
	} {
		history.Put("alice")
		s, _, err := store.Open(ctx, d, g, store.Options{})
		must(t, err)
		p := s.NewPipeline(ctx, 0, nil)
		must(t, p.AddPulled(history.Entries[seq:], store.Delivery{Route: c.route, From: ledgertest.Origin(c.from), Hops: []uint8{c.sent}}))
		_, err = p.Close()
		must(t, err)
		must(t, s.Close())

		s, _, err = store.Open(ctx, d, g, store.Options{ReadOnly: true})
		must(t, err)
		e, err := s.Get(ctx, store.Ref{Origin: alice, Seq: uint64(seq)})
		must(t, err)
		meta, err := d.Get(ctx, raw.Key(raw.KeyMeta))
		must(t, err)
		if e.Route != c.route || e.Hops != c.hops || e.HopsKnown(ledgertest.Origin("bob")) != c.known || !strings.Contains(string(meta), c.format) {
			t.Errorf("%+v: got route %d, %d hops, direct %v, %s", c, e.Route, e.Hops, e.Direct, meta)
		}
		must(t, s.Close())
	}
}

func TestPipelineRoute(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	history := ledgertest.NewNetwork(t, g)
	history.Put("alice")
	s, _, err := store.Open(ctx, storetest.NewMemory(), g, store.Options{})
	must(t, err)

	p := s.NewPipeline(ctx, 3, nil)
	p.SetRoute(store.ByLink, ledgertest.Origin("carol"))
	must(t, p.Add(history.Entries))
	_, err = p.Close()
	must(t, err)

	e, err := s.Get(ctx, store.Ref{Origin: ledgertest.Origin("alice")})
	must(t, err)
	if e.Route != store.ByLink || e.Hops != 3 {
		t.Errorf("got route %d and %d hops, want a link and 3", e.Route, e.Hops)
	}
	must(t, s.Close())
}
