package main

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/health"
	"pyvnode/node/localapi"
)

func newPeersCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "peers",
		Short: "List the running node's neighbours",
		Long: `Lists the nodes that the running node is connected to, configured ones first. SAME shows whether a neighbour had the
same entries when it last reported. Configured peers that are not connected are listed too, with why the last attempt
failed. Cosigners are marked, with how long each has been silent although it had entries to vouch for.`,
		Example: `  pyvnode peers`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.running(cmd.Context(), func(c *localapi.Client) error {
				peers, err := c.Peers(cmd.Context())
				if err != nil {
					return err
				}
				return a.Buffered(func(w io.Writer) error { return a.printPeers(w, peers, time.Now()) })
			})
		},
	}
}

func (a *app) printPeers(w io.Writer, peers []health.Peer, now time.Time) error {
	if a.JSON() {
		return terminal.EachJSON(w, peers)
	}
	if len(peers) == 0 {
		return terminal.PrintLine(w, "none")
	}
	widths := []int{peerIDColumns, 4, 0}
	if err := terminal.Columns(w, widths, "PEER", "SAME", "ENTRIES"); err != nil {
		return err
	}
	for _, p := range peers {
		same, entries := "-", "-"
		if p.Digest != nil {
			same = map[bool]string{true: "yes", false: "no"}[p.Agrees]
			entries = fmt.Sprint(p.Entries)
		}
		err := terminal.Columns(w, widths, p.ID.String(), same, entries)
		for _, more := range peerLines(p, now) {
			err = errors.Join(err, terminal.Indented(w, more))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// peerIDColumns is the length of a peer ID.
const peerIDColumns = 52

// peerLines returns the details printed below a peer's row.
func peerLines(p health.Peer, now time.Time) (lines []string) {
	state := "not connected"
	if !p.Since.IsZero() {
		state = fmt.Sprintf("%s for %v", p.Direction, now.Sub(p.Since).Round(time.Second))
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
	if p.Addr != "" {
		lines = append(lines, p.Addr)
	}
	if p.LastError != "" {
		lines = append(lines, "last error: "+p.LastError)
	}
	return lines
}
