package main

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/vault"
)

func newElectionProxyCmd(a *app) *cobra.Command {
	var r rollRegistry
	var w actionFlags
	var of registry.Proxy
	var output string
	cmd := &cobra.Command{
		Use:   "proxy BALLOT VOTER {--holder VOTER | --in-person}",
		Short: "Let one voter vote by proxy for another",
		Long: `Gives the vote of a voter to another one, who casts it in addition to their own: with the first voter's card, or at that voter's desk. The
ballot has to allow that ("pyvnode election define --proxies"), and says how many votes one voter may hold for others. Votes cannot be
passed on. VOTER is a voter ID, the beginning of the ID of a registration, or the ID of the voter's entry in the vault.

Before the opening this can be changed as often as necessary, and cards stay valid. After it nobody can hold another vote, but every
voter can still vote in person (--in-person). A voter with a card gets a new one for that (--output), because somebody else has the old
one. A vote that the holder has cast counts until the voter votes.

In a meeting, a proxy can also be granted after the opening. The holder then gets a new card for it (--output).`,
		Example: `  pyvnode election proxy 4f1d22 10231 --holder 10240
  pyvnode election proxy 4f1d22 10231 --in-person --output card.html`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if (of.Holder == "") != of.InPerson {
				return terminal.UsageError("give either --holder or --in-person", terminal.HelpHint(cmd))
			}
			if of.Ballot, of.Voter, of.DryRun = args[0], args[1], w.dryRun; output != "" {
				return a.reissue(cmd.Context(), &r, &w, registry.Reissue{Ballot: of.Ballot, Voter: of.Voter, InPerson: of.InPerson, Holder: of.Holder, DryRun: of.DryRun}, output)
			}
			return a.giveProxy(cmd.Context(), &r, &w, of)
		},
	}
	cmd.Flags().StringVar(&of.Holder, "holder", "", "voter who holds the vote from now on")
	cmd.Flags().BoolVar(&of.InPerson, "in-person", false, "revoke the proxy")
	cmd.Flags().StringVar(&output, "output", "", "file for a new card, as HTML; it must not exist yet")
	r.addCardFlags(cmd.Flags())
	r.addFlags(cmd.Flags())
	w.addFlags(cmd.Flags())
	return cmd
}

func (a *app) giveProxy(ctx context.Context, r *rollRegistry, w *actionFlags, of registry.Proxy) error {
	run := func(elections func(func(ballots.Elections) error) error) error {
		return r.open(ctx, a, vault.Exists(a.cfg.Data()), elections, func(office *registry.Registry) error {
			p := a.showProgress()
			done, err := office.GiveProxy(ctx, of, p.show)
			p.stop()
			if err != nil {
				return err
			}
			w.waiting.others = done.Safe
			return a.printActed(done)
		})
	}
	if w.dryRun {
		return run(a.asking(ctx))
	}
	return a.putAndWait(ctx, &w.waiting, func() error { return run(a.enrolling(ctx)) })
}
