package serviceops

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/services/mail"
)

// Opener holds the services that [OpenAndSend] uses.
type Opener struct {
	Registry registry.Registry // without a vault: the caller's is used
	Address  operations.Address
	Mail     *mail.Service
}

// Opening is a saved draft to open for the whole member list.
type Opening struct {
	Draft  uuid.UUID
	Ballot ballots.BallotDraft
	Email  bool   // otherwise the officer prints the cards
	Note   string // see [mail.Mailing.Note]
}

// OpenAndSend takes a draft to an open ballot whose cards are queued for email, and then deletes the draft.
//
// It keeps no state of its own. Each step finds in the ledger or the outbox whether it is done, so a
// repeated call continues after a crash or a failure. Calls for one draft must not overlap.
var OpenAndSend = operations.Action(&Table, operations.Changing("open and send", users.Officer),
	func(ctx context.Context, c *operations.Call, o Opener, in Opening) error {
		c.On = in.Draft.String()
		return c.Vault.Use(func(v *vault.Vault) error {
			o.Registry.Vault = v
			return o.run(ctx, c.Caller, in)
		})
	})

func (o *Opener) run(ctx context.Context, c operations.Caller, in Opening) error {
	b, err := drafts.Published(ctx, o.Registry.Elections, in.Draft)
	if err != nil {
		return err
	}
	if b == nil || b.Opened == nil {
		if err := o.check(ctx, in); err != nil {
			return err
		}
	}

	if b == nil {
		if b, err = o.publish(ctx, c, in); err != nil {
			return fmt.Errorf("publish the vote: %w", err)
		}
	}
	if b.Opened == nil {
		if err := o.open(ctx, c, b.ID.String()); err != nil {
			return fmt.Errorf("open the vote: %w", err)
		}
	}
	if in.Email && b.Closing == nil {
		sender := mail.Sender{Service: o.Mail, Elections: o.Registry.Elections}
		if err := SendMail.Do(ctx, c, sender, mail.Mailing{Kind: mail.Card, Of: b.ID.String(), Note: in.Note}); err != nil {
			return fmt.Errorf("email the cards: %w", err)
		}
	}
	return ballotops.DeleteDraft.Do(ctx, c, c.Data, in.Draft)
}

// check finds the problems that would keep members from voting, before anything irreversible is done.
func (o *Opener) check(ctx context.Context, in Opening) error {
	if end, err := time.Parse(time.RFC3339, in.Ballot.Closes); err == nil && end.Before(time.Now()) {
		return problem.Refuse(problem.ClassUsage, "bad-time", "choose a later one", "the deadline has passed")
	}

	list, err := members.List(o.Registry.Vault)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return members.ErrEmpty
	}

	address := o.Address.Test(ctx)
	switch err := address.Err(); {
	case err != nil:
		return err
	case address.URL == "":
		return problem.Refuse(problem.ClassUsage, "no-address", "choose where members vote", "there is no voting page yet")
	case address.AwaitsPhone():
		return health.ErrNoPhone
	case in.Email:
		return o.Mail.CheckMailbox(ctx)
	}
	return nil
}

// publish defines the ballot. A sole trustee makes its key in the same step.
func (o *Opener) publish(ctx context.Context, c operations.Caller, in Opening) (*ballots.BallotStatus, error) {
	in.Ballot.UUID = in.Draft.String()
	define := ballots.Act{Action: election.ActionDefine, Draft: &in.Ballot}
	if err := ballotops.ActInBallot.Do(ctx, c, o.Registry.Elections, define); err != nil {
		return nil, err
	}
	return drafts.Published(ctx, o.Registry.Elections, in.Draft)
}

// open registers the members who are not on the roll yet, and opens voting.
func (o *Opener) open(ctx context.Context, c operations.Caller, ballot string) error {
	everybody := ballotops.Roll{EnterRoll: registry.EnterRoll{Ballot: ballot, StoreCodes: true}}
	entered, err := ballotops.EnterRoll.Run(ctx, c, &o.Registry, everybody)
	if err != nil {
		return err
	}
	if entered.Unlisted > 0 { // the list was edited after an interruption
		return problem.Refuse(problem.ClassFailure, "changed", "remove them from the vote, then continue",
			"%s in this vote, but no longer on the member list", problem.Plural(entered.Unlisted, "person is", "people are"))
	}
	return ballotops.ActInBallot.Do(ctx, c, o.Registry.Elections, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
}
