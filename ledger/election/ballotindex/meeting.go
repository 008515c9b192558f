package ballotindex

import (
	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
)

// Forked reports whether a log has several branches.
func Forked(g *count.Graph, o ledger.Origin) bool {
	log, ok := g.LogOf(o)
	return ok && len(g.Chains(log)) > 1
}

// Tip returns the entry up to which an office's meetings are replayed: the newest of its log in the
// domain. If the log has forked and the network has cosigners, it is the newest backed one.
func Tip(g *count.Graph, rules *ledger.Rules, domain *count.Set, office ledger.Origin, backed func(count.ID) bool) (tip count.ID, found bool) {
	log, ok := g.LogOf(office)
	if !ok {
		return 0, false
	}

	needsBacking := Forked(g, office) && rules.Quorum > 0
	for _, chain := range g.Chains(log) {
		id, ok := g.Tail(chain), true
		for ok && (!domain.Has(id) || needsBacking && !backed(id)) {
			id, ok = g.Prev(id)
		}
		if ok && (!found || g.Seq(id) > g.Seq(tip)) {
			tip, found = id, true
		}
	}
	return tip, found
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
