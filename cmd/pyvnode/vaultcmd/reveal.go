package vaultcmd

import (
	"fmt"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/serviceops"
)

func newVaultRevealCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	var output string
	var force bool
	cmd := &cobra.Command{
		Use:   "reveal ID",
		Short: "Reveal a vault entry, with proof that it matches the ledger",
		Long: `Writes one vault entry with its salt to a file, so that the recipient can check it against its published commitment with
"pyvnode vault verify", without the vault. Other entries stay hidden. You cannot take back what was revealed: give the
file only to those who may know it. The journal records the ID.

For a commitment that was published before the parties changed, give that commitment instead of the ID.`,
		Example: `  pyvnode vault reveal 6f1c0c1e-0d5c-4b67-9d0e-0c1f2a3b4c5d --output revelation.json`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := parseEntryName(args[0])
			if err != nil {
				return err
			}
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error {
				r, err := serviceops.RevealPerson.Run(cmd.Context(), a.Caller(), v, name)
				if err != nil {
					return err
				}
				return writeRevelation(a, &r, output, force)
			})
		},
	}
	key.AddFlags(cmd.Flags())
	cmd.Flags().StringVarP(&output, "output", "o", "", "file to write, which only you can read (default: standard output)")
	cmd.Flags().BoolVar(&force, "force", false, "replace an existing file")
	return cmd
}

func writeRevelation(a *cli.App, r *vault.Revelation, output string, force bool) error {
	if output == "" {
		return terminal.PrintJSON(a.Stdout, r)
	}
	f, err := cli.CreateOutput(output, force, durable.Private)
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	if err := terminal.PrintJSON(f, r); err != nil {
		return err
	}
	if err := f.Commit(); err != nil {
		return err
	}
	return printVault(a, vaultStatus{Status: "revealed", IDs: []uuid.UUID{r.ID}, File: output}, fmt.Sprintf("%v in %s", r.ID, output))
}
