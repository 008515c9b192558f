package vaultcmd

import (
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/vault"
)

func newVaultImportCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	cmd := &cobra.Command{
		Use:   "import [FILE]",
		Short: "Import the people from the previous network's vault",
		Long: `Imports everyone from the previous network's vault. If another party kept that vault, give a copy as
FILE: vault/sealed from their data directory, or the archive with receipts from their console. You need their
passphrase.

If this node has no vault, one is created with the same passphrase. Change it with "pyvnode vault rotate".`,
		Example: `  pyvnode vault import
  pyvnode vault import /media/stick/sealed`,
		Args:    terminal.Arguments(cobra.MaximumNArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			data := a.Config.Data()
			g, err := records.OwnGenesis(data)
			if err != nil {
				return err
			}
			if g.Predecessor == nil {
				return &problem.Problem{Class: problem.ClassFailure, Reason: "no-predecessor", Message: "the network has no predecessor", Hint: "a vault is taken over from the network before"}
			}
			earlier := node.EarlierData(data, g.Predecessor.Network)
			added := 0
			adopt := func() error {
				if !vault.Exists(earlier) { // check before prompting for a passphrase
					return &problem.Problem{Class: problem.ClassNotFound, Reason: "no-vault", Message: "this node has no vault of the earlier network", Hint: "give a copy of the one that somebody else kept"}
				}
				opened, err := key.Read(cmd.Context(), a)
				if err != nil {
					return err
				}
				added, err = operations.AdoptVault.Run(cmd.Context(), a.Caller(), data, operations.EarlierVault{Data: earlier, Key: opened})
				return err
			}
			if len(args) == 0 {
				err = adopt()
			} else {
				err = terminal.WithFile(args[0], func(f *os.File) error { return vault.WithCopy(earlier, g.Predecessor.Network, f, adopt) })
			}
			if err != nil {
				return err
			}
			return printVault(a, vaultStatus{Status: "imported", Entries: &added}, "took over "+problem.Plural(added, "entry", "entries"))
		},
	}
	key.AddFlags(cmd.Flags())
	return cmd
}
