package vaultcmd

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
)

func newMembersCmd(a *cli.App) *cobra.Command {
	return cli.Group("members", "Keep the member list, from which ballots take their voters",
		newMembersImportCmd(a), newMembersListCmd(a),
	)
}

func newMembersListCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	var table bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the members",
		Long: `Lists the members by name. With --table, prints all their details as CSV, which you can edit in a spreadsheet and
read back with "pyvnode members import".`,
		Example: "  pyvnode members list --table > members.csv",
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error {
				all, err := ballotops.ExportMembers.Run(cmd.Context(), a.Caller(), v, operations.None{})
				if err != nil {
					return err
				}
				if table {
					return a.Buffered(func(w io.Writer) error { return members.WriteTable(w, all) })
				}
				return memberTable.Print(a, all)
			})
		},
	}
	key.AddFlags(cmd.Flags())
	cmd.Flags().BoolVar(&table, "table", false, "print all details as CSV")
	return cmd
}

var memberTable = cli.Table[members.Member]{
	Heads:  []string{"ID", "NUMBER", "NAME"},
	Widths: []int{36, 10, 0},
	Row: func(m members.Member) (cells, details []string) {
		return []string{m.ID.String(), m.Person.Number, m.Person.Name}, nil
	},
}

// memberImport holds the flags of "members import".
type memberImport struct {
	key                        cli.KeySource
	list                       cli.ListFlags
	dryRun                     bool
	removeMissing, keepMissing bool
	agreed                     string
	acceptRisk                 bool
}

func (m *memberImport) missing() members.Fate {
	switch {
	case m.removeMissing:
		return members.Remove
	case m.keepMissing:
		return members.Keep
	}
	return ""
}

func newMembersImportCmd(a *cli.App) *cobra.Command {
	var m memberImport
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Create or update the member list from a spreadsheet",
		Long: `Compares a spreadsheet (CSV, XLSX or ODS) with the member list in the vault, then adds new members and updates changed
ones, all or none. The columns are those of "pyvnode election roll". Members are recognised by their number, then by
their name with a birth date, email address or street, then by a name or email address that nobody else has. If the
file has been renumbered, numbers come last. Doubtful rows are reported. Details for which the file has no column
are kept. If members are not in the file, give --remove-missing or --keep-missing.

--dry-run shows the differences, and any questions that need --agree. To register the members for a ballot, use
"pyvnode election roll --members".`,
		Example: `  pyvnode members import members.csv --dry-run
  pyvnode members import members.csv --omit-lapsed --remove-missing`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if m.removeMissing && m.keepMissing {
				return terminal.UsageError("--remove-missing cannot be combined with --keep-missing", "give one of them")
			}
			o, err := m.list.Options()
			if err != nil {
				return err
			}
			a.LimitBulkMemory()
			return terminal.WithFile(args[0], func(f *os.File) error {
				return a.WithVault(cmd.Context(), &m.key, func(v *vault.Vault) error { return importMembers(cmd.Context(), a, v, f, o, &m) })
			})
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&m.dryRun, "dry-run", false, "write nothing; show the differences")
	flags.BoolVar(&m.removeMissing, "remove-missing", false, "remove the members who are not in the file")
	flags.BoolVar(&m.keepMissing, "keep-missing", false, "keep the members who are not in the file")
	flags.BoolVar(&m.acceptRisk, "accept-risk", false, "let removed members keep their cards for ballots that have not opened")
	flags.StringVar(&m.agreed, "agree", "", "confirm the file's open questions; --dry-run shows them, and the word to give")
	m.list.AddFlags(flags)
	m.key.AddFlags(flags)
	return cmd
}

func importMembers(ctx context.Context, a *cli.App, v *vault.Vault, in io.Reader, o roll.Options, m *memberImport) error {
	u, err := members.Compare(v, in, o)
	if err != nil {
		return err
	}
	if m.dryRun {
		return errors.Join(printUpdate(a, u), u.Err())
	}
	update := ballotops.MemberUpdate{Update: u, Agreed: m.agreed, Missing: m.missing(), AcceptRisk: m.acceptRisk}
	err = a.WithElections(ctx, cli.Source{}, func(e ballots.Elections) error {
		return ballotops.ImportMembers.Do(ctx, a.Caller(), &registry.Registry{Elections: e, Vault: v}, update)
	})
	if err != nil {
		return err
	}
	for _, doubt := range u.IdentityDoubts {
		a.PrintWarning(health.Warning{Reason: string(doubt.Reason), Message: doubt.Unquoted().String(), Hint: doubt.Hint})
	}

	// This output may end up in a log, so it has no names.
	done := struct {
		Added     int `json:"added"`
		Changed   int `json:"changed"`
		Removed   int `json:"removed"`
		Unchanged int `json:"unchanged"`
	}{len(u.Added), len(u.Changed), len(u.Missing), u.Unchanged}
	if !m.removeMissing {
		done.Removed, done.Unchanged = 0, u.Unchanged+len(u.Missing)
	}
	added := problem.Plural(done.Added, "member", "members")
	return a.Say(done, "%s added, %d changed, %d removed, %d unchanged", added, done.Changed, done.Removed, done.Unchanged)
}

// printUpdate prints the findings and differences of a dry run.
func printUpdate(a *cli.App, u *members.Update) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, u)
	}
	var rows [][2]string
	for _, m := range u.Added {
		rows = append(rows, [2]string{"new", m.Person.Name})
	}
	for _, c := range u.Changed {
		for _, f := range c.Fields {
			rows = append(rows, [2]string{"changed", c.Person.Name + ": " + f.Field + ` "` + f.From + `" becomes "` + f.To + `"`})
		}
	}
	for _, m := range u.Missing {
		rows = append(rows, [2]string{"not in the file", m.Person.Name})
	}
	if u.Wrong == 0 {
		rows = append(rows, [2]string{"dry run", u.Summary()})
	}
	if u.Wrong == 0 && u.Asked > 0 {
		rows = append(rows, cli.AgreeRow(u.Token))
	}
	return a.Buffered(func(w io.Writer) error {
		return errors.Join(cli.PrintFindings(w, slices.Concat(u.IdentityDoubts, u.Findings)), terminal.Pairs(w, rows...))
	})
}
