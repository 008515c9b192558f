package handover_test

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
)

func FuzzParseSplit(f *testing.F) {
	doc := ledgertest.Doc("a")
	first := handover.NewChain(ledgertest.Genesis(f, doc))
	one := handovertest.Extend(f, first, doc, ledger.Hash{1}, "a")
	split := handover.FindSplit(one, handovertest.Extend(f, first, doc, ledger.Hash{2}, "a"))
	f.Add(split.Bytes())
	f.Add(append(one.Bytes(), one.Bytes()...))
	f.Add(append(one.Bytes(), handovertest.Extend(f, first, doc, ledger.Hash{3}).Bytes()...))

	f.Fuzz(func(t *testing.T, raw []byte) {
		if got, err := handover.ParseSplit(raw); err == nil && got.ID() != split.ID() {
			t.Errorf("accepted successors that nobody signed: %s", raw)
		}
	})
}
