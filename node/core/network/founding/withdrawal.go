package founding

import (
	"context"
	"errors"
	"fmt"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
)

// ErrCounted is the result of [Options.UnlessCounted] for a key that the network or a proposal names.
var ErrCounted error = refusedError{RefusedCounted}

// errNoReceipt means that the inviting node took a withdrawal for a poll, as releases up to 0.9.0 do.
var errNoReceipt = errors.New("the inviting node does not support withdrawals")

// Withdraw takes back this node's answer. The inviting node must first drop it, or that node could make a
// party of a node that never joins. With force, the answer is withdrawn here even if that fails.
func (s *Service) Withdraw(ctx context.Context, force bool) error {
	s.answering.Lock()
	defer s.answering.Unlock()

	state := s.State()
	j := state.PendingAnswer()
	if hasExpired := state.Joining != nil && state.Joining.Withdrawn; j == nil && !hasExpired {
		return problem.Refuse(problem.ClassNotFound, "not-found", "", "this node has no answer to withdraw")
	}
	if j != nil {
		if err := s.sendWithdrawal(ctx, j); err != nil && !force {
			return s.explainWithdrawal(j, err)
		}
	}

	return s.change(func(now *State) error {
		if now.Decided != nil && !s.settled(now) {
			return errDecided
		}
		now.Joining = nil
		return nil
	})
}

func (s *Service) sendWithdrawal(ctx context.Context, j *Joining) error {
	key, err := s.keyFor(j.Invitation)
	if err != nil {
		return fmt.Errorf("read the key that answered: %w", err)
	}
	err = s.ask(ctx, j.Invitation, key, func(stream network.Stream) error {
		if err := send(stream, &request{Token: j.Invitation.Token, Withdraw: true}); err != nil {
			return err
		}
		a, err := readAnswer(readLines(stream, maxMessage))
		if err == nil && !a.Withdrawn {
			return errNoReceipt
		}
		return err
	})
	if errors.Is(err, refusedError{RefusedUnknown}) { // an older release, which may have added the key already
		return errNoReceipt
	}
	return err
}

// explainWithdrawal converts a failure to withdraw an answer into a problem for the user.
func (s *Service) explainWithdrawal(j *Joining, err error) error {
	from := j.Invitation.From
	if errors.Is(err, ErrCounted) {
		return problem.Refuse(problem.ClassDenied, "answer-counted",
			fmt.Sprintf("ask %s to withdraw the proposal, or to remove your party. "+
				"If you insist, their quorum counts on a node that never confirms anything", from),
			"%s has already added this node as a party, or proposed that", from).Try(problem.GiveOption, "force")
	}

	s.o.Log.Info("an answer could not be withdrawn", "error", err)
	why := "does not answer"
	if errors.Is(err, errNoReceipt) {
		why = "runs an older release, which cannot drop an answer"
	}
	return problem.Refuse(problem.ClassUnreachable, "unreachable",
		fmt.Sprintf("tell %s not to add your party, and only then insist", from),
		"%s may still count on this node, because theirs %s", from, why).Try(problem.GiveOption, "force")
}

// dropAnswer is the inviting node's side of a withdrawal. The invitation can then be answered again.
func (s *Service) dropAnswer(from peer.ID, token []byte) error {
	hasAnswered := func(state *State) bool {
		g := state.guest(token)
		return g != nil && g.Answer != nil && g.Answer.Node == from
	}
	drop := func() error {
		if !hasAnswered(s.State()) { // strangers must not cause a disk write
			return nil
		}
		return s.change(func(now *State) error {
			if now.Decided != nil {
				return ErrCounted
			}
			if hasAnswered(now) {
				now.guest(token).Answer = nil
			}
			return nil
		})
	}

	if state := s.State(); hasAnswered(state) && !state.Plan.Handover {
		return drop()
	}
	// A completed handover has closed its invitations, so an unknown token may belong to a party.
	key, err := ledger.ParseOrigin(from.String())
	if err != nil {
		return refusedError{RefusedMessage}
	}
	return s.o.UnlessCounted(s.ctx, key, drop)
}
