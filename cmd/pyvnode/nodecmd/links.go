package nodecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/frontend/localapi"
	"pyvnode/p2p/netstatus"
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
				return linkTable(g.Parties).Print(a, links)
			})
		},
	}
}

func linkTable(parties ledger.Parties) cli.Table[netstatus.LinkInfo] {
	return cli.Table[netstatus.LinkInfo]{
		Heads:  []string{"PEER", "SENT", "PENDING"},
		Widths: []int{cli.PeerIDColumns, 12, 0},
		Row: func(l netstatus.LinkInfo) (cells, details []string) {
			state := "connected"
			if !l.Connected {
				state = "not connected, next try " + terminal.UTC(l.NextTry)
			}
			if l.NotSent > 0 {
				state += fmt.Sprintf("; %d not sent because of the hop limit", l.NotSent)
			}

			details = append([]string{state}, cli.PartyDetails(cli.PeerName(parties, l.ID))...)
			if l.LastError != "" {
				details = append(details, "last error: "+l.LastError)
			}
			return []string{l.ID.String(), fmt.Sprint(l.Sent), fmt.Sprint(l.Pending)}, details
		},
	}
}
