package nodecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
)

func newSyncCmd(a *cli.App) *cobra.Command {
	var trust cli.TrustFlags
	cmd := &cobra.Command{
		Use:   "sync",
		Short: "Catch up with the network once, and say which parties were reached",
		Long: `Connects to the network, fetches the entries, evidence, files and private records that this node lacks, lists the
parties that it reached, and exits. It serves no console, public pages or original clients, and sends no email. If a
node is already running on the data directory, it waits for that node to catch up instead.

The first time, give a peer list with --peers to join its network. The list is saved in the data directory.

Only answers that arrive after the command has begun count. The exit code is 0 once a peer has the same ledger, and 6 if
there is no progress for a minute (ten for an earlier network's ledger), or the parties refuse this node.
It warns if that peer is not a party, and of files that have not arrived or are to erase. A sync gives no verdict
on the ledger; "pyvnode check" does.`,
		Example: `  pyvnode sync --peers bootstrap.json
  pyvnode sync`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			// Take turns with "check" even if a node answers, because that may be the check's own
			// node, which is about to stop. A node that is still there after the wait can be shared.
			endTurn, err := a.AwaitSyncTurn(cmd.Context())
			if err == nil {
				defer endTurn()
			} else if !a.NodeAnswers(cmd.Context()) {
				return err
			}

			result, err := Sync(cmd.Context(), a, trust)
			if err != nil {
				return err
			}
			return reportSync(a, result)
		},
	}
	cli.AddSyncFlags(cmd.Flags(), &trust)
	return cmd
}

// Sync implements [cli.SyncFunc].
func Sync(ctx context.Context, a *cli.App, trust cli.TrustFlags) (result *cli.SyncResult, err error) {
	err = a.WithClient(ctx, func(c *localapi.Client) (err error) {
		result, err = syncRunning(ctx, a, c, trust)
		return err
	})
	if errors.As(err, new(*localapi.NotRunningError)) {
		result, err = runUntilSynced(ctx, a, trust)
	}
	return result, err
}

func newSyncResult(state health.SyncState, status *health.Status, stalled error) *cli.SyncResult {
	return &cli.SyncResult{State: state, Status: status, Stalled: blameDisk(stalled, status)}
}

// syncRunning waits for the node that is already running on the data directory.
func syncRunning(ctx context.Context, a *cli.App, c *localapi.Client, trust cli.TrustFlags) (*cli.SyncResult, error) {
	began := time.Now()
	list, err := a.Config.PeerList()
	if err != nil {
		return nil, err
	}
	if err := checkExpectedNetwork(a, trust); err != nil {
		return nil, err
	}
	if err := c.Connect(ctx, list.Addrs); err != nil {
		return nil, err
	}

	state, stalled := awaitAll(ctx, a, func() (health.SyncState, error) {
		// Delay the node's restart only during each request, because it must restart to follow a
		// change of parties.
		defer localapi.BeginCommand(ctx, a.Config.Data())()
		return c.SyncState(ctx, began)
	})
	status, err := c.Status(ctx)
	if err != nil {
		return nil, cmp.Or(stalled, err)
	}
	noteOtherVersion(a, status)
	return newSyncResult(state, status, stalled), nil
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

// syncStopped syncs a node that is not running, and prints the result.
func syncStopped(ctx context.Context, a *cli.App, trust cli.TrustFlags) error {
	result, err := runUntilSynced(ctx, a, trust)
	if err != nil {
		return err
	}
	return reportSync(a, result)
}

// runUntilSynced runs a node until it has caught up, and has stored the entries that a rebuild saved.
func runUntilSynced(ctx context.Context, a *cli.App, trust cli.TrustFlags) (*cli.SyncResult, error) {
	result, err := runUntilAgreed(ctx, a, trust)
	if err != nil || result.Stalled != nil || !datadir.HasSaved(a.Config.Data()) {
		return result, err
	}
	if err := compareSaved(ctx, a); err != nil {
		return result, err
	}

	// The fetched entries may have let saved ones into the ledger. The result then describes an older
	// ledger, and the peers may lack those entries.
	entries, err := countEntries(ctx, a)
	if err != nil || entries <= result.State.Entries {
		return result, err
	}
	return runUntilAgreed(ctx, a, trust)
}

// countEntries returns the number of entries in the current ledger of a stopped node.
func countEntries(ctx context.Context, a *cli.App) (uint64, error) {
	l, err := datadir.OpenForReading(ctx, a.NodeOptions())
	if err != nil {
		return 0, fmt.Errorf("count the entries after the sync: %w", err)
	}
	entries := l.Store().Held().Entries
	return entries, l.Close()
}

// runUntilAgreed runs a node until a peer has the same ledger, following any changes of parties.
func runUntilAgreed(ctx context.Context, a *cli.App, trust cli.TrustFlags) (*cli.SyncResult, error) {
	gctune.PaceNode()
	if err := joinBeforeRun(ctx, a, trust); err != nil {
		return nil, err
	}

	options := func() (node.RunOptions, error) {
		if err := node.DataDir(a.Config.Data()).Settle(ctx, a.Log); err != nil {
			return node.RunOptions{}, err
		}
		o, err := node.RunOptionsOf(a.Config, a.Log, a.Levels)
		o.Version = a.Version
		return o.SyncOnly(), err
	}
	o, err := options()
	if err != nil {
		return nil, err
	}

	r, err := node.Run(ctx, o)
	if hasNoNetwork(a, err) {
		return nil, cli.ErrNoPeers
	}
	for ; err == nil; r, err = r.Again(ctx, options) {
		result, err := syncNetwork(ctx, a, r)
		if errors.Is(err, node.ErrDecided) {
			continue
		}
		if err != nil || result.Stalled != nil {
			// The earlier error is more useful than one from closing.
			_ = r.Close()
			return result, err
		}
		return result, cmp.Or(r.Close(), checkExpectedNetwork(a, trust))
	}
	return nil, err
}

// compareSaved compares the entries that a rebuild has saved with those that a sync has fetched. The
// node does that in the background, but a sync can end before the node gets to it.
func compareSaved(ctx context.Context, a *cli.App) error {
	uncompared, err := datadir.CompareSaved(ctx, a.NodeOptions())
	if err != nil {
		return fmt.Errorf("compare the entries that a rebuild has saved with the ledger: %w", err)
	}

	if uncompared > 0 {
		a.PrintWarning(health.Warning{
			Reason: "not-synced",
			Message: "the ledger still lacks " + problem.Plural(uncompared, "signed entry", "signed entries") +
				" that a rebuild has saved, because no peer has sent the entries before them",
			Hint: "sync while all parties are online; if this stays, ask them whether they have gone back to an old copy",
		})
	}
	return nil
}

// syncNetwork waits for a node to catch up. It returns [node.ErrDecided] if the node has to restart first.
func syncNetwork(ctx context.Context, a *cli.App, r *node.Running) (*cli.SyncResult, error) {
	running, cancel := context.WithCancel(ctx)
	defer cancel()

	var ended error
	var waiting sync.WaitGroup
	waiting.Go(func() {
		ended = r.Wait(running)
		cancel()
	})
	began := time.Now()
	state, stalled := awaitAll(running, a, func() (health.SyncState, error) { return r.SyncState(running, began) })
	cancel()
	waiting.Wait()

	if ended != nil {
		return nil, ended
	}
	if stalled != nil && !errors.As(stalled, new(*problem.RefusedError)) {
		return nil, stalled
	}
	return newSyncResult(state, new(r.Status()), stalled), nil
}
