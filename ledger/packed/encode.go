package packed

import (
	"encoding/binary"
	"maps"
	"sync"

	"github.com/klauspost/compress/zstd"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Encoder builds one run after another. It is not safe for concurrent use.
type Encoder struct {
	named   int                      // the number of origins that the genesis document numbers
	origins map[ledger.Origin]uint64 // the numbers of those, and of the others in this run
	checker record.Checker

	heads    map[ledger.Origin]logHead
	last     ledger.Header // of the last entry that was added
	entries  int
	expanded int
	fields   []byte
	texts    []byte // Payloads compress well together, whereas signatures and hashes do not compress.
}

// NewEncoder returns an encoder for the entries of a network.
func NewEncoder(g *ledger.Genesis) *Encoder {
	p := &Encoder{
		named:   len(namedOrigins(g)),
		origins: map[ledger.Origin]uint64{},
		heads:   map[ledger.Origin]logHead{},
	}
	for i, o := range namedOrigins(g) {
		p.origins[o] = uint64(i)
	}
	return p
}

// Fits reports whether the current run has room for an entry. An empty run always has.
func (p *Encoder) Fits(e *ledger.Entry) bool {
	const maxOverhead = 64 // the lengths at the start of a run, and of an entry's text
	packed := len(p.fields) + len(p.texts) + e.Len() + maxOverhead
	return p.entries < MaxEntries && packed <= MaxBytes && p.expanded+e.Len() <= MaxExpanded
}

// Add appends an entry that fits. It must have passed [ledger.Checker.Check] in the encoder's network.
func (p *Encoder) Add(e *ledger.Entry) {
	h := &e.Header
	text := p.checker.Shrink(e.Record, h.RecordUUID)
	flags := p.flagsOf(h)
	if text == nil {
		flags |= hasRecord
		text = e.Record
	}

	p.fields = append(p.fields, flags)
	if flags&hasOrigin != 0 {
		p.appendOrigin(h.Origin)
	}
	if flags&hasCitations != 0 {
		p.appendCitations(h.Seen)
	}
	if flags&hasPosition != 0 {
		p.appendPosition(h.Seq, h.Height, h.Prev)
	}
	if flags&hasKind != 0 {
		p.fields = binary.AppendUvarint(p.fields, uint64(len(h.Kind)))
		p.fields = append(p.fields, h.Kind...)
	}
	if flags&hasProof != 0 {
		p.fields = append(p.fields, h.OriginProof[:]...)
	}
	p.fields = binary.AppendVarint(p.fields, int64(h.Time-p.last.Time))
	p.fields = append(p.fields, h.Root[:]...)
	p.fields = append(p.fields, h.RecordUUID[:]...)
	p.fields = append(p.fields, e.Signature[:]...)
	p.fields = binary.AppendUvarint(p.fields, uint64(len(text)))
	p.texts = append(p.texts, text...)

	p.heads[h.Origin] = headOf(e)
	p.last = *h
	p.entries++
	p.expanded += e.Len()
}

// flagsOf returns the flags for the fields of a header that the earlier entries do not imply.
func (p *Encoder) flagsOf(h *ledger.Header) (flags byte) {
	implied := ledger.Header{Seen: h.Seen}
	head, continues := p.heads[h.Origin]
	head.continueIn(&implied)
	if !continues || h.Seq != implied.Seq || h.Prev != implied.Prev || h.Height != implied.Height {
		flags |= hasPosition
	}
	if p.entries == 0 || h.Origin != p.last.Origin {
		flags |= hasOrigin
	}
	if h.Kind != p.last.Kind {
		flags |= hasKind
	}
	if len(h.Seen) > 0 {
		flags |= hasCitations
	}
	if h.OriginProof != nil {
		flags |= hasProof
	}
	return flags
}

// appendOrigin appends an origin's number. A new origin gets the next one, and follows it in full.
func (p *Encoder) appendOrigin(o ledger.Origin) {
	number, known := p.origins[o]
	if known {
		p.fields = binary.AppendUvarint(p.fields, number)
		return
	}
	p.origins[o] = uint64(len(p.origins))
	p.fields = binary.AppendUvarint(p.fields, p.origins[o])
	p.fields = append(p.fields, o[:]...)
}

func (p *Encoder) appendCitations(seen []ledger.Citation) {
	p.fields = binary.AppendUvarint(p.fields, uint64(len(seen)))
	for _, c := range seen {
		p.appendOrigin(c.Origin)
		p.appendPosition(c.Seq, c.Height, c.Hash)
	}
}

func (p *Encoder) appendPosition(seq, height uint64, hash ledger.Hash) {
	p.fields = binary.AppendUvarint(p.fields, seq)
	p.fields = binary.AppendUvarint(p.fields, height)
	p.fields = append(p.fields, hash[:]...)
}

// Finish appends the current run, which must not be empty, to dst, and starts a new one.
func (p *Encoder) Finish(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(p.expanded))
	dst = binary.AppendUvarint(dst, uint64(len(p.fields)))
	dst = append(dst, p.fields...)

	compressed := compressor().EncodeAll(p.texts, append(dst, compressedTexts))
	if len(compressed) <= len(dst)+len(p.texts) {
		dst = compressed
	} else {
		dst = append(append(dst, plainTexts), p.texts...)
	}

	maps.DeleteFunc(p.origins, func(_ ledger.Origin, number uint64) bool { return number >= uint64(p.named) })
	clear(p.heads)
	p.last = ledger.Header{}
	p.entries = 0
	p.expanded = 0
	p.fields = p.fields[:0]
	p.texts = p.texts[:0]
	return dst
}

// compressor is shared, so that an encoder that waits for a slow peer does not pin one.
var compressor = sync.OnceValue(func() *zstd.Encoder {
	return must(zstd.NewWriter(nil,
		zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(MaxBytes),
		zstd.WithLowerEncoderMem(true),
		zstd.WithEncoderCRC(false), // Entries have signatures.
		zstd.WithAllLitEntropyCompression(true),
	))
})

// must is for zstd's constructors, which fail only for invalid options.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
