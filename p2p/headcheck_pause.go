package p2p

import (
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/p2p/netstatus"
)

// startedAsCopy reports whether the node started as a copy and has not signed since. Such a node
// believes even a single report that another node is using its key.
func (s *headCheck) startedAsCopy() bool {
	return netstatus.MayLackOwnEntries(s.startCause) && s.n.store.OwnLog().Signed == 0
}

// beginPause pauses the node, unless it is paused already, and asks all parties again. The caller
// holds mu.
func (s *headCheck) beginPause(cause string) {
	if s.pause == "" {
		s.pause = cause
		s.n.log.Warn("signing is paused: this may not be the only and newest copy of the node", "cause", cause)
		s.n.o.PauseChanged(cause)
	}
	clear(s.none)
	s.wait()
	s.compareWithAll()
}

// followOperator begins a pause that the operator has asked for. The caller holds mu.
func (s *headCheck) followOperator() {
	if s.n.o.LatePause == nil {
		return
	}
	if cause := s.n.o.LatePause(); cause != "" && s.pause == "" && s.stage != netstatus.SigningStopped {
		s.startCause = cause
		s.beginPause(cause)
	}
}

// becomeReady ends the wait, and any pause. The caller holds mu.
func (s *headCheck) becomeReady() {
	s.stage = netstatus.SigningReady
	s.why = ""
	s.stopWithholding()
	if s.pause != "" {
		s.pause = ""
		s.n.o.PauseChanged("")
	}
}

// needsOperator reports whether no answer can end the pause. The peers of a sole party are observers,
// and one observer cannot tell whether another has newer entries. The caller holds mu.
func (s *headCheck) needsOperator() bool {
	return netstatus.MayLackOwnEntries(s.pause) && HasSoleParty(s.n.genesis) && s.confirmations() == 0
}

// HasSoleParty reports whether a network has only one party. No other party's answer can then end a pause.
func HasSoleParty(g *ledger.Genesis) bool { return !g.Open && len(g.Named()) == 1 }

// AllPartiesVouch reports whether the other parties can rule out that this node has lost entries of
// its own log since the given time. For that, each party must have answered that it holds no entry
// of the log that this node lacks. The result is false if there is no other party.
//
// Three kinds of party cannot rule out a loss, although their answers do let the node sign again: a
// party that may itself have lost entries since that time, a party whose release does not report
// its rollbacks, and a party that has no entry of this node's log, unless the log was empty when
// this node started.
func (n *Network) AllPartiesVouch(since time.Time) bool {
	if n.MaySign() != nil {
		return false
	}
	s := n.headCheck
	s.mu.Lock()
	defer s.mu.Unlock()

	others := n.otherParties()
	for _, party := range others {
		id := party.PeerID()
		answered := s.knows[id] || (s.none[id] && s.startedEmpty)
		if !answered || s.intact[id] == 0 || s.intact[id] > wireTime(since) {
			return false
		}
	}
	return len(others) > 0
}

// neverRolledBack is the [have.intactSince] of a node that has never lost entries.
const neverRolledBack = 1

// wireTime encodes a time like [have.intactSince].
func wireTime(t time.Time) uint64 { return uint64(max(neverRolledBack, t.UnixMilli())) }

// followTwinReports pauses the node when it believes the reports of a twin. The node believes them if
// they come from more parties than the network tolerates as Byzantine, because one of those parties
// must be honest. A node that started as a copy believes a single report. The caller holds mu.
func (s *headCheck) followTwinReports() {
	if s.stage != netstatus.SigningReady && s.stage != netstatus.SigningWaiting {
		return
	}
	reports := len(s.n.twinReporters())
	if reports > 0 && s.firstTwinReport.IsZero() {
		s.firstTwinReport = time.Now()
	}

	tolerated, _ := s.n.genesis.Liars()
	believed := reports > max(0, tolerated) || (reports > 0 && s.startedAsCopy())
	if believed == s.twinBelieved {
		return
	}
	s.twinBelieved = believed

	// The votes are also discarded when the reports expire, because the twin may have signed since.
	if s.startedAsCopy() {
		s.beginPause(s.startCause)
	} else {
		s.beginPause(netstatus.PauseTwin)
	}
}

// heldBack reports whether the node's first signature is delayed by reports of a twin that come from
// too few parties to be believed. Those parties may be lying, so they can delay it only once per
// start, for at most twinDelay. The caller holds mu.
func (s *headCheck) heldBack() bool {
	return s.stage == netstatus.SigningReady && !s.n.o.Alone && time.Since(s.firstTwinReport) < twinDelay &&
		s.n.store.OwnLog().Signed == 0 && len(s.n.twinReporters()) > 0
}

// describeTwinWait explains why the node waits after parties have reported a twin. The caller holds mu.
func (s *headCheck) describeTwinWait() string {
	why := "another node with its key was seen by " + strings.Join(s.n.twinReporters(), ", ") + ". Stop one of the two"
	switch {
	case s.heldBack():
		return why + ". If the report is false, this node goes on within two minutes"
	case netstatus.MayLackOwnEntries(s.pause):
		why = netstatus.DescribePause(s.pause) + ", and " + why
	}
	return why + ". The other goes on by itself a few minutes later"
}
