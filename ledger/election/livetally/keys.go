package livetally

import (
	"context"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// Key returns the DKG state of a sealed ballot, based on all stored entries.
func (e *Elections) Key(ctx context.Context, ballot record.ContentID) (key *ceremony.KeyState, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		key, err = l.Key(e.frozen)
		return err
	})
	return key, err
}

// Said returns the trustee records of a sealed ballot, based on all stored entries.
func (e *Elections) Said(ctx context.Context, ballot record.ContentID) (said *ceremony.Held, err error) {
	err = e.count(ctx, countKey{ballot, true}, nil, func(l *election.Live) (err error) {
		said, err = l.Said(e.frozen)
		return err
	})
	return said, err
}
