package electioncmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
)

func newElectionProxyCmd(a *cli.App) *cobra.Command {
	var r rollRegistry
	var w cli.ActionFlags
	var of registry.Proxy
	var output string
	cmd := &cobra.Command{
		Use:   "proxy BALLOT VOTER {--holder VOTER | --in-person}",
		Short: "Let one voter vote by proxy for another",
		Long: `Appoints another voter as VOTER's proxy, who votes with VOTER's card or at VOTER's desk, in addition to
their own vote. The ballot must allow proxies, and limits how many one voter can hold ("pyvnode election define
--proxies"). A proxy cannot be passed on. VOTER is a voter ID, a prefix of a registration ID, or a vault entry ID.

A card voter gets a new card with each change (--output), because whoever has seen the old one could still vote.

After the opening, a proxy can only be revoked, with --in-person, and the proxy's vote counts until the voter votes. In
a meeting, a proxy can also be appointed after the opening.`,
		Example: `  pyvnode election proxy 4f1d22 10231 --holder 10240 --output proxy.html
  pyvnode election proxy 4f1d22 10231 --in-person --output card.html`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if (of.Holder == "") != of.InPerson {
				return terminal.UsageError("give either --holder or --in-person", terminal.HelpHint(cmd))
			}
			if of.Ballot, of.Voter, of.DryRun = args[0], args[1], w.DryRun; output != "" {
				return reissue(cmd.Context(), a, &r, &w, registry.Reissue{Ballot: of.Ballot, Voter: of.Voter, InPerson: of.InPerson, Holder: of.Holder, DryRun: of.DryRun}, output)
			}
			return giveProxy(cmd.Context(), a, &r, &w, of)
		},
	}
	cmd.Flags().StringVar(&of.Holder, "holder", "", "voter who holds the vote from now on")
	cmd.Flags().BoolVar(&of.InPerson, "in-person", false, "revoke the proxy")
	cmd.Flags().StringVar(&output, "output", "", "file for a new card, as HTML; it must not exist yet")
	r.addCardFlags(cmd.Flags())
	r.addFlags(cmd.Flags())
	w.AddFlags(cmd.Flags())
	return cmd
}

func giveProxy(ctx context.Context, a *cli.App, r *rollRegistry, w *cli.ActionFlags, of registry.Proxy) error {
	run := func(elections func(func(ballots.Elections) error) error) error {
		return r.open(ctx, a, vault.Exists(a.Config.Data()), elections, func(office *registry.Registry) error {
			p := a.ShowProgress()
			done, err := ballotops.GiveProxy.Run(ctx, a.Caller().Showing(p.Show), office, of)
			p.Stop()
			if err != nil {
				return err
			}
			w.Waiting.Others = done.Safe
			return printActed(a, done)
		})
	}
	if w.DryRun {
		return run(readOpener(ctx, a))
	}
	return a.PutAndWait(ctx, &w.Waiting, func() error { return run(writeOpener(ctx, a)) })
}
