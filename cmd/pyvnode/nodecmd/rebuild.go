package nodecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/salvage"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
)

type rebuildFlags struct {
	backup                   string
	offline, acceptLoss, yes bool
}

func newRebuildCmd(a *cli.App) *cobra.Command {
	var f rebuildFlags
	cmd := &cobra.Command{
		Use:   "rebuild",
		Short: "Rebuild a damaged ledger from its files, backups and peers",
		Long: `Repairs the ledgers of the stopped node, including those of earlier networks. It saves every entry that can still be
read, fills the holes from the node's backups, and fetches the rest from every peer that it knows, auditors included.
If no peer answers within a minute, the node fetches it when it next runs. A backup needs no passphrase or key for this.

The key, users, vault and settings stay as they are. The damaged files are kept in ledger.set-aside-N, and the command
says whether you can delete them. If it is interrupted, or you find another backup, run it again: it then also reads the
files that earlier rebuilds have left. It needs free space of twice the ledger's size, plus the reserve that the setting
min_free_mib keeps free.

The node may have lost its newest entries, so it signs nothing until all other parties have answered. If its own files
prove that its log was longer, it signs nothing until those entries are back. If no copy has them, --accept-loss says
how many records are known to be lost, asks, and lets the node go on without them. It also gives up entries that a peer
has shown and then lost. The node then asks all other parties once more before it signs.`,
		Example: `  pyvnode rebuild
  pyvnode rebuild --offline
  pyvnode rebuild --backup /mnt/usb/pyvnode
  pyvnode rebuild --accept-loss`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE:    func(cmd *cobra.Command, _ []string) error { return runRebuild(cmd.Context(), a, f) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.backup, "backup", "", "also read the backup or raw export at this `path`")
	flags.BoolVar(&f.offline, "offline", false, "do not contact peers now; the node catches up when it next runs")
	flags.BoolVar(&f.acceptLoss, "accept-loss", false, "give up the records that no backup or peer returns")
	flags.BoolVar(&f.yes, "yes", false, "with --accept-loss, do not ask for confirmation")
	return cmd
}

func runRebuild(ctx context.Context, a *cli.App, f rebuildFlags) error {
	if f.yes && !f.acceptLoss {
		return terminal.UsageError("--yes is only for --accept-loss", "leave it out")
	}
	report, err := rebuildWith(ctx, a, f.backup)
	if err != nil {
		return err
	}
	if err := printRebuild(a, report); err != nil {
		return err
	}

	defer warnOfForks(ctx, a)

	// An interrupted rebuild can leave an intact ledger that still lacks the peers' entries.
	data := a.Config.Data()
	incomplete := slices.ContainsFunc(report.Earlier, func(e datadir.EarlierRebuild) bool { return !e.Complete })
	if !report.Rebuilt && !incomplete && !datadir.Restored(data) && !datadir.MayLackEntries(ctx, a.NodeOptions()) {
		return adviseOnSetAside(ctx, a)
	}
	if !f.offline {
		fetchAfterRebuild(ctx, a)
	}

	loss, err := datadir.ReviewLoss(ctx, a.NodeOptions(), nil)
	switch {
	case err != nil:
	case loss == nil:
		err = adviseOnSetAside(ctx, a)
		adviseAfterRebuild(a)
	case f.acceptLoss:
		err = acceptLoss(ctx, a, f.yes)
	default:
		a.PrintWarning(health.Warning{
			Reason:  "not-writing",
			Message: "the node signs nothing while it lacks " + describeLoss(a, loss),
			Hint:    stepsAfter(a, loss),
		})
	}
	return cmp.Or(err, ctx.Err(), report.CheckEarlier(ctx, data))
}

// rebuildWith rebuilds with the backup at a path, which may be empty. It unpacks a downloaded backup first.
func rebuildWith(ctx context.Context, a *cli.App, path string) (report *datadir.RebuildReport, err error) {
	if _, err := records.ReadGenesis(path); err == nil { // a raw export
		return rebuild(ctx, a, path)
	}
	err = withBackup(ctx, path, "", func(source backupSource) (err error) {
		report, err = rebuild(ctx, a, source.dir)
		return err
	})
	return report, err
}

func rebuild(ctx context.Context, a *cli.App, backup string) (report *datadir.RebuildReport, err error) {
	p := a.Progress("rebuilding", "entries", 0)
	defer p.Stop()

	o := datadir.RebuildOptions{
		Options:   a.NodeOptions(),
		Backup:    backup,
		Scheduled: a.Config.Text(settings.BackupDir),
		Progress:  p.Set,
	}
	err = operations.RebuildLedger.Do(ctx, a.Caller(), "", func(n *operations.Note) (err error) {
		if report, err = datadir.Rebuild(ctx, o); err == nil {
			n.Detail = report.Damaged
		}
		return err
	})
	return report, err
}

func printRebuild(a *cli.App, r *datadir.RebuildReport) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, r)
	}
	printBackupWarnings(a, r.Warnings)

	entries := problem.Plural(r.Entries, "entry", "entries")
	if r.Stranded > 0 {
		entries += fmt.Sprintf(", and %d more that depend on missing ones", r.Stranded)
	}

	var rows [][2]string
	switch {
	case r.Rebuilt:
		rows = [][2]string{{"saved", entries}, {"damaged files", r.Damaged}}
	case r.Entries > 0:
		rows = [][2]string{{"added", entries}}
	default:
		if err := terminal.PrintLine(a.Stdout, "The ledger of the current network is intact, so it was not rebuilt."); err != nil {
			return err
		}
	}

	if r.Missing > 0 {
		rows = append(rows, [2]string{"not found", problem.Plural(r.Missing, "entry", "entries") + " that the ledger once had"})
	}

	for _, e := range r.Earlier {
		outcome := "its files and the backups lack some entries"
		if e.Complete {
			outcome = "repaired, with " + problem.Plural(e.Entries, "entry", "entries")
		}
		rows = append(rows, [2]string{"earlier network", e.Network.Short() + ": " + outcome})
		if e.Damaged != "" {
			rows = append(rows, [2]string{"damaged files", e.Damaged})
		}
	}
	return terminal.Pairs(a.Stdout, rows...)
}

