package audit

import (
	"cmp"
	"encoding/binary"
	"slices"

	"pyvnode/ledger"
)

// ref holds the values that a citation of an entry must match. A zero height marks an unreadable
// entry.
type ref struct {
	hash   ledger.Hash
	height uint64
}

const refBytes = ledger.HashSize + 8

func (r ref) append(row []byte) []byte {
	return binary.LittleEndian.AppendUint64(append(row, r.hash[:]...), r.height)
}

func parseRef(row []byte) ref {
	return ref{ledger.Hash(row), binary.LittleEndian.Uint64(row[ledger.HashSize:])}
}

// refs stores a log's refs as runs of consecutive entries. Gaps take no space, however large a
// corrupt sequence number makes them.
type refs struct {
	table     table
	runs      []refRun
	corrected map[uint64]ledger.Hash // the hashes of damaged entries, according to their successors
	skipped   skippedPrefix          // the entries before the first run, in an incremental audit
}

type refRun struct {
	seq, row, size uint64
}

func (r *refs) add(seq uint64, is ref) {
	if n := len(r.runs); n == 0 || r.runs[n-1].seq+r.runs[n-1].size != seq {
		r.runs = append(r.runs, refRun{seq: seq, row: r.table.rows})
	}
	r.runs[len(r.runs)-1].size++
	r.table.add(is.append(make([]byte, 0, refBytes)))
}

// correct replaces the hash of a damaged entry, and marks its height as unknown.
func (r *refs) correct(seq uint64, hash ledger.Hash) {
	if r.corrected == nil {
		r.corrected = map[uint64]ledger.Hash{}
	}
	r.corrected[seq] = hash
}

// rowOf returns an entry's row in the table. ok is false if the entry was not read.
func (r *refs) rowOf(seq uint64) (row uint64, ok bool) {
	i, found := slices.BinarySearchFunc(r.runs, seq, func(run refRun, seq uint64) int { return cmp.Compare(run.seq, seq) })
	if !found {
		i--
	}
	if i < 0 || seq-r.runs[i].seq >= r.runs[i].size {
		return 0, false
	}
	return r.runs[i].row + seq - r.runs[i].seq, true
}

// has reports whether an entry was read, by this audit or by the one that it continues.
func (r *refs) has(seq uint64) bool {
	_, ok := r.rowOf(seq)
	return ok || seq < r.skipped.size
}

// at returns a copy of an entry's ref, or nil if the entry was not read.
func (r *refs) at(seq uint64) *ref {
	if seq < r.skipped.size {
		found := r.skipped.read(seq, seq+1)
		if len(found) == 0 {
			return nil
		}
		return &ref{found[0].Hash, found[0].Header.Height}
	}

	row, ok := r.rowOf(seq)
	if !ok {
		return nil
	}
	if hash, ok := r.corrected[seq]; ok {
		return &ref{hash: hash}
	}
	return new(parseRef(r.table.row(row)))
}

// originNumbers numbers the origins, to keep the rows that name them short.
type originNumbers struct {
	numbers map[ledger.Origin]uint32
	origins []ledger.Origin
}

const positionBytes = 4 + 8

func (n *originNumbers) appendPosition(row []byte, p logPosition) []byte {
	number, ok := n.numbers[p.Origin]
	if !ok {
		number = uint32(len(n.origins))
		n.numbers[p.Origin] = number
		n.origins = append(n.origins, p.Origin)
	}
	row = binary.LittleEndian.AppendUint32(row, number)
	return binary.LittleEndian.AppendUint64(row, p.Seq)
}

func (n *originNumbers) parsePosition(row []byte) logPosition {
	return logPosition{n.origins[binary.LittleEndian.Uint32(row)], binary.LittleEndian.Uint64(row[4:])}
}

const citationBytes = 2*positionBytes + refBytes

// deferCitation saves a citation until the cited log has been read.
func (c *chain) deferCitation(made madeCitation) {
	cited := made.seq
	row := make([]byte, 0, citationBytes)
	row = c.origins.appendPosition(row, made.by)
	row = c.origins.appendPosition(row, logPosition{cited.Origin, cited.Seq})
	c.deferred.add(ref{cited.Hash, cited.Height}.append(row))
}

// deferredCitation returns the citation that was deferred as number i.
func (c *chain) deferredCitation(i uint64) madeCitation {
	row := c.deferred.row(i)
	at := c.origins.parsePosition(row[positionBytes:])
	is := parseRef(row[2*positionBytes:])
	return madeCitation{
		by:  c.origins.parsePosition(row),
		seq: ledger.Citation{Origin: at.Origin, Seq: at.Seq, Hash: is.hash, Height: is.height},
	}
}
