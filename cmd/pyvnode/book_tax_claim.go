package main

import (
	"context"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
)

func newBookTaxClaimCmd(a *app) *cobra.Command {
	var days books.Period
	var scheme string
	cmd := &cobra.Command{
		Use:   "tax-claim BOOK --scheme SCHEME",
		Short: "List donors for a tax claim, such as Gift Aid",
		Long: `Lists donors and amounts with the columns that a tax office wants: ` + strings.Join(treasury.Schemes(), ", ") + `. For another country, write a file like
those in node/books/treasury/schemes, and give its name.

Only donors who made a declaration are in it. Enter its date in the column "declaration" of the table that
"pyvnode book donors" writes and reads. Gifts in kind, and those that were corrected or returned, are left out.`,
		Example: `  pyvnode book tax-claim "Relief fund" --scheme gift-aid --since 2026-04-06 --until 2027-04-05 --as csv --output claim.csv`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
	}
	addPeriod(cmd, &days)
	cmd.Flags().StringVar(&scheme, "scheme", "", "tax scheme: "+strings.Join(treasury.Schemes(), ", ")+", or a file of your own")
	return newBookPrivate(a, cmd, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*treasury.Claim, error) {
		s, err := schemeOf(scheme)
		if err != nil {
			return nil, err
		}
		return t.Claim(ctx, books.BookQuestion{Book: args[0]}, days, s, p)
	})
}

// schemeOf returns the named built-in scheme, or reads one from a .json file.
func schemeOf(name string) (s *treasury.Scheme, err error) {
	if !strings.HasSuffix(name, ".json") {
		return treasury.SchemeNamed(name)
	}
	err = terminal.WithFile(name, func(f *os.File) (err error) {
		s, err = treasury.ReadScheme(f)
		return err
	})
	return s, err
}
