package electioncmd

import (
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/count"
	"pyvnode/node/apps/ballots"
)

func newElectionEventsCmd(a *cli.App) *cobra.Command {
	var s cli.Source
	var q ballots.EventsQuestion
	var class, reason string
	cmd := &cobra.Command{
		Use:   "events BALLOT",
		Short: "List every event of a ballot, and whether it counts",
		Long: `Lists a ballot's events, each with one verdict: a class, such as counted or refused, and a reason. An
event is either a statement signed by a card, identified by its ID, or a record, identified by its ledger entry's hash.`,
		Example: `  pyvnode election events 4f1d22
  pyvnode election events 4f1d22 --class refused`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Ballot, q.Class, q.Reason = args[0], count.Class(class), count.Reason(reason)
			return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
				return a.Buffered(func(w io.Writer) error {
					p := a.ShowProgress()
					defer p.Stop()
					n := 0
					err := e.Events(cmd.Context(), q, p.Show, func(one *ballots.ToldEvent) error {
						p.Stop()
						n++
						return printEvent(a, w, n, one)
					})
					if err == nil && n == 0 && !a.JSON() {
						return terminal.PrintLine(w, "none")
					}
					return err
				})
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&class, "class", "", "only events of this class, such as counted or refused")
	flags.StringVar(&reason, "reason", "", "only events with this reason, such as not-in-time")
	flags.StringVar(&q.At, "at", "", "count as of this ledger entry: its place (ORIGIN/SEQ) or a hash prefix")
	s.AddFlags(flags)
	return cmd
}

// printEvent prints the nth event of a list, after the column headings if n is 1.
func printEvent(a *cli.App, w io.Writer, n int, e *ballots.ToldEvent) error {
	if a.JSON() {
		return terminal.PrintJSON(w, e)
	}
	widths := []int{14, 22, 9, 12, 0}
	if n == 1 {
		if err := terminal.Columns(w, widths, "CLASS", "REASON", "ACTION", "EVENT", "VOTER"); err != nil {
			return err
		}
	}
	return terminal.Columns(w, widths, string(e.Class), string(e.Reason), string(e.Action), e.Event.String()[:12], e.Voter)
}
