package bookcmd

import (
	"context"
	"reflect"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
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
Nothing changes until then, or if any part is refused. A debt that moves to another fund or account takes its payments
with it. An entry that moves to another fund takes its imported fee: give the vault's key, or --fee.

--purpose and --reason are public, so they need the vault's key if the entry may have a private name.

--settles confirms or changes the debt that a payment settles, and reverses nothing. Repeat it for several debts, or give
"none" for a deposit that stays the payee's credit.

--name changes the donor or recipient, and an empty name removes them. By itself it changes only the vault, except for an
approved payment, whose new payee needs another approval. For a correction that needs approval, give the vault's key, so
that the approver gets the payee and invoices.`,
		Example: `  pyvnode book amend "Relief fund" 17 --fund Wells --reason "given for the wells"
  pyvnode book amend "Relief fund" 17 --category repairs
  pyvnode book amend "Relief fund" 18 --settles B12
  pyvnode book amend "Relief fund" 17 --name - --amount 80`,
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
			renames := cmd.Flags().Changed("name")
			if settles != nil {
				if renames || !reflect.DeepEqual(n, books.NewCorrection{Ref: n.Ref}) {
					return terminal.UsageError("--settles cannot be combined with other changes", "make them one after the other")
				}
				return actInBook(a, cmd, &w, books.BookAct{Book: args[0], Allocate: &books.NewAllocation{Ref: n.Ref, Debts: settles}})
			}

			in := treasury.Correction{BookQuestion: books.BookQuestion{Book: args[0]}, Changes: n, DryRun: w.DryRun}
			if renames {
				if err := cli.CheckOneStdin(name, w.key.Passphrase.File); err != nil {
					return err
				}
				if !vault.Exists(a.Config.Data()) { // check before prompting for the name
					return vault.ErrNoVault
				}
				typed, err := w.name(cmd.Context(), a, name, "donor or recipient")
				if err != nil {
					return err
				}
				in.Name = &typed
			}
			return correctInBook(cmd.Context(), a, &w, in)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&n.Amount, "amount", "", "corrected amount")
	flags.StringVar(&n.Date, "date", "", "corrected date, YYYY-MM-DD")
	flags.BoolVar(&n.InYear, "in-year", false, "if the entry's period is closed, date the correction in its financial year, which is the default")
	flags.StringArrayVar(&settles, "settles", nil, "reference of the debt that this payment settles, or none; repeat for more")
	flags.StringVar(&n.Fund, "fund", "", "corrected fund")
	flags.StringArrayVar(&n.Fees, "fee", nil, "reference of the fee that moves to --fund too, or none (default: the vault finds it)")
	flags.StringVar(&n.From, "from", "", "corrected source account")
	flags.StringVar(&n.To, "to", "", "corrected destination account")
	flags.StringVar(&category, "category", "", "corrected category")
	flags.StringVar(&purpose, "purpose", "", "corrected purpose, which stays public permanently")
	flags.StringVar(&name, "name", "", "corrected name of the donor or recipient, for the vault; - asks for it, and an empty one removes it")
	flags.StringVar(&n.Reason, "reason", "", "reason, which stays public permanently")
	flags.StringVar(&n.SameAs, "same-as", "", "reference of the imported entry that the corrected one repeats, which cancels it; or none")
	w.key.AddFlags(flags)
	w.ActionFlags.AddFlags(flags)
	return cmd
}

// correctInBook makes a correction, and prints the result.
func correctInBook(ctx context.Context, a *cli.App, w *bookFlags, in treasury.Correction) error {
	correct := func(v *vault.Vault) error {
		return writingBooks(ctx, a, &w.ActionFlags, func(b books.Books) error {
			t := &treasury.Treasury{Books: b, Vault: v}
			p := a.ShowProgress()
			defer p.Stop()
			done, err := bookops.CorrectInBook.Run(ctx, a.Caller().Showing(p.Show), t, in)
			p.Stop()
			if err != nil {
				return err
			}
			if done.Put != nil {
				w.Waiting.Others = []records.Place{{Origin: *done.Put.Origin, Seq: *done.Put.Seq, Hash: *done.Put.Hash}}
			}
			if done.Action != "" || done.DryRun {
				return printBookAct(a, done)
			}

			renamed, err := t.Revealer().Search(ctx, books.EntriesQuestion{BookQuestion: in.BookQuestion, Ref: done.Ref}, nil)
			if err != nil {
				return err
			}
			return a.PrintReport(&cli.ReportFlags{As: "text"}, renamed)
		})
	}

	// The vault has the payee for an approver, the entry's fee, and the names that the correction is checked against.
	hasText := treasury.DescribesOtherRecord(&books.BookAct{Correct: &in.Changes})
	usesNames := w.canOpenVault(a) && (w.hasKey() || hasText || hasApprover(ctx, a, in.BookQuestion))
	if in.Name == nil && !usesNames {
		return correct(nil)
	}
	return a.WithVault(ctx, &w.key, correct)
}

// hasApprover reports whether a book has an approver. It reports false if the book cannot be read,
// and leaves that error to the correction.
func hasApprover(ctx context.Context, a *cli.App, q books.BookQuestion) bool {
	var found *books.BookBalance
	err := a.WithBooks(ctx, cli.Source{}, func(b books.Books) (err error) {
		found, err = b.Balance(ctx, q, nil)
		return err
	})
	return err == nil && found.Approver != nil
}
