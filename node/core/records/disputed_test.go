package records_test

import (
	"bytes"
	"fmt"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

// Nodes with one digest find the same records, whether the evidence or the entry arrived first.
func TestFindInFrozenLog(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	n := ledgertest.NewNetwork(t, g)
	entry := n.Put("bob")
	early, late := nodetest.Opened(t, g, store.Options{}), nodetest.Opened(t, g, store.Options{})
	_, err := early.S.Ingest(t.Context(), entry, n.Put("alice", "bob"), n.Put("carol", "alice", "bob"))
	nodetest.Must(t, err)
	evidence, err := proof.Revoke(g, ledgertest.Key("bob"), 0)
	nodetest.Must(t, err)
	if !evidence.IsRevocation() {
		t.Error("a revocation is not recognised")
	}
	_, err = early.S.AddEvidence(t.Context(), evidence)
	nodetest.Must(t, err)
	var file bytes.Buffer
	_, err = early.ExportEntries(t.Context(), &file, nil)
	nodetest.Must(t, err)
	_, err = late.ImportEntries(t.Context(), &file, nil)
	nodetest.Must(t, err)

	_, content, err := records.ContentOf(&store.Stored{Entry: entry})
	nodetest.Must(t, err)
	for name, p := range map[string]*nodetest.Party{"early": early, "late": late} {
		for _, text := range []string{entry.Header.RecordUUID.String(), content.String(), fmt.Sprintf("%v/0", entry.Header.Origin)} {
			ref, err := records.ParseReference(text)
			nodetest.Must(t, err)
			found, err := p.Find(t.Context(), ref, "")
			if err != nil || len(found) != 1 || found[0].Hash != entry.Hash || !found[0].Disputed || !found[0].Standing.State.AtLeast(records.Backed) {
				t.Fatalf("the %s node finds %+v for %s: %v", name, found, text, err)
			}
			steps, err := records.CheckFound(t.Context(), p.Reader, &found[0])
			nodetest.Must(t, err)
			for _, step := range steps {
				if !step.OK {
					t.Errorf("the %s node: %s: %s", name, step.What, step.Detail)
				}
			}
			if has, err := p.Have(t.Context(), ref, ""); err != nil || !has.Held {
				t.Errorf("the %s node does not have %s: %v", name, text, err)
			}
		}
	}
}
