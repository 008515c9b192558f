package localapi

import (
	"context"
	"errors"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/records"
)

// OpenLedger opens a data directory's ledger read-only, without creating files. If a node is running
// there, it reads a snapshot from that node.
func OpenLedger(ctx context.Context, o datadir.Options) (*datadir.Ledger, error) {
	l, err := datadir.OpenForReading(ctx, o)
	if errors.Is(err, durable.ErrLocked) {
		return openSnapshot(ctx, o, err)
	}
	return l, err
}

// openSnapshot opens a snapshot from the node running on the data directory. If there is none, it
// returns the error locked.
func openSnapshot(ctx context.Context, o datadir.Options, locked error) (*datadir.Ledger, error) {
	c, err := Dial(ctx, o.Data)
	if errors.As(err, new(*NotAnsweringError)) {
		return nil, err
	}
	if err != nil {
		return nil, locked
	}
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	snapshot, err := c.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	closing := func() error {
		defer c.Close()
		return snapshot.Close()
	}
	s, recovery, err := store.Open(ctx, store.ReadOnly(snapshot), g, store.Options{
		ReadOnly:  true,
		Snapshot:  true,
		CachePath: store.CachePath(o.Data),
		Logger:    settings.PartLogger(o.Logger, settings.PartStore),
	})
	if err != nil {
		return nil, errors.Join(err, closing())
	}

	n := datadir.FromSnapshot(o, s, recovery, func() error { return errors.Join(s.Close(), closing()) })
	n.VouchedBy(c) // reuse the running node's confirmation states
	return n, nil
}
