package p2p

import (
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// sources chooses the peers that an observer follows. A source is a peer at which the observer has a
// slot: a party if one has room, and otherwise an observer to which a full party has referred it.
//
// Sources cannot forge entries, but they can withhold them. The observer therefore also stays connected
// to one party, with or without a slot, and compares digests with it. See sources_review.go.
//
// A party does not review its sources, and so dials all other parties.
type sources struct {
	n       *Network
	order   []peer.ID // the parties, shuffled so that observers spread over them
	changed broadcast // notified when the map spared changes

	mu          sync.Mutex // never held while calling other parts of the network
	surveyUntil time.Time
	current     []peer.ID             // the sources at the last review
	spared      map[peer.ID]bool      // parties that need not be dialled
	full        map[peer.ID]fullParty // parties that recently had no slot
	referrals   []peer.AddrInfo       // not tried yet
	referred    map[peer.ID]time.Time // when each referral was tried
	withholding map[peer.ID]time.Time // when each source was found to withhold entries
}

// fullParty records a party's report that it has no slot.
type fullParty struct {
	seen time.Time     // when it was last connected
	poll time.Duration // how often it may be asked
}

func newSources(n *Network) *sources {
	order := slices.Clone(n.parties.kept)
	rand.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })

	return &sources{
		n:           n,
		order:       order,
		surveyUntil: time.Now().Add(surveyTime),
		full:        map[peer.ID]fullParty{},
		referred:    map[peer.ID]time.Time{},
		withholding: map[peer.ID]time.Time{},
	}
}

// reviewed reports whether this node is an observer of a network that has parties.
func (s *sources) reviewed() bool { return len(s.order) > 0 && !s.n.genesis.Names(s.n.own) }

// CompareWithAll makes the node compare its ledger with every party and neighbour now. An observer stays
// connected to all parties for a while, and each call extends that time.
func (n *Network) CompareWithAll() {
	s := n.sources

	s.mu.Lock()
	begins := time.Until(s.surveyUntil) < surveyTime-reviewInterval // not a repeated call
	s.surveyUntil = time.Now().Add(surveyTime)
	s.mu.Unlock()
	s.spare(nil)

	if begins {
		n.redial.notify()
	}
	for _, b := range n.allNeighbours() {
		switch {
		case begins && n.parties.pollInterval(b.id) > 0:
			b.refresh()
		case begins || b.silence() > surveyRepeat:
			b.kick()
		}
	}
}

// silence returns the time since the peer last reported its digest.
func (b *neighbour) silence() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return time.Since(b.heard)
}

func (s *sources) surveying() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Now().Before(s.surveyUntil)
}

// spare sets the parties that need not be dialled.
func (s *sources) spare(parties map[peer.ID]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if !maps.Equal(s.spared, parties) {
		s.spared = parties
		s.changed.notify()
	}
}

// spares reports whether this node chooses not to dial a party.
func (s *sources) spares(id peer.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.spared[id]
}

// awaitNeed blocks while a peer need not be dialled. It reports false if the network closes first.
func (s *sources) awaitNeed(id peer.ID) bool {
	for {
		changed := s.changed.next()
		if !s.spares(id) {
			return true
		}

		select {
		case <-changed:
		case <-s.n.ctx.Done():
			return false
		}
	}
}

func (s *sources) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.current)
}

// pollInterval returns how often to compare digests with a full peer, or 0 if the peer is not full.
func (s *sources) pollInterval(id peer.ID) time.Duration {
	interval := s.n.parties.pollInterval(id)
	if interval > 0 && s.hasOtherThan(id) {
		return mostPoll
	}
	return interval
}

func (s *sources) hasOtherThan(id peer.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.current, func(source peer.ID) bool { return source != id })
}

// checksAgainst reports whether a peer is a party that has no slot for this node, and is used only to
// check that the sources deliver its entries.
func (s *sources) checksAgainst(id peer.ID) bool {
	return s.n.parties.tracks(id) && s.n.parties.pollInterval(id) > 0 && s.hasOtherThan(id) && !s.surveying()
}

// replaceAll gives up the current sources, because none has delivered entries that a party has.
func (s *sources) replaceAll() {
	s.mu.Lock()
	current := s.current
	s.current = nil
	s.mu.Unlock()

	for _, id := range current {
		s.replace(id)
	}
}

// replace gives up a source that withholds entries.
func (s *sources) replace(id peer.ID) {
	s.n.log.Info("a source has not delivered entries that a party has; looking for another", "peer", id)

	s.mu.Lock()
	defer s.mu.Unlock()
	s.withholding[id] = time.Now()
}

func (s *sources) withholds(id peer.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.withholding[id].IsZero()
}

// addReferrals remembers the observers that a party has named on c.
func (s *sources) addReferrals(c network.Conn, addrs []string) {
	if s.n.genesis.Private || !s.n.parties.tracks(c.RemotePeer()) {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, text := range addrs[:min(len(addrs), maxReferrals)] {
		p, err := peer.AddrInfoFromString(text)
		if err == nil && len(p.Addrs) == 1 && mayRefer(p.Addrs[0], c) {
			s.referrals = slices.Insert(s.referrals, 0, *p)
		}
	}
	s.referrals = s.referrals[:min(len(s.referrals), 2*maxReferrals)]
}

// nextReferral returns a referral that has not been tried lately, and marks it as tried.
func (s *sources) nextReferral() (p peer.AddrInfo, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for len(s.referrals) > 0 {
		p, s.referrals = s.referrals[0], s.referrals[1:]
		if time.Since(s.referred[p.ID]) > referralMax && s.withholding[p.ID].IsZero() {
			s.referred[p.ID] = time.Now()
			return p, true
		}
	}
	return p, false
}

// wasReferredTo reports whether this node has dialled a peer because a party named it.
func (s *sources) wasReferredTo(id peer.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.referred[id].IsZero()
}

// notePoll records the poll interval that a connected party asks for, which is 0 unless it is full.
func (s *sources) notePoll(id peer.ID, poll time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if poll == 0 {
		delete(s.full, id)
	} else {
		s.full[id] = fullParty{seen: time.Now(), poll: poll}
	}
}

func (s *sources) lastFull(id peer.ID) (f fullParty, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f, ok = s.full[id]
	return f, ok
}

// fullParties returns the parties that have just said that they have no slot, sorted.
func (s *sources) fullParties() (all []peer.ID) {
	for _, id := range s.order {
		f, ok := s.lastFull(id)
		if ok && time.Since(f.seen) < f.poll+dialTimeout && s.n.reach.lastError(id) == "" {
			all = append(all, id)
		}
	}
	slices.Sort(all)
	return all
}

// setCurrent records the sources, and drops the state about other peers that is older than
// [avoidTime].
func (s *sources) setCurrent(current []peer.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.current = current
	expired := func(id peer.ID, at time.Time) bool {
		return time.Since(at) > avoidTime && !slices.Contains(current, id)
	}
	maps.DeleteFunc(s.referred, expired)
	maps.DeleteFunc(s.withholding, expired)
	maps.DeleteFunc(s.full, func(id peer.ID, f fullParty) bool { return expired(id, f.seen) })
}
