package bookcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/base/problem"
)

func newBookCompareOpeningCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var earlier string
	cmd := &cobra.Command{
		Use:   "compare-opening BOOK",
		Short: "Compare a book that was brought forward with the earlier ledger",
		Long: `Compares a book's opening balances with this node's copy of the earlier ledger. If they match, it
publishes this party's confirmation. Otherwise it lists the differences and exits with code 4.`,
		Example: `  pyvnode book compare-opening "Relief fund"`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return forwarding(cmd.Context(), a, earlier, &w, func(f *books.Forwarding, p problem.Progress) error {
				done, err := bookops.CompareOpening.Run(cmd.Context(), a.Caller().Showing(p), f, bookops.BookItem{Book: args[0], DryRun: w.DryRun})
				if err != nil {
					return err
				}
				if err := printOpeningChecked(a, done); err != nil || len(done.Differences) == 0 {
					return err
				}
				return &problem.Problem{Class: problem.ClassBad, Reason: "opening-differs", Message: "the book's opening balances differ from those of the earlier network",
					Hint: "ask its writer to correct it; nothing was written"}
			})
		},
	}
	cmd.Flags().StringVar(&earlier, "earlier", "", earlierUsage)
	w.AddFlags(cmd.Flags())
	return cmd
}

func printOpeningChecked(a *cli.App, done *books.OpeningChecked) error {
	rows := append([][2]string{{"book", done.Title}}, openingRows(done.Opening)...)
	for _, difference := range done.Differences {
		rows = append(rows, [2]string{"differs", difference})
	}
	switch {
	case len(done.Differences) > 0:
	case done.Put == nil:
		rows = append(rows, [2]string{"opening", "agrees with this node's copy; nothing was written"})
	default:
		rows = append(rows, [2]string{"opening", "agrees with this node's copy"}, [2]string{"written", cli.PlaceText(*done.Put.Origin, *done.Put.Seq)})
	}
	return a.Show(done, rows...)
}
