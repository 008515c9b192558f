package p2p

import (
	"context"
	"errors"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/p2p/netstatus"
)

// This file asks peers for the head of this node's log, and keeps track of their answers.

// question is one request for a peer's head of this node's log.
type question struct {
	to    peer.ID
	round int // [headCheck.round] when it was asked
}

// noteIntact records since when a peer has lost no entries; see [have.intactSince].
//
// If a party reports a new rollback, all parties' answers lapse. The party may have passed this node's
// newest entries to another that had answered already, and then lost them. Its own answer would not
// show that.
func (s *headCheck) noteIntact(id peer.ID, intactSince uint64) {
	if !s.others[id] {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	isNewRollback := intactSince > neverRolledBack && intactSince != s.intact[id]
	s.intact[id] = intactSince
	if !isNewRollback || !s.n.genesis.Names(originOf(id)) {
		return
	}

	s.round++
	for _, party := range s.n.otherParties() {
		s.lapsed[party.PeerID()] = true
	}
	if s.pause != "" {
		s.compareWithAll()
	}
}

// compareWithAll starts a comparison with every neighbour. Neighbours are asked after each comparison,
// and the next one with an idle neighbour may be most of a minute away.
func (s *headCheck) compareWithAll() {
	s.n.running.Go(func() {
		for _, b := range s.n.allNeighbours() {
			b.kick()
		}
	})
}

// heard asks a neighbour for the newest entry that it holds of this node's log, if that is needed. It is
// called after each comparison with the neighbour, before any entries are fetched.
//
// Every neighbour is asked, even one whose answer does not count towards letting this node sign.
// Any of them could present a newer entry, and this node's signature on it would prove that it is
// genuine.
func (s *headCheck) heard(b *neighbour) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.update()
	if s.asking[b.id] || !s.needsAnswer(b.id, b.asked) {
		return
	}

	q := question{to: b.id, round: s.round}
	s.asking[b.id] = true
	s.n.running.Go(func() {
		answered, err := s.askNeighbour(b, q)
		if err != nil {
			s.n.log.Debug("cannot get the peer's head of this node's log", "peer", b.id, "error", err)
		}

		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.asking, b.id)
		b.asked = answered && !s.others[b.id]
		s.update()

		// The next comparison fetches any newer entry, and repeats a question whose answer has lapsed.
		if err == nil && s.needsAnswer(b.id, b.asked) {
			b.kick()
		}
	})
}

// needsAnswer reports whether a peer must be asked. asked means that a peer without a vote has
// answered. The caller holds mu.
//
// The asking stops once this node has signed an entry. The exception is a node that started from
// restored, copied or rebuilt data, because [Network.AllPartiesVouch] still needs the answers then.
func (s *headCheck) needsAnswer(id peer.ID, asked bool) bool {
	hasSigned := s.stage == netstatus.SigningReady && s.n.store.OwnLog().Signed > 0
	switch {
	case s.stage == netstatus.SigningNever, s.stage == netstatus.SigningStopped, hasSigned && !netstatus.MayLackOwnEntries(s.startCause):
		return false
	case s.pause != "" && s.lapsed[id]:
		return true
	}
	return !asked && !s.hasVoted(id)
}

func (s *headCheck) askNeighbour(b *neighbour, q question) (answered bool, err error) {
	session, err := s.n.open(b.ctx, b.id)
	if err != nil {
		return false, err
	}
	defer func() { session.close(err) }()
	return s.ask(b.ctx, session, q)
}

// ask gets a peer's newest entry of this node's log. answered is false if the peer has entries that
// this node must fetch first, or if they prove a fork.
func (s *headCheck) ask(ctx context.Context, source statementSource, q question) (answered bool, err error) {
	n := s.n
	head, err := source.statement(n.own, newest)
	switch {
	case err != nil:
		return false, err
	case head == nil:
		s.count(q, 0, nil)
		return true, nil
	case n.holds(head.Citation()):
		s.count(q, head.Header.Seq+1, nil)
		return true, nil
	}

	if n.withheld.isActive() {
		r, err := s.findRival(ctx, source, q.to, head)
		if err != nil {
			return false, err
		}
		if r != nil {
			s.count(q, r.entry.Header.Seq, r)
			return true, nil
		}
	}

	err = n.store.NoteSigned(ctx, head)
	if fork, ok := errors.AsType[*store.ForkError](err); ok {
		n.accuseFork(fork.Held, fork.Other, q.to)
		return false, nil
	}
	return false, err
}

// count records the answer of a peer that has the first shared entries of the local log. r is nil
// unless the peer has others after them.
func (s *headCheck) count(q question, shared uint64, r *rival) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r != nil {
		s.noteRival(r)
	}
	if s.n.genesis.Names(originOf(q.to)) {
		s.n.withheld.release(shared)
	}

	s.vote(q.to, shared > 0 || r != nil)
	if q.round == s.round {
		delete(s.lapsed, q.to)
	}
}

// serves records that a peer requested this node's log from the beginning, and so had none of it.
func (s *headCheck) serves(id peer.ID, size uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if size == 0 {
		s.vote(id, false)
	}
}

// vote records a peer's first vote, if its votes count. The caller holds mu.
func (s *headCheck) vote(id peer.ID, knowsLog bool) {
	switch {
	case !s.others[id], s.hasVoted(id):
	case knowsLog:
		s.knows[id] = true
	default:
		s.none[id] = true
	}
}

// hasVoted reports whether a peer has a vote, which may have lapsed. The caller holds mu.
func (s *headCheck) hasVoted(id peer.ID) bool { return s.knows[id] || s.none[id] }

// mustAnswer reports whether a peer's answer is missing or has lapsed. The caller holds mu.
func (s *headCheck) mustAnswer(id peer.ID) bool { return !s.hasVoted(id) || s.lapsed[id] }

// answered is like hasVoted, but takes mu.
func (s *headCheck) answered(id peer.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hasVoted(id)
}

// otherParties returns the parties besides this node.
func (n *Network) otherParties() []ledger.Origin {
	return slices.DeleteFunc(n.genesis.Named(), func(o ledger.Origin) bool { return o == n.own })
}

// expectedParties returns the other parties whose nodes can be expected to answer. A party that forked
// its log still receives entries, unless the network is private.
func (s *headCheck) expectedParties() []ledger.Origin {
	return slices.DeleteFunc(s.n.otherParties(), func(party ledger.Origin) bool {
		ev := s.n.store.EvidenceOf(party)
		return ev != nil && (ev.IsRevocation() || s.n.genesis.Private)
	})
}

// unanswered names the parties whose answers are missing or have lapsed. The caller holds mu.
func (s *headCheck) unanswered() (names []string) {
	for _, party := range s.expectedParties() {
		if s.mustAnswer(party.PeerID()) {
			names = append(names, s.n.genesis.Parties.Of(party))
		}
	}
	slices.Sort(names)
	return names
}

// allPartiesVoted reports whether there are other parties, and each has a vote. The caller holds mu.
func (s *headCheck) allPartiesVoted() bool {
	parties := s.expectedParties()
	isSilent := func(party ledger.Origin) bool { return !s.hasVoted(party.PeerID()) }
	return len(parties) > 0 && !slices.ContainsFunc(parties, isSilent)
}

// hasLapsedVote reports whether a party must answer a second time. The caller holds mu.
func (s *headCheck) hasLapsedVote() bool {
	return slices.ContainsFunc(s.expectedParties(), func(party ledger.Origin) bool {
		return s.hasVoted(party.PeerID()) && s.lapsed[party.PeerID()]
	})
}
