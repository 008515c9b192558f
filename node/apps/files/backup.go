package files

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/records"
)

// markerVersion is the version of a marker in a backup.
const markerVersion = "erased"

// snapshots returns the [backup.Source.Snapshot] of a node's objects. It checks each against the ledger,
// so that damage never replaces a backup's good copy, and a repaired object replaces a damaged one.
func snapshots(r *records.Reader) func(context.Context, string) (*backup.Snapshot, error) {
	own, _ := r.Own()
	statements := newCatalog(r, own)

	return func(ctx context.Context, file string) (*backup.Snapshot, error) {
		_ = statements.update(ctx)                     // a damaged ledger must not keep the files out of the backup
		id, _ := ledger.ParseHash(filepath.Base(file)) // any other name has no statement
		return snapshot(ctx, file, statements.get(id).add)
	}
}

// snapshot checks an object or a marker. add is the file's statement, or nil if that is unknown.
func snapshot(ctx context.Context, file string, add *statement) (*backup.Snapshot, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()

	sum := sha256.New()
	size, err := copyContext(ctx, sum, f)
	if err != nil {
		return nil, err
	}
	hash := ledger.Hash(sum.Sum(nil))

	switch {
	case isMarker(file, size):
		return &backup.Snapshot{Version: markerVersion}, nil
	case add != nil:
		_, err := checkObject(f, add, size, hash)
		return &backup.Snapshot{Version: hash.String(), Length: size}, err
	}

	// An object never changes, but can follow a marker after the restore of an older generation.
	extends := func(before string) bool { return before == hash.String() || before == markerVersion }
	return &backup.Snapshot{Version: hash.String(), Length: size, Extends: extends}, nil
}

// backupWarnings returns what users must know about the files of a data directory after a backup.
func backupWarnings(data string, m *backup.Manifest) (warnings []string) {
	accounted := map[string]bool{}
	for _, c := range m.Stores {
		accounted[c.Name] = true
	}
	for _, name := range m.Accepted {
		accounted[name] = true
	}

	anyFailed := false
	for _, f := range m.Failures {
		accounted[f.Store] = true
		anyFailed = anyFailed || path.Dir(f.Store) == OwnDir
	}
	if anyFailed {
		warnings = append(warnings, "if a file that was not backed up is meant to be erased, erase it again instead of restoring it")
	}

	var received, leftOut int
	holdings, _ := newDisk(data).scan() // the node's status reports an unreadable directory
	for id, h := range holdings {
		switch {
		case !h.hasObject():
		case h.dir == ReceivedDir:
			received++
		case !accounted[path.Join(OwnDir, id.String())]:
			leftOut++
		}
	}

	if leftOut > 0 {
		warnings = append(warnings, fmt.Sprintf("this backup lacks %d of this party's files: back up again, with a recipient or a passphrase", leftOut))
	}
	if received > 0 {
		warnings = append(warnings, fmt.Sprintf("other parties' files are never backed up, and this node has %d: save those that you must keep", received))
	}
	return warnings
}
