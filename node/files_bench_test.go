package node

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/p2p"
)

// BenchmarkFiles adds, lists and erases a file on a node that has many. Neither the time nor the live heap may
// grow with their number.
func BenchmarkFiles(b *testing.B) {
	for _, count := range []int{1000, ledgertest.Number(b, "PYVNODE_ENTRIES", 1_000_000)} {
		b.Run(fmt.Sprint("files=", count), func(b *testing.B) {
			ctx, dir := b.Context(), b.TempDir()
			_, _, err := FoundNetwork(ctx, dir, ledger.GenesisDoc{})
			nodetest.Must(b, err)
			r, err := Run(ctx, RunOptions{Options: Options{Data: dir, Logger: quietLog}, Network: p2p.Options{Listen: []string{}}})
			nodetest.Must(b, err)
			defer func() { nodetest.Must(b, r.Close()) }()
			service := r.files.Service(r.core.Ledger(r.host.Writer))

			list := func() {
				_, err := service.List(ctx, files.ListRequest{Rows: 20}, nil)
				nodetest.Must(b, err)
			}
			for first := 0; first < count; first += 1000 {
				addManyFiles(b, r, first, 1000)
				list()
			}

			for b.Loop() {
				f, err := service.Add(ctx, files.Upload{Name: "scan.pdf", Size: -1, Content: strings.NewReader("scan")})
				nodetest.Must(b, err)
				list()
				_, err = service.Erase(ctx, files.EraseRequest{Ref: files.Ref{ID: f.ID}}, nil)
				nodetest.Must(b, err)
			}
			var memory runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&memory)
			b.ReportMetric(float64(memory.HeapAlloc>>20), "heap-MiB")
		})
	}
}

// addManyFiles stores numbered files without syncing each.
func addManyFiles(b *testing.B, r *Running, first, count int) {
	key, err := identity.Read(r.o.Data)
	nodetest.Must(b, err)
	dir := filepath.Join(r.o.Data, files.OwnDir)
	nodetest.Must(b, os.MkdirAll(dir, 0o700))

	var all []records.ToMake
	for n := first; n < first+count; n++ {
		object := fmt.Append(notary.Header{Owner: r.host.Own, Name: "scan.pdf"}.Line(), n)
		add := notary.Statement{Action: notary.Add, SHA256: sha256.Sum256(object), Size: int64(len(object)), To: []ledger.Origin{}}
		payload, err := document.Payload(notary.Kind, add.Sign(key))
		nodetest.Must(b, err)
		nodetest.Must(b, os.WriteFile(filepath.Join(dir, add.FileID().String()), object, 0o600))
		all = append(all, records.ToMake{Kind: notary.Kind, Payload: payload})
	}

	ctx := b.Context()
	summary, err := r.host.Writer.Write(ctx, records.MakeAll(ctx, r.host.Genesis(), all), true, func(records.Outcome) error { return nil })
	nodetest.Must(b, err)
	nodetest.Must(b, summary.Err())
}
