package nodecmd

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/access/audience"
	"pyvnode/node/localapi"
	"pyvnode/node/operations"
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

func newMemberLinkCmd(a *cli.App) *cobra.Command {
	var replace bool
	cmd := &cobra.Command{
		Use:   "member-link",
		Short: "Show or replace the link that opens a private network",
		Long: `Prints the running node's member link, and makes one if there is none. Its holder can read and download
all records of the private network, at every party. Each party has its own link.`,
		Example: `  pyvnode member-link
  pyvnode member-link --replace`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				link, err := localapi.MemberLink(cmd.Context(), c, replace)
				if err != nil {
					return err
				}
				if replace {
					a.Talk("The old link no longer works here. Parties that are offline accept it until they catch up.")
				}
				if a.JSON() {
					return terminal.PrintJSON(a.Stdout, link)
				}
				if link.URL == "" {
					a.Talk("This node has no public address. Members can type this code on another party's pages.")
				}
				_, err = fmt.Fprintln(a.Stdout, cmp.Or(link.URL, link.Code))
				return err
			})
		},
	}
	cmd.Flags().BoolVar(&replace, "replace", false, "revoke the link, and print a new one")
	return cmd
}
