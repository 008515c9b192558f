package main

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

const aboutVault = `On the treasurer's node, names come from the vault. Without it, such as in an export, gifts have only their private IDs
and names that are public.`

// newBookPrivate builds a report command that takes people's names from the vault.
func newBookPrivate[Out printable](a *app, cmd *cobra.Command, ask func(context.Context, *treasury.Treasury, []string, problem.Progress) (Out, error)) *cobra.Command {
	return newBookNaming(a, cmd, func([]string) bool { return true }, ask)
}

// newBookNaming is like [newBookPrivate], but opens the vault only if named reports true.
func newBookNaming[Out printable](
	a *app, cmd *cobra.Command, named func(args []string) bool, ask func(context.Context, *treasury.Treasury, []string, problem.Progress) (Out, error),
) *cobra.Command {
	var f reportFlags
	var s ledgerSource
	var key keySource
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := f.check(cmd); err != nil {
			return err
		}
		with := func(v *vault.Vault) error {
			return a.askBooks(cmd.Context(), s, func(b books.Books) error {
				p := a.showProgress()
				defer p.stop()
				out, err := ask(cmd.Context(), &treasury.Treasury{Books: b, Vault: v}, args, p.show)
				p.stop()
				if err != nil {
					return err
				}
				return a.printBook(&f, out)
			})
		}
		if f.private = named(args); !f.private || s.in != "" || !vault.Exists(a.cfg.Data()) {
			return with(nil)
		}
		return a.openVault(cmd.Context(), &key, with)
	}
	f.addFlags(cmd)
	s.addFlags(cmd.Flags())
	key.addFlags(cmd.Flags())
	return cmd
}

func newBookDonorCmd(a *app) *cobra.Command {
	var days books.Period
	var in string
	cmd := &cobra.Command{
		Use:   "donor BOOK {DONOR | -}",
		Short: "List a donor's gifts, less refunds",
		Long: `Lists the gifts of one donor in a period. With -, the name is asked for, or read from standard input: other users of the
machine can see arguments.

` + aboutVault,
		Example: `  pyvnode book donor "Relief fund" - --since 2026-01-01 --until 2026-12-31 --as html --output statement.html
  pyvnode book donor "Relief fund" 9b2f6c1e-2d0a-4a6e-8f55-0d9c1c1f7a10 --in relief.entries`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
	}
	addPeriod(cmd, &days)
	addLanguageFlag(cmd.Flags(), &in, "the letter", isEnglish)
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*treasury.Donated, error) {
		who, err := new(privateData).name(ctx, a, args[1], "donor")
		if err != nil {
			return nil, err
		}
		spoken, err := languageOf(in)
		if err != nil {
			return nil, err
		}
		out, err := t.Donated(ctx, books.BookQuestion{Book: args[0]}, who, days, p)
		if err == nil {
			out.Language = spoken
		}
		return out, err
	})
}
