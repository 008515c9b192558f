package bookcmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// newBookList is like [newBookQuestion] for a result that is a list.
func newBookList[Item any](
	a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) ([]Item, error), print func(io.Writer, []Item) error,
) *cobra.Command {
	return newBookAsking(a, cmd, ask, print, terminal.EachJSON[Item])
}

func newBookAsking[Out any](
	a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error), print, asJSON func(io.Writer, Out) error,
) *cobra.Command {
	var s cli.Source
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.WithBooks(cmd.Context(), s, func(b books.Books) error {
			p := a.ShowProgress()
			defer p.Stop()
			out, err := ask(cmd.Context(), b, args, p.Show)
			p.Stop()
			if err != nil {
				return err
			}
			return a.Buffered(func(w io.Writer) error {
				if a.JSON() {
					return asJSON(w, out)
				}
				return print(w, out)
			})
		})
	}
	s.AddFlags(cmd.Flags())
	return cmd
}

// newBookReport builds a command that prints a report on a book as text, CSV, HTML or JSON.
func newBookReport[Out cli.Report](a *cli.App, cmd *cobra.Command, ask func(context.Context, books.Books, []string, problem.Progress) (Out, error)) *cobra.Command {
	var f cli.ReportFlags
	var s cli.Source
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := f.Check(cmd); err != nil {
			return err
		}
		return a.WithBooks(cmd.Context(), s, func(b books.Books) error {
			p := a.ShowProgress()
			defer p.Stop()
			out, err := ask(cmd.Context(), checkerFor(a, cmd, b), args, p.Show)
			p.Stop()
			if err != nil {
				return err
			}
			return a.PrintReport(&f, out)
		})
	}
	f.AddFlags(cmd)
	s.AddFlags(cmd.Flags())
	return cmd
}
