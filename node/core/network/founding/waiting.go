package founding

import (
	"cmp"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

// The inviting party counts on a node from the moment it answers. A newcomer can leave its provisional
// network only while that is empty, so until it has joined it must neither write nor choose another network.

// PendingAnswer returns the answer on which an inviting party may still act, or nil.
func (s *State) PendingAnswer() *Joining {
	j := s.Joining
	if j == nil || j.Withdrawn {
		return nil
	}
	if isFounded := s.Decided != nil && !j.Invitation.Handover; isFounded {
		return nil
	}
	return j
}

// Newcomer returns the answer of a node that must leave its network g to join the inviting one, or nil.
// A party or observer of the inviting network is no newcomer, because it keeps its ledger.
func (s *State) Newcomer(g *ledger.Genesis) *Joining {
	j := s.Joining
	if j == nil || j.Withdrawn || j.Invitation.continues(g.Network()) {
		return nil
	}
	if isAlone := g.Predecessor == nil && len(g.Members) == 1; !isAlone { // it has joined
		return nil
	}
	return j
}

// continues reports whether the invitation is to a successor of network.
func (i *Invitation) continues(network ledger.Hash) bool {
	return i.Succeeds != nil && *i.Succeeds == network
}

// CheckNetwork returns an error unless g is the inviting network, or one that the answer has led to.
func (j *Joining) CheckNetwork(g *ledger.Genesis) error {
	i := j.Invitation
	isPromised := g.Name == i.Network && len(g.Members) > 1
	if i.Handover {
		isPromised = g.Predecessor != nil
	}
	if i.continues(g.Network()) || (isPromised && g.Names(j.Key)) {
		return nil
	}
	return j.FoundingRefusal()
}

// waitsFor describes a newcomer's wait, as the rest of a sentence that begins with "this node".
func (i *Invitation) waitsFor() string {
	return fmt.Sprintf("has answered the invitation of %s, and waits to join %q", i.From, i.Network)
}

// WriteRefusal returns the error for a record that a newcomer is asked to store.
func (j *Joining) WriteRefusal() *netstatus.NotReadyError {
	return &netstatus.NotReadyError{State: netstatus.SigningInvited, Why: "it " + j.Invitation.waitsFor()}
}

// FoundingRefusal returns the error for an attempt to give a newcomer another network.
func (j *Joining) FoundingRefusal() error {
	return problem.Refuse(problem.ClassDenied, health.Invited, problem.HintInvited,
		"this node %s", j.Invitation.waitsFor()).Try(problem.WithdrawAnswer)
}

// Warning describes a newcomer's wait. A node that is not vacant can never join: releases up to 0.9.0 let it
// write records and found a network after it had answered.
func (j *Joining) Warning(vacant bool) health.Warning {
	i := j.Invitation
	w := health.Warning{
		Reason:  health.Invited,
		Message: "this node " + i.waitsFor() + ": it stores no records until then",
		Hint:    problem.HintInvited,
		ToDo:    problem.Do(problem.WithdrawAnswer),
	}
	if !vacant {
		w.Reason = health.CannotJoin
		w.Message = fmt.Sprintf("this node has answered the invitation of %s, but cannot join %q, because it has "+
			"records or a network of its own", i.From, i.Network)
		w.Hint = fmt.Sprintf("ask %s for a new invitation, and answer it from a new data directory. "+
			"If you are a party already, they must replace your key. Then withdraw this node's answer", i.From)
		w.Grave = true
	}
	return w
}

// awaited returns the answer for which the node waits in the given state, or nil.
func (s *Service) awaited(state *State) *Joining {
	if j := state.Newcomer(s.o.Genesis); j != nil && s.o.Vacant() {
		return j
	}
	return nil
}

// Awaited returns the answer of a newcomer that waits to join, or nil.
func (s *Service) Awaited() *Joining { return s.awaited(s.State()) }

// CheckNotWaiting returns an error while the node waits to join.
func (s *Service) CheckNotWaiting() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.checkNotWaiting(s.state)
}

// promised is like awaited, and also returns an answer that is on its way. The caller must hold s.mu.
func (s *Service) promised(state *State) *Joining {
	return cmp.Or(s.awaited(state), s.awaited(&State{Joining: s.sending}))
}

func (s *Service) checkNotWaiting(state *State) error {
	if j := s.promised(state); j != nil {
		return j.FoundingRefusal()
	}
	return nil
}

// holdWrites refuses writes while the node waits or sends an answer, and otherwise allows them. The caller
// must hold s.mu.
func (s *Service) holdWrites() {
	j := s.promised(s.state)
	if j == nil {
		s.o.Hold(nil)
		return
	}
	s.o.Hold(j.WriteRefusal())
}

// setSending records the answer that is on its way, or nil.
func (s *Service) setSending(j *Joining) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sending = j
	s.holdWrites()
}
