package datadir

import (
	"context"
	"errors"
	"fmt"
	"os"

	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// OpenPlaceholder opens an empty, temporary ledger in place of one that is too damaged to open. It has
// the network, the key and the earlier ledgers of the data directory, which stays unchanged. Its
// FormerSize is the size of the node's log according to the directory's other files.
func OpenPlaceholder(ctx context.Context, o Options) (*Ledger, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	if err := checkGenesis(ctx, o, g); err != nil {
		return nil, err
	}

	dir, err := os.MkdirTemp("", "pyvnode-*")
	if err != nil {
		return nil, fmt.Errorf("create a temporary ledger: %w", err)
	}
	if err := store.CreateDir(ctx, dir, g); err != nil {
		return nil, errors.Join(fmt.Errorf("create a temporary ledger: %w", err), os.RemoveAll(dir))
	}
	d, recovery, err := store.OpenDir(ctx, dir, StoreOptions(o, store.Options{ReadOnly: true}))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open a temporary ledger: %w", err), os.RemoveAll(dir))
	}

	own := ownOrigin(o.Data)
	l := newLedger(o, d.Store, own, recovery, func() error { return errors.Join(d.Close(), os.RemoveAll(dir)) })
	if own != nil {
		l.FormerSize = formerSize(o.Data, g, *own, markedFrontier(o.Data, g))
	}
	return l, nil
}
