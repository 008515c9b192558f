package p2p

import (
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// bisectAll bisects each row's log up to the row's head.
func (b *neighbour) bisectAll(rows []ledger.Row) (err error) {
	if len(rows) == 0 {
		return nil
	}
	s, err := b.n.open(b.ctx, b.id)
	if err != nil {
		return err
	}
	defer func() { s.close(err) }()
	for _, row := range rows {
		if err := b.bisect(s, row.Origin, row.Seq); err != nil {
			return err
		}
	}
	return nil
}

// bisect finds the first entry at which the peer's copy of a log diverges from the local one. It
// searches up to sequence number top and skips entries that are already disputed. Two valid
// signatures for one position are evidence of a fork; anything less proves nothing.
func (b *neighbour) bisect(s *session, o ledger.Origin, top uint64) error {
	n := b.n
	own, ok := n.store.Row(o)
	if !ok || own.Size() == 0 {
		return nil
	}
	first, err := firstDifference(s, o, min(top, own.Seq), n.holds)
	if first == nil {
		return err
	}
	mine, err := n.store.Get(b.ctx, store.Ref{Origin: o, Seq: first.Header.Seq})
	if errors.Is(err, store.ErrNotFound) {
		return nil // the local log ends before the divergence, and the rest is disputed
	}
	if err != nil || mine.Hash == first.Hash {
		return err
	}
	n.accuseFork(mine.Entry, first, b.id)
	return nil
}

// statementSource is a peer that can be asked for signed headers, usually through a [session].
type statementSource interface {
	statement(o ledger.Origin, seq uint64) (*ledger.Entry, error)
}

// firstDifference returns the peer's earliest entry of a log, up to sequence number high, that is not
// held locally, or nil. Entries are hash-linked, so a binary search finds it.
func firstDifference(s statementSource, o ledger.Origin, high uint64, holds func(ledger.Citation) bool) (*ledger.Entry, error) {
	first, err := s.statement(o, high)
	if err != nil || first == nil || holds(first.Citation()) {
		return nil, err
	}

	for low := uint64(0); low < high; {
		mid := low + (high-low)/2
		theirs, err := s.statement(o, mid)
		if err != nil || theirs == nil {
			return nil, err
		}
		if holds(theirs.Citation()) {
			low = mid + 1
		} else {
			high, first = mid, theirs
		}
	}
	return first, nil
}
