package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
	"pyvnode/p2p"
)

// KindInfo says what is held of a kind.
type KindInfo struct {
	Kind    string         `json:"kind"`
	Records uint64         `json:"count"`
	Newest  problem.Moment `json:"newest,omitzero"` // when the entry was made that arrived last
}

// Peer is a neighbour of a running node, or a configured peer.
type Peer struct {
	p2p.PeerInfo
	Party    string           `json:"party,omitempty"`
	Cosigner bool             `json:"cosigner,omitempty"`
	Silent   *livecount.Since `json:"silent,omitempty"` // of a cosigner: see [Vouched]
}

// Status is a snapshot of a node that runs.
type Status struct {
	p2p.Overview
	Name     string          `json:"name"` // of the network
	Parties  ledger.Parties  `json:"parties,omitempty"`
	Network  ledger.Hash     `json:"network"`
	Version  string          `json:"version"`
	Process  int             `json:"process"`
	Data     string          `json:"data"`
	API      string          `json:"api"`
	Web      string          `json:"web,omitempty"`        // address of the operator's console
	Public   string          `json:"web_public,omitempty"` // of the pages for everybody
	CastPage string          `json:"web_cast,omitempty"`   // of the page on which cards vote
	Metrics  string          `json:"metrics,omitempty"`
	Legacy   string          `json:"legacy,omitempty"` // where original clients connect
	Started  time.Time       `json:"started"`
	Stopped  string          `json:"stopped,omitempty"` // why the ledger takes no writes any more, not even those of others
	Space    *store.Space    `json:"space,omitempty"`   // on the ledger's disk; left out if it cannot be measured
	Recovery *store.Recovery `json:"recovery"`
	Records  uint64          `json:"records"`           // undisputed entries that are not witness entries
	Vouched  *Vouched        `json:"vouched,omitempty"` // left out if nobody cosigns
	// Awaited are the ballots whose end is announced and that are not closed, with those from whom
	// something is awaited.
	Awaited []livetally.Awaited `json:"awaited,omitempty"`
	// NotTaken is left out if nothing of original servers was refused.
	NotTaken *NotTaken  `json:"not_taken,omitempty"`
	Named    []Party    `json:"named"`             // this node, and those whom the genesis document names
	Kinds    []KindInfo `json:"kinds"`             // what is held: the most numerous kinds
	KindsAll int        `json:"kinds_all"`         // how many kinds there are
	Audit    *AuditRun  `json:"audit,omitempty"`   // under way, or the last since the start
	Backups  *Backups   `json:"backups,omitempty"` // left out if the node never was backed up and does not do it by itself
	// Warnings are what an operator should know and do, the grave first; see [records.Reader.Warnings].
	Warnings []Warning `json:"warnings"`
}

// With returns the status with the commands in the hints of its warnings.
func (s Status) With(c problem.Commands) Status {
	s.Warnings = slices.Clone(s.Warnings)
	for i := range s.Warnings {
		w := &s.Warnings[i]
		w.Hint, w.ToDo = c.Hint(w.Hint, w.ToDo), nil
	}
	return s
}

// WebLogin lets a user into the console, once.
type WebLogin struct {
	User string    `json:"user"`
	Code string    `json:"code"`
	Link string    `json:"link"` // to a page that has the code already
	Ends time.Time `json:"ends"`
}

// Page returns the address of the page on which the code is entered.
func (l *WebLogin) Page() string {
	page, _, _ := strings.Cut(l.Link, "#")
	return page
}

// AwaitedText says what is awaited for a ballot, from whom and for how long.
func AwaitedText(a *livetally.Awaited, parties ledger.Parties, now time.Time) string {
	var parts []string
	if len(a.Shuts) > 0 {
		parts = append(parts, fmt.Sprintf("the shut of %s %s", problem.Plural(uint64(len(a.Shuts)), "desk", "desks"), parties.List(a.Shuts)))
	}
	if len(a.Views) > 0 {
		parts = append(parts, fmt.Sprintf("the view of %s %s", problem.Plural(uint64(len(a.Views)), "cosigner", "cosigners"), parties.List(a.Views)))
	}
	parts = append(parts, fmt.Sprintf("the close of its registrar %s", parties.Of(a.Close)))
	text := fmt.Sprintf("for %v: %s", now.Sub(a.Since).Round(time.Second), strings.Join(parts, "; "))
	if a.Viewed < a.Quorum {
		text += fmt.Sprintf(" (%d of the %d views that a close needs are there)", a.Viewed, a.Quorum)
	}
	return text
}

// Sentence says how a node is, in words that can be repeated on the telephone.
func (s *Status) Sentence() (Mood, string) {
	agrees := "It is not connected to others."
	switch {
	case s.Peers == 1 && s.Agreeing == 1:
		agrees = "It holds the same as its neighbour."
	case s.Peers == 2 && s.Agreeing == 2:
		agrees = "It holds the same as both neighbours."
	case s.Peers > 0 && s.Agreeing == s.Peers:
		agrees = fmt.Sprintf("It holds the same as all %d neighbours.", s.Peers)
	case s.Peers > 0:
		agrees = fmt.Sprintf("%d of %s the same now.", s.Agreeing, problem.Plural(s.Peers, "neighbour holds", "neighbours hold"))
	}
	writes := "healthy"
	if s.Signing == p2p.SigningReady {
		writes = "healthy and writing"
	}
	switch n := len(s.Warnings); {
	case n > 0 && s.Warnings[0].Grave:
		return Bad, "This node needs you. " + agrees
	case n == 1:
		return Warn, "This node works. One thing needs attention. " + agrees
	case n > 1:
		return Warn, fmt.Sprintf("This node works. %d things need attention. %s", n, agrees)
	}
	return Good, "This node is " + writes + ". " + agrees
}
