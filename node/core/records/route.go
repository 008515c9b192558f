package records

import (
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

// setArrival fills in how an entry of r's ledger reached this node.
func (f *Found) setArrival(r *Reader, e *store.Stored) {
	own, _ := r.Own()
	f.HopsKnown = e.HopsKnown(own)

	switch {
	case e.Route == store.ByLink:
		f.Arrival = arrivedLink
	case e.Route == store.ByGossip:
		f.Arrival = arrivedGossip
	case e.Route == store.BySync:
		f.Arrival = arrivedSync
	case f.Disputed, e.Header.Origin != own && e.Hops > 0: // perhaps on a side branch; stored by an older release
		f.Arrival = arrivedUnknown
		f.HopsKnown = false
	case e.Header.Origin != own:
		f.Arrival = arrivedImport
	case e.Hops > 0:
		f.Arrival = arrivedServer
	default:
		f.Arrival = arrivedLocal
	}

	if f.HopsKnown {
		f.Hops = e.Hops
	}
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
