package vaultcmd

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/serviceops"
)

func newVaultImportCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	own := cli.KeySource{Passphrase: terminal.PasswordSource{Word: "own passphrase"}}
	cmd := &cobra.Command{
		Use:   "import [FILE]",
		Short: "Import the people from the previous network's vault",
		Long: `Imports everyone from the previous network's vault, or from FILE: another treasurer's copy from "pyvnode vault export"
or their console, or the file "sealed" of a vault. Give that vault's passphrase or key file.

If this node has no vault, one is created with the same key; change it with "pyvnode vault rotate". If it has one with
another key, add --own-passphrase-file or --own-key-file, or type that passphrase when asked.`,
		Example: `  pyvnode vault import
  pyvnode vault import /media/stick/sealed`,
		Args:    terminal.Arguments(cobra.MaximumNArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.CheckOneStdin(key.Passphrase.File, own.Passphrase.File); err != nil {
				return err
			}
			g, err := a.OwnGenesis()
			if err != nil {
				return err
			}
			var earlier string
			if g.Predecessor != nil {
				earlier = store.EarlierData(a.Config.Data(), g.Predecessor.Network)
			}
			if len(args) > 0 {
				// After a certified handover, the node's own vault serves the earlier network too.
				chain := cli.ChainAt(a.Config.Data())
				certified := chain != nil && len(chain.Links) > 0 && chain.Links[len(chain.Links)-1].Certified
				keep := earlier != "" && !certified
				return terminal.WithFile(args[0], func(f *os.File) error {
					return importVault(cmd.Context(), a, &key, &own, serviceops.EarlierVault{Apps: node.VaultApps, Copy: f, Data: earlier, Keep: keep})
				})
			}

			if g.Predecessor == nil {
				return &problem.Problem{Class: problem.ClassFailure, Reason: "no-predecessor", Message: "the network has no predecessor", Hint: "give a copy of a vault"}
			}
			if !vault.Exists(earlier) { // check before prompting for a passphrase
				return &problem.Problem{Class: problem.ClassNotFound, Reason: "no-vault", Message: "this node has no vault of the earlier network", Hint: "give a copy of the one that somebody else kept"}
			}
			return importVault(cmd.Context(), a, &key, &own, serviceops.EarlierVault{Apps: node.VaultApps, Data: earlier})
		},
	}
	key.AddFlags(cmd.Flags())
	own.Passphrase.AddFlag(cmd.Flags())
	cmd.Flags().StringVar(&own.File, "own-key-file", "", "open this node's own vault with this key file")
	return cmd
}

func importVault(ctx context.Context, a *cli.App, key, own *cli.KeySource, in serviceops.EarlierVault) (err error) {
	if in.Key, err = key.Read(ctx, a); err != nil {
		return err
	}
	adopt := func(into *vault.Vault) error {
		in.Into = into
		added, err := serviceops.AdoptVault.Run(ctx, a.Caller(), a.Config.Data(), in)
		if err != nil {
			return err
		}
		return printVault(a, vaultStatus{Status: "imported", Entries: &added}, "took over "+problem.Plural(added, "entry", "entries"))
	}

	ownKeyGiven := own.File != "" || own.Passphrase.File != ""
	earlierKeyTyped := key.File == "" && key.Passphrase.File == ""
	if ownKeyGiven || (earlierKeyTyped && vault.Exists(a.Config.Data())) {
		return a.WithVault(ctx, own, adopt)
	}
	return adopt(nil)
}
