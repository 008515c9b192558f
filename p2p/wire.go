package p2p

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"google.golang.org/protobuf/encoding/protowire"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// frameKind identifies a frame of the sync protocol, [SyncProtocolID]. The client opens a stream and
// sends requests, which the server answers in order. A frame is a uvarint length, a one-byte kind
// and the body. Bodies with several fields use the protobuf wire format.
//
//	have       network, digest, entry count, known digest   → have; if the digests differ, rows frames,
//	                                                          or outline frames for a large frontier
//	rows       origin ranges                                → rows frames with the first page of rows
//	from       log positions; a pull frame follows            (no response)
//	range      origin ranges; a pull frame follows            (no response)
//	pull       log positions                                → other for each diverging log; entry, packed or
//	                                                          run frames, with batch after at most 256
//	                                                          entries or 1 MiB; end
//	more       credit for one more batch                      (only during a pull)
//	statement  origin, seq                                  → statement or none
//	branch     origin, seq, hash, count                     → entry frames (the entry and its disputed
//	                                                          predecessors) and end, or none
//	evidence   origin                                       → evidence or none
//	accuse     evidence                                     → none

type frameKind byte

const (
	frameHave      frameKind = 1
	frameRows      frameKind = 2
	framePull      frameKind = 3
	frameEntry     frameKind = 4
	frameBatch     frameKind = 5
	frameOther     frameKind = 6
	frameEnd       frameKind = 7
	frameMore      frameKind = 8
	frameStatement frameKind = 9
	frameBranch    frameKind = 10
	frameEvidence  frameKind = 11
	frameNone      frameKind = 12
	frameError     frameKind = 13
	frameOutline   frameKind = 14
	frameFrom      frameKind = 15
	frameRange     frameKind = 16
	frameAccuse    frameKind = 17
	framePacked    frameKind = 18
	frameRun       frameKind = 19
)

// errFrame is wrapped by all errors for protocol violations.
var errFrame = errors.New("malformed message")

// framer reads and writes frames. One goroutine may read while another writes.
type framer struct {
	r   *bufio.Reader
	w   *bufio.Writer
	in  []byte
	out []byte
}

func newFramer(rw io.ReadWriter) *framer {
	const buffer = 8 << 10 // most streams carry one comparison, and large frames bypass the buffers
	return &framer{r: bufio.NewReaderSize(rw, buffer), w: bufio.NewWriterSize(rw, buffer)}
}

// read returns the next frame; its body is valid until the next call.
func (f *framer) read() (frameKind, []byte, error) {
	length, err := binary.ReadUvarint(f.r)
	if err != nil {
		return 0, nil, err
	}
	if length == 0 || length > maxFrame {
		return 0, nil, fmt.Errorf("%w: frame of %d bytes, 1 to %d are allowed", errFrame, length, maxFrame)
	}
	if uint64(cap(f.in)) < length {
		f.in = make([]byte, max(int(length), 4096))
	}
	buf := f.in[:length]
	if _, err := io.ReadFull(f.r, buf); err != nil {
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		return 0, nil, err
	}
	return frameKind(buf[0]), buf[1:], nil
}

// write buffers a frame until the next flush.
func (f *framer) write(kind frameKind, body []byte) error {
	f.out = binary.AppendUvarint(f.out[:0], uint64(len(body)+1))
	f.out = append(f.out, byte(kind))
	if _, err := f.w.Write(f.out); err != nil {
		return err
	}
	_, err := f.w.Write(body)
	return err
}

// writeAll buffers frames that are already encoded.
func (f *framer) writeAll(frames []byte) error {
	_, err := f.w.Write(frames)
	return err
}

func (f *framer) flush() error { return f.w.Flush() }

// send writes one frame and flushes.
func (f *framer) send(kind frameKind, body []byte) error {
	if err := f.write(kind, body); err != nil {
		return err
	}
	return f.flush()
}

// have is the message that summarises a node's frontier.
type have struct {
	network ledger.Hash
	digest  ledger.Hash
	entries uint64
	// known is an earlier digest of the receiver, whose rows the sender has cached.
	known *ledger.Hash
	run   runID // the sender's run ID; zero if not sent
	twin  bool  // the sender has seen two nodes with the receiver's key

	// intactSince is the time in Unix milliseconds since which the sender has lost no entry that it received.
	// It is 1 if the sender never has, and zero if not sent.
	intactSince uint64
}

