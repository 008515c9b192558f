package change

import (
	"context"
	"errors"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/node/base/problem"
)

// minProposalID is the length of the shortest prefix that identifies a proposal, in hex digits.
const minProposalID = 12

func refuse(reason, hint, format string, args ...any) *problem.RefusedError {
	return problem.Refuse(problem.ClassFailure, reason, hint, format, args...)
}

// signerState returns the state, or an error if this node does not decide on changes.
func (p *Party) signerState(ctx context.Context) (*livehandover.State, error) {
	if _, quorum := handover.Signers(p.genesis); quorum == 0 {
		return nil, refuse("no-signers", "found a successor network instead", "an open network without cosigners has nobody who could approve a change")
	}
	if !handover.IsSigner(p.genesis, p.own) {
		return nil, problem.Refuse(problem.ClassDenied, "not-a-signer", "ask one of the cosigners", "this node does not decide on the network's parties")
	}
	return p.state(ctx)
}

// CheckProposer returns an error if this node cannot propose a change of the current network.
func (p *Party) CheckProposer(ctx context.Context) error {
	if _, err := p.signerState(ctx); err != nil {
		return err
	}
	return p.o.Gate.Check(ctx)
}

// checkApproving applies R1 to a new approval by this node.
func (p *Party) checkApproving(ctx context.Context, s *livehandover.State, force bool) error {
	if err := p.o.Gate.Check(ctx); err != nil {
		return err
	}
	if own := p.ownProposal(s); own != nil {
		return refuse("proposal-pending", "withdraw it first", "this node's own proposal %s is pending", own.ID.Short()).Try(problem.WithdrawChange)
	}
	if pending := s.PendingApproval(p.own); pending != nil && !force {
		proposer := p.genesis.Parties.Of(pending.Terms.Proposer)
		return refuse("proposal-pending", "ask "+proposer+" to withdraw it. Insist only if that party is gone or its log is frozen",
			"this node has approved the pending proposal %s", pending.ID.Short()).Try(problem.GiveOption, "force")
	}
	return nil
}

// Propose proposes a change, which counts as this node's approval.
func (p *Party) Propose(ctx context.Context, plan Plan) (*Proposal, error) {
	p.acting.Lock()
	defer p.acting.Unlock()
	s, err := p.signerState(ctx)
	if err != nil {
		return nil, err
	}
	if err := p.checkApproving(ctx, s, plan.Force); err != nil {
		return nil, err
	}
	if plan.changesNothing(p.genesis) {
		return nil, usage("name a party to add, replace or remove", "the proposal changes nothing")
	}
	t, err := p.termsOf(ctx, &plan)
	if err != nil {
		return nil, err
	}
	raw, err := t.Encode()
	if err != nil {
		return nil, err
	}
	if _, err := handover.ParseTerms(p.genesis, raw); err != nil {
		return nil, usage("", "%v", err)
	}
	r := handover.Record{Action: handover.ActionPropose, Proposal: handover.ProposalID(raw), Terms: raw}
	if _, err := p.mint(ctx, handover.Kind, r.Payload(), nil); err != nil && ctx.Err() == nil {
		return nil, refuse("terms-too-large", "found a successor network instead", "the proposal does not fit into a record of this network: %v", err)
	}
	if plan.DryRun {
		proposed, err := t.Successor(handover.Placeholder)
		if err != nil {
			return nil, err
		}
		return p.describe(ctx, s, &handover.Proposal{Terms: t, Proposed: proposed})
	}
	if err := p.write(ctx, r, r.Proposal); err != nil {
		return nil, err
	}
	return p.describeNow(ctx, r.Proposal)
}

// Approval is an administrator's approval of a proposal.
type Approval struct {
	Proposal string `json:"proposal"` // its ID, or a prefix of at least 12 digits
	// Force approves although this node has approved another pending proposal, or the proposal
	// replaces its key by one that it does not hold.
	Force  bool `json:"force,omitempty"`
	DryRun bool `json:"dry_run,omitempty"`
}

// Approve approves a proposal. Approving it again has no effect.
func (p *Party) Approve(ctx context.Context, a Approval) (*Proposal, error) {
	p.acting.Lock()
	defer p.acting.Unlock()
	s, err := p.signerState(ctx)
	if err != nil {
		return nil, err
	}
	proposal, err := findProposal(s, a.Proposal)
	if err != nil {
		return nil, err
	}
	if slices.Contains(handover.Undisputed(proposal.Approvals), p.own) {
		return p.describe(ctx, s, proposal)
	}
	if err := p.checkApproving(ctx, s, a.Force); err != nil {
		return nil, err
	}
	if to, replaced := proposal.Terms.Keys[p.own]; replaced && !a.Force {
		if next, _ := p.o.NextKey(); next != to {
			return nil, refuse("foreign-key", "approve only if your party holds that key in another data directory",
				"the proposal replaces this node's key by %v, which is not its next key", to).Try(problem.GiveOption, "force")
		}
	}
	if a.DryRun {
		return p.describe(ctx, s, proposal)
	}
	cite := slices.DeleteFunc(slices.Clone(proposal.Approvals[:1]), func(e handover.Entry) bool { return e.Disputed })
	if err := p.write(ctx, handover.Record{Action: handover.ActionApprove, Proposal: proposal.ID}, proposal.ID, cite...); err != nil {
		return nil, err
	}
	return p.describeNow(ctx, proposal.ID)
}

