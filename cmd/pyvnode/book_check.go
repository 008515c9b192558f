package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/problem"
)

func newBookCheckCmd(a *app) *cobra.Command {
	return newBookQuestion(a, &cobra.Command{
		Use:   "check BOOK",
		Short: "Find problems in a book",
		Long: `Lists what needs attention: overdrawn accounts, broken terms of funds, bank balances that the book does not match,
payments that depend on others which no longer count, pending proposals, payments just small enough to need no approval,
money that is overdue for paying out, payments and budgets that their motions do not cover, and whether somebody is
continuing the book.`,
		Example: `  pyvnode book check "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}, func(ctx context.Context, b books.Books, args []string, p problem.Progress) (*books.BookCheck, error) {
		return b.Check(ctx, books.BookQuestion{Book: args[0]}, p)
	}, func(w io.Writer, c *books.BookCheck) error { return terminal.Pairs(w, bookCheckRows(c)...) })
}

// bookCheckRows names a book and lists the results of its check.
func bookCheckRows(c *books.BookCheck) [][2]string {
	rows := [][2]string{{"book", c.Title}, {"up to", placeText(c.UpTo.Origin, c.UpTo.Seq)}}
	rows = append(rows, c.Findings()...)
	for _, a := range c.Assertions {
		if !a.Unexplained() {
			rows = append(rows, [2]string{"asserted", a.Describe()})
		}
	}
	rows = append(rows, labelledRows("proposal", c.Proposals)...)
	if len(rows) == 2 {
		rows = append(rows, [2]string{"found", "nothing needs attention"})
	}
	for i := range c.Motions {
		rows = append(rows, labelledRows("motion", describeCitations(&c.Motions[i]))...)
	}
	return rows
}

// describeCitations returns a line for each currency in which a motion is cited.
func describeCitations(m *books.CitedMotion) (lines []string) {
	for _, a := range m.Amounts {
		text := fmt.Sprintf("%v, %s: %s %s paid", &m.Motion, m.State, a.Paid, a.Asset.Name())
		if a.Planned != "" {
			text += " and " + a.Planned + " planned"
		}
		if a.Limit != "" {
			text += ", of " + a.Limit
		}
		lines = append(lines, text)
	}
	return lines
}

// newBookQuestion builds a command that runs a query on books and prints the result.
func newBookQuestion[Out any](
	a *app, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error), print func(io.Writer, Out) error,
) *cobra.Command {
	return newBookAsking(a, cmd, ask, print, func(w io.Writer, out Out) error { return terminal.PrintJSON(w, out) })
}
