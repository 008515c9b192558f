package ledger

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

// ErrNotCanonical is wrapped by errors about input that is not canonically encoded.
var ErrNotCanonical = errors.New("not in canonical encoding")

// reader parses a protobuf message in canonical encoding: each field once, in ascending order, with
// minimal varints and zero values omitted. Callers must read the fields in that order. The first
// error is sticky and is returned by end.
type reader struct {
	raw []byte
	err error
}

// has reports whether the given field comes next. No field number exceeds 15, so a tag is one byte.
func (r *reader) has(field protowire.Number, typ protowire.Type) bool {
	return len(r.raw) > 0 && r.raw[0] == byte(field)<<3|byte(typ)
}

func (r *reader) fail(field protowire.Number, err error) {
	if r.err == nil {
		r.raw, r.err = nil, fmt.Errorf("field %d: %w", field, err)
	}
}

func (r *reader) varint(field protowire.Number) uint64 {
	v, n := protowire.ConsumeVarint(r.raw)
	switch {
	case n < 0:
		r.fail(field, protowire.ParseError(n))
		return 0
	case n > 1 && r.raw[n-1] == 0:
		r.fail(field, ErrNotCanonical)
		return 0
	}
	r.raw = r.raw[n:]
	return v
}

// uint reads a varint field. An omitted field is zero.
func (r *reader) uint(field protowire.Number) uint64 {
	if !r.has(field, protowire.VarintType) {
		return 0
	}
	r.raw = r.raw[1:]
	v := r.varint(field)
	if v == 0 {
		r.fail(field, ErrNotCanonical)
	}
	return v
}

// bytes reads a required bytes field.
func (r *reader) bytes(field protowire.Number) []byte {
	if !r.has(field, protowire.BytesType) {
		r.fail(field, fmt.Errorf("missing or out of order: %w", ErrNotCanonical))
		return nil
	}
	r.raw = r.raw[1:]
	n := r.varint(field)
	if n > uint64(len(r.raw)) {
		r.fail(field, fmt.Errorf("length is %d bytes, but only %d are left", n, len(r.raw)))
		return nil
	}
	data := r.raw[:n:n]
	r.raw = r.raw[n:]
	return data
}

// fixed reads a bytes field of exactly len(dst) bytes into dst.
func (r *reader) fixed(field protowire.Number, dst []byte) {
	if data := r.bytes(field); len(data) == len(dst) {
		copy(dst, data)
	} else {
		r.fail(field, fmt.Errorf("%d bytes instead of %d", len(data), len(dst)))
	}
}

func (r *reader) origin(field protowire.Number) Origin {
	data := r.bytes(field)
	if r.err != nil {
		return Origin{}
	}
	o, err := originFromWire(data)
	if err != nil {
		r.fail(field, err)
	}
	return o
}

// skipTo skips the fields that precede the given one.
func (r *reader) skipTo(field protowire.Number) {
	for len(r.raw) > 0 {
		next, _, n := protowire.ConsumeField(r.raw)
		switch {
		case n < 0:
			r.fail(field, protowire.ParseError(n))
			return
		case next >= field:
			return
		}
		r.raw = r.raw[n:]
	}
}

// end returns the first error, or an error if unread bytes remain.
func (r *reader) end() error {
	if r.err == nil && len(r.raw) > 0 {
		return fmt.Errorf("%d bytes with unknown fields, or fields out of order: %w", len(r.raw), ErrNotCanonical)
	}
	return r.err
}
