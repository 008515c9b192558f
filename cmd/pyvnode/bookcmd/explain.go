package bookcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/books"
)

func newBookExplainCmd(a *cli.App) *cobra.Command {
	return newBookWriting(a, &cobra.Command{
		Use:   "explain BOOK FINDING REASON",
		Short: "Explain a finding that no correction can undo",
		Long: `Ends a warning about something that really happened, such as a past overdraft or a payment just below the approval
limit. "pyvnode book check" prints the ID of each such finding.

The finding and your reason remain in the check and in the notes of the printed annual report. The reason is
permanently public, so leave out people's names. If the finding gets worse, it is a warning again.`,
		Example: `  pyvnode book explain "Relief fund" 5d41402a "The rent is 950.00 each month"`,
	}, new(bookFlags), func(args []string) books.BookAct {
		return books.BookAct{Book: args[0], Explain: &books.NewExplanation{Finding: args[1], Reason: args[2]}}
	})
}

// explainRows lists the findings that wait for an explanation, with their IDs.
func explainRows(c *books.BookCheck) (rows [][2]string) {
	for _, e := range c.Explainable {
		if e.Explanation == "" {
			rows = append(rows, [2]string{"", fmt.Sprintf("%s: %s", e.ID, e.Text)})
		}
	}
	if rows == nil {
		return nil
	}
	next := [2]string{"next", `if one of these is no mistake, say why with "pyvnode book explain BOOK FINDING REASON"`}
	return append([][2]string{next}, rows...)
}
