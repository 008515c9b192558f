package ballotindex

import (
	"cmp"
	"slices"

	"pyvnode/ledger/count"
)

// A registrar that forks its log can write rival records, and nodes receive them in different orders.
// The index therefore keeps its records sorted by position, and chooses between rivals only when it is
// asked, by what is backed then (rule V23).

// insert adds a record to a list that is sorted by origin, sequence number and hash.
func insert(sorted []Record, r Record) []Record {
	i, _ := slices.BinarySearchFunc(sorted, r, func(a, b Record) int {
		return cmp.Or(a.At.Origin.Compare(b.At.Origin), cmp.Compare(a.At.Seq, b.At.Seq), a.At.Hash.Compare(b.At.Hash))
	})
	return slices.Insert(sorted, i, r)
}

// preferring returns the preferred records followed by the others, each in their given order. The
// caller must not modify the result.
func preferring(records []Record, preferred func(count.ID) bool) []Record {
	if len(records) < 2 {
		return records
	}

	var first, rest []Record
	for _, r := range records {
		if preferred(r.ID) {
			first = append(first, r)
		} else {
			rest = append(rest, r)
		}
	}
	return append(first, rest...)
}

// oneBranch returns those of a log's sorted records that lie on a single branch. At a fork it follows
// the preferred record, or else the first.
func oneBranch(g *count.Graph, records []Record, preferred func(count.ID) bool) (branch []Record) {
	for _, r := range preferring(records, preferred) {
		if len(branch) == 0 || g.Precedes(branch[len(branch)-1].ID, r.ID) {
			branch = append(branch, r)
		}
	}
	return branch
}
