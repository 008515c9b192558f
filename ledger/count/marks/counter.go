// Package marks counts confirmations with about one bit of memory per entry. Package count defines the
// terms, and its graph-based counter is the reference against which this one is tested.
//
// This package is internal to pyvnode, and can change with every release.
//
// A causally closed set of entries is a prefix of each chain. The domain and each cosigner's past are
// therefore one high-water mark per chain, like a vector clock. The answers depend only on the set of
// entries counted, so a count can be saved, and continued towards any domain that contains that set.
//
// Start with counter.go, which adds entries, and past.go, which extends a cosigner's past.
package marks

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

// Source returns the citations made by each main-branch entry of a log with from ≤ seq < to. The
// counter may be queried during the call.
type Source func(o ledger.Origin, from, to uint64) ([][]ledger.Citation, error)

// Counter tracks which entries are backed and confirmed in a growing domain. Queries may run
// concurrently with each other, but not with changes.
type Counter struct {
	state
	rules   *ledger.Rules
	entries uint64

	number map[ledger.Origin]int    // index of each cosigner
	logs   map[ledger.Origin][]int  // the chains of each log, starting with its main branch
	side   map[ledger.Hash]position // the entries of side chains

	recent, older map[position]links // two generations of main-branch entries
	generation    int                // entries per generation
	landmarks     map[int][]past     // earlier pasts of each cosigner's chain, oldest first
	landmarkEvery uint64             // entries of a chain
	walk          walk               // reused by extend

	own     int // the cosigner whose duties are tracked, or -1
	touched map[int]bool
}

// New returns a Counter with an empty domain.
func New(rules *ledger.Rules) *Counter { return restore(rules, state{}) }

// Clone returns an independent copy of the count. The copy follows no cosigner.
func (c *Counter) Clone() *Counter { return restore(c.rules, c.clone()) }

func restore(rules *ledger.Rules, s state) *Counter {
	c := &Counter{
		state:         s,
		rules:         rules,
		number:        map[ledger.Origin]int{},
		logs:          map[ledger.Origin][]int{},
		side:          map[ledger.Hash]position{},
		recent:        map[position]links{},
		generation:    14_000,
		landmarks:     map[int][]past{},
		landmarkEvery: 1024,
		own:           -1,
		touched:       map[int]bool{},
	}
	for i, o := range rules.Cosigners {
		c.number[o] = i
	}

	for n, ch := range s.Chains {
		c.entries += ch.End - ch.Start
		c.logs[ch.Origin] = append(c.logs[ch.Origin], n)
		for i, e := range ch.Side {
			c.side[e.Hash] = position{n, ch.Start + uint64(i)}
		}
		if len(ch.Past.Ends) > 0 {
			c.addLandmark(n)
		}
		ch.Events.index()
	}
	return c
}

// Add counts an entry after its dependencies. main says whether the entry is on its log's main branch.
// Adding an entry twice has no effect. The caller must have checked the hashes that the entry cites.
//
// A [*count.MissingError] leaves the count unchanged. After any other error it must be discarded.
func (c *Counter) Add(e *count.Entry, main bool, read Source) error {
	if c.OnSide(e.Citation) || (main && e.Seq < c.MainSize(e.Origin)) {
		return nil
	}

	seen, missing := c.resolveAll(e.Seen)
	if missing != nil {
		return &count.MissingError{Entry: e.Citation, Missing: *missing}
	}
	prev := ledger.Citation{Origin: e.Origin, Seq: e.Seq - 1, Hash: e.Prev}
	n, ok := c.chainFor(e, prev, main)
	if !ok {
		return &count.MissingError{Entry: e.Citation, Missing: prev}
	}

	at := position{n, e.Seq}
	c.append(at, e, seen)

	cosigner, ok := c.voucher(at)
	if !ok {
		return nil
	}
	c.vouchAll(&c.Whole, cosigner, at, seen, func(chain int, backed bool) {
		if backed || cosigner == c.own {
			c.touch(chain)
		}
	})
	return c.extend(cosigner, at, read)
}

