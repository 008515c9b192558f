package chainfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"sync/atomic"

	"pyvnode/ledger/record"
)

// Frame is a region of a chain file: a record, a deleted record or damaged bytes.
type Frame struct {
	Record        // for a damaged frame, only the offset and, if intact, the key
	Deleted bool  // marked as deleted
	End     int64 // where the next frame begins
	Err     error // the damage, if any; wraps [ErrDamaged]
}

const (
	frameHead = 12 // marker, hash and length, preceding both key and data

	// maxResyncData is the maximum data length of a candidate record when resynchronising. No real
	// record is longer, and a malicious file could have a marker every few bytes.
	maxResyncData = 2 * record.MaxRecord

	// maxEffort is the number of damaged bytes that a scan searches and hashes while
	// resynchronising. It far exceeds what accidental damage needs. Without it a malicious file
	// could take quadratic time, and a sparse file can have any size.
	maxEffort = 1 << 30
)

// MaxFile is the maximum size of a chain file in bytes, given that its last record starts below 4
// GiB (see [ErrFull]).
const MaxFile = 1<<32 + 2*frameHead + MaxKey + MaxData

// Effort is a budget for resynchronising after damage, shared by any number of scans. The zero
// value is exhausted.
type Effort struct{ left atomic.Int64 }

// NewEffort returns a budget of the given number of bytes.
func NewEffort(bytes int64) *Effort {
	e := new(Effort)
	e.left.Store(bytes)
	return e
}

// spend deducts from the budget and reports whether any was left.
func (e *Effort) spend(bytes int64) bool { return e.left.Add(-bytes) > -bytes }

// Scan yields every frame of a chain file of the given size, including deleted records and damaged
// regions. The frames cover the file without gaps, except for an intact file header. A frame's
// Packed is valid only until the next frame. An error from the sequence is a read error and ends
// it.
//
// After a damaged record, the scan resumes at the next certain record: one with correct hashes that
// is either listed in the index (named, which may be nil) or directly followed by another record or
// the end of the file. Bytes inside a record's data that merely look like a record are therefore
// not mistaken for one.
//
// effort bounds the work of resynchronising; nil is enough for any accidental damage. Once it is
// exhausted, the rest of the file is yielded as one damaged frame.
func Scan(r io.ReaderAt, size int64, named func(offset int64) bool, effort *Effort) iter.Seq2[Frame, error] {
	return func(yield func(Frame, error) bool) {
		c := newScan(r, size, named, effort)
		header, err := c.bytes(0, headerSize)
		switch {
		case err != nil:
			yield(Frame{}, err)
			return
		case header == nil:
			yield(Frame{End: size, Err: fmt.Errorf("%w: truncated at byte %d", ErrDamaged, size)}, nil)
			return
		case !Is(header):
			f := Frame{End: headerSize, Err: fmt.Errorf("%w: it does not begin with %x", ErrDamaged, fileHeader)}
			if !yield(f, nil) {
				return
			}
		}
		c.frames(headerSize, yield)
	}
}

// ScanFrom is like [Scan] but starts at from, which must be the start of a frame.
func ScanFrom(r io.ReaderAt, size int64, named func(offset int64) bool, effort *Effort, from int64) iter.Seq2[Frame, error] {
	return func(yield func(Frame, error) bool) { newScan(r, size, named, effort).frames(from, yield) }
}

func newScan(r io.ReaderAt, size int64, named func(int64) bool, effort *Effort) *scan {
	if effort == nil {
		effort = NewEffort(maxEffort)
	}
	if named == nil {
		named = func(int64) bool { return false }
	}
	return &scan{r: r, size: size, named: named, effort: effort}
}

// frames yields the frames from an offset to the end of the file.
func (c *scan) frames(at int64, yield func(Frame, error) bool) {
	for at < c.size {
		f, err := c.frame(at)
		if !yield(f, err) || err != nil {
			return
		}
		at = f.End
	}
}

