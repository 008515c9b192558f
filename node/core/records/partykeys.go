package records

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
)

// CurrentKey returns the key that a party has in r's network, given its key in an earlier one. A party
// is the same party under a new key, so use it before comparing an owner or looking up a name.
//
// It returns key itself if network is r's own or unknown, and the last key of a party that has left.
func (r *Reader) CurrentKey(ctx context.Context, network ledger.Hash, key ledger.Origin) ledger.Origin {
	var changes []*handover.Terms
	for e := range r.History(ctx) {
		changes = append(changes, e.Terms)
		if e.Genesis().Network() == network {
			slices.Reverse(changes)
			return handover.KeyAfter(key, changes)
		}
	}
	return key
}

// FormerNames names the keys of r's earlier networks. Each gets its party's current name or, if the
// party has left or has no name now, the last one that went with the key. It is nil if there are none.
func (r *Reader) FormerNames(ctx context.Context) (names ledger.Parties) {
	for e := range r.History(ctx) {
		old := e.Genesis()
		for _, key := range old.Named() {
			name := r.Genesis().Parties[r.CurrentKey(ctx, old.Network(), key)]
			if name == "" {
				name = old.Parties[key]
			}
			if name == "" || names[key] != "" {
				continue
			}
			if names == nil {
				names = ledger.Parties{}
			}
			names[key] = name
		}
	}
	return names
}

// ReplacedKeys returns, for each earlier network that a certified change ended, the new key of each key
// that the change replaced.
func (r *Reader) ReplacedKeys(ctx context.Context) map[ledger.Hash]map[ledger.Origin]ledger.Origin {
	all := map[ledger.Hash]map[ledger.Origin]ledger.Origin{}
	for e := range r.History(ctx) {
		if e.Terms != nil {
			all[e.Genesis().Network()] = e.Terms.Keys
		}
	}
	return all
}
