package livecount

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

const (
	// A ledger of up to fewEntries is counted whole, which is faster than sampling it repeatedly.
	fewEntries = 1024

	// All samples together may process 1/allowanceDivisor of a ledger's entries. A caller that needs
	// more, such as a list of all records, is served faster by one whole count.
	allowanceDivisor = 4
)

// Sampler answers queries for a [Ledger] that nothing keeps up to date, such as that of a stopped node
// or an earlier network. Where it can, it counts only a [sample], with the same result. It is safe for
// concurrent use.
type Sampler struct {
	l     *Ledger
	spent atomic.Uint64 // entries processed by samples
}

// NewSampler returns a Sampler that updates l when it needs a whole count.
func NewSampler(l *Ledger) *Sampler { return &Sampler{l: l} }

// Standings returns the current status of each entry. It ignores the heights in the citations.
func (s *Sampler) Standings(ctx context.Context, entries []ledger.Citation) ([]EntryStatus, error) {
	part, err := s.trySample(ctx, entries)
	if err != nil {
		return nil, fmt.Errorf("sample the ledger: %w", err)
	}
	if part == nil {
		if _, err := s.l.Update(ctx, time.Now()); err != nil {
			return nil, err
		}
	}

	all := make([]EntryStatus, len(entries))
	for i, e := range entries {
		if part != nil {
			all[i] = part.standing(e.Origin, e.Seq, e.Hash)
		} else if all[i], err = StatusOf(ctx, s.l, e); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// trySample returns a sample that decides the entries' status, or nil if a whole count is needed or
// cheaper.
func (s *Sampler) trySample(ctx context.Context, entries []ledger.Citation) (*sample, error) {
	held := s.l.store.Held()
	if s.l.Held() != nil || held.Entries <= fewEntries || !allSound(held) {
		return nil, nil
	}

	afford := func(cost uint64) bool { return s.spent.Add(cost) <= held.Entries/allowanceDivisor }
	if !afford(uint64(len(entries))) {
		return nil, nil
	}

	part, err := newSample(ctx, s.l, held, entries, afford)
	if part != nil && s.l.progress != nil {
		s.l.progress(part.size, part.size) // the caller may start to print, so its progress bar must end
	}
	return part, err
}

// allSound reports whether no log is frozen and all signatures are verified. A sample relies on both.
func allSound(held *store.Held) bool {
	doubtful := func(row ledger.Row) bool {
		return row.Frozen != nil || held.Verified(row.Origin) < row.Size()
	}
	return len(held.Hidden) == 0 && !slices.ContainsFunc(held.Frontier, doubtful)
}
