package nodecmd

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

// addedPeers is the result of "peers add".
type addedPeers struct {
	Peers    []string `json:"peers"`
	File     string   `json:"file"`
	Dialling bool     `json:"dialling"` // a node is running, and has the addresses
}

func newPeersAddCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "add ADDRESS...",
		Short: "Add addresses to this node's peer list",
		Long: `Adds addresses to bootstrap.json in the data directory. A running node starts dialling them at once; "pyvnode peers"
shows whether it has connected. Each address ends in /p2p/PEERID, as "pyvnode status" prints it on the other node.`,
		Example: `  pyvnode peers add /ip4/192.0.2.1/tcp/4711/p2p/12D3KooW...`,
		Args:    terminal.Arguments(cobra.MinimumNArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, addrs []string) error {
			ctx, data := cmd.Context(), a.Config.Data()
			if _, err := settings.ParsePeers(addrs); err != nil {
				return terminal.UsageError(err.Error(), `"pyvnode status" on the other node prints its addresses`)
			}
			if err := operations.AddPeers.Do(ctx, a.Caller(), data, addrs); err != nil {
				return err
			}

			added := addedPeers{Peers: addrs, File: filepath.Join(data, settings.BootstrapFile)}
			err := a.WithClient(ctx, func(c *localapi.Client) error { return c.Connect(ctx, addrs) })
			if err != nil && !errors.As(err, new(*localapi.NotRunningError)) {
				return fmt.Errorf("the addresses are saved, but the running node has not got them: %w", err)
			}
			added.Dialling = err == nil

			return printAddedPeers(a, added)
		},
	}
}

func printAddedPeers(a *cli.App, added addedPeers) error {
	if other := a.Config.Text(settings.Peers); other != "" && other != added.File {
		a.Talk("Warning: a node that is started with the peer list %s reads only that list. "+
			"Add the addresses there too, or start the node without it.", other)
	}

	next := "The node will dial at its next start or sync."
	if added.Dialling {
		next = "The node is dialling now."
	}
	count := problem.Plural(len(added.Peers), "address", "addresses")
	return a.Say(added, "Saved %s in %s. %s", count, added.File, next)
}
