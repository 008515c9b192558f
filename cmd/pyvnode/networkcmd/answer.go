package networkcmd

import (
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

func newNetworkAnswerCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "answer INVITATION",
		Short: "Answer an invitation to become a party, or to replace your key",
		Long: `Answers an invitation, given as text or as a file, from the running node. A new party answers from a
node that has stored nothing yet, or that already reads the network. A party answers with its next key, which is created
if necessary.

Read the printed key to the parties that approve the change. Once they have, the node switches automatically. Until
then, a new node stores no records and founds no network. To stop waiting, run "pyvnode network withdraw --answer".`,
		Example: `  pyvnode network answer invitation.txt`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			text := args[0]
			if !strings.Contains(text, "pyvnode:") {
				raw, err := durable.ReadFile(text, founding.MaxInvitation)
				if err != nil {
					return err
				}
				text = string(raw)
			}
			var answered *change.Answered
			err := a.WithClient(cmd.Context(), func(c *localapi.Client) (err error) {
				answered, err = localapi.Call(cmd.Context(), c, operations.AnswerInvitation, text, nil)
				return err
			})
			if err != nil {
				return err
			}
			return a.Show(answered, answerRows(answered)...)
		},
	}
}

func answerRows(a *change.Answered) [][2]string {
	rows := [][2]string{{"invited by", a.From}, {"invited to", a.Network + ", " + a.Fingerprint.String()}, {"party", a.Party}, {"key", a.Key.String()}}
	if a.Expired {
		rows = append(rows, [2]string{"expired", "the parties have changed without this key; ask for a new invitation"})
	}
	return rows
}
