package datadir

import (
	"log/slog"
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
)

// releaseWriteLogs frees the disk space that the ledgers of ended networks reserve for writing. After a
// failure, such as a ledger that a command is reading, the next start tries again.
func (d Dir) releaseWriteLogs(log *slog.Logger) {
	networks, _ := durable.Glob(filepath.Join(d.Path, store.EarlierDir), "*") // opening them reports any error
	for _, data := range networks {
		for _, name := range []string{store.LedgerDir, store.OwnLedgerDir} {
			if err := pebbledb.ReleaseWriteLogs(filepath.Join(data, name)); err != nil {
				log.Info("an ended network keeps its write-ahead logs for now", "dir", data, "error", err)
			}
		}
	}
}
