package nodecmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/core/records"
)

func newFrontierCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "frontier",
		Short: "Print the newest entry of every log, and a digest of all",
		Long: `Prints the newest entry of every log that this node stores, and one digest of them all. For a frozen log that is the
newest entry before the freeze, followed by the evidence and any later entries that undisputed ones cite. Two nodes with
the same digest have the same entries and evidence, unless a copy is damaged. "pyvnode audit" checks for that.`,
		Example: `  pyvnode frontier`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithReader(cmd.Context(), func(r *records.Reader) error {
				h := r.Holding()
				if a.JSON() {
					return terminal.PrintJSON(a.Stdout, h)
				}
				return a.Buffered(func(w io.Writer) error {
					parties := r.Genesis().Parties
					if err := errors.Join(printFrontier(w, parties, h.Logs), printFreezes(w, parties, h.Logs)); err != nil {
						return err
					}
					return terminal.Pairs(w,
						[2]string{"network", fmt.Sprintf("%s (%s)", r.Genesis().Name, h.Network)},
						[2]string{"entries", fmt.Sprint(h.Entries)},
						[2]string{"digest", h.Digest.String()})
				})
			})
		},
	}
}

// printFrontier prints the end of each log, and then a blank line. It prints nothing without logs.
func printFrontier(w io.Writer, parties ledger.Parties, f ledger.Frontier) error {
	if len(f) == 0 {
		return nil
	}

	table := cli.Table[ledger.Row]{
		Heads:  []string{"ORIGIN", "SEQ", "HEIGHT"},
		Widths: []int{cli.PeerIDColumns, 12, 0},
		Row: func(row ledger.Row) (cells, details []string) {
			party := cli.PartyDetails(parties[row.Origin])
			if row.Size() == 0 { // The log is frozen at its first entry.
				return []string{row.Origin.String(), "none"}, party
			}
			cells = []string{row.Origin.String(), fmt.Sprint(row.Seq), fmt.Sprint(row.Height)}
			return cells, append([]string{row.Hash.String()}, party...)
		},
	}
	if err := table.WriteText(w, f); err != nil {
		return err
	}
	_, err := io.WriteString(w, "\n")
	return err
}

// printFreezes prints the other inputs to the digest for each frozen log: the first disputed entry,
// the evidence, and a hash of the disputed entries that undisputed ones cite.
func printFreezes(w io.Writer, parties ledger.Parties, f ledger.Frontier) error {
	for _, row := range f {
		if row.Frozen == nil {
			continue
		}
		cited := "none"
		if !row.Frozen.Cited.IsZero() {
			cited = row.Frozen.Cited.String()
		}
		if err := terminal.Pairs(w,
			[2]string{"frozen", cli.Party(parties, row.Origin)},
			[2]string{"from entry", fmt.Sprint(row.Frozen.Seq)},
			[2]string{"evidence", row.Frozen.Evidence.String()},
			[2]string{"cited", cited}); err != nil {
			return err
		}
		if _, err := io.WriteString(w, "\n"); err != nil {
			return err
		}
	}
	return nil
}
