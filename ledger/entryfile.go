package ledger

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
)

// An entry file holds a ledger's evidence and entries, for transfer between nodes and to auditors.
// Its layout is:
//
//	"pyvnode-entries-2\n"
//	uvarint length, genesis document
//	uvarint length, kind (1 byte), item                (repeated)
//	0 · number of items, 8 bytes big-endian · SHA-256 of all bytes before the hash
//
// An item is a piece of evidence in the encoding of package proof, or an entry in its canonical
// encoding. All evidence precedes all entries, so a reader knows whether an entry is disputed when
// it reaches it. Evidence is sorted by accused origin, one piece per origin. Entries are in
// canonical order, so each follows its predecessor and citations. [EntryFileOrder] checks both
// orders. The trailer detects truncation and corruption; authenticity comes from the items'
// signatures.
//
// Version 3 holds a chain of networks, newest first. It has two more fields before the genesis
// document, and each earlier network follows the trailer as a complete file of version 2:
//
//	"pyvnode-entries-3\n"
//	uvarint length, chain of handovers
//	number of earlier networks, 4 bytes big-endian
//
// Version 1 is still readable. It has no evidence and no kind byte before its entries.
const (
	entryFileMagic  = "pyvnode-entries-2\n"
	entryFileMagic1 = "pyvnode-entries-1\n" // same length as entryFileMagic
	entryFileMagic3 = "pyvnode-entries-3\n"
	entryFileStart  = "pyvnode-entries-" // common to all versions
)

// MaxHandovers is the maximum size of an encoded chain of handovers in bytes.
const MaxHandovers = 16 << 20

// ItemKind is the type of an item in an entry file. Its values are part of the file format.
type ItemKind byte

// Item kinds, in the order in which they appear in a file.
const (
	EvidenceItem ItemKind = 1
	EntryItem    ItemKind = 2
)

// EntryFileWriter writes an entry file. Close writes the trailer; it does not close the underlying
// writer.
type EntryFileWriter struct {
	w     *bufio.Writer
	sum   hash.Hash
	count uint64
	last  ItemKind
	buf   []byte
}

// NewEntryFileWriter starts an entry file.
func NewEntryFileWriter(w io.Writer, g *Genesis) (*EntryFileWriter, error) {
	return newEntryFileWriter(w, []byte(entryFileMagic), g)
}

// NewChainFileWriter starts an entry file for a chain of networks that ends with g. After closing
// it, the caller writes the given number of earlier networks to w with [NewEntryFileWriter], newest
// first.
func NewChainFileWriter(w io.Writer, g *Genesis, handovers []byte, earlier int) (*EntryFileWriter, error) {
	start := binary.AppendUvarint([]byte(entryFileMagic3), uint64(len(handovers)))
	start = binary.BigEndian.AppendUint32(append(start, handovers...), uint32(earlier))
	return newEntryFileWriter(w, start, g)
}

func newEntryFileWriter(w io.Writer, start []byte, g *Genesis) (*EntryFileWriter, error) {
	sum := sha256.New()
	f := &EntryFileWriter{sum: sum, w: bufio.NewWriterSize(io.MultiWriter(w, sum), 256<<10)}
	if _, err := f.w.Write(start); err != nil {
		return nil, err
	}
	if err := f.frame(g.Bytes()); err != nil {
		return nil, err
	}
	return f, nil
}

func (f *EntryFileWriter) frame(data []byte) error {
	var length [binary.MaxVarintLen64]byte
	if _, err := f.w.Write(length[:binary.PutUvarint(length[:], uint64(len(data)))]); err != nil {
		return err
	}
	_, err := f.w.Write(data)
	return err
}

// WriteEvidence writes an encoded piece of evidence. Callers must write all evidence before any
// entry, sorted by origin, one piece per origin.
func (f *EntryFileWriter) WriteEvidence(raw []byte) error {
	if len(raw) > MaxItem {
		return fmt.Errorf("evidence of %d bytes is over the limit of %d", len(raw), MaxItem)
	}
	f.buf = append(append(f.buf[:0], byte(EvidenceItem)), raw...)
	return f.item(EvidenceItem)
}

// Write adds an entry.
func (f *EntryFileWriter) Write(e *Entry) error {
	f.buf = e.Append(append(f.buf[:0], byte(EntryItem)))
	return f.item(EntryItem)
}

func (f *EntryFileWriter) item(kind ItemKind) error {
	if kind < f.last {
		return errors.New("evidence must precede all entries in an entry file")
	}
	f.last = kind
	f.count++
	return f.frame(f.buf)
}

// Close writes the trailer.
func (f *EntryFileWriter) Close() error {
	if err := f.frame(nil); err != nil {
		return err
	}
	if _, err := f.w.Write(binary.BigEndian.AppendUint64(nil, f.count)); err != nil {
		return err
	}
	if err := f.w.Flush(); err != nil {
		return err
	}
	if _, err := f.w.Write(f.sum.Sum(nil)); err != nil {
		return err
	}
	return f.w.Flush()
}

