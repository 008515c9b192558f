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

// openItems returns a book's open debts and credits, and its [books.BookReport.GuessedDebts], with
// their names. Unlike [Treasury.Owed], it reads only the vault entries that it needs.
func (t *Treasury) openItems(ctx context.Context, b *books.BookBalance, p problem.Progress) (open, guessed []books.ReportLine, err error) {
	q := books.ReportQuestion{BookQuestion: books.BookQuestion{Book: b.ID.String()}, Kind: books.OwedReport}
	owed, err := t.Books.Report(ctx, q, p)
	if err != nil || len(owed.Lines)+len(owed.GuessedDebts) == 0 {
		return nil, nil, err
	}
	renamed, err := t.attributions(b)
	if err != nil {
		return nil, nil, err
	}

	for _, lines := range [][]books.ReportLine{owed.Lines, owed.GuessedDebts} {
		for i := range lines {
			o := &lines[i]
			o.Who = renamed.of(&books.BookTransaction{Ref: o.Ref}, o.Who)
			details, err := t.details(books.Creditor(o), nil)
			if err != nil {
				return nil, nil, err
			}
			o.Who = details.Who
		}
	}
	return owed.Lines, owed.GuessedDebts, nil
}

// settlesOwed sets the debt operation for a line: repay or collect if it reduces a debt, and
// otherwise borrow or lend. A line that borrows or lends may name a credit that it pays back.
func (w *writer) settlesOwed(t *books.NewTransaction, date book.Date, units int64, a *Answer) {
	i := slices.IndexFunc(w.balance.Accounts, func(b books.BookAccount) bool { return b.Label == a.Account && b.Asset == w.account.Asset })
	toUs := i >= 0 && w.balance.Accounts[i].Class == book.Receivable
	switch {
	case toUs && units > 0:
		t.Debt = books.DebtCollect
	case toUs:
		t.Debt = books.DebtLend
	case units < 0:
		t.Debt = books.DebtRepay
	default:
		t.Debt = books.DebtBorrow
	}

	reduces := t.Debt == books.DebtCollect || t.Debt == books.DebtRepay
	debt := w.debts.named(*a)
	switch {
	case a.unlinked:
	case reduces && a.Settles == "":
		t.Settles = w.debts.choose(*a, date, t.Units)
	case reduces, debt != nil && debt.isCredit:
		t.Settles = a.Settles
	}
}

// confirmation returns a note that confirms a person's choice of debt for a line, so that the book's
// check does not question it. It returns nil if the check would not do so anyway.
func (w *writer) confirmation(l *line, a Answer, ref string) *books.NewAllocation {
	debt := w.debts.named(a)
	isDeposit := a.What == AsOwed && a.Settles == books.NoDebt
	isDoubtful := false
	if debt != nil && !debt.isCredit {
		isDoubtful = debt.Date > l.Date || namesOtherPayee(debt.Who, &books.PrivateDetails{Who: a.Who, Text: l.Text})
	}
	if !isDeposit && !isDoubtful {
		return nil
	}
	return &books.NewAllocation{Ref: ref, Debts: []string{a.Settles}}
}

// settledBy returns the short reference of the debt or promise that a transaction settles.
func settledBy(t *books.NewTransaction) string {
	if t.Settles != "" {
		return t.Settles
	}
	return t.Promise[:min(len(t.Promise), records.ShortBallot)]
}
