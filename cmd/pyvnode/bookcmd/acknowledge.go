package bookcmd

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/serviceops"
)

func newBookAcknowledgeCmd(a *cli.App) *cobra.Command {
	var in, public string
	cmd := newBookPrivate(a, &cobra.Command{
		Use:   "acknowledge BOOK REFERENCE",
		Short: "Write the acknowledgement of a gift for its donor",
		Long: `Writes an acknowledgement of a gift, as text or as a printable page, with a serial number that never
changes. If the node is serving public pages, or you give --public-pages, it includes a link and a QR code for tracing
the gift.

` + aboutVault,
		Example: `  pyvnode book acknowledge "Relief fund" 17 --as html --output gift-17.html`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
	}, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*letters.Acknowledgement, error) {
		spoken, err := cli.ParseLanguage(in)
		if err != nil {
			return nil, err
		}
		if t.Letterhead.Public = strings.TrimSuffix(public, "/"); public == "" {
			t.Letterhead.Public = publicPages(ctx, a)
		}
		if t.Letterhead.MembersOnly, err = isForMembers(ctx, a, t.Books, args[0]); err != nil {
			return nil, err
		}
		out, err := bookops.Acknowledge.Run(ctx, a.Caller().Showing(p), t, books.TraceQuestion{BookQuestion: books.BookQuestion{Book: args[0]}, Ref: args[1]})
		if err == nil {
			out.Language = spoken
		}
		return out, err
	})
	cli.AddLanguageFlag(cmd.Flags(), &in, "the letter", isEnglish)
	cmd.Flags().StringVar(&public, "public-pages", "", "address of the public pages, for the link (default: that of the running node)")
	return cmd
}

// publicPages returns the address of the running node's public pages, or "" if there is none.
func publicPages(ctx context.Context, a *cli.App) (address string) {
	_ = a.WithClient(ctx, func(c *localapi.Client) error { // the letter can do without
		s, err := c.Status(ctx)
		if err == nil {
			address = s.Public
		}
		return err
	})
	return address
}

// isForMembers reports whether donors cannot read a book. In a private network it assumes so unless
// the running node says otherwise.
func isForMembers(ctx context.Context, a *cli.App, held books.Reader, book string) (bool, error) {
	if g, _ := records.OwnGenesis(a.Config.Data()); g == nil || !g.Private { // an entry file needs no data directory
		return false, nil
	}
	b, err := held.Balance(ctx, books.BookQuestion{Book: book}, nil)
	if err != nil {
		return false, err
	}
	var all []audience.ListedSubject
	_ = a.WithClient(ctx, func(c *localapi.Client) (err error) { // the letter can do without
		all, err = localapi.Call(ctx, c, serviceops.ListAudiences, operations.None{}, nil)
		return err
	})
	return !slices.ContainsFunc(all, func(s audience.ListedSubject) bool { return s.ID == b.ID && s.Audience == audience.Everyone }), nil
}
