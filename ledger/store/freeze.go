package store

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store/raw"
)

// This file computes the state of a frozen log: where its undisputed part ends, and which disputed
// entries are reachable from undisputed ones. That happens on three occasions. On opening, refreeze
// computes everything. When a batch adds entries, freeze follows their citations. When evidence
// moves a freeze, freezer.go recomputes the state concurrently with the committer, using
// citeindex.go to avoid most reads. See evidence.go for an overview.

// frozenLog is the state of a frozen log, derived from the evidence and all durable entries. Once
// published to readers it is replaced rather than modified.
type frozenLog struct {
	evidence *proof.Evidence
	before   ledger.Citation   // the newest undisputed entry; zero if that is the log's head
	cited    ledger.Hash       // see ledger.Freeze
	disputed []ledger.Citation // the reachable disputed entries, in canonical order

	reached map[ledger.Hash]*reachableEntry // the reachable disputed entries, by hash; owned by the committer
}

type reachableEntry struct {
	ledger.Citation
	followed bool // The entry is the predecessor of another reachable entry.
}

// undisputed returns how many entries of a log are before the freeze.
func (f *frozenLog) undisputed(size uint64) uint64 {
	if f == nil {
		return size
	}
	return min(size, f.evidence.Seq())
}

// undisputed returns how many entries of a log are before the freeze, if there is one.
func (s *Store) undisputed(h *raw.Head) uint64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.frozen[h.Log.Origin].undisputed(h.Log.Size())
}

