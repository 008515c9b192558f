package treasury

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
)

// Most of a large book consists of old gifts and payments from statements, which cannot affect a new
// gift or payment. The register leaves them out of its index. [Treasury.Decide] always indexes the whole book,
// and refuses an answer to a line that then looks different.

// previewInbox is like [Treasury.ListInbox], and also returns the index that it used.
func (t *Treasury) previewInbox(ctx context.Context, b *books.BookBalance, stored []*model.Line) (*bookIndex, *Inbox, error) {
	q := books.BookQuestion{Book: b.ID.String()}
	isOld := func(l *model.Line) bool { return !l.Aligned }
	if len(stored) > 0 && b.RequireHistory() == nil && !slices.ContainsFunc(stored, isOld) {
		filter := newRelevance(b, stored)
		ix, err := t.indexWith(q, b, stored, func(add func(*books.BookTransaction)) error {
			return books.SelectTransactions(ctx, t.Books, q, filter.keep, add)
		})
		if err == nil && (!filter.skipped || ix.needsRecords()) {
			err = ix.loadImports()
		}
		if err != nil {
			return nil, nil, err
		}
		inbox, err := ix.inbox(ctx, nil)
		if err != nil || !filter.skipped || !slices.ContainsFunc(inbox.Groups, filter.needsWholeBook) {
			return ix, inbox, err
		}
	}

	ix, err := t.indexInbox(ctx, q, nil)
	if err != nil {
		return nil, nil, err
	}
	inbox, err := ix.inbox(ctx, nil)
	return ix, inbox, err
}

// needsRecords reports whether it matters to a waiting gift or payment which import an entry came from.
func (ix *bookIndex) needsRecords() bool {
	// Transfers, amended entries and opening balances may come from another account's statement, or from
	// before the first statement.
	ambiguous := func(e *model.Entry) bool { return e.Crosses || e.Amended || e.Kind == book.Opening }
	for _, a := range ix.OwnAccounts {
		for _, l := range slices.Concat(a.Waiting, a.Doubled) {
			if l.Repeats != "" || slices.ContainsFunc(a.ByAmount[l.Units], ambiguous) {
				return true
			}
		}
	}
	return false
}

// relevance selects the transactions that can affect some stored lines, if those are gifts or payments.
type relevance struct {
	named   map[string]bool           // the references that the lines have or point to
	near    map[dayAmount]bool        // the days on which an entry of a line's size may be the same money
	cards   map[record.ContentID]bool // a payment into one has a line in two accounts
	skipped bool
}

func newRelevance(b *books.BookBalance, stored []*model.Line) *relevance {
	r := &relevance{named: map[string]bool{}, near: map[dayAmount]bool{}, cards: map[record.ContentID]bool{}}
	for _, a := range b.Accounts {
		if a.Class == book.Payable {
			r.cards[a.ID] = true
		}
	}

	for _, l := range stored {
		for _, ref := range slices.Concat([]string{l.Ref, l.Repeats}, l.Matched, l.Batch) {
			r.named[ref] = true
		}
		for days := -bankfeed.DaysToSend; days <= bankfeed.DaysToSend && l.Matched == nil && l.LeftOut == ""; days++ {
			r.near[dayAmount{l.Date.AddDays(days), l.Size()}] = true
		}
	}
	return r
}

func (r *relevance) keep(t *book.Transaction, following int) bool {
	isIncomeOrSpending := t.Type == book.Donation || t.Type == book.Payment || t.Type == book.Fee
	plain := len(t.Moves) == 1 && !r.cards[t.Moves[0].To] && isIncomeOrSpending
	if !isLineRef(t.Ref) || !plain || following < classify.EntriesLearned || r.named[t.Ref] || r.near[dayAmount{t.Date, t.Moves[0].Units}] {
		return true
	}
	r.skipped = true
	return false
}

// needsWholeBook reports whether a group can depend on a skipped transaction. A refund looks for its
// gift, for example, and a transfer for the balances of funds.
func (r *relevance) needsWholeBook(g InboxGroup) bool {
	for i, l := range g.lines {
		simple := slices.Contains([]string{model.AsGift, model.AsIncome, model.AsPayment, model.AsFee, model.AsSkipped}, g.Lines[i].Answer.What)
		if !simple || l.Kind != bank.KindPayment || !r.near[dayAmount{l.Date, l.Size()}] {
			return true
		}
	}
	return false
}
