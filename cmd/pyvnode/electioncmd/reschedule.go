package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

func newElectionRescheduleCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var zone string
	var autoclose bool
	cmd := &cobra.Command{
		Use:   "reschedule BALLOT [TIME]",
		Short: "Move the planned end of a ballot",
		Long: `Changes a ballot's planned end, even during voting. The old time, the new time and the time of the
change are in the ledger.

This node ends voting and closes the ballot at that time, unless an outage has kept members from voting. With
--autoclose=false, voting continues until you run "pyvnode election closing". A ballot that already has a planned end
keeps that choice, unless you give the flag.

A new or automatic end must be in the future.`,
		Example: `  pyvnode election reschedule 4f1d22 "2026-12-01 21:00"
  pyvnode election reschedule 4f1d22 2026-12-01T21:00:00+01:00 --autoclose
  pyvnode election reschedule 4f1d22 --autoclose=false`,
		Args: terminal.Arguments(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			act := ballots.Act{Action: election.ActionReschedule, Ballot: args[0], Zone: zone}
			if len(args) > 1 {
				act.Closes = args[1]
			}
			if cmd.Flags().Changed("autoclose") {
				act.Autoclose = &autoclose
			}
			if act.Closes == "" && act.Autoclose == nil {
				return terminal.UsageError("an end time or --autoclose is required", terminal.HelpHint(cmd))
			}
			return runAction(a, cmd, &w, act)
		},
	}
	cmd.Flags().StringVar(&zone, "zone", "", "name of the time zone of TIME (default: that of the ballot)")
	cmd.Flags().BoolVar(&autoclose, "autoclose", false, "close the ballot automatically at that time")
	w.AddFlags(cmd.Flags())
	return cmd
}
