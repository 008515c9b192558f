package pebbledb

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/oserror"
	"pyvnode/ledger/store/pebbledb/internal/wal"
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

// IsLogFault reports whether err says that the disk failed to read or write a write-ahead log.
func IsLogFault(err error) bool {
	file, ok := errors.AsType[*fs.PathError](err)
	if !ok {
		return false
	}
	_, isLog := logNumber(file.Path)
	return isLog && oserror.IsDeviceFault(file)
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
	end, promised, err = scanLog(f, number)
	return end, promised, errors.Join(err, f.Close())
}

// scanLog returns the length of a write-ahead log's intact prefix, and the highest synced offset
// recorded in any intact chunk, including chunks after a gap. If promised > end, durable data is
// corrupt. Otherwise a gap may be due to a power failure, because unsynced writes can reach the
// disk in any order.
func scanLog(r io.Reader, number uint64) (end, promised int64, err error) {
	intact := true
	for span, err := range wal.Spans(r, number) {
		if err != nil {
			return end, promised, err
		}

		promised = max(promised, span.Synced)
		intact = intact && span.Kind != wal.Gap
		if !intact {
			continue
		}
		end = span.End
		if span.Kind == wal.Trailer {
			break
		}
	}
	return end, promised, nil
}
