package recovery

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"

	"pyvnode/node/core/backup"
	"pyvnode/node/core/stores"
)

// errNoStores guards against a backup or a restore that would silently leave out everything but the ledger.
var errNoStores = errors.New("the table of stores is empty")

// storeTable answers a backup's questions about the stores.
type storeTable struct{ stores.Table }

// describeStore implements [backup.Describe].
func (t storeTable) describeStore(name string) (backup.Source, bool) {
	s, root := t.Find(name)
	if s.Collection != nil && s.Collection.IsLeftover(name) { // a backup would keep it as a missing store after the file's erasure
		return backup.Source{}, false
	}
	if s.Backup != stores.BackupForNode && s.Backup != stores.BackupSecret {
		return backup.Source{}, false
	}
	return backup.Source{
		Name:           root,
		Dir:            s.Dir,
		Secret:         s.Backup == stores.BackupSecret,
		FormerlySecret: s.FormerlySecret,
		Optional:       s.Optional,
		External:       root == stores.SettingsFile,
		Cache:          s.Cache,
		Unshared:       s.Unshared,
		Check:          s.Check,
		Snapshot:       s.Snapshot,
	}, true
}

// isBackedUp reports whether a path is a backed-up store, lies in one, or is a directory of such stores.
func (t storeTable) isBackedUp(name string) bool {
	for _, s := range t.Table {
		for pattern := s.Path; pattern != "." && s.Backup != stores.BackupNever; pattern = path.Dir(pattern) {
			if ok, _ := path.Match(pattern, name); ok {
				return true
			}
		}
	}
	_, ok := t.describeStore(name)
	return ok
}

// adviceOn returns the advice of the collections whose files are among the failures.
func (t storeTable) adviceOn(failures []backup.Failure) (advice []string) {
	for _, f := range failures {
		if s, _ := t.Find(f.Store); s.Collection != nil && f.NeedsRepair() && !slices.Contains(advice, s.Collection.Failed) {
			advice = append(advice, s.Collection.Failed)
		}
	}
	return advice
}

// omittedStores returns the stores that have content which a restore will lack.
func (t storeTable) omittedStores(data string) (all []string) {
	for _, s := range t.Table {
		if s.Loss == "" || s.Backup != stores.BackupNever {
			continue
		}
		for name, path := range stores.Matches(data, s.Path) {
			entries, _ := os.ReadDir(path)
			if !s.Dir || slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
				_, root := t.Find(name + "/" + e.Name())
				return root == name
			}) {
				all = append(all, s.Path)
				break
			}
		}
	}
	return all
}
