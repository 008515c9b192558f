package health

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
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
	Digest   ledger.Hash
	Parties  []PartySync // the other parties, sorted by name
}

// PartySync says whether a node has synced with a party.
type PartySync struct {
	Origin  ledger.Origin `json:"origin"`
	Name    string        `json:"name,omitempty"`
	Reached bool          `json:"reached"` // it is connected, and has reported its digest
	Same    bool          `json:"same"`    // that digest is this node's
}

// Unanimous reports whether every party and every connected peer has this node's digest.
func (s SyncState) Unanimous() bool {
	return s.Agreeing >= s.Peers && !slices.ContainsFunc(s.Parties, func(p PartySync) bool { return !p.Same })
}

// Warnings returns the reasons to doubt a sync that has completed.
func (s SyncState) Warnings() (all []Warning) {
	if s.Withheld {
		all = append(all, Warning{
			Reason:  "behind",
			Message: s.Obstacle + ", and that peer does not send them",
			Hint:    "sync again later; if this lasts, ask that peer's operator",
		})
	}
	if len(s.Parties) > 0 && !slices.ContainsFunc(s.Parties, func(p PartySync) bool { return p.Same }) {
		all = append(all, Warning{
			Reason:  "no-party",
			Message: "no party is known to have this ledger, so it may be out of date",
			Hint:    "sync again when a party's node is running",
		})
	}
	return all
}

func partySyncs(o p2p.Overview, peers []p2p.PeerInfo, rules *ledger.Rules) (all []PartySync) {
	for _, origin := range rules.Named() {
		id := origin.PeerID()
		if id == o.ID {
			continue
		}

		party := PartySync{Origin: origin, Name: rules.Parties[origin]}
		if i := slices.IndexFunc(peers, func(p p2p.PeerInfo) bool { return p.ID == id }); i >= 0 {
			party.Reached = peers[i].Digest != nil
			party.Same = party.Reached && *peers[i].Digest == o.Digest
		}
		all = append(all, party)
	}

	slices.SortFunc(all, func(a, b PartySync) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), a.Origin.Compare(b.Origin))
	})
	return all
}

// NotAdmitted is the [SyncState.Obstacle] of a node that a private network refuses.
const NotAdmitted = "the network is private, and its parties refuse this node"

// SyncStateOf derives the state of the current network's ledger.
func SyncStateOf(o p2p.Overview, peers []p2p.PeerInfo, rules *ledger.Rules) SyncState {
	s := SyncState{
		Entries:  o.Entries,
		Total:    o.Entries + o.Missing,
		Agreeing: o.Agreeing,
		Digest:   o.Digest,
		Parties:  partySyncs(o, peers, rules),
	}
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
		s.Obstacle = behindText(o.Missing, o.MissingFrom, rules.Parties) + " before disconnecting"
	case s.Total > s.Entries:
		s.Obstacle = behindText(s.Total-s.Entries, ahead, rules.Parties)
		s.Withheld = true
	case s.Agreeing > 0:
	case s.Peers > 0:
		s.Obstacle = "no connected peer has the same entries"
	case len(o.RefusedBy) > 0:
		s.Obstacle = NotAdmitted
	case len(o.OtherNetwork) > 0:
		s.Obstacle = fmt.Sprintf("%s to another network", problem.Plural(len(o.OtherNetwork), "peer belongs", "peers belong"))
	case o.NoPeers:
		s.Obstacle = "no peers are configured"
	default:
		s.Obstacle = "no peer can be reached"
	}
	return s
}
