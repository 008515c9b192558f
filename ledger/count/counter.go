package count

import "pyvnode/ledger"

// Counter incrementally tracks which entries are backed and confirmed in a growing domain. It is
// not safe for concurrent use.
type Counter struct {
	Backing
	pasts []past // by cosigner

	best      [][]uint64 // by cosigner and chain: longest prefix backed in the past of one of its sound entries
	confirmed []uint64   // by chain: the k-th greatest value in best

	room []ID // scratch stack for addPast

	own     int // the cosigner whose duties are tracked, or -1
	touched Set // logs for which the tracked cosigner's duties may have changed
}

// past is the causal past of a cosigner's entry.
type past struct {
	set   Set
	cover coverage
	side  map[uint32]ID // newest sound entry on each of its side chains, pending Settle
}

// NewCounter returns a Counter with an empty domain. A cosigner's entry vouches for its citations
// and its own log only if counts reports true for it; a nil counts accepts all entries.
func NewCounter(g *Graph, rules *ledger.Rules, counts func(ID) bool) *Counter {
	n := len(rules.Cosigners)
	c := &Counter{Backing: newBacking(g, rules, counts), pasts: make([]past, n), best: make([][]uint64, n), own: -1}
	for i := range rules.Cosigners {
		c.pasts[i] = past{cover: coverage{n: n, k: rules.Quorum}, side: map[uint32]ID{}}
	}
	return c
}

// Add adds an entry to the domain. Its dependencies must have been added first. Adding an entry
// twice has no effect.
func (c *Counter) Add(id ID) {
	if !c.domain.Add(id) {
		return
	}
	c.touch(c.g.entries[id].chain)
	i, ok := c.vouches(id)
	if !ok {
		return
	}
	c.vouchAll(&c.whole, i, id, func(chain uint32, backed bool) {
		if backed || i == c.own {
			c.touch(chain)
		}
	})
	p := &c.pasts[i]
	if n := c.g.entries[id].chain; n != c.g.logs[c.g.chains[n].log].chains[0] {
		p.side[n] = id
		return
	}
	c.see(p, id, func(chain uint32, backed bool) {
		if !backed {
			return
		}
		c.raise(i, chain, p.cover.backed[chain])
		if i == c.own {
			c.touch(chain)
		}
	})
}

// Remove removes an entry that no remaining entry in the domain depends on. If the entry may have
// vouched for others, Remove does nothing and reports false; the domain must then be recounted.
func (c *Counter) Remove(id ID) bool {
	if _, vouches := c.vouches(id); vouches && c.domain.Has(id) {
		return false
	}
	c.domain.Remove(id)
	c.touch(c.g.entries[id].chain)
	return true
}

// AddAll adds all entries of a set.
func (c *Counter) AddAll(s *Set) {
	for id := range s.All() {
		c.Add(id)
	}
}

// Ahead reports whether c, which has the larger domain, confirms more than other, or could after
// the same entries are added to both. That is the case if in c a cosigner has seen an entry backed,
// while other has neither that observation nor a confirmation of the entry.
func (c *Counter) Ahead(other *Counter) bool {
	for i, best := range c.best {
		for chain, to := range best {
			if to > other.confirmedTo(uint32(chain)) && (chain >= len(other.best[i]) || to > other.best[i][chain]) {
				return true
			}
		}
	}
	return false
}

// see adds an entry and its causal past to p.
func (c *Counter) see(p *past, id ID, changed func(chain uint32, backed bool)) {
	c.room = c.g.addPast(&p.set, id, c.room, func(id ID) {
		if i, ok := c.vouches(id); ok {
			c.vouchAll(&p.cover, i, id, changed)
		}
	})
}

// raise records the backed prefix of a chain in the past of a cosigner's entry.
func (c *Counter) raise(cosigner int, chain uint32, to uint64) {
	best := c.best[cosigner]
	if int(chain) >= len(best) {
		best = append(best, make([]uint64, int(chain)+1-len(best))...)
		c.best[cosigner] = best
	}
	if to <= best[chain] {
		return
	}
	best[chain] = to
	if int(chain) >= len(c.confirmed) {
		c.confirmed = append(c.confirmed, make([]uint64, int(chain)+1-len(c.confirmed))...)
	}
	var few [32]uint64
	all := few[:0]
	for i := range c.best {
		if int(chain) < len(c.best[i]) {
			all = append(all, c.best[i][chain])
		} else {
			all = append(all, 0)
		}
	}
	c.confirmed[chain] = kth(all, c.rules.Quorum)
}

