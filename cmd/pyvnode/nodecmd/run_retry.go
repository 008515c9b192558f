package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/network/bootstrap"
	"pyvnode/node/maintenance/service"
)

// The pause between attempts to join doubles from firstJoinPause up to maxJoinPause.
const (
	firstJoinPause = time.Second
	maxJoinPause   = 10 * time.Second
)

// errStoppedWaiting means that the operator has stopped a node that had yet to join, which is no failure.
var errStoppedWaiting = errors.New("stopped while waiting to join")

// completeJoin retries a failed "network join" until the node has a network, which another command may
// also give it meanwhile. It returns at once if no attempt has failed.
func (run *nodeRun) completeJoin(ctx context.Context) error {
	a := run.app
	lastFailure := ""

	for pause := firstJoinPause; ; pause = min(2*pause, maxJoinPause) {
		pending := node.DataDir(a.Config.Data()).PendingJoin(ctx)
		if pending == nil {
			return nil
		}
		if !pending.CanRetry() {
			return problem.Refuse(problem.ClassNotFound, "no-ledger",
				`repeat "pyvnode network join" with the right arguments; or, for a network of its own, run "pyvnode init"`,
				"this node has no network, because joining one failed: %s", pending.Error)
		}

		err := retryJoin(ctx, a, pending)
		if err == nil || run.flags.untilSynced { // a run that is meant to end must not wait for ever
			return err
		}
		if failure := problem.MessageOf(err); failure != lastFailure && ctx.Err() == nil {
			a.Log.Warn("cannot join the network yet; the node keeps trying", "error", err,
				"hint", `to give up and have a network of its own, run "pyvnode init"`)
			lastFailure = failure
		}
		if run.stopWaiting == nil {
			run.stopWaiting = service.Waiting(a.Log, "waiting to join the network")
		}

		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return errStoppedWaiting
		}
	}
}

// retryJoin makes one more attempt to join.
func retryJoin(ctx context.Context, a *cli.App, pending *datadir.PendingJoin) error {
	peers, err := settings.ParsePeers(pending.Peers)
	if err != nil {
		return fmt.Errorf("%s: %w", datadir.PendingJoinFile, err)
	}
	chain, _, err := bootstrap.FetchChainFromPeers(ctx, peers, pending.Network)
	if err != nil {
		return err
	}
	if _, err := a.JoinChain(ctx, chain, pending.Peers); err != nil {
		return err
	}

	g := chain.Last()
	a.Log.Info("joined the network", "name", g.Name, "network", g.Network())
	return nil
}

// dropObsoleteJoin forgets a failed join if records have since been written to the node's own network,
// which the node can then no longer leave. Commands would otherwise report the join as pending for ever.
func dropObsoleteJoin(a *cli.App, r *node.Running) {
	if !datadir.HasPendingJoin(a.Config.Data()) || r.Status().Entries == 0 {
		return
	}

	a.Log.Warn("the node no longer tries to join another network, because its own network has records")
	if err := datadir.ForgetPendingJoin(a.Config.Data()); err != nil {
		a.Log.Warn("commands will still report the join as pending", "error", err)
	}
}
