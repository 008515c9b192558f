package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/settings"
)

// trustFlags says how to decide that a genesis document is the right one.
type trustFlags struct {
	network string // the expected network ID in hex, or empty
	peer    bool   // accept the peers' document without an ID
}

const trustHint = `give the network's ID with --network, as somebody you trust reads it out from "pyvnode network show"; ` +
	"or accept any network, with --trust-peer"

var errNoPeers = terminal.UsageError("cannot join a network: no peers are configured",
	`give a peer list with at least one address; "pyvnode peers --bootstrap" prints one on any running node`)

func (t *trustFlags) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&t.network, "network", "", "ID of the network to join: the hash of its genesis document")
	flags.BoolVar(&t.peer, "trust-peer", false, "without a network ID, join the network that the peers report")
}

func (t *trustFlags) given() bool { return t.network != "" || t.peer }

// expected returns the ID from --network, or else listed, which may be nil.
func (t *trustFlags) expected(listed *ledger.Hash) (*ledger.Hash, error) {
	switch {
	case t.network == "":
		return listed, nil
	case t.peer:
		return nil, terminal.UsageError("--trust-peer cannot be used with --network: the hash already identifies the document", "give only one of them")
	}
	return parseNetwork(t.network)
}

// fetchChain fetches and verifies the chain of networks from the peers of a list. Without an ID or
// --trust-peer, it asks the user.
func (a *app) fetchChain(ctx context.Context, list settings.PeerList, trust trustFlags) (*handover.Chain, error) {
	network, err := trust.expected(list.Network)
	if err != nil {
		return nil, err
	}
	if len(list.Peers) == 0 {
		return nil, errNoPeers
	}
	var asker *terminal.Asker
	if network == nil && !trust.peer {
		if asker = a.Asker(); asker == nil {
			return nil, problem.Refuse(problem.ClassNotFound, "no-ledger", trustHint,
				"cannot join: the peer list %s does not name its network", list.File)
		}
	}

	a.Talk("Asking %s for the genesis document.", problem.Plural(len(list.Peers), "peer", "peers"))
	chain, skipped, err := records.FetchChainFromPeers(ctx, list.Peers, network)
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
