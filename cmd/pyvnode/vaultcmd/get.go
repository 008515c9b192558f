package vaultcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/serviceops"
)

func newVaultGetCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	cmd := &cobra.Command{
		Use:   "get {ID | COMMITMENT}",
		Short: "Show the person behind an ID",
		Long:  `Shows a vault entry, by its ID or by its published commitment, such as that of a registration.`,
		Example: `  pyvnode vault get 6f1c0c1e-0d5c-4b67-9d0e-0c1f2a3b4c5d
  pyvnode vault get 9f2d…`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := parseEntryName(args[0])
			if err != nil {
				return err
			}
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error {
				e, err := serviceops.GetPerson.Run(cmd.Context(), a.Caller(), v, name)
				if err != nil {
					return err
				}
				return printEntry(a, registry.VaultEntryOf(v, e))
			})
		},
	}
	key.AddFlags(cmd.Flags())
	return cmd
}

// parseEntryName parses an entry's ID or commitment.
func parseEntryName(text string) (serviceops.EntryName, error) {
	if commit, err := ledger.ParseHash(text); err == nil {
		return serviceops.EntryName{Commit: commit}, nil
	}
	id, err := parseEntryID(text)
	return serviceops.EntryName{ID: id}, err
}

func printEntry(a *cli.App, e registry.VaultEntry) error {
	rows := [][2]string{{"id", e.ID.String()}, {"commitment", e.Commit.String()}}
	if e.Ballot != "" {
		rows = append(rows, [2]string{"ballot", e.Ballot})
	}
	return a.Show(e, append(rows, personRows(&e.Person)...)...)
}
