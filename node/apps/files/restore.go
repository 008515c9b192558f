package files

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files/pack"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/records"
)

// packMerger returns the [backup.MergeFunc] for the packs of a stopped node. A pack holds many documents, so replacing
// it as a whole would lose those added since the backup, and bring back those erased since.
func packMerger(ctx context.Context, data string, r *records.Reader) (backup.MergeFunc, error) {
	own, _ := r.Own()
	historyOf := backupHistories(r)
	disk := newDisk(data)
	wiped, err := erasedInPacks(filepath.Join(data, PacksDir))
	if err != nil {
		return nil, err
	}

	return func(current, saved []byte) (merged []byte, err error) {
		merged = pack.Merge(current, saved, func(id ledger.Hash) pack.State {
			held, statErr := disk.stat(id)
			err = errors.Join(err, statErr)
			switch {
			case wiped[id] || held.hasMarker():
				return pack.Erased
			case historyOf(ctx, id).decision(own) == notary.Erased:
				return pack.Void // A thief may have signed the statement, so a keep must stay possible.
			}
			return pack.Live
		})
		return merged, errors.Join(err, ctx.Err()) // A cancelled lookup finds no erasure.
	}, nil
}

// erasedInPacks returns the IDs of the documents that have an erased frame in any pack of a directory.
func erasedInPacks(dir string) (map[ledger.Hash]bool, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	erased := map[ledger.Hash]bool{}
	for _, e := range entries {
		if e.IsDir() || isLeftover(PacksDir+"/"+e.Name()) {
			continue
		}
		content, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return nil, fmt.Errorf("nothing was restored, because a pack that cannot be read may record an erasure: %w", err)
		}
		for _, f := range pack.Frames(content) {
			if f.State == pack.Erased {
				erased[f.ID] = true
			}
		}
	}
	return erased, nil
}
