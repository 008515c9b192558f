package bookcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/identity"
)

// statementFlags holds the arguments and flags of "book import".
type statementFlags struct {
	treasury.Importing
	bank.Mapping
	key     cli.KeySource
	file    string
	columns []string
	own     []string
	marked  []string
	types   []string
	dates   string
	opening bool
	reverse bool
	inYear  bool
}

func newBookImportCmd(a *cli.App) *cobra.Command {
	var s statementFlags
	cmd := &cobra.Command{
		Use:   "import BOOK FILE --account ACCOUNT",
		Short: "Import a bank statement",
		Long: `Books the lines of a bank statement in the format ` + bank.Formats + `.
The book gets the amount and date; the bank's other details stay in this node's vault.

A line is booked only by a fact in the file, such as a row's type or ID, or by a rule that you have saved. The others
wait, and the exit code is 4. Answer them in the console, or with "pyvnode book inbox". The exit code is 9 if the file
or one of its rows cannot be read.

Files may overlap, even with different wording: each movement at the bank is booked once. If the files cannot tell one
payment from two, the inbox asks. Rerunning the command resumes an interrupted import.

If the file has balances, its lines must add up to them. Otherwise nothing is booked, and the first mismatch is
reported. Pending and failed lines are skipped.

An account's earliest statement adds its opening balance, or corrects the one that it has, except in a closed period.
If the file does not state that amount for certain, confirm it with --opening.

Amounts, signs and dates are inferred from the file's format, balances and headings, or from a profile such as Stripe or
PayPal. If the file is ambiguous, nothing is booked: the command shows one line and the flags for each interpretation.
The flags that you choose are saved for the account. Put your own profiles in
` + bank.ProfilesDir + ` in the data directory.

--map names a column as one of: ` + bank.ColumnNames() + `. Ignored columns are never stored.
--type gives a row type one of the kinds: ` + strings.Join(bank.Kinds, ", ") + `.`,
		Example: `  pyvnode book import "Relief fund" december.csv --account Bank
  pyvnode book import "Relief fund" december.csv --account Bank --map "Wert=amount" --dates day-first`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			s.Book, s.file = args[0], args[1]
			if s.Account == "" {
				return terminal.UsageError("--account is required", terminal.HelpHint(cmd))
			}
			if s.inYear && !s.reverse {
				return terminal.UsageError("--in-year requires --reverse", terminal.HelpHint(cmd))
			}
			if err := cli.CheckOneStdin(s.file, s.key.Passphrase.File); err != nil {
				return err
			}
			if cmd.Flags().Changed("opening") {
				s.Opening = &s.opening
			}
			s.Dates, s.Options = sheet.DateOrder(s.dates), flagOfStatement
			var ok bool
			if s.Columns, ok = bank.ReadColumns(s.columns); !ok {
				return terminal.UsageError("--map: want HEADING=COLUMN", terminal.HelpHint(cmd))
			}
			if s.Transfers, ok = bank.ReadPairs(s.own); !ok {
				return terminal.UsageError("--transfer: want WORDS=ACCOUNT", terminal.HelpHint(cmd))
			}
			if s.Marks, ok = bank.ReadPairs(s.marked); !ok {
				return terminal.UsageError("--marked: want WORD=booked or WORD=skipped", terminal.HelpHint(cmd))
			}
			if s.Types, ok = bank.ReadPairs(s.types); !ok {
				return terminal.UsageError("--type: want VALUE=KIND", terminal.HelpHint(cmd))
			}
			s.Profiles = filepath.Join(a.Config.Data(), bank.ProfilesDir)
			s.Limit = sheet.CommandLimit
			return importStatement(cmd.Context(), a, &s)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&s.Account, "account", "", "account in the book that the statement belongs to")
	flags.StringVar(&s.Number, "number", "", "end of the account's number at the bank, or its name or type there, if the file has several")
	flags.StringVar(&s.Fund, "fund", "", "fund of the lines that name none (default: the only unrestricted one)")
	flags.StringVar(&s.From, "from", "", "account that gifts come from (default: the only one that fits)")
	flags.StringVar(&s.To, "to", "", "account that payments and fees go to (default: the only one that fits)")
	flags.StringVar(&s.Category, "category", "", "category of payments")
	flags.StringArrayVar(&s.Fees, "fee", nil, "words that mark the bank's own fees, if they are not detected; repeat for more")
	flags.StringArrayVar(&s.own, "transfer", nil, "words that mark money to or from another account of yours, as WORDS=ACCOUNT; repeat for more")
	flags.BoolVar(new(bool), "review", false, "let the lines wait that no fact or rule decides, which is the default")
	flags.BoolVar(&s.opening, "opening", false, "take the opening balance even if it is uncertain; --opening=false leaves it as it is")
	flags.BoolVar(&s.Alike, "alike", false, "say that no line is the same money as an entry or as a line of another statement")
	flags.BoolVar(&s.reverse, "reverse", false, "undo this file's import: reverse its lines, and remove its waiting lines and rules")
	flags.BoolVar(&s.inYear, "in-year", false, "with --reverse: date the reversal of a closed line in its financial year, which is the default")
	flags.BoolVar(&s.DryRun, "dry-run", false, "write nothing; show how each line would be booked")
	flags.StringArrayVar(&s.columns, "map", nil, "meaning of a column, as HEADING=COLUMN; without headings, give its number; repeat for more")
	flags.StringVar(&s.Out, "left", "", "marker of outgoing amounts, if not detected: a word beside them, + if they are positive, or - if they are negative")
	flags.StringArrayVar(&s.marked, "marked", nil, "whether lines with a status, currency or label moved money, as WORD=booked or WORD=skipped; repeat for more")
	flags.StringArrayVar(&s.types, "type", nil, "meaning of a value in the type column, as VALUE=KIND; repeat for more")
	flags.StringVar(&s.Sheet, "sheet", "", "sheet to read, if the workbook has several tables")
	flags.BoolVar(&s.AnyDate, "any-date", false, "also book lines whose dates are in the future or implausibly old")
	flags.StringVar(&s.dates, "dates", "", "day-first or month-first, if the dates are ambiguous")
	flags.StringVar(&s.Decimal, "decimal", "", "decimal mark, a comma or a point, if the amounts are ambiguous; or cents if 1250 means 12.50")
	cli.AddEncodingFlag(flags, &s.Encoding, "the statement")
	s.key.AddFlags(flags)
	terminal.AddSettings(flags, terminal.OfWriting)
	return cmd
}

