package marks

import (
	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

// Follow makes the counter track the duties of own, if own is a cosigner.
func (c *Counter) Follow(own ledger.Origin) {
	if i, ok := c.number[own]; ok {
		c.own = i
	}
	for n := range c.Chains {
		c.touch(n)
	}
}

func (c *Counter) touch(chain int) {
	if c.own >= 0 {
		c.touched[chain] = true
	}
}

// Touched returns the logs for which the followed cosigner's duties may have changed since the last
// call. A forked log can appear more than once.
func (c *Counter) Touched() (logs []ledger.Origin) {
	for n := range c.touched {
		logs = append(logs, c.Chains[n].Origin)
	}
	c.touched = map[int]bool{}
	return logs
}

// Cited returns how many entries of a log's main branch the followed cosigner has cited.
func (c *Counter) Cited(o ledger.Origin) uint64 {
	if c.own < 0 {
		return 0
	}
	return c.Vouched(c.rules.Cosigners[c.own], o)
}

// ownCoverage returns the coverage of the past of the followed cosigner's newest entry.
func (c *Counter) ownCoverage() *coverage {
	if n, ok := c.mainOf(c.rules.Cosigners[c.own]); ok {
		return &c.Chains[n].Past.Cover
	}
	return new(coverage)
}

// SeenBacked returns the length of a prefix of log o's main branch, which is at most entries. For
// each entry of that prefix, one cosigner has seen that a quorum cites it. [Counter.Follow] selects
// that cosigner. A cosigner has seen everything in the causal past of its newest entry.
func (c *Counter) SeenBacked(o ledger.Origin, entries uint64) uint64 {
	n, ok := c.mainOf(o)
	if c.own < 0 || !ok {
		return 0
	}
	return min(entries, c.backedTo(c.ownCoverage(), n))
}

// Duty returns the followed cosigner's outstanding duties for a log with the given number of undisputed
// entries.
func (c *Counter) Duty(o ledger.Origin, undisputed uint64) (d count.Duty) {
	if c.own < 0 {
		return d
	}
	if own := c.rules.Cosigners[c.own]; o != own {
		_, d.Uncited = c.Unvouched(own, o, undisputed)
	}

	known := c.ownCoverage()
	for _, n := range c.logs[o] {
		seq, ok := c.Chains[n].newestEvent(known.Backed.at(n), c.backedTo(&c.Whole, n))
		if !ok {
			continue
		}

		d.Unbacked = true
		for i, cosigner := range c.rules.Cosigners {
			if i != c.own && c.vouchedIn(&c.Whole, n, i) > seq && c.vouchedIn(known, n, i) <= seq {
				d.Lacking = append(d.Lacking, cosigner)
			}
		}
	}
	return d
}
