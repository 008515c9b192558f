package node

import (
	"context"
	"sync"
	"time"

	"pyvnode/node/access/journal"
	"pyvnode/node/books"
	"pyvnode/node/health"
	"pyvnode/node/network/unconfirmed"
	"pyvnode/node/problem"
	"pyvnode/p2p"
)

// Pauses between attempts to carry books.
const (
	carryPause = time.Second
	carryRetry = time.Minute // after a failure
)

// carryPatience is how long after the start users wait for a node that cannot carry its books yet.
const carryPatience = 20 * time.Second

// carryBooks continues the books of earlier networks, until this node has done its part or ctx is done.
func (r *Running) carryBooks(ctx context.Context) {
	writer := r.node.Noting(r.journal, journal.Entry{Way: journal.Itself, Who: "node"})
	b := books.NewBooks(r.node.Reader, writer, r.books, r.counts(p2p.BooksProtocolID))
	release := sync.OnceFunc(func() { close(r.carried) })
	defer release()
	defer time.AfterFunc(carryPatience, release).Stop()
	carry := func() (bool, error) {
		defer release()
		return b.Carry(ctx)
	}
	for len(r.earlier) > 0 && r.node.Genesis().MayWrite(*r.node.own) {
		pause, changed := carryPause, r.live.Changed()
		if r.mayWrite() != nil {
			changed = nil
			if must, _ := b.MustCarry(ctx); !must { // carrying reports any error
				release()
			}
		} else if waiting, err := carry(); ctx.Err() != nil {
			return
		} else if r.carryFailed.Store(&err); err != nil {
			r.log.Warn("a book was not carried into this network", "error", err)
			pause, changed = carryRetry, nil
		} else if !waiting {
			return
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		if changed != nil {
			select {
			case <-changed:
			case <-ctx.Done():
				return
			}
		}
	}
}

// carryWarnings warns of books that this node could not carry.
func (r *Running) carryWarnings() []health.Warning {
	failed := r.carryFailed.Load()
	if failed == nil || *failed == nil {
		return nil
	}
	return []health.Warning{{
		Reason: "book-not-carried", Message: "not continued after the change of parties: " + (*failed).Error(),
		Hint: "the node tries again every minute, and the earlier book stays readable", ToDo: problem.Do(problem.ListBooks),
	}}
}

// listUnconfirmed finds the records that missed the end of an earlier network.
func (r *Running) listUnconfirmed(ctx context.Context) {
	all, err := unconfirmed.List(ctx, r.node.Reader, books.NewBooks(r.node.Reader, nil, r.books, nil))
	if err != nil && ctx.Err() == nil {
		r.log.Warn("cannot read this node's own copy of an earlier ledger", "error", err)
	}
	r.unconfirmed.Store(&all)
}

// unconfirmedWarnings warns of such records until they are resubmitted or dismissed.
func (r *Running) unconfirmedWarnings() []health.Warning {
	listed := r.unconfirmed.Load()
	if listed == nil {
		return nil
	}
	n := unconfirmed.Count(context.Background(), r.node.Reader, *listed)
	if n == 0 {
		return nil
	}
	return []health.Warning{{
		Reason: "unconfirmed-records", Message: problem.Plural(n, "record", "records") + " of this node came too late for the change of parties",
		Hint: "check them, and resubmit those that are yours", ToDo: problem.Do(problem.ListUnconfirmed),
	}}
}

// awaitCarried returns a book, after waiting briefly for its writer to carry it into the current
// network. Roles can be proposed for either ID, but nodes of release 0.2.0 ignore those for the old
// one once the book is carried.
func awaitCarried(ctx context.Context, b books.Books, name string) (*books.BookBalance, error) {
	const patience, retry = 10 * time.Second, 100 * time.Millisecond
	deadline := time.After(patience)
	for {
		balance, err := b.Balance(ctx, books.BookQuestion{Book: name}, nil)
		if err != nil || !balance.Ended {
			return balance, err
		}
		select {
		case <-time.After(retry):
		case <-deadline:
			return balance, nil
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}
