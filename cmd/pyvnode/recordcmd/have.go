package recordcmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

func newHaveCmd(a *cli.App) *cobra.Command {
	var kind, file string
	cmd := &cobra.Command{
		Use:     "have REF …",
		Short:   "Check whether records are in the ledger",
		Long:    `Reports whether each REF (see "pyvnode get") names a record in the ledger. The exit code is 3 when one is missing.`,
		Example: `  pyvnode have 37e108b0-e613-11f1-aa1b-02fc00000001`,
		Args:    terminal.Arguments(cobra.MinimumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var refs []records.Reference
			for _, arg := range args {
				ref, err := cli.ParseRef(arg, kind)
				if err != nil {
					return err
				}
				refs = append(refs, ref)
			}
			missing := 0
			err := a.WithChainReader(cmd.Context(), file, "", func(r *records.Reader) error {
				return a.Buffered(func(w io.Writer) error {
					for _, ref := range refs {
						p, err := r.Have(cmd.Context(), ref, kind)
						if err != nil {
							return err
						}
						if !p.Held {
							missing++
						}
						noteKinds(a, ref, p.Kinds)
						if err := printPresence(a, w, p); err != nil {
							return err
						}
					}
					return nil
				})
			})
			if err == nil && missing > 0 {
				err = &terminal.Failure{Code: terminal.ExitNotFound, Reason: "not-found", Message: fmt.Sprintf("not held: %d of %s", missing, problem.Plural(len(refs), "reference", "references"))}
			}
			return err
		},
	}
	cmd.Flags().StringVar(&kind, "kind", "", "look only among records of this kind")
	cli.AddEntriesFlag(cmd.Flags(), &file)
	return cmd
}

func printPresence(a *cli.App, w io.Writer, p records.Presence) error {
	if a.JSON() {
		return terminal.PrintJSON(w, p)
	}
	status := "held"
	if !p.Held {
		status = "missing"
	}
	return terminal.PrintLine(w, "%-7s  %s", status, p.Ref)
}
