package count

import "pyvnode/ledger"

// Backing incrementally tracks which entries are backed in a growing domain. It is not safe for
// concurrent use.
type Backing struct {
	g      *Graph
	rules  *ledger.Rules
	number map[ledger.Origin]int // index of each cosigner
	byLog  []int                 // cosigner index by log number; -1 for other origins
	counts func(ID) bool         // whether the citations of a cosigner's entry count; nil means always

	domain Set
	whole  coverage // of the domain

	alone bool         // no cosigners: every sound entry counts as backed
	grown func(uint32) // called when a chain's backed prefix grows; may be nil
}

// NewBacking returns a Backing with an empty domain (rules C1 and C5). A cosigner's entry vouches
// for its citations and its own log only if counts reports true for it; a nil counts accepts all
// entries. grown is called whenever a chain's backed prefix grows.
//
// In a network without cosigners there is nothing to wait for, so every sound entry in the domain
// counts as backed, on its author's word alone.
func NewBacking(g *Graph, rules *ledger.Rules, counts func(ID) bool, grown func(chain uint32)) *Backing {
	b := newBacking(g, rules, counts)
	b.alone, b.grown = rules.Quorum == 0, grown
	return &b
}

func newBacking(g *Graph, rules *ledger.Rules, counts func(ID) bool) Backing {
	n := len(rules.Cosigners)
	b := Backing{g: g, rules: rules, number: make(map[ledger.Origin]int, n), counts: counts, whole: coverage{n: n, k: rules.Quorum}}
	for i, o := range rules.Cosigners {
		b.number[o] = i
	}
	return b
}

// Add adds an entry to the domain. Its dependencies must have been added first. Adding an entry
// twice has no effect.
func (b *Backing) Add(id ID) {
	if !b.domain.Add(id) {
		return
	}
	if b.alone {
		if e := &b.g.entries[id]; e.sound {
			b.whole.grow(e.chain)
			b.whole.backed[e.chain] = e.seq + 1
			b.notifyGrown(e.chain, true)
		}
		return
	}
	if i, ok := b.vouches(id); ok {
		b.vouchAll(&b.whole, i, id, b.notifyGrown)
	}
}

func (b *Backing) notifyGrown(chain uint32, more bool) {
	if more && b.grown != nil {
		b.grown(chain)
	}
}

// Move switches to graph g, of which the current graph must be a snapshot.
func (b *Backing) Move(g *Graph) { b.g = g }

// Domain returns the domain. The set grows as entries are added, and the caller must not modify it.
func (b *Backing) Domain() *Set { return &b.domain }

// Has reports whether an entry is in the domain.
func (b *Backing) Has(id ID) bool { return b.domain.Has(id) }

// Backed reports whether an entry is backed in the domain (rule C5).
func (b *Backing) Backed(id ID) bool {
	e := &b.g.entries[id]
	return e.sound && b.whole.backedTo(e.chain) > e.seq && b.domain.Has(id)
}

// Backers returns how many cosigners vouch for an entry of the domain (rule C4).
func (b *Backing) Backers(id ID) (n int) {
	e := &b.g.entries[id]
	if !e.sound || !b.domain.Has(id) {
		return 0
	}
	for _, to := range b.whole.of(e.chain) {
		if to > e.seq {
			n++
		}
	}
	return n
}

// vouches returns the index of the cosigner that wrote an entry. ok is false unless the entry is
// sound, is by a cosigner, and counts.
func (b *Backing) vouches(id ID) (cosigner int, ok bool) {
	if len(b.number) == 0 || !b.g.entries[id].sound {
		return 0, false
	}
	log := int(b.g.logOf(id))
	for len(b.byLog) <= log {
		i, ok := b.number[b.g.logs[len(b.byLog)].origin]
		if !ok {
			i = -1
		}
		b.byLog = append(b.byLog, i)
	}
	cosigner = b.byLog[log]
	return cosigner, cosigner >= 0 && (b.counts == nil || b.counts(id))
}

func (b *Backing) vouchAll(v *coverage, cosigner int, id ID, changed func(uint32, bool)) {
	v.vouch(b.g, cosigner, id, changed)
	for _, cited := range b.g.Seen(id) {
		v.vouch(b.g, cosigner, cited, changed)
	}
}

// Tips returns the tips of a log's backed branches, sorted by position and hash (rule C7). There is
// more than one only if conflicting branches are backed.
func (b *Backing) Tips(log uint32) []ID { return b.newestBackedOf(&b.g.logs[log]) }

// Fork returns the last common ancestor of a log's backed branches (rule C7). all is true if they
// have none, and forked is false if at most one branch is backed.
func (b *Backing) Fork(log uint32) (last ID, all, forked bool) {
	l := &b.g.logs[log]
	if len(l.chains) == 1 {
		return 0, false, false
	}
	tips := b.newestBackedOf(l)
	if len(tips) < 2 {
		return 0, false, false
	}
	last = tips[0]
	for _, tip := range tips[1:] {
		var ok bool
		if last, ok = b.g.common(last, tip); !ok {
			return 0, true, true
		}
	}
	return last, false, true
}

// common returns the last common ancestor of two entries of one log, which may be a or b itself.
func (g *Graph) common(a, b ID) (id ID, ok bool) {
	for g.entries[a].chain != g.entries[b].chain {
		p, q := g.chains[g.entries[a].chain].parent, g.chains[g.entries[b].chain].parent
		switch { // leave the chain that begins later: it cannot contain the ancestor
		case q == none || (p != none && g.entries[p].seq >= g.entries[q].seq):
			a = p
		default:
			b = q
		}
		if a == none || b == none {
			return 0, false
		}
	}
	if g.entries[a].seq < g.entries[b].seq {
		return a, true
	}
	return b, true
}
