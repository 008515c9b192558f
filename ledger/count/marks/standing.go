package marks

import (
	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

func (c *Counter) backedTo(v *coverage, chain int) uint64 {
	return min(v.Backed.at(chain), c.Chains[chain].Sound)
}

func (c *Counter) confirmedTo(chain int) uint64 {
	ch := c.Chains[chain]
	return min(c.quorumOf(ch.Best, 0), ch.Sound)
}

// Standing returns the confirmation status of a counted entry (rule C6). See [Counter.Has].
func (c *Counter) Standing(e ledger.Citation) count.Standing {
	p, ok := c.resolve(e)
	if !ok || p.Seq >= c.Chains[p.Chain].Sound {
		return count.Standing{}
	}

	s := count.Standing{
		Sound:     true,
		Backed:    c.backedTo(&c.Whole, p.Chain) > p.Seq,
		Confirmed: c.confirmedTo(p.Chain) > p.Seq,
	}
	for i := range c.rules.Cosigners {
		if c.vouchedIn(&c.Whole, p.Chain, i) > p.Seq {
			s.Backers++
		}
	}
	return s
}

// Reach returns the backed and confirmed prefixes of the first entries of a log's main branch.
func (c *Counter) Reach(o ledger.Origin, entries uint64) count.Reach {
	n, ok := c.mainOf(o)
	if !ok {
		return count.Reach{}
	}
	return count.Reach{
		Entries:   entries,
		Backed:    min(entries, c.backedTo(&c.Whole, n)),
		Confirmed: min(entries, c.confirmedTo(n)),
	}
}

// Events converts r from counts of entries to counts of events, which exclude witness entries.
func (c *Counter) Events(o ledger.Origin, r count.Reach) count.Reach {
	n, ok := c.mainOf(o)
	if !ok {
		return count.Reach{}
	}
	events := &c.Chains[n].Events
	return count.Reach{
		Entries:   events.rank(r.Entries),
		Backed:    events.rank(r.Backed),
		Confirmed: events.rank(r.Confirmed),
	}
}

// NewestEvent returns the newest event among the first entries of a log's main branch.
func (c *Counter) NewestEvent(o ledger.Origin, entries uint64) (seq uint64, ok bool) {
	n, ok := c.mainOf(o)
	if !ok {
		return 0, false
	}
	return c.Chains[n].newestEvent(0, entries)
}

// Vouched returns how many entries of a log's main branch a cosigner vouches for.
func (c *Counter) Vouched(cosigner, o ledger.Origin) uint64 {
	i, cosigns := c.number[cosigner]
	n, ok := c.mainOf(o)
	if !cosigns || !ok {
		return 0
	}
	return c.vouchedIn(&c.Whole, n, i)
}

// Unvouched returns the oldest event among the first entries of a log's main branch that a cosigner
// does not vouch for; ok is false if there is none.
func (c *Counter) Unvouched(cosigner, o ledger.Origin, entries uint64) (seq uint64, ok bool) {
	n, ok := c.mainOf(o)
	if !ok {
		return 0, false
	}

	events := &c.Chains[n].Events
	vouched := events.rank(c.Vouched(cosigner, o))
	if events.rank(entries) <= vouched {
		return 0, false
	}
	return events.nth(vouched), true
}
