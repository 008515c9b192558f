package ballotops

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
	"pyvnode/node/core/operations"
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
		Update  *members.Update
		Agreed  string
		Missing members.Fate
		// AcceptRisk lets members who leave the list keep their cards for ballots that have not opened.
		AcceptRisk bool
	}
)

var rollRecords = operations.Spec{Effect: operations.Records, Needs: users.Officer}

// The operations on a ballot's voters and their cards.
var (
	GiveProxy     = operations.Unary(&Table, (*registry.Registry).GiveProxy, rollRecords)
	RegisterVoter = operations.Define(&Table, rollRecords,
		func(ctx context.Context, c *operations.Call, r *registry.Registry, in Registration) (*ballots.Acted, error) {
			return r.Register(ctx, in.Entry, in.By, c.Progress, in.Keep)
		})
	ReissueCard = operations.Define(&Table, rollRecords,
		func(ctx context.Context, c *operations.Call, r *registry.Registry, in NewCard) (*ballots.Acted, error) {
			return r.Reissue(ctx, in.Reissue, c.Progress, in.Keep)
		})
	EnterRoll = operations.Define(&Table, operations.Changing("election roll", users.Officer),
		func(ctx context.Context, c *operations.Call, r *registry.Registry, in Roll) (*registry.Entered, error) {
			c.On = in.Ballot
			if in.File == nil {
				return r.EnterMembers(ctx, in.EnterRoll, c.Progress)
			}
			return r.EnterRoll(ctx, in.File, in.EnterRoll, c.Progress)
		})
	AddMember = operations.Define(&Table, operations.Changing("member added to a vote", users.Officer),
		func(ctx context.Context, c *operations.Call, r *registry.Registry, in registry.Addition) (*registry.Added, error) {
			c.On = in.Ballot
			added, err := r.AddMember(ctx, in)
			if err == nil && added.VoterID == "" { // nothing was written
				c.What = ""
			}
			return added, err
		})
	MoveVoters = operations.Define(&Table, operations.Changing("election move", users.Officer),
		func(ctx context.Context, c *operations.Call, r *registry.Registry, in registry.Moving) (*registry.Moved, error) {
			c.On = in.Ballot
			return r.Move(ctx, in, c.Progress)
		})
	ExportVoters = operations.Define(&Table, operations.Exporting("election voters", users.Officer),
		func(ctx context.Context, c *operations.Call, r *registry.Registry, of registry.OfVoters) ([]registry.NamedVoter, error) {
			c.On = of.Ballot
			if r.Vault == nil { // only IDs, which are public
				c.What = ""
			}
			return r.Voters(ctx, of, c.Progress)
		})
	RemindVoters = operations.Define(&Table, operations.Exporting("election remind", users.Officer),
		func(ctx context.Context, c *operations.Call, r *registry.Registry, ballot string) (*registry.Reminders, error) {
			c.On = ballot
			out, err := r.Remind(ctx, ballot, c.Progress)
			if err == nil {
				c.On = out.Ballot.ID.String()
				c.Detail = problem.Plural(out.Voters, "voter", "voters")
			}
			return out, err
		})
	PrintCards = operations.Action(&Table, operations.Changing("election cards", users.Officer),
		func(_ context.Context, c *operations.Call, out *registry.Printout, render func() error) error {
			c.On = out.Ballot.ID.String()
			c.Detail = problem.Plural(len(out.Voters), "card", "cards")
			return render()
		})
	RefreshCardFiles = operations.Define(&Table, operations.Exporting("election cards updated", users.Officer),
		func(_ context.Context, c *operations.Call, files registry.CardFiles, b *ballots.BallotStatus) (registry.Refreshed, error) {
			c.On = b.ID.String()
			return files.Refresh(b)
		})
	DeleteCodes = operations.Action(&Table, operations.Changing("election cards removed", users.Officer),
		func(ctx context.Context, c *operations.Call, data string, b *ballots.BallotStatus) error {
			c.On = b.ID.String()
			return registry.DeleteCodes(ctx, data, b.First())
		})
)

// The operations on the member list.
var (
	ImportMembers = operations.Action(&Table, operations.Changing("members import", users.Officer),
		func(ctx context.Context, c *operations.Call, r *registry.Registry, in MemberUpdate) error {
			c.Detail = in.Update.Summary()
			if !in.AcceptRisk {
				if err := r.CheckLeavers(ctx, in.Update.Leavers(in.Missing)); err != nil {
					return err
				}
			}
			return in.Update.Apply(ctx, r.Vault, in.Agreed, in.Missing)
		})
	ExportMembers = operations.Define(&Table, operations.Exporting("members list", users.Officer),
		func(_ context.Context, _ *operations.Call, v *vault.Vault, _ operations.None) ([]members.Member, error) {
			return members.List(v)
		})
	SaveMember = operations.Action(&Table, operations.Changing("member saved", users.Officer),
		func(ctx context.Context, c *operations.Call, v *vault.Vault, in MemberEdit) error {
			c.On = in.ID.String()
			if !in.HasNamesake {
				if err := members.CheckNamesakes(v, in.Member); err != nil {
					return err
				}
			}
			id, err := members.Save(ctx, v, in.Member)
			c.On = cmp.Or(in.ID, id).String()
			return err
		})
)

// MemberEdit is a new or changed member of the member list.
type MemberEdit struct {
	members.Member
	HasNamesake bool // the user has confirmed that a member of the same name is another person
}

// ExportToOriginal writes a ballot and its voters for the original's desktop programs.
var ExportToOriginal = operations.Define(&Table, operations.Exporting("election export", users.Officer),
	func(ctx context.Context, c *operations.Call, e ballots.Elections, to registry.ToOriginal) (*registry.ForOriginal, error) {
		c.On = to.Ballot
		if to.Vault == nil { // only IDs, which are public
			c.What = ""
		}
		return registry.ExportToOriginal(ctx, e, to, c.Progress)
	})
