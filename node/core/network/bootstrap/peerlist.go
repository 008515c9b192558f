package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

const (
	// peersAtOnce limits how many peers are asked concurrently.
	peersAtOnce = 16
	// answerGrace is how long the other peers may take once one has sent a valid chain.
	answerGrace = 2 * time.Second
)

// PeerAnswer is the result of asking one peer for its chain of networks.
type PeerAnswer struct {
	Peer  peer.ID
	Chain *handover.Chain // nil if Err is set
	Err   error
}

// String says which network the peer belongs to, or why that is unknown.
func (a PeerAnswer) String() string {
	if wrong, ok := errors.AsType[*records.WrongGenesisError](a.Err); ok {
		return fmt.Sprintf("%v belongs to another network, %v", a.Peer, wrong.Is)
	}
	if a.Err != nil {
		return problem.MessageOf(a.Err)
	}
	return fmt.Sprintf("%v belongs to %q (%v)", a.Peer, a.Chain.Last().Name, a.Chain.Last().Network())
}

// FetchChainFromPeers is like [FetchChain] for a peer list. It merges the valid answers, so that one
// peer cannot hide a handover, and returns the others as skipped. If network is nil, all peers that
// answer must belong to one network.
func FetchChainFromPeers(ctx context.Context, peers []peer.AddrInfo, network *ledger.Hash) (_ *handover.Chain, skipped []PeerAnswer, _ error) {
	answers := askPeers(ctx, peers[:min(len(peers), p2p.MaxConfiguredPeers)], network)
	if ctx.Err() != nil {
		return nil, nil, context.Cause(ctx)
	}

	var merged PeerAnswer
	for _, a := range answers {
		switch {
		case a.Err != nil:
			skipped = append(skipped, a)
		case merged.Chain == nil:
			merged = a
		case a.Chain.Continues(merged.Chain.Last().Network()), merged.Chain.Continues(a.Chain.Last().Network()):
			merged.Chain = merged.Chain.Merge(a.Chain)
		default:
			return nil, nil, problem.Refuse(problem.ClassDisagree, "peers-disagree", "get the network's current ID from somebody you trust",
				"the peers disagree about the network: %v, but %v", merged, a).Try(problem.GiveOption, "network")
		}
	}
	if merged.Chain == nil {
		return nil, nil, noChainError(skipped)
	}
	return merged.Chain, skipped, nil
}

// askPeers returns one answer for each peer, in order.
func askPeers(ctx context.Context, peers []peer.AddrInfo, network *ledger.Hash) []PeerAnswer {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	startGrace := sync.OnceFunc(func() { time.AfterFunc(answerGrace, cancel) })

	answers := make([]PeerAnswer, len(peers))
	slots := make(chan struct{}, peersAtOnce)
	var asking sync.WaitGroup
	for i, p := range peers {
		slots <- struct{}{}
		asking.Go(func() {
			defer func() { <-slots }()
			chain, err := FetchChain(ctx, p, network)
			if err == nil {
				startGrace()
			} else if ctx.Err() != nil {
				err = fmt.Errorf("%v did not answer in time", p.ID)
			}
			answers[i] = PeerAnswer{Peer: p.ID, Chain: chain, Err: err}
		})
	}
	asking.Wait()
	return answers
}

// noChainError gives each peer's reason for failing.
func noChainError(answers []PeerAnswer) error {
	var reasons []string
	reached := false
	for _, a := range answers {
		reasons = append(reasons, a.String())
		reached = reached || !errors.As(a.Err, new(*netstatus.UnreachableError))
	}

	if reached {
		return problem.Refuse(problem.ClassBad, string(ledger.ReasonNetwork), "check the network ID and the peer list with their sender",
			"no peer sent the network's genesis document: %s", strings.Join(reasons, "; "))
	}
	return problem.Refuse(problem.ClassUnreachable, "unreachable", "check that one of them runs, or ask for a newer peer list",
		"no peer of the list can be reached: %s", strings.Join(reasons, "; "))
}
