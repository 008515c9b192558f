package localapi

import (
	"context"

	"pyvnode/node/core/network/change"
	"pyvnode/node/services/operations"
)

// PartiesOf returns the service that changes the parties of a running node's network.
func PartiesOf(c *Client) Parties { return Parties{c} }

// Parties is a client of the running node's [change.Service].
type Parties struct{ c *Client }

// Status calls [change.Service.Status].
func (r Parties) Status(ctx context.Context) (*change.Status, error) {
	return call(ctx, r.c, operations.ShowChange, struct{}{}, nil)
}

// Invite calls [change.Service.Invite].
func (r Parties) Invite(ctx context.Context, party string) (string, error) {
	return call(ctx, r.c, operations.InviteParty, party, nil)
}

// Answer calls [change.Service.Answer].
func (r Parties) Answer(ctx context.Context, invitation string) (*change.Answered, error) {
	return call(ctx, r.c, operations.AnswerInvitation, invitation, nil)
}

// Propose calls [change.Service.Propose].
func (r Parties) Propose(ctx context.Context, plan change.Plan) (*change.Proposal, error) {
	return call(ctx, r.c, operations.ProposeChange, plan, nil)
}

// Approve calls [change.Service.Approve].
func (r Parties) Approve(ctx context.Context, a change.Approval) (*change.Proposal, error) {
	return call(ctx, r.c, operations.ApproveChange, a, nil)
}

// Withdraw calls [change.Service.Withdraw].
func (r Parties) Withdraw(ctx context.Context) (*change.Proposal, error) {
	return call(ctx, r.c, operations.WithdrawChange, struct{}{}, nil)
}

// Finish calls [change.Service.Finish].
func (r Parties) Finish(ctx context.Context, f change.Finishing) error {
	_, err := call(ctx, r.c, operations.FinishChange, f, nil)
	return err
}
