package treasury

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Owed lists the payables and receivables at the end of a period, with names from the vault.
func (t *Treasury) Owed(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	q.Kind = books.OwedReport
	out, err := t.Books.Report(ctx, q, p)
	if err != nil || t.Vault == nil {
		return out, err
	}
	b, err := t.Books.Balance(ctx, q.BookQuestion, p)
	if err != nil {
		return out, err
	}
	people, err := t.entriesByID(b)
	for i := range out.Lines {
		if e := people[out.Lines[i].Who]; e != nil {
			out.Lines[i].Who = e.Person.Name
		}
	}
	return out, err
}

// settlesOwed sets the debt operation for a line: repay or collect if it reduces a debt, and
// otherwise borrow or lend.
func (w *writer) settlesOwed(t *books.NewTransaction, units int64, a *Answer) {
	i := slices.IndexFunc(w.balance.Accounts, func(b books.BookAccount) bool { return b.Label == a.Account && b.Asset == w.account.Asset })
	t.Settles = a.Settles
	toUs := i >= 0 && w.balance.Accounts[i].Class == book.Receivable
	switch {
	case toUs && units > 0:
		t.Debt = books.DebtCollect
	case toUs:
		t.Debt, t.Settles = books.DebtLend, ""
	case units < 0:
		t.Debt = books.DebtRepay
	default:
		t.Debt, t.Settles = books.DebtBorrow, ""
	}
}

// settledBy returns the short reference of the debt or promise that a transaction settles.
func settledBy(t *books.NewTransaction) string {
	if t.Settles != "" {
		return t.Settles
	}
	return t.Promise[:min(len(t.Promise), records.ShortBallot)]
}
