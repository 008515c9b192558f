package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/durable"
)

// On opening, Pebble replays the write-ahead logs (WALs) that have not been flushed. It treats the
// first unreadable record in the newest WAL as the end of the log, as it would be after a power
// failure. Corruption looks the same, so everything after it would be silently lost. To tell the
// two apart, the store records how much of the WAL was acknowledged, and checks the newest WAL
// against that before Pebble reads it.

// AcknowledgedFile is the file in the database directory that records how many bytes of the newest
// write-ahead log were synced. It is one line of ackLength bytes: the log's number in 12 digits,
// the byte count in 20, and the CRC-32C of that text in 8 hex digits. It is overwritten in place
// after every sync but not synced itself, so it survives a process crash and may understate the
// count after a power failure.
const AcknowledgedFile = "acknowledged"

const ackLength = 12 + 1 + 20 + 1 + 8 + 1

// logMark is the synced length of a write-ahead log.
type logMark struct {
	log  uint64
	size int64
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func (m logMark) encode() []byte {
	text := fmt.Appendf(make([]byte, 0, ackLength), "%012d %020d ", m.log, m.size)
	return fmt.Appendf(text, "%08x\n", crc32.Checksum(text, castagnoli))
}

func parseMark(text []byte) (m logMark, err error) {
	if len(text) == ackLength {
		var err1, err2 error
		m.log, err1 = strconv.ParseUint(string(text[:12]), 10, 64)
		m.size, err2 = strconv.ParseInt(string(text[13:33]), 10, 64)
		if err1 == nil && err2 == nil && bytes.Equal(m.encode(), text) {
			return m, nil
		}
	}
	return logMark{}, errors.New("it is not in the format that pyvnode writes")
}

// readMark reads the AcknowledgedFile in dir. If there is none, the mark is zero.
func readMark(files vfs.FS, dir string) (logMark, error) {
	name := files.PathJoin(dir, AcknowledgedFile)
	f, err := files.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return logMark{}, nil
	}
	if err != nil {
		return logMark{}, err
	}
	text, err := io.ReadAll(io.LimitReader(f, ackLength+1))
	if err := errors.Join(err, f.Close()); err != nil {
		return logMark{}, err
	}
	m, err := parseMark(text)
	if err != nil {
		return m, &durable.DamageError{Path: name, Detail: err.Error()}
	}
	return m, nil
}

// ackFile is the open AcknowledgedFile.
type ackFile struct{ f vfs.File }

