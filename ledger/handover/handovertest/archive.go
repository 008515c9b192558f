package handovertest

import (
	"context"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
)

// Archive is a node's one earlier network.
type Archive struct {
	Links *handover.Chain
	Final *store.Store // nil if the node lacks that ledger
}

// Chain returns the handovers that lead to the node's network.
func (a Archive) Chain() (*handover.Chain, error) { return a.Links, nil }

// Open returns the earlier network's ledger, which has no data directory.
func (a Archive) Open(context.Context, *ledger.Predecessor) (*store.Store, string, error) {
	if a.Final == nil {
		return nil, "", errors.New("not fetched yet")
	}
	return a.Final, "", nil
}
