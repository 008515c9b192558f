package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/network/bootstrap"
	"pyvnode/node/core/operations"
)

// TrustFlags says how to decide that a genesis document is the right one.
type TrustFlags struct {
	network string // the expected network ID in hex, or empty
	Peer    bool   // accept the peers' document without an ID
}

// TrustHint explains how to join when the network's ID is unknown.
const TrustHint = `give the network's ID with --network, as somebody you trust reads it out from "pyvnode network show"; ` +
	"or accept any network, with --trust-peer"

// ErrNoPeers reports an attempt to join a network without any peers.
var ErrNoPeers = terminal.UsageError("cannot join a network: no peers are configured",
	`give a peer list with at least one address; "pyvnode peers --bootstrap" prints one on any running node`)

// AddFlags adds --network and --trust-peer.
func (t *TrustFlags) AddFlags(flags *pflag.FlagSet) {
	flags.StringVar(&t.network, "network", "", "ID of the network to join: the hash of its genesis document")
	flags.BoolVar(&t.Peer, "trust-peer", false, "without a network ID, join the network that the peers report")
}

// Given reports whether either flag was given.
func (t *TrustFlags) Given() bool { return t.network != "" || t.Peer }

// Expected returns the ID from --network, or else listed, which may be nil.
func (t *TrustFlags) Expected(listed *ledger.Hash) (*ledger.Hash, error) {
	switch {
	case t.network == "":
		return listed, nil
	case t.Peer:
		return nil, terminal.UsageError("--trust-peer cannot be used with --network: the hash already identifies the document", "give only one of them")
	}
	return ParseNetwork(t.network)
}

// FetchChain fetches and verifies the chain of networks from the peers of a list. Without an ID or
// --trust-peer, it asks the user.
func (a *App) FetchChain(ctx context.Context, list settings.PeerList, trust TrustFlags) (*handover.Chain, error) {
	network, err := trust.Expected(list.Network)
	if err != nil {
		return nil, err
	}
	if len(list.Peers) == 0 {
		return nil, ErrNoPeers
	}
	var asker *terminal.Asker
	if network == nil && !trust.Peer {
		if asker = a.Asker(); asker == nil {
			return nil, problem.Refuse(problem.ClassNotFound, "no-ledger", TrustHint,
				"cannot join: the peer list %s does not name its network", list.File)
		}
	}

	a.Talk("Asking %s for the genesis document.", problem.Plural(len(list.Peers), "peer", "peers"))
	chain, skipped, err := bootstrap.FetchChainFromPeers(ctx, list.Peers, network)
	if err != nil {
		return nil, err
	}
	for _, answer := range skipped {
		a.Talk("Skipped a peer: %v", answer)
	}

	g := chain.Last()
	switch {
	case list.Network != nil && chain.Index(*list.Network) < 0:
		a.Talk("%s names another network, %v; --network overrides it.", list.File, list.Network)
	case asker != nil:
		question := fmt.Sprintf("The peers report the network %q, with the ID\n%v\nCompare it with somebody you trust. Join?", g.Name, g.Network())
		if yes, err := asker.Yes(ctx, question); err != nil || !yes {
			return nil, cmp.Or[error](err, terminal.UsageError("the network was not confirmed; nothing was done", ""))
		}
	case network == nil:
		a.Talk("Only the peers say that this is the network. Compare its ID with somebody you trust: %v", g.Network())
	}
	return chain, nil
}

// JoinChain moves the data directory to the last network of a chain, and saves the peers' addresses.
func (a *App) JoinChain(ctx context.Context, chain *handover.Chain, peers []string) (own ledger.Origin, err error) {
	err = operations.JoinNetwork.Do(ctx, a.Caller(), chain.Last().Name, func(n *operations.Note) error {
		n.Detail = chain.Last().Network().String()
		left, err := node.DataDir(a.Config.Data()).LeaveUnused(ctx, chain)
		if err != nil {
			return err
		}
		if left != nil {
			a.Talk("Left the network %q, in which this node had stored nothing. The node keeps its key.", left.Name)
		}

		own, err = node.DataDir(a.Config.Data()).JoinChain(ctx, chain, peers...)
		if err == nil && len(peers) > 0 {
			err = datadir.MarkNeverSynced(a.Config.Data())
		}
		return err
	})
	return own, err
}
