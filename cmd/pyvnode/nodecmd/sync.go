package nodecmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/maintenance/stores"
)

func newSyncCmd(a *cli.App) *cobra.Command {
	var trust cli.TrustFlags
	cmd := &cobra.Command{
		Use:   "sync",
		Short: "Catch up with the network once, and say which parties were reached",
		Long: `Connects to the network, fetches the entries and evidence that this node lacks, lists the parties that it reached, and
exits. It serves no console, public pages or original clients, and sends no email. If a node is already running on the
data directory, it waits for that node to catch up instead.

The first time, give a peer list with --peers to join its network. The list is saved in the data directory.

The exit code is 0 once a peer has the same ledger, and 6 if there is no progress for a minute. It warns if that peer is
not a party. A sync gives no verdict on the ledger: run "pyvnode audit" after it.`,
		Example: `  pyvnode sync --peers bootstrap.json
  pyvnode sync && pyvnode audit --recount`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			err := a.WithClient(ctx, func(c *localapi.Client) error { return syncRunning(ctx, a, c, trust) })
			if errors.As(err, new(*localapi.NotRunningError)) {
				return syncStopped(ctx, a, trust)
			}
			return err
		},
	}
	terminal.AddSettings(cmd.Flags(), func(s settings.Setting) bool {
		return slices.Contains([]string{settings.Peers, settings.Listen, settings.Relays}, s.Name)
	})
	trust.AddFlags(cmd.Flags())
	return cmd
}

// syncRunning waits for the node that is already running on the data directory.
func syncRunning(ctx context.Context, a *cli.App, c *localapi.Client, trust cli.TrustFlags) error {
	list, err := a.Config.PeerList()
	if err != nil {
		return err
	}
	if err := checkExpectedNetwork(a, trust); err != nil {
		return err
	}
	if err := c.Connect(ctx, list.Addrs); err != nil {
		return err
	}

	state, stalled := awaitSync(ctx, a, syncAllParties, func() (health.SyncState, error) {
		defer localapi.BeginCommand(ctx, a.Config.Data())() // the node restarts to follow a change of parties
		return c.SyncState(ctx)
	})
	status, err := c.Status(ctx)
	if err != nil {
		return cmp.Or(stalled, err)
	}
	return reportSync(a, state, status, stalled)
}

// checkExpectedNetwork returns an error if the flags or the peer list name a network that is not in
// the data directory's chain.
func checkExpectedNetwork(a *cli.App, trust cli.TrustFlags) error {
	list, err := a.Config.PeerList()
	if err != nil {
		return err
	}
	want, err := trust.Expected(list.Network)
	if err != nil || want == nil {
		return err
	}
	chain, err := a.ReadChain("")
	if err != nil {
		return err
	}

	if chain.Index(*want) < 0 {
		return &records.WrongGenesisError{Where: "the document in " + a.Config.Data(), Is: chain.Last().Network(), Want: *want}
	}
	return nil
}

// syncStopped runs a node until it has caught up, following any changes of parties.
func syncStopped(ctx context.Context, a *cli.App, trust cli.TrustFlags) error {
	gctune.PaceNode()
	if err := joinBeforeRun(ctx, a, trust); err != nil {
		return err
	}

	options := func() (node.RunOptions, error) {
		if err := stores.Dir(a.Config.Data()).Settle(ctx, a.Log); err != nil {
			return node.RunOptions{}, err
		}
		o, err := node.RunOptionsOf(a.Config, a.Log, a.Levels)
		o.Version = a.Version
		return o.SyncOnly(), err
	}
	o, err := options()
	if err != nil {
		return err
	}

	r, err := node.Run(ctx, o)
	if errors.As(err, new(*records.NoLedgerError)) {
		return cli.ErrNoPeers
	}
	for err == nil {
		if err := syncNetwork(ctx, a, r); !errors.Is(err, node.ErrDecided) {
			return cmp.Or(err, r.Close(), checkExpectedNetwork(a, trust))
		}
		r, err = r.Again(ctx, options)
	}
	return err
}

// syncNetwork waits for a node to catch up, and reports the result. It returns [node.ErrDecided] if
// the node has to restart first.
func syncNetwork(ctx context.Context, a *cli.App, r *node.Running) error {
	running, cancel := context.WithCancel(ctx)
	defer cancel()

	var ended error
	var waiting sync.WaitGroup
	waiting.Go(func() {
		ended = r.Wait(running)
		cancel()
	})
	state, stalled := awaitSync(running, a, syncAllParties, stateOf(r))
	cancel()
	waiting.Wait()

	if ended != nil {
		return ended
	}
	if stalled != nil && !errors.As(stalled, new(*problem.RefusedError)) {
		return stalled
	}
	return reportSync(a, state, new(r.Status()), stalled)
}
