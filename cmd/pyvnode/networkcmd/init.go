package networkcmd

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
)

// initResult is the output of "init".
type initResult struct {
	Data      string            `json:"data"`
	Origin    ledger.Origin     `json:"origin"`
	Name      string            `json:"name"`
	Network   ledger.Hash       `json:"network"`
	Member    bool              `json:"member"` // this node may write
	Open      bool              `json:"open"`
	Private   bool              `json:"private,omitempty"`
	Members   []ledger.Origin   `json:"members,omitempty"`
	Cosigners []ledger.Origin   `json:"cosigners,omitempty"`
	Quorum    int               `json:"quorum,omitempty"`
	Vouching  health.Resilience `json:"vouching"`
	Strength  int               `json:"strength"`
	Files     []string          `json:"files"`
}

func newInitCmd(a *cli.App) *cobra.Command {
	var f networkFlags
	var genesis string
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create a data directory: a key, a genesis document and an empty ledger",
		Long: `Creates the data directory with this node's key, a genesis document and an empty ledger.

Without --genesis it creates a new network, as "pyvnode network create" does. With --genesis it joins the network of
that document, or of an entry file, which includes the document, as "pyvnode network join" does. An existing key is
used, and a ledger that has entries is never replaced.`,
		Example: `  pyvnode init --name "City election 2026"
  pyvnode init --name "City election 2026" --member 12D3KooW... --member 12D3KooW...
  pyvnode init --genesis genesis.json`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if genesis == "" {
				return foundNetwork(a, cmd, &f)
			}
			for _, name := range foundingFlags {
				if cmd.Flags().Changed(name) {
					return terminal.UsageError(fmt.Sprintf("--%s cannot be used with --genesis: that document defines the network", name), terminal.HelpHint(cmd))
				}
			}
			return joinNetwork(a, cmd, joinFlags{file: genesis})
		},
	}
	cmd.Flags().StringVar(&genesis, "genesis", "", "join the network of this genesis document or entry file")
	f.addFlags(cmd.Flags())
	return cmd
}

func printInitialised(a *cli.App, g *ledger.Genesis, own ledger.Origin) error {
	dir := a.Config.Data()
	out := initResult{
		Data: dir, Origin: own, Name: g.Name, Network: g.Network(), Member: g.MayWrite(own),
		Open: g.Open, Private: g.Private, Members: g.Members, Cosigners: g.Cosigners, Quorum: g.Quorum,
		Vouching: health.ResilienceOf(&g.Rules), Strength: g.Strength,
	}
	for _, name := range []string{identity.File, store.GenesisFile, store.LedgerDir} {
		out.Files = append(out.Files, filepath.Join(dir, name))
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, out)
	}
	writers := problem.Plural(len(g.Members), "party", "parties")
	switch {
	case g.Open:
		writers = "everyone"
	case len(g.Members) == 1 && out.Member:
		writers = "this node only"
	}
	rows := [][2]string{
		{"network", fmt.Sprintf("%s (%s)", g.Name, g.Network())},
		{"origin", cli.Party(g.Parties, own)},
		{"writers", writers},
		readersRow(g),
	}
	rows = append(rows, vouchingRows(&g.Rules)...)
	err := terminal.Pairs(a.Stdout, append(rows,
		[2]string{"strength", strengthText(&g.Rules)},
		[2]string{"key", out.Files[0] + " (secret: back it up)"},
		[2]string{"genesis", out.Files[1] + " (share it with other parties)"},
	)...)
	here := a.DataFlag()
	switch {
	case g.OnlyWriter(own):
		a.Talk("Next: pyvnode put%s --kind KIND key=value …, and pyvnode run%[1]s to share it", here)
	case out.Member:
		a.Talk("Next: pyvnode run%s, and then pyvnode put%[1]s --kind KIND key=value …", here)
	case g.Private:
		a.Talk("The network is private. Ask a party to run: pyvnode network observer admit NAME %v", own)
		a.Talk("Next: pyvnode run%s", here)
	default:
		a.Talk("This node may read and check, not write: the genesis document does not list it.")
		a.Talk("Next: pyvnode run%s, or pyvnode import%[1]s FILE", here)
	}
	return err
}

// foundingFlags lists the flags that [networkFlags.addFlags] adds.
var foundingFlags = []string{"name", "party", "open", "public", "private", "origin-bits", "member", "strength", "max-hops", "private-kind", "cosigner", "quorum", "no-cosigners", "successor-of", "force"}
