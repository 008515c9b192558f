package networkcmd

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

// bookRoleFlags assign the roles of books. Each value has the form BOOK=VALUE.
var bookRoleFlags = []struct {
	name, usage string
	set         func(*change.BookRoles, string)
}{
	{"book-writer", "BOOK=PARTY: new writer of a book whose writer leaves", func(b *change.BookRoles, v string) { b.Writer = v }},
	{"book-trustee", "BOOK=PARTY: new trustee of a book; repeat for more", func(b *change.BookRoles, v string) { b.Trustees = append(b.Trustees, v) }},
	{"book-approver", "BOOK=PARTY: new approver of a book's large payments", func(b *change.BookRoles, v string) { b.Approver = v }},
	{"book-above", "BOOK=AMOUNT: approval threshold, such as \"500 EUR\"", func(b *change.BookRoles, v string) { b.Above = append(b.Above, v) }},
}

func parseBookRoles(cmd *cobra.Command) (all []change.BookRoles, err error) {
	for _, flag := range bookRoleFlags {
		texts, err := cmd.Flags().GetStringArray(flag.name)
		if err != nil {
			return nil, err
		}
		for _, text := range texts {
			book, value, ok := cutLast(text, "=")
			if !ok {
				return nil, terminal.UsageError(fmt.Sprintf("--%s: %q does not begin with BOOK=", flag.name, text), terminal.HelpHint(cmd))
			}
			i := slices.IndexFunc(all, func(b change.BookRoles) bool { return b.Book == book })
			if i < 0 {
				i, all = len(all), append(all, change.BookRoles{Book: book})
			}
			flag.set(&all[i], value)
		}
	}
	return all, nil
}

func newNetworkProposeCmd(a *cli.App) *cobra.Command {
	var plan change.Plan
	var strength int
	cmd := &cobra.Command{
		Use:   "propose",
		Short: "Propose to add or remove parties, or to replace keys",
		Long: `Proposes a change of the network's parties, which also counts as this party's approval. Every new key
must first have answered "pyvnode network invite"; to replace this node's own key, run "pyvnode identity --next"
instead.

Read the proposal's ID to the other parties. Once a quorum has approved and no ballot is open, all nodes switch
automatically. A single party needs nobody's approval. On a terminal the command asks first.`,
		Example: `  pyvnode network propose --add "Oak Party"
  pyvnode network propose --replace Auditors
  pyvnode network propose --remove Treasurer --book-writer "Relief fund=Board"`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if plan.Books, err = parseBookRoles(cmd); err != nil {
				return err
			}
			if cmd.Flags().Changed("strength") {
				plan.Strength = &strength
			}
			return confirmProposal(cmd.Context(), a, "Propose this change?", plan.DryRun,
				func(c *localapi.Client, dryRun bool) (*change.Proposal, error) {
					plan.DryRun = dryRun
					return localapi.Call(cmd.Context(), c, operations.ProposeChange, plan, nil)
				})
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&plan.Add, "add", nil, "invited party to add; repeat for more")
	flags.StringArrayVar(&plan.Replace, "replace", nil, "party whose key to replace; repeat for more")
	flags.StringArrayVar(&plan.Remove, "remove", nil, "party to remove; repeat for more")
	flags.StringVar(&plan.Name, "name", "", "new display name of the network")
	flags.StringVar(&plan.Party, "party", "", "new display name of this node's party")
	flags.IntVar(&plan.Quorum, "quorum", 0, "how many cosigners confirm an entry (default: as for a new network, if their number changes)")
	flags.IntVar(&strength, "strength", 0, "lower the proof of work to this many zero hex digits; 0 ends it (default: unchanged)")
	flags.StringArrayVar(&plan.Abandon, "abandon", nil, "party whose unfinished ballots are interrupted rather than awaited; repeat for more")
	for _, flag := range bookRoleFlags {
		flags.StringArray(flag.name, nil, flag.usage)
	}
	flags.BoolVar(&plan.Private, "private", false, "make the network private, for good: only parties, admitted observers and members may read")
	flags.BoolVar(&plan.Force, "force", false, "propose although this party has approved a proposal whose proposer is gone")
	flags.BoolVar(&plan.DryRun, "dry-run", false, "show the change without proposing it")
	return cmd
}
