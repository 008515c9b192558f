package ledger

// Lineage is an immutable node in a list that links an entry to its known ancestors on the same
// branch of a log. A Byzantine party can create any number of branches of any length, so the list
// uses jump pointers: any ancestor is reached in O(log n) steps with constant space per entry
// (Myers, An applicative random-access stack, 1983).
type Lineage struct {
	Seq  uint64
	Hash Hash

	prev *Lineage // nil if the predecessor is not known
	jump *Lineage // an earlier ancestor, or the node itself if prev is nil
}

// NewLineage returns the lineage of an entry. prev is its predecessor's lineage, or nil if unknown.
func NewLineage(seq uint64, hash Hash, prev *Lineage) *Lineage {
	l := &Lineage{Seq: seq, Hash: hash, prev: prev}
	switch {
	case prev == nil:
		l.jump = l
	case prev.Seq-prev.jump.Seq == prev.jump.Seq-prev.jump.jump.Seq:
		l.jump = prev.jump.jump
	default:
		l.jump = prev
	}
	return l
}

// At returns the ancestor with the given sequence number, which may be l itself, or nil if that
// ancestor is unknown.
func (l *Lineage) At(seq uint64) *Lineage {
	for l != nil && l.Seq > seq {
		if l.jump != l && l.jump.Seq >= seq {
			l = l.jump
		} else {
			l = l.prev
		}
	}
	if l == nil || l.Seq < seq {
		return nil
	}
	return l
}
