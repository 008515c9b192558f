package health

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// Party is the state of this node or of an origin named in the genesis document.
type Party struct {
	Origin   ledger.Origin    `json:"origin"`
	Name     string           `json:"name,omitempty"`
	Party    string           `json:"party,omitempty"` // its permanent name, which its records carry
	Own      bool             `json:"own,omitempty"`
	Cosigner bool             `json:"cosigner,omitempty"`
	Entries  uint64           `json:"wrote"`              // undisputed entries of its log that are stored here
	Disputed *uint64          `json:"disputed,omitempty"` // first disputed entry, if its log is frozen
	Silent   *livecount.Since `json:"silent,omitempty"`   // set for an overdue cosigner; see [Vouched]
	// Away is when the party went offline: connected neither to this node nor to any that it sees.
	Away *time.Time `json:"away,omitempty"`
	// Unvouched is the number of this node's entries that a cosigner has not vouched for yet.
	Unvouched  uint64     `json:"unvouched,omitempty"`
	Peer       *Peer      `json:"-"`                    // nil if it is not connected
	Connection Connection `json:"connection,omitempty"` // empty for this node
	Via        string     `json:"via,omitempty"`        // name of the party or relay through which it is connected
	Mood       Mood       `json:"mood"`
	State      string     `json:"state"`           // in words
	Heard      *time.Time `json:"heard,omitempty"` // when it last reported its state
	// Result is that of the comparison at the time Heard, and Matched is when the party last had this
	// node's ledger. Both outlast a restart.
	Result  string     `json:"result,omitempty"`
	Matched *time.Time `json:"matched,omitempty"`
	// VouchesForAll means that the node has counted its whole ledger, and this cosigner vouches for every
	// record in it. Unvouched cannot show that, because it is also 0 if nothing is known.
	VouchesForAll bool `json:"vouches_for_all,omitempty"`
	// Doubt says why the party may show other records, although it has this node's digest.
	Doubt Doubt `json:"doubt,omitempty"`
}

// Mood is the severity of a state.
type Mood string

// The values of Mood.
const (
	Good Mood = "good"
	Warn Mood = "warn" // needs attention
	Bad  Mood = "bad"  // needs action
	None Mood = "none" // neutral
)

// PartiesOf returns the state of this node, followed by the other named origins sorted by name.
// vouched is nil if the network has no cosigners.
func PartiesOf(s *store.Store, l *livecount.Ledger, own ledger.Origin, overview *netstatus.Overview, vouched *Vouched, peers []Peer) []Party {
	rules := l.Rules()
	all := []Party{{Origin: own}}
	for _, o := range rules.Named() {
		if o != own {
			all = append(all, Party{Origin: o})
		}
	}
	f := s.Frontier()
	ownRow, _ := f.Row(own)
	for i := range all {
		p := &all[i]
		p.Name, p.Own, p.Cosigner = rules.Parties[p.Origin], p.Origin == own, slices.Contains(rules.Cosigners, p.Origin)
		row, _ := f.Row(p.Origin)
		p.Entries = row.Size()
		if row.Frozen != nil {
			p.Disputed = &row.Frozen.Seq
		}
		if at := slices.IndexFunc(peers, func(n Peer) bool { return n.ID == p.Origin.PeerID() }); at >= 0 {
			if !peers[at].Since.IsZero() {
				p.Peer = &peers[at]
				p.Doubt = p.Peer.Doubt
			}
		}
		if vouched != nil {
			if at := slices.IndexFunc(vouched.Silent, func(s livecount.Silent) bool { return s.Origin == p.Origin }); at >= 0 {
				p.Silent = &vouched.Silent[at].Since
			}
		}
		if at := slices.IndexFunc(overview.Away, func(a netstatus.OfflineParty) bool { return a.ID == p.Origin.PeerID() }); at >= 0 {
			p.Away = &overview.Away[at].Since
		}
		if p.Peer != nil && !p.Peer.LastHeard.IsZero() {
			p.Heard = &p.Peer.LastHeard
		}
		if ref, ok := l.Unvouched(p.Origin, own); ok && p.Cosigner && !p.Own {
			p.Unvouched = ownRow.Size() - ref.Seq
		}
		// A party's first entry in a successor network shows that it has joined. Until then, it may never
		// have seen the records of the earlier networks.
		joined := s.Genesis().Predecessor == nil || p.Entries > 0
		p.VouchesForAll = p.Cosigner && p.Disputed == nil && joined && vouchesForAll(l, p.Origin, f)
		p.setConnection(rules.Parties)
		p.Mood, p.State = p.describe(overview)
	}
	slices.SortFunc(all[1:], func(a, b Party) int {
		if a.Name != b.Name {
			return cmpNames(a.Name, b.Name)
		}
		return a.Origin.Compare(b.Origin)
	})
	return all
}

