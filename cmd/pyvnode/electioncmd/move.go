package electioncmd

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

func newElectionMoveCmd(a *cli.App) *cobra.Command {
	var r rollRegistry
	var w cli.ActionFlags
	var ask registry.Moving
	cmd := &cobra.Command{
		Use:   "move BALLOT {--from DESK | VOTER …} --to DESK",
		Short: "Move voters to another desk, or to cards",
		Long: `Moves some or all voters of a desk, for example after it breaks down. DESK is a desk's name, its peer
ID, or "card". VOTER is a voter ID, a prefix of a registration ID, or a vault entry ID. Use --dry-run first to see how
many voters would move, and how many of them have voted.

An earlier vote counts until the voter votes at the new desk or with the new card. Only votes that a broken desk never
sent to another party are missing: if its disk is readable, export its ledger and import it here. The result lists
voters moved after the opening separately.

Moving voters to cards requires --cards. For voters moved to a desk, --cards writes letters that say where to vote. The
files cover everyone moved with that directory; delete them once delivered. Rerun the command to resume after an
interruption.`,
		Example: `  pyvnode election move 4f1d22 --from "Town hall" --to "Branch South" --dry-run
  pyvnode election move 4f1d22 --from "Town hall" --to card --cards moved --page https://vote.example.org/
  pyvnode election move 4f1d22 10231 --to "Town hall"`,
		Args: terminal.Arguments(cobra.MinimumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			ask.Ballot, ask.Voters, ask.DryRun = args[0], args[1:], w.DryRun
			if ask.To == "" || (ask.From == "" && len(ask.Voters) == 0) {
				return terminal.UsageError("--to is required, with either voters or --from", terminal.HelpHint(cmd))
			}
			return moveVoters(cmd.Context(), a, &r, &w, ask)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&ask.From, "from", "", "desk whose voters are moved, or card; with VOTER, only those of them who vote there")
	flags.StringVar(&ask.To, "to", "", "desk at which they vote from now on, or card")
	flags.StringVar(&ask.Cards, "cards", "", "directory for cards and letters; created if it is missing")
	r.addCardFlags(flags)
	r.addFlags(flags)
	w.AddFlags(flags)
	return cmd
}

func moveVoters(ctx context.Context, a *cli.App, r *rollRegistry, w *cli.ActionFlags, ask registry.Moving) error {
	r.findPage(ctx, a)
	run := func(elections func(func(ballots.Elections) error) error) error {
		return r.open(ctx, a, vault.Exists(a.Config.Data()), elections, func(office *registry.Registry) error {
			p := a.ShowProgress()
			moved, err := ballotops.MoveVoters.Run(ctx, a.Caller().Showing(p.Show), office, ask)
			p.Stop()
			if moved != nil && moved.Status == "begun" {
				a.Talk("Not everybody has been moved yet. Run the same command again to continue.")
			}
			if err != nil {
				return err
			}
			if moved.Last != nil {
				w.Waiting.Others = append(w.Waiting.Others, *moved.Last)
			}
			if moved.Cards != "" && r.nowhere() {
				a.Talk("The cards do not say where to vote. The same command with --node or --page writes them again, with the same codes.")
			}
			return printMoved(a, moved)
		})
	}
	if ask.DryRun {
		return run(readOpener(ctx, a))
	}
	return a.PutAndWait(ctx, &w.Waiting, func() error { return run(writeOpener(ctx, a)) })
}

func printMoved(a *cli.App, m *registry.Moved) error {
	voters := func(n int) string { return problem.Plural(n, "voter", "voters") }
	rows := [][2]string{cli.BallotRow(m.Ballot)}
	what := "moved"
	if m.Status == "checked" {
		rows = append(rows, [2]string{"dry run", "nothing was written"})
		what = "would move"
	}
	text := voters(int(m.Voters.Number)) + " to " + m.To
	if m.Voters.Weight != m.Voters.Number {
		text += fmt.Sprintf(", with the weight %d", m.Voters.Weight)
	}
	rows = append(rows, [2]string{what, text})
	if m.Voted > 0 {
		rows = append(rows, [2]string{"have voted", fmt.Sprintf("%d of them; each vote counts until its voter votes in the new way", m.Voted)})
	}
	if m.Held > 0 {
		rows = append(rows, [2]string{"unchanged", voters(m.Held)})
	}
	if m.Withdrawn > 0 {
		rows = append(rows, [2]string{"withdrawn", voters(m.Withdrawn) + ", who cannot vote any more and stay as they are"})
	}
	for _, text := range m.Warnings {
		rows = append(rows, [2]string{"warning", text})
	}
	if m.Last != nil {
		rows = append(rows, [2]string{"last entry", cli.PlaceText(m.Last.Origin, m.Last.Seq)})
	}
	return a.Show(m, append(rows, cardRows(m.Cards, m.Sheets)...)...)
}

// cardRows lists the files that contain cards and letters.
func cardRows(file string, sheets []string) (rows [][2]string) {
	if file == "" {
		return nil
	}
	rows = append(rows, [2]string{"mail merge", file})
	if n := len(sheets); n > 1 {
		rows = append(rows, [2]string{"to print", fmt.Sprintf("%s to %s", sheets[0], filepath.Base(sheets[n-1]))})
	} else if n == 1 {
		rows = append(rows, [2]string{"to print", sheets[0]})
	}
	return append(rows, [2]string{"secret", "whoever reads these files can vote for all; remove them when the cards are with the voters"})
}