// openAckFile opens the AcknowledgedFile, creating it if needed.
func openAckFile(files vfs.FS, dir string) (*ackFile, error) {
	name := files.PathJoin(dir, AcknowledgedFile)
	if _, err := files.Stat(name); errors.Is(err, fs.ErrNotExist) {
		if err := writeNew(files, dir, name, logMark{}.encode()); err != nil {
			return nil, err
		}
	}
	f, err := files.OpenReadWrite(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	return &ackFile{f}, nil
}

// writeNew creates a file atomically.
func writeNew(files vfs.FS, dir, name string, data []byte) error {
	f, err := files.Create(name+durable.Unfinished+"0", vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close(), chownToDir(files, name+durable.Unfinished+"0")); err != nil {
		return err
	}
	rename := func() error { return files.Rename(name+durable.Unfinished+"0", name) }
	if err := durable.RetryInUse(rename); err != nil {
		return err
	}
	d, err := files.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

func (n *ackFile) set(m logMark) error {
	_, err := n.f.WriteAt(m.encode(), 0)
	return err
}

// LogDamageError reports that acknowledged data in a write-ahead log is unreadable. The store
// refuses to open for writing, because it would sign new entries at the positions of the lost ones.
type LogDamageError struct {
	Path         string
	Offset       int64 // number of readable bytes
	Acknowledged int64 // lower bound on the acknowledged bytes; 0 if only Pebble saw the damage
	Missing      bool  // the file does not exist
}

func (e *LogDamageError) Error() string {
	const lost = "so records that were reported as stored cannot be read"
	switch {
	case e.Missing:
		return fmt.Sprintf("the write log %s is missing: %d bytes of it were acknowledged, %s", e.Path, e.Acknowledged, lost)
	case e.Acknowledged > 0:
		return fmt.Sprintf("the write log %s is damaged at byte %d: at least %d bytes of it were acknowledged, %s", e.Path, e.Offset, e.Acknowledged, lost)
	}
	return fmt.Sprintf("the write log %s is damaged at byte %d, although it was closed cleanly, %s", e.Path, e.Offset, lost)
}

// logNumber parses the number in a write-ahead log's file name.
func logNumber(name string) (number uint64, ok bool) {
	digits, ok := strings.CutSuffix(filepath.Base(name), ".log")
	if !ok {
		return 0, false
	}
	number, err := strconv.ParseUint(digits, 10, 64)
	return number, err == nil
}

// writeLogs returns the names of the write-ahead logs in a directory, oldest first.
func writeLogs(files vfs.FS, dir string) ([]string, error) {
	names, err := files.List(dir)
	if err != nil {
		return nil, err
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		_, ok := logNumber(name)
		return !ok
	})
	slices.SortFunc(names, func(a, b string) int {
		x, _ := logNumber(a)
		y, _ := logNumber(b)
		return cmp.Compare(x, y)
	})
	return names, nil
}

// checkNewestLog checks the newest write-ahead log against the acknowledged length. It returns the
// log's name, or "" if there is none, and its readable length. Older logs were closed cleanly, so
// Pebble checks those in full.
func checkNewestLog(files vfs.FS, dir string, mark logMark) (newest string, end int64, err error) {
	names, err := writeLogs(files, dir)
	if err != nil {
		return "", 0, err
	}
	number := uint64(0)
	if len(names) > 0 {
		newest = names[len(names)-1]
		number, _ = logNumber(newest)
	}
	if mark.log > number {
		path := files.PathJoin(dir, fmt.Sprintf("%06d.log", mark.log))
		return "", 0, &LogDamageError{Path: path, Acknowledged: mark.size, Missing: true}
	}
	if newest == "" {
		return "", 0, nil
	}
	path := files.PathJoin(dir, newest)
	end, promised, err := readLogFile(files, path)
	if mark.log == number {
		promised = max(promised, mark.size)
	}
	if err == nil && promised > end {
		err = &LogDamageError{Path: path, Offset: end, Acknowledged: promised}
	}
	return newest, end, err
}

func readLogFile(files vfs.FS, path string) (end, promised int64, err error) {
	f, err := files.Open(path)
	if err != nil {
		return 0, 0, err
	}
	number, _ := logNumber(path)
	end, promised, err = scanLog(f, uint32(number))
	return end, promised, errors.Join(err, f.Close())
}

// The format of Pebble's write-ahead log, from its package record: 32 KiB blocks of chunks, each
// with a masked CRC-32C, a length, a type and the low 32 bits of the log's number. The newer chunk
// types also record the offset up to which the log was synced when they were written.
const (
	logBlock = 32 << 10

	chunkHeader     = 4 + 2 + 1 + 4
	syncChunkHeader = chunkHeader + 8

	chunkFull     = 5 // first type that includes the log's number
	chunkSyncFull = 9 // first type that includes the synced offset
	chunkTypes    = 13
)

// scanLog returns the length of a write-ahead log's intact prefix, and the highest synced offset
// recorded in any intact chunk, including chunks after a gap. If promised > end, durable data is
// corrupt. Otherwise a gap may be due to a power failure, because unsynced writes can reach the
// disk in any order.
func scanLog(r io.Reader, number uint32) (end, promised int64, err error) {
	block := make([]byte, logBlock)
	gap := false
	for at := int64(0); ; at += logBlock {
		n, err := io.ReadFull(r, block)
		if errors.Is(err, io.EOF) {
			return end, promised, nil
		}
		if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
			return end, promised, err
		}
		for i := 0; i < n; {
			rest := block[i:n]
			length, synced := parseChunk(rest, number)
			switch {
			case length > 0:
				i += length
				promised = max(promised, synced)
			case !gap && isTrailer(rest, number):
				return at + int64(i) + chunkHeader, promised, nil // the log was closed cleanly
			case at+int64(i)+syncChunkHeader > at+logBlock && allZero(rest):
				i = n // no room for another chunk
			default:
				if !gap {
					gap, end = true, at+int64(i)
				}
				i++ // the next chunk may start at any offset
			}
			if !gap {
				end = at + int64(i)
			}
		}
	}
}

// parseChunk returns the length of the chunk at the start of b, or 0 if there is no valid one, and
// the synced offset that it records.
func parseChunk(b []byte, number uint32) (length int, synced int64) {
	if len(b) < chunkHeader || b[6] < chunkFull || b[6] >= chunkTypes || binary.LittleEndian.Uint32(b[7:]) != number {
		return 0, 0
	}
	header := chunkHeader
	if b[6] >= chunkSyncFull {
		header = syncChunkHeader
	}
	length = header + int(binary.LittleEndian.Uint16(b[4:]))
	if length > len(b) || binary.LittleEndian.Uint32(b) != maskedCRC(b[6:length]) {
		return 0, 0
	}
	if header == syncChunkHeader {
		synced = int64(min(binary.LittleEndian.Uint64(b[chunkHeader:]), math.MaxInt64))
	}
	return length, synced
}

// isTrailer reports whether b starts with the marker of a cleanly closed log: an empty chunk with
// the next log's number and no checksum.
func isTrailer(b []byte, number uint32) bool {
	return len(b) >= chunkHeader && allZero(b[:6]) && b[6] == chunkFull && binary.LittleEndian.Uint32(b[7:]) == number+1
}

// maskedCRC returns a chunk's checksum: a CRC-32C, masked so that it stays effective on data that
// itself contains CRCs.
func maskedCRC(b []byte) uint32 {
	c := crc32.Checksum(b, castagnoli)
	return (c>>15 | c<<17) + 0xa282ead8
}

func allZero(b []byte) bool {
	for _, c := range b {
		if c != 0 {
			return false
		}
	}
	return true
}
