package files

import (
	"cmp"
	"context"
	"crypto/sha256"
	"os"
	"path/filepath"
	"strconv"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files/pack"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

// markerVersion is the version of a marker in a backup.
const markerVersion = "erased"

// snapshots returns the [backup.Source.Snapshot] of a node's objects. It checks each against the ledger,
// so that damage never replaces a backup's good copy, and a repaired object replaces a damaged one.
func snapshots(r *records.Reader) func(context.Context, string) (*backup.Snapshot, error) {
	own, _ := r.Own()
	historyOf := backupHistories(r)

	return func(ctx context.Context, file string) (*backup.Snapshot, error) {
		var h history
		if id, err := ledger.ParseHash(filepath.Base(file)); err == nil {
			h = historyOf(ctx, id)
		}

		if h.decision(own) == notary.Erased { // A restore may have brought the bytes back, or lost the marker.
			marker := func() ([]byte, error) { return []byte(erasureMarker), nil }
			return &backup.Snapshot{Version: markerVersion, Files: map[string]func() ([]byte, error){"": marker}}, nil
		}
		snap, err := snapshot(ctx, file, h.add)
		if err == nil && snap.Version != markerVersion {
			err = checkNotPaused(file, r)
		}
		return snap, err
	}
}

// checkNotPaused keeps an object or a pack out of a backup while its node may not know that it has erased it. The
// backup that the node was restored from still has it.
func checkNotPaused(file string, r *records.Reader) error {
	if isPaused(filepath.Join(file, "..", "..", ".."), r) {
		return backup.ErrPaused
	}
	return nil
}

// backupHistories returns a function that knows each file's add, and this party's decisions. It reads the ledger once.
// A damaged ledger must not keep the files out of the backup, so errors leave a file without statements.
func backupHistories(r *records.Reader) func(context.Context, ledger.Hash) history {
	own, _ := r.Own()
	reader := newHistoryReader(r)
	var scan sync.Once
	var statements *logindex.View

	return func(ctx context.Context, id ledger.Hash) (h history) {
		scan.Do(func() {
			layout := logindex.Layout{Rows: func(g *ledger.Genesis, e *ledger.Entry, rows *logindex.Rows) error {
				if !g.Names(e.Header.Origin) && e.Header.Origin != own { // anybody can write to an open network
					return nil
				}
				s := notary.Of(e)
				isOwn := r.CurrentKey(ctx, g.Network(), e.Header.Origin) == own
				isDecision := s != nil && (s.Action == notary.Erased || s.Action == notary.Kept)
				if (isOwn && isDecision) || s.HasObject() {
					for _, id := range s.FileIDs() {
						addHistoryRows(s, id, rows)
					}
				}
				return nil
			}}
			statements, _ = logindex.Scan(ctx, layout, r, logindex.Scope{Kind: notary.Kind})
		})
		if statements != nil {
			h, _ = reader.read(ctx, statements, id)
		}
		return h
	}
}

// packSnapshots returns the [backup.Source.Snapshot] of a node's packs, without the documents that it has erased.
func packSnapshots(r *records.Reader) func(context.Context, string) (*backup.Snapshot, error) {
	own, _ := r.Own()
	historyOf := backupHistories(r)

	return func(ctx context.Context, file string) (*backup.Snapshot, error) {
		content, err := os.ReadFile(file)
		if err = cmp.Or(err, checkNotPaused(file, r)); err != nil {
			return nil, err
		}
		content, damage := pack.Clean(content, func(id ledger.Hash) bool { return historyOf(ctx, id).decision(own) == notary.Erased })
		if damage != nil {
			since := func(version string) []byte {
				size, _ := strconv.ParseInt(version, 10, 64) // Without a version, all frames are new.
				return pack.After(content, size)
			}
			return nil, &backup.PartialDamage{Err: damage, Version: strconv.Itoa(len(content)), Since: since}
		}

		hasNotShrunk := func(before string) bool {
			size, err := strconv.Atoi(before)
			return err == nil && size <= len(content)
		}
		read := func() ([]byte, error) { return content, nil }
		return &backup.Snapshot{
			Version: strconv.Itoa(len(content)),
			Extends: hasNotShrunk,
			Files:   map[string]func() ([]byte, error){"": read},
		}, nil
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