// scan provides buffered random access to a chain file.
type scan struct {
	r     io.ReaderAt
	size  int64
	named func(int64) bool

	effort    *Effort
	searching bool // resynchronising, which is charged to effort
	gaveUp    bool // effort is exhausted, so the current frame extends to the end of the file

	buf []byte
	at  int64 // file offset of buf
}

const scanBuffer = 256 << 10

func (c *scan) spend(bytes int) {
	if c.searching && !c.effort.spend(int64(bytes)) {
		c.gaveUp = true
	}
}

// bytes returns n bytes at an offset, valid until the next call, or nil if the file is too short.
func (c *scan) bytes(at int64, n int) ([]byte, error) {
	if at < 0 || at > c.size-int64(n) {
		return nil, nil
	}
	if at < c.at || at+int64(n) > c.at+int64(len(c.buf)) {
		want := min(int64(max(n, scanBuffer)), c.size-at)
		if int64(cap(c.buf)) < want {
			c.buf = make([]byte, want)
		}
		c.spend(int(want))
		c.at, c.buf = at, c.buf[:want]
		m, err := c.r.ReadAt(c.buf, at)
		c.buf = c.buf[:m]
		if m < n { // truncated concurrently, or a read error
			if err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
			return nil, fmt.Errorf("at byte %d: %w", at, err)
		}
	}
	from := at - c.at
	return c.buf[from : from+int64(n) : from+int64(n)], nil
}

// span locates a frame's key or data, with its stored hash.
type span struct {
	at   int64
	size int
	hash uint32
}

// layout locates the parts of a frame.
type layout struct {
	mark      string
	key, data span
	end       int64
}

// layout reads a frame's markers and lengths. form wraps [ErrDamaged] if they are malformed, in
// which case l holds the parts read so far. err is a read error.
func (c *scan) layout(at int64) (l layout, form, err error) {
	l.mark, l.key, form, err = c.head(at, MaxKey, keyMarks)
	if form != nil || err != nil {
		return l, form, err
	}
	_, l.data, form, err = c.head(l.key.at+int64(l.key.size), MaxData, dataMarks)
	l.end = l.data.at + int64(l.data.size)
	return l, form, err
}

// The markers that start a frame and its data.
var keyMarks, dataMarks = []string{"RECB", "RECX"}, []string{"RECS"}

// head reads the marker, hash and length that precede a key or data.
func (c *scan) head(at int64, limit uint32, marks []string) (mark string, s span, form, err error) {
	damaged := func(format string, args ...any) (string, span, error, error) {
		return "", span{}, fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...)), nil
	}
	raw, err := c.bytes(at, frameHead)
	if err != nil {
		return "", s, nil, err
	}
	if raw == nil {
		return damaged("truncated at byte %d", c.size)
	}
	for _, m := range marks {
		if m == string(raw[:4]) {
			mark = m
		}
	}
	if mark == "" {
		return damaged("at byte %d: found %q, want %q", at, raw[:4], marks)
	}
	length := binary.LittleEndian.Uint32(raw[8:])
	if length > limit {
		return damaged("at byte %d: length %d exceeds the limit of %d bytes", at, length, limit)
	}
	s = span{at: at + frameHead, size: int(length), hash: binary.LittleEndian.Uint32(raw[4:])}
	if s.at+int64(s.size) > c.size {
		return damaged("truncated at byte %d", c.size)
	}
	return mark, s, nil, nil
}

// read returns the bytes of a span. wrong is set if they do not match the stored hash.
func (c *scan) read(s span) (data []byte, wrong, err error) {
	if data, err = c.bytes(s.at, s.size); err != nil {
		return nil, nil, err
	}
	if got := Hash(data); got != s.hash {
		wrong = fmt.Errorf("%w: at byte %d: stored hash is %08x, computed hash is %08x", ErrDamaged, s.at-frameHead, s.hash, got)
	}
	return data, wrong, nil
}

