package records

import (
	"bytes"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

func TestRecordIsIntactOnlyIfEveryStepPasses(t *testing.T) {
	t.Parallel()
	n := ledgertest.Vouching(t, 20)
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), n.Genesis, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	if _, err := s.Ingest(t.Context(), n.Entries...); err != nil {
		t.Fatal(err)
	}
	r := NewReader(s, nil)
	intact := n.Entries[slices.IndexFunc(n.Entries, func(e *ledger.Entry) bool {
		return e.Header.Seq > 0 && len(e.Header.Seen) > 0
	})]

	for _, c := range []struct {
		step   string
		change func(*ledger.Entry)
	}{
		{"It is a record in its one form", func(e *ledger.Entry) { e.Record = []byte("no record") }},
		{"Its hash is that of its content", func(e *ledger.Entry) { e.Record = []byte("no record") }},
		{"The entry names this record", func(e *ledger.Entry) { e.Record = bytes.Clone(n.Entries[0].Record) }},
		{"Its node may write here", func(e *ledger.Entry) { e.Header.Origin = ledgertest.Origin("mallory") }},
		{"Its node signed it", func(e *ledger.Entry) { e.Signature[0] ^= 1 }},
		{"It follows the entry before it", func(e *ledger.Entry) { e.Header.Prev[0] ^= 1 }},
		{"What it cites is here", func(e *ledger.Entry) { e.Header.Seen[0].Hash[0] ^= 1 }},
	} {
		passes := func(e *ledger.Entry) bool {
			return slices.ContainsFunc(r.check(t.Context(), e), func(s Checked) bool { return s.What == c.step && s.OK })
		}
		damaged, err := ledger.DecodeEntry(intact.Append(nil))
		if err != nil {
			t.Fatal(err)
		}
		c.change(damaged)

		if !passes(intact) || passes(damaged) {
			t.Errorf("%s: %v for the intact entry, and %v for the damaged one", c.step, passes(intact), passes(damaged))
		}
	}
}

func TestZeroStandingIsNotKnown(t *testing.T) {
	t.Parallel()
	var s Standing
	if s.State.AtLeast(Recorded) || s.String() != "not known" {
		t.Errorf("a zero standing is %q", s)
	}
}
