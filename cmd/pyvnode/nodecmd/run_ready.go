package nodecmd

import (
	"fmt"
	"strings"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

// printReady prints the "ready" line for programs on standard output, and details for people on
// standard error.
func printReady(a *cli.App, r *node.Running, f runFlags, founded bool) error {
	s, welcome := r.Status(), r.WelcomeLink()
	if founded {
		a.Talk("There was no ledger in %s: made a key and the network %q, in which only this node may write, so nobody vouches for anything.", s.Data, s.Name)
		a.Talk("It is private: only this node and those whom it admits can read it. For a public one, start with: pyvnode network create --public")
	}
	rows := [][2]string{{"node", s.ID.String()}, {"network", fmt.Sprintf("%s (%s)", s.Name, s.Network)}}
	rows = append(rows, statusAddresses(s)...)
	if !a.Quiet {
		_ = terminal.Pairs(a.Stderr, rows...) // informational only
	}
	next := "pyvnode put --kind KIND key=value …"
	if s.Signing == netstatus.SigningNever {
		next = "pyvnode list"
		a.Talk("This node is a reader: it keeps and checks the whole ledger, but only the network's parties may write.")
	} else if s.SigningWhy != "" {
		a.Talk("It does not write yet: %s", s.SigningWhy)
	}
	if s.Signing == netstatus.SigningInvited {
		next = "pyvnode network status"
	}
	if s.Confirmable && s.Paused != "" && len(s.Named) == 1 {
		a.Talk("To let it write, %s: pyvnode confirm-only-copy%s", problem.HintSoleParty, a.DataFlag())
	}
	if welcome != "" {
		a.Talk("To set this node up, open this link in a browser on this machine: %s", welcome)
	}
	if s.NoPeers && len(s.Named) > 1 {
		a.Talk("No peers are configured: give a peer list with --peers, unless the other nodes connect to this one.")
	}
	if f.browser {
		a.Talk("Leave this window open while you work in the browser. Ctrl-C stops pyvnode.")
	} else {
		a.Talk("Next, in another terminal: %s, or pyvnode status. Ctrl-C stops.", next)
	}

	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, s)
	}
	_, err := fmt.Fprintf(a.Stdout, "ready %s %s\n", s.ID, strings.Join(s.Listen, " "))
	return err
}

func statusAddresses(s health.Status) (rows [][2]string) {
	for _, addr := range s.Listen {
		rows = append(rows, [2]string{"listens", addr})
	}
	rows = append(rows, [2]string{"api", s.API})
	if s.Web != "" {
		rows = append(rows, [2]string{"console", s.Web + ", to log in: pyvnode web login NAME"})
	}
	if s.Public != "" {
		rows = append(rows, [2]string{"public", s.Public + ", for everybody"})
	}
	if s.CastPage != "" {
		rows = append(rows, [2]string{"cast", s.CastPage + ", for voters with cards"})
	}
	if s.Legacy != "" {
		rows = append(rows, [2]string{"originals", s.Legacy + ", for original clients"})
	}
	if s.Metrics != "" {
		rows = append(rows, [2]string{"metrics", s.Metrics})
	}
	return append(rows, [2]string{"data", s.Data})
}
