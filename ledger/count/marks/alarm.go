package marks

import (
	"cmp"
	"slices"

	"pyvnode/ledger"
)

// Alarm reports that two conflicting branches of one log are both backed.
type Alarm struct {
	Origin ledger.Origin
	A, B   uint64          // the newest backed entries of the two branches; A ≤ B
	Both   []ledger.Origin // the cosigners that vouch for both, in the order of the genesis document
}

// Alarms returns an alarm for every pair of backed branches of a log (rule C8). The same domain always
// gives the same order.
func (c *Counter) Alarms() (all []Alarm) {
	if len(c.side) == 0 {
		return nil
	}

	for o, chains := range c.logs {
		if len(chains) == 1 {
			continue
		}
		tips := c.backedTips(chains)
		for i, b := range tips {
			for _, a := range tips[:i] {
				all = append(all, Alarm{o, min(a.Seq, b.Seq), max(a.Seq, b.Seq), c.vouchersOfBoth(a, b)})
			}
		}
	}

	slices.SortFunc(all, func(x, y Alarm) int {
		return cmp.Or(
			x.Origin.Compare(y.Origin),
			cmp.Compare(x.B, y.B),
			cmp.Compare(x.A, y.A),
			slices.CompareFunc(x.Both, y.Both, ledger.Origin.Compare),
		)
	})
	return all
}

// backedTips returns the newest entry of each backed branch among a log's chains.
func (c *Counter) backedTips(chains []int) []position {
	var backed []position
	for _, n := range chains {
		if to := c.backedTo(&c.Whole, n); to > c.Chains[n].Start {
			backed = append(backed, position{n, to - 1})
		}
	}
	return slices.DeleteFunc(slices.Clone(backed), func(a position) bool {
		return slices.ContainsFunc(backed, func(b position) bool { return a != b && c.precedes(a, b) })
	})
}

// precedes reports whether a is b or one of its predecessors.
func (c *Counter) precedes(a, b position) bool {
	for more := true; more; b, more = c.Chains[b.Chain].parent() {
		if a.Chain == b.Chain {
			return a.Seq <= b.Seq
		}
	}
	return false
}

func (c *Counter) vouchersOfBoth(a, b position) (both []ledger.Origin) {
	for i, cosigner := range c.rules.Cosigners {
		if c.vouchedIn(&c.Whole, a.Chain, i) > a.Seq && c.vouchedIn(&c.Whole, b.Chain, i) > b.Seq {
			both = append(both, cosigner)
		}
	}
	return both
}
