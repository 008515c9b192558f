package electioncmd

import (
	"bytes"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

func newElectionChallengeCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var text string
	cmd := &cobra.Command{
		Use:   "challenge BALLOT [CODE] --text TEXT",
		Short: "Publish a voter's objection to a vote that a desk wrote",
		Long: `Publishes a voter's objection that a desk recorded their vote wrongly. CODE is on the voter's slip; if
omitted, it is read from standard input. Any node can publish an objection. It is shown with the result, and does not
change the count.`,
		Example: `  pyvnode election challenge 4f1d22 K7QF2-... --text "I chose Ben"`,
		Args:    terminal.Arguments(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if strings.TrimSpace(text) == "" {
				return terminal.UsageError("--text is required: describe what is wrong with the vote", "")
			}
			var code string
			if len(args) == 2 {
				code = args[1]
			} else {
				raw, err := io.ReadAll(io.LimitReader(a.Stdin, 1<<10))
				if err != nil {
					return err
				}
				code = string(bytes.TrimSpace(raw))
			}
			return runAction(a, cmd, &w, ballots.Act{Action: election.ActionChallenge, Ballot: args[0], Code: code, Text: text})
		},
	}
	cmd.Flags().StringVar(&text, "text", "", "what is wrong with the vote, in the voter's words")
	w.AddFlags(cmd.Flags())
	return cmd
}