func findProposal(s *livehandover.State, id string) (*handover.Proposal, error) {
	found := slices.DeleteFunc(slices.Clone(s.Proposals), func(p *handover.Proposal) bool { return !strings.HasPrefix(p.ID.String(), strings.ToLower(id)) })
	switch {
	case len(id) < minProposalID || len(found) > 1:
		return nil, usage("give more of the ID that the proposer reads out", "%q is too short to identify a proposal", id)
	case len(found) == 0:
		return nil, problem.Refuse(problem.ClassNotFound, "not-found", "it may not have arrived yet", "there is no proposal %s", id).Try(problem.ShowChange)
	case found[0].Withdrawn():
		return nil, refuse("withdrawn", "", "the proposal %s has been withdrawn", id)
	}
	return found[0], nil
}

// Withdraw withdraws this node's proposal, which releases its approvers.
func (p *Party) Withdraw(ctx context.Context) (*Proposal, error) {
	p.acting.Lock()
	defer p.acting.Unlock()
	s, err := p.signerState(ctx)
	if err != nil {
		return nil, err
	}
	own := p.ownProposal(s)
	switch {
	case own == nil:
		return nil, problem.Refuse(problem.ClassNotFound, "not-found", "only the proposer can withdraw a proposal", "this node has no pending proposal")
	case s.HasSealed(p.own):
		return nil, refuse("sealed", "let it complete, and propose another change afterwards", "the change is under way and cannot be withdrawn")
	}
	if err := p.write(ctx, handover.Record{Action: handover.ActionWithdraw, Proposal: own.ID}, own.ID); err != nil {
		return nil, err
	}
	return p.describeNow(ctx, own.ID)
}

// UnlessCounted calls do, unless the network or a pending proposal names a key. It reports whether one
// does. This node proposes nothing meanwhile.
func (p *Party) UnlessCounted(ctx context.Context, key ledger.Origin, do func() error) (counted bool, err error) {
	p.acting.Lock()
	defer p.acting.Unlock()
	s, err := p.state(ctx)
	if err != nil {
		return false, err
	}
	adds := func(proposal *handover.Proposal) bool { return !proposal.Withdrawn() && proposal.Proposed.Names(key) }
	if p.genesis.Names(key) || slices.ContainsFunc(s.Proposals, adds) {
		return true, nil
	}
	return false, do()
}

// Finishing is an administrator's decision to complete a change that does not complete by itself.
// With no field set, the proposer seals despite loose ends.
type Finishing struct {
	By    string `json:"by,omitempty"`    // the signer that takes over as the assembler
	Force bool   `json:"force,omitempty"` // take over although the proposer is present
	// Follow switches to a successor that was signed with this node's key by somebody else.
	Follow bool `json:"follow,omitempty"`
}

// Finish records the decision. The change then continues in the background.
func (p *Party) Finish(ctx context.Context, f Finishing) error {
	if f.Follow {
		return p.followForeign()
	}
	p.acting.Lock()
	defer p.acting.Unlock()
	s, err := p.signerState(ctx)
	if err != nil {
		return err
	}
	if f.By != "" {
		return p.takeOver(s, f)
	}
	own := p.ownProposal(s)
	if own == nil {
		return usage("if the proposer is gone, name the party that takes over", "this node has no pending proposal").Try(problem.GiveOption, "by", "PARTY")
	}
	return p.decide(func(d *decisions) { d.Finish = own.ID })
}

// sealedProposal returns the proposal that is under way, or nil.
func (p *Party) sealedProposal(s *livehandover.State) *handover.Proposal {
	if s.Justified != nil {
		return s.Proposal(s.Justified.Proposal)
	}
	for _, proposal := range s.Proposals {
		if slices.Contains(handover.Undisputed(proposal.Seals), p.own) {
			return proposal
		}
	}
	return nil
}

func (p *Party) describeNow(ctx context.Context, id ledger.Hash) (*Proposal, error) {
	s, err := p.state(ctx)
	if err != nil {
		return nil, err
	}
	proposal := s.Proposal(id)
	if proposal == nil {
		return nil, errors.New("the proposal is no longer in the ledger")
	}
	return p.describe(ctx, s, proposal)
}
