package auditcmd

import (
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/records"
)

func newVerifyCmd(a *cli.App) *cobra.Command {
	var genesis string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Check a receipt without a node, a ledger or a network",
		Long: `Verifies the receipt in FILE (- for standard input), and prints the record, its place in the ledger and
the signers. It needs only the genesis document, from --genesis, which also accepts an entry file, or from the data
directory. The exit code is 4 if the receipt is invalid.

You need not trust the sender, but the genesis document defines the signers, so confirm its network ID independently. If
the parties have changed, give handovers.json instead. The command then verifies every handover, and also prints the
first network's ID.`,
		Example: `  pyvnode verify gift.receipt --genesis genesis.json`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(_ *cobra.Command, args []string) error {
			chain, err := a.ReadChain(genesis)
			if err != nil {
				return err
			}
			receipt, err := readReceipt(a, args[0], chain)
			if err != nil {
				return err
			}
			from := cli.LineageOf(chain, receipt.Network)
			limits := []string{"whether the record counts, or was later replaced or disputed", cli.UncheckedCopies}
			if genesis != "" {
				limits = append(limits, cli.UncheckedNetwork)
			}

			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, struct {
					*records.Receipt
					cli.Lineage
					NotChecked []string `json:"not_checked"`
				}{receipt, from, limits})
			}
			return a.Buffered(func(w io.Writer) error {
				return printReceipt(w, chain.Find(receipt.Network), from, receipt, limits)
			})
		},
	}
	cmd.Flags().StringVar(&genesis, "genesis", "", "genesis document, chain of handovers or entry file (default: of the data directory)")
	return cmd
}

func printReceipt(w io.Writer, g *ledger.Genesis, from cli.Lineage, r *records.Receipt, limits []string) error {
	rows := [][2]string{
		{"receipt", "holds: " + signedBy(r)},
		{"network", g.Name + ", " + r.Network.String()},
		{"header", r.Header.String()},
		{"kind", r.Kind},
		{"content", r.ContentID.String()},
		{"place", cli.PlaceText(r.Place.Origin, r.Place.Seq)},
	}
	rows = slices.Insert(rows, 2, from.Rows()...)
	if r.Party != "" {
		rows = append(rows, [2]string{"log of", r.Party})
	}
	rows = append(rows, [2]string{"made", terminal.UTCAndLocal(r.Made.Time)}, [2]string{"stored", terminal.UTCAndLocal(r.Stored.Time)})
	for _, c := range r.Cosigned {
		rows = append(rows, [2]string{"signed by", cli.PartyText(g, c.Origin, false) + ", " + terminal.UTCAndLocal(c.Time.Time)})
	}
	rows = append(rows, cli.NotCheckedRows(limits)...)
	if err := terminal.Pairs(w, rows...); err != nil {
		return err
	}
	text, err := cli.PrettyRecord(r.Record)
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, text+"\n")
	return err
}
