package books

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
)

// RegisterLine is an entry's effect on one account. It is small, because a running balance needs all
// of an account's lines.
type RegisterLine struct {
	Ref     string
	Date    book.Date
	Cleared book.Date // 0 if it has not cleared
	Units   int64     // negative for money out
}

// viewLocal is [Local.view] for the queries that only the node's own pages make.
func viewLocal(ctx context.Context, r Reader, q BookQuestion, look func(*bookView) error) error {
	k, ok := r.(*Local)
	if !ok {
		return errors.ErrUnsupported
	}
	return k.view(ctx, q.Book, nil, look)
}

// RegisterLines returns an account's entries that are not reversed, oldest first. Like the other
// functions in this file, it needs a [Local].
func RegisterLines(ctx context.Context, r Reader, q BookQuestion, account record.ContentID) (lines []RegisterLine, err error) {
	err = viewLocal(ctx, r, q, func(v *bookView) error {
		postings := v.clearing().Postings(func(id record.ContentID) bool { return id == account })[account]
		slices.SortFunc(postings, func(a, b report.Posting) int { return cmp.Or(int(a.Day-b.Day), a.Transaction-b.Transaction) })

		lines = make([]RegisterLine, 0, len(postings))
		for _, p := range postings {
			if p.Reversed() {
				continue
			}
			lines = append(lines, RegisterLine{
				Ref:     v.Body(p.Transaction).Ref,
				Date:    p.Day,
				Cleared: p.Cleared,
				Units:   p.Units,
			})
		}
		return nil
	})
	return lines, err
}

// EntriesByRef returns the entries with some references.
func EntriesByRef(ctx context.Context, r Reader, q BookQuestion, refs []string) (map[string]BookEntry, error) {
	entries := map[string]BookEntry{}
	err := viewLocal(ctx, r, q, func(v *bookView) error {
		for _, ref := range refs {
			if i, ok := v.Find(ref); ok {
				entries[ref] = v.toEntry(i, nil)
			}
		}
		return nil
	})
	return entries, err
}

// CountMissingReceipts returns the number of payments without a receipt, faster than a search does.
func CountMissingReceipts(ctx context.Context, r Reader, q BookQuestion) (n int, err error) {
	err = viewLocal(ctx, r, q, func(v *bookView) error {
		for i := range v.Transactions() {
			if v.Body(i).Type == book.Payment && v.lacksReceipt(new(v.Transaction(i))) {
				n++
			}
		}
		return nil
	})
	return n, err
}

// SelectTransactions is like [Reader.Transactions] for those that keep selects. It gets each one's
// body, and the number of transactions that follow it. Neither function may use r.
func SelectTransactions(ctx context.Context, r Reader, q BookQuestion, keep func(*book.Transaction, int) bool, each func(*BookTransaction)) error {
	return viewLocal(ctx, r, q, func(v *bookView) error {
		for i := range v.Transactions() {
			if keep(v.Body(i), v.Transactions()-1-i) {
				each(new(v.toTransaction(i, new(v.Transaction(i)))))
			}
		}
		return nil
	})
}
