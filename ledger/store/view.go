package store

import (
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

// Held is an immutable view of the store's contents at one point in time. It is shared and must not
// be modified.
//
// It covers the same entries as the frontier's digest: all undisputed entries and the disputed ones
// reachable from them. That set includes the dependencies of every entry in it. [Store.Added] and
// [Store.Gone] compute the difference between two views.
type Held struct {
	Frontier ledger.Frontier
	Hidden   ledger.Frontier // rows of frozen logs that the frontier does not cover
	Digest   ledger.Hash     // of the frontier
	Entries  uint64          // undisputed

	frozen     map[ledger.Origin]*frozenLog // shared with the store, which replaces it on change
	unverified map[ledger.Origin]uint64     // verified size of each log that is not fully verified
	version    uint64                       // of the store
}

// Newer reports whether a is a later view of a store than b. Nil is older than any view.
func Newer(a, b *Held) bool { return a != nil && (b == nil || a.version > b.version) }

// PartOf returns a part of h to pass to [Store.Added] as the older view. It covers the main branches up
// to the given frontier, and all disputed entries of the logs for which complete reports true.
func PartOf(h *Held, main ledger.Frontier, complete func(ledger.Origin) bool) *Held {
	part := &Held{Frontier: main, Entries: main.Entries(), frozen: map[ledger.Origin]*frozenLog{}}
	for o, f := range h.frozen {
		if complete(o) {
			part.frozen[o] = f
		}
	}
	return part
}

// Since returns the number of undisputed entries added since before, which may be nil.
func (h *Held) Since(before *Held) uint64 {
	if before == nil {
		return h.Entries
	}
	return h.Entries - min(h.Entries, before.Entries)
}

// Undisputed returns the number of undisputed entries in a log.
func (h *Held) Undisputed(o ledger.Origin) uint64 {
	row, _ := h.Frontier.Row(o)
	return row.Size()
}

// Verified returns the length of the undisputed prefix of a log whose signatures have been
// verified.
func (h *Held) Verified(o ledger.Origin) uint64 {
	if n, ok := h.unverified[o]; ok {
		return n
	}
	return h.Undisputed(o)
}

// Evidence returns the evidence against an origin, or nil.
func (h *Held) Evidence(o ledger.Origin) *proof.Evidence {
	if f := h.frozen[o]; f != nil {
		return f.evidence
	}
	return nil
}

// Disputed reports whether ref is at or after its log's freeze.
func (h *Held) Disputed(ref Ref) bool {
	f := h.frozen[ref.Origin]
	return f != nil && ref.Seq >= f.evidence.Seq()
}

// Cited returns a log's disputed entries that are reachable from undisputed ones, in canonical
// order.
func (h *Held) Cited(o ledger.Origin) []ledger.Citation {
	if f := h.frozen[o]; f != nil {
		return f.disputed
	}
	return nil
}

// heldCache caches the Held for the store's current version.
type heldCache struct {
	mu      sync.Mutex
	held    *Held
	version uint64
	order   []ledger.Origin // all logs and frozen origins, sorted
	logs    int             // number of logs when order was built
	frozen  int             // number of frozen origins when order was built
}

// Held returns a view of the store's current contents. It is cached until the ledger changes.
func (s *Store) Held() *Held {
	c := &s.heldCache
	c.mu.Lock()
	defer c.mu.Unlock()
	s.mu.RLock()
	if c.held != nil && c.version == s.version {
		s.mu.RUnlock()
		return c.held
	}
	if c.logs != len(s.byNum) || c.frozen != len(s.frozen) { // neither ever shrinks
		c.logs, c.frozen, c.order = len(s.byNum), len(s.frozen), make([]ledger.Origin, 0, len(s.byNum)+1)
		for _, h := range s.byNum {
			c.order = append(c.order, h.Log.Origin)
		}
		for o := range s.frozen {
			if s.logs[o] == nil {
				c.order = append(c.order, o)
			}
		}
		slices.SortFunc(c.order, ledger.Origin.Compare)
	}
	f, hidden := make(ledger.Frontier, 0, len(c.order)), ledger.Frontier(nil)
	var unverified map[ledger.Origin]uint64
	for _, o := range c.order {
		if h := s.logs[o]; h != nil && h.Verified < s.frozen[o].undisputed(h.Size()) {
			if unverified == nil {
				unverified = map[ledger.Origin]uint64{}
			}
			unverified[o] = h.Verified
		}
		if row, ok := s.row(o); ok {
			f = append(f, row)
		} else {
			hidden = append(hidden, row)
		}
	}
	c.version = s.version
	now := s.frozen
	s.mu.RUnlock()
	c.held = &Held{
		Frontier: f, Hidden: hidden, Digest: f.Digest(s.genesis.Network()), Entries: f.Entries(),
		frozen: now, unverified: unverified, version: c.version,
	}
	return c.held
}

// Frontier returns a copy of the current frontier. Callers that only read it should use the cheaper
// [Store.Held].
func (s *Store) Frontier() ledger.Frontier {
	f := slices.Clone(s.Held().Frontier)
	for i := range f {
		if f[i].Frozen != nil {
			freeze := *f[i].Frozen
			f[i].Frozen = &freeze
		}
	}
	return f
}
