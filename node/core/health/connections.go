package health

import (
	"fmt"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// Connection says how a party is connected to this node.
type Connection string

// The values of a [Connection].
const (
	Direct       Connection = "direct"
	Relayed      Connection = "relayed"
	NotConnected Connection = "none"
)

// setConnection records how the party is connected, and through whom.
func (p *Party) setConnection(parties ledger.Parties) {
	switch {
	case p.Own:
	case p.Peer == nil:
		p.Connection = NotConnected
	case p.Peer.Via == "":
		p.Connection = Direct
	default:
		p.Connection, p.Via = Relayed, machineName(p.Peer.Via, parties)
	}
}

// Route describes the party's connection in words. It is empty if there is none.
func (p Party) Route() string {
	switch p.Connection {
	case Direct:
		return "connected directly"
	case Relayed:
		return "connected through " + p.Via
	}
	return ""
}

// machineName names a party, or a relay that is not one.
func machineName(id peer.ID, parties ledger.Parties) string {
	o, err := ledger.ParseOrigin(id.String())
	switch {
	case err != nil:
		return id.String()
	case parties[o] != "":
		return parties.Of(o)
	}
	return "relay " + o.Short()
}

const secondMachineHint = "make a second machine reachable: forward port 4711 (TCP and UDP) to a party's node that does not " +
	"listen on 127.0.0.1 only, or run a relay on a public server"

// checkRoutes warns of relays that do not work, and of machines that the network cannot do without.
func (w *warnings) checkRoutes(s *Status) {
	for _, r := range s.Relays {
		if !r.Ready && r.LastError != "" {
			w.warn("relay-down", "check that the relay runs, that its port is open, and that its code is right",
				"%s does not work for this node: %s", machineName(r.ID, w.parties), r.LastError)
		}
	}
	for _, id := range s.SinglePoints {
		name := machineName(id, w.parties)
		if id == s.ID {
			name = "this node"
		}
		var relayed []ledger.Origin
		for _, p := range s.Named {
			if p.Peer != nil && p.Peer.Via == id {
				relayed = append(relayed, p.Origin)
			}
		}
		who := "the parties reach each other"
		if len(relayed) > 0 {
			who = w.parties.List(relayed) + problem.PluralWord(len(relayed), " is", " are") + " reachable"
		}
		w.warn("single-point", secondMachineHint, "%s only through %s: if it stops, nothing is confirmed", who, name).try(problem.RunRelay)
	}
}

// checkObserverSlots warns a party if it has more observers than can be kept up to date by the party itself and
// by the observers that serve others.
func (w *warnings) checkObserverSlots(s *Status, g *ledger.Genesis) {
	isParty := slices.ContainsFunc(g.Named(), func(o ledger.Origin) bool { return o.PeerID() == s.ID })
	if !isParty || s.Waiting <= s.Servers*netstatus.FollowersPerServer {
		return
	}

	hint := fmt.Sprintf("ask one observer in %d to serve the others, by opening a port and setting "+
		`"listen" to /ip4/0.0.0.0/tcp/4711. The manual says how`, netstatus.FollowersPerServer)
	if g.Private {
		hint = "only parties serve a private network: make another party reachable, or have some observers sync on a timer instead of running"
	}
	w.warn("full", hint, "this node is full: %s no place here, and may get new records up to a minute and a half late",
		problem.Plural(s.Waiting, "observer has", "observers have")).try(problem.ReadManual, "observers")
}

// isolated reports whether the network has other parties and none of them is connected.
func isolated(s *Status) bool {
	return len(s.Named) > 1 && !slices.ContainsFunc(s.Named, func(p Party) bool { return p.Peer != nil })
}

const (
	onLoopback = "this node listens only on loopback (127.0.0.1), so other machines cannot reach it"
	listenHint = "if others connect to this machine, check that it is on a network, and restart the node with " +
		`"listen" set to /ip4/0.0.0.0/tcp/4711. Put that setting in the configuration file to keep it`
)

// checkListening warns if a party has no peers and listens only on loopback, which may have cut it off
// from the others. It reports whether it added a warning. A node with a peer list can work while
// listening only on loopback, because it dials the others.
func (w *warnings) checkListening(s *Status) bool {
	if s.Peers > 0 || len(s.Full) > 0 || !isolated(s) || !listensOnLoopback(s) || s.NoPeers || len(s.OtherNetwork) > 0 {
		return false
	}
	warning := w.warn("alone", listenHint+". Otherwise the others may be off: see why dialling fails",
		"alone: no other node is connected, and "+onLoopback)
	warning.try(problem.ShowPeers)
	warning.Grave = s.Absent == 0
	return true
}

// listensOnLoopback reports whether only this machine can reach the node, even through a relay.
func listensOnLoopback(s *Status) bool { return len(s.Listen) > 0 && s.Invite().Nearby }
