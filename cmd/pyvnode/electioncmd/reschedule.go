package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
)

func newElectionRescheduleCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var zone string
	var autoclose bool
	cmd := &cobra.Command{
		Use:   "reschedule BALLOT [TIME]",
		Short: "Move the planned end of a ballot",
		Long: `Moves the planned end of a ballot, also while people vote. Everybody can see the old time, the new one, and when it was moved.

The planned end is what voters are told. Voting goes on until the end is announced with "pyvnode election closing", unless the ballot
closes by itself: with --autoclose this node announces the end at that time, waits for the others, and closes the ballot. If it is off
then, it does so as soon as it runs. --autoclose=false leaves it to you again.

A new end, and any automatic one, must be in the future.`,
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
