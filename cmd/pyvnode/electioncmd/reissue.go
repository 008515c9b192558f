package electioncmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
)

func newElectionReissueCmd(a *cli.App) *cobra.Command {
	var r rollRegistry
	var w cli.ActionFlags
	var of registry.Reissue
	var output string
	cmd := &cobra.Command{
		Use:   "reissue BALLOT VOTER {--output FILE | --own-key KEY}",
		Short: "Give a voter a new card to replace a lost one",
		Long: `Replaces a voter's card. The old card stops working, but its vote counts until the new card is used.
VOTER is a voter ID, a prefix of a registration ID, or a vault entry ID from "pyvnode vault search".

The new card is written to a printable A4 file before it is registered, and its code is stored nowhere else. --own-key
instead registers a key that the voter created with "pyvnode card", so nobody else ever sees the code.`,
		Example: `  pyvnode election reissue 4f1d22 6f1c0c1e-0d5c-4b67-9d0e-0c1f2a3b4c5d --output card.html
  pyvnode election reissue 4f1d22 10231 --own-key 9f86d081…`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if (output == "") == (of.Key == "") && !w.DryRun {
				return terminal.UsageError("give --output for a new card, or --own-key for one that the voter made", terminal.HelpHint(cmd))
			}
			of.Ballot, of.Voter, of.DryRun = args[0], args[1], w.DryRun
			return reissue(cmd.Context(), a, &r, &w, of, output)
		},
	}
	cmd.Flags().StringVar(&output, "output", "", "file for the new card, as HTML; it must not exist yet")
	cmd.Flags().StringVar(&of.Key, "own-key", "", "public key of a card that the voter made, 64 hex digits")
	r.addCardFlags(cmd.Flags())
	r.addFlags(cmd.Flags())
	w.AddFlags(cmd.Flags())
	return cmd
}

func reissue(ctx context.Context, a *cli.App, r *rollRegistry, w *cli.ActionFlags, of registry.Reissue, output string) error {
	withVault := vault.Exists(a.Config.Data())
	r.findPage(ctx, a)
	run := func(elections func(func(ballots.Elections) error) error) error {
		return r.open(ctx, a, withVault, elections, func(office *registry.Registry) error {
			p := a.ShowProgress()
			defer p.Stop()
			keep := func(about *cards.About, card *cards.Voter) error { return writeCard(output, about, card) }
			done, err := ballotops.ReissueCard.Run(ctx, a.Caller().Showing(p.Show), office, ballotops.NewCard{Reissue: of, Keep: keep})
			p.Stop()
			if err != nil {
				return err
			}
			w.Waiting.Others = done.Safe
			if output != "" && !done.DryRun {
				done.Code, done.CardText = "", "" // they are in the file; keep them off the screen
				recipient := "voter"
				if of.Holder != "" {
					recipient = "proxy holder"
				}
				a.Talk("The new card is in %s: print it, give it to the %s, and remove the file.", output, recipient)
				if r.nowhere() {
					a.Talk("It does not say where to vote. Give the voter the address of a node to use with --node.")
				}
			}
			return printActed(a, done)
		})
	}
	if w.DryRun {
		return run(readOpener(ctx, a))
	}
	return a.PutAndWait(ctx, &w.Waiting, func() error { return run(writeOpener(ctx, a)) })
}

// writeCard writes a card to a new file. It does nothing if name is empty.
func writeCard(name string, about *cards.About, card *cards.Voter) error {
	if name == "" {
		return nil
	}
	f, err := durable.CreateNew(name, durable.Private)
	if err != nil {
		return err
	}
	if err := cards.Sheets(f, about, []cards.Voter{*card}); err != nil {
		return errors.Join(err, f.Abort())
	}
	return f.Commit()
}