const (
	haveNetwork protowire.Number = 1
	haveDigest  protowire.Number = 2
	haveEntries protowire.Number = 3
	haveKnown   protowire.Number = 4
	haveRun     protowire.Number = 5
	haveTwin    protowire.Number = 6
	haveIntact  protowire.Number = 7
)

func (h *have) append(dst []byte) []byte {
	dst = protowire.AppendBytes(protowire.AppendTag(dst, haveNetwork, protowire.BytesType), h.network[:])
	dst = protowire.AppendBytes(protowire.AppendTag(dst, haveDigest, protowire.BytesType), h.digest[:])
	dst = protowire.AppendVarint(protowire.AppendTag(dst, haveEntries, protowire.VarintType), h.entries)
	if h.known != nil {
		dst = protowire.AppendBytes(protowire.AppendTag(dst, haveKnown, protowire.BytesType), h.known[:])
	}
	if h.run > 0 {
		dst = protowire.AppendVarint(protowire.AppendTag(dst, haveRun, protowire.VarintType), uint64(h.run))
	}
	if h.twin {
		dst = protowire.AppendVarint(protowire.AppendTag(dst, haveTwin, protowire.VarintType), 1)
	}
	if h.intactSince > 0 {
		dst = protowire.AppendVarint(protowire.AppendTag(dst, haveIntact, protowire.VarintType), h.intactSince)
	}
	return dst
}

func parseHave(body []byte) (have, error) {
	var h have
	seen := 0
	err := fields(body, func(field protowire.Number, value uint64, data []byte) error {
		switch field {
		case haveNetwork:
			seen |= 1
			return hashField(&h.network, data)
		case haveDigest:
			seen |= 2
			return hashField(&h.digest, data)
		case haveEntries:
			h.entries = value
		case haveKnown:
			h.known = new(ledger.Hash)
			return hashField(h.known, data)
		case haveRun:
			if value > maxRunID {
				return fmt.Errorf("%w: run ID %d exceeds %d", errFrame, value, maxRunID)
			}
			h.run = runID(value)
		case haveTwin:
			h.twin = value == 1
		case haveIntact:
			h.intactSince = value
		}
		return nil // ignore fields added by later versions
	})
	if err == nil && seen != 3 {
		err = fmt.Errorf("%w: have frame lacks the network or digest", errFrame)
	}
	return h, err
}

// rows carries part of a frontier, or part of the changes since a known digest.
type rows struct {
	changes bool // changes since the known digest rather than all rows
	last    bool
	cut     bool // truncated: the requested ranges have more rows
	gone    bool // some rows are tombstones, with only the origin set
	rows    []ledger.Row
}

const (
	rowsChanges protowire.Number = 1
	rowsLast    protowire.Number = 2
	rowsRow     protowire.Number = 3
	rowsCut     protowire.Number = 4
	rowsGone    protowire.Number = 5
)

func parseRows(body []byte) (rows, error) {
	var r rows
	err := fields(body, func(field protowire.Number, value uint64, data []byte) error {
		switch field {
		case rowsChanges:
			r.changes = value != 0
		case rowsLast:
			r.last = value != 0
		case rowsCut:
			r.cut = value != 0
		case rowsRow:
			row, err := ledger.DecodeRow(data)
			if err != nil {
				return fmt.Errorf("%w: %w", errFrame, err)
			}
			r.rows = append(r.rows, row)
		case rowsGone:
			var row ledger.Row
			if len(data) != len(row.Origin) {
				return fmt.Errorf("%w: origin of %d bytes", errFrame, len(data))
			}
			copy(row.Origin[:], data)
			r.rows = append(r.rows, row)
			r.gone = true
		}
		return nil
	})
	return r, err
}

// appendRows appends the rows to dst in as many frames as needed.
func appendRows(dst []byte, list []ledger.Row, changes, cut bool) []byte {
	var body, row []byte
	flag := func(field protowire.Number) {
		body = protowire.AppendVarint(protowire.AppendTag(body, field, protowire.VarintType), 1)
	}
	start := func() {
		body = body[:0]
		if changes {
			flag(rowsChanges)
		}
	}
	start()
	for i := range list {
		if len(body) >= rowsFrame {
			dst = appendFrame(dst, frameRows, body)
			start()
		}
		if isGone(&list[i]) {
			body = protowire.AppendBytes(protowire.AppendTag(body, rowsGone, protowire.BytesType), list[i].Origin[:])
			continue
		}
		row = list[i].Append(row[:0])
		body = protowire.AppendBytes(protowire.AppendTag(body, rowsRow, protowire.BytesType), row)
	}
	flag(rowsLast)
	if cut {
		flag(rowsCut)
	}
	return appendFrame(dst, frameRows, body)
}

