package proof_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
)

// TestVerifier checks that the Python verifier gives the same reasons for receipts as this
// package, and accepts the same evidence, for the kinds that it checks.
func TestVerifier(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	ledgertest.VerifierFile(t, vectorsFile)
	w := newWorld(t)
	var cases []ledgertest.Case
	add := func(name string, raw []byte) {
		c := ledgertest.Case{Name: name}
		ev, err := proof.ParseEvidence(raw)
		if err == nil {
			err = ev.Verify(w.genesis)
		}
		if err != nil {
			c.Reason = err.Error()
		}
		var file bytes.Buffer
		f, err := ledger.NewEntryFileWriter(&file, w.genesis)
		must(t, err)
		must(t, f.WriteEvidence(raw))
		must(t, f.Close())
		c.Export = file.Bytes()
		cases = append(cases, c)
	}
	for i, a := range w.accusations() {
		ev, err := a.evidence()
		must(t, err)
		add(a.name, ev.Bytes())
		if !slices.Contains([]proof.Kind{proof.KindConflict, proof.KindBadSignature, proof.KindDoubleCitation}, a.kind) {
			continue
		}
		for at := i; at < len(ev.Bytes()); at += 193 {
			changed := bytes.Clone(ev.Bytes())
			changed[at] ^= 1 << (at % 8)
			add(fmt.Sprintf("%s with another byte %d", a.name, at), changed)
		}
	}
	ledgertest.Verifier(t, w.genesis, cases)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
