package audit_test

import (
	"bytes"
	"os"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
)

// The audit and the Python verifier agree on whether an earlier ledger, with or without frozen logs, is
// the one that its successor names.
func TestEarlierLedgerMatchesItsSuccessor(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	auditOf := func(file []byte) *audit.Report {
		r, err := audit.EntryFile(t.Context(), bytes.NewReader(file), audit.Options{})
		check(err)
		return r
	}

	var cases []ledgertest.Case
	for _, name := range []string{"plain", "liars", "alarm"} {
		earlier, err := os.ReadFile("../election/testdata/histories/" + name + ".entries")
		check(err)
		first, err := ledger.NewEntryFileReader(bytes.NewReader(earlier))
		check(err)

		for reason, digest := range map[string]ledger.Hash{"": *auditOf(earlier).Digest, "link": {1}} {
			chain := handovertest.Extend(t, handover.NewChain(first.Genesis()), ledgertest.Doc("alice"), digest)
			var file bytes.Buffer
			w, err := ledger.NewChainFileWriter(&file, chain.Last(), chain.Bytes(), 1)
			check(err)
			check(w.Close())
			file.Write(earlier)

			r := auditOf(file.Bytes())
			alarm := slices.ContainsFunc(r.Warnings, func(w audit.Warning) bool { return w.Reason == audit.WarnAlarm })
			if r.Clean() != (reason == "") || alarm != (name == "alarm") {
				t.Errorf("%s %s: findings %v, warnings %v", name, reason, r.Findings, r.Warnings)
			}
			cases = append(cases, ledgertest.Case{Name: name + " " + reason, Reason: reason, Export: file.Bytes()})
		}
	}

	// Only a certified predecessor has to be in the file.
	for reason, signers := range map[string][]string{"": nil, "link": {"alice"}} {
		doc := ledgertest.Doc("alice")
		chain := handovertest.Extend(t, handover.NewChain(ledgertest.Genesis(t, doc)), doc, ledger.Hash{1}, signers...)
		var file bytes.Buffer
		w, err := ledger.NewChainFileWriter(&file, chain.Last(), chain.Bytes(), 0)
		check(err)
		check(w.Close())
		if r := auditOf(file.Bytes()); r.Clean() != (reason == "") {
			t.Errorf("missing, signed by %v: findings %v", signers, r.Findings)
		}
		cases = append(cases, ledgertest.Case{Name: "missing " + reason, Reason: reason, Export: file.Bytes()})
	}
	ledgertest.Verifier(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), cases)
}
