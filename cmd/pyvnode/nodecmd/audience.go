package nodecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/operations"
)

func newAudienceCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "audience [SUBJECT AUDIENCE]",
		Short: "Show or choose who may read votes and books",
		Long: `Lists the running node's votes, meetings and books with their audience. In a private network each is
for members until its owner chooses everyone. SUBJECT is a title or an ID, and AUDIENCE is members or everyone.

Everyone includes recorded votes and all of a book's entries. Going back to members cannot recall copies.`,
		Example: `  pyvnode audience
  pyvnode audience "Relief fund" everyone`,
		Args: terminal.Arguments(cobra.MaximumNArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				return terminal.UsageError("the audience is missing", "give members or everyone")
			}
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				if len(args) == 0 {
					all, err := localapi.Audiences(cmd.Context(), c)
					if err != nil {
						return err
					}
					return printAudiences(a, all...)
				}
				changed, err := localapi.SetAudience(cmd.Context(), c, operations.AudienceChoice{Subject: args[0], Audience: args[1]})
				if err != nil {
					return err
				}
				return printAudiences(a, *changed)
			})
		},
	}
}

func printAudiences(a *cli.App, all ...audience.ListedSubject) error {
	a.WarnOfSuspension()
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, map[string]any{"subjects": all})
	}
	if len(all) == 0 {
		a.Talk("There are no votes, meetings or books.")
	}
	var rows [][2]string
	for _, s := range all {
		rows = append(rows, [2]string{s.Audience, fmt.Sprintf("%.12s  %s %q", s.ID, s.Kind, s.Title)})
	}
	return terminal.Pairs(a.Stdout, rows...)
}
