package bookcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/book"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

func newBookInboxCmd(a *cli.App) *cobra.Command {
	var waiting waitingFlags
	var linesWait bool
	cmd := &cobra.Command{
		Use:   "inbox BOOK",
		Short: "List or book waiting bank statement lines, payments and gifts",
		Long: `Lists incoming payments from other books, and gifts recorded by PyvServer clients. They affect no
balance until you accept or adopt them, which is possible once enough cosigners have vouched for them.

With --lines or the vault's key, it lists the waiting lines of bank statements instead, in groups that one answer can
cover. --accept books a group by its suggestions, or as --what says. A line that may be the same money as an entry, a
debt or an approval waits until --settles picks one of those, or says none.

To answer lines one by one, write a plan with --output, edit it in a spreadsheet, and book it with --plan. Each row is
booked as written, or waits with a reason. "pyvnode help statements" explains its columns.

The list also has rows that could not be read, entries that may be booked twice, imported balances that the book does
not reach, opening balances to add or correct, and entries that the bank dates in an earlier year. --accept confirms or
dismisses those.`,
		Example: `  pyvnode book inbox "Relief fund"
  pyvnode book inbox "Relief fund" --lines
  pyvnode book inbox "Relief fund" --accept 5f2c01ab --what gift --remember text
  pyvnode book inbox "Relief fund" --output plan.csv
  pyvnode book inbox "Relief fund" --plan plan.csv`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
	}
	cmd = newBookList(a, cmd, func(ctx context.Context, b books.Books, args []string, p problem.Progress) ([]books.BookIncoming, error) {
		checked, err := checkerFor(a, cmd, b).Review(ctx, books.BookQuestion{Book: args[0]}, books.Days{})
		if err != nil {
			return nil, err
		}
		linesWait = len(checked.Statements) > 0
		for _, text := range checked.Statements {
			a.WarnBesideFile([]string{text + "; see --lines"})
		}
		return b.Inbox(ctx, books.BookQuestion{Book: args[0]}, p)
	}, func(w io.Writer, all []books.BookIncoming) error {
		var rows [][]string
		for _, in := range all {
			amount, state := cmp.Or(in.Amount, "?")+" "+in.Currency, "can be accepted" // there may be no exact amount
			for _, paid := range in.Paid {
				amount = paid.Balance + " " + paid.Asset.Name()
			}
			from := in.From
			if in.Kind == book.KindCharity {
				from, state = "a gift, unbooked", "can be adopted"
			}
			if in.MayBe != "" {
				state = "may be entry " + in.MayBe
			}
			if !in.Backed {
				state = "not vouched for yet"
			}
			place := records.PlaceRef(in.Ended, store.Ref{Origin: in.Origin, Seq: in.Seq})
			rows = append(rows, []string{amount, from, state, place})
		}
		if len(all) == 0 && linesWait { // "none" would seem to deny that
			_, err := fmt.Fprintln(w, "no payments from other books, and no gifts to adopt")
			return err
		}
		err := terminal.RowsOrNone(w, []int{16, 20, 19, 0}, []string{"AMOUNT", "FROM", "STATE", "PLACE"}, rows)
		if slices.ContainsFunc(all, func(in books.BookIncoming) bool { return in.MayBe != "" }) {
			hint := `if a gift is booked already, say so with "pyvnode book adopt BOOK PLACE --as REFERENCE"`
			err = errors.Join(err, terminal.Pairs(w, [2]string{"next", hint}))
		}
		for _, sum := range books.SumUnbooked(all) {
			text := fmt.Sprintf("%s, %s %s in all", problem.Plural(sum.Gifts, "gift", "gifts"), sum.Amount, sum.Currency)
			if sum.Inexact > 0 {
				text += fmt.Sprintf(", and %d without an exact amount", sum.Inexact)
			}
			err = errors.Join(err, terminal.Pairs(w, [2]string{"unbooked", text}))
		}
		return err
	})

	listIncoming := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case !waiting.given():
			return listIncoming(cmd, args)
		case cmd.Flags().Changed("in"):
			return terminal.UsageError("--in cannot be used for statement lines", "they are only in this node's vault")
		}
		waiting.Book = args[0]
		return waiting.run(cmd.Context(), a)
	}
	waiting.addFlags(cmd.Flags())
	return cmd
}
