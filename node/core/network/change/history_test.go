package change

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
)

func TestNewPartyUnderAnOldNameIsNoNewKey(t *testing.T) {
	t.Parallel()
	withOak := func(key string) *ledger.Genesis {
		doc := ledgertest.Doc("office", key)
		doc.Parties = ledger.Parties{ledgertest.Origin(key): "Oak"}
		return ledgertest.Genesis(t, doc)
	}
	old := withOak("first")
	chain := &handover.Chain{First: old, Links: []handover.Link{{Genesis: withOak("second"), Certified: true}}}
	noKeyReplaced := map[ledger.Hash]map[ledger.Origin]ledger.Origin{old.Network(): nil}

	for _, p := range History(chain, noKeyReplaced)[1].Parties {
		if p.Key == ledgertest.Origin("second") && p.Change != Added {
			t.Errorf("the new party's change is %q", p.Change)
		}
	}
}
