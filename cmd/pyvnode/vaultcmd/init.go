package vaultcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/serviceops"
)

func newVaultInitCmd(a *cli.App) *cobra.Command {
	passphrase := terminal.PasswordSource{Word: "passphrase"}
	var file string
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create a vault for private data",
		Long: `Creates an empty, encrypted vault in the data directory. It prompts twice for a passphrase of at least
12 characters, or uses a key file, which is created if missing. On a terminal it prints a recovery key; otherwise get one
with "pyvnode vault recovery-key".`,
		Example: `  pyvnode vault init
  pyvnode vault init --key-file /media/stick/vault.key`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if file != "" && passphrase.File != "" {
				return terminal.UsageError("--key-file cannot be used with --passphrase-file", "give one of them")
			}
			if _, err := a.OwnGenesis(); err != nil { // check before prompting for a passphrase
				return err
			}
			key, err := installKey(cmd.Context(), a, &passphrase, file, func(key vault.Key) error {
				return serviceops.CreateVault.Do(cmd.Context(), a.Caller(), a.Config.Data(), key)
			})
			if err != nil {
				return err
			}
			if err := offerRecoveryKey(cmd.Context(), a, key); err != nil {
				return err
			}
			return printVault(a, vaultStatus{Status: "made"}, "made an empty vault")
		},
	}
	passphrase.AddFlag(cmd.Flags())
	cmd.Flags().StringVar(&file, "key-file", "", "open the vault with this key file, not with a passphrase; it must be outside the data directory")
	return cmd
}
