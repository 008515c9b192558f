package bookcmd

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
)

// earlierUsage is the help text of --earlier.
const earlierUsage = "ledger of the earlier network: its data directory, or an entry file (default: the one that this node keeps)"

// forwarding calls do with the books of the predecessor network and of this one.
func forwarding(ctx context.Context, a *cli.App, earlier string, w *cli.ActionFlags, do func(*books.Forwarding, problem.Progress) error) error {
	g, err := a.OwnGenesis()
	if err != nil {
		return err
	}
	if earlier == "" {
		if g.Predecessor == nil {
			return terminal.UsageError(fmt.Sprintf("the network %q has no predecessor", g.Name), "name a ledger with --earlier")
		}
		earlier = store.EarlierData(a.Config.Data(), g.Predecessor.Network)
	}
	own, err := identity.Read(a.Config.Data())
	if err != nil {
		return err
	}
	return readingEarlier(ctx, a, earlier, func(r *records.Reader) error {
		f := &books.Forwarding{Before: books.NewBooks(r, nil, nil), Here: g, Own: ledger.OriginOf(own)}
		return writingBooks(ctx, a, w, func(b books.Books) error {
			f.Now = b
			p := a.ShowProgress()
			defer p.Stop()
			return do(f, p.Show)
		})
	})
}

// readingEarlier opens an entry file or a data directory, which may belong to a running node.
func readingEarlier(ctx context.Context, a *cli.App, path string, do func(*records.Reader) error) error {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return a.WithFileReader(ctx, path, do)
	}
	o := a.NodeOptions()
	o.Data = path
	n, err := node.OpenForReading(ctx, o)
	return a.UseNode(n, err, func(n *node.Node) error { return do(n.Reader) })
}

func newBookBringForwardCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var n books.NewForward
	var earlier string
	cmd := &cobra.Command{
		Use:   "bring-forward BOOK",
		Short: "Continue a book from the previous network",
		Long: `Continues a book from the previous network on this node, even if another party kept it. The new book has
the old one's accounts, funds, pledges, templates and balances. Income and spending restart at zero.

Each book trustee then checks the opening balances with "pyvnode book compare-opening". The book shows a notice until more
than half have done so. The trustees are the old book's trustees who belong to this network or, if there are none, all
other parties. The approver is kept unless you give --approver.`,
		Example: `  pyvnode book bring-forward "Relief fund" --dry-run
  pyvnode book bring-forward "Relief fund" --earlier relief-2026.entries --title "Relief fund 2027"`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			n.Book, n.DryRun = args[0], w.DryRun
			return forwarding(cmd.Context(), a, earlier, &w, func(f *books.Forwarding, p problem.Progress) error {
				done, err := bookops.BringForward.Run(cmd.Context(), a.Caller().Showing(p), f, n)
				if err != nil {
					return err
				}
				return printForwarded(a, done)
			})
		},
	}
	cmd.Flags().StringVar(&earlier, "earlier", "", earlierUsage)
	cmd.Flags().StringVar(&n.Title, "title", "", "new title")
	addBookFlags(cmd.Flags(), &n.NewBook)
	w.AddFlags(cmd.Flags())
	return cmd
}

func openingRows(all []books.OpeningBalance) (rows [][2]string) {
	for _, o := range all {
		rows = append(rows, [2]string{o.Account + ", " + o.Fund, o.Amount + " " + o.Asset.Name()})
	}
	return rows
}

func printForwarded(a *cli.App, done *books.Forwarded) error {
	rows := [][2]string{{"book", done.Book.Title}, {"from", fmt.Sprintf("%s, up to %s", done.From.Short(), cli.PlaceText(done.UpTo.Origin, done.UpTo.Seq))}}
	if done.DryRun {
		rows = append([][2]string{{"dry run", "nothing was written"}}, rows...)
	} else {
		rows = append(rows, [2]string{"id", done.Book.ID.String()}, [2]string{"written", problem.Plural(done.Records, "record", "records")})
	}
	rows = append(rows, openingRows(done.Opening)...)
	if done.Promises > 0 {
		rows = append(rows, [2]string{"promises", problem.Plural(done.Promises, "open pledge or commitment", "open pledges and commitments")})
	}
	for _, trustee := range done.Trustees {
		rows = append(rows, [2]string{"trustee", trustee + " compares it"})
	}
	for _, warning := range done.Warnings {
		rows = append(rows, [2]string{"warning", warning})
	}
	return a.Show(done, rows...)
}
