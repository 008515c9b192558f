package files

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/files/pack"
	"pyvnode/node/core/backup"
)

// isLeftover reports whether a slash-separated path of a data directory is a copy of a file that a
// restore has set aside or left unfinished.
func isLeftover(name string) bool {
	return strings.HasPrefix(name, Dir) &&
		(strings.Contains(name, backup.SetAsideInfix) || strings.Contains(name, durable.Unfinished))
}

// removeAll durably removes files and directories.
func removeAll(paths []string) error {
	for _, path := range paths {
		if err := os.RemoveAll(path); err != nil { // an unfinished restore leaves a directory
			return err
		}
		if err := durable.SyncDir(filepath.Dir(path)); err != nil {
			return err
		}
	}
	return nil
}

// removeConsoleBackups removes any backup that waits in the data directory to be downloaded.
func (d *disk) removeConsoleBackups() error {
	dirs, err := durable.Glob(d.data, backup.ConsoleDirs)
	for _, dir := range dirs {
		err = errors.Join(err, backup.DiscardConsoleDir(dir, backup.Erased))
	}
	return err
}

// findLeftovers returns the paths of a file's copies that were set aside or left unfinished, alone or with
// their directory.
func (d *disk) findLeftovers(id ledger.Hash) ([]string, error) {
	return d.leftoversOf(id.String(), path.Base(OwnDir), path.Base(ReceivedDir), path.Base(PartialDir))
}

// findLeftoverPacks is like [disk.findLeftovers], for all packs.
func (d *disk) findLeftoverPacks() ([]string, error) { return d.leftoversOf("", path.Base(PacksDir)) }

// leftoversOf returns the leftovers whose names begin with a prefix, in some subdirectories of [Dir]. Unlike
// [fs.Glob], it fails on an unreadable directory, which could hide a copy.
func (d *disk) leftoversOf(prefix string, dirs ...string) (paths []string, err error) {
	levels := [][]string{{Dir}, dirs, {prefix}}

	names := []string{"."}
	for level, prefixes := range levels {
		var next []string
		for _, dir := range names {
			children, err := d.otherNames(dir, level == len(levels)-1)
			if err != nil {
				return nil, fmt.Errorf("look for copies that a restore has set aside: %w", err)
			}
			for _, child := range append(children, prefix) {
				if child != "" && slices.ContainsFunc(prefixes, func(start string) bool { return strings.HasPrefix(child, start) }) {
					next = append(next, path.Join(dir, child))
				}
			}
		}
		names = next
	}

	for _, name := range names {
		if full := filepath.Join(d.data, name); isLeftover(name) && durable.Exists(full) {
			paths = append(paths, full)
		}
	}
	return paths, nil
}

// wipeIn wipes a document in the packs at or below some paths, which the index does not cover.
func wipeIn(paths []string, id ledger.Hash) (err error) {
	wipe := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		for _, f := range pack.Frames(content) {
			if f.ID == id && f.State == pack.Live {
				err = errors.Join(err, pack.Wipe(path, f, pack.Erased))
			}
		}
		return err
	}
	for _, root := range paths {
		err = errors.Join(err, filepath.WalkDir(root, wipe))
	}
	return err
}

// otherNames returns the names in dir that are not IDs, and none if it is no directory. A directory that
// hasObjects can be large, so it is read only once: only a restore adds leftovers, and it needs a stopped node.
func (d *disk) otherNames(dir string, hasObjects bool) (others []string, err error) {
	if cached, ok := d.others[dir]; ok {
		return cached, nil
	}
	full := filepath.Join(d.data, dir)
	info, err := os.Stat(full)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil || !info.IsDir():
		return nil, err
	}

	err = readNames(full, func(names []string) error {
		others = append(others, slices.DeleteFunc(names, func(name string) bool {
			_, err := ledger.ParseHash(name)
			return err == nil
		})...)
		return nil
	})
	if err == nil && hasObjects {
		d.others[dir] = slices.Clip(others)
	}
	return others, err
}
