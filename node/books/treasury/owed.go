package treasury

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/vault"
)

// Owed lists the payables and receivables at the end of a period, with names from the vault.
func (t *Treasury) Owed(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	q.Kind = books.OwedReport
	out, err := t.Books.Report(ctx, q, p)
	if err != nil || t.Vault == nil {
		return out, err
	}
	names, err := t.names(ctx, q.BookQuestion, p)
	for i := range out.Lines {
		if name := names[out.Lines[i].Who]; name != "" {
			out.Lines[i].Who = name
		}
	}
	return out, err
}

// names maps a book's private IDs to people's names.
func (t *Treasury) names(ctx context.Context, q books.BookQuestion, p problem.Progress) (map[string]string, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	names := map[string]string{}
	for e, err := range t.entriesOf(b) {
		if err != nil {
			return nil, err
		}
		names[e.ID.String()] = e.Person.Name
	}
	return names, nil
}

// listOwed loads the open debts in the statement's currency. It does nothing for a card statement,
// or if the book has no debt accounts.
func (s *statement) listOwed(ctx context.Context, p problem.Progress) error {
	if s.isCard() || len(s.accounts(book.Liability, book.Receivable, book.Payable)) == 0 {
		return nil
	}
	open, err := s.Owed(ctx, books.ReportQuestion{BookQuestion: s.in.BookQuestion}, p)
	if err == nil {
		s.open = slices.DeleteFunc(open.Lines, func(l books.ReportLine) bool { return l.Asset != s.out.Asset || l.Units <= 0 })
	}
	return err
}

// owed classifies a line as settling a debt if exactly one open debt has its amount and does not
// name a different counterparty.
func (s *statement) owed(l *bank.Line) (a Answer, why string) {
	fits := func(o books.ReportLine) bool {
		toUs := o.What == string(report.Owed)
		return toUs == (l.Units > 0) && o.Units == max(l.Units, -l.Units) &&
			(o.Who == "" || l.Who == "" || books.IsPrivateID(o.Who) || l.Says(o.Who) || vault.Fold(o.Who) == vault.Fold(l.Who))
	}
	i := slices.IndexFunc(s.open, fits)
	if i < 0 || slices.ContainsFunc(s.open[i+1:], fits) {
		return a, ""
	}
	found := s.open[i]
	s.open = slices.Delete(slices.Clone(s.open), i, i+1)
	return Answer{What: AsOwed, Account: found.Of, Fund: found.Fund, Settles: found.Ref}, ""
}

// settlesOwed sets the debt operation for a line: repay or collect if it reduces a debt, and
// otherwise borrow or lend.
func (s *statement) settlesOwed(t *books.NewTransaction, l *bank.Line, a *Answer) {
	i := slices.IndexFunc(s.balance.Accounts, func(b books.BookAccount) bool { return b.Label == a.Account && b.Asset == s.account.Asset })
	t.Settles = a.Settles
	toUs := i >= 0 && s.balance.Accounts[i].Class == book.Receivable
	switch {
	case toUs && l.Units > 0:
		t.Debt = books.DebtCollect
	case toUs:
		t.Debt, t.Settles = books.DebtLend, ""
	case l.Units < 0:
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
