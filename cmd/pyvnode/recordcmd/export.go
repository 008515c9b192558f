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

func newExportCmd(a *cli.App) *cobra.Command {
	var (
		raw, force            bool
		output, kind, network string
	)
	cmd := &cobra.Command{
		Use:   "export",
		Short: "Write the ledger to a file",
		Long: `Writes all records in canonical order, one JSON object per line. With --raw, it writes an entry file instead, which has
the genesis document and every signature. An auditor can verify an entry file, and another node can import it.

If the parties have changed, the export covers every network of the chain, and an entry file includes the handovers.
To export only one of those networks, give --network.

The file is written atomically. It may replace an older export of this ledger; any other file needs --force.`,
		Example: `  pyvnode export --output ledger.ndjson
  pyvnode export --raw --output backup.entries`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case raw && kind != "":
				return terminal.UsageError("--kind cannot be used with --raw: a part of a log cannot be checked", "leave out --raw to export records of one kind")
			case raw && output == "" && terminal.IsTerminal(a.Stdout):
				return terminal.UsageError("an entry file is binary and would garble the terminal", "name a file with --output")
			}
			if kind != "" {
				if err := ledger.CheckKind(kind); err != nil {
					return terminal.UsageError("--kind: "+err.Error(), "")
				}
			}
			return a.WithChainReader(cmd.Context(), "", network, func(r *records.Reader) error {
				if raw {
					warnOfOmittedEvidence(cmd.Context(), a, r)
				}
				if output == "" {
					_, err := export(cmd.Context(), a, r, a.RawOut(), raw, kind)
					return err
				}
				return exportFile(cmd.Context(), a, r, output, force, raw, kind)
			})
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&raw, "raw", false, "write an entry file, with all signatures")
	flags.StringVarP(&output, "output", "o", "", "file to write (default: standard output)")
	flags.BoolVar(&force, "force", false, "replace any existing file")
	flags.StringVar(&kind, "kind", "", "only records of this kind")
	cli.AddNetworkFlag(cmd, &network)
	return cmd
}

// warnOfOmittedEvidence warns if the node has evidence outside its ledgers, for which an entry file has
// no place.
func warnOfOmittedEvidence(ctx context.Context, a *cli.App, r *records.Reader) {
	omitted := len(records.LateEvidence(ctx, r))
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

func exportFile(ctx context.Context, a *cli.App, r *records.Reader, output string, force, raw bool, kind string) error {
	f, err := cli.RecreateOutput(output, force, func(old io.Reader) bool { return r.Exported(ctx, old) })
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	count, err := export(ctx, a, r, f, raw, kind)
	if err == nil {
		err = f.Commit()
	}
	if err != nil {
		return err
	}
	var lacks ledger.Hash
	var caveat string
	if missing := records.Missing(ctx, r); missing != nil {
		lacks = missing.Network
		caveat = "; INCOMPLETE: it lacks network " + lacks.Short() + " and any before it"
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			File    string      `json:"file"`
			Entries uint64      `json:"entries"`
			Missing ledger.Hash `json:"missing_network,omitzero"`
		}{output, count, lacks})
	}
	return terminal.PrintLine(a.Stdout, "%s in %s%s", problem.Plural(count, "entry", "entries"), output, caveat)
}

func export(ctx context.Context, a *cli.App, r *records.Reader, w io.Writer, raw bool, kind string) (uint64, error) {
	var total uint64
	for _, l := range records.Ledgers(ctx, r) {
		total += l.Holding().Entries
	}
	p := a.Progress("exporting", "entries", total)
	defer p.Stop()
	if raw {
		return r.ExportChain(ctx, w, p.Set)
	}
	return r.ExportLines(ctx, w, kind, p.Set)
}
