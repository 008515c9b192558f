package nodecmd

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/serviceops"
)

func newMemberLinkCmd(a *cli.App) *cobra.Command {
	var replace, yes bool
	cmd := &cobra.Command{
		Use:   "member-link",
		Short: "Show or replace the link that opens a private network",
		Long: `Prints the running node's member link, and makes one if there is none. Its holder can read and download
all records of the private network, at every party. Each party has its own link.

Making or replacing the link ends the links in the result emails that this node has sent. If there are any,
the command warns first, and asks for confirmation at a terminal.`,
		Example: `  pyvnode member-link
  pyvnode member-link --replace`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				ends, err := localapi.Call(cmd.Context(), c, serviceops.EndsResultLinks, replace, nil)
				if err != nil {
					return err
				}
				if ends {
					if sure, err := a.ConfirmNewMemberLink(cmd.Context(), yes); err != nil || !sure {
						return err
					}
				}

				op := serviceops.ShowMemberLink
				if replace {
					op = serviceops.ReplaceMemberLink
				}
				link, err := localapi.Call(cmd.Context(), c, op, operations.None{}, nil)
				if err != nil {
					return err
				}
				a.WarnOfSuspension()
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
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask before ending the links in result emails")
	return cmd
}
