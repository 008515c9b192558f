package electioncmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
)

func newElectionListCmd(a *cli.App) *cobra.Command {
	var s cli.Source
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List ballots",
		Long: `Lists the ballots in this node's ledger, in the order in which they were defined, with the state of each. A ballot is
official if it is in the log of its registrar, and the genesis document names that registrar. Others are listed
separately.`,
		Example: `  pyvnode election list
  pyvnode election list --in all.entries`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
				p := a.ShowProgress()
				defer p.Stop()
				ballots, err := e.List(cmd.Context(), ballots.ListBallots{Earlier: true}, p.Show)
				p.Stop()
				if err != nil {
					return err
				}
				return ballotTable.Print(a, ballots)
			})
		},
	}
	s.AddFlags(cmd.Flags())
	return cmd
}

var ballotTable = cli.Table[ballots.ListedBallot]{
	Heads:  []string{"BALLOT", "STATUS", "REGISTERED", "VOTED", "TITLE"},
	Widths: []int{8, 8, 10, 7, 0},
	Row: func(b ballots.ListedBallot) (cells, details []string) {
		title := b.Title
		if b.Test {
			title += " (a rehearsal)"
		}
		if b.EndedAs != "" {
			title += " (" + b.EndedAs + " when the parties changed)"
		} else if b.Hidden {
			title += " (secret; its count is not open)"
		} else if b.Decryption.Doubtful() {
			title += " (totals " + string(b.Decryption) + ")"
		}

		cells = []string{b.Short(), string(b.Phase), fmt.Sprint(b.Registered), fmt.Sprint(b.Voted), title}
		if !b.Official {
			cells[1], cells[2], cells[3] = "-", "-", "-"
		}
		if b.Why != "" {
			details = []string{b.Why}
		}
		return cells, details
	},
}
