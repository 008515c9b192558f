package localapi

import (
	"context"

	"pyvnode/node/network/change"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
)

// partiesRPC adapts a method of [change.Service].
func partiesRPC[In, Out any](name string, method func(change.Service, context.Context, In) (Out, error)) operations.Operation[change.Service, In, Out] {
	return unaryRPC("/v1/parties/"+name, func(s change.Service, ctx context.Context, in In, _ problem.Progress) (Out, error) {
		return method(s, ctx, in)
	})
}

var (
	inviteParty      = partiesRPC("invite", change.Service.Invite)
	answerInvitation = partiesRPC("answer", change.Service.Answer)
	proposeChange    = partiesRPC("propose", change.Service.Propose)
	approveChange    = partiesRPC("approve", change.Service.Approve)
	showChange       = partiesRPC("status", func(s change.Service, ctx context.Context, _ struct{}) (*change.Status, error) {
		return s.Status(ctx)
	})
	withdrawChange = partiesRPC("withdraw", func(s change.Service, ctx context.Context, _ struct{}) (*change.Proposal, error) {
		return s.Withdraw(ctx)
	})
	finishChange = partiesRPC("finish", func(s change.Service, ctx context.Context, f change.Finishing) (struct{}, error) {
		return struct{}{}, s.Finish(ctx, f)
	})

	partiesRPCs = operations.Table[change.Service]{
		inviteParty.Entry, answerInvitation.Entry, proposeChange.Entry, approveChange.Entry, showChange.Entry, withdrawChange.Entry, finishChange.Entry,
	}
)

// PartiesOf returns the service that changes the parties of a running node's network.
func PartiesOf(c *Client) change.Service { return remoteParties{c} }

type remoteParties struct{ c *Client }

func (r remoteParties) Status(ctx context.Context) (*change.Status, error) {
	return call(ctx, r.c, showChange, struct{}{}, nil)
}

func (r remoteParties) Invite(ctx context.Context, party string) (string, error) {
	return call(ctx, r.c, inviteParty, party, nil)
}

func (r remoteParties) Answer(ctx context.Context, invitation string) (*change.Answered, error) {
	return call(ctx, r.c, answerInvitation, invitation, nil)
}

func (r remoteParties) Propose(ctx context.Context, plan change.Plan) (*change.Proposal, error) {
	return call(ctx, r.c, proposeChange, plan, nil)
}

func (r remoteParties) Approve(ctx context.Context, a change.Approval) (*change.Proposal, error) {
	return call(ctx, r.c, approveChange, a, nil)
}

func (r remoteParties) Withdraw(ctx context.Context) (*change.Proposal, error) {
	return call(ctx, r.c, withdrawChange, struct{}{}, nil)
}

func (r remoteParties) Finish(ctx context.Context, f change.Finishing) error {
	_, err := call(ctx, r.c, finishChange, f, nil)
	return err
}
