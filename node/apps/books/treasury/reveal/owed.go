package reveal

import (
	"context"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// Owed lists the payables and receivables at the end of a period, with names from the vault.
func (r Reader) Owed(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	q.Kind = books.OwedReport
	out, err := r.Books.Report(ctx, q, p)
	if err != nil || !r.Vault.IsOpen() {
		return out, err
	}
	b, err := r.Books.Balance(ctx, q.BookQuestion, p)
	if err != nil {
		return out, err
	}
	people, err := r.Vault.EntriesByID(b)
	for i := range out.Lines {
		if e := people[out.Lines[i].Who]; e != nil {
			out.Lines[i].Who = e.Person.Name
		}
	}
	return out, err
}

// OpenItems returns a book's open debts and credits, and its [books.BookReport.GuessedDebts], with
// their names. Unlike [Reader.Owed], it reads only the vault entries that it needs.
func (r Reader) OpenItems(ctx context.Context, b *books.BookBalance, p problem.Progress) (open, guessed []books.ReportLine, err error) {
	q := books.ReportQuestion{BookQuestion: books.BookQuestion{Book: b.ID.String()}, Kind: books.OwedReport}
	owed, err := r.Books.Report(ctx, q, p)
	if err != nil || len(owed.Lines)+len(owed.GuessedDebts) == 0 {
		return nil, nil, err
	}
	renamed, err := r.Vault.Attributions(b)
	if err != nil {
		return nil, nil, err
	}

	for _, lines := range [][]books.ReportLine{owed.Lines, owed.GuessedDebts} {
		for i := range lines {
			o := &lines[i]
			o.Who = renamed.Of(&books.BookTransaction{Ref: o.Ref}, o.Who)
			details, err := r.Details(books.Creditor(o), nil)
			if err != nil {
				return nil, nil, err
			}
			o.Who = details.Who
		}
	}
	return owed.Lines, owed.GuessedDebts, nil
}
