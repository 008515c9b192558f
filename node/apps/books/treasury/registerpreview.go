package treasury

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
)

// Most of a large book consists of old gifts and payments from statements, which cannot affect a new
// gift or payment. The register leaves them out of its index. [Treasury.Decide] always indexes the whole book,
// so a line waits if it then has further candidates.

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
		if err != nil || !filter.skipped || (!filter.hasCancelled && !slices.ContainsFunc(inbox.Groups, needsWholeBook)) {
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
	// A transfer may come from either account's statement.
	ambiguous := func(e *model.Entry) bool { return e.Crosses && model.DerivedRef.MatchString(e.Key) }
	for _, a := range ix.OwnAccounts {
		isRepeat := func(l *model.Line) bool { return l.Repeats != "" }
		if (len(a.Waiting) > 0 && slices.ContainsFunc(a.Entries, ambiguous)) || slices.ContainsFunc(a.Waiting, isRepeat) {
			return true
		}
	}
	return false
}

// relevance selects the transactions that can affect some stored lines, if those are gifts or payments.
type relevance struct {
	named   map[string]bool           // the references that the lines have or point to
	cards   map[record.ContentID]bool // a payment into one has a line in two accounts
	skipped bool
	// hasCancelled is set if a line may wait again, whose entry the index must then have.
	hasCancelled bool
}

func newRelevance(b *books.BookBalance, stored []*model.Line) *relevance {
	r := &relevance{named: map[string]bool{}, cards: map[record.ContentID]bool{}}
	for _, a := range b.Accounts {
		if a.Class == book.Payable {
			r.cards[a.ID] = true
		}
	}

	for _, l := range stored {
		for _, ref := range slices.Concat([]string{l.Ref, l.Repeats}, l.Matched, l.Batch) {
			r.named[ref] = true
		}
	}
	return r
}

func (r *relevance) keep(t *book.Transaction, following int) bool {
	r.hasCancelled = r.hasCancelled || strings.HasSuffix(t.Ref, books.ReturnsLine)
	isIncomeOrSpending := t.Type == book.Donation || t.Type == book.Payment || t.Type == book.Fee
	plain := len(t.Moves) == 1 && !r.cards[t.Moves[0].To] && isIncomeOrSpending
	if !isLineRef(t.Ref) || !plain || following < classify.EntriesLearned || r.named[t.Ref] {
		return true
	}
	r.skipped = true
	return false
}

// needsWholeBook reports whether a group can depend on a skipped transaction. A refund looks for its
// gift, for example, and a transfer for the balances of funds.
func needsWholeBook(g InboxGroup) bool {
	for i, l := range g.lines {
		a := g.Lines[i].Answer
		if s := g.Lines[i].Suggestion; s != nil {
			a = a.Filled(s.Answer)
		}
		if l.Kind != bank.KindPayment || a.What == model.AsRefund || a.What == model.AsTransfer {
			return true
		}
	}
	return false
}
