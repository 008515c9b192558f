package feed

import (
	"cmp"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/legacy/replicate"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

// ReplicatorLine is a line of the replicator's log: an event between this node and one peer, or all
// peers.
type ReplicatorLine struct {
	Time    time.Time    `json:"time"`
	With    string       `json:"with,omitempty"` // a node's ID, or the address of an original server; empty for all neighbours together
	What    replicatedAs `json:"what"`
	Count   uint64       `json:"count,omitempty"` // of records
	Details string       `json:"details,omitempty"`
}

// replicatedAs is the type of a replication event.
type replicatedAs string

// The types of replication events.
const (
	replicatorConnected replicatedAs = "connected"
	replicatorLeft      replicatedAs = "disconnected"
	replicatorFailed    replicatedAs = "failed"
	replicatorReceived  replicatedAs = "received"
	replicatorSent      replicatedAs = "sent"
	replicatorRefused   replicatedAs = "refused"
)

// Warns reports whether the line needs attention.
func (l ReplicatorLine) Warns() bool {
	return l.What == replicatorLeft || l.What == replicatorFailed || l.What == replicatorRefused
}

// ReplicatorLog returns the events between two replication states, newest first:
//
//   - A peer has connected, has disconnected, or has a new error.
//   - Records were received, from all neighbours together.
//   - A replication link has sent records, or has a new error.
//   - An original server has connected or failed, or records were sent, received or refused.
//
// For example, if a link's count of sent records rises from 7 to 9, one line says that 2 were sent.
// If before is nil, the log lists the current connections and when they began, and no counts.
func ReplicatorLog(before, after *Replication, now time.Time) []ReplicatorLine {
	first := before == nil
	if first {
		before = withoutConnections(after)
	}

	lines := peerEvents(before.Peers, after.Peers, first)
	if n := recordsReceived(after) - recordsReceived(before); n > 0 {
		lines = append(lines, ReplicatorLine{What: replicatorReceived, Count: n})
	}
	lines = append(lines, linkEvents(before.Links, after.Links)...)
	lines = append(lines, hostEvents(before.Hosts, after.Hosts)...)

	for i := range lines {
		if lines[i].Time.IsZero() {
			lines[i].Time = now
		}
	}
	slices.SortStableFunc(lines, func(a, b ReplicatorLine) int {
		return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.With, b.With))
	})
	return lines
}

// withoutConnections returns a state that has the counts of r, but no connection to a peer or server.
func withoutConnections(r *Replication) *Replication {
	counts := &Replication{Received: r.Received, Links: r.Links}
	for _, h := range r.Hosts {
		counts.Hosts = append(counts.Hosts, replicate.HostInfo{Host: h.Host, Counts: h.Counts, Refused: h.Refused})
	}
	return counts
}

func recordsReceived(r *Replication) uint64 {
	return r.Received.Gossip.New + r.Received.Links.New + r.Received.Sync.New
}

// peerEvents returns the changes of connections to peers. With backdate, the line of a new connection
// has the time at which the connection began. Other lines have no time yet.
func peerEvents(before, after []health.Peer, backdate bool) (lines []ReplicatorLine) {
	earlier := byID(before, func(p health.Peer) peer.ID { return p.ID })
	for _, p := range after {
		old := earlier[p.ID]
		delete(earlier, p.ID)

		connected := !p.Since.IsZero()
		switch {
		case connected && !p.Since.Equal(old.Since):
			line := ReplicatorLine{With: p.ID.String(), What: replicatorConnected, Details: p.Addr}
			if backdate {
				line.Time = p.Since
			}
			lines = append(lines, line)
		case !connected && !old.Since.IsZero():
			lines = append(lines, ReplicatorLine{With: p.ID.String(), What: replicatorLeft})
		}
		if p.LastError != "" && p.LastError != old.LastError {
			lines = append(lines, ReplicatorLine{With: p.ID.String(), What: replicatorFailed, Details: p.LastError})
		}
	}

	// The remaining peers are no longer listed at all.
	for id, old := range earlier {
		if !old.Since.IsZero() {
			lines = append(lines, ReplicatorLine{With: id.String(), What: replicatorLeft})
		}
	}
	return lines
}

// linkEvents returns the records that replication links have sent, and their new errors.
func linkEvents(before, after []netstatus.LinkInfo) (lines []ReplicatorLine) {
	earlier := byID(before, func(l netstatus.LinkInfo) peer.ID { return l.ID })
	for _, l := range after {
		old := earlier[l.ID]
		if sent := l.Sent - old.Sent; sent > 0 {
			lines = append(lines, ReplicatorLine{With: l.ID.String(), What: replicatorSent, Count: sent})
		}
		if l.LastError != "" && l.LastError != old.LastError {
			lines = append(lines, ReplicatorLine{With: l.ID.String(), What: replicatorFailed, Details: l.LastError})
		}
	}
	return lines
}

// hostEvents returns the changes of original servers' states, and the records exchanged with them.
func hostEvents(before, after []replicate.HostInfo) (lines []ReplicatorLine) {
	earlier := byID(before, func(h replicate.HostInfo) string { return h.Host })
	for _, h := range after {
		old := earlier[h.Host]
		switch {
		case h.State == old.State:
		case h.State == replicate.HostGood:
			lines = append(lines, ReplicatorLine{With: h.Host, What: replicatorConnected})
		case h.Why != "":
			lines = append(lines, ReplicatorLine{With: h.Host, What: replicatorFailed, Details: h.Why})
		}

		addIncrease := func(what replicatedAs, from, to uint64) {
			if to > from {
				lines = append(lines, ReplicatorLine{With: h.Host, What: what, Count: to - from})
			}
		}
		addIncrease(replicatorSent, old.Sent, h.Sent)
		addIncrease(replicatorReceived, old.Taken, h.Taken)
		addIncrease(replicatorRefused, uint64(old.Refused), uint64(h.Refused))
	}
	return lines
}

func byID[K comparable, T any](all []T, id func(T) K) map[K]T {
	by := make(map[K]T, len(all))
	for _, one := range all {
		by[id(one)] = one
	}
	return by
}
