package ledgerapi_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/client"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/nodetest"
)

func TestHistoryCountsOnlyForRecordsWithoutACheckpoint(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob")))
	network := ledgertest.NewNetwork(t, g)
	for i, key := range []string{"covered", "recent"} {
		header, err := document.Header("order", key, ledgertest.Start.Add(time.Duration(i)*time.Second))
		nodetest.Must(t, err)
		draft, err := livecount.DraftAs(t.Context(), g, header, "order", ledgertest.Texts("key", key), nil, 1)
		nodetest.Must(t, err)
		network.PutDraft("bob", draft)
	}
	p := nodetest.Opened(t, g, store.Options{})
	_, err := p.S.IngestRange(t.Context(), network.Entries)
	nodetest.Must(t, err)

	counted := false
	p.Reader.ShowCounting(func(uint64, uint64) { counted = true })
	index := keyindex.New(p.Reader, "", slog.New(slog.DiscardHandler))
	defer index.Close()
	stateOf := func(key string) client.State {
		req := ledgerapi.HistoryRequest{Kind: "order", Key: []byte(key)}
		page, err := ledgerapi.History(t.Context(), index, nil, req, func(_ context.Context, at store.Ref) bool {
			return at.Seq == 0
		})
		if err != nil || len(page.Rows) != 1 {
			t.Fatalf("key %s: got %+v, %v", key, page, err)
		}
		return page.Rows[0].State
	}

	if state := stateOf("covered"); state != client.Confirmed || counted {
		t.Errorf("with a checkpoint: the state is %s, and counted is %v", state, counted)
	}
	if state := stateOf("recent"); state != client.Recorded || !counted {
		t.Errorf("without a checkpoint: the state is %s, and counted is %v", state, counted)
	}
}
