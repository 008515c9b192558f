package core

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/survey"
)

// newSurvey reads the record of comparisons with the parties. It does not use the network yet.
func (n *Node) newSurvey() *survey.Survey {
	return survey.New(survey.Options{
		Data:    n.o.Data,
		Store:   n.ledger.Store(),
		Chain:   n.parties.chain,
		Network: n.net,
		Earlier: n.history.service,
		AskChain: func(ctx context.Context, from peer.AddrInfo) (*handover.Chain, error) {
			return n.parties.exchange.Ask(ctx, from)
		},
		WithLedger: n.withLedger,
		Log:        n.log,
	})
}

// withLedger calls do with the ledger of the current or an earlier network. If an earlier network's
// final ledger has not arrived, it uses the copy that the node had itself.
func (n *Node) withLedger(ctx context.Context, network ledger.Hash, do func(*store.Store) error) error {
	if r := n.ledger.Reader.InNetwork(ctx, network); r.Genesis().Network() == network {
		return do(r.Store())
	}

	l, err := datadir.OpenCopy(ctx, n.o.Data, network)
	if err != nil {
		return fmt.Errorf("open the ledger of network %s: %w", network.Short(), err)
	}
	return errors.Join(do(l.Store()), l.Close())
}

// SyncStateSince is like [Node.SyncState], but counts only the answers since a sync began.
func (n *Node) SyncStateSince(began time.Time) health.SyncState {
	return n.parties.survey().Refresh(n.SyncState(), began)
}
