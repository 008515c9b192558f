package operations

import (
	"context"
	"strconv"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/services/unconfirmed"
)

// The operations that change a network's parties.
var (
	ShowChange = define(Spec{Socket: "/v1/parties/status"},
		func(ctx context.Context, _ *call, s change.Service, _ None) (*change.Status, error) {
			return s.Status(ctx)
		})
	InviteParty = define(changes("party invited", users.Admin).onSocket("/v1/parties/invite"),
		func(ctx context.Context, c *call, s change.Service, party string) (invitation string, err error) {
			c.On = party
			return s.Invite(ctx, party)
		})
	AnswerInvitation = define(changes("invitation answered", users.Admin).onSocket("/v1/parties/answer"),
		func(ctx context.Context, _ *call, s change.Service, invitation string) (*change.Answered, error) {
			return s.Answer(ctx, invitation)
		})
	ProposeChange = define(changes("change of parties proposed", users.Admin).onSocket("/v1/parties/propose"),
		func(ctx context.Context, c *call, s change.Service, plan change.Plan) (*change.Proposal, error) {
			return c.onProposal(s.Propose(ctx, plan))
		})
	ApproveChange = define(changes("change of parties approved", users.Admin).onSocket("/v1/parties/approve"),
		func(ctx context.Context, c *call, s change.Service, a change.Approval) (*change.Proposal, error) {
			return c.onProposal(s.Approve(ctx, a))
		})
	WithdrawChange = define(changes("change of parties withdrawn", users.Admin).onSocket("/v1/parties/withdraw"),
		func(ctx context.Context, _ *call, s change.Service, _ None) (*change.Proposal, error) {
			return s.Withdraw(ctx)
		})
	FinishChange = action(changes("change of parties finished", users.Admin).onSocket("/v1/parties/finish"),
		func(ctx context.Context, c *call, s change.Service, f change.Finishing) error {
			c.On = f.By
			return s.Finish(ctx, f)
		})
)

func (c *call) onProposal(p *change.Proposal, err error) (*change.Proposal, error) {
	if err == nil {
		c.On = p.Summary()
	}
	return p, err
}

// Writers write to the current network.
type Writers struct {
	Records records.Writer
	Books   books.Books
}

// The operations on records that a change of parties left behind.
var (
	Resubmit = define(Spec{Effect: Records, Needs: users.Admin},
		func(ctx context.Context, _ *call, to Writers, some []unconfirmed.Record) (left []unconfirmed.Record, err error) {
			return unconfirmed.Resubmit(ctx, some, to.Records, to.Books)
		})
	DismissUnconfirmed = action(changes("unconfirmed records dismissed", users.Admin),
		func(_ context.Context, c *call, _ None, all []unconfirmed.Record) error {
			c.Detail = strconv.Itoa(len(all))
			return unconfirmed.Dismiss(all)
		})
)
