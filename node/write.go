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

// mayWrite returns an error if the node cannot write its own records now.
func (r *Running) mayWrite() error { return cmp.Or(r.net.MaySign(), r.node.store.Taking()) }

// submit appends to the node's own log. After startup the node first asks its peers for the head of
// that log; writes wait for the answer, so that callers need not retry.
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
			return store.Pending{}, notYet // the drafts may conflict with entries just recovered from peers
		}
	}
	return r.net.Submit(ctx, drafts...)
}

// write appends a record authored by the node itself.
func (r *Running) write(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
	return r.node.writeAsNode(ctx, kind, payload, cite)
}

func (n *Node) writeAsNode(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
	_, err := n.By(authority.Node()).WriteOne(ctx, records.Make(ctx, n.Genesis(), records.ToMake{Kind: kind, Payload: payload, MustCite: cite}))
	return err
}
