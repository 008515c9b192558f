package core

import (
	"cmp"
	"context"
	"errors"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p/netstatus"
)

// writePath appends admitted records to the node's own log. Two parts can refuse a record: the
// gate, once the log is sealed for a handover or while a newcomer waits to join, and the network, while
// signing could fork the log. The network gossips the records that are appended.
type writePath struct {
	gate  *change.Gate
	net   Network
	store *store.Store

	patientUntil time.Time                    // see [Options.Patience]
	submitted    func(context.Context, error) // see [Hooks]; may be nil
}

func (n *Node) newWritePath() *writePath {
	return &writePath{
		gate:         n.ledger.Gate,
		net:          n.net,
		store:        n.ledger.Store(),
		patientUntil: n.started.Add(n.o.Patience),
		submitted:    n.o.Hooks.Submitted,
	}
}

// submit appends to the node's own log.
func (w *writePath) submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
	if err := w.awaitHeadCheck(ctx); err != nil {
		return store.Pending{}, err
	}
	pending, err := w.gate.Submit(ctx, w.net.Submit, drafts...)
	if w.submitted != nil {
		w.submitted(ctx, err)
	}
	return pending, err
}

// awaitReady returns nil if the node may write, and otherwise the error that submit would
// return. A node may not write if, for example, its log may be incomplete or is sealed for a
// handover.
//
// A node that has just started must first ask its peers whether they hold newer entries of its own
// log. awaitReady waits a limited time for their answers.
func (w *writePath) awaitReady(ctx context.Context) error {
	if err := w.awaitHeadCheck(ctx); err != nil {
		return err
	}
	err := cmp.Or(w.gate.Check(ctx), w.net.MaySign())
	if err != nil && w.submitted != nil {
		w.submitted(ctx, err)
	}
	return err
}

// awaitHeadCheck waits while a node that has just started asks its peers for the head of its log, so
// that writers need not retry.
func (w *writePath) awaitHeadCheck(ctx context.Context) error {
	if err := w.checkDiskWhileWaiting(); err != nil {
		return err
	}

	returned := w.store.OwnLog().Returned
	for time.Now().Before(w.patientUntil) {
		notYet := w.waitingForPeers()
		if notYet == nil || notYet.SoleParty { // no answer can end a sole party's pause
			break
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
		if w.store.OwnLog().Returned != returned {
			return notYet // the drafts may conflict with entries just recovered from peers
		}
	}
	return nil
}

// waitingForPeers returns the refusal of a node that waits for its peers' answers, and otherwise nil.
func (w *writePath) waitingForPeers() *netstatus.NotReadyError {
	refusal, ok := errors.AsType[*netstatus.NotReadyError](w.net.MaySign())
	if !ok || refusal.State != netstatus.SigningWaiting {
		return nil
	}
	return refusal
}

// checkDiskWhileWaiting reports a full or failed disk instead of a wait for peers, whose answers would
// not help.
func (w *writePath) checkDiskWhileWaiting() error {
	if w.waitingForPeers() == nil {
		return nil
	}
	return w.store.Taking()
}

// check returns an error if the node cannot write records now.
func (w *writePath) check() error {
	return cmp.Or(w.checkDiskWhileWaiting(), w.net.MaySign(), w.store.Taking(), w.gate.Check(context.Background()))
}

// WriteAsNode appends a record whose author is the node itself. It is for records that the node
// writes automatically.
func WriteAsNode(ctx context.Context, w *intake.Writer, content records.ToMake) error {
	_, err := w.By(authority.Node()).WriteOne(ctx, records.Make(ctx, w.Genesis(), content))
	return err
}
