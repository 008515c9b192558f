package store

import (
	"context"
	"maps"

	"pyvnode/ledger"
	"pyvnode/ledger/store/cache"
)

var frozenFile = cache.File{Name: "frozen", Version: 1}

// savedFrozen lists the disputed entries that were reachable in an earlier state of the ledger. They
// stay reachable while the ledger grows, unless a freeze is added or moved.
type savedFrozen struct {
	Freezes  map[ledger.Origin]uint64
	Heads    []ledger.Citation
	Tips     []ledger.Citation // reachable entries without a reachable successor
	Followed []ledger.Citation // reachable entries that have a reachable successor
}

// Freezes returns the first disputed sequence number of each frozen log.
func Freezes(h *Held) map[ledger.Origin]uint64 { return freezePositions(h.frozen) }

func freezePositions(frozen map[ledger.Origin]*frozenLog) map[ledger.Origin]uint64 {
	all := make(map[ledger.Origin]uint64, len(frozen))
	for o, f := range frozen {
		all[o] = f.evidence.Seq()
	}
	return all
}

// saveFrozen saves the state of the frozen logs, if there are any.
func (s *Store) saveFrozen() {
	if saved := s.copyFrozen(); saved != nil {
		CacheOf(s).Save(frozenFile, saved)
	}
}

func (s *Store) copyFrozen() *savedFrozen {
	s.freezer.mu.Lock() // keeps the heads and the frozen logs in step
	defer s.freezer.mu.Unlock()

	frozen := s.Held().frozen
	if len(frozen) == 0 || s.writeFailure() != nil { // a failure may have interrupted their update
		return nil
	}

	saved := &savedFrozen{Freezes: freezePositions(frozen), Heads: s.newestEntries()}
	for _, f := range frozen {
		for _, r := range f.reached {
			if r.followed {
				saved.Followed = append(saved.Followed, r.Citation)
			} else {
				saved.Tips = append(saved.Tips, r.Citation)
			}
		}
	}
	return saved
}

// resumeFrozen adds the saved reachable entries to now, if they are valid for this ledger. It returns the
// length of the prefix of each log whose citations need not be followed again.
func (s *Store) resumeFrozen(ctx context.Context, now map[ledger.Origin]*frozenLog) (map[ledger.Origin]uint64, error) {
	var saved savedFrozen
	if !CacheOf(s).Load(frozenFile, &saved) || !maps.Equal(saved.Freezes, freezePositions(now)) {
		return nil, nil
	}
	if ok, err := OnMainBranch(ctx, s, saved.Heads...); !ok {
		return nil, err
	}

	add := func(entries []ledger.Citation, followed bool) {
		for _, c := range entries {
			if f := now[c.Origin]; f != nil {
				f.reached[c.Hash] = &reachableEntry{c, followed}
			}
		}
	}
	add(saved.Tips, false)
	add(saved.Followed, true)

	done := make(map[ledger.Origin]uint64, len(saved.Heads))
	for _, head := range saved.Heads {
		done[head.Origin] = head.Seq + 1
	}
	return done, nil
}