// flagOfStatement returns the flag that supplies a detail missing from a statement.
func flagOfStatement(o problem.Option, values ...string) string {
	if o == bank.SayColumns {
		o = "map"
	}
	return cli.FlagOf(string(o), values...)
}

// importStatement opens the statement and the vault, loads the key that references are
// derived from, and runs the import.
func importStatement(ctx context.Context, a *cli.App, s *statementFlags) error {
	if !vault.Exists(a.Config.Data()) { // check before prompting for a passphrase
		return vault.ErrNoVault
	}
	a.LimitBulkMemory()
	d, err := identity.Deriver(a.Config.Data())
	if err != nil {
		return err
	}
	return a.WithInput(s.file, func(in io.Reader) error {
		return a.WithVault(ctx, &s.key, func(v *vault.Vault) error {
			return writingBooks(ctx, a, &cli.ActionFlags{DryRun: s.DryRun}, func(b books.Books) error {
				t := &treasury.Treasury{Books: b, Vault: v}
				if s.reverse {
					return reverseImport(ctx, a, s, t, in, &d)
				}
				return takeStatement(ctx, a, s, t, in, &d)
			})
		})
	})
}

func takeStatement(ctx context.Context, a *cli.App, s *statementFlags, t *treasury.Treasury, in io.Reader, d *vault.Deriver) error {
	p := a.ShowProgress()
	defer p.Stop()
	out, err := bookops.ImportStatement.Run(ctx, a.Caller().Showing(p.Show), t, bookops.StatementFile{Importing: s.Importing, File: in, Mapping: s.Mapping, Deriver: d})
	p.Stop()
	if out == nil {
		return err
	}
	return errors.Join(a.PrintReport(&cli.ReportFlags{As: "text"}, out), err)
}

// reverseImport reverses the lines that were booked from a file.
func reverseImport(ctx context.Context, a *cli.App, s *statementFlags, t *treasury.Treasury, in io.Reader, d *vault.Deriver) error {
	p := a.ShowProgress()
	defer p.Stop()
	done, err := bookops.ReverseFile.Run(ctx, a.Caller().Showing(p.Show), t, bookops.StatementFile{Importing: s.Importing, File: in, Mapping: s.Mapping, Deriver: d})
	p.Stop()
	if err != nil {
		return err
	}
	if done.Shared > 0 {
		a.Talk("%s, because another imported statement overlaps this one.", problem.Plural(done.Shared, "line stays", "lines stay"))
	}
	if done.Unrecorded {
		a.Talk("The import was not recorded, so its lines were found by reading the file. Check the account's balance.")
		if !s.DryRun {
			a.Talk("If release 0.4.0 or older imported an overlapping statement, import that again.")
		}
	}

	lines := fmt.Sprintf("%s from %v to %v, %s %s in all", problem.Plural(done.Lines, "line", "lines"), done.Since, done.Until, done.Net, done.Asset.Name())
	if done.Waiting+done.Matched+done.Rules > 0 {
		lines += fmt.Sprintf("; also %d waiting, %d matched and %s", done.Waiting, done.Matched, problem.Plural(done.Rules, "rule", "rules"))
	}
	if s.DryRun {
		return a.Show(done, [2]string{"dry run", "nothing was written"}, [2]string{"would reverse", lines})
	}
	return a.Show(done, [2]string{"account", done.Account}, [2]string{"reversed", lines})
}
