package legacycmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/legacy/dataroot"
	"pyvnode/node/access/users"
	"pyvnode/node/localapi"
	"pyvnode/node/original"
	"pyvnode/node/problem/explain"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
	"pyvnode/node/settings"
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
		Long: `Imports a whole data directory of the original server, without changing it: the records of every kind go into this
node's own log, as with "pyvnode put"; users with their passwords, the site's ID, key pairs, replication hosts and the
users' files go into this node's own directories. Passwords are hashed again when their users next log in.

Nothing here is replaced: what exists already counts as duplicate, and what conflicts with something here is left out
and named. So you can interrupt and repeat the import. Records of kinds that the genesis document names private are
never published; they are set aside in ` + original.SetAsideDir + `/KIND.pydb under the directory for original clients.

Votes that contain birth dates or names of their voters are refused unless you give --personal: what is stored here is
public for ever.

Of the files of the original server's desktop programs, ballots (ballots.pydb) become records of kind "ballot", and
voters (voters.pydb) are set aside, whatever the genesis document says.

Whatever is not imported is printed with its place, the reason and, if known, the record's header; then a summary. At
most 1,000 lines per file and 10,000 in all are printed, with the number of others. The exit code is 4 when records are
damaged or refused.

Stop the original server first. If a node runs on the data directory, records go through it; it keeps its site ID and
its hosts, and uses new key pairs after a restart.`,
		Example: `  pyvnode legacy import ~/pyvserver
  pyvnode legacy import --only vote,ballot /srv/pyvserver`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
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
			return a.NoteInJournal(cmd.Context(), "legacy import", args[0], strings.Join(only, ","), func() error {
				return a.WithWriter(cmd.Context(), func(w *intake.Writer) error {
					return a.WithAccounts(func(accounts *users.Accounts) error {
						return takeOver(cmd.Context(), a, w, original.ImportOptions{Root: root, Kinds: only, Personal: personal, Users: accounts, Dir: a.Config.LegacyDir(),
							Running: a.WithClient(cmd.Context(), func(*localapi.Client) error { return nil }) == nil})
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
