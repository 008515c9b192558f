package records

import (
	"context"
	"fmt"

	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// The values of [Found.Arrival].
const (
	arrivedLocal   = "local"
	arrivedServer  = "original-server"
	arrivedLink    = "link"
	arrivedGossip  = "gossip"
	arrivedSync    = "sync"
	arrivedImport  = "import"
	arrivedUnknown = "unknown"
)

// Route describes how an entry first reached this node.
type Route struct {
	Arrival   string // see [Found.Arrival]
	Hops      uint32 // 0 unless HopsKnown
	HopsKnown bool
}

// routeOf returns the route of an entry of r's own ledger.
func (r *Reader) routeOf(e *store.Stored) Route {
	own, _ := r.Own()
	route := Route{HopsKnown: e.HopsKnown(own)}

	switch {
	case e.Route == store.ByLink:
		route.Arrival = arrivedLink
	case e.Route == store.ByGossip:
		route.Arrival = arrivedGossip
	case e.Route == store.BySync:
		route.Arrival = arrivedSync
	case r.s.Disputed(e.Ref()), e.Header.Origin != own && e.Hops > 0:
		// A disputed entry may be on a side branch. Another node's entry with hops, but without a route,
		// was stored by an older release.
		return Route{Arrival: arrivedUnknown}
	case e.Header.Origin != own:
		route.Arrival = arrivedImport
	case e.Hops > 0:
		route.Arrival = arrivedServer
	default:
		route.Arrival = arrivedLocal
	}

	if route.HopsKnown {
		route.Hops = e.Hops
	}
	return route
}

// Routes returns the routes of entries of r's own ledger. The store keeps no route for an entry on a
// side branch of a forked log.
func (r *Reader) Routes(ctx context.Context, places []Place) ([]Route, error) {
	routes := make([]Route, len(places))
	var refs []store.Ref
	var indexes []int
	for i, p := range places {
		routes[i].Arrival = arrivedUnknown
		if log, ok := r.s.LogInfo(p.Origin); ok && p.Seq <= log.Seq {
			refs = append(refs, store.Ref{Origin: p.Origin, Seq: p.Seq})
			indexes = append(indexes, i)
		}
	}
	if len(refs) == 0 {
		return routes, nil
	}

	stored, err := r.s.GetAll(ctx, refs)
	if err != nil {
		return nil, fmt.Errorf("read the routes of entries: %w", err)
	}
	for i, e := range stored {
		if at := indexes[i]; e.Hash == places[at].Hash {
			routes[at] = r.routeOf(e)
		}
	}
	return routes, nil
}

// addRoutes looks up the route of each entry in the ledger of its network.
func (r *Reader) addRoutes(ctx context.Context, entries []Listed) error {
	for _, l := range r.Ledgers(ctx) {
		indexes, places := l.placesIn(entries)
		routes, err := l.Routes(ctx, places)
		if err != nil {
			return err
		}
		for i, route := range routes {
			entries[indexes[i]].setRoute(route)
		}
	}
	return nil
}

func (l *Listed) setRoute(route Route) {
	l.Arrival = route.Arrival
	l.Hops = route.Hops
	l.HopsKnown = route.HopsKnown
}

func (f *Found) setRoute(route Route) {
	f.Arrival = route.Arrival
	f.Hops = route.Hops
	f.HopsKnown = route.HopsKnown
}

// ArrivalText says in words how the record reached this node.
func (f Found) ArrivalText() string {
	hops := problem.Plural(uint64(f.Hops), "hop", "hops")
	if !f.HopsKnown {
		hops = "an unknown number of hops"
	}

	switch f.Arrival {
	case arrivedLocal:
		return "written by this node"
	case arrivedServer:
		return "replicated over the original protocol, after " + hops
	case arrivedLink:
		return "over a replication link, after " + hops
	case arrivedGossip, arrivedSync:
		if f.Hops == 1 {
			return "by " + f.Arrival + ", directly from the node that wrote it"
		}
		return "by " + f.Arrival + ", after " + hops
	case arrivedImport:
		return "imported from a copy of the ledger"
	}
	return "not recorded"
}
