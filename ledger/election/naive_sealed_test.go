package election_test

import (
	"slices"
)

// What the rules add for sealed ballots, as the naive counter has it. A sealed vote is what it says,
// beside the card that it was made for and whether its proofs hold.

// sealed reports whether the ballot is.
func (n *naive) sealed() bool { return n.def["sealed"] != nil }

func (n *naive) trustees() []string {
	if !n.sealed() {
		return nil
	}
	return texts(n.def["sealed"].(map[string]any)["trustees"])
}

// isAnothers: a card that a voter has is registered for nobody else.
func (n *naive) isAnothers(card string, old *registered) bool {
	for _, r := range n.newest {
		theirs := r.card == card && !r.removed
		for own := old; own != nil; own = own.replaces {
			theirs = theirs && own != r
		}
		if theirs {
			return true
		}
	}
	return false
}

// agreed returns what records of all trustees name, if each stands in its trustee's log in a past, and
// all name the same.
func (n *naive) agreed(past set, records []string, action, names string) []string {
	var all [][]string
	for i, origin := range n.trustees() {
		for _, e := range n.w.in(past) {
			if i < len(records) && contentOf(e) == records[i] && e.Origin == origin && n.w.sound(e) && e.Payload["Action"] == action &&
				e.Payload["ballot"] == n.ballot && e.Payload["trustee"] == int64(i+1) {
				all = append(all, append([]string{}, texts(e.Payload[names])...))
				break
			}
		}
	}
	if len(records) != len(n.trustees()) || len(all) != len(records) || slices.ContainsFunc(all, func(s []string) bool { return !slices.Equal(s, all[0]) }) {
		return nil
	}
	return all[0]
}

// key returns the records of the key that an opening names, if all trustees made it before.
func (n *naive) key(open *item) (records []string) {
	past, named := n.w.past(open.Hash), texts(open.Payload["ready"])
	for _, round := range [][2]string{{"key-ready", "deals"}, {"key-deal", "offers"}, {"key-offer", ""}} {
		records = append(records, named...)
		if named = n.agreed(past, named, round[0], round[1]); named == nil {
			return nil
		}
	}
	return records
}

func (n *naive) namesKey(open *item) bool {
	return open.Payload["election"] == "right" && n.key(open) != nil
}

func (n *naive) partOfKey(e *item) bool { return slices.Contains(n.key(n.open), contentOf(e)) }

// choices are those of a statement, sealed or not.
func (s *statement) choices() any {
	if sealed, is := s.payload["sealed"].(map[string]any); is {
		return sealed["choices"]
	}
	return s.payload["choices"]
}

// proven: the proofs of a sealed cast hold, and were made by the card.
func (n *naive) proven(s *statement, r *registered) bool {
	sealed, is := s.payload["sealed"].(map[string]any)
	return !is || (sealed["proofs"] == "hold" && sealed["card"] == r.card)
}

// votes returns the votes that count, with their weights. Their sum is what trustees open.
func (n *naive) votes() []any {
	var all []string
	by := map[string]any{}
	for _, r := range n.newest {
		if r.removed || r.replacedBy != nil {
			continue
		}
		if d := r.decides(); d.state == "cast" {
			vote := map[string]any{"sealed": d.cast["sealed"], "n": d.cast["n"], "weight": r.weight, "reg": d.id}
			all = append(all, canonical(vote))
			by[canonical(vote)] = vote
		}
	}
	slices.Sort(all)
	votes := []any{}
	for _, v := range all {
		votes = append(votes, by[v])
	}
	return votes
}

// isOpen: as many trustees as it takes gave a valid share of the sum.
func (n *naive) isOpen() bool {
	if !n.sealed() || n.closed == nil {
		return false
	}
	given := map[any]bool{}
	for _, e := range n.w.in(n.outer) {
		if e.Payload["Action"] == "count-share" && e.Payload["ballot"] == n.ballot && n.w.sound(e) && e.Payload["proofs"] == "hold" &&
			canonical(e.Payload["votes"]) == canonical(n.votes()) {
			given[e.Payload["trustee"]] = true
		}
	}
	threshold, _ := number(n.def["sealed"].(map[string]any)["threshold"])
	return int64(len(given)) >= threshold
}

// ofAll adds up all voters. If votes have weights, an open sum shows those alone.
func (n *naive) ofAll(q map[string]any) totals {
	n.unsealed = n.isOpen()
	t := n.sum(q, func(*registered) bool { return true })
	if n.unsealed && n.flag("weights") {
		t.Sealed[0] = t.Valid[0] + t.Blank[0]
		t.Valid[0], t.Blank[0] = 0, 0
		for id, p := range t.Options {
			t.Options[id] = pair{0, p[1]}
		}
	}
	n.unsealed = false
	return t
}
