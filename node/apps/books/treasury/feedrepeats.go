package treasury

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// If the files do not show whether two rows are one payment or two, the later row becomes its own
// feed line, with the other's reference in [model.LineState.Repeats]. If the user says that they are the
// same, the two lines are merged. Otherwise Repeats is cleared.

// DoubledEntry is an imported entry that may repeat another line of its account.
type DoubledEntry struct {
	// ID is for [Decisions]. Accepting it cancels the entry, and rejecting it keeps both payments.
	ID      string     `json:"group"`
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Date    book.Date  `json:"date"`
	Amount  string     `json:"amount"`
	Ref     string     `json:"ref"`
	Like    string     `json:"like"` // the reference of the other entry or line

	// Said describes this entry, and Evidence the one that Like refers to. Both are private.
	Said     string `json:"-"`
	Evidence string `json:"-"`
}

func doubledID(l *model.Line) string { return model.ShortHash(l.Ref + l.Repeats)[:8] }

func (ix *bookIndex) listDoubled(a *model.Account) (all []DoubledEntry) {
	for _, l := range a.Doubled {
		e := a.ByKey[l.Ref]
		like, evidence := ix.DescribeOriginal(a, l)
		all = append(all, DoubledEntry{
			ID:       doubledID(l),
			Account:  a.Label,
			Asset:    a.Asset,
			Date:     e.Date,
			Amount:   a.Asset.Text(e.Units),
			Ref:      e.Ref,
			Like:     like,
			Said:     ix.Summary(a, e),
			Evidence: evidence,
		})
	}
	return all
}

// dropSettledQuestions drops the questions that need no answer any more: the other line is gone, or
// one file lists both, so that they are two payments.
func (ix *bookIndex) dropSettledQuestions(a *model.Account, lines []*model.Line) {
	if !slices.ContainsFunc(lines, func(l *model.Line) bool { return l.Repeats != "" }) {
		return
	}
	_, feed := bankfeed.LinesOf(a.Imports)
	for _, l := range lines {
		exists := a.ByKey[l.Repeats] != nil || a.Stored[l.Repeats] != nil
		// If the other line's entry was cancelled, booking l would revive it, so the question
		// stays.
		cancelled := a.ByKey[l.Ref] == nil && ix.Known[ix.PostingRef(l.Repeats)]
		if (!exists && !cancelled) || listedTogether(feed[l.Ref], feed[l.Repeats]) {
			l.Repeats = ""
		}
	}
}

func listedTogether(a, b *bankfeed.Line) bool {
	return a != nil && b != nil && slices.ContainsFunc(a.Listings, func(in bankfeed.Listing) bool { return b.ListedBy(in.File) })
}

// merge merges each line into the line that it repeats, and saves the feed.
func (ix *bookIndex) merge(ctx context.Context, a *model.Account, lines []*model.Line) error {
	if len(lines) == 0 {
		return ix.saveFeed(ctx, a, nil, nil)
	}
	_, feed := bankfeed.LinesOf(a.Imports)
	into := redirects{}
	var erase []uuid.UUID
	for _, l := range lines {
		from, to := feed[l.Ref], feed[into.resolve(l.Repeats)]
		if from != nil && to != nil && from != to && !listedTogether(from, to) {
			into[l.Ref] = to.Ref
			to.Listings = append(to.Listings, from.Listings...)
			erase = append(erase, l.Notes...)
		}
	}
	into.apply(a.Imports)

	var changed []*model.Line
	for _, l := range slices.Concat(a.Waiting, a.Doubled) {
		if into[l.Ref] == "" && into[l.Repeats] != "" {
			l.Repeats = into.resolve(l.Repeats)
			changed = append(changed, l)
		}
	}
	return ix.saveFeed(ctx, a, changed, erase)
}

// redirects maps the references of merged lines to those of the lines that stay.
type redirects map[string]string

func (r redirects) resolve(ref string) string {
	for r[ref] != "" {
		ref = r[ref]
	}
	return ref
}

func (r redirects) apply(imports []*bankfeed.Import) {
	for _, i := range imports {
		for n, row := range i.Rows {
			if r[row.Ref] != "" {
				i.Rows[n].Ref = r.resolve(row.Ref)
				i.Changed = true
			}
		}
	}
}

func (in *Inbox) isDoubled(id string) bool {
	return slices.ContainsFunc(in.Doubled, func(e DoubledEntry) bool { return e.ID == id })
}

// answerDoubled cancels the doubled entries that d accepts, and keeps those that it rejects.
func (t *Treasury) answerDoubled(ctx context.Context, d *Decisions, p problem.Progress) error {
	ix, err := t.indexInbox(ctx, d.BookQuestion, p)
	if err != nil {
		return err
	}
	for _, a := range ix.OwnAccounts {
		var merged []*model.Line
		var kept []uuid.UUID
		refs := map[string]bool{}
		for _, l := range a.Doubled {
			if id := doubledID(l); slices.Contains(d.Accept, id) {
				merged = append(merged, l)
				refs[l.Ref] = true
			} else if slices.Contains(d.Reject, id) {
				kept = append(kept, l.Notes...)
				l.Repeats = ""
			}
		}

		// If this is interrupted, the cancelled line waits with its question.
		if err := ix.reverseLines(ctx, refs, false, p); err != nil {
			return err
		}
		if err := ix.merge(ctx, a, merged); err != nil {
			return err
		}
		if err := t.store().Forget(ctx, kept); err != nil {
			return err
		}
	}
	return nil
}
