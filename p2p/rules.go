package p2p

import (
	"maps"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger"
)

// KnownRules maps each party to the counting rules that its node supported when it was last seen,
// as the protocol IDs that advertise them. It is kept across restarts, so that an
// offline party does not block a new ballot or book.
type KnownRules map[string][]protocol.ID

// Supports reports whether the party's node supports the named rules, and whether that is known.
func (k KnownRules) Supports(party ledger.Origin, name protocol.ID) (supports, known bool) {
	supported, known := k[party.String()]
	return slices.Contains(supported, name), known
}

// Supports reports whether a party's node supports the named rules, such as [BallotsProtocolID], and
// whether that is known. For an offline party it returns what was last seen.
func (n *Network) Supports(party ledger.Origin, name protocol.ID) (supports, known bool) {
	if party == n.own {
		return true, true
	}
	n.parties.learnRules(party)
	n.parties.mu.Lock()
	defer n.parties.mu.Unlock()
	return n.parties.rules.Supports(party, name)
}

// learnRules records the rules that the given parties are now seen to support.
func (p *parties) learnRules(origins ...ledger.Origin) {
	for _, o := range origins {
		supported, known := p.observeRules(o.PeerID())
		p.mu.Lock()
		if had, ok := p.rules[o.String()]; known && (!ok || !slices.Equal(had, supported)) {
			p.rules[o.String()] = supported
			p.change++
			kick(p.wake)
		}
		p.mu.Unlock()
	}
}

// observeRules returns the rules that a peer advertises to this node or, failing that, to a neighbour.
func (p *parties) observeRules(id peer.ID) (supported []protocol.ID, known bool) {
	direct := p.n.neighbour(id) != nil && p.n.compatibilityOf(id) != noNode // noNode: not identified yet
	for _, name := range rulesProtocols {
		var counts, reported bool
		if direct {
			counts = p.n.speaks(id, name)
		} else {
			counts, reported = p.saysCounts(id, name)
		}
		if counts {
			supported = append(supported, name)
		}
		known = known || direct || reported
	}
	return supported, known
}

// knownRules returns a copy of the recorded rules.
func (p *parties) knownRules() KnownRules {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.rules)
}
