// Package bookapp runs bookkeeping on a ledger node. It keeps the live balances, carries books across a
// change of parties, and exchanges the details of proposals. Package books has the actions themselves.
//
// This package is internal to pyvnode, and can change with every release.
package bookapp

import (
	"context"
	"sync/atomic"

	"pyvnode/ledger/book/livebook"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/base/chores"
	"pyvnode/node/core"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
)

// App implements [core.App] and [core.BookRoles] for books.
type App struct {
	host     *core.Host
	motions  books.Motions
	balances *livebook.Books

	carried     chan struct{}         // see [App.Carried]
	carryFailed atomic.Pointer[error] // as of the last attempt
}

// New returns the application, which the caller must attach to the node. It checks the votes that
// payments cite against motions.
func New(h *core.Host, motions books.Motions) *App {
	return &App{
		host:     h,
		motions:  motions,
		balances: livebook.New(h.Reader.Store(), h.Live),
		carried:  make(chan struct{}),
	}
}

// Books returns the node's books for its users. If w is nil, they are read-only.
func (a *App) Books(w records.Writer) *books.Local {
	return a.writing(w).AfterCarry(a.carried).WithMotions(a.motions)
}

// Unchecked returns read-only books for background work. They neither wait for [App.Carried] nor check
// cited votes.
func (a *App) Unchecked() *books.Local { return books.NewBooks(a.host.Reader, nil, a.balances) }

func (a *App) writing(w records.Writer) *books.Local {
	return books.NewBooks(a.host.Reader, w, a.balances)
}

// Run implements [core.App].
func (a *App) Run(ctx context.Context) {
	tasks := chores.New(ctx)
	tasks.Go(a.carryBooks)
	if !a.host.Genesis().OnlyWriter(a.host.Own) {
		tasks.Go(a.exchangeDisclosures)
	}
	tasks.Wait()
}

// exchangeDisclosures sends and receives the payees and invoices of proposals until ctx is done.
func (a *App) exchangeDisclosures(ctx context.Context) {
	reader, err := Disclosures(a.host.Data)
	if err != nil {
		a.host.Log.Warn("cannot exchange the details of proposals", "error", err)
		return
	}
	s := disclosure.Service{
		Reader: reader,
		Host:   a.host.Streams,
		Ledger: a.host.Reader,
		Books:  a.Unchecked(),
		Log:    a.host.Log,
	}
	s.Run(ctx)
}

// Disclosures returns the reader for the payees and invoices that other parties sent to a node.
func Disclosures(dir string) (*disclosure.Reader, error) {
	key, err := identity.Read(dir)
	if err != nil {
		return nil, err
	}
	return disclosure.NewReader(dir, key)
}
