package bookcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookapp"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/logo"
)

const aboutVault = `On the treasurer's node, names come from the vault. Without the vault, as in an export, gifts show only
private IDs and published names.`

// followedReport is a report with a step that runs only once it has been written.
type followedReport struct {
	cli.Report
	then func() error
}

// newBookPrivate builds a report command that takes people's names from the vault.
func newBookPrivate[Out cli.Report](a *cli.App, cmd *cobra.Command, ask func(context.Context, *treasury.Treasury, []string, problem.Progress) (Out, error)) *cobra.Command {
	return newBookNaming(a, cmd, func([]string) bool { return true }, ask)
}

// newBookNaming is like [newBookPrivate], but opens the vault only if named reports true.
func newBookNaming[Out cli.Report](
	a *cli.App, cmd *cobra.Command, named func(args []string) bool, ask func(context.Context, *treasury.Treasury, []string, problem.Progress) (Out, error),
) *cobra.Command {
	return newBookReporting(a, cmd, named, withNames, ask)
}

// treasuryOpener calls do with a treasury, as [withNames] does.
type treasuryOpener func(ctx context.Context, a *cli.App, s cli.Source, key *cli.KeySource, private bool, do func(*treasury.Treasury) error) error

// newBookReporting is like [newBookNaming], with another way to open the treasury.
func newBookReporting[Out cli.Report](
	a *cli.App, cmd *cobra.Command, named func(args []string) bool, open treasuryOpener,
	ask func(context.Context, *treasury.Treasury, []string, problem.Progress) (Out, error),
) *cobra.Command {
	var f cli.ReportFlags
	var s cli.Source
	var key cli.KeySource
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := f.Check(cmd); err != nil {
			return err
		}
		f.Private = named(args)
		return open(cmd.Context(), a, s, &key, f.Private, func(t *treasury.Treasury) error {
			p := a.ShowProgress()
			defer p.Stop()
			out, err := ask(cmd.Context(), t, args, p.Show)
			p.Stop()
			if err != nil {
				return err
			}
			if followed, ok := any(out).(followedReport); ok {
				if err := a.PrintReport(&f, followed.Report); err != nil {
					return err
				}
				return followed.then()
			}
			return a.PrintReport(&f, out)
		})
	}
	f.AddFlags(cmd)
	s.AddFlags(cmd.Flags())
	key.AddFlags(cmd.Flags())
	return cmd
}

// withNames calls do with read access to the books. If private is set and the ledger is this node's,
// the treasury also has the vault, if there is one, and what other parties disclosed.
func withNames(ctx context.Context, a *cli.App, s cli.Source, key *cli.KeySource, private bool, do func(*treasury.Treasury) error) (err error) {
	t := new(treasury.Treasury)
	with := func(v *vault.Vault) error {
		return a.WithBooks(ctx, s, func(b books.Books) error {
			t.Books, t.Vault = b, v
			return do(t)
		})
	}
	if !private || s.In != "" {
		return with(nil)
	}
	if err := a.Config.DataError(); err != nil {
		return err
	}
	t.Disclosed, _ = bookapp.Disclosures(a.Config.Data()) // a node without a key has none
	png, err := logo.Read(a.Config.Data())
	if err != nil {
		return err
	}
	t.Letterhead.Logo = string(png)
	if !vault.Exists(a.Config.Data()) {
		return with(nil)
	}
	return a.WithVault(ctx, key, with)
}

// isEnglish describes the default of --language.
const isEnglish = " (default English)"

func newBookDonorCmd(a *cli.App) *cobra.Command {
	var days books.Period
	var in string
	cmd := &cobra.Command{
		Use:   "donor BOOK {DONOR | -}",
		Short: "List a donor's gifts, less refunds",
		Long: `Lists one donor's gifts in a period. Give - as the name to read it from a prompt or standard input,
because other users of the machine can see arguments.

` + aboutVault,
		Example: `  pyvnode book donor "Relief fund" - --since 2026-01-01 --until 2026-12-31 --as html --output statement.html
  pyvnode book donor "Relief fund" 9b2f6c1e-2d0a-4a6e-8f55-0d9c1c1f7a10 --in relief.entries`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
	}
	cli.AddPeriodFlags(cmd, &days)
	cli.AddLanguageFlag(cmd.Flags(), &in, "the letter", isEnglish)
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*letters.Statement, error) {
		who, err := new(privateData).name(ctx, a, args[1], "donor")
		if err != nil {
			return nil, err
		}
		spoken, err := cli.ParseLanguage(in)
		if err != nil {
			return nil, err
		}
		out, err := bookops.DonorLetter.Run(ctx, a.Caller().Showing(p), t, bookops.Gifts{Book: args[0], Period: days, Donor: who})
		if err == nil {
			out.Language = spoken
		}
		return out, err
	})
}