// Settle processes the side branches of cosigners that forked their logs. It must be called after
// adding entries and before querying confirmations. Honest cosigners have no side branches; each
// one costs a walk of its whole past.
func (c *Counter) Settle() {
	for i := range c.pasts {
		for n, id := range c.pasts[i].side {
			delete(c.pasts[i].side, n)
			p := past{cover: coverage{n: len(c.rules.Cosigners), k: c.rules.Quorum}}
			c.see(&p, id, nil)
			for chain, to := range p.cover.backed {
				c.raise(i, uint32(chain), to)
			}
		}
	}
}

// Standing is an entry's confirmation status (rule C6).
type Standing struct {
	Sound     bool
	Backers   int // how many cosigners vouch for it
	Backed    bool
	Confirmed bool
}

// Standing returns the confirmation status of an entry in the domain.
func (c *Counter) Standing(id ID) Standing {
	var s Standing
	e := &c.g.entries[id]
	if s.Sound = e.sound; !s.Sound || !c.domain.Has(id) {
		return s
	}
	s.Backers, s.Backed = c.Backers(id), c.Backed(id)
	s.Confirmed = c.confirmedTo(e.chain) > e.seq
	return s
}

func (c *Counter) confirmedTo(chain uint32) uint64 {
	if int(chain) >= len(c.confirmed) {
		return 0
	}
	return c.confirmed[chain]
}

// Reach holds the lengths of a log and of its backed and confirmed prefixes.
type Reach struct {
	Entries   uint64 `json:"entries"`
	Backed    uint64 `json:"backed"`
	Confirmed uint64 `json:"confirmed"`
}

// Events converts r from counts of entries to counts of events, which exclude witness entries.
// Those need no confirmation, and the newest never get one, because nobody writes an entry just to
// vouch for them.
func (c *Counter) Events(o ledger.Origin, r Reach) Reach {
	n, ok := c.g.byName[o]
	if !ok {
		return Reach{}
	}
	events := func(entries uint64) uint64 {
		all := c.g.logs[n].events
		if entries = min(entries, uint64(len(all))); entries == 0 {
			return 0
		}
		return uint64(all[entries-1])
	}
	return Reach{events(r.Entries), events(r.Backed), events(r.Confirmed)}
}

// Reach returns the backed and confirmed prefixes of a log's first entries. These must be on its
// main chain, the one that was added first, as the undisputed part of a log always is.
func (c *Counter) Reach(o ledger.Origin, entries uint64) Reach {
	n, ok := c.g.byName[o]
	if !ok {
		return Reach{}
	}
	first := c.g.logs[n].chains[0]
	sound := min(entries, c.g.chains[first].sound)
	return Reach{entries, min(c.whole.backedTo(first), sound), min(c.confirmedTo(first), sound)}
}

// Vouched returns how many entries of a log's main chain a cosigner vouches for.
func (c *Counter) Vouched(cosigner, o ledger.Origin) uint64 {
	i, cosigns := c.number[cosigner]
	n, ok := c.g.byName[o]
	if !cosigns || !ok {
		return 0
	}
	to := c.whole.of(c.g.logs[n].chains[0])
	if to == nil {
		return 0
	}
	return to[i]
}

// Unvouched returns the oldest event among the first entries of a log's main chain that a cosigner
// does not vouch for; ok is false if there is none.
func (c *Counter) Unvouched(cosigner, o ledger.Origin, entries uint64) (seq uint64, ok bool) {
	n, known := c.g.byName[o]
	if !known {
		return 0, false
	}
	main := c.g.logs[n].main
	for seq = c.Vouched(cosigner, o); seq < min(entries, uint64(len(main))); seq++ {
		if c.g.entries[main[seq]].event {
			return seq, true
		}
	}
	return 0, false
}
