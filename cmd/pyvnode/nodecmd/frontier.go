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

func printFrontier(w io.Writer, parties ledger.Parties, f ledger.Frontier) error {
	widths := []int{cli.PeerIDColumns, 12, 0}
	for i, row := range f {
		if i == 0 {
			if err := terminal.Columns(w, widths, "ORIGIN", "SEQ", "HEIGHT"); err != nil {
				return err
			}
		}
		cells, hash := []string{row.Origin.String(), fmt.Sprint(row.Seq), fmt.Sprint(row.Height)}, row.Hash.String()
		if row.Size() == 0 { // frozen at its first entry
			cells, hash = []string{row.Origin.String(), "none"}, ""
		}
		err := terminal.Columns(w, widths, cells...)
		if err == nil && hash != "" {
			err = terminal.Indented(w, hash)
		}
		if err == nil {
			err = cli.PrintPartyName(w, parties[row.Origin])
		}
		if err != nil {
			return err
		}
	}
	if len(f) > 0 {
		_, err := io.WriteString(w, "\n")
		return err
	}
	return nil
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
