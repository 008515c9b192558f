package bookcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/auditpack"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/services/motions"
)

// verifiedPack is the result of "book verify-pack".
type verifiedPack struct {
	*auditpack.Result
	Network     ledger.Hash `json:"network"`
	NetworkName string      `json:"network_name"`
}

func newBookVerifyPackCmd(a *cli.App) *cobra.Command {
	var s cli.Source
	cmd := &cobra.Command{
		Use:   "verify-pack FILE",
		Short: "Verify an audit pack",
		Long: `Checks every signature in an audit pack's ledger, recomputes its accounting journals and its table, and checks
each name and attached receipt against its salted hash. It fails if anything was changed or added. It lists payments
without a receipt, book entries whose receipt was left out of the pack, and the problems that "pyvnode book check" finds.
It prints the bank reconciliation for the end of the period, or of the last year. It needs no node and no network.

Anybody can make a ledger, or leave off its newest entries. So give --genesis, or compare the network's ID, and compare
the last ledger entry with another party's copy. If the parties have changed since the pack was made, give a node's
handovers.json with --genesis, because its genesis.json is then that of a later network.`,
		Example: `  pyvnode book verify-pack audit-2026.zip --genesis genesis.json`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			s.In = args[0]
			return terminal.WithFile(s.In, func(f *os.File) error {
				out, err := verifyPack(cmd.Context(), a, f, s)
				if err != nil {
					return err
				}
				return a.Show(out, out.rows()...)
			})
		},
	}
	cmd.Flags().StringVar(&s.Genesis, "genesis", "", "the expected genesis document, or a chain of handovers")
	return cmd
}

func verifyPack(ctx context.Context, a *cli.App, f *os.File, s cli.Source) (out verifiedPack, err error) {
	info, err := f.Stat()
	if err != nil {
		return out, err
	}
	pack, err := auditpack.Open(f, info.Size())
	if err != nil {
		return out, err
	}
	entries, err := os.CreateTemp("", "pyvnode-audit-*.entries")
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, os.Remove(entries.Name())) }()
	if err := errors.Join(pack.ExtractLedger(entries), entries.Close()); err != nil {
		return out, err
	}
	// The pack's handovers can link the network of --genesis to the pack's own network.
	s.In = entries.Name()
	err = a.WithFileReader(ctx, entries.Name(), func(r *records.Reader) (err error) {
		if err := s.Check(r.Genesis()); err != nil {
			if wrong, ok := errors.AsType[*records.WrongGenesisError](err); ok {
				wrong.Where = "the document in " + f.Name()
				p := explain.Error(wrong)
				p.Hint += "; if the parties have changed since the pack was made, give handovers.json with --genesis"
				return p
			}
			return err
		}
		out.Network, out.NetworkName = r.Genesis().Network(), r.Genesis().Name
		out.Result, err = pack.Verify(ctx, motions.Books(r, nil), nil)
		return err
	})
	if err != nil {
		return out, err
	}

	out.NotChecked = append(out.NotChecked, "whether other parties confirmed these entries, or hold a different history")
	if s.Genesis == "" {
		out.NotChecked = append(out.NotChecked, cli.UncheckedNetwork)
	}
	return out, nil
}

func (p *verifiedPack) rows() [][2]string {
	rows := [][2]string{
		{"verified", fmt.Sprintf("%s, %s and %s", problem.Plural(p.Entries, "entry", "entries"), problem.Plural(p.Names, "name", "names"), problem.Plural(p.Receipts, "receipt", "receipts"))},
		{"book", p.Title}, {"book ID", p.StableID.String()}, {"period", p.Days.String()},
		{"network", p.NetworkName}, {"network ID", p.Network.String()},
		{"up to", cli.NamedPlace(p.Check.Parties, p.UpTo.Origin, p.UpTo.Seq)},
	}
	rows = append(rows, books.OrganisationFacts(p.BookName)...)
	for _, held := range p.Held {
		rows = append(rows, [2]string{"balance now", held.Balance + " " + held.Asset.Name()})
	}
	for _, ref := range p.NoReceipt {
		rows = append(rows, [2]string{"no receipt", ref + " (" + p.Described[ref] + ")"})
	}
	if len(p.Withheld) > 0 {
		rows = append(rows, [2]string{"warning", "receipts were attached to these entries, but are not in the pack: " + strings.Join(p.Withheld, ", ")})
	}
	rows = append(rows, cli.LabelledRows("takeover", p.Check.Takeovers)...)
	explained := cli.LabelledRows("explained", p.Check.ExplainedFindings())
	return slices.Concat(rows, reconciliationRows(p.Reconciliations), p.Check.Findings(), explained, cli.NotCheckedRows(p.NotChecked))
}
