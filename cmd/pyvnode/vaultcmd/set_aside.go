package vaultcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/serviceops"
)

func newVaultSetAsideCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "set-aside",
		Short: "Start afresh when the passphrase and the recovery key are lost",
		Long: `Renames the vault's directory, so that "pyvnode vault init" can create a new one. The node must be stopped. Ballots,
books and cards keep working, without names. Backups keep the old vault until you accept its loss.

Nothing is deleted. If the key turns up, rename the directory back, or import its file "sealed" for the names alone.`,
		Example: `  pyvnode vault set-aside`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if c, err := localapi.Dial(cmd.Context(), a.Config.Data()); err == nil {
				c.Close()
				return problem.Refuse(problem.ClassFailure, "locked", "stop it first, or start afresh in its console", "the node is running, and may be using the vault")
			}
			aside, err := serviceops.SetVaultAside.Run(cmd.Context(), a.Caller(), nil, operations.None{})
			if err != nil {
				return err
			}
			for _, w := range registry.PlainCardWarnings(a.Config.Data()) {
				a.Talk("warning: %s; %s", terminal.Printable(w.Message), w.Hint)
			}
			return printVault(a, vaultStatus{Status: "set-aside", File: aside}, "moved the vault to "+aside)
		},
	}
}
