package records

import (
	"slices"

	"pyvnode/ledger"
)

// Counts reports whether a party's node supports the newest counting rules for ballots or books,
// and whether that is known. A node does not count a ballot or book whose rules it does not
// support. A nil Counts knows nothing about other nodes.
type Counts func(party ledger.Origin) (counts, known bool)

// Behind returns the parties whose nodes lack the newest rules, and those for which this is
// unknown. This node, own, always supports them.
func (c Counts) Behind(own ledger.Origin, parties ...ledger.Origin) (older, unknown []ledger.Origin) {
	parties = slices.SortedFunc(slices.Values(parties), ledger.Origin.Compare)
	for _, party := range slices.Compact(parties) {
		counts, known := false, false
		if c != nil {
			counts, known = c(party)
		}
		switch {
		case party == own || counts:
		case known:
			older = append(older, party)
		default:
			unknown = append(unknown, party)
		}
	}
	return older, unknown
}
