package vault

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

// Snapshot is a consistent copy of an encrypted vault, taken and checked without its key.
type Snapshot struct {
	ID    uuid.UUID
	KeyID string // see [KeyID]
	// Checked is false if the checksums are stale, so that only the file's structure was checked.
	Checked bool
	// Files maps slash-separated names in the vault's directory to functions that return their
	// checked content. Both results are nil for a receipt that this vault never had.
	Files map[string]func() ([]byte, error)

	writes  uint64
	history []byte // tags of the latest writes
}

// Inspect takes a snapshot of the vault in the directory dir. Writers wait while it is read.
func Inspect(ctx context.Context, dir string) (s *Snapshot, err error) {
	if dir, err = filepath.Abs(dir); err != nil { // see durable.Lock
		return nil, err
	}
	v := &Vault{dir: dir}
	if !durable.CanWrite(dir) {
		return v.inspect()
	}

	unlock, err := v.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	return v.inspect()
}

// Check reports damage to the entries of the vault in dir. It needs no key, and takes no lock.
func Check(dir string) error {
	v := &Vault{dir: dir}
	if _, err := v.inspect(); err == nil || errors.Is(err, ErrNoVault) {
		return nil
	}
	_, err := v.inspect() // a rewrite may have disturbed the first attempt
	return err
}

func (v *Vault) inspect() (*Snapshot, error) {
	sums := readSums(v.dir)
	acknowledged, marked, err := v.readMark()
	if err != nil {
		return nil, err
	}
	raw, err := durable.ReadFile(v.path(Sealed), maxCopy)
	if errors.Is(err, fs.ErrNotExist) && !marked {
		return nil, ErrNoVault
	}
	if err != nil {
		return nil, err
	}
	file, err := parsePreamble(raw[:min(len(raw), maxHeader)])
	if err != nil {
		return nil, v.damaged(Sealed, err)
	}
	if marked && acknowledged.Vault != file.Vault {
		return nil, v.damaged(Mark, errors.New("it belongs to another vault"))
	}

	var c chain
	s := &Snapshot{ID: file.Vault, KeyID: v.keyID(file), writes: file.Before}
	size := 0
	for part := file.raw; ; s.writes++ {
		c.add(part)
		size += len(part)
		if sums.describes(file) && sums.Writes == s.writes && sums.Head != c.head {
			return nil, v.damaged(Sealed, errBadFrame)
		}
		// A frame beyond both the mark and the checksums may be half written, and be replaced later.
		part = firstFrame(raw[size:])
		if part == nil || (marked && s.writes >= max(acknowledged.Writes, sums.Writes)) {
			break
		}
	}
	if s.writes < acknowledged.Writes {
		return nil, &RollbackError{v.path(Sealed), s.writes, acknowledged.Writes}
	}

	s.Checked = sums.Head == c.head
	s.history = sums.history(file, &c)
	s.Files = map[string]func() ([]byte, error){Sealed: func() ([]byte, error) { return raw[:size], nil }}
	for _, name := range []string{Mark, sumFile, recoveryFile} {
		if content, err := durable.ReadFile(v.path(name), maxSum); err == nil {
			s.Files[name] = func() ([]byte, error) { return content, nil }
		}
	}
	return s, v.listFiles(s, sums.Files)
}

// firstFrame returns the frame at the start of raw, or nil if there is no whole one.
func firstFrame(raw []byte) []byte {
	if len(raw) < framed {
		return nil
	}
	size := binary.BigEndian.Uint32(raw)
	if !validFrameSize(size) || int(size) > len(raw)-framed {
		return nil
	}
	return raw[:framed+size]
}

// listFiles adds the stored files to s. With stale checksums, only the directory says which exist.
func (v *Vault) listFiles(s *Snapshot, sums map[uuid.UUID]ledger.Hash) error {
	add := func(id uuid.UUID) {
		name := path.Join(filesDir, id.String())
		want, known := sums[id]
		s.Files[name] = func() ([]byte, error) {
			raw, err := durable.ReadFile(v.filePath(id), maxStoredFile)
			switch {
			case errors.Is(err, fs.ErrNotExist) && want == ledger.Hash{}:
				return nil, nil
			case err == nil && known && sha256.Sum256(raw) != want:
				return nil, v.damaged(name, errBadFrame)
			}
			return raw, err
		}
	}
	if s.Checked {
		for id := range sums {
			add(id)
		}
		return nil
	}

	stored, err := os.ReadDir(v.path(filesDir))
	for _, f := range stored {
		if id, err := uuid.Parse(f.Name()); err == nil {
			add(id)
		}
	}
	return replaced(err, fs.ErrNotExist, nil)
}

// Version identifies the snapshot's last write, for [Snapshot.Extends].
func (s *Snapshot) Version() string {
	return fmt.Sprintf("%d %x", s.writes, s.history[len(s.history)-tagSize:])
}

// Extends reports whether the vault descends from an earlier version of itself. If the version is
// older than the known history, only the numbers of writes are compared.
func (s *Snapshot) Extends(version string) bool {
	var writes uint64
	var tag []byte
	if _, err := fmt.Sscanf(version, "%d %x", &writes, &tag); err != nil || writes > s.writes {
		return false
	}
	since := s.writes - writes
	if since >= uint64(len(s.history)/tagSize) {
		return true
	}
	return bytes.HasSuffix(s.history[:len(s.history)-int(since)*tagSize], tag)
}

// MoveOutbox moves the outbox and codes from a replaced vault's directory to its replacement's, if the same key
// opens both vaults. It reports whether any stay behind.
func MoveOutbox(from, to string) (left bool, err error) {
	keyOf := func(dir string) (d derivation) {
		raw, _ := durable.ReadFile(filepath.Join(dir, Sealed), maxCopy) // an unreadable file has no preamble
		if file, err := parsePreamble(raw); err == nil {
			d = file.derivation
		}
		return d
	}
	if keyOf(from) != keyOf(to) {
		return durable.Exists(filepath.Join(from, outboxFile)) || durable.Exists(filepath.Join(from, codesDir)), nil
	}

	for _, name := range []string{outboxKeyFile, outboxFile, outboxWaiting, codesKeyFile, codesDir} {
		if err := durable.Rename(filepath.Join(from, name), filepath.Join(to, name)); replaced(err, fs.ErrNotExist, nil) != nil {
			return true, err
		}
	}
	return false, durable.SyncDir(to)
}
