package nodecmd

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
)

// localPeerList is the peer list that a new node looks for in the working directory.
const localPeerList = "./" + settings.BootstrapFile

// joinBeforeRun joins the network of the node's peer list, if the data directory is new or unused.
// It refuses a directory with an unfinished restore, unless the flags ask to join a network.
func joinBeforeRun(ctx context.Context, a *cli.App, trust cli.TrustFlags) error {
	if err := datadir.CheckRestoreFinished(a.Config.Data()); err != nil && !trust.Given() {
		return err
	}
	if err := node.DataDir(a.Config.Data()).Settle(ctx, a.Log); err != nil {
		return err
	}
	own, err := datadir.ReadChain(a.Config.Data())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil // starting the node reports the damage
	}
	list, err := a.Config.PeerList()
	if err != nil {
		return err
	}
	configured := list.File != ""
	if !configured {
		list = findLocalPeerList(ctx, a, own, trust)
	}

	chain, err := chainToJoin(ctx, a, own, list, trust)
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && !configured && list.File != "" {
		// The file may be left over from another network, which the user never meant to join.
		refused.Hint = "if you did not mean to join this network, remove " + localPeerList +
			" or run the command in another directory. Otherwise, " + refused.Hint
	}
	if chain == nil {
		return err
	}
	if _, err := a.JoinChain(ctx, chain, list.Addrs); err != nil {
		return err
	}
	a.Talk("Joined the network %q from %s.", chain.Last().Name, list.File)
	return nil
}

// hasNoNetwork reports whether a node failed to start with err because it has yet to join or found a
// network. A node that has lost only its database still has a network, and needs a rebuild.
func hasNoNetwork(a *cli.App, err error) bool {
	if !errors.As(err, new(*records.NoLedgerError)) {
		return false
	}
	_, err = a.OwnGenesis()
	return err != nil
}

// chainToJoin returns the chain that a node should join, or nil if it should start as it is. own is
// nil for a new node.
func chainToJoin(ctx context.Context, a *cli.App, own *handover.Chain, list settings.PeerList, trust cli.TrustFlags) (*handover.Chain, error) {
	network, err := trust.Expected(list.Network)
	switch {
	case err != nil:
		return nil, err
	case own == nil && len(list.Peers) == 0 && network == nil && !trust.Peer:
		return nil, nil
	case own == nil:
		return a.FetchChain(ctx, list, trust)
	case network != nil && own.Index(*network) >= 0:
		return nil, nil
	case network == nil && (!trust.Peer || !onlyWriter(a, own)): // peers are trusted on first use only
		return nil, nil
	case node.DataDir(a.Config.Data()).Unused(ctx):
		chain, err := a.FetchChain(ctx, list, trust)
		if err != nil || chain.Index(own.Last().Network()) >= 0 {
			return nil, err
		}
		return chain, nil
	case network == nil:
		return nil, nil
	}

	// The ID may be that of a handover that this node has missed, and will follow once it runs.
	chain, err := a.FetchChain(ctx, list, trust)
	if err != nil {
		a.Log.Warn("cannot check the expected network; staying in the current one", "expected", network, "error", err)
	} else if chain.Index(own.Last().Network()) < 0 {
		return nil, problem.Refuse(problem.ClassFailure, "ledger-exists", "a ledger is never overwritten: give a new directory with --data",
			"%s is in use for %q, but the peers of %s belong to another network, %q", a.Config.Data(), own.Last().Name, list.File, chain.Last().Name)
	}
	return nil, nil
}

// onlyWriter reports whether only this node may write in the last network of its chain.
func onlyWriter(a *cli.App, own *handover.Chain) bool {
	key, err := identity.Read(a.Config.Data())
	return err == nil && own.Last().OnlyWriter(ledger.OriginOf(key))
}

// findLocalPeerList returns the peer list in the working directory if the node should use it, and
// otherwise an empty list. It tells the user of a new or unused node which, and why.
func findLocalPeerList(ctx context.Context, a *cli.App, own *handover.Chain, trust cli.TrustFlags) settings.PeerList {
	if _, err := os.Stat(localPeerList); err != nil {
		return settings.PeerList{}
	}
	list, err := settings.ReadPeerList(localPeerList)
	command := "pyvnode run" + a.DataFlag() + " --peers " + settings.BootstrapFile

	switch {
	case own != nil && (len(list.Peers) == 0 || !node.DataDir(a.Config.Data()).Unused(ctx)):
	case err != nil:
		a.Talk("Not using %s: %v", localPeerList, err)
	case len(list.Peers) == 0:
		a.Talk("Not using %s: it lists no peers.", localPeerList)
	case list.Network == nil && !trust.Given():
		a.Talk("Not using %s: it names no network. To join its peers: %s --network ID", localPeerList, command)
	case own != nil && !trust.Given():
		a.Talk("Not using %s: this node already has a network. To use the list: %s", localPeerList, command)
	default:
		a.Talk("Using the peer list %s.", localPeerList)
		return list
	}
	return settings.PeerList{}
}