// vouchesForAll reports whether a count has reached the frontier f, and shows that a cosigner vouches for
// all undisputed records.
func vouchesForAll(l *livecount.Ledger, cosigner ledger.Origin, f ledger.Frontier) bool {
	counted := l.Held()
	if counted == nil {
		return false
	}
	for _, row := range f {
		if _, unvouched := l.Unvouched(cosigner, row.Origin); unvouched || counted.Undisputed(row.Origin) < row.Size() {
			return false
		}
	}
	return true
}

// cmpNames orders names alphabetically, with empty ones last.
func cmpNames(a, b string) int {
	switch {
	case a == "":
		return 1
	case b == "":
		return -1
	}
	return cmp.Compare(a, b)
}

// describe returns the party's severity and its state in words.
func (p *Party) describe(s *netstatus.Overview) (Mood, string) {
	switch {
	case p.Disputed != nil:
		return Bad, fmt.Sprintf("signed two histories; disputed from entry %d on", *p.Disputed)
	case p.Own && s.Signing == netstatus.SigningReady:
		return Good, "writing"
	case p.Own && s.Signing == netstatus.SigningNever:
		return None, "reading and checking; it may not write here"
	case p.Own && s.Signing == netstatus.SigningInvited:
		return None, "waiting to join"
	case p.Own:
		return Bad, "not writing"
	case p.Silent != nil && p.Peer != nil:
		return Bad, "connected, but confirms nothing"
	case p.Silent != nil, p.Away != nil:
		return Bad, "offline"
	case slices.Contains(s.Full, p.Origin.PeerID()):
		return None, "running, but full; this node compares with it from time to time"
	case p.Peer == nil:
		return None, "not connected to this node"
	case p.Peer.HasSameRecords():
		return Good, "the same as here"
	case p.Doubt != "":
		return Warn, DescribeDoubt(p.Doubt)
	case p.Peer.Digest == nil:
		return None, "connected, has not said yet what it holds"
	case p.Peer.Entries < s.Entries:
		return Warn, problem.Plural(s.Entries-p.Peer.Entries, "entry", "entries") + " behind"
	case p.Peer.Entries > s.Entries:
		return Warn, problem.Plural(p.Peer.Entries-s.Entries, "entry", "entries") + " ahead"
	}
	return Warn, "as many entries, but not the same"
}

// answerLife is how long a party that has declined a comparison counts as running. It is asked again
// well within that time.
const answerLife = 30 * time.Second

// Declines reports whether the party's node is running, but does not compare the current ledger.
func (p Party) Declines() bool {
	return Comparison{Result: p.Result}.Declined() && time.Since(*p.Heard) < answerLife
}

// AddComparisons adds the dates and results of the last comparisons to the parties of a status.
func (s *Status) AddComparisons(all Comparisons) {
	for i := range s.Named {
		p := &s.Named[i]
		c := all[p.Origin]
		if p.Own || c.Answered.IsZero() {
			continue
		}

		p.Heard = &c.Answered
		p.Result = c.Result
		if !c.Matched.IsZero() {
			p.Matched = &c.Matched
		}

		switch {
		case p.Declines() && p.Disputed == nil:
			p.Mood = Bad
			p.State = c.Describe()
			p.Away = nil
			s.Away = slices.DeleteFunc(slices.Clone(s.Away), func(a netstatus.OfflineParty) bool { return a.ID == p.Origin.PeerID() })
		case c.Result == ResultSame && (s.Doubt != "" || p.Doubt != ""):
			p.State += "; answered on " + dateAndTime(c.Answered)
		case p.Mood == Good:
			p.State += " on " + dateAndTime(c.Answered)
		default:
			p.State += "; " + c.Describe()
		}
		if p.Away != nil && c.Answered.Before(s.Started) {
			p.Away = &c.Answered
		}
	}
}
