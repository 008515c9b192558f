package electioncmd

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/text/language"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
)

func newElectionCastCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var blank bool
	var slip, paper, in string
	cmd := &cobra.Command{
		Use:   "cast BALLOT VOTER {[QUESTION=]OPTION[,OPTION …] … | --blank}",
		Short: "Cast a vote for a voter at this desk",
		Long: `Casts a vote for a voter at this desk, and prints their slip. VOTER is a voter ID or a prefix of a
registration ID. Name questions and options by ID or exact label; omitted questions stay blank. A later vote by the same
voter replaces this one.

The code on the slip lets the voter find the vote and dispute it with "pyvnode election challenge". --slip writes the
slip to a file, as text or as HTML for a receipt printer or A4. --wait confirmed waits until the vote, the
registration and the ballot's opening are confirmed. A vote that is confirmed after the closing can still be too late,
so the voter should look it up with the code to see whether it is safe.`,
		Example: `  pyvnode election cast 4f1d22 10231 ana
  pyvnode election cast 4f1d22 10231 chair=ana fee=yes --wait confirmed
  pyvnode election cast 4f1d22 10231 --blank --slip slip.html`,
		Args: terminal.Arguments(cobra.MinimumNArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if blank == (len(args) > 2) {
				return terminal.UsageError("give a choice, or --blank for a blank vote", terminal.HelpHint(cmd))
			}
			if !slices.Contains(cards.Papers(), cards.Paper(paper)) {
				return terminal.UsageError("--paper: want 80mm, a4 or text", "")
			}
			spoken, err := cli.ParseLanguage(in)
			if err != nil {
				return err
			}
			if slip != "" {
				w.Then = func(done *ballots.Acted) error { return writeSlip(a, slip, cards.Paper(paper), spoken, done) }
			}
			return runAction(a, cmd, &w, ballots.Act{Action: election.ActionCast, Ballot: args[0], Voter: args[1], Chosen: args[2:]})
		},
	}
	cmd.Flags().BoolVar(&blank, "blank", false, "cast a blank vote")
	cmd.Flags().StringVar(&slip, "slip", "", "file for the slip; an existing one is replaced")
	cmd.Flags().StringVar(&paper, "paper", string(cards.Receipt), "paper format of the slip: 80mm, a4 or text")
	cli.AddLanguageFlag(cmd.Flags(), &in, "the slip", ofBallot)
	w.AddFlags(cmd.Flags())
	return cmd
}

// writeSlip writes the slip of a vote that was cast.
func writeSlip(a *cli.App, name string, paper cards.Paper, spoken language.Tag, done *ballots.Acted) error {
	g, err := a.OwnGenesis()
	if err != nil {
		return err
	}
	var out bytes.Buffer
	of := registry.SlipOf(g, done, time.Now())
	of.Language = cmp.Or(spoken, of.Language)
	of.Challenge = problem.Commands(cli.CommandOf).Line(problem.ChallengeSlip, of.Ballot)
	if err := cards.Slip(&out, of, paper); err != nil {
		return err
	}
	if err := durable.WriteFile(name, out.Bytes(), 0o600); err != nil {
		return fmt.Errorf("the vote was cast, but its slip could not be written: %w", err)
	}
	return nil
}
