package store_test

import (
	"errors"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store/storetest"
)

// TestSoundness: of the disputed entries that a store holds it is found out which are sound, on all
// branches, from any of them, and also when better evidence moves the freeze.
func TestSoundness(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("bob", "mallory")))
	d := storetest.NewMemory()
	s := open(t, d, g, "")
	b := newBranches(t, g, s)
	change := func(e *ledger.Entry, key string, change func(h *ledger.Header)) *ledger.Entry {
		h := e.Header
		change(&h)
		return ledger.Sign(ledgertest.Key(key), h, e.Record)
	}
	after := func(e, like *ledger.Entry, root ledger.Hash) *ledger.Entry {
		return change(like, "mallory", func(h *ledger.Header) {
			h.Seq, h.Prev, h.Height, h.Root = e.Header.Seq+1, e.Hash, e.Header.Height+1, root
		})
	}
	unsigned := change(b.second[4], "bob", func(h *ledger.Header) { h.Time++ })
	rootless := change(b.second[4], "mallory", func(h *ledger.Header) { h.Root[0] ^= 1 })
	tree := ledger.Tree{}
	for _, e := range b.second[:6] {
		tree.Append(e.Hash)
	}
	repeated := after(b.second[5], b.second[3], tree.Root()) // the record of an entry of its branch
	before := after(b.second[5], b.main[0], tree.Root())     // of an undisputed one
	other := after(b.second[5], b.main[3], tree.Root())      // of another branch, which is none of its business
	tree = ledger.Tree{}
	for _, e := range append(b.second[:4:4], unsigned) {
		tree.Append(e.Hash)
	}
	behind := after(unsigned, b.second[5], tree.Root()) // right but for what it follows
	_, err := s.IngestDisputed(t.Context(), unsigned, rootless, repeated, before, other, behind)
	must(t, err)

	x := s.NewSoundness()
	all := func() {
		t.Helper()
		for _, c := range []struct {
			e    *ledger.Entry
			want ledger.Reason // none if it is sound
		}{
			{b.third[5], ""}, {b.main[6], ""}, {b.main[2], ""}, {other, ""}, {b.second[6], ""}, {b.second[2], ""},
			{behind, ledger.ReasonPrev}, {unsigned, ledger.ReasonSignature}, {rootless, ledger.ReasonRoot},
			{repeated, ledger.ReasonRepeated}, {before, ledger.ReasonRepeated},
		} {
			err := x.Check(t.Context(), c.e)
			var bad *ledger.InvalidError
			switch {
			case err != nil && !errors.As(err, &bad):
				t.Fatal(err)
			case c.want == "" && err != nil, c.want != "" && (bad == nil || bad.Reason != c.want):
				t.Errorf("entry %d: %v, want %q", c.e.Header.Seq, err, c.want)
			}
		}
	}
	all()
	all()
	var bad *ledger.InvalidError
	if err := x.Check(t.Context(), b.main[1]); err == nil || errors.As(err, &bad) {
		t.Errorf("an undisputed entry: %v", err)
	}
	h := b.main[1].Header
	h.Time++
	ev, err := proof.Fork(g, b.main[1], ledger.Sign(ledgertest.Key("mallory"), h, nil))
	must(t, err)
	_, err = s.AddEvidence(t.Context(), ev)
	must(t, err)
	must(t, x.Check(t.Context(), b.main[1]))
	all()
	must(t, s.Close())
}
