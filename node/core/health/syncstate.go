package health

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// SyncState says how far a running node has caught up with its peers.
type SyncState struct {
	// Entries counts this node's entries in the current network.
	Entries uint64
	// Total is the largest number of entries that a peer has reported, and at least Entries.
	Total    uint64
	Peers    int // connected peers of this network
	Agreeing int // peers that have the same ledger, apart from any OwnWithheld entries
	// Unheard counts the listed or connected peers that may yet turn out to have more entries.
	Unheard int
	Earlier bool // a ledger or handover of the chain is still missing
	// EarlierEntries counts the entries of missing ledgers that have arrived.
	EarlierEntries uint64
	// EarlierFailures counts the downloads of missing ledgers that began and failed.
	EarlierFailures int
	// Withheld means that the missing entries were reported by a peer that is still connected.
	Withheld bool
	// OwnWithheld counts the entries of its own log that a paused node keeps from its peers.
	OwnWithheld uint64
	// Comparing means that a peer is still being asked for evidence, or searched for contradictions.
	Comparing bool
	// Obstacle says why the ledger is not known to be complete. It is empty if it is.
	Obstacle string
	Digest   ledger.Hash
	Parties  []PartySync // the other parties, sorted by name
	Files    FileSync    // zero until the ledger is complete
}

// FileSync says how far a node has fetched the files and private records that were sent to it.
type FileSync struct {
	Waiting int   // the number that it has yet to fetch
	Bytes   int64 // on its disk, including unfinished transfers
	// Warnings reports the files that wait, or that need a person.
	Warnings []Warning
}

// PartySync says whether a node has synced with a party.
type PartySync struct {
	Origin ledger.Origin `json:"origin"`
	Name   string        `json:"name,omitempty"`
	// Reached means that the party has answered during this sync.
	Reached bool `json:"reached"`
	// Same means that the party's ledger has matched this node's during this sync.
	Same bool `json:"same"`
	// Behind names a party that is connected to this one, but whose public address does not relay for
	// this node. See [pyvnode/p2p.Network.TunnelGateway].
	Behind string `json:"behind,omitempty"`
	// Doubt says why a match does not show that the party has the same records.
	Doubt Doubt `json:"doubt,omitempty"`
	Comparison
}

// PartySyncs returns the state of the parties other than own, sorted by name, for a sync that began at
// the given time.
func PartySyncs(rules *ledger.Rules, own peer.ID, last Comparisons, began time.Time) []PartySync {
	all := []PartySync{}
	for _, origin := range rules.Named() {
		if origin.PeerID() != own {
			party := PartySync{Origin: origin, Name: rules.Parties[origin]}
			all = append(all, party.since(began, last[origin]))
		}
	}

	slices.SortFunc(all, func(a, b PartySync) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), a.Origin.Compare(b.Origin))
	})
	return all
}

func (p PartySync) since(began time.Time, last Comparison) PartySync {
	p.Comparison = last
	p.Reached = isSince(last.Answered, began)
	p.Same = isSince(last.Matched, began) && !last.Declined()
	return p
}

// Describe describes the answer that counts. A party that is busy writing differs again right after it has
// matched, which says nothing against the match.
func (p PartySync) Describe() string {
	hasMatched := p.Same || p.Result == ResultSame
	switch {
	case hasMatched && p.Doubt != "" && p.Evidence.IsZero():
		return "answered on " + dateAndTime(p.Answered) + ", and " + DescribeDoubt(p.Doubt)
	case p.Same:
		return Comparison{Answered: p.Matched, Result: ResultSame, Matched: p.Matched, Evidence: p.Evidence}.Describe()
	case p.isHidden():
		return "is connected to " + p.Behind + ", whose public address does not relay for this node; it " +
			p.Comparison.Describe()
	}
	return p.Comparison.Describe()
}

// isHidden reports whether the party has not answered because it is behind another party's tunnel.
func (p PartySync) isHidden() bool { return !p.Reached && p.Behind != "" }

// Sentence names the party, and describes its last answer.
func (p PartySync) Sentence() string { return p.label() + " " + p.Describe() }

func (p PartySync) label() string { return cmp.Or(p.Name, p.Origin.String()) }