// append makes an entry the tip of its chain.
func (c *Counter) append(at position, e *count.Entry, seen []position) {
	ch := c.Chains[at.Chain]
	ch.End = e.Seq + 1
	ch.Tip = e.Hash
	ch.Events.add(e.Seq-ch.Start, e.Event)
	if e.Valid && ch.Sound == e.Seq {
		ch.Sound++
	}
	c.entries++
	c.touch(at.Chain)

	if !ch.Main {
		ch.Side = append(ch.Side, links{e.Hash, seen})
		c.side[e.Hash] = at
		return
	}
	if len(c.recent) >= c.generation {
		c.older = c.recent
		c.recent = make(map[position]links, c.generation)
	}
	c.recent[at] = links{e.Hash, seen}
}

// chainFor returns the chain that an entry extends, creating one if needed. ok is false if the
// predecessor is not counted.
func (c *Counter) chainFor(e *count.Entry, prev ledger.Citation, main bool) (n int, ok bool) {
	first, known := c.mainOf(e.Origin)
	if e.Seq == 0 {
		if !known {
			first = c.newChain(&chain{Origin: e.Origin, Main: true})
		}
		if main {
			return first, true
		}
		return c.newChain(&chain{Origin: e.Origin}), true
	}
	if main {
		return first, known && c.Chains[first].tip() == prev
	}

	p, ok := c.resolve(prev)
	if !ok {
		return 0, false
	}
	before := c.Chains[p.Chain]
	if !before.Main && before.End == e.Seq {
		return p.Chain, true
	}
	return c.newChain(&chain{
		Origin: e.Origin,
		Parent: p.Chain,
		Start:  e.Seq,
		End:    e.Seq,
		Sound:  min(before.Sound, e.Seq),
	}), true
}

func (c *Counter) newChain(ch *chain) int {
	n := len(c.Chains)
	ch.Best = make([]uint64, len(c.number))
	c.Chains = append(c.Chains, ch)
	c.logs[ch.Origin] = append(c.logs[ch.Origin], n)
	return n
}

// voucher returns the index of the cosigner that wrote an entry. ok is false unless the entry is sound
// and a cosigner's.
func (c *Counter) voucher(p position) (cosigner int, ok bool) {
	ch := c.Chains[p.Chain]
	cosigner, ok = c.number[ch.Origin]
	return cosigner, ok && p.Seq < ch.Sound
}

func (c *Counter) vouchAll(v *coverage, cosigner int, p position, seen []position, changed func(int, bool)) {
	c.vouch(v, cosigner, p, changed)
	for _, cited := range seen {
		c.vouch(v, cosigner, cited, changed)
	}
}

// vouch records that a cosigner vouches for an entry and its predecessors. It calls changed for each
// affected chain, reporting whether its backed prefix grew.
func (c *Counter) vouch(v *coverage, cosigner int, p position, changed func(chain int, backed bool)) {
	n := len(c.rules.Cosigners)
	for more := true; more && c.vouchedIn(v, p.Chain, cosigner) <= p.Seq; p, more = c.Chains[p.Chain].parent() {
		v.To.pad((p.Chain + 1) * n)
		row := v.To[p.Chain*n:][:n]
		row[cosigner] = p.Seq + 1

		grew := p.Seq >= v.Backed.at(p.Chain) && v.Backed.raise(p.Chain, c.quorumOf(row, v.Backed.at(p.Chain)))
		changed(p.Chain, grew)
	}
}

// vouchedIn returns the length of the prefix of a chain for which a cosigner vouches.
func (c *Counter) vouchedIn(v *coverage, chain, cosigner int) uint64 {
	return v.To.at(chain*len(c.rules.Cosigners) + cosigner)
}

// quorumOf returns the greatest length that a quorum of cosigners reaches, or floor if that is more.
func (c *Counter) quorumOf(byCosigner []uint64, floor uint64) uint64 {
	above := make([]uint64, 0, 16) // on the stack for most networks
	for _, n := range byCosigner {
		if n > floor {
			above = append(above, n)
		}
	}
	if len(above) == 0 || len(above) < c.rules.Quorum {
		return floor
	}

	slices.Sort(above)
	return above[len(above)-c.rules.Quorum]
}
