package ledgerapi_test

import (
	"encoding/base64"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/nodetest"
)

// BenchmarkState reads a full page of keys from a ledger on disk. Neither its time nor the live heap may grow
// with the number of keys, or with that of one key's records.
func BenchmarkState(b *testing.B) {
	size := ledgertest.Number(b, "PYVNODE_ENTRIES", 1_000_000)
	for _, c := range []struct{ records, keys int }{{size / 10, 200}, {size / 10, size / 10}, {size, size}} {
		b.Run(fmt.Sprintf("records=%d/keys=%d", c.records, c.keys), func(b *testing.B) {
			data := b.TempDir()
			fillWithUpdates(b, data, c.records, c.keys)
			d, _, err := store.OpenDir(b.Context(), data, store.DirOptions{Options: store.Options{ReadOnly: true}})
			nodetest.Must(b, err)
			defer func() { nodetest.Must(b, d.Close()) }()
			r := records.NewReader(d.Store, nil)
			index := keyindex.New(r, data, slog.New(slog.DiscardHandler))
			defer index.Close()
			source := &follow.Source{Reader: r, Live: r.Count(), Chain: handover.NewChain(r.Genesis())}

			random := rand.New(rand.NewPCG(1, 1))
			readPage := func() {
				req := ledgerapi.StateRequest{Kind: "order"}
				if first := random.IntN(c.keys - 199); first > 0 {
					req.After = base64.RawURLEncoding.EncodeToString([]byte(numberedKey(first - 1)))
				}
				if page, err := ledgerapi.State(b.Context(), source, index, req); err != nil || len(page.Rows) != 200 {
					b.Fatalf("got %+v, %v", page, err)
				}
			}
			readPage() // builds the index
			for b.Loop() {
				readPage()
			}

			var memory runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&memory)
			b.ReportMetric(float64(memory.HeapAlloc>>20), "heap-MiB")
		})
	}
}

func numberedKey(n int) string { return fmt.Sprintf("order-%07d", n) }

// fillWithUpdates writes one record for each key. All further records replace one another under the last key.
func fillWithUpdates(b *testing.B, data string, count, keys int) {
	g := ledgertest.Genesis(b, ledgertest.Doc("alice", "bob"))
	nodetest.Must(b, store.CreateDir(b.Context(), data, g))
	d, _, err := store.OpenDir(b.Context(), data, store.DirOptions{Staging: true})
	nodetest.Must(b, err)
	pipeline := d.NewPipeline(b.Context(), 0, nil)

	logs := ledgertest.NewNetwork(b, g)
	parties := []string{"alice", "bob"}
	var last record.ContentID
	for n := range count {
		update := document.Update{Key: numberedKey(min(n, keys-1))}
		if n >= keys {
			update.Replaces = []record.ContentID{last}
		}
		payload, err := document.Payload("order", []byte(`{"status":"ordered"}`))
		nodetest.Must(b, err)
		update.AddTo(payload)
		header, err := document.Header("order", update.Key, ledgertest.Start.Add(time.Duration(n)*time.Second))
		nodetest.Must(b, err)
		draft, err := livecount.DraftAs(b.Context(), g, header, "order", payload, nil, 1)
		nodetest.Must(b, err)

		last = draft.Facts.ContentID
		logs.PutDraft(parties[n%2], draft, parties[1-n%2])
		if len(logs.Entries) == store.RangeEntries || n == count-1 {
			nodetest.Must(b, pipeline.AddVerified(logs.Entries))
			logs.Entries = nil
		}
	}
	_, err = pipeline.Close()
	nodetest.Must(b, err)
	nodetest.Must(b, d.Close())
}
