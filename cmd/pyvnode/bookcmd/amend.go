package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
)

func newBookAmendCmd(a *cli.App) *cobra.Command {
	var w bookFlags
	var n books.NewCorrection
	var category, purpose, name string
	var settles []string
	cmd := &cobra.Command{
		Use:   "amend BOOK REFERENCE",
		Short: "Correct a book entry in one step",
		Long: `Reverses a book entry, and books a corrected one with the same donor or recipient and attached receipts. Both stay in
the book. Fields that you do not give are copied.

If the entry's period is closed, the accounts show the correction today, or on the last day of the entry's financial
year if that is past and still open. Donor statements and tax claims keep the original date. If --date names an open day,
the reversal gets that date too, or the last open day of the entry's year if that is earlier.
If the correction needs approval, it is proposed: run the same command again once it is approved.

--settles confirms or changes the debt that a payment settles, and reverses nothing. Repeat it for several debts, or give
"none" for a deposit that stays the payee's credit.

--name changes only the vault, and writes nothing to the ledger.`,
		Example: `  pyvnode book amend "Relief fund" 17 --fund Wells --reason "given for the wells"
  pyvnode book amend "Relief fund" 17 --category repairs
  pyvnode book amend "Relief fund" 18 --settles B12
  pyvnode book amend "Relief fund" 17 --name -`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			n.Ref = args[1]
			if cmd.Flags().Changed("category") {
				n.Category = &category
			}
			if cmd.Flags().Changed("purpose") {
				n.Purpose = &purpose
			}
			if settles != nil {
				if n != (books.NewCorrection{Ref: n.Ref}) || name != "" {
					return terminal.UsageError("--settles cannot be combined with other changes", "make them one after the other")
				}
				return actInBook(a, cmd, &w, books.BookAct{Book: args[0], Allocate: &books.NewAllocation{Ref: n.Ref, Debts: settles}})
			}
			if name == "" {
				return actInBook(a, cmd, &w, books.BookAct{Book: args[0], Correct: &n})
			}
			if n != (books.NewCorrection{Ref: n.Ref}) || w.DryRun {
				return terminal.UsageError("--name cannot be combined with other changes or --dry-run", "make them one after the other")
			}
			return renameInBook(cmd.Context(), a, &w, books.BookQuestion{Book: args[0]}, n.Ref, name)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&n.Amount, "amount", "", "corrected amount")
	flags.StringVar(&n.Date, "date", "", "corrected date, YYYY-MM-DD")
	flags.BoolVar(&n.InYear, "in-year", false, "if the entry's period is closed, date the correction in its financial year, which is the default")
	flags.StringArrayVar(&settles, "settles", nil, "reference of the debt that this payment settles, or none; repeat for more")
	flags.StringVar(&n.Fund, "fund", "", "corrected fund")
	flags.StringVar(&n.From, "from", "", "corrected source account")
	flags.StringVar(&n.To, "to", "", "corrected destination account")
	flags.StringVar(&category, "category", "", "corrected category")
	flags.StringVar(&purpose, "purpose", "", "corrected purpose, which stays public permanently")
	flags.StringVar(&name, "name", "", "corrected name of the donor or recipient, for the vault; - asks for it")
	flags.StringVar(&n.Reason, "reason", "", "reason, which stays public permanently")
	w.key.AddFlags(flags)
	w.ActionFlags.AddFlags(flags)
	return cmd
}

// renameInBook changes the donor or recipient of an entry in the vault.
func renameInBook(ctx context.Context, a *cli.App, w *bookFlags, q books.BookQuestion, ref, given string) error {
	if !vault.Exists(a.Config.Data()) {
		return vault.ErrNoVault
	}
	name, err := w.name(ctx, a, given, "donor or recipient")
	if err != nil {
		return err
	}
	return withNames(ctx, a, cli.Source{}, &w.key, true, func(t *treasury.Treasury) error {
		if err := bookops.RenameInBook.Do(ctx, a.Caller(), t, bookops.Renaming{Book: q.Book, Ref: ref, Name: name}); err != nil {
			return err
		}
		found, err := t.Revealer().Search(ctx, books.EntriesQuestion{BookQuestion: q, Ref: ref}, nil)
		if err != nil {
			return err
		}
		return a.PrintReport(&cli.ReportFlags{As: "text"}, found)
	})
}
