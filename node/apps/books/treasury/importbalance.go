package treasury

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// compareHeld compares the file's closing balance with the book as it will be after the import.
func (w *writer) compareHeld(file *bankfeed.Import) {
	if file == nil || file.Closing == nil {
		return
	}

	run := &balances.PendingImport{Lines: w.Lines, Booking: map[*model.Line]bool{}}
	for i := range w.booker.Acts {
		run.Booking[w.booker.Acts[i].Line] = true
	}
	if w.opening != nil {
		run.Opening = &balances.PendingOpening{Date: w.opening.Date, Units: w.opening.units}
	}

	for _, result := range balances.NewCheck(w.Index, w.Account, run).CompareAll(nil) {
		if result.Statement.Import == file {
			w.out.Held = result.ComparedHeld
		} else if w.out.Held != nil && !w.out.Held.Explained() && result.Explained() {
			w.out.Held.ClosedOn = result.Date
		}
	}
}

// ledgerCheck returns the book's check, which it reads once.
func (ix *bookIndex) ledgerCheck(ctx context.Context) (_ *books.BookCheck, err error) {
	if ix.check == nil {
		ix.check, err = books.QuickCheck(ctx, ix.Books, ix.question)
	}
	return ix.check, err
}

// reconciliations returns an account's reconciliations that have not been superseded, oldest first.
func (ix *bookIndex) reconciliations(ctx context.Context, a *model.Account) (all []balances.Reconciliation, err error) {
	check, err := ix.ledgerCheck(ctx)
	if err != nil {
		return nil, err
	}
	for _, one := range slices.Backward(check.ReconciliationsOf(a.BookAccount)) {
		units, err := books.ParseBalance(a.Asset, one.Asserted)
		if err != nil {
			return nil, fmt.Errorf("reading the reconciliation of %v: %w", one.Date, err)
		}
		all = append(all, balances.Reconciliation{Date: one.Date, Units: units * books.SignOf(a.Class), Agrees: one.State == report.Agrees})
	}
	return all, nil
}
