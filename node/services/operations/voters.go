package operations

import (
	"cmp"
	"context"
	"io"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/mail"
)

// Inputs of the operations on voters and members.
type (
	// Roll is a voter list. Without a file, the kept member list is used.
	Roll struct {
		registry.EnterRoll
		File io.Reader
	}
	// Registration registers a person from the vault. Without Keep, it is a dry run.
	Registration struct {
		Entry *vault.Entry
		By    string
		Keep  func(*cards.About, *cards.Voter) error
	}
	// NewCard replaces a voter's card. Keep stores the new one before it is registered.
	NewCard struct {
		registry.Reissue
		Keep func(*cards.About, *cards.Voter) error
	}
	// MemberUpdate is a compared member list, with the user's answers.
	MemberUpdate struct {
		Update        *members.Update
		Agreed        string
		RemoveMissing bool
	}
)

var rollRecords = Spec{Effect: Records, Needs: users.Officer}

// The operations on a ballot's voters and their cards.
var (
	GiveProxy = unary((*registry.Registry).GiveProxy, rollRecords)
	// HandOverCard changes the proxy of a voter who has a card.
	HandOverCard = define(changes("card handed over", users.Officer),
		func(ctx context.Context, c *call, s mail.Sender, in registry.Proxy) (done *mail.Handover, err error) {
			c.On = in.Ballot
			err = c.Vault.Use(func(v *vault.Vault) (err error) {
				done, err = s.HandOver(ctx, v, in)
				return err
			})
			return done, err
		})

	RegisterVoter = define(rollRecords,
		func(ctx context.Context, c *call, r *registry.Registry, in Registration) (*ballots.Acted, error) {
			return r.Register(ctx, in.Entry, in.By, c.Progress, in.Keep)
		})
	ReissueCard = define(rollRecords,
		func(ctx context.Context, c *call, r *registry.Registry, in NewCard) (*ballots.Acted, error) {
			return r.Reissue(ctx, in.Reissue, c.Progress, in.Keep)
		})
	EnterRoll = define(changes("election roll", users.Officer),
		func(ctx context.Context, c *call, r *registry.Registry, in Roll) (*registry.Entered, error) {
			c.On = in.Ballot
			if in.File == nil {
				return r.EnterMembers(ctx, in.EnterRoll, c.Progress)
			}
			return r.EnterRoll(ctx, in.File, in.EnterRoll, c.Progress)
		})
	AddMember = define(changes("member added to a vote", users.Officer),
		func(ctx context.Context, c *call, r *registry.Registry, in registry.Addition) (*registry.Added, error) {
			c.On = in.Ballot
			added, err := r.AddMember(ctx, in)
			if err == nil && added.VoterID == "" { // nothing was written
				c.What = ""
			}
			return added, err
		})
	MoveVoters = define(changes("election move", users.Officer),
		func(ctx context.Context, c *call, r *registry.Registry, in registry.Moving) (*registry.Moved, error) {
			c.On = in.Ballot
			return r.Move(ctx, in, c.Progress)
		})
	ExportVoters = define(exports("election voters", users.Officer),
		func(ctx context.Context, c *call, r *registry.Registry, of registry.OfVoters) ([]registry.NamedVoter, error) {
			c.On = of.Ballot
			if r.Vault == nil { // only IDs, which are public
				c.What = ""
			}
			return r.Voters(ctx, of, c.Progress)
		})
	RemindVoters = define(exports("election remind", users.Officer),
		func(ctx context.Context, c *call, r *registry.Registry, ballot string) (*registry.Reminders, error) {
			c.On = ballot
			out, err := r.Remind(ctx, ballot, c.Progress)
			if err == nil {
				c.On = out.Ballot.ID.String()
				c.Detail = problem.Plural(out.Voters, "voter", "voters")
			}
			return out, err
		})
	PrintCards = action(changes("election cards", users.Officer),
		func(_ context.Context, c *call, out *registry.Printout, render func() error) error {
			c.On = out.Ballot.ID.String()
			c.Detail = problem.Plural(len(out.Voters), "card", "cards")
			return render()
		})
	RefreshCardFiles = define(exports("election cards updated", users.Officer),
		func(_ context.Context, c *call, files registry.CardFiles, b *ballots.BallotStatus) (registry.Refreshed, error) {
			c.On = b.ID.String()
			return files.Refresh(b)
		})
	DeleteCodes = action(changes("election cards removed", users.Officer),
		func(ctx context.Context, c *call, data string, b *ballots.BallotStatus) error {
			c.On = b.ID.String()
			return registry.DeleteCodes(ctx, data, b.First())
		})
)

// The operations on the member list.
var (
	ImportMembers = action(changes("members import", users.Officer),
		func(ctx context.Context, c *call, v *vault.Vault, in MemberUpdate) error {
			c.Detail = in.Update.Summary()
			return in.Update.Apply(ctx, v, in.Agreed, in.RemoveMissing)
		})
	ExportMembers = define(exports("members list", users.Officer),
		func(_ context.Context, _ *call, v *vault.Vault, _ None) ([]members.Member, error) {
			return members.List(v)
		})
	SaveMember = action(changes("member saved", users.Officer),
		func(ctx context.Context, c *call, v *vault.Vault, m members.Member) error {
			id, err := members.Save(ctx, v, m)
			c.On = cmp.Or(m.ID, id).String()
			return err
		})
	RemoveMember = define(changes("member removed", users.Officer), erase)
)
