package vaultcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/privacy"
	"pyvnode/node/services/serviceops"
)

func newVaultRecoverCmd(a *cli.App) *cobra.Command {
	secret := terminal.PasswordSource{Word: "recovery key"}
	fresh := terminal.PasswordSource{Word: "new passphrase"}
	var file string
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Replace a lost passphrase, using the recovery key",
		Long: `Opens the vault with its recovery key, and re-encrypts it as "pyvnode vault rotate" does. The recovery key works once.
If the command is abandoned, nothing changes.`,
		Example: `  pyvnode vault recover`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if err := cli.CheckOneStdin(secret.File, fresh.File); err != nil {
				return err
			}
			ctx := cmd.Context()
			var in serviceops.Recovery
			if in.Secret, err = secret.ReadOnce(ctx, &a.Terminal); err != nil {
				return err
			}
			_, err = installKey(ctx, a, &fresh, file, func(next vault.Key) error {
				in.Next = next
				return serviceops.RecoverVault.Do(ctx, a.Caller(), a.Config.Data(), in)
			})
			if err != nil {
				return err
			}
			if err := offerRecoveryKey(ctx, a, in.Next); err != nil {
				return err
			}
			remaining := privacy.Unrecovered(a.Config.Data(), node.Stores.Personal(a.Config.Data()))
			return printKeyChange(a, vaultStatus{Status: "recovered", Remaining: remaining})
		},
	}
	secret.AddFlag(cmd.Flags())
	fresh.AddFlag(cmd.Flags())
	cmd.Flags().StringVar(&file, "new-key-file", "", "open the vault with this key file from now on; it must be outside the data directory")
	cmd.MarkFlagsMutuallyExclusive("new-key-file", "new-passphrase-file")
	return cmd
}