// Since returns the state of a sync that began at the given time, in which only later answers count.
func (s SyncState) Since(began time.Time, peers []netstatus.PeerInfo, last Comparisons) SyncState {
	matched := map[peer.ID]bool{}
	s.Parties = slices.Clone(s.Parties)
	for i, p := range s.Parties {
		s.Parties[i] = p.since(began, last[p.Origin])
		if s.Parties[i].Same {
			matched[p.Origin.PeerID()] = true
		}
	}

	// A party that writes steadily is ahead again right after it has matched. It still counts as
	// matched, so that the sync can finish.
	caughtUp := len(matched) > 0 && !s.Earlier
	s.Agreeing = len(matched)
	for _, p := range peers {
		switch {
		case matched[p.ID]:
		case (p.Agrees || p.LacksOnlyWithheld) && isSince(p.LastHeard, began):
			s.Agreeing++
		case p.Entries > s.Entries:
			caughtUp = false
		}
	}

	switch {
	case caughtUp && (s.Withheld || s.Obstacle == noPeerAgrees):
		s.Obstacle = ""
		s.Withheld = false
	case s.Obstacle == "" && s.Agreeing == 0:
		s.Obstacle = noPeerReached
	}
	reached := slices.IndexFunc(s.Parties, func(p PartySync) bool { return p.Reached })
	if reached >= 0 && s.Obstacle == noPeerReached {
		s.Obstacle = s.Parties[reached].Sentence()
	}
	return s
}

// NoteTunnels sets [PartySync.Behind] for each party, using [pyvnode/p2p.Network.TunnelGateway].
func (s *SyncState) NoteTunnels(behindTunnel func(party peer.ID) peer.ID) {
	names := map[peer.ID]string{}
	for _, p := range s.Parties {
		names[p.Origin.PeerID()] = p.label()
	}
	for i, p := range s.Parties {
		s.Parties[i].Behind = names[behindTunnel(p.Origin.PeerID())]
	}
}

// Complete reports whether a peer has this node's ledger, and nothing is known to be missing.
func (s SyncState) Complete() bool { return s.Obstacle == "" && s.Agreeing > 0 }

// Declined reports whether parties answer, but no peer offers the current ledger.
func (s SyncState) Declined() bool {
	declined := func(p PartySync) bool { return p.Reached && p.Declined() }
	return s.Obstacle == NotAdmitted || (s.Peers == 0 && slices.ContainsFunc(s.Parties, declined))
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
	if w := s.WithholdingWarning(); w != nil {
		all = append(all, *w)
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

// WithholdingWarning returns the warning that the sync has left out entries of this node's log, or nil.
func (s SyncState) WithholdingWarning() *Warning {
	if s.OwnWithheld == 0 {
		return nil
	}
	return &Warning{
		Reason: "own-withheld",
		Message: "this node withholds " + problem.Plural(s.OwnWithheld, "entry", "entries") +
			" of its own log until all parties have answered, so the comparison with its peers leaves out that part",
		Hint: "keep the node running, and ask the parties that have not answered to start theirs",
	}
}

const (
	noPeerAgrees  = "no connected peer has the same entries"
	noPeerReached = "no peer can be reached"
)

// NotAdmitted is the [SyncState.Obstacle] of a node that a private network refuses.
const NotAdmitted = "the network is private, and its parties refuse this node"

// SyncStateOf derives the state of the current network's ledger. [SyncState.Since] adds the parties'
// answers.
func SyncStateOf(o netstatus.Overview, peers []netstatus.PeerInfo, rules *ledger.Rules) SyncState {
	s := SyncState{
		Entries:     o.Entries,
		Total:       o.Entries + o.Missing,
		Agreeing:    o.Agreeing,
		OwnWithheld: o.OwnWithheld,
		Digest:      o.Digest,
		Parties:     PartySyncs(rules, o.ID, nil, time.Time{}),
	}
	ahead := o.MissingFrom
	for _, p := range peers {
		if p.Digest != nil {
			s.Peers++
		} else if p.LastError == "" || !p.Network.IsZero() { // the other network may be a successor
			s.Unheard++
		}
		if p.LacksOnlyWithheld {
			s.Agreeing++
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
		s.Obstacle = noPeerAgrees
	case len(o.RefusedBy) > 0:
		s.Obstacle = NotAdmitted
	case len(o.OtherNetwork) > 0:
		s.Obstacle = fmt.Sprintf("%s to another network", problem.Plural(len(o.OtherNetwork), "peer belongs", "peers belong"))
	case o.NoPeers:
		s.Obstacle = "no peers are configured"
	default:
		s.Obstacle = noPeerReached
	}
	return s
}
