package store

import (
	"encoding/json"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// Route is the transport that delivered an entry from a peer.
type Route = raw.Route

// The values of a [Route].
const (
	NoRoute  = raw.NoRoute
	ByLink   = raw.ByLink
	ByGossip = raw.ByGossip
	BySync   = raw.BySync
)

// SetRoute records that a peer delivered the entries. Call it after [Prepared.SetHops].
func (p *Prepared) SetRoute(route Route, from ledger.Origin) {
	for _, e := range p.entries {
		raw.SetRoute(e.value, route, e.Header.Origin == from)
	}
}

// SetRoute is like [Prepared.SetRoute] for all batches. Call it before adding any.
func (p *Pipeline) SetRoute(route Route, from ledger.Origin) {
	p.route = route
	p.from = from
}

// HopsKnown reports whether e.Hops is a real count. Gossip and sync carry none, so the count is
// known only if the sender wrote the entry. own is this node's origin.
func (e *Stored) HopsKnown(own ledger.Origin) bool {
	return e.Route == ByLink || e.Direct || e.Route == NoRoute && e.Header.Origin == own
}

// routesMarker returns the value of /meta that must be written together with any route. It makes
// older releases refuse the ledger, instead of taking the routes for damage.
func (s *Store) routesMarker() []byte {
	text, _ := json.Marshal(meta{Format: raw.FormatRoutes, Network: s.genesis.Network()}) // cannot fail
	return text
}
