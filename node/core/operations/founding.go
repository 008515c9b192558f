package operations

import (
	"context"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/network/founding"
)

// Inputs of the operations that found a network.
type (
	// NetworkPlan names a new network, this node's party and the parties to invite.
	NetworkPlan struct {
		Network, Party string
		Others         []string
		Public         bool // anybody may read
	}
	// GuestPhrase is the words that an invited party has read out.
	GuestPhrase struct {
		ID     string
		Phrase founding.Phrase
	}
	// Acceptance accepts an invitation in the name of a party.
	Acceptance struct {
		Invitation *founding.Invitation
		Party      string
	}
)

// The operations that found a network with others.
var (
	InviteGuest   = onName(Changing("party invited", users.Admin), (*founding.Service).Invite)
	RenewGuest    = onName(Changing("invitation renewed", users.Admin), (*founding.Service).Renew)
	UninviteGuest = onName(Changing("invitation withdrawn", users.Admin), (*founding.Service).Uninvite)

	PlanNetwork = Action(&Table, Changing("network planned", users.Admin),
		func(_ context.Context, c *Call, s *founding.Service, in NetworkPlan) error {
			c.On = in.Network
			return s.Begin(in.Network, in.Party, in.Others, in.Public)
		})
	AbandonNetwork = Action(&Table, Changing("network abandoned", users.Admin),
		func(_ context.Context, _ *Call, s *founding.Service, _ None) error {
			return s.Abandon()
		})
	ConfirmGuest = Action(&Table, Changing("party confirmed", users.Admin),
		func(_ context.Context, c *Call, s *founding.Service, in GuestPhrase) error {
			c.On = in.ID
			return s.Confirm(in.ID, in.Phrase)
		})
	ComparePhrase = Action(&Table, Changing("words compared", users.Admin),
		func(_ context.Context, c *Call, s *founding.Service, same bool) error {
			c.On = "others"
			if same {
				c.On = "the same"
			}
			return s.Compared(same)
		})
	AcceptInvitation = Action(&Table, Changing("invitation answered", users.Admin),
		func(ctx context.Context, c *Call, s *founding.Service, in Acceptance) error {
			c.On = in.Invitation.Network
			c.Detail = in.Invitation.From
			if in.Invitation.Founded != nil {
				return s.JoinFounded(ctx, in.Invitation)
			}
			return s.Answer(ctx, in.Invitation, in.Party)
		})
)
