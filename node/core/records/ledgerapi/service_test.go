package ledgerapi_test

import (
	"math/rand/v2"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/nodetest"
)

func TestReceiptRefusesAnAmbiguousHeader(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	header, err := document.Header("note", "order-17", ledgertest.Start)
	nodetest.Must(t, err)
	network := ledgertest.NewNetwork(t, g)
	var entries []*ledger.Entry
	for _, party := range []string{"alice", "bob"} {
		draft, err := livecount.DraftAs(t.Context(), g, header, "note", ledgertest.Texts("by", party), nil, 1)
		nodetest.Must(t, err)
		entries = append(entries, network.PutDraft(party, draft))
	}

	s := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("carol")}).S
	for a := storetest.NewArrival(s, rand.New(rand.NewPCG(1, 1)), entries); a.Step(t); {
	}
	service := ledgerapi.Service{Source: follow.Source{Reader: records.NewReader(s, nil)}}
	_, err = service.Receipt(t.Context(), ledgerapi.Lookup{Ref: records.Reference{Header: &header}})
	if err == nil || explain.Error(err).Reason != "ambiguous" {
		t.Errorf("got %v, want the reason ambiguous", err)
	}
}
