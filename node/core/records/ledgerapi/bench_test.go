//go:build unix

package ledgerapi_test

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/nodetest"
)

// Each of the writers puts one record with each key.
var writers = []string{"alice", "bob", "carol", "dave"}

// BenchmarkHistory looks up random keys in a ledger on disk. The cost must not depend on the ledger's
// size. It also reports the processor time of a lookup, and that of indexing one record.
func BenchmarkHistory(b *testing.B) {
	for _, size := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("records=", size), func(b *testing.B) {
			keys := size / len(writers)
			data := b.TempDir()
			fillWithKeys(b, data, keys)
			d, _, err := store.OpenDir(b.Context(), data, store.DirOptions{Options: store.Options{ReadOnly: true}})
			nodetest.Must(b, err)
			defer func() { nodetest.Must(b, d.Close()) }()
			openIndex := func() *keyindex.Index {
				return keyindex.New(records.NewReader(d.Store, nil), data, slog.New(slog.DiscardHandler))
			}
			index := openIndex()
			defer func() { index.Close() }()

			random := rand.New(rand.NewPCG(1, 1))
			lookUp := func() {
				req := ledgerapi.HistoryRequest{Kind: "order", Key: fmt.Append(nil, random.IntN(keys))}
				if page, err := ledgerapi.History(b.Context(), index, nil, req, nil); err != nil || len(page.Rows) != len(writers) {
					b.Fatalf("got %+v, %v", page, err)
				}
			}
			start := processorTime(b)
			lookUp()

			// Closing waits for the compaction that indexing has started, which is no cost of lookups.
			index.Close()
			index = openIndex()
			lookUp()
			built := processorTime(b)

			b.ReportAllocs()
			for b.Loop() {
				lookUp()
			}
			b.ReportMetric(float64(processorTime(b)-built)/float64(b.N), "cpu-ns/op")
			b.ReportMetric(float64(built-start)/float64(size), "index-cpu-ns/record")
		})
	}
}

func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	nodetest.Must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func fillWithKeys(b *testing.B, data string, keys int) {
	g := ledgertest.Genesis(b, ledgertest.Doc(writers...))
	nodetest.Must(b, store.CreateDir(b.Context(), data, g))
	d, _, err := store.OpenDir(b.Context(), data, store.DirOptions{Staging: true})
	nodetest.Must(b, err)

	var filling errgroup.Group
	for i, writer := range writers {
		at := ledgertest.Start.Add(time.Duration(i) * time.Hour)
		filling.Go(func() error { return fillLog(b, d.Store, writer, at, keys) })
	}
	nodetest.Must(b, filling.Wait())
	nodetest.Must(b, d.Close())
}

func fillLog(b *testing.B, s *store.Store, writer string, at time.Time, keys int) error {
	g := s.Genesis()
	log := ledgertest.NewNetwork(b, g)
	for key := range keys {
		header, err := document.Header("order", fmt.Sprint(key), at.Add(time.Duration(key)*time.Second))
		if err != nil {
			return err
		}
		draft, err := livecount.DraftAs(b.Context(), g, header, "order", ledgertest.Texts("by", writer), nil, 1)
		if err != nil {
			return err
		}
		log.PutDraft(writer, draft)

		if len(log.Entries) == store.RangeEntries || key == keys-1 {
			if _, err := s.IngestRange(b.Context(), log.Entries); err != nil {
				return err
			}
			log.Entries = nil
		}
	}
	return nil
}