// EntryFileOrder checks that the decoded items of an entry file are in order. The zero value
// expects the first item. All readers use it, so that they accept the same files.
type EntryFileOrder struct {
	accused Origin
	any     bool // at least one piece of evidence was seen
	place   Citation
}

// Evidence checks the next piece of evidence, given the origin it accuses.
func (o *EntryFileOrder) Evidence(accused Origin) error {
	last, any := o.accused, o.any
	o.accused, o.any = accused, true
	if any && last.Compare(accused) >= 0 {
		return fmt.Errorf("evidence against %v is duplicated or not sorted by origin", accused)
	}
	return nil
}

// Entry checks the next entry.
func (o *EntryFileOrder) Entry(e *Entry) error {
	last := o.place
	o.place = e.Citation()
	if last.Height > 0 && last.compareCanonical(&o.place) >= 0 {
		return fmt.Errorf("entries are not in canonical order: entry %d of %v, %s, follows entry %d of %v, %s",
			e.Header.Seq, e.Header.Origin, e.Hash.Beside(last.Hash), last.Seq, last.Origin, last.Hash.Beside(e.Hash))
	}
	return nil
}

// ErrEntryFile is wrapped by every error about a malformed entry file: wrong file type, truncation
// or corruption.
var ErrEntryFile = errors.New("damaged entry file")

// EntryFileReader reads one network of an entry file. Its memory use is bounded by [MaxGenesis],
// [MaxHandovers] and [MaxItem], regardless of the file's contents.
type EntryFileReader struct {
	r         *bufio.Reader
	sum       hash.Hash // nil after SkipChecksum
	genesis   *Genesis
	version1  bool
	handovers string // empty before version 3
	earlier   uint32 // number of earlier networks, which come after this one in the file
	last      ItemKind
	count     uint64
	offset    int64 // of the next byte, from the start of the file
	buf       []byte
	err       error
}

// NewEntryFileReader reads the start of an entry file up to and including its genesis document.
func NewEntryFileReader(r io.Reader) (*EntryFileReader, error) {
	f := &EntryFileReader{r: bufio.NewReaderSize(r, 256<<10), sum: sha256.New()}
	magic, err := f.take(len(entryFileMagic))
	if err != nil && !errors.Is(err, ErrEntryFile) {
		return nil, err
	}
	switch {
	case err != nil || !IsEntryFile(magic):
		return nil, fmt.Errorf("%w: does not begin with %q", ErrEntryFile, entryFileMagic)
	case string(magic) == entryFileMagic3:
		err = f.readChain()
	case string(magic) == entryFileMagic1:
		f.version1 = true
	case string(magic) != entryFileMagic:
		err = fmt.Errorf("%w: it begins with %q; this version of pyvnode reads %q to %q", ErrEntryFile, magic, entryFileMagic1, entryFileMagic3)
	}
	if err == nil {
		err = f.readGenesis()
	}
	if err != nil {
		return nil, err
	}
	return f, nil
}

func (f *EntryFileReader) readChain() error {
	raw, err := f.frame(MaxHandovers)
	if err != nil {
		return err
	}
	f.handovers = string(raw)

	if raw, err = f.take(4); err != nil {
		return err
	}
	f.earlier = binary.BigEndian.Uint32(raw)
	return nil
}

func (f *EntryFileReader) readGenesis() error {
	raw, err := f.frame(MaxGenesis)
	if err != nil {
		return err
	}
	if f.genesis, err = ParseGenesis(raw); err != nil {
		return fmt.Errorf("%w: %w", ErrEntryFile, err)
	}
	return nil
}

// Handovers returns the file's encoded chain of handovers, which is empty if it has none.
func (f *EntryFileReader) Handovers() []byte { return []byte(f.handovers) }

// Predecessor skips the remaining items and returns a reader for the network before this one. It
// returns nil if the file has no more networks.
func (f *EntryFileReader) Predecessor() (*EntryFileReader, error) {
	for f.err == nil {
		_, _, _ = f.Next() // sets f.err
	}
	if f.err != io.EOF {
		return nil, f.err
	}
	if f.earlier == 0 {
		return nil, nil
	}

	p := &EntryFileReader{r: f.r, sum: sha256.New(), offset: f.offset, earlier: f.earlier - 1}
	magic, err := p.take(len(entryFileMagic))
	if err != nil {
		return nil, err
	}
	if string(magic) != entryFileMagic {
		return nil, fmt.Errorf("%w: no earlier network begins at byte %d", ErrEntryFile, f.offset)
	}
	if err := p.readGenesis(); err != nil {
		return nil, err
	}
	if want := f.genesis.Predecessor; want == nil || want.Network != p.genesis.Network() {
		return nil, fmt.Errorf("%w: the network at byte %d does not precede network %s", ErrEntryFile, f.offset, f.genesis.Network().Short())
	}
	return p, nil
}

