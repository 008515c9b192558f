package bookcmd

import (
	"context"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/identity"
)

func newBookRulesCmd(a *cli.App) *cobra.Command {
	var table, encoding string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "rules BOOK",
		Short: "Show or change the rules for bank statement lines",
		Long: `Shows the rules that book statement lines, in the order in which they are tried: yours, the starter rules,
and last those for every line. The first match with a "what" decides; one without only adds details. A starter
rule that looks for words only suggests, and so does one from a plan. Clear its origin to let it book lines.

To change them, write the table with --as csv --output, edit it in a spreadsheet, and load it with --read, which
replaces all rules, and books the waiting lines that they decide. With --dry-run, it only counts the waiting lines that each rule matches. The conditions are:

  says       the whole name, or else text; *words* that the line contains; or * for every line
  way        in, out or both
  field      what "says" tests instead: ` + strings.Join(classify.RuleFields, ", ") + `
  statement  the account that the statement belongs to
  kind       the row's kind, such as fee or refund
  name       with the field wording, which ignores numbers and months: the name that the line must also have

Rules contain names, so they are stored in the vault.`,
		Example: `  pyvnode book rules "Relief fund" --as csv --output rules.csv
  pyvnode book rules "Relief fund" --read rules.csv`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
	}
	cmd.Flags().StringVar(&table, "read", "", "replace all rules with this table")
	cli.AddEncodingFlag(cmd.Flags(), &encoding, "the table to read")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "change nothing; try the rules on the waiting lines")
	load := func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (out *classify.Rules, err error) {
		q := books.BookQuestion{Book: args[0]}
		if t.Vault == nil {
			return nil, vault.ErrNoVault
		}
		var edit treasury.RuleEdit
		if table == "" {
			if out, err = bookops.ListRules.Run(ctx, a.Caller().Showing(p), t, q); err != nil || !dryRun {
				return out, err
			}
			edit.Rules = out.All()
		} else if err := terminal.WithFile(table, func(in *os.File) (err error) {
			edit, err = treasury.ReadRules(sheet.File{Reader: in, Encoding: encoding})
			return err
		}); err != nil {
			return nil, err
		}
		edit.BookQuestion = q
		edit.DryRun = dryRun
		return editRules(ctx, a, t, edit, p)
	}
	open := func(ctx context.Context, a *cli.App, s cli.Source, key *cli.KeySource, private bool, do func(*treasury.Treasury) error) error {
		if table == "" || dryRun || s.In != "" || !vault.Exists(a.Config.Data()) {
			return withNames(ctx, a, s, key, private, do)
		}
		return a.WithVault(ctx, key, func(v *vault.Vault) error {
			return writingBooks(ctx, a, new(cli.ActionFlags), func(b books.Books) error { return do(&treasury.Treasury{Books: b, Vault: v}) })
		})
	}
	always := func([]string) bool { return true }
	return newBookReporting(a, cmd, always, open, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (rulesReport, error) {
		rules, err := load(ctx, t, args, p)
		return rulesReport{rules, cmd.Flag("as").Value.String() == "text"}, err
	})
}

// editRules saves or tries some rules. Saving them also books the waiting lines that they decide.
func editRules(ctx context.Context, a *cli.App, t *treasury.Treasury, edit treasury.RuleEdit, p problem.Progress) (*classify.Rules, error) {
	if !edit.DryRun {
		d, err := identity.Deriver(a.Config.Data())
		if err != nil {
			return nil, err
		}
		edit.Deriver = &d
	}
	return bookops.EditRules.Run(ctx, a.Caller().Showing(p), t, edit)
}

// rulesReport prints rules as a list on a terminal, for which their table is too wide.
type rulesReport struct {
	*classify.Rules
	asList bool
}

// Page implements [cli.Report].
func (r rulesReport) Page() *paper.Page {
	p := r.Rules.Page()
	if !r.asList {
		return p
	}
	p.Heads = paper.Heads("number,rule")
	for i, row := range p.Rows {
		var fields []string
		for n, heading := range classify.RuleHeadings {
			if row[n] != "" {
				fields = append(fields, heading+": "+row[n])
			}
		}
		p.Rows[i] = []string{row[len(row)-1], strings.Join(fields, ", ")}
	}
	return p
}
