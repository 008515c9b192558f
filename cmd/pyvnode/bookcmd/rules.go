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
)

func newBookRulesCmd(a *cli.App) *cobra.Command {
	var table, encoding string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "rules BOOK",
		Short: "Show or change the rules for bank statement lines",
		Long: `Shows the rules that book statement lines, in the order in which they are tried: yours, the starter rules,
and last those for every line. The first match with a "what" decides; one without only adds details.

To change them, write the table with --as csv --output, edit it in a spreadsheet, and load it with --read, which
replaces all rules. With --dry-run, it only counts the waiting lines that each rule matches. The conditions are:

  says       the whole name, or else text; *words* that the line contains; or * for every line
  way        in, out or both
  field      what "says" tests instead: ` + strings.Join(classify.RuleFields, ", ") + `
  statement  the account that the statement belongs to
  kind       the row's kind, such as fee or refund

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
		return bookops.EditRules.Run(ctx, a.Caller().Showing(p), t, edit)
	}
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (rulesReport, error) {
		rules, err := load(ctx, t, args, p)
		return rulesReport{rules, cmd.Flag("as").Value.String() == "text"}, err
	})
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
