package operations

import (
	"context"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/network/change"
)

// The operations that change a network's parties.
var (
	ShowChange = Define(&Table, Spec{Socket: "/v1/parties/status"},
		func(ctx context.Context, _ *Call, s change.Service, _ None) (*change.Status, error) {
			return s.Status(ctx)
		})
	InviteParty = Define(&Table, Changing("party invited", users.Admin).OnSocket("/v1/parties/invite"),
		func(ctx context.Context, c *Call, s change.Service, party string) (invitation string, err error) {
			c.On = party
			return s.Invite(ctx, party)
		})
	AnswerInvitation = Define(&Table, Changing("invitation answered", users.Admin).OnSocket("/v1/parties/answer"),
		func(ctx context.Context, _ *Call, s change.Service, invitation string) (*change.Answered, error) {
			return s.Answer(ctx, invitation)
		})
	WithdrawAnswer = Action(&Table, Changing("answer withdrawn", users.Admin).OnSocket("/v1/parties/withdraw-answer"),
		func(ctx context.Context, _ *Call, s change.Service, force bool) error {
			return s.WithdrawAnswer(ctx, force)
		})
	UninviteParty = Action(&Table, Changing("invitation withdrawn", users.Admin).OnSocket("/v1/parties/uninvite"),
		func(ctx context.Context, c *Call, s change.Service, party string) error {
			c.On = party
			return s.Uninvite(ctx, party)
		})
	ProposeChange = Define(&Table, Changing("change of parties proposed", users.Admin).OnSocket("/v1/parties/propose"),
		func(ctx context.Context, c *Call, s change.Service, plan change.Plan) (*change.Proposal, error) {
			return c.onProposal(s.Propose(ctx, plan))
		})
	ApproveChange = Define(&Table, Changing("change of parties approved", users.Admin).OnSocket("/v1/parties/approve"),
		func(ctx context.Context, c *Call, s change.Service, a change.Approval) (*change.Proposal, error) {
			return c.onProposal(s.Approve(ctx, a))
		})
	WithdrawChange = Define(&Table, Changing("change of parties withdrawn", users.Admin).OnSocket("/v1/parties/withdraw"),
		func(ctx context.Context, _ *Call, s change.Service, _ None) (*change.Proposal, error) {
			return s.Withdraw(ctx)
		})
	FinishChange = Action(&Table, Changing("change of parties finished", users.Admin).OnSocket("/v1/parties/finish"),
		func(ctx context.Context, c *Call, s change.Service, f change.Finishing) error {
			c.On = f.By
			return s.Finish(ctx, f)
		})
)

func (c *Call) onProposal(p *change.Proposal, err error) (*change.Proposal, error) {
	if err == nil {
		c.On = p.Summary()
	}
	return p, err
}
