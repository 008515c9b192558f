package health

import (
	"slices"

	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// Doubt is a reason why two nodes with the same digest may show different records. It is empty if there
// is none.
//
// Output that tells a person that nodes have the same records must use [Peer.HasSameRecords],
// [Status.PeersWithSameRecords] or [Status.Doubt], and never compare digests.
type Doubt = string

// The values of Doubt.
const (
	// A digest covers only the current network, so it does not show that an earlier ledger is missing.
	DoubtEarlierMissing     Doubt = "earlier-missing"
	DoubtPeerEarlierMissing Doubt = "peer-earlier-missing"
	// After a sole party's fork, each node goes on showing the disputed records that it already had.
	DoubtFork Doubt = "fork"
)

// OwnDoubt returns the doubt that applies to a node's comparisons with every peer. ledgers are those of
// its current and earlier networks.
func OwnDoubt(earlierMissing bool, ledgers []*store.Store) Doubt {
	switch {
	case earlierMissing:
		return DoubtEarlierMissing
	case slices.ContainsFunc(ledgers, hasSolePartyForked):
		return DoubtFork
	}
	return ""
}

func hasSolePartyForked(s *store.Store) bool {
	return slices.ContainsFunc(s.Evidence(), func(ev *proof.Evidence) bool { return s.Genesis().OnlyWriter(ev.Origin()) })
}

// SetDoubt sets the peer's doubt, given this node's own and whether the peer reports a missing earlier
// ledger.
func (p *Peer) SetDoubt(own Doubt, lacksEarlier bool) {
	switch {
	case !p.Agrees:
		p.Doubt = ""
	case own == "" && lacksEarlier:
		p.Doubt = DoubtPeerEarlierMissing
	default:
		p.Doubt = own
	}
}

// HasSameRecords reports whether the peer is known to show the same records as this node.
func (p Peer) HasSameRecords() bool { return p.Agrees && p.Doubt == "" }

// SetDoubts sets the node's own doubt, and counts the peers that have one.
func (s *Status) SetDoubts(own Doubt, peers []Peer) {
	s.Doubt = own
	s.Doubted = 0
	for _, p := range peers {
		if p.Doubt != "" {
			s.Doubted++
		}
	}
}

// NoteEarlierMissing sets the doubt of the parties' answers to a node that lacks an earlier ledger.
func NoteEarlierMissing(parties []PartySync) {
	for i := range parties {
		parties[i].Doubt = DoubtEarlierMissing
	}
}

// PeersWithSameRecords returns the number of connected peers that are known to show the same records as
// this node.
func (s *Status) PeersWithSameRecords() int {
	if s.Doubt != "" {
		return 0
	}
	return max(s.Agreeing-s.Doubted, 0) // the two are counted at slightly different moments
}

// DescribeDoubt returns a doubt as the state of a peer.
func DescribeDoubt(d Doubt) string {
	switch d {
	case DoubtEarlierMissing:
		return "may have older records that are missing here"
	case DoubtPeerEarlierMissing:
		return "lacks older records"
	}
	return "may show other disputed records"
}
