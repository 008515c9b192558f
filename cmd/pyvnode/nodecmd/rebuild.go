package nodecmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/services/operations"
)

func newRebuildCmd(a *cli.App) *cobra.Command {
	var offline bool
	cmd := &cobra.Command{
		Use:   "rebuild",
		Short: "Rebuild a damaged ledger from its readable entries and the peers",
		Long: `Makes a new ledger for the stopped node from every entry that can still be read, and then fetches the rest from its
peers, like "pyvnode sync". If no peer answers within a minute, the node fetches it when it next runs.

The key, users, vault and settings stay as they are. The damaged files are kept in ledger.set-aside-N, and an intact
ledger is left alone. If the command is interrupted, run it again. It needs free space of twice the ledger's size.

The node may have lost its newest entries, so it signs nothing until all other parties have answered.`,
		Example: `  pyvnode rebuild
  pyvnode rebuild --offline`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			report, err := rebuild(ctx, a)
			if err != nil {
				return err
			}
			if err := printRebuild(a, report); err != nil {
				return err
			}

			// An interrupted rebuild can leave an intact ledger that still lacks the peers' entries.
			if !report.Rebuilt && !datadir.Restored(a.Config.Data()) {
				return nil
			}

			if !offline {
				fetchAfterRebuild(ctx, a)
			}
			adviseAfterRebuild(a)
			return ctx.Err()
		},
	}
	cmd.Flags().BoolVar(&offline, "offline", false, "do not contact peers now; the node catches up when it next runs")
	return cmd
}

func rebuild(ctx context.Context, a *cli.App) (report *datadir.RebuildReport, err error) {
	p := a.Progress("rebuilding", "entries", 0)
	defer p.Stop()

	err = operations.RebuildLedger.Do(ctx, a.Caller(), "", func(n *operations.Note) (err error) {
		if report, err = datadir.Rebuild(ctx, a.NodeOptions(), p.Set); err == nil {
			n.Detail = report.Damaged
		}
		return err
	})
	return report, err
}

func printRebuild(a *cli.App, r *datadir.RebuildReport) error {
	switch {
	case a.JSON():
		return terminal.PrintJSON(a.Stdout, r)
	case !r.Rebuilt:
		return terminal.PrintLine(a.Stdout, "The ledger of the current network is intact, so it was not rebuilt.")
	}

	saved := problem.Plural(r.Entries, "entry", "entries")
	if r.Stranded > 0 {
		saved += fmt.Sprintf(", and %d more that depend on missing ones", r.Stranded)
	}
	return terminal.Pairs(a.Stdout, [2]string{"saved", saved}, [2]string{"damaged files", r.Damaged})
}

// fetchAfterRebuild syncs with the other writers, if there are any. A failure is only a warning, because
// the ledger is usable and a running node catches up by itself.
func fetchAfterRebuild(ctx context.Context, a *cli.App) {
	g, err := a.OwnGenesis()
	key, noKey := identity.Read(a.Config.Data())
	if err != nil || noKey != nil || g.OnlyWriter(ledger.OriginOf(key)) {
		return
	}

	a.Talk("Fetching the rest from the peers.")
	a.AllowRestarts()
	if err := syncStopped(ctx, a, cli.TrustFlags{}); err != nil {
		a.PrintWarning(health.Warning{
			Reason:  "not-synced",
			Message: "the ledger is usable, but has not caught up: " + explain.Error(err).Message,
			Hint:    "the node fetches the rest when it runs and a peer is online",
		})
	}
}

func adviseAfterRebuild(a *cli.App) {
	if datadir.Restored(a.Config.Data()) {
		a.Talk("The node signs nothing until all other parties have answered. " +
			"If there are none, first import any newer copy of the ledger, such as an auditor's.")
	}
	a.Talk("Next: pyvnode run%s, and then pyvnode doctor%[1]s, which says what is left to do.", a.DataFlag())
}
