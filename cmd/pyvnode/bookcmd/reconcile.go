package bookcmd

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// reconcileFlags holds the flags of "book reconcile".
type reconcileFlags struct {
	cli.ActionFlags
	key                cli.KeySource
	date, balance      string
	cleared, uncleared []string
}

func newBookReconcileCmd(a *cli.App) *cobra.Command {
	var f reconcileFlags
	cmd := &cobra.Command{
		Use:   "reconcile BOOK ACCOUNT",
		Short: "Confirm that an account agrees with the bank's statement",
		Long: `Compares an account with a statement's closing balance, and lists the entries that have not cleared. If the two
agree, it records the balance and which entries had cleared. If they differ, it writes nothing and fails.

Without --date and --balance, it uses the oldest imported statement that is not reconciled yet. For a card or a loan, give
the amount owed as a positive number.

In an account with imported statements, an entry that matches no statement line counts as uncleared. In other accounts,
an entry counts as cleared on its own date. --cleared and --uncleared change that for one entry.

If the node has a vault, the command needs its key, because the vault holds the imported statements.`,
		Example: `  pyvnode book reconcile "Relief fund" Bank --dry-run
  pyvnode book reconcile "Relief fund" Bank --date 2026-12-31 --balance 1,170.00 --uncleared 17`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			if (f.date == "") != (f.balance == "") {
				return terminal.UsageError("--date and --balance belong together", "give both, or neither to use an imported statement")
			}
			ctx := cmd.Context()
			run := func(v *vault.Vault) error {
				return writingBooks(ctx, a, &f.ActionFlags, func(b books.Books) error {
					return f.reconcile(ctx, a, &treasury.Treasury{Books: b, Vault: v}, args[0], args[1])
				})
			}
			if !vault.Exists(a.Config.Data()) {
				return run(nil)
			}
			return a.WithVault(ctx, &f.key, run)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.date, "date", "", "last day of the statement, YYYY-MM-DD")
	flags.StringVar(&f.balance, "balance", "", "closing balance of the statement")
	flags.StringArrayVar(&f.cleared, "cleared", nil, "reference of an entry that is on the statement; repeat for more")
	flags.StringArrayVar(&f.uncleared, "uncleared", nil, "reference of an entry that is not on the statement yet; repeat for more")
	f.key.AddFlags(flags)
	f.ActionFlags.AddFlags(flags)
	return cmd
}

// reconcile compares an account with its statement, records the result if they agree, and prints it.
func (f *reconcileFlags) reconcile(ctx context.Context, a *cli.App, t *treasury.Treasury, bookName, accountName string) error {
	in := treasury.Reconciling{BookQuestion: books.BookQuestion{Book: bookName}, Date: f.date, Balance: f.balance}
	b, err := t.Books.Balance(ctx, in.BookQuestion, nil)
	if err != nil {
		return err
	}
	account, err := findAccount(b, accountName)
	if err != nil {
		return err
	}
	in.Account = account.ID
	if in.Ticks, err = f.ticks(); err != nil {
		return err
	}

	c, err := t.Compare(ctx, in)
	if err != nil {
		return err
	}
	if c.Date == 0 {
		return terminal.UsageError(account.Label+" has no imported balance that is waiting to be reconciled", "give --date and --balance")
	}
	if err := checkTicks(c, slices.Concat(f.cleared, f.uncleared), in.Ticks); err != nil {
		return err
	}

	out := newReconciled(b, account, c)
	out.DryRun = f.DryRun
	if c.Difference() == 0 && !f.DryRun {
		in.Digest = c.Digest
		if err := bookops.Reconcile.Do(ctx, a.Caller(), t, in); err != nil {
			return err
		}
		out.Recorded = true
	}
	if err := out.print(a); err != nil || c.Difference() == 0 {
		return err
	}
	return problem.Refuse(problem.ClassFailure, "differs", "look for a missing or wrong entry, or mark entries with --cleared and --uncleared",
		"the statement and the book differ by %s %s, so nothing was recorded", out.Difference, account.Asset.Name())
}

// ticks returns the value of [treasury.Reconciling.Ticks].
func (f *reconcileFlags) ticks() (map[string]bool, error) {
	ticks := map[string]bool{}
	for _, ref := range f.cleared {
		ticks[ref] = true
	}
	for _, ref := range f.uncleared {
		if ticks[ref] {
			return nil, terminal.UsageError("entry "+ref+" is given as both cleared and uncleared", "give it once")
		}
		ticks[ref] = false
	}
	return ticks, nil
}

// checkTicks rejects a mark that the comparison has ignored.
func checkTicks(c *treasury.Comparison, refs []string, ticks map[string]bool) error {
	for _, ref := range refs {
		applied := func(item treasury.OpenItem) bool { return item.Ref == ref && item.Cleared == ticks[ref] }
		if !slices.ContainsFunc(c.Items, applied) {
			return problem.Refuse(problem.ClassNotFound, "no-such-transaction",
				"mark only this account's entries up to that day, and none that a statement line or an earlier reconciliation has cleared",
				"entry %q cannot be marked for %v", ref, c.Date)
		}
	}
	return nil
}

// findAccount returns the account with a label or an ID prefix.
func findAccount(b *books.BookBalance, name string) (*books.BookAccount, error) {
	found := slices.DeleteFunc(slices.Clone(b.Accounts), func(a books.BookAccount) bool { return !books.Names(name, a.ID, a.Label) })
	if len(found) > 1 { // a retired account's label can be used again
		found = slices.DeleteFunc(found, func(a books.BookAccount) bool { return a.Retired })
	}
	switch len(found) {
	case 0:
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-account", "see its accounts", "the book has no account %q", name).
			Try(problem.ShowBalance, b.Short())
	case 1:
		return &found[0], nil
	}
	return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the beginning of its ID", "several accounts are called %q", name).
		Try(problem.ShowBalance, b.Short())
}
