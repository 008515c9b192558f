package pebbledb

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/store/pebbledb/internal/wal"
)

// badBlocks remembers the sstable blocks whose checksums have failed.
//
// Whenever Pebble reads such a block, it searches for a flipped bit by computing the checksum once for
// each bit of the block. An audit looks up each of the block's hundreds of keys. So [tableFile] answers
// every later read of the block with the first error, before Pebble sees the bytes.
//
// Blocks are identified by their place in a file. A range of keys would not do, because sstables
// overlap: a key in the range of a bad block may be readable in another table.
type badBlocks struct {
	failures sync.Map     // Pebble's error for each [blockPlace]
	searches atomic.Int64 // how many corruptions Pebble has diagnosed itself
}

// blockPlace identifies a block of a database.
type blockPlace struct {
	file   string // base name
	offset int64
}

// checksumMismatch finds the block's offset in an error of Pebble, which has no field for it. If a new
// version changes the text, reads only get slower, and TestAuditSearchesBadBlockOnce fails.
var checksumMismatch = regexp.MustCompile(`block (\d+)/\d+: crc32c checksum mismatch`)

// add records corruption that Pebble has reported in a file.
func (b *badBlocks) add(path string, err error) {
	if errors.As(err, new(repeatedError)) {
		return
	}
	b.searches.Add(1)

	match := checksumMismatch.FindStringSubmatch(err.Error())
	if match == nil {
		return
	}
	if offset, invalid := strconv.ParseInt(match[1], 10, 64); invalid == nil {
		b.failures.Store(blockPlace{filepath.Base(path), offset}, withoutOpenContext(err))
	}
}

// withoutOpenContext removes the prefix that Pebble adds to an error while it opens a table. Pebble
// adds the prefix again whenever [tableFile] repeats the error.
func withoutOpenContext(err error) error {
	for strings.HasPrefix(err.Error(), "pebble: backing file ") && errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}

// check returns the known error of a block that was just read, or nil. It verifies the checksum again,
// because the first failure may have been a transient fault of the disk.
func (b *badBlocks) check(place blockPlace, block []byte) error {
	if b.searches.Load() == 0 {
		return nil
	}

	known, ok := b.failures.Load(place)
	if !ok || hasValidChecksum(block) {
		return nil
	}
	return repeatedError{known.(error)}
}

// hasValidChecksum reports whether a block ends with the checksum of its other bytes.
func hasValidChecksum(block []byte) bool {
	end := len(block) - crc32.Size
	if end < 0 {
		return false
	}
	return binary.LittleEndian.Uint32(block[end:]) == wal.Mask(crc32.Checksum(block[:end], castagnoli))
}

// repeatedError is an error of Pebble that [badBlocks] returns again.
type repeatedError struct{ error }

func (e repeatedError) Unwrap() error { return e.error }

// tableFile is an sstable that is open for reading. Pebble reads each block with one call of ReadAt.
type tableFile struct {
	vfs.File
	name string
	bad  *badBlocks
}

func (f *tableFile) ReadAt(p []byte, offset int64) (int, error) {
	n, err := f.File.ReadAt(p, offset)
	if err != nil {
		return n, err
	}
	if err := f.bad.check(blockPlace{f.name, offset}, p); err != nil {
		return 0, err
	}
	return n, nil
}