// freeze updates the frozen logs for a durable batch. Evidence that moves a freeze is handed to the
// freezer. Only the committer calls it, holding the freezer's mu.
func (s *Store) freeze(ctx context.Context, b *batch) error {
	now := map[ledger.Origin]*frozenLog{}
	s.mu.RLock()
	maps.Copy(now, s.frozen)
	s.mu.RUnlock()
	changed := map[ledger.Origin]bool{}
	for _, ev := range b.evidence {
		o := ev.Origin()
		if f := now[o]; f != nil && f.evidence.Seq() == ev.Seq() {
			// The freeze has not moved. A Byzantine party can produce any number of such pieces, so
			// this path must be cheap.
			next := *f
			next.evidence = ev
			now[o], changed[o] = &next, true
		} else {
			s.freezer.add(ev)
		}
	}
	if len(now) == 0 {
		return nil
	}
	for _, c := range b.cites {
		if err := s.reach(ctx, now, ledger.Named{Citation: c}, changed); err != nil {
			return err
		}
	}
	if len(changed) == 0 {
		return nil
	}
	for o := range changed {
		now[o] = now[o].sorted()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.frozen = now
	s.version++
	s.notify()
	return nil
}

// refreeze computes the state of all frozen logs when the store opens. It resumes from the saved state
// if it can; see freezecache.go.
func (s *Store) refreeze(ctx context.Context, all map[ledger.Origin]*proof.Evidence) (map[ledger.Origin]*frozenLog, error) {
	now := map[ledger.Origin]*frozenLog{}
	// Every disputed entry, and so every entry that cites one, has a height above lowest. Entries
	// up to that height need not be read.
	lowest := uint64(ledger.MaxHeight)
	sizes := map[ledger.Origin]*raw.Head{}
	for _, h := range s.heads() {
		sizes[h.Log.Origin] = h
	}
	for o, ev := range all {
		f := &frozenLog{evidence: ev, reached: map[ledger.Hash]*reachableEntry{}}
		now[o] = f
		h := sizes[o]
		if h == nil || ev.Seq() == 0 {
			lowest = 0
			continue
		}
		if h.Log.Size() <= ev.Seq() {
			lowest = min(lowest, h.Log.Height)
			continue
		}
		e, err := s.Get(ctx, Ref{o, ev.Seq() - 1})
		if err != nil {
			return nil, err
		}
		f.before = e.Citation()
		lowest = min(lowest, f.before.Height)
	}

	done, err := s.resumeFrozen(ctx, now)
	if err != nil {
		return nil, err
	}
	for o, h := range sizes {
		end := now[o].undisputed(h.Log.Size())
		from, err := s.firstAboveHeight(ctx, o, end, lowest)
		if err != nil {
			return nil, err
		}
		for c, err := range s.citations(ctx, h, max(from, done[o]), end) {
			if err == nil {
				err = s.reach(ctx, now, ledger.Named{Citation: c}, nil)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	for o, f := range now {
		now[o] = f.sorted()
	}
	return now, nil
}

// citations yields the citations made by a log's entries with from ≤ seq < to.
func (s *Store) citations(ctx context.Context, h *raw.Head, from, to uint64) iter.Seq2[ledger.Citation, error] {
	return func(yield func(ledger.Citation, error) bool) {
		var seen []ledger.Citation
		for pair, err := range s.scanLog(ctx, h, from, to) {
			if err != nil {
				yield(ledger.Citation{}, err)
				return
			}
			st, err := raw.ParseValue(pair.Value)
			if err == nil {
				seen, err = ledger.AppendSeen(seen[:0], st.Entry)
			}
			if err != nil {
				yield(ledger.Citation{}, damage(string(pair.Key), "%v", err))
				return
			}
			for _, c := range seen {
				if !yield(c, nil) {
					return
				}
			}
		}
	}
}

// firstAboveHeight returns the sequence number of a log's first entry above the given height. Heights increase
// within a log, so it uses binary search.
func (s *Store) firstAboveHeight(ctx context.Context, o ledger.Origin, size, height uint64) (uint64, error) {
	low, high := uint64(0), size
	for low < high {
		mid := low + (high-low)/2
		e, err := s.Get(ctx, Ref{o, mid})
		if err != nil {
			return 0, err
		}
		if e.Header.Height > height {
			high = mid
		} else {
			low = mid + 1
		}
	}
	return low, nil
}

// reach marks a referenced entry as reachable if it is disputed, and then its disputed
// dependencies, transitively. If changed is not nil, reach adds the affected logs to it.
func (s *Store) reach(ctx context.Context, now map[ledger.Origin]*frozenLog, from ledger.Named, changed map[ledger.Origin]bool) error {
	return ledger.Follow([]ledger.Named{from}, func(n ledger.Named) (*ledger.Header, error) {
		f := now[n.Origin]
		if f == nil || n.Seq < f.evidence.Seq() {
			return nil, nil
		}
		if r := f.reached[n.Hash]; r != nil {
			r.followed = r.followed || n.Predecessor
			return nil, nil
		}
		e, err := s.exact(ctx, Ref{n.Origin, n.Seq}, n.Hash, true)
		if err != nil {
			return nil, err
		}
		f.reached[n.Hash] = &reachableEntry{e.Citation(), n.Predecessor}
		if changed != nil {
			changed[n.Origin] = true
		}
		return &e.Header, nil
	})
}

// reachedAt returns the reachable entries with a sequence number, of which each branch may have one.
func (f *frozenLog) reachedAt(seq uint64) (entries []ledger.Citation) {
	for _, r := range f.reached {
		if r.Seq == seq {
			entries = append(entries, r.Citation)
		}
	}
	return entries
}

// sorted returns a copy of f with disputed and cited recomputed from reached.
func (f *frozenLog) sorted() *frozenLog {
	next := *f
	next.disputed = make([]ledger.Citation, 0, len(f.reached))
	var cited []ledger.Hash
	for hash, r := range f.reached {
		next.disputed = append(next.disputed, r.Citation)
		if !r.followed {
			cited = append(cited, hash)
		}
	}
	next.cited = ledger.CitedHash(cited)
	slices.SortFunc(next.disputed, func(a, b ledger.Citation) int {
		return cmp.Or(cmp.Compare(a.Height, b.Height), cmp.Compare(a.Seq, b.Seq), a.Hash.Compare(b.Hash))
	})
	return &next
}
