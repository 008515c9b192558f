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
	"pyvnode/node/network/change"
	"pyvnode/node/records"
	"pyvnode/node/web"
	"pyvnode/p2p"
)

// mayWrite returns an error if the node cannot write its own records now.
func (r *Running) mayWrite() error {
	return cmp.Or(r.net.MaySign(), r.node.store.Taking(), r.node.gate.Check(context.Background()))
}

// confirmOnlyCopy ends the wait for peers, and returns an error if the node still cannot write.
func (r *Running) confirmOnlyCopy() error { return cmp.Or(r.net.ConfirmOnlyCopy(), r.mayWrite()) }

func (n consoleNode) ConfirmOnlyCopy() error { return n.r.confirmOnlyCopy() }

// gated returns a function that submits records unless the network is changing its parties.
func (n *Node) gated(submit change.Submit) change.Submit {
	if n.gate == nil {
		return submit
	}
	return func(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
		return n.gate.Submit(ctx, submit, drafts...)
	}
}

// submit appends to the node's own log.
func (r *Running) submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
	if err := r.awaitHeadCheck(ctx); err != nil {
		return store.Pending{}, err
	}
	pending, err := r.node.gate.Submit(ctx, r.net.Submit, drafts...)
	if refusal, ok := errors.AsType[*p2p.NotReadyError](err); ok && refusal.State == p2p.SigningSealed {
		web.NoteSwitch(ctx, err)
	} else {
		web.NoteWrite(ctx)
	}
	return pending, err
}

// awaitHeadCheck waits while a node that has just started asks its peers for the head of its log, so
// that writers need not retry.
func (r *Running) awaitHeadCheck(ctx context.Context) error {
	returned := r.node.store.OwnLog().Returned
	for time.Since(r.started) < r.o.Patience {
		var notYet *p2p.NotReadyError
		if !errors.As(r.net.MaySign(), &notYet) || notYet.State != p2p.SigningWaiting {
			break
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
		if r.node.store.OwnLog().Returned != returned {
			return notYet // the drafts may conflict with entries just recovered from peers
		}
	}
	return nil
}

// write appends a record authored by the node itself.
func (r *Running) write(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
	return r.node.writeAsNode(ctx, kind, payload, cite)
}

func (n *Node) writeAsNode(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
	_, err := n.By(authority.Node()).WriteOne(ctx, records.Make(ctx, n.Genesis(), records.ToMake{Kind: kind, Payload: payload, MustCite: cite}))
	return err
}
