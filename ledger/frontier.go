package ledger

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Frontier describes exactly which entries a node holds. It has one row, sorted by origin, for
// every log on which all nodes eventually converge (see [Rules.Covers]).
type Frontier []Row

// Row describes the head of one log. The citation is that of the newest entry or, in a frozen log,
// of the newest entry before the freeze. If there is no such entry, only its Origin is set.
type Row struct {
	Citation
	Frozen *Freeze `json:"freeze,omitempty"` // nil unless there is evidence against the origin
}

// Freeze records where the disputed part of a log begins, and the evidence for it.
type Freeze struct {
	Seq      uint64 `json:"seq"`      // the first disputed entry
	Evidence Hash   `json:"evidence"` // ID of the evidence
	Cited    Hash   `json:"cited"`    // CitedHash of the newest disputed entries reachable from undisputed ones
}

// CitedHash combines the hashes of disputed entries into one, sorting entries in place. The result
// is the SHA-256 of a domain prefix and the hashes, or zero if there are none. Hashing keeps a
// frozen log's row at a fixed size; otherwise two colluding Byzantine parties could grow it past
// any reader's limit.
func CitedHash(entries []Hash) Hash {
	if len(entries) == 0 {
		return Hash{}
	}
	slices.SortFunc(entries, Hash.Compare)
	h := sha256.New()
	h.Write([]byte(citedDomain))
	for i := range entries {
		h.Write(entries[i][:])
	}
	return Hash(h.Sum(nil))
}

// Size returns the number of undisputed entries in the log.
func (r *Row) Size() uint64 {
	if r.Hash.IsZero() {
		return 0
	}
	return r.Seq + 1
}

const (
	frontierNetwork protowire.Number = 1
	frontierRow     protowire.Number = 2

	rowFreeze protowire.Number = 5 // after the fields of a citation

	freezeSeq      protowire.Number = 1
	freezeEvidence protowire.Number = 2
	freezeCited    protowire.Number = 3

	frontierDomain = "pyvnode/frontier/1\n"
	citedDomain    = "pyvnode/cited/1\n"
)

// Digest returns a hash of the whole ledger: equal digests mean equal entries, evidence and
// statuses. It is the SHA-256 of a domain prefix and the canonical encoding of the network and all
// rows. The rows must be sorted by origin, as a store returns them. Any fields for checkpoints and
// policy records come after the rows, so a frontier without them keeps its digest.
func (f Frontier) Digest(network Hash) Hash {
	buf := make([]byte, 0, len(frontierDomain)+40+len(f)*100)
	buf = append(buf, frontierDomain...)
	buf = appendBytes(buf, frontierNetwork, network[:])
	var row []byte
	for i := range f {
		row = f[i].Append(row[:0])
		buf = appendBytes(buf, frontierRow, row)
	}
	return sha256.Sum256(buf)
}

// Append appends the canonical encoding of a row.
func (r *Row) Append(dst []byte) []byte {
	if r.Size() > 0 {
		dst = r.Citation.Append(dst)
	} else {
		dst = appendOrigin(dst, citationOrigin, r.Origin)
	}
	if f := r.Frozen; f != nil {
		inner := appendUint(nil, freezeSeq, f.Seq)
		inner = appendBytes(inner, freezeEvidence, f.Evidence[:])
		if !f.Cited.IsZero() {
			inner = appendBytes(inner, freezeCited, f.Cited[:])
		}
		dst = appendBytes(dst, rowFreeze, inner)
	}
	return dst
}

// DecodeRow parses a row in canonical encoding and checks its bounds.
func DecodeRow(raw []byte) (Row, error) {
	in := reader{raw: raw}
	r := Row{Citation: Citation{Origin: in.origin(citationOrigin), Seq: in.uint(citationSeq)}}
	if in.has(citationHash, protowire.BytesType) {
		in.fixed(citationHash, r.Hash[:])
	}
	r.Height = in.uint(citationHeight)
	if in.has(rowFreeze, protowire.BytesType) {
		freeze := reader{raw: in.bytes(rowFreeze), err: in.err}
		r.Frozen = &Freeze{Seq: freeze.uint(freezeSeq)}
		freeze.fixed(freezeEvidence, r.Frozen.Evidence[:])
		if freeze.has(freezeCited, protowire.BytesType) {
			freeze.fixed(freezeCited, r.Frozen.Cited[:])
		}
		if err := freeze.end(); err != nil {
			in.fail(rowFreeze, err)
		}
	}
	if err := in.end(); err != nil {
		return Row{}, fmt.Errorf("frontier row: %w", err)
	}
	if !bytes.Equal(r.Append(nil), raw) {
		return Row{}, fmt.Errorf("frontier row: %w", ErrNotCanonical)
	}
	return r, r.check()
}

func (r *Row) check() error {
	bad := func(c *Citation) bool {
		return c.Seq >= MaxSeq || c.Height == 0 || c.Height > MaxHeight || c.Height <= c.Seq
	}
	switch f := r.Frozen; {
	case f == nil && bad(&r.Citation):
		return fmt.Errorf("row of %v: seq %d, height %d", r.Origin, r.Seq, r.Height)
	case f == nil:
		return nil
	case f.Seq > MaxSeq, r.Size() == 0 && (r.Citation != Citation{Origin: r.Origin}), r.Size() > 0 && bad(&r.Citation), r.Size() > f.Seq:
		return fmt.Errorf("row of %v: frozen at %d with head at seq %d, height %d", r.Origin, f.Seq, r.Seq, r.Height)
	}
	return nil
}

// Sort sorts the rows by origin.
func (f Frontier) Sort() {
	slices.SortFunc(f, func(a, b Row) int { return a.Origin.Compare(b.Origin) })
}

// Entries returns how many undisputed entries the frontier covers.
func (f Frontier) Entries() uint64 {
	var n uint64
	for i := range f {
		n += f[i].Size()
	}
	return n
}

// Row returns the row of a log.
func (f Frontier) Row(o Origin) (Row, bool) {
	i, ok := slices.BinarySearchFunc(f, o, func(r Row, o Origin) int { return r.Origin.Compare(o) })
	if !ok {
		return Row{}, false
	}
	return f[i], true
}

// Check returns an error if the rows are unsorted or contain impossible values.
func (f Frontier) Check() error {
	for i := range f {
		if err := f[i].check(); err != nil {
			return err
		}
		if i > 0 && f[i-1].Origin.Compare(f[i].Origin) >= 0 {
			return errors.New("rows are not sorted by origin")
		}
	}
	return nil
}
