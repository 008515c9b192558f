package bookapp

import (
	"context"
	"sync"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// Pauses between attempts to carry books.
const (
	carryPause = time.Second
	carryRetry = time.Minute // after a failure
)

// carryPatience is how long after the start users wait for a node that cannot carry its books yet.
const carryPatience = 20 * time.Second

// Carried is closed when users and backups need not wait for books to be carried any longer.
func (a *App) Carried() <-chan struct{} { return a.carried }

// Writable reports whether the node can write, and has continued the books of earlier networks.
func (a *App) Writable(ctx context.Context) bool {
	if a.host.MayWrite() != nil {
		return false
	}
	must, _ := a.Unchecked().MustCarry(ctx) // writing to the book reports any error
	return !must
}

// carryBooks continues the books of earlier networks, until this node has done its part or ctx is done.
func (a *App) carryBooks(ctx context.Context) {
	b := a.writing(a.host.AutomaticWriter())
	release := sync.OnceFunc(func() { close(a.carried) })
	defer release()
	defer time.AfterFunc(carryPatience, release).Stop()
	carry := func() (bool, error) {
		defer release()
		return b.Carry(ctx)
	}

	// Looking for books to carry reads the ledgers of all networks.
	done := store.NewIdleMark(a.host.Reader.Store(), "carried-books")
	if !a.host.Genesis().MayWrite(a.host.Own) || done.Idle() || !a.hasEarlierBooks(ctx) {
		return
	}
	a.host.Live.Need()

	for {
		inputs := done.Inputs()
		pause, changed := carryPause, a.host.Live.Changed()
		if a.host.MayWrite() != nil {
			changed = nil
			if must, _ := b.MustCarry(ctx); !must { // carrying reports any error
				release()
			}
		} else if waiting, err := carry(); ctx.Err() != nil {
			return
		} else if a.carryFailed.Store(&err); err != nil {
			a.host.Log.Warn("a book was not carried into this network", "error", err)
			pause, changed = carryRetry, nil
		} else if !waiting {
			done.Set(inputs, a.host.Reader.Missing(ctx) == nil)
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

func (a *App) hasEarlierBooks(ctx context.Context) bool {
	for e := range a.host.Reader.History(ctx) {
		if store.HasKind(ctx, e.Store(), book.Kind) {
			return true
		}
	}
	return false
}

// Warnings warns of books that this node could not carry.
func (a *App) Warnings() []health.Warning {
	failed := a.carryFailed.Load()
	if failed == nil || *failed == nil {
		return nil
	}
	return []health.Warning{{
		Reason:  "book-not-carried",
		Message: "not continued after the change of parties: " + (*failed).Error(),
		Hint:    "the node tries again every minute, and the earlier book stays readable",
		ToDo:    problem.Do(problem.ListBooks),
	}}
}
