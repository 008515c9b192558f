package vaultcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/services/serviceops"
)

const recoveryAdvice = "Print or copy the recovery key, and lock it away. It opens the vault, and is not shown again."

func newVaultRecoveryKeyCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	cmd := &cobra.Command{
		Use:   "recovery-key",
		Short: "Print a new recovery key",
		Long: `Prints a key with which "pyvnode vault recover" replaces a lost passphrase or key file. It replaces the previous
recovery key. If that may have been stolen, use "pyvnode vault rotate": with an old backup, it could still open the vault.`,
		Example: `  pyvnode vault recovery-key`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error {
				secret, err := serviceops.MakeRecoveryKey.Run(cmd.Context(), a.Caller(), v, operations.None{})
				if err != nil {
					return err
				}
				a.Talk(recoveryAdvice)
				return printVault(a, vaultStatus{Status: "made", Secret: secret}, secret)
			})
		},
	}
	key.AddFlags(cmd.Flags())
	return cmd
}

// offerRecoveryKey shows a new recovery key, but only on a terminal: scripts log their output.
func offerRecoveryKey(ctx context.Context, a *cli.App, key vault.Key) error {
	if a.Quiet || !terminal.IsTerminal(a.Stderr) {
		a.Talk("The vault has no recovery key now. To print one: pyvnode vault recovery-key")
		return nil
	}
	v, err := registry.OpenVault(ctx, a.Config.Data(), key)
	if err != nil {
		return err
	}
	secret, err := serviceops.MakeRecoveryKey.Run(ctx, a.Caller(), v, operations.None{})
	if err == nil {
		_, err = fmt.Fprintf(a.Stderr, "Recovery key: %s\n%s\n", secret, recoveryAdvice)
	}
	return errors.Join(err, v.Close())
}
