// Package removals records that data was erased from a data directory, or that somebody lost access to it.
// A restore of an older backup would undo that, so the node needs a new one.
//
// This package is internal to pyvnode, and can change with every release.
package removals

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"pyvnode/ledger/durable"
)

// File is an empty file in a data directory. Its modification time is that of the last removal, so
// recording one needs no free space.
const File = "last-removal"

// Note records a removal. Call it once the removal is durable, so that the next backup reflects it.
func Note(data string) error {
	path := filepath.Join(data, File)
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err == nil {
		now := time.Now()
		err = errors.Join(os.Chtimes(path, now, now), f.Sync(), f.Close(), durable.Give(path, data))
	}
	if err != nil {
		return fmt.Errorf("that is done, but the node could not record that it needs a new backup: %w", err)
	}
	return nil
}

// Last identifies the last removal, or returns "" if there was none.
func Last(data string) string {
	info, err := os.Stat(filepath.Join(data, File))
	if err != nil {
		return ""
	}
	return info.ModTime().UTC().Format(time.RFC3339Nano)
}
