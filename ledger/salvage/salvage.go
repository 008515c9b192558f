// Package salvage puts a ledger together from the readable parts of a damaged one, and from other
// copies such as backups. Start with [Fill].
//
// This package is internal to pyvnode, and can change with every release.
//
// It reads a database's files one by one, because a database with a lost table or manifest does not
// open at all. That is sound because entries are signed and never change.
//
// Everything that is found is first saved in a database of its own, [SavedDir]. An entry is stranded
// if it is intact, but depends on one that is missing. The missing entry may come back from a copy
// that lacks the stranded one, so the saved entries stay for [Retry]. Only [Drop] removes them.
package salvage

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// SavedDir is the subdirectory of a ledger's database directory that holds the saved entries.
const SavedDir = "stranded"

// The rows in [SavedDir]. Release 0.6.0 wrote only the entries.
const (
	prefixSaved    = "/e/" // height and hash: an entry; the height sorts it after its dependencies
	prefixLeftover = "/l/" // height and hash: an entry that was found only in [Options.Leftovers]
	prefixArrival  = "/a/" // hash: a rank of rankBytes, then the local metadata of a [raw.Value]
	prefixKnown    = "/k/" // origin and seq: the hash that the entry there is known to have
	prefixHead     = "/h/" // origin and seq: a [ledger.Citation] in JSON, of a head that the log once had

	rankBytes = 8
)

func entryKey(prefix string, e *ledger.Entry) ds.Key {
	return raw.Key(fmt.Sprintf("%s%016x%x", prefix, e.Header.Height, e.Hash[:]))
}

func arrivalKey(hash ledger.Hash) ds.Key { return raw.Key(fmt.Sprintf("%s%x", prefixArrival, hash[:])) }

func placeKey(prefix string, origin ledger.Origin, seq uint64) ds.Key {
	return raw.Key(fmt.Sprintf("%s%x%016x", prefix, origin[:], seq))
}

// Options configures [Fill].
type Options struct {
	// Damaged is the database directory of the damaged ledger, or empty. It is not modified.
	Damaged string
	// Copies fill the holes, in order of preference.
	Copies []Source
	// Leftovers are the files that earlier rebuilds have left behind. Their entries may have been given up
	// and replaced since. They are stored if they fit, but never count as stranded, and so never prove
	// that a log was longer.
	Leftovers []Source
	// Frontier is a state that the ledger is known to have reached. It may be empty.
	Frontier ledger.Frontier
	// Known lists entries that belong to the ledger, even if no source has them. A copy that contradicts
	// one contributes only the part of that log which it is known to share.
	Known []ledger.Citation
	// Final means that nothing beyond Frontier belongs to the ledger.
	Final bool
	// Own is the node's origin. If it is set, a copy or leftover that contradicts the stored log of any
	// other origin becomes evidence of a fork, as in [ProveForks].
	Own *ledger.Origin
	// Progress receives the number of entries found.
	Progress func(done uint64)
	// Warn is told of each copy that could not be used in full.
	Warn func(error)
}

// Fill saves all valid entries of the sources in o, and stores in s those that are not stranded,
// together with the evidence. dir is the database directory of s.
func Fill(ctx context.Context, dir string, s *store.Store, o Options) (*Result, error) {
	if err := durable.MkdirAll(filepath.Join(dir, SavedDir)); err != nil {
		return nil, err
	}

	err := withSaved(dir, pebbledb.Options{Staging: true, Frugal: true}, func(db pebbledb.DB) error {
		c := collector{Options: o, s: s, db: db, checker: ledger.Checker{Genesis: s.Genesis()}}
		return c.collect(ctx)
	})
	if err != nil {
		return nil, err
	}
	return Retry(ctx, dir, s)
}

// HasSaved reports whether a database directory may have saved entries.
func HasSaved(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, SavedDir))
	return !errors.Is(err, fs.ErrNotExist)
}

// Retry stores in s the entries saved in the database directory dir whose dependencies have arrived.
func Retry(ctx context.Context, dir string, s *store.Store) (*Result, error) {
	found, err := replayAll(ctx, dir, s)
	if err != nil {
		return nil, err
	}

	heads, err := FormerHeads(ctx, dir)
	if err != nil {
		return nil, fmt.Errorf("read the former heads of the logs: %w", err)
	}
	for _, head := range heads {
		found.Sizes[head.Origin] = max(found.Sizes[head.Origin], head.Size())
	}
	return found, nil
}

// replayAll replays the saved entries and the leftovers. Its result describes only the saved entries.
func replayAll(ctx context.Context, dir string, s *store.Store) (*Result, error) {
	found, err := replay(ctx, dir, prefixSaved, s)
	if err != nil {
		return nil, err
	}

	// The saved entries and the leftovers can each fill a hole in the other.
	for {
		leftovers, err := replay(ctx, dir, prefixLeftover, s)
		if err != nil || len(leftovers.Sizes) == 0 || found.Stranded == 0 {
			return found, err
		}

		before := found.Stranded
		found, err = replay(ctx, dir, prefixSaved, s)
		if err != nil || found.Stranded >= before {
			return found, err
		}
	}
}

