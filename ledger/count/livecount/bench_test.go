package livecount_test

import (
	"slices"
	"testing"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
)

// BenchmarkLive counts a ledger on disk that four cosigners wrote, from the beginning. Beside it
// stands how long the same entries take to be read and decoded. PYVNODE_ENTRIES is
// how many there are.
func BenchmarkLive(b *testing.B) {
	written := ledgertest.Vouching(b, ledgertest.Number(b, "PYVNODE_ENTRIES", 100_000))
	d, err := pebbledb.Open(b.TempDir(), pebbledb.Options{})
	must(b, err)
	s := open(b, d, written.Genesis, store.Options{})
	for some := range slices.Chunk(written.Entries, 1000) {
		_, err := s.Ingest(b.Context(), some...)
		must(b, err)
	}
	written = nil
	for b.Loop() {
		begin := time.Now()
		read := 0
		for _, err := range s.Added(b.Context(), nil, s.Held()) {
			must(b, err)
			read++
		}
		reading := time.Since(begin)
		l := livecount.New(s, ledgertest.Origin("alice"))
		begin = time.Now()
		_, err := l.Update(b.Context(), time.Now())
		must(b, err)
		counting := time.Since(begin)
		if l.Events().Confirmed == 0 {
			b.Fatal("nothing is confirmed")
		}
		n := float64(read)
		b.ReportMetric(float64(reading.Nanoseconds())/n, "read-ns/entry")
		b.ReportMetric(float64(counting.Nanoseconds())/n, "read-and-count-ns/entry")
		b.ReportMetric(float64((counting-reading).Nanoseconds())/n, "count-ns/entry")
		b.ReportMetric(0, "ns/op")
	}
}
