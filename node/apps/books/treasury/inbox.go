package treasury

import (
	"context"
	"errors"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Inbox lists the statement lines of a book that are neither booked, matched nor skipped. Suggestions
// are not stored, so they always follow from the current book and rules.
type Inbox struct {
	books.BookName
	Waiting int `json:"waiting"`

	// Groups are in the order in which to answer them. Lines with candidates come first, and then money in.
	Groups []InboxGroup `json:"groups"`

	Unread    []UnreadFile                `json:"unread,omitempty"`
	Gaps      []balances.BalanceGap       `json:"gaps,omitempty"`
	Doubled   []DoubledEntry              `json:"doubled,omitempty"`
	Guesses   []Guess                     `json:"guesses,omitempty"`
	Dropped   []balances.DroppedEntry     `json:"dropped,omitempty"`
	Unchecked []balances.UncheckedBalance `json:"unchecked,omitempty"`
	Openings  []OpeningChange             `json:"openings,omitempty"`
	Dates     []DateChange                `json:"dates,omitempty"`

	settling []string // see [Backlog.Settling]
}

// indexInbox is like [Treasury.indexBook], but does not read the book if the vault has neither lines nor
// imports.
func (t *Treasury) indexInbox(ctx context.Context, q books.BookQuestion, p problem.Progress) (*bookIndex, error) {
	if t.Vault == nil {
		return nil, vault.ErrNoVault
	}
	q.Unjoined = false
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	stored, err := t.storedLines(b)
	if err != nil {
		return nil, err
	}
	incomplete := b.RequireHistory()
	if len(stored) == 0 {
		if imports, err := t.reader().Notes(b, importNote); err != nil || len(imports) == 0 || incomplete != nil {
			return t.emptyIndex(q, b), err
		}
	}
	if incomplete != nil {
		return nil, incomplete
	}
	return t.indexBook(ctx, q, b, stored, p)
}

// review returns a writer for an account's waiting lines.
func (ix *bookIndex) review(a *model.Account, d *vault.Deriver) *writer {
	w := ix.newWriter(a, Importing{}, d)
	w.Lines = a.Waiting
	return w
}

// ListInbox returns a book's waiting lines.
func (t *Treasury) ListInbox(ctx context.Context, q books.BookQuestion, p problem.Progress) (*Inbox, error) {
	ix, err := t.indexInbox(ctx, q, p)
	if err != nil {
		return nil, err
	}
	// The backlog is saved first, because classification changes the lines.
	backlog, err := ix.saveBacklog(ctx)
	if err != nil {
		return nil, err
	}
	inbox, err := ix.inbox(ctx, p)
	if err != nil {
		return nil, err
	}
	inbox.Gaps = backlog.during(books.Days{}).Gaps
	inbox.Unread = backlog.Unread
	inbox.Dropped = backlog.Dropped
	inbox.Unchecked = backlog.Unchecked
	inbox.Openings = backlog.Openings
	inbox.settling = backlog.Settling

	check, err := ix.ledgerCheck(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range backlog.ownCorrections(check) {
		inbox.Openings = append(inbox.Openings, newOpeningPlan(&c, books.NewOpening{}).OpeningChange)
	}
	inbox.Dates = dateChanges(check)
	return inbox, nil
}

func (ix *bookIndex) inbox(ctx context.Context, p problem.Progress) (*Inbox, error) {
	inbox := &Inbox{BookName: ix.Balance.BookName, Groups: []InboxGroup{}}
	for _, a := range ix.OwnAccounts {
		inbox.Doubled = append(inbox.Doubled, ix.listDoubled(a)...)
		inbox.Guesses = append(inbox.Guesses, listGuesses(a)...)
		if len(a.Waiting) == 0 {
			continue
		}
		w := ix.review(a, new(vault.Deriver)) // Nothing is written, so any key will do.
		if err := w.plan(ctx, p); err != nil {
			return nil, err
		}
		inbox.Waiting += len(w.Lines)
		inbox.Groups = append(inbox.Groups, w.groups()...)
	}
	slices.SortStableFunc(inbox.Groups, func(a, b InboxGroup) int { return a.rank() - b.rank() })
	return inbox, nil
}

// updateInbox records the clearing dates of matched lines, and saves the backlog again.
func (t *Treasury) updateInbox(ctx context.Context, q books.BookQuestion, p problem.Progress) error {
	ix, err := t.indexInbox(ctx, q, p)
	if err != nil {
		return err
	}

	notes, changed, err := ix.missingClearings(ctx)
	if err != nil {
		return err
	}
	slices.SortFunc(changed, func(a, b *model.Line) int { return strings.Compare(a.Ref, b.Ref) })

	superseded, err := t.storeLines(ctx, ix.Balance, slices.Compact(changed))
	if err != nil {
		return err
	}
	if err := errors.Join(t.writeRecords(ctx, ix.Balance, notes, nil), t.store().Forget(ctx, superseded)); err != nil {
		return err
	}
	if len(notes)+len(changed) > 0 { // the index is out of date
		if ix, err = t.indexInbox(ctx, q, p); err != nil {
			return err
		}
	}
	_, err = ix.saveBacklog(ctx)
	return err
}
