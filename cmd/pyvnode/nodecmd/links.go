package nodecmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/frontend/localapi"
	"pyvnode/p2p"
)

func newLinksCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "links",
		Short: "List the running node's replication links",
		Long: `Lists the running node's replication links: the peers to which it pushes entries (setting "links"). SENT counts the
entries that the peer has acknowledged since this node started, and PENDING those still to be sent or acknowledged.
A link skips entries that have reached the network's hop limit, or whose hop count is unknown; the peer gets them by sync.`,
		Example: `  pyvnode links`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				links, err := c.Links(cmd.Context())
				if err != nil {
					return err
				}
				g, err := a.OwnGenesis()
				if err != nil {
					return err
				}
				return a.Buffered(func(w io.Writer) error { return printLinks(a, w, g.Parties, links) })
			})
		},
	}
}

func printLinks(a *cli.App, w io.Writer, parties ledger.Parties, links []p2p.LinkInfo) error {
	if a.JSON() {
		return terminal.EachJSON(w, links)
	}
	if len(links) == 0 {
		return terminal.PrintLine(w, "none")
	}
	widths := []int{cli.PeerIDColumns, 12, 0}
	if err := terminal.Columns(w, widths, "PEER", "SENT", "PENDING"); err != nil {
		return err
	}
	for _, l := range links {
		state := "connected"
		if !l.Connected {
			state = "not connected, next try " + terminal.UTC(l.NextTry)
		}
		if l.NotSent > 0 {
			state += fmt.Sprintf("; %d not sent because of the hop limit", l.NotSent)
		}
		err := errors.Join(terminal.Columns(w, widths, l.ID.String(), fmt.Sprint(l.Sent), fmt.Sprint(l.Pending)), terminal.Indented(w, state))
		err = errors.Join(err, cli.PrintPartyName(w, cli.PeerName(parties, l.ID)))
		if l.LastError != "" {
			err = errors.Join(err, terminal.Indented(w, "last error: "+l.LastError))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
