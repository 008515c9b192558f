package recordcmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

type exportFlags struct {
	raw, force, dropped   bool
	output, kind, network string
}

func newExportCmd(a *cli.App) *cobra.Command {
	var f exportFlags
	cmd := &cobra.Command{
		Use:   "export",
		Short: "Write the ledger to a file",
		Long: `Writes all records in canonical order, one JSON object per line. With --raw, it writes an entry file instead, which has
the genesis document and every signature. An auditor can verify an entry file, and another node can import it.

If the parties have changed, the export covers every network of the chain, and an entry file includes the handovers.
To export only one of those networks, give --network.

A fork, a change of parties or a rebuild can drop records that this node once held. The export leaves them out, with a
warning. --include-dropped adds them at the end, each with the key "dropped".

The file is written atomically. It may replace an older export of this ledger; any other file needs --force.`,
		Example: `  pyvnode export --output ledger.ndjson
  pyvnode export --raw --output backup.entries
  pyvnode export --include-dropped --output records.ndjson`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.check(a); err != nil {
				return err
			}
			return a.WithChainReader(cmd.Context(), "", f.network, func(r *records.Reader) error {
				return runExport(cmd.Context(), a, r, f)
			})
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.raw, "raw", false, "write an entry file, with all signatures")
	flags.StringVarP(&f.output, "output", "o", "", "file to write (default: standard output)")
	flags.BoolVar(&f.force, "force", false, "replace any existing file")
	flags.StringVar(&f.kind, "kind", "", "only records of this kind")
	addDroppedFlag(flags, &f.dropped)
	cli.AddNetworkFlag(cmd, &f.network)
	return cmd
}

func (f exportFlags) check(a *cli.App) error {
	switch {
	case f.raw && f.kind != "":
		return terminal.UsageError("--kind cannot be used with --raw: a part of a log cannot be checked",
			"leave out --raw to export records of one kind")
	case f.raw && f.dropped:
		return terminal.UsageError("--include-dropped cannot be used with --raw: an entry file holds exactly the ledger",
			"leave out --raw, or make a backup, which keeps dropped records with their signatures")
	case f.raw && f.output == "" && terminal.IsTerminal(a.Stdout):
		return terminal.UsageError("an entry file is binary and would garble the terminal", "name a file with --output")
	case f.kind == "":
		return nil
	}

	if err := ledger.CheckKind(f.kind); err != nil {
		return terminal.UsageError("--kind: "+err.Error(), "")
	}
	return nil
}

func runExport(ctx context.Context, a *cli.App, r *records.Reader, f exportFlags) error {
	if f.raw {
		warnOfOmittedEvidence(ctx, a, r)
	}
	if !f.dropped {
		warnOfOmittedRecords(ctx, a, r, f)
	}

	if f.output != "" {
		return exportFile(ctx, a, r, f)
	}
	_, err := export(ctx, a, r, a.RawOut(), f)
	return err
}

// warnOfOmittedRecords warns if the node has records that the export leaves out.
func warnOfOmittedRecords(ctx context.Context, a *cli.App, r *records.Reader, f exportFlags) {
	dropped := droppedOf(a, r, "")
	var omits bool
	var err error
	if f.raw {
		omits, err = dropped.MissingFromEntryFile(ctx)
	} else {
		omits, err = dropped.MissingFromLines(ctx, f.kind)
	}

	if err != nil && ctx.Err() == nil {
		warnOfUnreadDropped(a, err)
	}
	if omits {
		a.PrintWarning(health.Warning{
			Reason:  "dropped-omitted",
			Message: "the export leaves out records that this node once held, because a fork, a change of parties or a loss has dropped them",
			Hint:    "to keep them too: pyvnode export" + a.DataFlag() + " --include-dropped --output records.ndjson",
		})
	}
}

// warnOfOmittedEvidence warns if the node has evidence outside its ledgers, for which an entry file has
// no place.
func warnOfOmittedEvidence(ctx context.Context, a *cli.App, r *records.Reader) {
	omitted := len(r.LateEvidence(ctx))
	if omitted == 0 {
		return
	}

	a.PrintWarning(health.Warning{
		Reason: "evidence-omitted",
		Message: "the export leaves out " + problem.Plural(omitted, "proof", "proofs") +
			" of forks or second successors in earlier networks, so an audit of the file may find nothing",
		Hint: `send the proofs separately: "pyvnode evidence list" names them, and "pyvnode evidence show ID --output FILE" saves one`,
	})
}

func exportFile(ctx context.Context, a *cli.App, r *records.Reader, flags exportFlags) error {
	output := flags.output
	f, err := cli.RecreateOutput(output, flags.force, func(old io.Reader) bool { return r.Exported(ctx, old) })
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	count, err := export(ctx, a, r, f, flags)
	if err == nil {
		err = f.Commit()
	}
	if err != nil {
		return err
	}
	var lacks ledger.Hash
	var caveat string
	if missing := r.Missing(ctx); missing != nil {
		lacks = missing.Network
		caveat = "; INCOMPLETE: it lacks network " + lacks.Short() + " and any before it"
	}
	result := struct {
		File    string      `json:"file"`
		Entries uint64      `json:"entries"`
		Missing ledger.Hash `json:"missing_network,omitzero"`
	}{output, count, lacks}
	return a.Say(result, "%s in %s%s", problem.Plural(count, "entry", "entries"), output, caveat)
}

func export(ctx context.Context, a *cli.App, r *records.Reader, w io.Writer, f exportFlags) (uint64, error) {
	var total uint64
	for _, l := range r.Ledgers(ctx) {
		total += l.Holding().Entries
	}
	p := a.Progress("exporting", "entries", total)
	defer p.Stop()
	if f.raw {
		return r.ExportChain(ctx, w, p.Set)
	}

	lines, err := r.ExportLines(ctx, w, f.kind, p.Set)
	if err != nil || !f.dropped {
		return lines, err
	}
	more, err := droppedOf(a, r, "").ExportLines(ctx, w, f.kind)
	return lines + more, err
}
