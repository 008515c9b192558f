package follow

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/nodetest"
)

// BenchmarkRequest measures a follower's request near the end of a ledger of three parties on disk,
// including the encoding of the response. Its cost must not depend on the ledger's size.
func BenchmarkRequest(b *testing.B) {
	for _, size := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("entries=", size), func(b *testing.B) {
			s := largeSource(b, size)
			for _, waiting := range []int{0, 1, 1000} {
				b.Run(fmt.Sprint("new=", waiting), func(b *testing.B) { benchmarkRequest(b, s, waiting) })
			}
		})
	}
}

func largeSource(b *testing.B, size int) *Source {
	dir := filepath.Join(b.TempDir(), "data")
	nodetest.WriteChain(b, dir, 1, func(_ int, put nodetest.Put) {
		for n := range size {
			put(nodetest.ChainParties[n/100%len(nodetest.ChainParties)], "note", n)
		}
	})
	d, _, err := store.OpenDir(b.Context(), dir, store.DirOptions{})
	nodetest.Must(b, err)
	b.Cleanup(func() { nodetest.Must(b, d.Close()) })

	s := sourceOf(d.Store)
	_, err = s.Live.Update(b.Context(), ledgertest.Start)
	nodetest.Must(b, err)
	return s
}

func benchmarkRequest(b *testing.B, s *Source, waiting int) {
	var q Query
	c := s.startOf(s.Chain.Last().Network(), &q)
	for i, party := range nodetest.ChainParties {
		o := ledgertest.Origin(party)
		passed := s.Live.Log(o).Confirmed
		if i == 0 {
			passed -= uint64(waiting)
		}
		last, err := s.Reader.Store().Get(b.Context(), store.Ref{Origin: o, Seq: passed - 1})
		nodetest.Must(b, err)
		c.logs[o] = position{Origin: o, Passed: passed, Last: last.Hash}
	}
	q.Cursor = c.String()
	noWait, cancel := context.WithCancel(b.Context())
	cancel()

	b.ReportAllocs()
	for b.Loop() {
		page, err := s.Next(noWait, q)
		nodetest.Must(b, err)
		if _, err := json.Marshal(page); err != nil || len(page.Events) != waiting {
			b.Fatalf("got %d events and the error %v, want %d events", len(page.Events), err, waiting)
		}
	}
}
