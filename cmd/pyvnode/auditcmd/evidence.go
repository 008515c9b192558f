package auditcmd

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/node/core/records"
)

func newEvidenceCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "evidence",
		Short: "Show and verify proof that a node signed conflicting entries",
		Args:  terminal.SubcommandOnly,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newEvidenceListCmd(a), newEvidenceShowCmd(a), newEvidenceVerifyCmd(a), newEvidenceAcknowledgeCmd(a))
	return cmd
}

func newEvidenceListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List nodes that signed conflicting entries",
		Long: `Lists each node that signed conflicting ledger entries, and the entry at which its log is frozen. Evidence from before a
change of parties is included, and names its network.`,
		Example: `  pyvnode evidence list`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithReader(cmd.Context(), func(r *records.Reader) error {
				return a.Buffered(func(w io.Writer) error { return listEvidence(cmd.Context(), a, w, r) })
			})
		},
	}
}

func listEvidence(ctx context.Context, a *cli.App, w io.Writer, r *records.Reader) error {
	var all []records.Accusation
	for _, ev := range records.AllEvidence(ctx, r) {
		all = append(all, records.AccusationOf(ev))
	}
	if a.JSON() {
		return terminal.EachJSON(w, all)
	}
	if len(all) == 0 {
		return terminal.PrintLine(w, "none")
	}

	widths := []int{cli.PeerIDColumns, 0}
	err := terminal.Columns(w, widths, "ORIGIN", "FROZEN AT")
	for _, x := range all {
		network := records.InNetwork(ctx, r, x.Network)
		name := network.Genesis().Parties[x.Origin]
		err = errors.Join(err,
			terminal.Columns(w, widths, x.Origin.String(), fmt.Sprint(x.Seq)),
			terminal.Indented(w, strings.TrimSpace(name+" "+x.What)),
			terminal.Indented(w, fmt.Sprintf("evidence %s, kind %s%s", x.ID.Short(), x.Kind, cli.InNetwork(records.Ended(network)))))
	}
	return err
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
				ev, err := r.FindEvidence(args[0])
				if err != nil {
					return err
				}
				switch {
				case output != "":
					return writeEvidence(a, ev, output, force)
				case plain:
					_, err := fmt.Fprintln(a.Stdout, base64.StdEncoding.EncodeToString(ev.Bytes()))
					return err
				case a.JSON():
					x := records.AccusationOf(ev)
					x.Bytes = ev.Bytes()
					return terminal.PrintJSON(a.Stdout, x)
				}
				g := records.InNetwork(cmd.Context(), r, ev.Network()).Genesis()
				return printEvidence(a, g, ev, [2]string{"length", fmt.Sprintf("%d bytes", len(ev.Bytes()))})
			})
		},
	}
	cmd.Flags().StringVarP(&output, "output", "o", "", "file to write the evidence to")
	cmd.Flags().BoolVar(&force, "force", false, "replace any existing file, not only evidence against the same origin")
	cmd.Flags().BoolVar(&plain, "base64", false, "print only the evidence, in base64")
	return cmd
}

func writeEvidence(a *cli.App, ev *proof.Evidence, output string, force bool) error {
	f, err := cli.RecreateOutput(output, force, func(old io.Reader) bool { return records.SameAccusation(ev, old) })
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	if _, err := f.Write(ev.Bytes()); err != nil {
		return err
	}
	if err := f.Commit(); err != nil {
		return err
	}
	a.Talk("wrote %d bytes to %s", len(ev.Bytes()), output)
	return nil
}

func printEvidence(a *cli.App, g *ledger.Genesis, ev *proof.Evidence, more ...[2]string) error {
	return terminal.Pairs(a.Stdout, append([][2]string{
		{"accused", cli.Party(g.Parties, ev.Origin())},
		{"what it did", ev.Reason()},
		{"frozen at", fmt.Sprintf("entry %d", ev.Seq())},
		{"kind", ev.Kind().String()},
		{"evidence", ev.ID().String()},
		{"network", ev.Network().String()},
	}, more...)...)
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
				return terminal.PrintJSON(a.Stdout, records.AccusationOf(ev))
			}
			g := chain.Find(ev.Network())
			return printEvidence(a, g, ev, [2]string{"result", "proven, for the network " + g.Name})
		},
	}
	cmd.Flags().StringVar(&genesis, "genesis", "", "genesis document, or entry file (default: of the data directory)")
	return cmd
}

func verifyEvidence(a *cli.App, file string, chain *handover.Chain) (ev *proof.Evidence, err error) {
	err = a.WithInput(file, func(in io.Reader) error {
		ev, err = records.VerifyEvidenceIn(in, file, chain)
		return err
	})
	return ev, err
}
