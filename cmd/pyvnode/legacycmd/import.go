package legacycmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/legacy/dataroot"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// foundProblem is the printed form of an item that was not imported.
type foundProblem struct {
	Fate records.Fate `json:"status"`
	dataroot.Finding
}

func newImportCmd(a *cli.App) *cobra.Command {
	var only []string
	var personal bool
	cmd := &cobra.Command{
		Use:   "import DATAROOT",
		Short: "Import a data directory of the original server",
		Long: `Imports a PyvServer data directory without changing it. Records go into this node's log, as with
"pyvnode put". Users, passwords, the site ID, key pairs, replication hosts and users' files go into its data directory.
Passwords are rehashed at the next login.

Nothing is overwritten, so you can interrupt and repeat the import: existing items count as duplicates, and conflicting
ones are skipped and listed. Records of the network's private kinds are never published. They are set aside in ` + original.SetAsideDir + `/KIND.pydb under the directory for original clients.

Votes that contain voters' names or birth dates are rejected unless you give --personal, because the ledger is
permanently public. The node remembers either outcome, and applies it to replication and later imports: see
"pyvnode legacy personal-votes".

Ballots in ballots.pydb become records of kind "ballot". voters.pydb is always set aside.

Each skipped item is listed with its position, the reason and, if known, its header, followed by a summary. At most
1,000 per file and 10,000 in total are printed; the rest are counted. The exit code is 4 if records are damaged or
rejected.

Stop the original server first. If this node is running, records go through it; it keeps its site ID and hosts, and uses
new key pairs after a restart.`,
		Example: `  pyvnode legacy import ~/pyvserver
  pyvnode legacy import --only vote,ballot /srv/pyvserver`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			root, err := dataroot.Open(args[0])
			if err != nil {
				return err
			}
			defer func() { _ = root.Close() }()
			var kinds []string
			for _, s := range root.Sources(func(dataroot.Finding) {}) { // the import itself reports these findings
				if !slices.Contains(kinds, s.Kind) {
					kinds = append(kinds, s.Kind)
				}
			}
			for _, kind := range only {
				if !slices.Contains(kinds, kind) {
					return terminal.UsageError(fmt.Sprintf("--only: there is no kind %q in %s", kind, args[0]), "there are: "+strings.Join(kinds, ", "))
				}
			}

			ctx := cmd.Context()
			o := original.ImportOptions{
				Root:            root,
				Kinds:           only,
				Personal:        personal,
				RefusedPersonal: sync.OnceValue(func() error { return notePersonalRefusal(ctx, a) }),
				Dir:             a.Config.LegacyDir(),
			}
			if !cmd.Flags().Changed("personal") {
				o.Personal = original.ReadPersonalPolicy(a.Config.Data()) == original.PersonalAllowed
			}
			return operations.ImportOriginal.Do(ctx, a.Caller(), args[0], func(n *operations.Note) error {
				n.Detail = strings.Join(only, ",")
				return a.WithWriter(ctx, func(w *intake.Writer) error {
					if personal {
						if err := adoptPolicy(ctx, a, original.PersonalAllowed); err != nil {
							return err
						}
					}
					return a.WithAccounts(func(accounts *users.Accounts) error {
						o.Users = accounts
						o.Running = a.NodeAnswers(ctx)
						return takeOver(ctx, a, w, o)
					})
				})
			})
		},
	}
	terminal.AddSettings(cmd.Flags(), func(s settings.Setting) bool { return terminal.OfWriting(s) || s.Name == settings.LegacyDir })
	cmd.Flags().BoolVar(&personal, "personal", false, "also publish votes that contain birth dates or names of their voters")
	cmd.Flags().StringSliceVar(&only, "only", nil, "import only records of these kinds, separated by commas")
	return cmd
}

func takeOver(ctx context.Context, a *cli.App, w *intake.Writer, o original.ImportOptions) error {
	gctune.SetPercent(400) // trades about 100 MiB for a tenth less CPU
	if w.Genesis().Strength == 0 {
		a.Talk("Unlike the original server, this network requires no proof of work. " +
			"To keep that rule, import into a network that was created with --strength 4.")
	}

	p := a.Progress("importing", "records", 0)
	o.Progress = p.Set
	var sum *original.Imported
	err := a.Buffered(func(out io.Writer) (err error) {
		o.Problem = func(problem original.Problem) error { return printProblem(a, out, problem) }
		o.Unused = func(f dataroot.Finding) error { return printFinding(a, out, "not taken", f) }
		sum, err = original.Import(ctx, w, o)
		p.Stop()
		return errors.Join(err, printSummary(a, out, sum))
	})
	if err != nil {
		return err
	}
	return sum.Total().Err()
}

func printProblem(a *cli.App, w io.Writer, p original.Problem) error {
	f := p.Finding
	switch {
	case p.Err != nil && p.Fate == records.LeftOut:
		f.Reason, f.Detail = dataroot.Reason(records.LeftOut), p.Err.Error()
	case p.Err != nil:
		f.Reason = dataroot.Reason(cli.FailureOf(p.Err).Reason)
		f.Detail = strings.TrimPrefix(explain.Why(p.Err), string(f.Reason)+": ")
	}
	if a.JSON() {
		return terminal.PrintJSON(w, map[string]foundProblem{"problem": {p.Fate, f}})
	}
	_, err := fmt.Fprintf(w, "%s: %s\n", p.Fate, terminal.Printable(strings.ReplaceAll(f.String(), "\n", "; ")))
	return err
}

func printSummary(a *cli.App, w io.Writer, sum *original.Imported) error {
	if a.JSON() {
		return terminal.PrintJSON(w, sum)
	}
	var rows [][2]string
	for _, kind := range slices.Sorted(maps.Keys(sum.Kinds)) {
		k := sum.Kinds[kind]
		text := terminal.SummaryText(k.Summary)
		if k.Private {
			text = fmt.Sprintf("private: %s, none published", strings.Replace(text, "stored", "set aside", 1))
		}
		for _, part := range []struct {
			n    uint64
			what string
		}{{k.Damaged, "of them damaged"}, {k.Deleted, "deleted before"}, {k.Older, "replaced by newer ones before"}} {
			if part.n > 0 {
				text += fmt.Sprintf(", %d %s", part.n, part.what)
			}
		}
		if k.SetAside != "" {
			text += ": " + k.SetAside
		}
		rows = append(rows, [2]string{"kind " + terminal.Printable(kind), text})
	}
	for _, part := range []struct {
		name string
		n    original.ItemCounts
	}{{"users", sum.Users}, {"site ID", sum.Site}, {"key pairs", sum.Keys}, {"hosts", sum.Hosts}, {"users' files", sum.Files}} {
		text := fmt.Sprintf("%d new, %d here already", part.n.New, part.n.Same)
		if part.n.LeftOut > 0 {
			text += fmt.Sprintf(", %d left out", part.n.LeftOut)
		}
		rows = append(rows, [2]string{part.name, text})
	}
	return terminal.Pairs(w, rows...)
}
