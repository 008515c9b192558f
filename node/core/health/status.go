package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/closings"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// KindInfo summarises the stored records of one kind.
type KindInfo struct {
	Kind    string         `json:"kind"`
	Records uint64         `json:"count"`
	Newest  problem.Moment `json:"newest,omitzero"` // creation time of the most recently received entry
}

// Peer is a connected or configured peer of a running node.
type Peer struct {
	netstatus.PeerInfo
	Party    string           `json:"party,omitempty"`
	Cosigner bool             `json:"cosigner,omitempty"`
	Silent   *livecount.Since `json:"silent,omitempty"` // set for an overdue cosigner; see [Vouched]
	Doubt    Doubt            `json:"doubt,omitempty"`  // set only if the digests agree
}

// Status is a snapshot of a running node's state.
type Status struct {
	netstatus.Overview
	Name    string         `json:"name"` // the network's name
	Parties ledger.Parties `json:"parties,omitempty"`
	Network ledger.Hash    `json:"network"`
	// Fingerprint is the network ID that people compare. Unlike Network, it survives approved changes of parties.
	Fingerprint ledger.Hash     `json:"fingerprint"`
	Version     string          `json:"version"`
	Process     int             `json:"process"`
	Data        string          `json:"data"`
	API         string          `json:"api"`
	Web         string          `json:"web,omitempty"`        // URL of the console
	Public      string          `json:"web_public,omitempty"` // URL of the public pages
	CastPage    string          `json:"web_cast,omitempty"`   // URL of the voting page
	Address     *Address        `json:"address,omitempty"`    // the public address; omitted if there is none
	Metrics     string          `json:"metrics,omitempty"`
	Legacy      string          `json:"legacy,omitempty"` // listen address for original clients
	Started     time.Time       `json:"started"`
	Stopped     string          `json:"stopped,omitempty"` // why the ledger rejects all writes, including entries from peers
	Space       *store.Space    `json:"space,omitempty"`   // free space on the ledger's disk; omitted if unknown
	Recovery    *store.Recovery `json:"recovery"`
	Records     uint64          `json:"records"`           // entries that lists show, without witness entries
	Vouched     *Vouched        `json:"vouched,omitempty"` // omitted if the network has no cosigners
	// Awaited lists the ballots that are closing, and the parties that each is waiting for.
	Awaited []closings.Awaited `json:"awaited,omitempty"`
	// NotTaken is omitted if no record from an original server was rejected.
	NotTaken *NotTaken  `json:"not_taken,omitempty"`
	Named    []Party    `json:"named"`             // this node and the parties in the genesis document
	Kinds    []KindInfo `json:"kinds"`             // the most numerous record kinds
	KindsAll int        `json:"kinds_all"`         // total number of kinds
	Audit    *AuditRun  `json:"audit,omitempty"`   // in progress, or the last since startup
	Backups  *Backups   `json:"backups,omitempty"` // omitted if the node has no backup and none is scheduled
	// DiskStalled is set while a write has been waiting too long for the disk.
	DiskStalled string `json:"disk_stalled,omitempty"`
	// Doubt says why an equal digest on any other node does not prove that it shows the same records.
	Doubt Doubt `json:"doubt,omitempty"`
	// Doubted counts the agreeing peers that may nevertheless show other records.
	Doubted int `json:"doubted,omitempty"`
	// Warnings lists the problems that need the operator, grave ones first; see [WarningsOf]. It is nil
	// only if the checks have not run.
	Warnings []Warning `json:"warnings"`
}

// With returns a copy of the status with command lines added to the hints of its warnings.
func (s Status) With(c problem.Commands) Status {
	s.Warnings = slices.Clone(s.Warnings)
	for i := range s.Warnings {
		w := &s.Warnings[i]
		w.Hint, w.ToDo = c.Hint(w.Hint, w.ToDo), nil
	}
	return s
}

// WebLogin is a one-time login code for the console.
type WebLogin struct {
	User string    `json:"user"`
	Code string    `json:"code"`
	Link string    `json:"link"` // URL with the code filled in
	Ends time.Time `json:"ends"`
}

// Page returns the URL of the page where the code is entered.
func (l *WebLogin) Page() string {
	page, _, _ := strings.Cut(l.Link, "#")
	return page
}

// AwaitedText describes the steps that a ballot is waiting for, from whom and for how long.
func AwaitedText(a *closings.Awaited, parties ledger.Parties, now time.Time) string {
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

// Sentence summarises the node's health in words that can be read out over the phone.
func (s *Status) Sentence() (Mood, string) {
	agrees := "It is not connected to any other."
	switch same := s.PeersWithSameRecords(); {
	case s.Peers > 0 && s.Doubt == DoubtEarlierMissing:
		agrees = "It is connected, but lacks older records."
	case s.Peers > 0 && s.Doubt != "":
		agrees = "It is connected, but other computers may show other disputed records."
	case s.Peers == 1 && same == 1:
		agrees = "It has the same records as the one it is connected to."
	case s.Peers == 2 && same == 2:
		agrees = "It has the same records as both that it is connected to."
	case s.Peers > 0 && same == s.Peers:
		agrees = fmt.Sprintf("It has the same records as all %d that it is connected to.", s.Peers)
	case s.Peers > 0:
		agrees = fmt.Sprintf("Connected computers with the same records: %d of %d.", same, s.Peers)
	}
	writes := "healthy"
	if s.Signing == netstatus.SigningReady {
		writes = "healthy and can add records"
	}
	switch n := len(s.Warnings); {
	case s.Warnings == nil:
		return None, "This computer has not been checked. " + agrees
	case n > 0 && s.Warnings[0].Grave:
		return Bad, "This computer needs you. " + agrees
	case s.Signing == netstatus.SigningInvited:
		return Warn, "This computer has answered an invitation, and waits to join."
	case n == 1:
		return Warn, "This computer works. One thing needs attention. " + agrees
	case n > 1:
		return Warn, fmt.Sprintf("This computer works. %d things need attention. %s", n, agrees)
	}
	return Good, "This computer is " + writes + ". " + agrees
}
