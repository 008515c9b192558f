package nodecmd

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/serviceops"
)

func newAudienceCmd(a *cli.App) *cobra.Command {
	var republish bool
	cmd := &cobra.Command{
		Use:   "audience [SUBJECT AUDIENCE]",
		Short: "Show or choose who may read votes and books",
		Long: `Lists the running node's votes, meetings and books with their audience. In a private network each is
for members until its owner chooses everyone. SUBJECT is a title or an ID, and AUDIENCE is members or everyone.

Everyone includes recorded votes and all of a book's entries. Going back to members cannot recall copies.

When a party's key is replaced, everything that it had opened to everyone goes back to members, because the key may
have been stolen. The list marks those subjects. Check them, and open them all again with --republish.`,
		Example: `  pyvnode audience
  pyvnode audience "Relief fund" everyone
  pyvnode audience --republish`,
		Args: terminal.Arguments(cobra.MaximumNArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				return terminal.UsageError("the audience is missing", "give members or everyone")
			}
			if republish && len(args) > 0 {
				return terminal.UsageError("--republish takes no subject", terminal.HelpHint(cmd))
			}
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				if republish {
					opened, err := localapi.Call(cmd.Context(), c, serviceops.Republish, operations.None{}, nil)
					if err != nil {
						return err
					}
					return printAudiences(a, "Nothing of this party has closed with an earlier key.", opened...)
				}
				if len(args) == 0 {
					all, err := localapi.Call(cmd.Context(), c, serviceops.ListAudiences, operations.None{}, nil)
					if err != nil {
						return err
					}
					return printAudiences(a, "There are no votes, meetings or books.", all...)
				}
				changed, err := localapi.Call(cmd.Context(), c, serviceops.SetAudience, serviceops.AudienceChoice{Subject: args[0], Audience: args[1]}, nil)
				if err != nil {
					return err
				}
				return printAudiences(a, "", *changed)
			})
		},
	}
	cmd.Flags().BoolVar(&republish, "republish", false, "open to everyone again what closed when this party's key was replaced")
	return cmd
}

func printAudiences(a *cli.App, ifNone string, all ...audience.ListedSubject) error {
	a.WarnOfSuspension()
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, map[string]any{"subjects": all})
	}
	if len(all) == 0 {
		a.Talk("%s", ifNone)
	}
	var rows [][2]string
	for _, s := range all {
		text := fmt.Sprintf("%.12s  %s %q", s.ID, s.Kind, s.Title)
		if s.Lapsed {
			text += " (for everyone until the key changed)"
		}
		rows = append(rows, [2]string{s.Audience, text})
	}
	if slices.ContainsFunc(all, func(s audience.ListedSubject) bool { return s.Lapsed && s.Own }) {
		rows = append(rows, [2]string{"hint", "to open the marked ones again, run: pyvnode audience --republish"})
	}
	return terminal.Pairs(a.Stdout, rows...)
}
