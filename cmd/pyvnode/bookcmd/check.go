package bookcmd

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/base/problem"
)

// checkedBook is the result of "book check".
type checkedBook struct {
	*books.BookCheck
	Gaps       []balances.BalanceGap `json:"gaps,omitempty"`
	NotChecked []string              `json:"not_checked"`
}

func newBookCheckCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	cmd := &cobra.Command{
		Use:   "check BOOK",
		Short: "Find problems in a book",
		Long: `Lists the days on which an account or fund was short, breaches of fund terms, bank balances that differ
or have changed, entries that have not cleared in time, payments that depend on invalidated ones, pending proposals,
payments just below the approval limit, overdue payouts, payments and budgets not covered by their motions, and any
takeover of the book.

It also finds opening balances that are doubled or need correcting, and entries that the bank dates in an earlier year.
On the treasurer's node, it lists waiting statement lines, entries that may be booked twice or were booked on a guess,
and imported closing balances that the book does not reach. Reports show the warnings
of their own period.

It names the payments that settle somebody else's debt, a later one, or none. Confirm or change each with "pyvnode book
amend --settles". To compare private names, give the vault's key file or passphrase file.`,
		Example: `  pyvnode book check "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}
	key.AddFlags(cmd.Flags())
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if key.File+key.Passphrase.File == "" || cmd.Flags().Changed("in") {
			return nil
		}
		return withNames(cmd.Context(), a, cli.Source{}, &key, true, func(t *treasury.Treasury) error {
			_, _, err := t.CheckStatements(cmd.Context(), books.BookQuestion{Book: args[0]}, nil)
			return err
		})
	}
	return newBookQuestion(a, cmd, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (checkedBook, error) {
		c, err := checkerFor(a, cmd, b).ReviewAll(ctx, books.BookQuestion{Book: args[0]}, p)
		if err != nil {
			return checkedBook{}, err
		}
		notChecked := []string{"whether the stored ledger is intact: audit it", cli.UncheckedCopies}
		if c.Backlog.Imported == nil && !c.Unchecked {
			notChecked = append(notChecked, "imported bank statements, because there are none of this book here")
		}
		if n := c.UncomparedPayees; n > 0 {
			notChecked = append(notChecked, "whether the private payees of "+problem.Plural(n, "payment", "payments")+
				" are those of their debts: give --key-file or --passphrase-file")
		}
		for _, text := range c.NotChecked {
			if text == treasury.UncheckedStatements {
				text = uncheckedStatements // adds the command that helps
			}
			notChecked = append(notChecked, text)
		}
		return checkedBook{c.BookCheck, c.Backlog.Gaps, notChecked}, nil
	}, func(w io.Writer, c checkedBook) error {
		rows := cli.BookCheckRows(c.BookCheck)
		canConfirm := slices.ContainsFunc(c.OpeningCorrections, func(o books.OpeningCorrection) bool { return o.Obstacle == "" })
		if canConfirm || slices.ContainsFunc(c.Stated, func(s books.StatedBalance) bool { return s.Booked != "" }) {
			rows = append(rows, [2]string{"next", `confirm or correct the opening balance with "pyvnode book opening BOOK ACCOUNT [AMOUNT]"`})
		}
		if len(c.DebtPayments) > 0 {
			rows = append(rows, [2]string{"next", `confirm or change a payment's debt with "pyvnode book amend BOOK REFERENCE --settles DEBT"`})
		}
		isUnused := func(p books.BookProposal) bool {
			return p.State == books.ProposalApproved && p.Type != "" && !p.SetAside
		}
		if slices.ContainsFunc(c.Proposed, isUnused) {
			rows = append(rows, [2]string{"next", `if an approval will not be used, run "pyvnode book set-aside BOOK PROPOSAL"`})
		}
		return terminal.Pairs(w, slices.Concat(rows, explainRows(c.BookCheck), reconciliationRows(c.YearEnds), cli.NotCheckedRows(c.NotChecked))...)
	})
}

// reconciliationRows returns each reconciliation's conclusion, followed by its sum.
func reconciliationRows(all []books.BankReconciliation) (rows [][2]string) {
	for _, r := range all {
		rows = append(rows, [2]string{"reconciliation", r.Text})
		for _, row := range r.Rows() {
			if row[1] != "" {
				rows = append(rows, [2]string{"", fmt.Sprintf("%s: %s %s", row[0], row[1], r.Asset.Name())})
			}
		}
	}
	return rows
}

const uncheckedStatements = treasury.UncheckedStatements + `: run "pyvnode book inbox BOOK --lines" once`

// checkerFor returns the source of a command's warnings. The node's statements say nothing about a ledger
// that is read with --in.
func checkerFor(a *cli.App, cmd *cobra.Command, b books.Books) treasury.Checker {
	if cmd.Flags().Changed("in") || a.Config.DataError() != nil {
		return treasury.Checker{Books: b}
	}
	return treasury.Checker{Books: b, Dir: a.Config.Data()}
}

// newBookQuestion builds a command that runs a query on books and prints the result.
func newBookQuestion[Out any](
	a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error), print func(io.Writer, Out) error,
) *cobra.Command {
	return newBookAsking(a, cmd, ask, print, func(w io.Writer, out Out) error { return terminal.PrintJSON(w, out) })
}
