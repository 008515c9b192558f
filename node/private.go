package node

import (
	"context"
	"fmt"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/settings"
)

// readingPeers implements [p2p.Options.Readers]. It admits nobody if the access records are
// unreadable.
func (r *Running) readingPeers() map[peer.ID]bool {
	s, err := r.node.readers.State(context.Background())
	if err != nil {
		return nil // accessWarnings reports it
	}
	return s.Peers
}

// mayFetchEarlier reports whether a peer may have the ledger of an earlier network, or a cut. A
// former party gets the ledgers that named it, unless its key was frozen.
func (r *Running) mayFetchEarlier(id peer.ID, wanted ledger.Hash) bool {
	switch {
	case !r.node.Genesis().Private:
		return true
	case r.isSuspended(id):
		return false
	case r.readingPeers()[id]:
		return true
	}
	key, err := ledger.ParseOrigin(id.String())
	if err != nil {
		return false
	}

	named := false
	for _, l := range records.Ledgers(context.Background(), r.node.Reader) {
		if l.Store().EvidenceOf(key) != nil {
			return false
		}
		named = named || l.Genesis().Network() == wanted && l.Genesis().Names(key)
	}
	return named
}

// applyPrivateDefaults turns off those parts of the original protocol that no setting asks for.
func (o *RunOptions) applyPrivateDefaults() {
	unset := func(name string) bool {
		return slices.ContainsFunc(o.Settings, func(v settings.Value) bool { return v.Name == name && v.Source == settings.FromDefault })
	}
	if o.Legacy == nil || unset(settings.LegacyListen) {
		o.Legacy = nil
		return
	}
	server := *o.Legacy
	server.ReplicationOff = server.ReplicationOff || unset(settings.LegacyReplication)
	server.UiniOff = server.UiniOff || unset(settings.LegacyUini)
	o.Legacy = &server
}

// accessWarnings warns of readers who are locked out although nobody removed them.
func (r *Running) accessWarnings() (all []health.Warning) {
	s, err := r.node.readers.State(context.Background())
	if err != nil {
		return []health.Warning{{Reason: "access-unreadable", Message: "every reader is refused: " + err.Error(), Hint: "audit the ledger"}}
	}
	for _, o := range s.Observers() {
		if o.Lapsed && s.IsParty(*r.node.own) {
			all = append(all, health.Warning{
				Reason:  "observer-lapsed",
				Message: fmt.Sprintf("the observer %q is refused, because the key that admitted it was replaced, removed or frozen", o.Name),
				Hint:    "admit it again if you know it, or remove it", ToDo: problem.Do(problem.ListObservers),
			})
		}
	}
	return append(all, health.SuspendedWarnings(r.o.Data)...)
}
