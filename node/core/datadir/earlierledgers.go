package datadir

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/node/core/records"
)

// EarlierLedgers holds all of a node's ledgers of earlier networks. Unlike [records.Reader.History], it does
// not stop at the first network whose final ledger is missing.
type EarlierLedgers struct {
	Final      []*records.Reader
	Incomplete []*records.Reader // intact copies that are not final
	// Lost is the reason why a ledger is missing or unreadable. It is nil if the only ledgers missing
	// are final ones that the node has not fetched yet.
	Lost error

	opened []*Ledger
}

// OpenEarlierLedgers returns the earlier ledgers in the data directory of r. The caller must close them.
func OpenEarlierLedgers(ctx context.Context, data string, r *records.Reader) *EarlierLedgers {
	all := &EarlierLedgers{Lost: checkEarlierLost(ctx, r)}
	for _, want := range finalsBefore(data, r.Genesis()) {
		if known := r.InNetwork(ctx, want.Network); known != r {
			all.Final = append(all.Final, known)
		} else if err := all.open(ctx, data, want); err != nil {
			all.Lost = cmp.Or(all.Lost, fmt.Errorf("open the ledger of the earlier network %s: %w", want.Network.Short(), err))
		}
	}
	return all
}

// open adds the node's ledger of one earlier network, if it has one.
func (e *EarlierLedgers) open(ctx context.Context, data string, want *ledger.Predecessor) error {
	l, err := OpenCopy(ctx, data, want.Network)
	if errors.As(err, new(*records.NoLedgerError)) {
		return nil
	}
	if err != nil {
		return err
	}
	e.opened = append(e.opened, l)

	switch wrong := records.CheckFinal(l.Store(), want); {
	case wrong == nil:
		e.Final = append(e.Final, l.Reader)
	case l.Genesis().Network() != want.Network:
		return wrong
	case len(l.Recovery.Lacks) > 0:
		return &raw.DamageError{Key: store.EarlierData(data, want.Network), Detail: l.Recovery.Lacks[0]}
	default:
		e.Incomplete = append(e.Incomplete, l.Reader)
	}
	return nil
}

// Close closes the ledgers that [OpenEarlierLedgers] has opened.
func (e *EarlierLedgers) Close() {
	for _, l := range e.opened {
		_ = l.Close() // nothing was written
	}
}
