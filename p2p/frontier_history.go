package p2p

import (
	"slices"
	"sync"

	"pyvnode/ledger"
)

// history stores this node's recent frontiers, so that a neighbour that has seen one can be sent
// only the changes.
type history struct {
	mu      sync.Mutex
	list    []snapshot // oldest first
	allRows int
}

type snapshot struct {
	digest   ledger.Hash
	frontier ledger.Frontier
}

func newHistory() *history { return new(history) }

func (h *history) note(v *view) {
	f, digest := v.Frontier, v.Digest
	h.mu.Lock()
	defer h.mu.Unlock()
	if slices.ContainsFunc(h.list, func(s snapshot) bool { return s.digest == digest }) {
		return
	}
	h.list = append(h.list, snapshot{digest, f})
	h.allRows += len(f)
	for len(h.list) > snapshots || (len(h.list) > 1 && h.allRows > snapshotRows) {
		h.allRows -= len(h.list[0].frontier)
		h.list = slices.Delete(h.list, 0, 1)
	}
}

// find returns the frontier with a digest, if it is still stored.
func (h *history) find(digest ledger.Hash) (f ledger.Frontier, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()

	i := slices.IndexFunc(h.list, func(s snapshot) bool { return s.digest == digest })
	if i < 0 {
		return nil, false
	}
	return h.list[i].frontier, true
}

// changes returns the rows of f that differ from the frontier with digest since, plus a tombstone
// for each removed row (see [isGone]). ok is false if that frontier is no longer stored. A row is
// removed when evidence disputes its entire log and nothing cites it.
func (h *history) changes(f ledger.Frontier, since ledger.Hash) (changed []ledger.Row, ok bool) {
	old, ok := h.find(since)
	if !ok {
		return nil, false
	}
	for _, row := range f {
		if before, ok := old.Row(row.Origin); !ok || !sameRow(&before, &row) {
			changed = append(changed, row)
		}
	}
	for i := range old {
		if _, still := f.Row(old[i].Origin); !still {
			changed = append(changed, ledger.Row{Citation: ledger.Citation{Origin: old[i].Origin}})
		}
	}
	slices.SortFunc(changed, func(a, b ledger.Row) int { return a.Origin.Compare(b.Origin) })
	return changed, true
}

// isGone reports whether a changed row is a tombstone.
func isGone(r *ledger.Row) bool { return r.Size() == 0 && r.Frozen == nil }

func sameRow(a, b *ledger.Row) bool {
	if a.Citation != b.Citation || (a.Frozen == nil) != (b.Frozen == nil) {
		return false
	}
	return a.Frozen == nil || *a.Frozen == *b.Frozen
}

// merge applies changed rows to a frontier.
func merge(f ledger.Frontier, changed []ledger.Row) ledger.Frontier {
	next := slices.Clone(f)
	for _, row := range changed {
		i, found := slices.BinarySearchFunc(next, row.Origin, func(r ledger.Row, o ledger.Origin) int { return r.Origin.Compare(o) })
		switch {
		case found && isGone(&row):
			next = slices.Delete(next, i, i+1)
		case found:
			next[i] = row
		case !isGone(&row):
			next = slices.Insert(next, i, row)
		}
	}
	return next
}
