package bookcmd

import (
	"context"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
)

func newBookExportCmd(a *cli.App) *cobra.Command {
	var f cli.ReportFlags
	var s cli.Source
	var q books.ExportQuestion
	var key cli.KeySource
	cmd := &cobra.Command{
		Use:   "export BOOK",
		Short: "Export a book to hledger, beancount, a spreadsheet or 360Giving",
		Long: `Writes a book for other programs:

  hledger        an accounting journal, so that another program can check all balances
  beancount      the same for beancount
  csv            a table with a row for each amount, for an auditor's spreadsheet
  360giving      grants that you made, as JSON of the 360Giving Data Standard
  360giving-csv  the same as a table

In accounting journals, accounts appear once for each fund, such as Assets:Bank:General. Adding accounts never changes existing
names. The format hledger-cleared also says which entries have cleared, and when.

A grant is a payment of the category "grants", or --category, whose recipient is published. 360Giving assigns --prefix.

To let outsiders verify the data, give them the output of "pyvnode export --raw".`,
		Example: `  pyvnode book export "Relief fund" --output relief.journal
  hledger -f relief.journal balance --flat -E
  pyvnode book export "Relief fund" --as csv --since 2026-01-01 --until 2026-12-31 --output 2026.csv
  pyvnode book export "Relief fund" --as 360giving --prefix 360G-relief --organisation GB-CHC-1164883 --output grants.json`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Book = args[0]
			return withNames(cmd.Context(), a, s, &key, f.Private, func(t *treasury.Treasury) error {
				export := t.Books.Export
				if f.Private {
					export = func(ctx context.Context, q books.ExportQuestion, p problem.Progress, each func(string) error) error {
						return bookops.ExportNamedBook.Each(ctx, a.Caller().Showing(p), t, q, each)
					}
				}
				warnings, err := checkerFor(a, cmd, t.Books).Warnings(cmd.Context(), q.BookQuestion, q.Period)
				if err != nil {
					return err
				}
				a.WarnBesideFile(append(warnings, books.IgnoredByExport(&q)...))

				p := a.ShowProgress()
				defer p.Stop()
				write := func(w io.Writer) error {
					return export(cmd.Context(), q, p.Show, func(part string) error {
						p.Stop()
						_, err := io.WriteString(w, part)
						return err
					})
				}
				if f.Output == "" {
					return write(a.RawOut())
				}
				return a.WriteFile(&f, write)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&q.As, "as", books.AsHledger, "form: "+strings.Join(books.ExportForms, ", "))
	flags.StringVar(&q.Category, "category", "", "category of grants (default: grants)")
	flags.StringVar(&q.Prefix, "prefix", "", "for 360Giving: your publisher's prefix")
	flags.StringVar(&q.Organisation, "organisation", "", "for 360Giving: identifier of your organisation, such as GB-CHC-1164883")
	flags.BoolVar(&f.Private, "names", false, "add names and the banks' descriptions from the vault")
	key.AddFlags(flags)
	cli.AddPeriodFlags(cmd, &q.Period)
	cmd.Flags().StringVarP(&f.Output, "output", "o", "", "file to write (default: standard output)")
	cmd.Flags().BoolVar(&f.Force, "force", false, "replace an existing file")
	s.AddFlags(cmd.Flags())
	return cmd
}
