package ballotindex

import (
	"bytes"
	"cmp"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
)

// Forked reports whether a domain has several branches of a log. The graph may have more, because it
// keeps the entries that have left the domain.
func Forked(g *count.Graph, domain *count.Set, o ledger.Origin) bool {
	ends := chainEnds(g, o, domain.Has)
	return slices.ContainsFunc(ends, func(id count.ID) bool { return !g.Precedes(id, ends[0]) })
}

// Tip returns the entry up to which an office's meetings are replayed: the newest of its log in the
// domain. If the log has forked and the network has cosigners, it is the newest backed one.
func (x *Index) Tip(g *count.Graph, domain *count.Set, office ledger.Origin) (tip count.ID, found bool) {
	needsBacking := x.NeedsBacking(g, domain, office)
	ends := chainEnds(g, office, func(id count.ID) bool { return domain.Has(id) && (!needsBacking || x.backed(id)) })
	if len(ends) == 0 {
		return 0, false
	}
	return ends[0], true
}

// UsualEntry returns the entry as of which parties summarise a meeting or a single ballot (rule M12).
// newest must be its summary as of tip, the result of [Index.Tip]. Once it has ended, the usual entry
// is the last one that the summary reports, and until then it is tip.
func UsualEntry(g *count.Graph, tip count.ID, newest *election.Summarised) count.ID {
	at := tip
	for newest.Ended && g.Seq(at) > newest.Last {
		at, _ = g.Prev(at)
	}
	return at
}

// NeedsBacking reports whether the phase of a registrar's ballots must be derived from its backed
// entries alone. Usually all of its entries can be used, but the branches of a forked log can
// disagree.
func (x *Index) NeedsBacking(g *count.Graph, domain *count.Set, registrar ledger.Origin) bool {
	return x.rules.Quorum > 0 && Forked(g, domain, registrar)
}

// chainEnds returns the newest wanted entry on the branch of each chain of a log. They are sorted by
// descending sequence number, and then by hash.
func chainEnds(g *count.Graph, o ledger.Origin, wanted func(count.ID) bool) (ends []count.ID) {
	log, ok := g.LogOf(o)
	if !ok {
		return nil
	}

	for _, chain := range g.Chains(log) {
		id, ok := g.Tail(chain), true
		for ok && !wanted(id) {
			id, ok = g.Prev(id)
		}
		if ok {
			ends = append(ends, id)
		}
	}

	slices.SortFunc(ends, func(a, b count.ID) int {
		keyA, keyB := g.Key(a), g.Key(b)
		return cmp.Or(cmp.Compare(g.Seq(b), g.Seq(a)), bytes.Compare(keyA[:], keyB[:]))
	})
	return ends
}

// CheckListed returns item if the meeting and the result r agree on the record that opened it.
// Otherwise, or if item is nil, it returns an invalid item.
func CheckListed(item *election.Item, r *election.Result) *election.Item {
	if item == nil || r.Opened == nil || item.Opened != *r.Opened {
		return &election.Item{Definition: r.Definition, Fault: "no meeting of its registrar lists it"}
	}
	return item
}

// WhyVoid explains why an item has no outcome, given its fault and whether it was stopped. It returns
// "" if the item has an outcome.
func WhyVoid(fault string, stopped bool) string {
	switch {
	case fault != "":
		return "this item of a meeting is invalid, and has no outcome: " + fault
	case stopped:
		return "this item of a meeting was stopped, and has no outcome"
	}
	return ""
}
