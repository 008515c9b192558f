package marks

import (
	"slices"

	"pyvnode/ledger"
)

// Equal reports whether two counts have the same entries and agree on them. The order in which the
// entries were added does not matter.
func (c *Counter) Equal(other *Counter) bool {
	if c.entries != other.entries {
		return false
	}

	for o := range c.logs {
		if !slices.Equal(c.mainMarks(o), other.mainMarks(o)) {
			return false
		}
	}
	for hash, p := range c.side {
		e := ledger.Citation{Origin: c.Chains[p.Chain].Origin, Seq: p.Seq, Hash: hash}
		if !other.OnSide(e) || c.Standing(e) != other.Standing(e) {
			return false
		}
	}
	return true
}

// mainMarks flattens the count's state for a log's main branch into a list of numbers. The list does
// not depend on how chains are numbered, so it can be compared between counters.
func (c *Counter) mainMarks(o ledger.Origin) []uint64 {
	n, ok := c.mainOf(o)
	if !ok || c.Chains[n].End == 0 {
		return nil
	}

	ch := c.Chains[n]
	all := slices.Concat([]uint64{ch.End, ch.Sound}, ch.Best, ch.Events.Words)
	addCoverage := func(v *coverage) {
		all = append(all, v.Backed.at(n))
		for i := range c.rules.Cosigners {
			all = append(all, c.vouchedIn(v, n, i))
		}
	}

	addCoverage(&c.Whole)
	for _, cosigner := range c.rules.Cosigners {
		var p past
		if own, ok := c.mainOf(cosigner); ok {
			p = c.Chains[own].Past
		}
		all = append(all, p.Ends.at(n))
		addCoverage(&p.Cover)
	}
	return all
}

// Ahead reports whether c may confirm an entry that other does not, either now or after the same
// entries are added to both. c must have counted every entry that other has.
//
// Confirmation has two rounds: a quorum of cosigners cites the entry, and then a quorum sees those
// citations. For some entry that other has not confirmed, c must know of more cosigners who have
// completed the second round, or of different ones.
func (c *Counter) Ahead(other *Counter) bool {
	for _, ch := range c.Chains {
		for cosigner, end := range ch.Best {
			if end <= ch.Start {
				continue
			}
			e := ledger.Citation{Origin: ch.Origin, Seq: end - 1}
			if !ch.Main {
				e.Hash = ch.Side[e.Seq-ch.Start].Hash
			}

			p, ok := other.resolve(e)
			if !ok || other.Chains[p.Chain].Main != ch.Main {
				return true
			}
			if end > other.Chains[p.Chain].Best[cosigner] && end > other.confirmedTo(p.Chain) {
				return true
			}
		}
	}
	return false
}
