package records

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger"
)

// PartyNames holds the permanent name of each party in one network. That is the name under which the party
// first appeared in the chain, or else its first peer ID. It survives a new name and a certified new key, and no
// other party ever gets it.
//
// A PartyNames is immutable. A nil one knows no names.
type PartyNames struct {
	network *ledger.Genesis
	byKey   map[ledger.Origin]string // also has the last keys of parties that have left
	taken   map[string]bool
}

// PartyNames returns the names in r's network, or nil if the ledger of an earlier network is missing.
func (r *Reader) PartyNames(ctx context.Context) *PartyNames {
	if r.past == nil {
		return r.founders
	}
	return r.loadPast(ctx).names
}

// foundersOf returns the names in the first network of a chain, or nil for any other network.
func foundersOf(g *ledger.Genesis) *PartyNames {
	if g.Predecessor != nil {
		return nil
	}
	none := &PartyNames{byKey: map[ledger.Origin]string{}, taken: map[string]bool{}}
	return none.After(g, nil)
}

// After returns the names in the next network. replaced maps each key that a certified change has replaced to
// its party's new key.
func (p *PartyNames) After(next *ledger.Genesis, replaced map[ledger.Origin]ledger.Origin) *PartyNames {
	if p == nil {
		return nil
	}
	after := &PartyNames{network: next, byKey: maps.Clone(p.byKey), taken: maps.Clone(p.taken)}
	for old, key := range replaced {
		delete(after.byKey, old)
		after.byKey[key] = p.byKey[old]
	}

	for _, key := range slices.SortedFunc(slices.Values(next.Named()), ledger.Origin.Compare) {
		if after.byKey[key] == "" {
			after.add(key, next.Parties.Of(key))
		}
	}
	return after
}

// add gives a newcomer the name that it wants, with the first free suffix if that is taken.
func (p *PartyNames) add(key ledger.Origin, wanted string) {
	name := wanted
	for n := 2; p.taken[name]; n++ {
		name = fmt.Sprintf("%s#%d", wanted, n)
	}
	p.byKey[key] = name
	p.taken[name] = true
}

// Of returns the name of the party with a key, or "" if the key is not that of a party in this network.
func (p *PartyNames) Of(key ledger.Origin) string {
	if p == nil || !p.network.Names(key) {
		return ""
	}
	return p.byKey[key]
}

// Has reports whether a party of this or an earlier network has a name.
func (p *PartyNames) Has(name string) bool { return p != nil && p.taken[name] }
