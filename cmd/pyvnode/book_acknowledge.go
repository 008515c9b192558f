package main

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
)

func newBookAcknowledgeCmd(a *app) *cobra.Command {
	var in string
	cmd := newBookPrivate(a, &cobra.Command{
		Use:   "acknowledge BOOK REFERENCE",
		Short: "Write the acknowledgement of a gift for its donor",
		Long: `Writes an acknowledgement of a gift, as text or as a page to print. Its number counts the gifts of the book, and never
changes.

` + aboutVault,
		Example: `  pyvnode book acknowledge "Relief fund" 17 --as html --output gift-17.html`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
	}, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*treasury.Acknowledged, error) {
		spoken, err := languageOf(in)
		if err != nil {
			return nil, err
		}
		out, err := t.Acknowledge(ctx, books.TraceQuestion{BookQuestion: books.BookQuestion{Book: args[0]}, Ref: args[1]}, p)
		if err == nil {
			out.Language = spoken
		}
		return out, err
	})
	addLanguageFlag(cmd.Flags(), &in, "the letter", isEnglish)
	return cmd
}
