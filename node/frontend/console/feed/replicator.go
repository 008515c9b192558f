package feed

import (
	"cmp"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/legacy/replicate"
	"pyvnode/node/core/health"
	"pyvnode/p2p"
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

// ReplicatorLog returns the events between two replication states, newest first. If before is nil,
// it lists the current connections and when they began.
func ReplicatorLog(before, after *Replication, now time.Time) (lines []ReplicatorLine) {
	tell := func(with string, what replicatedAs, count uint64, details string) {
		lines = append(lines, ReplicatorLine{Time: now, With: with, What: what, Count: count, Details: details})
	}
	first := before == nil
	if first {
		before = &Replication{Received: after.Received, Links: after.Links}
		for _, h := range after.Hosts {
			before.Hosts = append(before.Hosts, replicate.HostInfo{Host: h.Host, Counts: h.Counts, Refused: h.Refused})
		}
	}
	peers := byID(before.Peers, func(p health.Peer) peer.ID { return p.ID })
	for _, p := range after.Peers {
		old := peers[p.ID]
		delete(peers, p.ID)
		switch {
		case !p.Since.IsZero() && !p.Since.Equal(old.Since):
			tell(p.ID.String(), replicatorConnected, 0, p.Addr)
			if first {
				lines[len(lines)-1].Time = p.Since
			}
		case p.Since.IsZero() && !old.Since.IsZero():
			tell(p.ID.String(), replicatorLeft, 0, "")
		}
		if p.LastError != "" && p.LastError != old.LastError {
			tell(p.ID.String(), replicatorFailed, 0, p.LastError)
		}
	}
	for id, old := range peers {
		if !old.Since.IsZero() {
			tell(id.String(), replicatorLeft, 0, "")
		}
	}
	came := func(r *Replication) uint64 { return r.Received.Gossip.New + r.Received.Links.New + r.Received.Sync.New }
	if n := came(after) - came(before); n > 0 {
		tell("", replicatorReceived, n, "")
	}
	links := byID(before.Links, func(l p2p.LinkInfo) peer.ID { return l.ID })
	for _, l := range after.Links {
		if sent := l.Sent - links[l.ID].Sent; sent > 0 {
			tell(l.ID.String(), replicatorSent, sent, "")
		}
		if l.LastError != "" && l.LastError != links[l.ID].LastError {
			tell(l.ID.String(), replicatorFailed, 0, l.LastError)
		}
	}
	hosts := byID(before.Hosts, func(h replicate.HostInfo) string { return h.Host })
	for _, h := range after.Hosts {
		old := hosts[h.Host]
		if h.State != old.State {
			if h.State == replicate.HostGood {
				tell(h.Host, replicatorConnected, 0, "")
			} else if h.Why != "" {
				tell(h.Host, replicatorFailed, 0, h.Why)
			}
		}
		for _, of := range []struct {
			what       replicatedAs
			now, begun uint64
		}{{replicatorSent, h.Sent, old.Sent}, {replicatorReceived, h.Taken, old.Taken}, {replicatorRefused, uint64(h.Refused), uint64(old.Refused)}} {
			if of.now > of.begun {
				tell(h.Host, of.what, of.now-of.begun, "")
			}
		}
	}
	slices.SortStableFunc(lines, func(a, b ReplicatorLine) int {
		return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.With, b.With))
	})
	return lines
}

func byID[K comparable, T any](all []T, id func(T) K) map[K]T {
	by := make(map[K]T, len(all))
	for _, one := range all {
		by[id(one)] = one
	}
	return by
}
