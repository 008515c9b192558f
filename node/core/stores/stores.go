// Package stores describes the files and directories of a data directory, for backups, restores, changes
// of parties, erasure and the node's warnings.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Core] lists the stores of the core. Each application declares a [Table] of its own, and package node
// joins them.
package stores

import (
	"context"
	"crypto/ed25519"
	"errors"
	"io/fs"
	"iter"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger/durable"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/privacy"
	"pyvnode/node/core/records"
)

// Scope says what happens to a store when the parties change.
type Scope int

// The scopes. Zero is invalid, so that each new store needs a decision.
const (
	ScopeNode      Scope = iota + 1 // stays in place
	ScopeNetwork                    // moves to [store.EarlierDir]
	ScopeChain                      // stays only across a certified link
	ScopeTemporary                  // holds nothing that lasts
)

// BackupMode says how a store is backed up.
type BackupMode int

// The backup modes. Zero is invalid.
const (
	BackupNever   BackupMode = iota + 1
	BackupLedger             // as entry files, encrypted like the next mode
	BackupForNode            // encrypted with a key that the node keeps
	BackupSecret             // encrypted for the backup's owner alone
	BackupApart              // a secret with a place of its own in the backup, and not a store of a generation
)

// Store describes a file or directory of a data directory. Backups, restores, changes of parties, key
// rotation, erasure, the node's warnings and the manual all work from these descriptions.
type Store struct {
	Path           string // slash-separated; a pattern for [path.Match]
	Scope          Scope
	Backup         BackupMode
	Dir            bool
	Private        bool   // other users of the machine must have no access
	Optional       bool   // may disappear without failing a backup
	Cache          bool   // is rebuilt if missing, and so is set aside if damaged
	Unshared       bool   // see [backup.Source]
	FormerlySecret bool   // see [backup.Source]
	Contents       string // for the manual
	Loss           string // for the restore report, if a backup has left the store out

	// Collection is set if Path is a pattern for the files of a [Collection].
	Collection *Collection

	// The functions may be nil.
	Check    func(path string) error                                          // reports damage
	Snapshot func(ctx context.Context, path string) (*backup.Snapshot, error) // see [backup.Source]
	Needed   func(context.Context, *records.Reader) bool                      // whether a backup needs it now
	Rekey    func(data string, old, next []byte) error                        // converts it to the next key's seed
	Warnings func(data string) []health.Warning                               // adds to the node's warnings
	Erase    privacy.Eraser                                                   // removes some people from it
}

// Collection describes a directory whose files never change, and are each a store of their own. A
// restore of the directory brings back only the missing files.
type Collection struct {
	// IsLeftover reports whether a path of the data directory is a copy that backups must skip.
	IsLeftover func(name string) bool
	// Snapshots returns the [Store.Snapshot] of the files, which can check them against the ledger. It is
	// also asked about a file that is missing.
	Snapshots func(*records.Reader) func(ctx context.Context, path string) (*backup.Snapshot, error)
	// CheckReplace returns an error unless a restore may replace the file at a path, which need not exist.
	CheckReplace func(path string) error
	// Merger is set instead of CheckReplace if each file holds many objects. A restore then merges the backup's
	// copy into the file, and never replaces the file as a whole.
	Merger func(ctx context.Context, data string, r *records.Reader) (backup.MergeFunc, error)
	// Failed is advice for a backup that could not save one of the files.
	Failed string
	// Restored is advice for the report of a restore that brings files back.
	Restored string
}

// Table is a list of stores.
type Table []Store

// Collections yields the directory and the description of each collection.
func (t Table) Collections() iter.Seq2[string, *Collection] {
	return func(yield func(string, *Collection) bool) {
		for _, s := range t {
			if s.Collection != nil && !yield(path.Dir(s.Path), s.Collection) {
				return
			}
		}
	}
}

// Of returns the innermost store that contains a slash-separated path of a data directory. A copy
// that is being written or was set aside belongs to its store.
func (t Table) Of(name string) (Store, bool) {
	for _, infix := range []string{durable.Unfinished, backup.SetAsideInfix} {
		name, _, _ = strings.Cut(name, infix)
	}
	s, root := t.Find(name)
	return s, root != ""
}

// Find returns the innermost store that contains name, and the start of name that it matches.
func (t Table) Find(name string) (s Store, root string) {
	for root := name; fs.ValidPath(root) && root != "."; root = path.Dir(root) {
		for _, s := range t {
			if ok, _ := path.Match(s.Path, root); ok && (s.Dir || root == name) {
				return s, root
			}
		}
	}
	return Store{}, ""
}

// Matches yields the name and path of each match of a store's pattern in a data directory.
func Matches(data, pattern string) iter.Seq2[string, string] {
	return func(yield func(name, path string) bool) {
		if !strings.Contains(pattern, "*") {
			if path := filepath.Join(data, pattern); durable.Exists(path) {
				yield(pattern, path)
			}
			return
		}

		dirs, _ := fs.Glob(os.DirFS(data), path.Dir(pattern)) // the patterns are valid
		for _, dir := range dirs {
			// Listing the directory also finds a link whose target is missing.
			entries, _ := os.ReadDir(filepath.Join(data, dir))
			for _, e := range entries {
				name := path.Join(dir, e.Name())
				if ok, _ := path.Match(pattern, name); ok && !yield(name, filepath.Join(data, name)) {
					return
				}
			}
		}
	}
}

// Dir returns a data directory that changes its network and key according to the table. The
// caller sets its Open function.
func (t Table) Dir(data string) datadir.Dir {
	d := datadir.Dir{Path: data, Rekey: t.rekeyStores}
	for _, s := range slices.Backward(t) {
		if (s.Scope != ScopeNetwork && s.Scope != ScopeChain) || strings.Contains(s.Path, "/") {
			continue
		}
		d.Stores = append(d.Stores, datadir.Store{
			Name:      s.Path,
			Dir:       s.Dir,
			Private:   s.Private,
			Inherited: s.Scope == ScopeChain,
		})
	}
	return d
}

// rekeyStores converts all stores that depend on the node's key. It is idempotent.
func (t Table) rekeyStores(data string, old, next ed25519.PrivateKey) (err error) {
	for _, s := range t {
		if s.Rekey != nil {
			err = errors.Join(err, s.Rekey(data, old.Seed(), next.Seed()))
		}
	}
	return err
}

// Personal returns the stores of a data directory that an erasure must visit, including the
// copies that were set aside.
func (t Table) Personal(data string) (all []privacy.Store) {
	for _, s := range t {
		if s.Erase == nil {
			continue
		}
		for _, pattern := range []string{s.Path, s.Path + backup.SetAsideInfix + "*"} {
			for _, path := range Matches(data, pattern) {
				all = append(all, privacy.Store{Path: path, Erase: s.Erase})
			}
		}
	}
	return all
}

// SetAsideDamagedCaches renames the damaged caches, so that they are rebuilt.
func (t Table) SetAsideDamagedCaches(data string, log *slog.Logger) {
	for _, s := range t {
		if !s.Cache || s.Check == nil {
			continue
		}
		for name, path := range Matches(data, s.Path) {
			damage := s.Check(path)
			if damage == nil || errors.Is(damage, fs.ErrPermission) {
				continue
			}
			if aside, err := backup.SetAside(path); err != nil {
				log.Warn("cannot set a damaged cache aside", "store", name, "damage", damage, "error", err)
			} else {
				log.Warn("a damaged cache was set aside, and will be rebuilt", "store", name, "damage", damage, "now", aside)
			}
		}
	}
}
