package store_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/transparency-dev/tessera"
	"github.com/transparency-dev/tessera/storage/posix"
	"golang.org/x/mod/sumdb/note"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
)

func pebbleStore(b *testing.B, g *ledger.Genesis) *store.Store {
	d, err := pebbledb.Open(b.TempDir(), pebbledb.Options{})
	must(b, err)
	s, _, err := store.Open(context.Background(), d, g, store.Options{Key: ledgertest.Key("alice")})
	must(b, err)
	b.Cleanup(func() { _ = s.Close(); _ = d.Close() })
	return s
}

func BenchmarkIngestRange(b *testing.B) {
	g := ledgertest.Genesis(b, ledgertest.Doc("alice", "bob"))
	n := ledgertest.NewNetwork(b, g)
	for range b.N {
		n.Put("bob")
	}
	s := pebbleStore(b, g)
	b.ResetTimer()
	var window []store.Pending
	for from := 0; from < b.N; from += 256 {
		p, err := s.Prepare(n.Entries[from:min(from+256, b.N)], store.LastSignature)
		must(b, err)
		pending, err := s.SubmitPrepared(b.Context(), p)
		must(b, err)
		window = append(window, pending)
		if len(window) == 4 {
			_, err := window[0].Wait(b.Context())
			must(b, err)
			window = window[1:]
		}
	}
	for _, p := range window {
		_, err := p.Wait(b.Context())
		must(b, err)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "entries/s")
}

// BenchmarkAppend lets many writers store PYVNODE_ENTRIES records, each of whom waits until his own is durable. Beside it,
// Tessera does the same with the same bytes. It signs a checkpoint now and then, and we sign every entry.
func BenchmarkAppend(b *testing.B) {
	g := ledgertest.Genesis(b, ledgertest.Doc("alice"))
	drafts := make([]*ledger.Draft, ledgertest.Number(b, "PYVNODE_ENTRIES", 20_000))
	for i := range drafts {
		drafts[i] = ledgertest.Draft(b, g, "vote", i)
	}
	for _, writers := range []int{64, 2048} {
		b.Run(fmt.Sprintf("pyvnode/writers=%d", writers), func(b *testing.B) {
			for b.Loop() {
				s := pebbleStore(b, g)
				writeAll(b, writers, drafts, func(d *ledger.Draft) error {
					_, err := s.Append(b.Context(), d)
					return err
				})
			}
		})
		b.Run(fmt.Sprintf("tessera/writers=%d", writers), func(b *testing.B) {
			for b.Loop() {
				log := tesseraLog(b, writers)
				writeAll(b, writers, drafts, func(d *ledger.Draft) error {
					_, err := log.Add(b.Context(), tessera.NewEntry(d.Record))()
					return err
				})
			}
		})
	}
}

func writeAll(b *testing.B, writers int, drafts []*ledger.Draft, write func(*ledger.Draft) error) {
	begin := time.Now()
	var next atomic.Int64
	var wg sync.WaitGroup
	for range writers {
		wg.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(drafts)); i = next.Add(1) - 1 {
				if err := write(drafts[i]); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	b.ReportMetric(float64(len(drafts))/time.Since(begin).Seconds(), "records/s")
	b.ReportMetric(0, "ns/op")
}

// tesseraLog returns a log on disk that takes a batch as soon as all writers wait for it.
func tesseraLog(b *testing.B, writers int) *tessera.Appender {
	ctx, end := context.WithCancel(context.WithoutCancel(b.Context())) // it also has to stop
	driver, err := posix.New(ctx, posix.Config{Path: b.TempDir()})
	must(b, err)
	secret, _, err := note.GenerateKey(rand.Reader, "example.org/log")
	must(b, err)
	signer, err := note.NewSigner(secret)
	must(b, err)
	log, stop, _, err := tessera.NewAppender(ctx, driver,
		tessera.NewAppendOptions().WithCheckpointSigner(signer).WithBatching(uint(writers), 5*time.Millisecond).WithCheckpointInterval(time.Second))
	must(b, err)
	b.Cleanup(func() {
		must(b, stop(ctx))
		end()
	})
	return log
}
