package files

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/files/pack"
	"pyvnode/node/base/problem"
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

// checkNotMarker refuses to replace a marker, which may be the only trace of an erasure that the node has not
// been able to announce.
func checkNotMarker(path string) error {
	if info, err := os.Stat(path); err == nil && isMarker(path, info.Size()) {
		return problem.Refuse(problem.ClassFailure, "file-erased", "", "this node has erased the file %s, so it is not restored", filepath.Base(path))
	}
	return nil
}

// erase leaves a marker and no bytes of a file. It changes nothing if the disk has no room for the marker, which it
// needs only if there is no object. The caller wipes a document's frame, which then serves as its marker.
func (d *disk) erase(it item) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	id := it.id
	leftovers, err := d.findLeftovers(id)
	if err != nil {
		return err
	}
	leftoverPacks, err := d.findLeftoverPacks()
	if err != nil {
		return err
	}
	objects := slices.DeleteFunc([]string{d.path(OwnDir, id), d.path(ReceivedDir, id)}, func(path string) bool {
		return !durable.Exists(path)
	})
	var marker *durable.File
	if len(objects) == 0 && it.dir != PacksDir && !it.hasMarker() {
		if marker, err = prepareMarker(d.path(it.home(), id)); err != nil {
			return err
		}
		defer func() { _ = marker.Abort() }() // no-op after Commit
	}

	// The marker comes last, because it makes the node say that the file is erased.
	if err := errors.Join(removeAll(leftovers), wipeIn(leftoverPacks, id), d.removeConsoleBackups(), d.erasePartial(id)); err != nil {
		return err
	}
	for _, path := range objects {
		err = errors.Join(err, overwrite(path, erasureMarker))
	}
	if marker != nil {
		err = marker.Commit()
	}
	if err != nil {
		return err
	}
	delete(d.damaged, id)
	return nil
}

// erase erases a file or a document. The caller must hold l.adding.
func (l *library) erase(ctx context.Context, it item) error {
	if err := l.disk.erase(it); err != nil {
		return err
	}
	if it.add != nil && it.isDocument() {
		if err := l.eraseStrays(ctx, it); err != nil {
			return err
		}
	}
	if err := l.wipeDocument(ctx, it.id, pack.Erased); err != nil {
		return err
	}
	return removals.Note(l.disk.data)
}

// prepareMarker writes a marker that appears at path once it is committed.
func prepareMarker(path string) (*durable.File, error) {
	if err := durable.MkdirAll(filepath.Dir(path)); err != nil {
		return nil, err
	}
	f, err := durable.Create(path, durable.Private)
	if err != nil {
		return nil, err
	}
	if _, err = f.WriteString(erasureMarker); err == nil {
		err = f.Sync()
	}
	if err != nil {
		return nil, errors.Join(err, f.Abort())
	}
	return f, nil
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

// overwrite durably replaces a file's content in place. Unlike a rename, that works on a full disk, and also
// ends any transfer or download that has the file open.
func overwrite(path, content string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}

	// A file system that copies on write can refuse the content, and the file is then still whole.
	if _, err = f.WriteString(content); err == nil {
		err = f.Truncate(int64(len(content)))
	}
	return errors.Join(err, f.Sync(), f.Close())
}
