package node

import (
	"cmp"
	"context"
	"errors"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/access/authority"
	"pyvnode/node/records"
	"pyvnode/p2p"
)

// mayWrite says why the node writes nothing by itself now; nil if it may.
func (r *Running) mayWrite() error { return cmp.Or(r.net.MaySign(), r.node.store.Taking()) }

// submit writes into the node's own log. A node that has just started first asks others how far that log goes. Whoever writes
// meanwhile waits for the answer, so that nobody has to try again in a moment.
func (r *Running) submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
	returned := r.node.store.OwnLog().Returned
	for time.Since(r.started) < r.o.Patience {
		var notYet *p2p.NotReadyError
		if !errors.As(r.net.MaySign(), &notYet) || notYet.State != p2p.SigningWaiting {
			break
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return store.Pending{}, ctx.Err()
		}
		if r.node.store.OwnLog().Returned != returned {
			return store.Pending{}, notYet // the records may contradict what has come back
		}
	}
	return r.net.Submit(ctx, drafts...)
}

// write writes what the node says by itself into its own log.
func (r *Running) write(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
	_, err := r.node.By(authority.Node()).WriteOne(ctx, records.Make(ctx, r.node.Genesis(), records.ToMake{Kind: kind, Payload: payload, MustCite: cite}))
	return err
}