// writeRows writes the rows in as many frames as needed.
func (f *framer) writeRows(list []ledger.Row, changes bool) error {
	return f.writeAll(appendRows(nil, list, changes, false))
}

func appendFrame(dst []byte, kind frameKind, body []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(body)+1))
	return append(append(dst, byte(kind)), body...)
}

// writeOutline writes the chunks of a frontier. The first byte of each frame marks the last frame.
func (f *framer) writeOutline(chunks []chunk) error {
	body := []byte{0}
	for i, c := range chunks {
		if len(body) >= rowsFrame {
			if err := f.write(frameOutline, body); err != nil {
				return err
			}
			body = body[:1]
		}
		body = append(append(body, chunks[i].from[:]...), c.digest[:]...)
	}
	body[0] = 1
	return f.write(frameOutline, body)
}

func parseOutline(body []byte) (chunks []chunk, last bool, err error) {
	if len(body) < 1+chunkLen || (len(body)-1)%chunkLen != 0 || body[0] > 1 {
		return nil, false, fmt.Errorf("%w: outline of %d bytes", errFrame, len(body))
	}
	last = body[0] == 1
	for body = body[1:]; len(body) > 0; body = body[chunkLen:] {
		var c chunk
		copy(c.from[:], body)
		copy(c.digest[:], body[len(c.from):])
		chunks = append(chunks, c)
	}
	return chunks, last, nil
}

func appendRanges(dst []byte, ranges []originRange) []byte {
	for i := range ranges {
		dst = append(append(dst, ranges[i].from[:]...), ranges[i].before[:]...)
	}
	return dst
}

// parseRanges parses sorted, non-overlapping origin ranges.
func parseRanges(body []byte) ([]originRange, error) {
	if len(body) == 0 || len(body)%originRangeLen != 0 || len(body) > maxRanges*originRangeLen {
		return nil, fmt.Errorf("%w: ranges of %d bytes", errFrame, len(body))
	}
	ranges := make([]originRange, 0, len(body)/originRangeLen)
	for ; len(body) > 0; body = body[originRangeLen:] {
		var r originRange
		copy(r.from[:], body)
		copy(r.before[:], body[len(r.from):])
		isEmpty := r.before != ledger.Origin{} && r.before.Compare(r.from) <= 0
		overlaps := len(ranges) > 0 && ranges[len(ranges)-1].holds(r.from)
		if isEmpty || overlaps {
			return nil, fmt.Errorf("%w: origin ranges out of order", errFrame)
		}
		ranges = append(ranges, r)
	}
	return ranges, nil
}

// logStart requests the entries of a log with size ≤ seq < before. head is the hash of entry
// size-1. before is where the disputed part of the requester's log begins.
type logStart struct {
	origin ledger.Origin
	size   uint64
	head   ledger.Hash // zero if size is zero
	before uint64
}

const logStartLen = len(ledger.Origin{}) + 8 + ledger.HashSize + 8

func (s *logStart) append(dst []byte) []byte {
	dst = append(dst, s.origin[:]...)
	dst = binary.BigEndian.AppendUint64(dst, s.size)
	dst = append(dst, s.head[:]...)
	return binary.BigEndian.AppendUint64(dst, s.before)
}

// parsePull parses a list of log positions.
func parsePull(body []byte) ([]logStart, error) {
	if len(body)%logStartLen != 0 || len(body) > maxPullLogs*logStartLen {
		return nil, fmt.Errorf("%w: log position list of %d bytes", errFrame, len(body))
	}
	starts := make([]logStart, 0, len(body)/logStartLen)
	for ; len(body) > 0; body = body[logStartLen:] {
		var s logStart
		copy(s.origin[:], body)
		s.size = binary.BigEndian.Uint64(body[len(s.origin):])
		copy(s.head[:], body[len(s.origin)+8:])
		s.before = binary.BigEndian.Uint64(body[logStartLen-8:])
		if s.size > ledger.MaxSeq {
			return nil, fmt.Errorf("%w: log %v has invalid start %d", errFrame, s.origin, s.size)
		}
		starts = append(starts, s)
	}
	return starts, nil
}

