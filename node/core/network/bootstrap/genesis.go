// Package bootstrap fetches a network's genesis document and its chain of handovers from running
// nodes, and checks them against the network ID. It needs no ledger and stores nothing.
//
// This package is internal to pyvnode, and can change with every release.
package bootstrap

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// FetchedGenesisError reports that a peer sent an invalid genesis document.
type FetchedGenesisError struct {
	From peer.AddrInfo
	Err  error
}

func (e *FetchedGenesisError) Error() string {
	return fmt.Sprintf("%v did not send a valid genesis document: %v", e.From.ID, e.Err)
}

// Unwrap returns the underlying error.
func (e *FetchedGenesisError) Unwrap() error { return e.Err }

// Explain implements [problem.Explained].
func (e *FetchedGenesisError) Explain() *problem.Problem {
	return problem.Because(problem.ClassBad, "bad-genesis", "ask another node, or get the document as a file").Try(problem.JoinNetwork)
}

// FetchGenesis fetches the genesis document from a running node and checks that its hash is
// network. If network is nil, the peer is trusted. The error is a [*netstatus.UnreachableError], a
// [*records.WrongGenesisError] or a [*FetchedGenesisError].
func FetchGenesis(ctx context.Context, from peer.AddrInfo, network *ledger.Hash) (*ledger.Genesis, error) {
	raw, err := p2p.FetchGenesis(ctx, from)
	if errors.As(err, new(*netstatus.UnreachableError)) {
		return nil, err
	}
	if got := ledger.Hash(sha256.Sum256(raw)); err == nil && network != nil && got != *network {
		return nil, &records.WrongGenesisError{Where: "what " + from.ID.String() + " sends", Is: got, Want: *network}
	}
	var g *ledger.Genesis
	if err == nil {
		g, err = ledger.ParseGenesis(raw)
	}
	if err != nil {
		return nil, &FetchedGenesisError{from, err}
	}
	return g, nil
}

// FetchChain is like [FetchGenesis], but returns the chain that ends with the node's network. The hash
// may also be that of an earlier network, if certified links lead from it.
func FetchChain(ctx context.Context, from peer.AddrInfo, network *ledger.Hash) (*handover.Chain, error) {
	g, err := FetchGenesis(ctx, from, network)
	if wrong, ok := errors.AsType[*records.WrongGenesisError](err); ok {
		// The node may have moved on to a successor of the expected network.
		if c := fetchChainTo(ctx, from, wrong.Is); c != nil && c.Continues(*network) {
			return c, nil
		}
	}
	if err != nil {
		return nil, err
	}

	if g.Predecessor != nil {
		if c := fetchChainTo(ctx, from, g.Network()); c != nil {
			return c, nil
		}
	}
	return handover.NewChain(g), nil
}

// fetchChainTo returns a node's chain if that is valid and ends with the network last, and otherwise nil.
func fetchChainTo(ctx context.Context, from peer.AddrInfo, last ledger.Hash) *handover.Chain {
	raw, _ := p2p.FetchChain(ctx, from) // ParseChain rejects the nil result of a failure
	c, err := handover.ParseChain(raw)
	if err != nil || c.Last().Network() != last {
		return nil
	}
	return c
}