// fetchAfterRebuild syncs with the node's peers, if it knows any. A failure is only a warning, because the
// ledger is usable and a running node catches up by itself.
func fetchAfterRebuild(ctx context.Context, a *cli.App) {
	g, err := a.OwnGenesis()
	if err != nil {
		return
	}
	listed, _ := a.Config.PeerList() // the sync reports a list that cannot be read
	if len(listed.Addrs) == 0 && !datadir.KnowsPeers(ctx, a.NodeOptions(), g) {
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

// warnOfForks reports the forks in the ledger, since a rebuild may have just proved one.
func warnOfForks(ctx context.Context, a *cli.App) {
	l, err := datadir.OpenForReading(ctx, a.NodeOptions())
	if err != nil {
		return // the rebuild's other steps report a ledger that does not open
	}
	defer func() { _ = l.Close() }() // nothing was written

	for _, w := range l.Reader.ForkWarnings(ctx, a.Config.Data()) {
		a.PrintWarning(w)
	}
}

// adviseOnSetAside says which of the set-aside ledgers can be deleted.
func adviseOnSetAside(ctx context.Context, a *cli.App) error {
	all, err := datadir.ReviewSetAside(ctx, a.NodeOptions())
	if err != nil {
		return fmt.Errorf("compare the set-aside files with the ledger: %w", err)
	}

	for _, files := range all {
		switch files.Worth {
		case salvage.Spare:
			a.Talk("You can delete %s: the ledger has every entry that it holds.", files.Dir)
		case salvage.Needed:
			a.Talk("Keep %s: it may have the only copy of entries that the ledger lacks. "+
				"To read them: pyvnode list%s --include-dropped", files.Dir, a.DataFlag())
		case salvage.Unaccounted:
			a.Talk("Keep %s, here or in an archive: the ledger has every entry that could be read there, "+
				"but nothing shows what the unreadable parts hold.", files.Dir)
		}
	}
	return nil
}

func adviseAfterRebuild(a *cli.App) {
	if datadir.Restored(a.Config.Data()) {
		a.Talk("The node signs nothing until all other parties have answered. If there are none, " +
			"import any newer copy of the ledger, such as an auditor's, and then run \"pyvnode confirm-only-copy\".")
	}
	a.Talk("Next: pyvnode run%s, and then pyvnode doctor%[1]s, which says what is left to do.", a.DataFlag())
}
