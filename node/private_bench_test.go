package node

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/nodetest"
	"pyvnode/p2p"
)

// BenchmarkPrivateSync lets a new observer copy PYVNODE_ENTRIES entries from a public and a private
// network in turn, so that both see the same load on the machine.
func BenchmarkPrivateSync(b *testing.B) {
	entries := ledgertest.Number(b, "PYVNODE_ENTRIES", 100_000)
	public, private := syncSource(b, false, entries), syncSource(b, true, entries)

	var publicTime, privateTime time.Duration
	for b.Loop() {
		publicTime += timeSync(b, public)
		privateTime += timeSync(b, private)
	}
	b.ReportMetric(float64(entries*b.N)/publicTime.Seconds(), "public-entries/s")
	b.ReportMetric(float64(entries*b.N)/privateTime.Seconds(), "private-entries/s")
}

func runOnLoopback(b *testing.B, dir string, peers ...peer.AddrInfo) *Running {
	r, err := Run(b.Context(), RunOptions{Options: Options{Data: dir}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Peers: peers}})
	nodetest.Must(b, err)
	b.Cleanup(func() { _ = r.Close() })
	return r
}

func syncSource(b *testing.B, private bool, entries int) *Running {
	dir := shortTemp(b)
	g, _, err := FoundNetwork(b.Context(), dir, ledger.GenesisDoc{Name: fmt.Sprint("private=", private), Private: private})
	nodetest.Must(b, err)
	r := runOnLoopback(b, dir)

	drafts := make([]*ledger.Draft, entries)
	for i := range drafts {
		drafts[i] = ledgertest.Draft(b, g, "note", i)
	}
	for batch := range slices.Chunk(drafts, store.RangeEntries) {
		wait, err := r.host.Writer.Submit(b.Context(), batch...)
		nodetest.Must(b, err)
		nodetest.Must(b, wait(b.Context())[len(batch)-1].Err)
	}
	return r
}

func timeSync(b *testing.B, source *Running) time.Duration {
	ctx, dir, g := b.Context(), shortTemp(b), source.host.Genesis()
	key, err := DataDir(dir).Join(ctx, g)
	nodetest.Must(b, err)
	if g.Private {
		s, err := source.core.Access().Records.State(ctx)
		nodetest.Must(b, err)
		nodetest.Must(b, s.Admit(ctx, source.host.Writer, key, "Observer"))
	}

	start := time.Now()
	r := runOnLoopback(b, dir, *host.InfoFromHost(source.host.Streams))
	defer r.Close()
	changed, stop := r.host.Reader.Store().Watch()
	defer stop()
	for r.host.Reader.Store().Held().Entries < source.host.Reader.Store().Held().Entries {
		<-changed
	}
	return time.Since(start)
}
