package p2p

import (
	"maps"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
)

// FrontierReport is the frontier that a party had in an "I have / you have" comparison. It is the
// party's own word. Callers must not change it.
type FrontierReport struct {
	At       time.Time
	Frontier ledger.Frontier
}

// reports keeps each party's last [FrontierReport], also after the party has disconnected.
type reports struct {
	mu   sync.Mutex
	last map[peer.ID]FrontierReport
}

// FrontierReports returns the last report of each party that has compared ledgers with this node since it
// started.
func (n *Network) FrontierReports() map[peer.ID]FrontierReport {
	n.reports.mu.Lock()
	defer n.reports.mu.Unlock()
	return maps.Clone(n.reports.last)
}

// noteReport stores a party's report, unless a later one has overtaken it on another stream. It ignores
// the reports of other peers, whose number has no useful bound.
func (n *Network) noteReport(from peer.ID, r FrontierReport) {
	if !n.parties.tracks(from) {
		return
	}

	n.reports.mu.Lock()
	defer n.reports.mu.Unlock()
	if n.reports.last == nil {
		n.reports.last = map[peer.ID]FrontierReport{}
	}
	if !r.At.Before(n.reports.last[from].At) {
		n.reports.last[from] = r
	}
}
