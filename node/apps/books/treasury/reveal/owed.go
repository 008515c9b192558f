package reveal

import (
	"cmp"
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
	return out, r.nameDebts(b, out, func(o *books.ReportLine, name string) { o.Who = cmp.Or(name, o.Who) })
}

// OpenItems returns a book's open debts and credits, and its [books.BookReport.GuessedDebts], with
// their names. Unlike [Reader.Owed], it leaves Who empty unless it is the creditor's readable name.
func (r Reader) OpenItems(ctx context.Context, b *books.BookBalance, p problem.Progress) (open, guessed []books.ReportLine, err error) {
	q := books.ReportQuestion{BookQuestion: books.BookQuestion{Book: b.ID.String()}, Kind: books.OwedReport}
	owed, err := r.Books.Report(ctx, q, p)
	if err != nil || len(owed.Lines)+len(owed.GuessedDebts) == 0 {
		return nil, nil, err
	}
	err = r.nameDebts(b, owed, func(o *books.ReportLine, name string) {
		if o.Who = name; o.Withheld {
			o.Who = ""
		}
	})
	return owed.Lines, owed.GuessedDebts, err
}

// nameDebts applies the corrected names to a report's debts, and calls set with each debt's readable
// name, which may be empty.
func (r Reader) nameDebts(b *books.BookBalance, owed *books.BookReport, set func(o *books.ReportLine, name string)) error {
	named, err := r.Vault.Attributions(b)
	if err != nil {
		return err
	}
	for _, lines := range [][]books.ReportLine{owed.Lines, owed.GuessedDebts} {
		for i := range lines {
			o := &lines[i]
			o.Who = named.OfDebt(o)
			details, err := r.Details(o.Who, nil)
			if err != nil {
				return err
			}
			set(o, details.Who)
		}
	}
	return nil
}
