package files

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/removals"
)

// erasureMarker replaces an erased object. It is not empty, because a failed copy or a damaged disk can
// empty a file, and the node must not announce that as an erasure.
const erasureMarker = "pyvnode/file/erased\n"

// isMarker reports whether a file of a known size is an [erasureMarker].
func isMarker(path string, size int64) bool {
	if size != int64(len(erasureMarker)) {
		return false
	}
	content, _ := os.ReadFile(path) // an unreadable marker counts as a damaged object
	return string(content) == erasureMarker
}

// erase leaves no bytes of a file whose object belongs in dir. Its marker is always in [OwnDir], so that a
// backup keeps an erasure which the node has not been able to announce.
func (d *disk) erase(dir string, id ledger.Hash) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	// The marker comes last, because it makes the node say that the file is erased.
	if err := d.removeLeftovers(id); err != nil {
		return err
	}
	if err := d.removeConsoleBackups(); err != nil {
		return err
	}
	if err := d.erasePartial(id); err != nil {
		return err
	}
	// A backup keeps its copy of a received file that is merely missing, so that needs a marker too.
	path := d.path(ReceivedDir, id)
	if durable.Exists(path) || (dir == ReceivedDir && durable.Exists(filepath.Dir(path))) {
		if err := overwrite(path, erasureMarker); err != nil {
			return err
		}
	}

	marker := d.path(OwnDir, id)
	if err := durable.MkdirAll(filepath.Dir(marker)); err != nil {
		return err
	}
	if err := overwrite(marker, erasureMarker); err != nil {
		return err
	}
	delete(d.checks, id)
	if err := durable.SyncDir(filepath.Dir(marker)); err != nil {
		return err
	}
	return removals.Note(d.data)
}

// erasePartial erases the bytes of an unfinished transfer, if there are any.
func (d *disk) erasePartial(id ledger.Hash) error {
	path := d.path(PartialDir, id)
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := overwrite(path, ""); err != nil {
		return err
	}
	_ = os.Remove(path) // on Windows, a transfer may have it open
	return nil
}

// overwrite durably replaces a file's content in place, or creates the file. Unlike a rename, that works
// on a full disk, and also ends any transfer or download that has the file open.
func overwrite(path, content string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}

	err = f.Truncate(int64(len(content)))
	if err == nil {
		_, err = f.WriteString(content)
	}
	return errors.Join(err, f.Sync(), f.Close())
}