// entryRef identifies an entry by origin and seq, and also by hash where branches are possible. The
// seq [newest] means the head of the log.
type entryRef struct {
	origin ledger.Origin
	seq    uint64
	hash   ledger.Hash
}

const newest = ^uint64(0)

const entryRefLen = len(ledger.Origin{}) + 8 + ledger.HashSize

func (p *entryRef) append(dst []byte) []byte {
	dst = append(dst, p.origin[:]...)
	dst = binary.BigEndian.AppendUint64(dst, p.seq)
	return append(dst, p.hash[:]...)
}

func parseEntryRef(body []byte) (entryRef, error) {
	var p entryRef
	if len(body) != entryRefLen {
		return p, fmt.Errorf("%w: entry reference of %d bytes", errFrame, len(body))
	}
	copy(p.origin[:], body)
	p.seq = binary.BigEndian.Uint64(body[len(p.origin):])
	copy(p.hash[:], body[len(p.origin)+8:])
	return p, nil
}

// branchQuery requests an entry and its predecessors, 1 to [store.RangeEntries] in total.
type branchQuery struct {
	entryRef
	count uint16
}

func (q *branchQuery) append(dst []byte) []byte {
	return binary.BigEndian.AppendUint16(q.entryRef.append(dst), q.count)
}

func parseBranchQuery(body []byte) (q branchQuery, err error) {
	if len(body) != entryRefLen+2 {
		return q, fmt.Errorf("%w: branch request of %d bytes", errFrame, len(body))
	}
	q.count = binary.BigEndian.Uint16(body[entryRefLen:])
	if q.count == 0 || q.count > store.RangeEntries {
		return q, fmt.Errorf("%w: branch request for %d entries", errFrame, q.count)
	}
	q.entryRef, err = parseEntryRef(body[:entryRefLen])
	return q, err
}

const (
	statementHeader    protowire.Number = 1
	statementSignature protowire.Number = 2
)

func appendStatement(dst []byte, e *ledger.Entry) []byte {
	dst = protowire.AppendBytes(protowire.AppendTag(dst, statementHeader, protowire.BytesType), e.RawHeader)
	return protowire.AppendBytes(protowire.AppendTag(dst, statementSignature, protowire.BytesType), e.Signature[:])
}

// parseStatement parses a signed header. The caller must verify the signature.
func parseStatement(body []byte) (*ledger.Entry, error) {
	var header []byte
	var signature [64]byte
	err := fields(body, func(field protowire.Number, _ uint64, data []byte) error {
		switch field {
		case statementHeader:
			header = append([]byte{}, data...)
		case statementSignature:
			if len(data) != len(signature) {
				return fmt.Errorf("%w: signature of %d bytes", errFrame, len(data))
			}
			copy(signature[:], data)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	e, err := ledger.DecodeStatement(header, signature)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errFrame, err)
	}
	return e, nil
}

func hashField(h *ledger.Hash, data []byte) error {
	if len(data) != len(h) {
		return fmt.Errorf("%w: hash of %d bytes", errFrame, len(data))
	}
	copy(h[:], data)
	return nil
}

// fields calls visit for each field of a body.
func fields(body []byte, visit func(field protowire.Number, value uint64, data []byte) error) error {
	for len(body) > 0 {
		field, typ, n := protowire.ConsumeTag(body)
		if n < 0 {
			return fmt.Errorf("%w: %w", errFrame, protowire.ParseError(n))
		}
		body = body[n:]
		var value uint64
		var data []byte
		switch typ {
		case protowire.VarintType:
			value, n = protowire.ConsumeVarint(body)
		case protowire.BytesType:
			data, n = protowire.ConsumeBytes(body)
		default:
			return fmt.Errorf("%w: wire type %d", errFrame, typ)
		}
		if n < 0 {
			return fmt.Errorf("%w: %w", errFrame, protowire.ParseError(n))
		}
		if err := visit(field, value, data); err != nil {
			return err
		}
		body = body[n:]
	}
	return nil
}
