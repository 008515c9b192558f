package ledgerapi_test

import (
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/nodetest"
)

// confirmedOrder returns the entries with which alice stores the key A1, and another party confirms it.
func confirmedOrder(t *testing.T, g *ledger.Genesis, value, confirmer string) []*ledger.Entry {
	update := document.Update{Key: "A1"}
	payload, err := document.Payload("order", []byte(value))
	nodetest.Must(t, err)
	update.AddTo(payload)
	header, err := document.Header("order", update.Key, ledgertest.Start)
	nodetest.Must(t, err)
	draft, err := livecount.DraftAs(t.Context(), g, header, "order", payload, nil, 1)
	nodetest.Must(t, err)

	logs := ledgertest.NewNetwork(t, g)
	logs.PutDraft("alice", draft)
	logs.Put(confirmer, "alice")
	logs.Put("alice", confirmer)
	return logs.Entries
}

// stateAfterStart lists the orders of a node that has not counted its confirmations yet.
func stateAfterStart(t *testing.T, chain *handover.Chain, entries []*ledger.Entry) (*client.StatePage, error) {
	p := nodetest.Opened(t, chain.Last(), store.Options{})
	for arrival := storetest.NewArrival(p.S, rand.New(rand.NewPCG(1, 1)), entries); arrival.Step(t); {
	}
	live := livecount.New(p.S, p.Own)
	p.Reader.VouchedBy(records.Counting(live))
	p.Link(handovertest.Archive{Links: chain})

	index := keyindex.New(p.Reader, "", slog.New(slog.DiscardHandler))
	defer index.Close()
	source := &follow.Source{Reader: p.Reader, Live: live, Chain: chain}
	return ledgerapi.State(t.Context(), source, index, ledgerapi.StateRequest{Kind: "order"})
}

func TestStateIsCompleteOrFails(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol"))
	g := ledgertest.Genesis(t, doc)
	chain := handover.NewChain(g)
	entries := confirmedOrder(t, g, "1", "bob")

	if page, err := stateAfterStart(t, chain, entries); err != nil || len(page.Rows) != 1 {
		t.Errorf("before the count: got %+v, %v", page, err)
	}

	bothBranches := slices.Concat(entries, confirmedOrder(t, g, "2", "carol"))
	if _, err := stateAfterStart(t, chain, bothBranches); nodetest.Reason(err) != "alarm" {
		t.Errorf("with two confirmed branches: got %v", err)
	}

	later := handovertest.Extend(t, chain, doc, ledger.Hash{1}, "alice", "bob")
	if _, err := stateAfterStart(t, later, confirmedOrder(t, later.Last(), "1", "bob")); nodetest.Reason(err) != "earlier-missing" {
		t.Errorf("without the earlier ledger: got %v", err)
	}
}
