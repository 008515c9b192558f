package p2p

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
)

// Two nodes with the same key (twins, from a copied directory) never connect to each other, because
// each takes the other for itself. A third node connected to both, however, hears them alternately
// under one peer ID. Each comparison request therefore carries a random run ID, and the response
// reports whether the peer has seen two. The peer may be lying; see [headCheck.followTwinReports].

// runID is a random number chosen at each start. It is small because every comparison carries it,
// so one in 16,383 pairs of twins goes undetected.
type runID uint16

const maxRunID = 1<<14 - 1 // two bytes on the wire

func newRunID() runID { return 1 + rand.N[runID](maxRunID) }

// runTracker holds the last two run IDs of a neighbour. The old ID does not recur after a restart,
// so two alternating IDs indicate two nodes.
type runTracker struct {
	now, before runID
	turns       int // number of alternations
	at          time.Time
	conn        network.Conn // on which the newest request arrived
}

// twinTurns is the number of alternations that indicate a twin. One is not enough, since a message
// sent before a restart may arrive late.
const twinTurns = 2

// hear records the run ID of a request that arrived on conn. If a new run has appeared, it returns the
// connection of the previous one.
func (r *runTracker) hear(id runID, conn network.Conn, now time.Time) (previous network.Conn) {
	switch id {
	case 0:
		return nil
	case r.now:
		r.conn = conn
		return nil
	case r.before:
		r.turns++
		r.at = now
	default:
		r.turns = 0
		previous = r.conn
	}
	r.now, r.before = id, r.now
	r.conn = conn
	return previous
}

// twin reports whether two nodes have recently used this peer ID.
func (r *runTracker) twin(now time.Time) bool {
	return r.turns >= twinTurns && now.Sub(r.at) < twinTime
}

// hearRun records the run ID of the neighbour's request.
//
// Twins normally show as two run IDs that alternate. That takes up to two idle intervals to see,
// and a copy that has just started would sign before then. So when a new run ID appears, hearRun
// probes the connections of both runs. If both answer, it records a twin at once, in time for the
// response to the current request.
func (b *neighbour) hearRun(id runID, conn network.Conn) {
	b.mu.Lock()
	previous := b.runs.hear(id, conn, time.Now())
	b.mu.Unlock()

	if previous == nil || previous == conn {
		return
	}
	for _, c := range []network.Conn{previous, conn} { // either may be left over from before a restart
		if roundTrip(b.ctx, c, time.Now().Add(twinProbeTime)) != nil {
			return
		}
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	b.runs.turns = twinTurns
	b.runs.at = time.Now()
}

// twinReports holds the recent reports of another node with this node's key.
type twinReports struct {
	mu      sync.Mutex
	parties map[ledger.Origin]twinReport
	// The newest report, which may be a stranger's. It is only shown to the operator.
	newestFrom peer.ID
	newestAt   time.Time
	// Reports that began before this time do not count; see [twinReports.dismiss].
	dismissed time.Time
}

// twinReport is a party's uninterrupted series of reports.
type twinReport struct{ first, last time.Time }

func (r twinReport) expired() bool { return time.Since(r.last) >= twinTime }

// toldOfTwin records that a peer has seen another node with this node's key.
func (n *Network) toldOfTwin(from peer.ID) {
	if n.twins.seenBy() == "" {
		n.log.Error("a peer has seen another node with this node's key; stop one of them, or they may fork the log", "peer", from)
	}
	party, err := ledger.ParseOrigin(from.String())
	n.twins.add(from, party, err == nil && n.genesis.Names(party))
	n.headCheck.refresh()
}

func (t *twinReports) add(from peer.ID, origin ledger.Origin, isParty bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	t.newestFrom = from
	t.newestAt = now
	if !isParty {
		return
	}

	report := t.parties[origin]
	if report.expired() {
		report.first = now
	}
	report.last = now
	if t.parties == nil {
		t.parties = map[ledger.Origin]twinReport{}
	}
	t.parties[origin] = report
}

// twinReporters returns the sorted names of the parties whose reports count now. Those of a party with
// a frozen log do not, because its key may be in a thief's hands.
func (n *Network) twinReporters() (names []string) {
	t := &n.twins
	t.mu.Lock()
	defer t.mu.Unlock()
	for party, report := range t.parties {
		if !report.expired() && report.first.After(t.dismissed) && n.store.EvidenceOf(party) == nil {
			names = append(names, n.genesis.Parties.Of(party))
		}
	}
	slices.Sort(names)
	return names
}

// dismiss makes the node ignore the current reports for as long as they are repeated, as well as the
// reports of the same twin that other parties have yet to send. Otherwise they would undo the
// operator's confirmation at once.
func (t *twinReports) dismiss() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, report := range t.parties {
		if !report.expired() {
			t.dismissed = time.Now().Add(twinTime)
		}
	}
}

// seenBy returns the peer that recently reported a twin, or "" if there is none.
func (t *twinReports) seenBy() peer.ID {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.newestAt) >= twinTime {
		return ""
	}
	return t.newestFrom
}
