package nodecmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
)

func newPeersCmd(a *cli.App) *cobra.Command {
	var bootstrap, table bool
	cmd := &cobra.Command{
		Use:   "peers",
		Short: "List the running node's peers, or print a peer list",
		Long: `Lists the running node's peers, configured ones first. SAME shows whether a peer had the same entries when it last
reported. It is "?" if the digests match but the records may not, as when either node lacks an earlier ledger.
A configured peer that is not connected is listed with the reason, such as a failed dial or another network.
Cosigners are marked, with how long their next witness entry has been overdue.

With --table, it prints the "I have / you have" table: how many entries of each party's log each party has reported,
written or cited. "Behind" counts the records that it is not known to have, and "ahead" the entries that this node
lacks. A party that has not reported since this node started is shown "by its entries", or as "not compared" if those
do not tell. If the table is too wide, it becomes a list: all logs for this node, and for each other party only the logs
in which it differs.

With --bootstrap, it prints a peer list for "pyvnode run --peers": the network ID, and the addresses of this node and of
its peers. That includes this node's public address, through which observers can follow it without an open port.
The list is not secret, but it decides which network a new node joins, so pass it on in a way you trust.`,
		Example: `  pyvnode peers
  pyvnode peers --table
  pyvnode peers --bootstrap > bootstrap.json`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if table && bootstrap {
				return terminal.UsageError("--table cannot be used with --bootstrap", terminal.HelpHint(cmd))
			}
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				if table {
					return showHoldings(cmd.Context(), a, c)
				}
				peers, err := c.Peers(cmd.Context())
				if err != nil {
					return err
				}
				if bootstrap {
					return printPeerList(cmd.Context(), a, c, peers)
				}
				if len(peers) == 0 && !a.JSON() {
					a.Talk("No peer is connected, and no peer list names one. Give a list with: pyvnode run --peers FILE")
				}
				return peerTable(time.Now()).Print(a, peers)
			})
		},
	}
	cmd.Flags().BoolVar(&bootstrap, "bootstrap", false, "print a peer list from which other nodes can join")
	cmd.Flags().BoolVar(&table, "table", false, "print how much of each log each party holds")
	cmd.AddCommand(newPeersAddCmd(a))
	return cmd
}

// printPeerList prints a list that names the node's network, the node itself and its dialable peers.
func printPeerList(ctx context.Context, a *cli.App, c *localapi.Client, peers []health.Peer) error {
	s, err := c.Status(ctx)
	if err != nil {
		return err
	}
	if s.InviteObserver().Nearby {
		a.Talk(loopbackNote)
	}

	list := settings.PeerList{Network: &s.Network, Addrs: s.PeerListAddrs(peers)}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, list)
	}
	_, err = a.Stdout.Write(list.Bytes())
	return err
}

func peerTable(now time.Time) cli.Table[health.Peer] {
	return cli.Table[health.Peer]{
		Heads:  []string{"PEER", "SAME", "ENTRIES"},
		Widths: []int{cli.PeerIDColumns, 4, 0},
		Row: func(p health.Peer) (cells, details []string) {
			same, entries := "-", "-"
			if p.Digest != nil {
				same = map[bool]string{true: "yes", false: "no"}[p.HasSameRecords()]
				entries = fmt.Sprint(p.Entries)
			}
			if p.Doubt != "" {
				same = "?"
			}
			return []string{p.ID.String(), same, entries}, peerLines(p, now)
		},
	}
}

// peerLines returns the details printed below a peer's row.
func peerLines(p health.Peer, now time.Time) (lines []string) {
	state := "not connected"
	if !p.Since.IsZero() {
		state = fmt.Sprintf("%s for %v", p.Direction, now.Sub(p.Since).Round(time.Second))
	}
	if !p.Network.IsZero() {
		state = "in another network"
	}
	if p.Protected {
		state = "configured, " + state
	}
	if p.Latency > 0 {
		state += ", latency " + p.Latency.Round(100*time.Microsecond).String()
	}
	if p.Party != "" {
		state = p.Party + ", " + state
	}
	lines = append(lines, state)
	switch {
	case p.Silent != nil:
		lines = append(lines, "cosigner, silent "+health.Lasting(*p.Silent, now))
	case p.Cosigner:
		lines = append(lines, "cosigner")
	}
	if p.Doubt != "" {
		lines = append(lines, health.DescribeDoubt(p.Doubt))
	}
	if p.Full {
		lines = append(lines, "full: this node asks it for news from time to time")
	}
	if p.Serves {
		lines = append(lines, "serves other observers")
	}
	if p.Addr != "" {
		lines = append(lines, p.Addr)
	}
	if p.LastError != "" {
		lines = append(lines, "last error: "+p.LastError)
	}
	return lines
}
