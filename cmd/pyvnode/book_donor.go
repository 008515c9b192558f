package main

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/logo"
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
		f.private = named(args)
		return a.withNames(cmd.Context(), s, &key, f.private, func(t *treasury.Treasury) error {
			p := a.showProgress()
			defer p.stop()
			out, err := ask(cmd.Context(), t, args, p.show)
			p.stop()
			if err != nil {
				return err
			}
			return a.printBook(&f, out)
		})
	}
	f.addFlags(cmd)
	s.addFlags(cmd.Flags())
	key.addFlags(cmd.Flags())
	return cmd
}

// withNames calls do with read access to the books. If private is set and the ledger is this node's,
// the treasury also has the vault, if there is one, and what other parties disclosed.
func (a *app) withNames(ctx context.Context, s ledgerSource, key *keySource, private bool, do func(*treasury.Treasury) error) (err error) {
	t := new(treasury.Treasury)
	with := func(v *vault.Vault) error {
		return a.askBooks(ctx, s, func(b books.Books) error {
			t.Books, t.Vault = b, v
			return do(t)
		})
	}
	if !private || s.in != "" {
		return with(nil)
	}
	t.Disclosed, _ = node.DisclosuresOf(a.cfg.Data()) // a node without a key has none
	png, err := logo.Read(a.cfg.Data())
	if err != nil {
		return err
	}
	t.Letterhead.Logo = string(png)
	if !vault.Exists(a.cfg.Data()) {
		return with(nil)
	}
	return a.openVault(ctx, key, with)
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
