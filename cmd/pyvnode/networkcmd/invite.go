package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

func newNetworkInviteCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "invite PARTY",
		Short: "Invite a new party, or the new key of a party",
		Long: `Prints an invitation for the party with this name, which answers it with "pyvnode network answer" or in its console. The
answer proves that the party holds its key. You can then propose to add the party or, if it is one already, to replace
its key. Inviting a party again replaces its earlier invitation.`,
		Example: `  pyvnode network invite "Oak Party" > invitation.txt`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var text string
			err := a.WithClient(cmd.Context(), func(c *localapi.Client) (err error) {
				text, err = localapi.Call(cmd.Context(), c, operations.InviteParty, args[0], nil)
				return err
			})
			if err != nil {
				return err
			}
			result := struct {
				Invitation string `json:"invitation"`
			}{text}
			return a.Say(result, "%s", text)
		},
	}
}
