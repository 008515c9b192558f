package files

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"

	"pyvnode/node/core/backup"
)

// markerVersion is the version of a marker in a backup.
const markerVersion = "erased"

// Snapshot is the [backup.Source.Snapshot] of one object. An object never changes, so other bytes are
// damage, and must not replace the backup's copy. Only a marker may.
func Snapshot(ctx context.Context, path string) (*backup.Snapshot, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	size, err := copyContext(ctx, sum, f)
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, err
	}

	version := markerVersion
	if size > 0 {
		version = hex.EncodeToString(sum.Sum(nil))
	}
	// An object follows a marker after the restore of an older generation.
	extends := func(before string) bool { return before == version || before == markerVersion || size == 0 }
	return &backup.Snapshot{Version: version, Extends: extends}, nil
}

// CountReceived returns the number of other parties' files in a data directory. No backup has them.
func CountReceived(data string) (n int, err error) {
	holdings, err := newDisk(data).scan()
	for _, h := range holdings {
		if h.dir == ReceivedDir && h.hasObject() {
			n++
		}
	}
	return n, err
}
