package bookcmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/localapi"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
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
	}, func(ctx context.Context, t *treasury.Treasury, args []string, p problem.Progress) (*treasury.Acknowledged, error) {
		spoken, err := cli.ParseLanguage(in)
		if err != nil {
			return nil, err
		}
		if t.Letterhead.Public = strings.TrimSuffix(public, "/"); public == "" {
			t.Letterhead.Public = publicPages(ctx, a)
		}
		out, err := operations.Acknowledge.Run(ctx, a.Caller().Showing(p), t, books.TraceQuestion{BookQuestion: books.BookQuestion{Book: args[0]}, Ref: args[1]})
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
