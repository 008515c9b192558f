package vaultcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/privacy"
	"pyvnode/node/services/serviceops"
)

func newVaultRotateCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	fresh := terminal.PasswordSource{Word: "new passphrase"}
	var file string
	cmd := &cobra.Command{
		Use:   "rotate",
		Short: "Change the key of the vault",
		Long: `Re-encrypts the vault with a new passphrase, prompted for twice, or a key file, which is created if
missing. The old key still opens earlier copies, so destroy them if it has leaked. After a crash, the vault has either
the old key or the new one. The recovery key is revoked; on a terminal, a new one is printed.`,
		Example: `  pyvnode vault rotate
  pyvnode vault rotate --passphrase-file old.txt --new-key-file /media/stick/vault.key`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if file != "" && fresh.File != "" {
				return terminal.UsageError("--new-key-file cannot be used with --new-passphrase-file", "give one of them")
			}
			if err := cli.CheckOneStdin(key.Passphrase.File, fresh.File); err != nil {
				return err
			}
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error {
				var done privacy.Rotation
				next, err := installKey(cmd.Context(), a, &fresh, file, func(next vault.Key) (err error) {
					in := serviceops.KeyChange{Next: next, Stores: node.Stores.Personal(a.Config.Data())}
					done, err = serviceops.RotateVault.Run(cmd.Context(), a.Caller(), v, in)
					return err
				})
				if err != nil {
					return err
				}
				if notice := backup.ErasureNotice(a.Config.Data()); notice != "" {
					a.Talk("%s", notice)
				}
				warnOfOldCopies(a, done.Overwritten)
				if err := offerRecoveryKey(cmd.Context(), a, next); err != nil {
					return err
				}
				return printKeyChange(a, vaultStatus{Status: "rotated", Overwritten: &done.Overwritten, Remaining: done.Remaining})
			})
		},
	}
	key.AddFlags(cmd.Flags())
	fresh.AddFlag(cmd.Flags())
	cmd.Flags().StringVar(&file, "new-key-file", "", "open the vault with this key file from now on; it must be outside the data directory")
	return cmd
}

func printKeyChange(a *cli.App, s vaultStatus) error {
	for _, text := range s.Remaining {
		a.Talk("%s", terminal.Printable(text))
	}
	return printVault(a, s, "the vault has another key")
}
