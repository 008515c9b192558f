package datadir

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
)

// repairCheckpoints restores an earlier network's cosigned checkpoints from the node's backups, if they are
// missing or damaged. Its records get no receipts without them, and keys that have left cannot sign again.
func (r *rebuilder) repairCheckpoints(ctx context.Context, network ledger.Hash) error {
	dir := store.EarlierData(r.Data, network)
	file := filepath.Join(dir, CheckpointsFile)
	if raw, err := os.ReadFile(file); (err == nil && json.Valid(raw)) || !durable.Exists(dir) {
		return nil
	}

	name := path.Join(store.EarlierDir, filepath.Base(dir), CheckpointsFile)
	var failed error
	for _, c := range r.allBackups() {
		err := c.RestoreFile(ctx, name, file)
		switch {
		case err == nil:
			return nil
		case errors.Is(err, backup.ErrNeedsOwner):
			failed = problem.Refuse(problem.ClassBad, "checkpoints-missing", "restore them with the backup's passphrase or key",
				"records of the earlier network %s get no receipts, because its checkpoints are missing or damaged",
				network.Short()).Try(problem.RestoreStore, "", name)
		case !errors.Is(err, fs.ErrNotExist):
			failed = fmt.Errorf("restore %s: %w", name, err)
		}
	}
	return failed
}
