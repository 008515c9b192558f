package p2p

import (
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"

	"pyvnode/ledger/delay"
)

// reviewer is the state of the loop that keeps an observer's [sources].
type reviewer struct {
	*sources
	asked    time.Time     // when referrals were last requested
	askPause time.Duration // until referrals may be requested again
	marked   time.Time
	// mark is the number of entries that an up-to-date observer should have had at the time
	// r.marked. It is the highest count that a party reported, capped at this node's own. An
	// observer that still has fewer after [lagTime] is lagging.
	mark uint64
}

// run reviews the sources until the network closes.
func (s *sources) run() {
	r := &reviewer{sources: s, asked: time.Now(), askPause: referralMin}
	for delay.Sleep(s.n.ctx, reviewInterval) {
		r.review()
	}
}

func (r *reviewer) review() {
	candidates := r.candidates()
	r.replaceLagging(candidates)

	var current []peer.ID
	for _, b := range candidates {
		poll := r.n.parties.pollInterval(b.id)
		if r.n.parties.tracks(b.id) && r.n.parties.hasReported(b.id) {
			r.notePoll(b.id, poll)
		}
		if poll == 0 && r.works(b) && len(current) < wantedSources {
			current = append(current, b.id)
		}
	}
	r.setCurrent(current)

	needed := r.neededParties(current)
	if len(current) < wantedSources {
		r.findSource()
	} else {
		r.askPause = referralMin
	}
	if r.surveying() {
		return
	}

	r.spareAllBut(needed)
	for _, b := range candidates {
		if !slices.Contains(current, b.id) && !slices.Contains(needed, b.id) && r.mayClose(b) {
			r.n.spawn(func() { _ = r.n.host.Network().ClosePeer(b.id) })
		}
	}
}

// candidates returns the neighbours that could be sources, best first: the parties, and then the other
// nodes that this one has dialled, oldest first.
func (r *reviewer) candidates() (all []*neighbour) {
	for _, id := range r.order {
		if b := r.n.neighbour(id); b != nil {
			all = append(all, b)
		}
	}

	others := slices.DeleteFunc(r.n.allNeighbours(), func(b *neighbour) bool {
		return r.n.parties.tracks(b.id) || !r.dialled(b.id)
	})
	slices.SortFunc(others, func(a, b *neighbour) int { return a.since.Compare(b.since) })
	return append(all, others...)
}

// dialled reports whether this node has opened a connection to a peer.
func (r *reviewer) dialled(id peer.ID) bool {
	return slices.ContainsFunc(r.n.host.Network().ConnsToPeer(id), func(c network.Conn) bool {
		return c.Stat().Direction == network.DirOutbound
	})
}

// works reports whether a neighbour shares its ledger with this node.
func (r *reviewer) works(b *neighbour) bool {
	digest, _ := b.lastHave()
	return digest != nil && !b.refusesUs() && !r.withholds(b.id)
}

// replaceLagging replaces the observers that still have fewer entries than a party had [lagTime]
// ago. Their lag would otherwise go unnoticed, because the other sources deliver the entries. A
// party could overstate its entry count, so the count is capped at this node's own.
func (r *reviewer) replaceLagging(candidates []*neighbour) {
	if time.Since(r.marked) < lagTime {
		return
	}

	var ofParties uint64
	for _, b := range candidates {
		_, entries := b.lastHave()
		if r.n.parties.tracks(b.id) {
			ofParties = max(ofParties, entries)
		} else if entries < r.mark && b.since.Before(r.marked) && r.works(b) {
			r.replace(b.id)
		}
	}
	r.mark = min(ofParties, r.n.view().Entries)
	r.marked = time.Now()
}

// neededParties returns the parties that this observer should dial or stay connected to. It starts
// with the parties that it already syncs from. If it has too few sources, it adds every party that
// may still have room for an observer.
//
// It then adds each remaining party, unless a party that is already chosen has a connection to it.
// So there is always a party to compare digests with, and this node also gets the entries of a
// party that is cut off from the others.
func (r *reviewer) neededParties(current []peer.ID) (needed []peer.ID) {
	for _, id := range r.order {
		_, full := r.lastFull(id)
		if slices.Contains(current, id) || (len(current) < wantedSources && !full) {
			needed = append(needed, id)
		}
	}

	covered := func(id peer.ID) bool {
		return slices.ContainsFunc(needed, func(by peer.ID) bool {
			return by == id || (r.n.parties.reportsConnection(by, id) && !r.withholds(by))
		})
	}
	for _, id := range r.order {
		if r.n.neighbour(id) != nil && !covered(id) {
			needed = append(needed, id)
		}
	}

	// A party that is full may close the connection. Reconnect to only one full party, and only
	// after its poll interval. Each new connection can push out another observer, which would then
	// reconnect too.
	mayReturn := !slices.ContainsFunc(r.order, r.justLeft)
	for _, id := range r.order {
		_, full := r.lastFull(id)
		switch {
		case covered(id):
		case !full, r.n.reach.lastError(id) != "":
			needed = append(needed, id)
		case mayReturn:
			needed = append(needed, id)
			mayReturn = false
		}
	}
	return needed
}

// justLeft reports whether the connection to a full party ended within its poll interval.
func (r *reviewer) justLeft(id peer.ID) bool {
	f, full := r.lastFull(id)
	return full && r.n.neighbour(id) == nil && time.Since(f.seen) < f.poll
}

// spareAllBut stops the dialling of parties that are not needed.
func (r *reviewer) spareAllBut(needed []peer.ID) {
	spared := map[peer.ID]bool{}
	for _, id := range r.order {
		if slices.Contains(needed, id) {
			continue
		}
		spared[id] = true
		r.n.parties.noteSpared(id)
		// This node will stop dialling the party, but keep its addresses in the peerstore. Fetching
		// a receipt still has to dial the cosigners.
		r.n.host.Peerstore().AddAddrs(id, r.n.parties.addrs(id), peerstore.TempAddrTTL)
	}
	r.spare(spared)
}

// findSource dials the next referral, or asks the full parties for more.
func (r *reviewer) findSource() {
	if p, ok := r.nextReferral(); ok {
		r.n.spawn(func() { r.n.dial(p) })
		return
	}
	if time.Since(r.asked) < r.askPause || r.n.genesis.Private {
		return
	}

	r.asked = time.Now()
	r.askPause = min(2*r.askPause, referralMax)
	for _, id := range r.order {
		if r.n.parties.pollInterval(id) > 0 {
			r.n.spawn(func() { r.n.parties.tell(r.n.ctx, id) })
		}
	}
}

// mayClose reports whether a neighbour that is not needed as a source serves no other purpose.
func (r *reviewer) mayClose(b *neighbour) bool {
	n := r.n
	listed := n.isTrusted(b.id) && !n.parties.tracks(b.id)
	if listed || n.relays.has(b.id) || !r.dialled(b.id) || time.Since(b.since) < surveyTime {
		return false
	}

	for _, c := range n.host.Network().ConnsToPeer(b.id) {
		if slices.ContainsFunc(c.GetStreams(), isOwnRequest) {
			return false
		}
	}
	return true
}

// isOwnRequest reports whether this node uses a stream for a transfer, a link or a circuit. The streams
// of GossipSub and the DHT stay open even if they are idle.
func isOwnRequest(s network.Stream) bool {
	name := string(s.Protocol())
	idle := strings.HasPrefix(name, "/meshsub/") || strings.HasPrefix(name, dhtPrefix+"/kad/")
	return s.Stat().Direction == network.DirOutbound && !idle
}
