package packed

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"pyvnode/ledger"
)

// ErrMalformed is wrapped by all errors about a run.
var ErrMalformed = errors.New("malformed packed run")

// ExpandedSize returns the length that a run claims for its entries in their canonical encoding. It is cheap,
// so that a rate limit can count that length first. [Decode] rejects a run as soon as it exceeds its claim.
func ExpandedSize(run []byte) (int, error) {
	size, n := binary.Uvarint(run)
	if n <= 0 || size == 0 || size > MaxExpanded || len(run) > MaxBytes {
		return 0, fmt.Errorf("%w: it must have up to %d bytes, and expand to 1 to %d", ErrMalformed, MaxBytes, MaxExpanded)
	}
	return int(size), nil
}

// Decode returns the entries of a run in a network. Like [ledger.DecodeEntry], it does not validate them.
// They share no memory with run.
func Decode(g *ledger.Genesis, run []byte) ([]*ledger.Entry, error) {
	size, err := ExpandedSize(run)
	if err != nil {
		return nil, err
	}

	scratch := scratches.Get().(*scratch)
	defer scratches.Put(scratch)
	d := decoder{
		scratch: scratch,
		network: g.Network(),
		named:   namedOrigins(g),
		heads:   map[ledger.Origin]logHead{},
	}
	entries, err := d.decode(run, size)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return entries, nil
}

// scratch is the memory that one call of [Decode] leaves to the next.
type scratch struct {
	assembler    ledger.Assembler
	decompressed []byte
}

var (
	scratches    = sync.Pool{New: func() any { return new(scratch) }}
	decompressor = sync.OnceValue(func() *zstd.Decoder {
		return must(zstd.NewReader(nil, zstd.WithDecoderMaxMemory(MaxBytes), zstd.WithDecodeAllCapLimit(true)))
	})
)

// decoder is the state for decoding one run.
type decoder struct {
	*scratch
	network       ledger.Hash
	named, others []ledger.Origin
	heads         map[ledger.Origin]logHead
	last          ledger.Header // of the entry that was decoded last
	fields, texts reader
}

func (d *decoder) decode(run []byte, size int) (entries []*ledger.Entry, err error) {
	if err := d.split(run, size); err != nil {
		return nil, err
	}

	d.assembler.Reserve(size)
	for len(d.fields.rest) > 0 {
		if len(entries) == MaxEntries {
			return nil, fmt.Errorf("it has more than %d entries", MaxEntries)
		}
		e, err := d.entry(len(entries) == 0)
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", len(entries), err)
		}
		if size -= e.Len(); size < 0 {
			return nil, errors.New("it expands to more than it claims")
		}
		entries = append(entries, e)
	}

	if size > 0 || len(d.texts.rest) > 0 {
		return nil, errors.New("its entries end too early")
	}
	return entries, nil
}

// split finds the fields and the texts of a run that claims to expand to the given size.
func (d *decoder) split(run []byte, size int) (err error) {
	r := reader{rest: run}
	r.uvarint() // the size
	d.fields.rest = r.take(r.uvarint())
	var form [1]byte
	r.read(form[:])

	switch {
	case r.err != nil:
		return r.err
	case form[0] == plainTexts:
		d.texts.rest = r.rest
		return nil
	case form[0] != compressedTexts:
		return fmt.Errorf("its texts have the unknown form %d", form[0])
	}

	// The claimed size is all that a rate limit has counted, so it bounds the work of decompressing too.
	d.decompressed = slices.Grow(d.decompressed[:0], size)
	if d.texts.rest, err = decompressor().DecodeAll(r.rest, d.decompressed[:0:size]); err != nil {
		return fmt.Errorf("decompress its texts: %w", err)
	}
	return nil
}

// entry reads and completes the next entry.
func (d *decoder) entry(isFirst bool) (*ledger.Entry, error) {
	var flags [1]byte
	d.fields.read(flags[:])
	if flags[0]&^knownFlags != 0 || (isFirst && flags[0]&hasOrigin == 0) {
		return nil, fmt.Errorf("invalid flags %#x", flags[0])
	}

	e := new(ledger.Entry)
	if err := d.header(&e.Header, flags[0]); err != nil {
		return nil, err
	}
	d.fields.read(e.Signature[:])
	text := d.texts.take(d.fields.uvarint())
	if err := errors.Join(d.fields.err, d.texts.err); err != nil {
		return nil, err
	}

	complete := d.assembler.SetPayload
	if flags[0]&hasRecord != 0 {
		complete = d.assembler.SetRecord
	}
	if err := complete(e, text); err != nil {
		return nil, err
	}
	d.heads[e.Header.Origin] = headOf(e)
	d.last = e.Header
	return e, nil
}

// header reads all of a header that does not depend on the record.
func (d *decoder) header(h *ledger.Header, flags byte) (err error) {
	r := &d.fields
	h.Network = d.network
	h.Origin = d.last.Origin
	h.Kind = d.last.Kind

	if flags&hasOrigin != 0 {
		if h.Origin, err = d.origin(); err != nil {
			return err
		}
	}
	if flags&hasCitations != 0 {
		if h.Seen, err = d.citations(); err != nil {
			return err
		}
	}
	if flags&hasPosition != 0 {
		h.Seq, h.Height, h.Prev = r.position()
	} else if head, ok := d.heads[h.Origin]; ok {
		head.continueIn(h)
	} else {
		return errors.New("the first entry of a log has no position")
	}
	if flags&hasKind != 0 {
		h.Kind = string(r.take(r.uvarint()))
	}
	if flags&hasProof != 0 {
		h.OriginProof = new(ledger.OriginProof)
		r.read(h.OriginProof[:])
	}
	h.Time = d.last.Time + uint64(r.varint())
	r.read(h.Root[:])
	r.read(h.RecordUUID[:])

	if r.err != nil {
		return r.err
	}
	return ledger.CheckKind(h.Kind)
}

func (d *decoder) origin() (o ledger.Origin, err error) {
	number := d.fields.uvarint()
	if number < uint64(len(d.named)) {
		return d.named[number], nil
	}

	switch number -= uint64(len(d.named)); {
	case number < uint64(len(d.others)):
		return d.others[number], nil
	case number > uint64(len(d.others)):
		return o, errors.New("an origin has an unknown number")
	}
	d.fields.read(o[:])
	d.others = append(d.others, o)
	return o, nil
}

func (d *decoder) citations() (seen []ledger.Citation, err error) {
	count := d.fields.uvarint()
	if count > ledger.MaxSeen {
		return nil, fmt.Errorf("more than %d citations", ledger.MaxSeen)
	}
	seen = make([]ledger.Citation, count)
	for i := range seen {
		c := &seen[i]
		if c.Origin, err = d.origin(); err != nil {
			return nil, err
		}
		c.Seq, c.Height, c.Hash = d.fields.position()
	}
	return seen, nil
}
