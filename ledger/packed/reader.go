package packed

import (
	"encoding/binary"
	"errors"

	"pyvnode/ledger"
)

var errCutOff = errors.New("it is cut off")

// reader reads the fields of a run. After its first error, it returns zero values.
type reader struct {
	rest []byte
	err  error
}

// take returns the next n bytes, or nil if there are fewer.
func (r *reader) take(n uint64) []byte {
	if n > uint64(len(r.rest)) {
		r.fail()
		return nil
	}
	taken := r.rest[:n]
	r.rest = r.rest[n:]
	return taken
}

func (r *reader) fail() {
	r.rest = nil
	r.err = errCutOff
}

// read fills dst.
func (r *reader) read(dst []byte) { copy(dst, r.take(uint64(len(dst)))) }

func (r *reader) uvarint() uint64 { return number(r, binary.Uvarint) }

func (r *reader) varint() int64 { return number(r, binary.Varint) }

func number[T int64 | uint64](r *reader, parse func([]byte) (T, int)) T {
	value, n := parse(r.rest)
	if n <= 0 {
		r.fail()
		return 0
	}
	r.rest = r.rest[n:]
	return value
}

func (r *reader) position() (seq, height uint64, hash ledger.Hash) {
	seq = r.uvarint()
	height = r.uvarint()
	r.read(hash[:])
	return seq, height, hash
}
