package legacycmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records/intake"
)

var policyMeanings = map[original.PersonalPolicy]string{
	original.PersonalAllowed: "this node publishes votes with names or birth dates from original programs",
	original.PersonalRefused: "this node refuses votes with names or birth dates from original servers, and in a public network also from original clients",
}

func newPersonalVotesCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "personal-votes [ANSWER]",
		Short: "Show or decide whether votes with personal data are published",
		Long: `The original's programs can put a voter's name and birth date into a vote, and nothing can be removed from the
ledger. ANSWER, yes or no, says whether this node may publish such votes. Without it, the command shows the current one,
which starts as no.

The answer applies at once to imports, to records that the node fetches from an original server or that one pushes, and
to "pyvnode legacy sync" with this node as its target. In a public network, it also applies to original clients. A ballot
that this node serves decides for itself whether original clients may send such votes.

An import that refuses such a vote sets the answer to no, and one with --personal sets it to yes. After changing it to
yes, import or sync again to get the votes that were refused.`,
		Example: `  pyvnode legacy personal-votes
  pyvnode legacy personal-votes yes`,
		Args:    terminal.Arguments(cobra.MaximumNArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := a.OwnGenesis(); err != nil {
				return err
			}
			if len(args) > 0 {
				answer := original.PersonalPolicy(args[0])
				if answer != original.PersonalAllowed && answer != original.PersonalRefused {
					return terminal.UsageError(fmt.Sprintf("the answer is %q; yes and no are allowed", answer), "")
				}
				if err := setPolicy(cmd.Context(), a, answer); err != nil {
					return err
				}
			}

			policy := original.ReadPersonalPolicy(a.Config.Data())
			result := map[string]original.PersonalPolicy{"publish": policy}
			return a.Say(result, "%s: %s", policy, policyMeanings[policy])
		},
	}
}

func setPolicy(ctx context.Context, a *cli.App, policy original.PersonalPolicy) error {
	return operations.DecidePersonal.Do(ctx, a.Caller(), "", func(n *operations.Note) error {
		n.Detail = "publish: " + string(policy)
		return original.SetPersonalPolicy(a.Config.Data(), policy)
	})
}

// notePersonalRefusal is called when an import first refuses a vote with a name or a birth date. It
// warns that the vote may be in the ledger already, because the import refuses it without looking.
func notePersonalRefusal(ctx context.Context, a *cli.App) error {
	a.Talk("A vote that is refused for its personal data may be public already, through replication or an earlier import. "+
		"To find out: pyvnode have HEADER%s", a.DataFlag())
	return adoptPolicy(ctx, a, original.PersonalRefused)
}

// adoptPolicy saves an import's choice about votes with names or birth dates as the node's policy,
// and warns if the policy changes.
func adoptPolicy(ctx context.Context, a *cli.App, policy original.PersonalPolicy) error {
	before := original.ReadPersonalPolicy(a.Config.Data())
	if err := setPolicy(ctx, a, policy); err != nil {
		return err
	}
	if policy == before {
		return nil
	}

	other := original.PersonalAllowed
	if policy == other {
		other = original.PersonalRefused
	}
	a.PrintWarning(health.Warning{
		Reason:  "personal-votes",
		Message: "from now on, " + policyMeanings[policy],
		Hint:    fmt.Sprintf("to change that: pyvnode legacy personal-votes %s%s", other, a.DataFlag()),
	})
	return nil
}

func isPersonal(kind string, packed []byte) bool { return intake.CheckAnonymous(kind, packed) != nil }