// IsEntryFile reports whether start is the beginning of an entry file of any version.
func IsEntryFile(start []byte) bool { return bytes.HasPrefix(start, []byte(entryFileStart)) }

// Genesis returns the file's genesis document.
func (f *EntryFileReader) Genesis() *Genesis { return f.genesis }

// SkipChecksum stops hashing the file, so that the SHA-256 in its trailer is not verified. It is
// for callers that detect corruption by other means. Truncation is still detected.
func (f *EntryFileReader) SkipChecksum() { f.sum = nil }

// Offset returns how many bytes have been read.
func (f *EntryFileReader) Offset() int64 { return f.offset }

// Next returns the next item. Its bytes are valid until the next call. After the last item and a
// valid trailer, Next returns [io.EOF]. Any other error wraps [ErrEntryFile] or comes from the
// underlying reader, and is returned by all later calls.
func (f *EntryFileReader) Next() (ItemKind, []byte, error) {
	if f.err != nil {
		return 0, nil, f.err
	}
	kind, item, err := f.item()
	if err != nil {
		f.err = err
		return 0, nil, err
	}
	f.last = kind
	f.count++
	return kind, item, nil
}

func (f *EntryFileReader) item() (ItemKind, []byte, error) {
	raw, err := f.frame(1 + MaxItem)
	if err == nil && len(raw) == 0 {
		err = cmp.Or(f.trailer(), io.EOF)
	}
	if err != nil {
		return 0, nil, err
	}
	kind := EntryItem
	if !f.version1 {
		kind, raw = ItemKind(raw[0]), raw[1:]
	}
	switch {
	case kind != EvidenceItem && kind != EntryItem:
		err = fmt.Errorf("%w: unknown item kind %d", ErrEntryFile, kind)
	case kind < f.last:
		err = fmt.Errorf("%w: evidence after entries", ErrEntryFile)
	case kind == EntryItem && len(raw) > MaxEntry:
		err = fmt.Errorf("%w: entry of %d bytes is over the limit of %d", ErrEntryFile, len(raw), MaxEntry)
	}
	if err != nil {
		return 0, nil, fmt.Errorf("%w, before byte %d", err, f.offset)
	}
	return kind, raw, nil
}

func (f *EntryFileReader) trailer() error {
	count, err := f.take(8)
	if err != nil {
		return err
	}
	if stated := binary.BigEndian.Uint64(count); stated != f.count {
		return fmt.Errorf("%w: trailer counts %d items, the file has %d", ErrEntryFile, stated, f.count)
	}
	var want []byte
	if f.sum != nil {
		want = f.sum.Sum(nil)
	}
	got, err := f.take(sha256.Size)
	if err != nil {
		return err
	}
	if want != nil && string(got) != string(want) {
		return fmt.Errorf("%w: its SHA-256 is %x, the trailer says %x", ErrEntryFile, want, got)
	}
	if f.earlier > 0 {
		return nil
	}
	if _, err := f.r.ReadByte(); err != nil && err != io.EOF {
		return fmt.Errorf("after the trailer: %w", err)
	} else if err == nil {
		return fmt.Errorf("%w: bytes after the trailer at %d", ErrEntryFile, f.offset)
	}
	return nil
}

// frame reads one length-prefixed frame.
func (f *EntryFileReader) frame(limit int) ([]byte, error) {
	var length uint64
	for shift := 0; ; shift += 7 {
		b, err := f.take(1)
		if err != nil {
			return nil, err
		}
		if shift > 21 || (b[0] == 0 && shift > 0) {
			return nil, fmt.Errorf("%w: bad length before byte %d", ErrEntryFile, f.offset)
		}
		length |= uint64(b[0]&0x7f) << shift
		if b[0] < 0x80 {
			break
		}
	}
	if length > uint64(limit) {
		return nil, fmt.Errorf("%w: length of %d bytes before byte %d is over the limit of %d", ErrEntryFile, length, f.offset, limit)
	}
	return f.take(int(length))
}

func (f *EntryFileReader) take(n int) ([]byte, error) {
	if cap(f.buf) < n {
		f.buf = make([]byte, max(n, 4096))
	}
	buf := f.buf[:n]
	m, err := io.ReadFull(f.r, buf)
	f.offset += int64(m)
	if f.sum != nil {
		f.sum.Write(buf[:m])
	}
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return nil, fmt.Errorf("%w: cut short at byte %d", ErrEntryFile, f.offset)
	}
	if err != nil {
		return nil, fmt.Errorf("at byte %d: %w", f.offset, err)
	}
	return buf, nil
}
