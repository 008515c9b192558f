package auditcmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

func newEvidenceCmd(a *cli.App) *cobra.Command {
	return cli.Group("evidence", "Show and verify proof that a node signed conflicting entries",
		newEvidenceListCmd(a), newEvidenceShowCmd(a), newEvidenceVerifyCmd(a), newEvidenceAcknowledgeCmd(a),
	)
}

func newEvidenceListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List nodes that signed conflicting entries",
		Long: `Lists each node that signed conflicting ledger entries, and the entry at which its log is frozen. Evidence from before a
change of parties is included, and names its network. So is the evidence that a network has two certified successors.`,
		Example: `  pyvnode evidence list`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithReader(cmd.Context(), func(r *records.Reader) error {
				return listEvidence(cmd.Context(), a, r)
			})
		},
	}
}

func listEvidence(ctx context.Context, a *cli.App, r *records.Reader) (err error) {
	all := r.Accusations(ctx)

	// Only the rows of the table need the chain, for the names of the parties.
	var chain *handover.Chain
	if len(all) > 0 && !a.JSON() {
		if chain, err = a.ReadChain(""); err != nil {
			return err
		}
	}

	return cli.Table[records.Accusation]{
		Heads:  []string{"ORIGIN", "FROZEN AT"},
		Widths: []int{cli.PeerIDColumns, 0},
		Row: func(x records.Accusation) (cells, details []string) {
			name := partiesIn(chain, x.Network)[x.Origin]
			frozen := fmt.Sprint(x.Seq)
			if x.Kind == health.KindTwoSuccessors {
				frozen = "-"
			}
			var ended ledger.Hash
			if x.Network != r.Genesis().Network() {
				ended = x.Network
			}

			return []string{x.Origin.String(), frozen}, []string{
				strings.TrimSpace(name + " " + x.What),
				fmt.Sprintf("evidence %s, kind %s%s", x.ID.Short(), x.Kind, cli.InNetwork(ended)),
			}
		},
	}.Print(a, all)
}

// partiesIn returns the names of the parties in one network of a chain.
func partiesIn(chain *handover.Chain, network ledger.Hash) ledger.Parties {
	return cmp.Or(chain.Find(network), chain.Last()).Parties
}

func newEvidenceShowCmd(a *cli.App) *cobra.Command {
	var output string
	var plain, force bool
	cmd := &cobra.Command{
		Use:   "show ORIGIN|ID",
		Short: "Show evidence, or write it to a file to hand to others",
		Long: `Shows the evidence against an origin, named by its peer ID, or by the ID of the evidence or its first 12 digits.
--output writes the evidence itself to a file, a few kilobytes, and --base64 prints it as text. Anyone who has it and
the network's genesis document can check it with "pyvnode evidence verify", without trusting anybody.`,
		Example: `  pyvnode evidence show 12D3KooW… --output liar.evidence
  pyvnode evidence show 8f44519264e7 --base64`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if output != "" && plain {
				return terminal.UsageError("--output cannot be used with --base64", terminal.HelpHint(cmd))
			}
			return a.WithReader(cmd.Context(), func(r *records.Reader) error {
				ev, err := r.FindAccusation(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				switch {
				case output != "":
					return writeEvidence(a, ev, output, force)
				case plain:
					_, err := fmt.Fprintln(a.Stdout, base64.StdEncoding.EncodeToString(ev.Bytes))
					return err
				case a.JSON():
					return terminal.PrintJSON(a.Stdout, ev)
				}

				chain, err := a.ReadChain("")
				if err != nil {
					return err
				}
				return printEvidence(a, chain, ev, [2]string{"length", fmt.Sprintf("%d bytes", len(ev.Bytes))})
			})
		},
	}
	cmd.Flags().StringVarP(&output, "output", "o", "", "file to write the evidence to")
	cmd.Flags().BoolVar(&force, "force", false, "replace any existing file, not only evidence against the same origin")
	cmd.Flags().BoolVar(&plain, "base64", false, "print only the evidence, in base64")
	return cmd
}

func writeEvidence(a *cli.App, ev records.Accusation, output string, force bool) error {
	f, err := cli.RecreateOutput(output, force, func(old io.Reader) bool { return replaces(ev, old) })
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	if _, err := f.Write(ev.Bytes); err != nil {
		return err
	}
	if err := f.Commit(); err != nil {
		return err
	}
	a.Talk("wrote %d bytes to %s", len(ev.Bytes), output)
	return nil
}

// replaces reports whether evidence may overwrite a file without --force.
func replaces(ev records.Accusation, old io.Reader) bool {
	if fork, err := proof.ParseEvidence(ev.Bytes); err == nil {
		return records.SameAccusation(fork, old)
	}
	raw, err := io.ReadAll(io.LimitReader(old, handover.MaxSplit))
	return err == nil && bytes.Equal(raw, ev.Bytes)
}

func printEvidence(a *cli.App, chain *handover.Chain, ev records.Accusation, last [2]string) error {
	rows := [][2]string{
		{"accused", cli.Party(partiesIn(chain, ev.Network), ev.Origin)},
		{"what it did", ev.What},
	}
	if ev.Kind != health.KindTwoSuccessors {
		rows = append(rows, [2]string{"frozen at", fmt.Sprintf("entry %d", ev.Seq)})
	}
	rows = append(rows, [][2]string{
		{"kind", ev.Kind},
		{"evidence", ev.ID.String()},
		{"network", ev.Network.String()},
		last,
	}...)
	return terminal.Pairs(a.Stdout, rows...)
}

func newEvidenceVerifyCmd(a *cli.App) *cobra.Command {
	var genesis string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Check evidence without a ledger",
		Long: `Verifies the evidence in FILE (- for standard input), in binary or base64, and prints what it proves. It needs only the
genesis document, which it takes from the data directory or from --genesis. That can also be handovers.json or an entry
file. The exit code is 4 if the evidence is invalid.`,
		Example: `  pyvnode evidence verify liar.evidence --genesis genesis.json`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(_ *cobra.Command, args []string) error {
			chain, err := a.ReadChain(genesis)
			if err != nil {
				return err
			}
			ev, err := verifyEvidence(a, args[0], chain)
			if err != nil {
				return err
			}
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, ev)
			}
			g := chain.Find(ev.Network)
			return printEvidence(a, chain, ev, [2]string{"result", "proven, for the network " + g.Name})
		},
	}
	cmd.Flags().StringVar(&genesis, "genesis", "", "genesis document, or entry file (default: of the data directory)")
	return cmd
}

func verifyEvidence(a *cli.App, file string, chain *handover.Chain) (ev records.Accusation, err error) {
	err = a.WithInput(file, func(in io.Reader) error {
		ev, err = records.VerifyAccusation(in, file, chain)
		return err
	})
	return ev, err
}
