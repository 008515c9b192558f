package networkcmd

import (
	"context"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
)

// keepFailedJoin records that a new node was meant to join a network, so that "run" does not create one.
func keepFailedJoin(ctx context.Context, a *cli.App, j joinFlags, failure error) {
	pending := &datadir.PendingJoin{Error: problem.MessageOf(failure)}
	if cli.FailureOf(failure).Code != terminal.ExitUsage { // the same arguments would be wrong again
		j.addSources(pending)
	}

	// Ctrl-C may have ended the attempt.
	kept, err := node.DataDir(a.Config.Data()).KeepPendingJoin(context.WithoutCancel(ctx), pending)
	switch {
	case a.JSON(): // standard error must hold only the failure
	case err != nil:
		a.Talk(`Join before you start the node, or it creates a network of its own. The attempt cannot be recorded: %v`, err)
	case kept && pending.CanRetry():
		a.Talk("If you start the node now, it keeps trying to join.")
	}
}

// addSources tells a pending join whom to ask, and which network to accept.
func (j *joinFlags) addSources(pending *datadir.PendingJoin) {
	var list settings.PeerList
	if j.from != "" {
		list.Addrs = []string{j.from}
	} else if settings.IsPeerList(j.file) {
		list, _ = settings.ReadPeerList(j.file) // an invalid list is the failure that is being recorded
	}

	network, err := j.trust.Expected(list.Network)
	if err != nil {
		return
	}
	pending.Peers = append(list.Addrs, j.peers...)
	pending.Network = network
	pending.TrustPeer = j.trust.Peer
}
