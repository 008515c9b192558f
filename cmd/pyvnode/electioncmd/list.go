package electioncmd

import (
	"fmt"
	"io"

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
				return a.Buffered(func(w io.Writer) error { return printBallots(a, w, ballots) })
			})
		},
	}
	s.AddFlags(cmd.Flags())
	return cmd
}

func printBallots(a *cli.App, w io.Writer, ballots []ballots.ListedBallot) error {
	if a.JSON() {
		return terminal.EachJSON(w, ballots)
	}
	if len(ballots) == 0 {
		return terminal.PrintLine(w, "none")
	}
	widths := []int{8, 8, 10, 7, 0}
	if err := terminal.Columns(w, widths, "BALLOT", "STATUS", "REGISTERED", "VOTED", "TITLE"); err != nil {
		return err
	}
	for _, b := range ballots {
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
		cells := []string{b.Short(), string(b.Phase), fmt.Sprint(b.Registered), fmt.Sprint(b.Voted), title}
		if !b.Official {
			cells[1], cells[2], cells[3] = "-", "-", "-"
		}
		if err := terminal.Columns(w, widths, cells...); err != nil {
			return err
		}
		if b.Why != "" {
			if err := terminal.Indented(w, b.Why); err != nil {
				return err
			}
		}
	}
	return nil
}
