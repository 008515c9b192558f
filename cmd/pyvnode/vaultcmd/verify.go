package vaultcmd

import (
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/registry"
)

func newVaultVerifyCmd(a *cli.App) *cobra.Command {
	var published string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Check a revealed vault entry, without the vault",
		Long: `Checks a file from "pyvnode vault reveal" (- for standard input) against its commitment, without a vault
or a node. Give the published commitment, such as a registration's "commit" field, with --commit, or compare the printed
one yourself.`,
		Example: `  pyvnode vault verify revelation.json
  pyvnode vault verify revelation.json --commit 9f2d…`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(_ *cobra.Command, args []string) error {
			var commit *ledger.Hash
			if published != "" {
				given, err := ledger.ParseHash(published)
				if err != nil {
					return terminal.UsageError("--commit: "+err.Error(), "a commitment is 64 hex digits")
				}
				commit = &given
			}
			var v registry.Verified
			err := a.WithInput(args[0], func(in io.Reader) (err error) {
				v, err = registry.VerifyRevelation(in, commit)
				return err
			})
			if err != nil {
				return err
			}

			limits := []string{"whether this commitment is in the ledger, and whether the details are true"}
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, struct {
					registry.Verified
					NotChecked []string `json:"not_checked"`
				}{v, limits})
			}
			rows := [][2]string{{"commitment", v.Commit.String()}, {"network", v.Network.String()}, {"id", v.ID.String()}}
			rows = slices.Concat(rows, personRows(&v.Person), cli.NotCheckedRows(limits))
			if err := terminal.Pairs(a.Stdout, rows...); err != nil {
				return err
			}
			if published == "" {
				a.Talk("This is what was committed to. Check that the commitment is the one that was published.")
			} else {
				a.Talk("This is what was committed to, and the commitment is the one given with --commit.")
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&published, "commit", "", "commitment that was published")
	return cmd
}
