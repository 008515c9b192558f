package health

import (
	"fmt"

	"pyvnode/ledger"
	"pyvnode/node/problem"
	"pyvnode/p2p"
)

// SyncState says how far a running node has caught up with its peers.
type SyncState struct {
	Entries  uint64 // held in the current network
	Total    uint64 // the most that a peer has reported, and at least Entries
	Peers    int    // connected peers of this network
	Agreeing int    // peers that have the same digest
	Unheard  int    // listed or connected peers that may yet turn out to have more
	Earlier  bool   // a ledger or handover of the chain is still missing
	// EarlierEntries counts the entries of missing ledgers that have arrived.
	EarlierEntries uint64
	// Withheld means that the missing entries were reported by a peer that is still connected.
	Withheld bool
	// Obstacle says why the ledger is not known to be complete. It is empty if it is.
	Obstacle string
}

// SyncStateOf derives the state of the current network's ledger.
func SyncStateOf(o p2p.Overview, peers []p2p.PeerInfo, parties ledger.Parties) SyncState {
	s := SyncState{Entries: o.Entries, Total: o.Entries + o.Missing, Agreeing: o.Agreeing}
	ahead := o.MissingFrom
	for _, p := range peers {
		if p.Digest != nil {
			s.Peers++
		} else if p.LastError == "" || !p.Network.IsZero() { // the other network may be a successor
			s.Unheard++
		}
		if p.Entries > s.Total {
			s.Total = p.Entries
			ahead = p.ID
		}
	}

	switch {
	case o.Stalled:
		s.Obstacle = behindText(o.Missing, o.MissingFrom, parties) + " before disconnecting"
	case s.Total > s.Entries:
		s.Obstacle = behindText(s.Total-s.Entries, ahead, parties)
		s.Withheld = true
	case s.Agreeing > 0:
	case s.Peers > 0:
		s.Obstacle = "no connected peer has the same entries"
	case len(o.OtherNetwork) > 0:
		s.Obstacle = fmt.Sprintf("%s to another network", problem.Plural(len(o.OtherNetwork), "peer belongs", "peers belong"))
	case o.NoPeers:
		s.Obstacle = "no peers are configured"
	default:
		s.Obstacle = "no peer can be reached"
	}
	return s
}