// frame reads the frame at an offset.
func (c *scan) frame(at int64) (f Frame, err error) {
	f.Offset = at
	l, form, err := c.layout(at)
	if err != nil {
		return f, err
	}
	var wrongKey, wrongData error
	if l.key.at > 0 {
		var key []byte
		if key, wrongKey, err = c.read(l.key); err != nil {
			return f, err
		}
		if wrongKey == nil {
			f.Key, f.Deleted = string(key), l.mark == "RECX"
		}
	}
	if form == nil {
		var data []byte
		if data, wrongData, err = c.read(l.data); err != nil {
			return f, err
		}
		if wrongKey == nil && wrongData == nil {
			f.Packed, f.End = Unpadded(data), l.end
			return f, nil
		}
	}
	if f.Err = form; form == nil {
		f.Err = errors.Join(wrongKey, wrongData)
	}
	// A wrong length may have swallowed records.
	if form == nil {
		bounded, err := c.isBoundary(l.end)
		if err != nil {
			return f, err
		}
		if bounded {
			f.End, err = c.next(at+1, l.end)
			err := c.giveUp(&f, err)
			return f, err
		}
	}
	f.End, err = c.next(at+1, c.size)
	err = c.giveUp(&f, err)
	return f, err
}

// giveUp extends a damaged frame to the end of the file if the budget is exhausted.
func (c *scan) giveUp(f *Frame, err error) error {
	if err == nil && c.gaveUp {
		f.End = c.size
		f.Err = fmt.Errorf("%w; too much damage follows, so the remaining %d bytes were not read", f.Err, c.size-f.Offset)
	}
	return err
}

// Unpadded strips the spaces that pad a record rewritten in place.
func Unpadded(data []byte) []byte {
	packed := bytes.TrimRight(data, " ")
	if bytes.HasPrefix(packed, []byte("pg ")) && len(packed) < len(data) {
		packed = packed[:len(packed)+1] // every packed item ends in one space
	}
	return packed
}

// isBoundary reports whether a frame can end at an offset, because the file ends or another frame
// starts there.
func (c *scan) isBoundary(at int64) (bool, error) {
	if at == c.size || c.named(at) {
		return true, nil
	}
	mark, err := c.bytes(at, 4)
	return string(mark) == "RECB" || string(mark) == "RECX", err
}

// next returns the offset of the first certain record at or after from, or limit if there is none.
func (c *scan) next(from, limit int64) (int64, error) {
	mark := []byte("REC")
	c.searching, c.gaveUp = true, false
	defer func() { c.searching = false }()
	for from < limit {
		n := int64(scanBuffer)
		if ahead := c.at + int64(len(c.buf)) - from; from >= c.at && ahead >= int64(len(mark)) {
			n = ahead // search the buffered bytes first
		}
		window, err := c.bytes(from, int(min(limit-from, n)))
		if err != nil {
			return 0, err
		}
		if c.gaveUp {
			return limit, nil
		}
		i := bytes.Index(window, mark)
		if i < 0 {
			if int64(len(window)) == limit-from {
				break
			}
			from += int64(len(window) - len(mark) + 1)
			continue
		}
		from += int64(i)
		if sound, err := c.isRecordAt(from); err != nil || sound {
			return from, err
		}
		from++
	}
	return limit, nil
}

// isRecordAt reports whether a record certainly starts at an offset.
func (c *scan) isRecordAt(at int64) (bool, error) {
	l, form, err := c.layout(at)
	if form != nil || err != nil || l.data.size > maxResyncData {
		return false, err
	}
	if bounded, err := c.isBoundary(l.end); err != nil || (!bounded && !c.named(at)) {
		return false, err
	}
	for _, part := range []span{l.key, l.data} {
		c.spend(part.size)
		if _, wrong, err := c.read(part); err != nil || wrong != nil {
			return false, err
		}
	}
	return true, nil
}
