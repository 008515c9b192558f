package bookcmd

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

func newBookProposalsCmd(a *cli.App) *cobra.Command {
	var s cli.Source
	var key cli.KeySource
	var names bool
	cmd := &cobra.Command{
		Use:   "proposals [BOOK]",
		Short: "List pending proposals",
		Long: `Lists proposals that are not booked yet, in one book or in all: their state, recipient, purpose and fund. Those that
this node can approve come first.

With --names it also shows each payee and the number of invoices: the treasurer's node has them in its vault, and the
approver's node fetches them from there. Save the invoices with "pyvnode book receipts".`,
		Example: `  pyvnode book proposals --names
  pyvnode book approve "Relief fund" 4f1d22`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return withNames(cmd.Context(), a, s, &key, names, func(t *treasury.Treasury) error {
				p := a.ShowProgress()
				defer p.Stop()
				book := strings.Join(args, "")
				all, err := bookops.ReadBookNames(cmd.Context(), a.Caller(), t, book, "proposals", func() ([]reveal.Proposal, error) {
					return t.Revealer().Proposals(cmd.Context(), book, p.Show)
				})
				p.Stop()
				if err != nil {
					return err
				}
				return proposalTable(names).Print(a, all)
			})
		},
	}
	cmd.Flags().BoolVar(&names, "names", false, "show private payees and invoices")
	s.AddFlags(cmd.Flags())
	key.AddFlags(cmd.Flags())
	return cmd
}

// discloseDebt encrypts, for the approver, the private payee and invoices of the debt that a new
// proposal pays. It opens the vault only if the proposal has private details or attachments. A failure
// is logged as a warning, because the proposal has already been written.
func discloseDebt(ctx context.Context, a *cli.App, key *cli.KeySource, proposed *books.BookActed) {
	if !vault.Exists(a.Config.Data()) {
		return
	}

	q := books.BookQuestion{Book: proposed.Book.ID.String()}
	var all []books.ProposalOf
	err := a.WithBooks(ctx, cli.Source{}, func(b books.Books) (err error) {
		all, err = books.Proposals(ctx, b, q.Book, nil)
		return err
	})
	hasDetails := func(p books.ProposalOf) bool {
		return p.BookProposal.ID == proposed.ID && len(p.Commits)+len(p.Attached) > 0
	}
	if slices.ContainsFunc(all, hasDetails) {
		err = withNames(ctx, a, cli.Source{}, key, true, func(t *treasury.Treasury) error {
			return bookops.Disclose.Do(ctx, a.Caller(), t, q)
		})
	}
	if err != nil {
		a.Log.Warn(`the approver cannot see the bill's private payee and invoices yet. Unlock the vault in the console `+
			`and open To do, or attach the invoice to the proposal with "pyvnode book attach"`, "error", err)
	}
}

// proposalTable lays out a list of proposals. If names is set, it shows private payees and invoices.
func proposalTable(names bool) cli.Table[reveal.Proposal] {
	return cli.Table[reveal.Proposal]{
		Heads:  []string{"PROPOSAL", "STATE", "BOOK", "WHAT"},
		Widths: []int{8, 13, 20, 0},
		Row: func(p reveal.Proposal) (cells, details []string) {
			state, what := string(p.State), p.What
			if p.Yours {
				state = "waits for you"
			}
			if p.SetAside {
				state = "set aside"
			}
			switch {
			case names && p.Recipient != "":
				what = strings.Replace(what, p.Recipient, cmp.Or(p.Payee, "not available here"), 1)
			case books.IsPrivateID(p.Recipient):
				what = strings.Replace(what, p.Recipient, "kept private (see --names)", 1)
			}
			if names && p.PayeeBefore != "" {
				what += "; the payee was " + p.PayeeBefore
			}
			if names && len(p.Receipts) > 0 {
				what += "; " + problem.Plural(len(p.Receipts), "invoice", "invoices")
			}
			return []string{p.BookProposal.ID.String()[:8], state, p.Title, what}, nil
		},
	}
}