// FormerHeads returns the newest head that each log is known to have had, according to the entries
// saved in the database directory dir.
func FormerHeads(ctx context.Context, dir string) (heads ledger.Frontier, err error) {
	err = readSaved(dir, func(db pebbledb.DB) error {
		for row, err := range db.Scan(ctx, prefixHead, raw.After(prefixHead)) {
			if err != nil {
				return err
			}
			var head ledger.Row
			if err := json.Unmarshal(row.Value, &head.Citation); err != nil {
				return err
			}

			if last := len(heads) - 1; last >= 0 && heads[last].Origin == head.Origin {
				heads = heads[:last]
			}
			heads = append(heads, head)
		}
		return nil
	})
	heads.Sort()
	return heads, err
}

// replay stores in s the entries with a prefix whose dependencies it has.
func replay(ctx context.Context, dir, prefix string, s *store.Store) (*Result, error) {
	r := newReplayer(s)
	if err := eachEntry(ctx, dir, prefix, r.add); err != nil {
		return nil, fmt.Errorf("store the saved entries: %w", err)
	}
	if err := r.flush(ctx); err != nil {
		return nil, fmt.Errorf("store the saved entries: %w", err)
	}
	return &r.Result, nil
}

// RestoreArrivals gives the entries of s the positions, routes and hop counts that are saved in the
// database directory dir. See [store.RestoreArrivals] for the conditions.
func RestoreArrivals(ctx context.Context, dir string, s *store.Store) error {
	return readSaved(dir, func(db pebbledb.DB) error {
		scratch := filepath.Join(dir, SavedDir, store.SortingDir)
		return store.RestoreArrivals(ctx, s, scratch, func(e *ledger.Entry) (*store.Stored, error) {
			return withArrival(ctx, db, e)
		})
	})
}

// Export writes an entry file of the network g, with the entries saved in the database directory dir
// that lie beyond a frontier.
func Export(ctx context.Context, dir string, g *ledger.Genesis, held ledger.Frontier, to io.Writer) error {
	f, err := ledger.NewEntryFileWriter(to, g)
	if err != nil {
		return err
	}

	if err := EachSaved(ctx, dir, held, f.Write); err != nil {
		return err
	}
	return f.Close()
}

// EachSaved visits the saved entries of a database directory that lie beyond a frontier.
func EachSaved(ctx context.Context, dir string, held ledger.Frontier, visit func(*ledger.Entry) error) error {
	return eachEntry(ctx, dir, prefixSaved, func(_ context.Context, _ pebbledb.DB, e *ledger.Entry) error {
		if row, _ := held.Row(e.Header.Origin); e.Header.Seq < row.Size() {
			return nil
		}
		return visit(e)
	})
}

// Drop removes the saved entries of a database directory. It renames them first, so that an
// interruption cannot leave a damaged database.
func Drop(dir string) error {
	saved := filepath.Join(dir, SavedDir)
	dropped := saved + ".dropped"
	if err := os.RemoveAll(dropped); err != nil {
		return err
	}
	if err := durable.Rename(saved, dropped); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := durable.SyncDir(dir); err != nil {
		return err
	}
	return os.RemoveAll(dropped)
}

// visitor receives an entry, and the open database in which it is saved.
type visitor func(context.Context, pebbledb.DB, *ledger.Entry) error

// eachEntry visits the entries that are saved under a prefix, in the order of their heights.
func eachEntry(ctx context.Context, dir, prefix string, visit visitor) error {
	return readSaved(dir, func(db pebbledb.DB) error {
		for row, err := range db.Scan(ctx, prefix, raw.After(prefix)) {
			if err != nil {
				return err
			}
			e, err := ledger.DecodeEntry(bytes.Clone(row.Value))
			if err != nil {
				return err
			}
			if err := visit(ctx, db, e); err != nil {
				return err
			}
		}
		return nil
	})
}

// withArrival returns an entry with its saved local metadata, or nil if none was found.
func withArrival(ctx context.Context, db pebbledb.DB, e *ledger.Entry) (*store.Stored, error) {
	row, err := lookUp(ctx, db, arrivalKey(e.Hash))
	if len(row) < rankBytes {
		return nil, err
	}
	v, err := raw.ParseValue(row[rankBytes:])
	if err != nil {
		return nil, err
	}
	return &store.Stored{Entry: e, Position: v.Position, Hops: v.Hops, Route: v.Route, Direct: v.Direct}, nil
}

// lookUp returns the value of a key, or nil if there is none.
func lookUp(ctx context.Context, db pebbledb.DB, key ds.Key) ([]byte, error) {
	value, err := db.Get(ctx, key)
	if errors.Is(err, ds.ErrNotFound) {
		return nil, nil
	}
	return value, err
}

// readSaved opens the saved entries read-only. It does nothing if there are none.
func readSaved(dir string, read func(pebbledb.DB) error) error {
	if !HasSaved(dir) {
		return nil
	}
	return withSaved(dir, pebbledb.Options{ReadOnly: true, MustExist: true}, read)
}

func withSaved(dir string, o pebbledb.Options, do func(pebbledb.DB) error) error {
	db, err := pebbledb.Open(filepath.Join(dir, SavedDir), o)
	if err != nil {
		return err
	}
	return errors.Join(do(db), db.Close())
}
