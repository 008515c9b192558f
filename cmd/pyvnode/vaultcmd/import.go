package vaultcmd

import (
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/vault"
)

func newVaultImportCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	cmd := &cobra.Command{
		Use:   "import [FILE]",
		Short: "Import the people from the previous network's vault",
		Long: `Takes over everybody in the vault of the network that this one succeeds. If this node kept that vault, it is there. If
somebody else did, FILE is a copy of it: the file vault/sealed in their data directory, or the archive with receipts that their
console offers. It is encrypted, and is opened with the passphrase that they used.

Without a vault, one is created with the same passphrase. Set your own with "pyvnode vault rotate".`,
		Example: `  pyvnode vault import
  pyvnode vault import /media/stick/sealed`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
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
				return a.NoteInJournal(cmd.Context(), "vault import", "", "", func() (err error) {
					added, err = registry.AdoptVault(cmd.Context(), data, earlier, opened)
					return err
				})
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
