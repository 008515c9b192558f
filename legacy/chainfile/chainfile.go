package chainfile

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
)

// Limits of a chain file.
const (
	// MaxKey is the maximum length of a key in bytes. A key is normally a record's 36-character
	// header.
	MaxKey = 256
	// MaxData is the maximum length of a packed record in bytes, including padding.
	MaxData = 1 << 20
)

// Is reports whether start is the beginning of a chain file.
func Is(start []byte) bool { return bytes.HasPrefix(start, fileHeader) }

// fileHeader, padded with zeros to 32 bytes, starts a chain file. Each following record is
//
//	"RECB" · hash of the key · length · key · "RECS" · hash of the data · length · data
//
// where numbers are 4 bytes, little-endian. A deleted record starts with "RECX" instead. The hash
// is the first 4 bytes of the SHA-256, read as a big-endian number (docs/design/original-protocol.md §9).
var fileHeader = []byte("PYDB\x03\xdd\xcc\xbb\xaa\xaa\xbb\xcc\xdd\xff")

const headerSize = 32

// ErrDamaged is wrapped by all errors about a malformed chain file.
var ErrDamaged = errors.New("damaged chain file")

// Record is one record of a chain file.
type Record struct {
	Key    string // the record's header, as stored in the file
	Packed []byte // the packed record, without the padding left by a rewrite
	Offset int64  // position in the file
}

// Read yields the undeleted records of an original chain file ("chain/<kind>/initial.pydb") in the
// order in which they were written. If a key occurs more than once, the original uses the last
// record. Errors wrap [ErrDamaged] or come from r. A record with a wrong hash is yielded with its
// error and reading continues; any other error ends the sequence.
func Read(r io.Reader) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		c := &reader{r: bufio.NewReaderSize(r, 64<<10)}
		header, err := c.take(headerSize)
		if err == nil && !Is(header) {
			err = fmt.Errorf("%w: it does not begin with %x", ErrDamaged, fileHeader)
		}
		if err != nil {
			yield(Record{}, err)
			return
		}
		for {
			if _, err := c.r.Peek(1); err == io.EOF {
				return
			}
			record, deleted, err := c.next()
			var damaged *hashError
			if err != nil && !errors.As(err, &damaged) {
				yield(record, err)
				return
			}
			if deleted {
				continue
			}
			if !yield(record, err) {
				return
			}
		}
	}
}

type reader struct {
	r      *bufio.Reader
	offset int64
}

// hashError reports a well-framed record whose content does not match its hash.
type hashError struct{ error }

func (e *hashError) Unwrap() error { return e.error }

func (c *reader) next() (record Record, deleted bool, err error) {
	record.Offset = c.offset
	mark, key, keyErr := c.part(MaxKey, "RECB", "RECX")
	if keyErr != nil && !isHashError(keyErr) {
		return record, false, keyErr
	}
	_, data, dataErr := c.part(MaxData, "RECS")
	if dataErr != nil && !isHashError(dataErr) {
		return record, false, dataErr
	}
	record.Key = string(key)
	record.Packed = Unpadded(data)
	return record, mark == "RECX", errors.Join(keyErr, dataErr)
}

func isHashError(err error) bool {
	var h *hashError
	return errors.As(err, &h)
}

// part reads a marker, a hash, a length and that many bytes.
func (c *reader) part(limit uint32, marks ...string) (mark string, data []byte, err error) {
	at := c.offset
	head, err := c.take(12)
	if err != nil {
		return "", nil, err
	}
	mark = string(head[:4])
	known := false
	for _, m := range marks {
		known = known || m == mark
	}
	if !known {
		return "", nil, fmt.Errorf("%w: at byte %d: found %q, want %q", ErrDamaged, at, mark, marks)
	}
	sum, length := binary.LittleEndian.Uint32(head[4:]), binary.LittleEndian.Uint32(head[8:])
	if length > limit {
		return "", nil, fmt.Errorf("%w: at byte %d: length %d exceeds the limit of %d bytes", ErrDamaged, at, length, limit)
	}
	if data, err = c.take(int(length)); err != nil {
		return "", nil, err
	}
	if got := Hash(data); got != sum {
		err = &hashError{fmt.Errorf("%w: at byte %d: stored hash is %08x, computed hash is %08x", ErrDamaged, at, sum, got)}
	}
	return mark, data, err
}

func (c *reader) take(n int) ([]byte, error) {
	buf := make([]byte, n)
	m, err := io.ReadFull(c.r, buf)
	c.offset += int64(m)
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return nil, fmt.Errorf("%w: truncated at byte %d", ErrDamaged, c.offset)
	}
	if err != nil {
		return nil, fmt.Errorf("at byte %d: %w", c.offset, err)
	}
	return buf, nil
}

// Hash returns the checksum used in chain files and their indexes: the first 4 bytes of the
// SHA-256, read as a big-endian number.
func Hash[T ~string | ~[]byte](data T) uint32 {
	sum := sha256.Sum256([]byte(data))
	return binary.BigEndian.Uint32(sum[:])
}
