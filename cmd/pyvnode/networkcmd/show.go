package networkcmd

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
)

func newNetworkShowCmd(a *cli.App) *cobra.Command {
	var document bool
	cmd := &cobra.Command{
		Use:   "show [FILE]",
		Short: "Show the network's genesis document",
		Long: `Shows the genesis document of this node's network, or of FILE: a genesis document or an entry file. The hash identifies
the network: two nodes are in the same network if it is the same.

A change of parties gives the network a new document and hash. The fingerprint is the hash from before all approved
changes, and so stays the same. Give it to anybody who verifies receipts, audits or joins.

--document prints the document itself, as stored in this node's ledger, to replace a damaged genesis.json.`,
		Example: `  pyvnode network show
  pyvnode network show --document > genesis.json`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if document && len(args) > 0 {
				return terminal.UsageError("--document prints this node's document, not a file's", terminal.HelpHint(cmd))
			}
			if document {
				return a.WithReader(cmd.Context(), func(r *records.Reader) error {
					_, err := a.Stdout.Write(r.Genesis().Bytes())
					return err
				})
			}
			source := a.Config.Data()
			file := filepath.Join(source, store.GenesisFile)
			var g *ledger.Genesis
			var err error
			if len(args) > 0 {
				source = args[0]
				file = source
				g, err = records.ReadGenesis(file)
			} else {
				g, err = a.OwnGenesis()
			}
			if err != nil {
				return err
			}
			return printGenesis(a, g, file, fingerprintOf(g, cli.ChainAt(source)))
		},
	}
	cmd.Flags().BoolVar(&document, "document", false, "print the document as stored in the ledger")
	return cmd
}

// fingerprintOf returns the fingerprint of the network g. It is zero if g has a predecessor, and the chain,
// which may be nil, does not tell whether that approved the change.
func fingerprintOf(g *ledger.Genesis, chain *handover.Chain) ledger.Hash {
	if g.Predecessor == nil {
		return g.Network()
	}
	if chain == nil || chain.Index(g.Network()) < 1 {
		return ledger.Hash{}
	}
	return chain.Root(chain.Index(g.Network())).Network()
}

func printGenesis(a *cli.App, g *ledger.Genesis, file string, fingerprint ledger.Hash) error {
	own, hasKey := ledger.Origin{}, false
	if key, err := identity.Read(a.Config.Data()); err == nil && a.Config.Data() != "" {
		own, hasKey = ledger.OriginOf(key), true
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			Network     ledger.Hash `json:"network"`
			Fingerprint ledger.Hash `json:"fingerprint,omitzero"`
			File        string      `json:"file"`
			Member      bool        `json:"member"` // this node may write
			ledger.GenesisDoc
			Vouching health.Resilience `json:"vouching"`
		}{g.Network(), fingerprint, file, hasKey && g.MayWrite(own), g.GenesisDoc, health.ResilienceOf(&g.Rules)})
	}
	return a.Buffered(func(w io.Writer) error {
		rows := [][2]string{
			{"network", g.Network().String()},
			{"name", g.Name},
			{"file", file},
			{"strength", strengthText(&g.Rules)},
			{"max hops", fmt.Sprint(g.MaxHops)},
		}
		if !fingerprint.IsZero() {
			rows = slices.Insert(rows, 1, [2]string{"fingerprint", fingerprint.String()})
		}
		for _, kind := range g.PrivateKinds {
			rows = append(rows, [2]string{"private kind", kind})
		}
		rows = append(rows, readersRow(g))
		if g.Open {
			rows = append(rows, [2]string{"writers", "everyone, for a proof of work of " + problem.Plural(g.OriginBits, "zero bit", "zero bits")})
		}
		for _, m := range g.Members {
			rows = append(rows, [2]string{"member", cli.PartyText(g, m, hasKey && m == own)})
		}
		if !slices.Equal(g.Cosigners, g.Members) {
			for _, o := range g.Cosigners {
				rows = append(rows, [2]string{"cosigner", cli.PartyText(g, o, hasKey && o == own)})
			}
		}
		rows = append(rows, vouchingRows(&g.Rules)...)
		if p := g.Predecessor; p != nil {
			rows = append(rows, [2]string{"succeeds", p.Network.String()}, [2]string{"last digest", p.Digest.String()})
		}
		return terminal.Pairs(w, rows...)
	})
}

// readersRow says who may read a network.
func readersRow(g *ledger.Genesis) [2]string {
	if g.Private {
		return [2]string{"readers", "private: parties, admitted observers and members"}
	}
	return [2]string{"readers", "public: anybody can copy the whole ledger"}
}

// vouchingRows describes the network's quorum and fault tolerance.
func vouchingRows(r *ledger.Rules) (rows [][2]string) {
	v := health.ResilienceOf(r)
	if n := len(r.Cosigners); n > 0 {
		rows = append(rows, [2]string{"quorum", fmt.Sprintf("%d of %s", r.Quorum, problem.Plural(n, "cosigner", "cosigners"))})
	}
	rows = append(rows, [2]string{"vouching", v.Words})
	if v.Advice != "" {
		rows = append(rows, [2]string{"hint", v.Advice})
	}
	return rows
}

func strengthText(r *ledger.Rules) string {
	return problem.Plural(r.Strength, "zero hex digit", "zero hex digits")
}
