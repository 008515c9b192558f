package treasury

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/base/problem"
)

// If the files do not show whether two rows are one payment or two, the later row becomes its own
// feed line, with the other's reference in [lineState.Repeats]. If the user says that they are the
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

func doubledID(l *line) string { return shortHash(l.ref + l.Repeats)[:8] }

func (ix *bookIndex) listDoubled(a *ownAccount) (all []DoubledEntry) {
	for _, l := range a.doubled {
		e := a.byKey[l.ref]
		like, evidence := ix.describeOriginal(a, l)
		all = append(all, DoubledEntry{
			ID:       doubledID(l),
			Account:  a.Label,
			Asset:    a.Asset,
			Date:     e.date,
			Amount:   a.Asset.Text(e.units),
			Ref:      e.ref,
			Like:     like,
			Said:     ix.summary(a, e),
			Evidence: evidence,
		})
	}
	return all
}

// describeOriginal describes the feed line that l may repeat.
func (ix *index) describeOriginal(a *ownAccount, l *line) (ref, evidence string) {
	if e := a.byKey[l.Repeats]; e != nil {
		return e.ref, ix.summary(a, e)
	}
	if other := a.stored[l.Repeats]; other != nil {
		return other.ref, describeLine(other.subject(), other.Date, a.Asset, other.Units)
	}
	return ix.postingRef(l.Repeats), "an entry that was cancelled"
}

// dropSettledQuestions drops the questions that need no answer any more: the other line is gone, or
// one file lists both, so that they are two payments.
func (ix *bookIndex) dropSettledQuestions(a *ownAccount, lines []*line) {
	if !slices.ContainsFunc(lines, func(l *line) bool { return l.Repeats != "" }) {
		return
	}
	_, feed := bankfeed.LinesOf(a.imports)
	for _, l := range lines {
		exists := a.byKey[l.Repeats] != nil || a.stored[l.Repeats] != nil
		// If the other line's entry was cancelled, booking l would revive it, so the question
		// stays.
		cancelled := a.byKey[l.ref] == nil && ix.known[ix.postingRef(l.Repeats)]
		if (!exists && !cancelled) || listedTogether(feed[l.ref], feed[l.Repeats]) {
			l.Repeats = ""
		}
	}
}

func listedTogether(a, b *bankfeed.Line) bool {
	return a != nil && b != nil && slices.ContainsFunc(a.Listings, func(in bankfeed.Listing) bool { return b.ListedBy(in.File) })
}

// asksAboutRepeat reports whether a line waits for a person to say if it is a repeat. Until then it
// must not be matched with a bill or a transfer.
func (c *classifier) asksAboutRepeat(l *line) bool {
	return l.Repeats != "" && (l.Doubt != bankfeed.Redated || c.in.Review)
}

// askAboutRepeat changes a decision so that it asks whether the line is a repeat. Outside a review, a
// redated line is booked with a warning instead.
func (c *classifier) askAboutRepeat(l *line, d *decision) {
	like, evidence := c.describeOriginal(c.account, l)
	if !c.asksAboutRepeat(l) && d.why == "" {
		d.warning = "an earlier statement has the same amount on a nearby day, so it may be booked twice; the inbox lists it"
		return
	}

	d.why = "another statement has a line with this amount. Skip this one if it is the same money; otherwise say what it is"
	if c.in.Review || l.Doubt == bankfeed.LikelyRepeat || c.account.byKey[l.Repeats] == nil || c.account.byKey[l.Repeats].date != l.Date {
		d.Answer = Answer{What: AsSkipped, Who: d.Who} // an unedited plan must not book it again
	}
	d.doubtAbout(DoubtDuplicate, like, evidence)
}

// merge merges each line into the line that it repeats, and saves the feed.
func (ix *bookIndex) merge(ctx context.Context, a *ownAccount, lines []*line) error {
	if len(lines) == 0 {
		return ix.saveFeed(ctx, a, nil, nil)
	}
	_, feed := bankfeed.LinesOf(a.imports)
	into := redirects{}
	var erase []uuid.UUID
	for _, l := range lines {
		from, to := feed[l.ref], feed[into.resolve(l.Repeats)]
		if from != nil && to != nil && from != to && !listedTogether(from, to) {
			into[l.ref] = to.Ref
			to.Listings = append(to.Listings, from.Listings...)
			erase = append(erase, l.notes...)
		}
	}
	into.apply(a.imports)

	var changed []*line
	for _, l := range slices.Concat(a.waiting, a.doubled) {
		if into[l.ref] == "" && into[l.Repeats] != "" {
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
	for _, a := range ix.own {
		var merged []*line
		var kept []uuid.UUID
		refs := map[string]bool{}
		for _, l := range a.doubled {
			if id := doubledID(l); slices.Contains(d.Accept, id) {
				merged = append(merged, l)
				refs[l.ref] = true
			} else if slices.Contains(d.Reject, id) {
				kept = append(kept, l.notes...)
				l.Repeats = ""
			}
		}

		// If this is interrupted, the cancelled line waits with its question.
		if _, err := ix.reverseLines(ctx, refs, false, p); err != nil {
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
