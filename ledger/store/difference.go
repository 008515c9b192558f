package store

import (
	"context"
	"iter"

	"pyvnode/ledger"
)

// Incremental counters process only the difference between one [Held] and the next. Each Held was
// this ledger's state at some point, and the entries it covers remain readable.

// HeldEntry is an entry with its status in a [Held].
type HeldEntry struct {
	*ledger.Entry
	Disputed bool // see [Held.Disputed]
	// Verified reports that the signature is known to be valid. Otherwise it has not been checked,
	// and in a disputed entry it may be forged.
	Verified bool
}

// Added yields the entries that newer covers and older does not, in canonical order, so each entry
// follows its dependencies unless older covers them. If older is nil it yields all entries. An
// error ends the sequence.
//
// older may be a Held with only a frontier, such as a [Watermark]'s. All of newer's disputed
// entries then count as added.
//
// An entry that both cover but that has since become disputed appears in neither Added nor
// [Store.Gone]; use newer.Disputed to detect it.
func (s *Store) Added(ctx context.Context, older, newer *Held) iter.Seq2[HeldEntry, error] {
	if older == nil {
		older = &Held{}
	}
	return s.difference(ctx, newer, older)
}

// Gone yields the entries that older covers and newer does not, in canonical order and with their
// status in older. An entry drops out when a freeze leaves it disputed and unreachable from any
// undisputed entry. It remains stored. An error ends the sequence.
func (s *Store) Gone(ctx context.Context, older, newer *Held) iter.Seq2[HeldEntry, error] {
	return s.difference(ctx, older, newer)
}

// Kept yields the entries that this node stored before it learned that their log had forked, and
// that the fork has made disputed. For each log that is frozen in the snapshot now, these are the
// entries on its main branch from the fork onwards. They come in canonical order, and an error ends
// the sequence.
//
// Kept yields all of them, even those that no undisputed entry cites, directly or indirectly. Such
// entries are not part of the snapshot, and other nodes may not have them.
func (s *Store) Kept(ctx context.Context, now *Held) iter.Seq2[HeldEntry, error] {
	return func(yield func(HeldEntry, error) bool) {
		m := s.NewMerge()
		for o, f := range now.frozen {
			m.Add(o, f.evidence.Seq(), ledger.MaxSeq)
		}
		for e, err := range m.All(ctx) {
			if err != nil {
				yield(HeldEntry{}, err)
				return
			}
			if !yield(HeldEntry{Entry: e.Entry, Disputed: true}, nil) {
				return
			}
		}
	}
}

// difference yields the entries that a covers and b does not.
func (s *Store) difference(ctx context.Context, a, b *Held) iter.Seq2[HeldEntry, error] {
	logs := []iter.Seq2[*ledger.Entry, error]{s.undisputedBesides(ctx, a, b)}
	for o, f := range a.frozen {
		if len(f.disputed) > 0 && f != b.frozen[o] {
			logs = append(logs, s.disputedBesides(ctx, f, b))
		}
	}
	return func(yield func(HeldEntry, error) bool) {
		verified := map[ledger.Origin]uint64{} // caches a.Verified
		for e, err := range ledger.Chain(logs...) {
			if err != nil {
				yield(HeldEntry{}, err)
				return
			}
			o := e.Header.Origin
			n, ok := verified[o]
			if !ok {
				n = a.Verified(o)
				verified[o] = n
			}
			if !yield(HeldEntry{e, a.Disputed(Ref{o, e.Header.Seq}), e.Header.Seq < n}, nil) {
				return
			}
		}
	}
}

// undisputedBesides yields the undisputed entries of a that b does not cover.
func (s *Store) undisputedBesides(ctx context.Context, a, b *Held) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		m := s.NewMerge()
		cited := map[ledger.Hash]bool{} // disputed entries that b covers
		rest := b.Frontier              // both frontiers are sorted by origin
		for i := range a.Frontier {
			row := &a.Frontier[i]
			for len(rest) > 0 && rest[0].Origin.Compare(row.Origin) < 0 {
				rest = rest[1:]
			}
			var from uint64
			if len(rest) > 0 && rest[0].Origin == row.Origin {
				from = rest[0].Size()
			}
			if from >= row.Size() {
				continue
			}
			m.Add(row.Origin, from, row.Size())
			for _, c := range b.Cited(row.Origin) {
				cited[c.Hash] = true
			}
		}
		for e, err := range m.All(ctx) {
			if err != nil {
				yield(nil, err)
				return
			}
			if !cited[e.Hash] && !yield(e.Entry, nil) {
				return
			}
		}
	}
}

// disputedBesides yields the reachable disputed entries of the frozen log f that b does not cover.
func (s *Store) disputedBesides(ctx context.Context, f *frozenLog, b *Held) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		o := f.evidence.Origin()
		cited, undisputed := map[ledger.Hash]bool{}, b.Undisputed(o)
		for _, c := range b.Cited(o) {
			cited[c.Hash] = true
		}
		for _, c := range f.disputed {
			if cited[c.Hash] {
				continue
			}
			ref := Ref{o, c.Seq}
			if c.Seq < undisputed { // covered, unless it is on a side branch
				stored, err := s.Get(ctx, ref)
				if err != nil {
					yield(nil, err)
					return
				}
				if stored.Hash == c.Hash {
					continue
				}
			}
			e, err := s.exact(ctx, ref, c.Hash, true)
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}
