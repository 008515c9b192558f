package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/node/nodetest"
)

// BenchmarkGenerations measures the space of a full set of generations. A node with PYVNODE_ENTRIES
// records, each with a name in the vault, gets one more and a backup every day until 23 are kept.
func BenchmarkGenerations(b *testing.B) {
	const generations, maxRatio = 23, 1.5
	data := b.TempDir()
	g, _, err := node.FoundNetwork(b.Context(), data, ledger.GenesisDoc{})
	nodetest.Must(b, err)
	n, err := node.OpenForWriting(b.Context(), node.Options{Data: data}, nil)
	nodetest.Must(b, err)
	defer func() { nodetest.Must(b, n.Close()) }()
	key, err := vault.CreateKeyFile(filepath.Join(b.TempDir(), "key"), data)
	nodetest.Must(b, err)
	nodetest.Must(b, vault.Create(b.Context(), data, g.Network(), key))
	v, err := vault.Open(b.Context(), data, g.Network(), key)
	nodetest.Must(b, err)
	defer func() { nodetest.Must(b, v.Close()) }()

	gifts := 0
	give := func() {
		gifts++
		donor := vault.NewEntry("", vault.Person{Name: fmt.Sprint("Donor ", gifts)})
		_, err := v.Put(b.Context(), donor)
		nodetest.Must(b, err)
		_, err = n.Store().Append(b.Context(), ledgertest.Draft(b, g, "gift", gifts))
		nodetest.Must(b, err)
	}
	for range ledgertest.Number(b, "PYVNODE_ENTRIES", 5000) {
		give()
	}

	identity, err := backup.NewIdentity()
	nodetest.Must(b, err)
	today := time.Date(2026, 1, 1, 3, 0, 0, 0, time.UTC)
	o := backup.Options{Recipients: []age.Recipient{identity.Recipient()}, Now: func() time.Time { return today }}
	backUp := func(dir string) (kept int, megabytes float64) {
		_, err := recovery.Backup(b.Context(), n.Reader, recovery.BackupOptions{Stores: node.Stores, Dir: dir, Data: data, Options: o})
		nodetest.Must(b, err)
		files, err := os.ReadDir(dir)
		nodetest.Must(b, err)
		for _, f := range files {
			info, err := f.Info()
			nodetest.Must(b, err)
			megabytes += float64(info.Size()) / 1e6
			if strings.Contains(f.Name(), "manifest") {
				kept++
			}
		}
		return kept, megabytes
	}

	for b.Loop() {
		dir := b.TempDir()
		kept, all := backUp(dir)
		for kept < generations {
			today = today.AddDate(0, 0, 1)
			give()
			kept, all = backUp(dir)
		}
		_, one := backUp(b.TempDir())

		b.ReportMetric(one, "MB/one")
		b.ReportMetric(all, "MB/23")
		b.ReportMetric(all/one, "ratio")
		if all > maxRatio*one {
			b.Errorf("%d generations take %.2f times the space of one, want at most %v", kept, all/one, maxRatio)
		}
	}
}
