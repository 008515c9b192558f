package marks

import (
	"slices"

	"pyvnode/ledger"
)

// Entries returns the number of entries counted.
func (c *Counter) Entries() uint64 { return c.entries }

// EntriesOf returns the number of entries counted on all branches of a log.
func (c *Counter) EntriesOf(o ledger.Origin) (entries uint64) {
	for _, n := range c.logs[o] {
		entries += c.Chains[n].End - c.Chains[n].Start
	}
	return entries
}

// MainSize returns the number of entries counted on a log's main branch.
func (c *Counter) MainSize(o ledger.Origin) uint64 {
	if n, ok := c.mainOf(o); ok {
		return c.Chains[n].End
	}
	return 0
}

func (c *Counter) mainOf(o ledger.Origin) (chain int, ok bool) {
	if chains := c.logs[o]; len(chains) > 0 {
		return chains[0], true
	}
	return 0, false
}

// OnSide reports whether an entry is counted on a side branch.
func (c *Counter) OnSide(e ledger.Citation) bool {
	p, ok := c.side[e.Hash]
	return ok && p.Seq == e.Seq && c.Chains[p.Chain].Origin == e.Origin
}

// Has reports whether an entry is counted. The hashes of old entries are not kept: if certain is false,
// the entry is counted only if it is on its log's main branch, which the caller must check.
func (c *Counter) Has(e ledger.Citation) (counted, certain bool) {
	p, ok := c.resolve(e)
	if !ok {
		return false, true
	}
	if l, ok := c.linksOf(p); ok {
		return l.Hash == e.Hash, true
	}
	return true, false
}

// resolve returns the position of an entry. It assumes the main branch unless a side chain has the hash.
func (c *Counter) resolve(e ledger.Citation) (p position, ok bool) {
	if c.OnSide(e) {
		return c.side[e.Hash], true
	}
	n, ok := c.mainOf(e.Origin)
	return position{n, e.Seq}, ok && e.Seq < c.Chains[n].End
}

func (c *Counter) resolveAll(cited []ledger.Citation) (all []position, missing *ledger.Citation) {
	all = make([]position, len(cited))
	for i := range cited {
		p, ok := c.resolve(cited[i])
		if !ok {
			return nil, &cited[i]
		}
		all[i] = p
	}
	return all, nil
}

// linksOf returns an entry's hash and citations, if they are in memory.
func (c *Counter) linksOf(p position) (links, bool) {
	if ch := c.Chains[p.Chain]; !ch.Main {
		return ch.Side[p.Seq-ch.Start], true
	}
	if l, ok := c.recent[p]; ok {
		return l, true
	}
	l, ok := c.older[p]
	return l, ok
}

// Branch is a run of consecutive counted entries. The tips of all branches commit to the whole domain.
type Branch struct {
	Main  bool
	First ledger.Citation // set only for a side branch
	Tip   ledger.Citation
}

// Branches returns the branches that are not empty. Their citations have no heights.
func (c *Counter) Branches() (all []Branch) {
	for _, ch := range c.Chains {
		if ch.End == ch.Start {
			continue
		}
		b := Branch{Main: ch.Main, Tip: ch.tip()}
		if !ch.Main {
			b.First = ledger.Citation{Origin: ch.Origin, Seq: ch.Start, Hash: ch.Side[0].Hash}
		}
		all = append(all, b)
	}
	return all
}

// Trim removes the entries outside a causally closed set. prev returns the hash of an entry's
// predecessor. Vouching cannot be undone, so Trim reports false if an entry to remove vouches for others.
// Unless Trim succeeds, the count must be discarded.
func (c *Counter) Trim(inside func(ledger.Citation) bool, prev func(ledger.Citation) (ledger.Hash, error)) (bool, error) {
	for n, ch := range slices.Backward(c.Chains) {
		for ch.End > ch.Start && !inside(ch.tip()) {
			if _, vouches := c.voucher(position{n, ch.End - 1}); vouches {
				return false, nil
			}
			hash, err := prev(ch.tip())
			if err != nil {
				return false, err
			}
			c.removeTip(n, hash)
		}
	}
	return true, nil
}

func (c *Counter) removeTip(n int, prev ledger.Hash) {
	ch := c.Chains[n]
	if !ch.Main {
		delete(c.side, ch.Tip)
		ch.Side = ch.Side[:len(ch.Side)-1]
	}

	ch.End--
	ch.Tip = prev
	ch.Sound = min(ch.Sound, ch.End)
	ch.Events.removeLast(ch.End - ch.Start)
	c.entries--
	c.touch(n)
}
