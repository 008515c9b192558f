package record

import (
	"encoding/hex"
	"strconv"
	"unicode/utf8"
)

// Fields is a fast, incremental encoder for dicts. [Fields.AppendPack] produces the same bytes as
// [AppendPack] does for a [Dict] with the same keys and values in the same order. Keys must be
// ASCII and unique. The zero value is an empty dict.
type Fields struct {
	tuples []byte
	points int // code points of tuples
	count  int
	err    error
	item   []byte // scratch buffer
}

// Reset removes all fields but keeps the allocated memory.
func (f *Fields) Reset() { *f = Fields{tuples: f.tuples[:0], item: f.item} }

// Hex adds value, which must not be empty, as lower-case hex text.
func (f *Fields) Hex(key string, value []byte) {
	n := hex.EncodedLen(len(value))
	f.begin(key, 's', n+frameOverhead(n))
	f.tuples = append(hex.AppendEncode(appendFrame(f.tuples, 's', n), value), "' "...)
	f.end()
}

// usualFields is the initial buffer size in bytes.
const usualFields = 1 << 10

// Text adds text.
func (f *Fields) Text(key, value string) {
	n := utf8.RuneCountInString(value)
	if n == len(value) && n != 1 { // fast path for ASCII
		f.begin(key, 's', n+frameOverhead(n))
		f.tuples = append(append(appendFrame(f.tuples, 's', n), value...), "' "...)
		f.end()
		return
	}
	f.Value(key, Text(value))
}

// Int adds a number.
func (f *Fields) Int(key string, n int64) {
	var room [20]byte
	digits := strconv.AppendInt(room[:0], n, 10)
	f.begin(key, 'i', len("i4 ")+len(digits)+len(" "))
	f.tuples = append(append(append(f.tuples, "i4 "...), digits...), ' ')
	f.end()
}

// Value adds any value. Errors are reported by AppendPack.
func (f *Fields) Value(key string, v Value) {
	item, points, err := appendItem(f.item[:0], v, 1) // depth 1: inside the dict
	if err != nil {
		f.err = err
		return
	}
	f.item = item
	f.begin(key, letterOf(v), points)
	f.tuples = append(f.tuples, item...)
	f.end()
}

// begin appends a tuple's prefix and key, for a value that is points code points long.
func (f *Fields) begin(key string, letter byte, points int) {
	if f.tuples == nil {
		f.tuples = make([]byte, 0, usualFields)
	}
	name, before, after := byte('s'), "", "' "
	if len(key) == 1 {
		name, before, after = 'c', "c1 ", " "
		points += len("c1 ? ")
	} else {
		points += len(key) + frameOverhead(len(key))
	}
	points += len("pg s2 '??' ")
	f.tuples = appendFrame(f.tuples, 't', points)
	f.tuples = append(append(append(f.tuples, "pg s2 '"...), name, letter), "' "...)
	if before == "" {
		f.tuples = appendFrame(f.tuples, 's', len(key))
	}
	f.tuples = append(append(append(f.tuples, before...), key...), after...)
	f.points += points + frameOverhead(points)
	f.count++
}

func (f *Fields) end() { f.tuples = append(f.tuples, "' "...) }

// AppendPack appends the packed dict to dst. The error is as from [AppendPack].
func (f *Fields) AppendPack(dst []byte) ([]byte, error) {
	if f.err != nil {
		return dst, f.err
	}
	return append(append(appendDictHead(dst, f.count, f.points), f.tuples...), dictTail...), nil
}
