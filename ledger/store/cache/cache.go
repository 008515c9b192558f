// Package cache saves values that are derived from a ledger, so that a node need not read the whole
// ledger when it starts.
//
// This package is internal to pyvnode, and can change with every release.
//
// Any file may be deleted at any time. A checksum reveals damage, but a file can also outlive the ledger
// that it describes. Each value therefore names the entries that it was derived from, and its reader
// checks that the ledger still contains them. The values are files rather than database rows, because
// the audits of earlier releases reject unknown rows.
package cache

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

// maxFile is the size in bytes of the largest file that is read.
const maxFile = 1 << 30

// Interval returns how many entries may join a ledger of the given size between two saves. It bounds
// the work after a crash. It grows with a very large ledger, because the files do.
func Interval(entries uint64) uint64 { return max(25_000, entries/512) }

// File names a cached value.
type File struct {
	Name    string
	Version int // must change with the value's type or meaning
}

// Dir is the cache of one ledger. The zero value holds nothing and saves nothing.
type Dir struct {
	Path     string
	Network  ledger.Hash
	ReadOnly bool
	Logger   *slog.Logger // may be nil
}

// Writable reports whether [Dir.Save] has any effect.
func (d Dir) Writable() bool { return d.Path != "" && !d.ReadOnly }

// Load decodes a file into the value that v points to, and reports whether it succeeded.
func (d Dir) Load(f File, v any) bool {
	if d.Path == "" {
		return false
	}

	err := d.read(f, v)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && d.Logger != nil {
		d.Logger.Info("ignoring a cache file", "file", filepath.Join(d.Path, f.Name), "reason", err)
	}
	return err == nil
}

func (d Dir) read(f File, v any) error {
	data, err := durable.ReadFile(filepath.Join(d.Path, f.Name), maxFile)
	if err != nil {
		return err
	}

	end := len(data) - sha256.Size
	if end < 0 || !bytes.Equal(data[end:], d.checksum(f, data[:end])) {
		return errors.New("it is damaged, or belongs to another release or network")
	}
	return gob.NewDecoder(bytes.NewReader(data[:end])).Decode(v)
}

// Save replaces a file atomically. A failure costs only time, so it is logged and not returned.
func (d Dir) Save(f File, v any) {
	if !d.Writable() {
		return
	}

	if err := d.write(f, v); err != nil && d.Logger != nil {
		d.Logger.Warn("cannot save a cache file; the next start may take longer",
			"file", filepath.Join(d.Path, f.Name), "error", err)
	}
}

func (d Dir) write(f File, v any) error {
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(v); err != nil {
		return fmt.Errorf("encode: %w", err)
	}
	data.Write(d.checksum(f, data.Bytes()))

	if err := durable.MkdirAll(d.Path); err != nil {
		return err
	}
	if err := durable.RemoveUnfinished(d.Path, f.Name); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(d.Path, f.Name), data.Bytes(), 0o644)
}

// checksum also covers the network and the version, so that a mismatch of either invalidates the file.
func (d Dir) checksum(f File, encoded []byte) []byte {
	h := sha256.New()
	h.Write(fmt.Appendf(nil, "%v %d\n", d.Network, f.Version))
	h.Write(encoded)
	return h.Sum(nil)
}
