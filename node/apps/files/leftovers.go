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
	"pyvnode/node/core/backup"
)

// isLeftover reports whether a slash-separated path of a data directory is a copy of a file that a
// restore has set aside or left unfinished.
func isLeftover(name string) bool {
	return strings.HasPrefix(name, Dir) &&
		(strings.Contains(name, backup.SetAsideInfix) || strings.Contains(name, durable.Unfinished))
}

// removeLeftovers durably removes the copies of a file that were set aside or left unfinished, alone or
// with their directory.
func (d *disk) removeLeftovers(id ledger.Hash) error {
	names, err := d.findCopies(id)
	if err != nil {
		return fmt.Errorf("look for copies that a restore has set aside: %w", err)
	}

	for _, name := range names {
		if !isLeftover(name) {
			continue
		}
		leftover := filepath.Join(d.data, name)
		if err := os.RemoveAll(leftover); err != nil { // an unfinished restore leaves a directory
			return err
		}
		if err := durable.SyncDir(filepath.Dir(leftover)); err != nil {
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

// findCopies returns the slash-separated paths of a file's object, with any suffix on each element.
// Unlike [fs.Glob], it fails on an unreadable directory, which could hide a copy.
func (d *disk) findCopies(id ledger.Hash) ([]string, error) {
	levels := [][]string{
		{Dir},
		{path.Base(OwnDir), path.Base(ReceivedDir), path.Base(PartialDir)},
		{id.String()},
	}

	names := []string{"."}
	for _, prefixes := range levels {
		var next []string
		for _, dir := range names {
			found, err := d.childrenWithPrefix(dir, prefixes)
			if err != nil {
				return nil, err
			}
			next = append(next, found...)
		}
		names = next
	}
	return names, nil
}

// childrenWithPrefix returns the paths in dir whose names have one of the prefixes. It returns none if
// dir is not a directory.
func (d *disk) childrenWithPrefix(dir string, prefixes []string) (names []string, err error) {
	full := filepath.Join(d.data, dir)
	info, err := os.Stat(full)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil || !info.IsDir():
		return nil, err
	}

	entries, err := os.ReadDir(full)
	for _, entry := range entries {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(entry.Name(), prefix) }) {
			names = append(names, path.Join(dir, entry.Name()))
		}
	}
	return names, err
}
