package records

import (
	"context"
	"iter"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Writer appends records to the node's own log. The only implementation is in package intake, so
// importing this package alone does not grant write access.
type Writer interface {
	// Genesis returns the network's genesis document.
	Genesis() *ledger.Genesis
	// WriteOne writes one record.
	WriteOne(context.Context, Input) (Outcome, error)
	// Write writes many records and reports each outcome in order. With failFast it stops at the
	// first refusal.
	Write(ctx context.Context, inputs iter.Seq2[Input, error], failFast bool, report func(Outcome) error) (Summary, error)
	// NotedOnce calls do with a writer whose records share a single journal line.
	NotedOnce(ctx context.Context, on string, do func(Writer) (detail string, err error)) error
}

// Submitter queues validated records for this node's own log, in call order, and returns a function
// that waits until they are durable or refused. Its errors are those of [store.Store.Submit] and,
// on a running node, [*netstatus.NotReadyError].
type Submitter func(ctx context.Context, drafts ...*ledger.Draft) (Waiter, error)

// Waiter waits for and returns the result of each record. If ctx is done first, every result has
// its error.
type Waiter func(ctx context.Context) []store.Appended

// MayWrite returns an error if the node has no key or is not allowed to write.
func MayWrite(r *Reader) error {
	own, ok := r.Own()
	if !ok {
		return problem.Refuse(problem.ClassDenied, "no-key", "run this on the node that is to write", "there is no node key here, so nothing can be signed")
	}
	if g := r.Genesis(); !g.MayWrite(own) {
		return &problem.NotMemberError{Origin: own, Network: g.Name}
	}
	return nil
}
