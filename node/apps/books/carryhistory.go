package books

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/book/livebook"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// shelves calls look with the shelf of k's ledger, which links to the shelves of earlier networks.
// The shelves are valid only during the call.
func (k *Local) shelves(ctx context.Context, p problem.Progress, look func(*bookshelf.Shelf) error) error {
	if err := k.awaitCarry(ctx); err != nil {
		return err
	}
	if err := k.update(ctx, p); err != nil {
		return err
	}
	all, followed := []*bookshelf.Shelf{{Genesis: k.reader.Genesis(), Ended: k.reader.Ended()}}, []*livebook.Books{k.live}
	for e := range k.reader.History(ctx) {
		if err := (&Local{live: BalancesOf(e)}).update(ctx, p); err != nil {
			return err
		}
		s := &bookshelf.Shelf{Genesis: e.Genesis(), Ended: e.Genesis().Network(), Terms: e.Terms}
		all[len(all)-1].Before = s
		all, followed = append(all, s), append(followed, BalancesOf(e))
	}
	missing := k.reader.Missing(ctx)
	for _, s := range all {
		s.Gap = missing != nil && missing.Certified
	}
	// lock locks the ledgers from the i-th on. All code locks the newest first, to avoid deadlocks.
	var lock func(i int) error
	lock = func(i int) (err error) {
		if i == len(all) {
			return look(all[0])
		}
		followed[i].View(func(books *book.Books, d *book.Domain) {
			all[i].Books, all[i].Domain = books, d
			err = lock(i + 1)
		})
		return err
	}
	return lock(0)
}

// find looks a book up by name, on s and then in earlier networks. If joined is set, a book that was
// brought forward appears as one book with its earlier part, under its old ID too.
func (k *Local) find(ctx context.Context, s *bookshelf.Shelf, name string, joined bool) (*bookView, error) {
	v, err := records.Locate(ctx, k.reader, func(e *records.Earlier) (*bookView, error) {
		if e == nil {
			return findBook(s, name)
		}
		return findBook(s.Earlier(e.Genesis().Network()), name)
	})
	if err != nil {
		return nil, err
	}
	if joined && v.shelf != s {
		if later, l := s.Carried(v.Book.ID, v.shelf); l != nil {
			v = viewOf(later, l.Own)
		}
	}
	if v.link = v.shelf.Link(v.Book); joined {
		v.Book = v.link.Shown()
	}
	return v, nil
}

// refuseEnded returns an error if the book cannot be written because its network has ended.
func (v *bookView) refuseEnded() error {
	if v.shelf.Ended.IsZero() {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "network-ended", "its writer's node continues it by itself, so try again shortly; if the writer has left, bring it forward",
		"the book %q is from before the parties changed, and has not been continued yet", v.Title).Try(problem.BringForward, v.Short())
}

// warnOfEarlierLinks warns that reversing a transaction of an earlier network leaves its links as they are.
func (v *bookView) warnOfEarlierLinks(plan *BookActed, ref string) {
	t, err := v.findTransaction(ref)
	if err != nil || t.Ended.IsZero() {
		return
	}
	if t.Promise != nil {
		plan.Warnings = append(plan.Warnings, "entry "+ref+" settled a pledge or commitment before the parties changed, whose open amount stays as it is")
	}
	if t.Pays != nil || (t.Source != nil && !v.isEarlierGift(*t.Source)) {
		plan.Warnings = append(plan.Warnings, "entry "+ref+" was linked to another party's record before the parties changed: tell them of this correction")
	}
}

// LapsingPromises counts the open pledges and commitments that would not be brought forward.
func LapsingPromises(ctx context.Context, k *Local, q BookQuestion) (n int, err error) {
	err = k.view(ctx, q.Book, nil, func(v *bookView) error {
		n = len(v.promises()) - len(slices.Collect(v.CarriedPromises()))
		return nil
	})
	return n, err
}

// falseAdjustment is the breach kind of an opening that claims to be a correction or refund, but is none.
const falseAdjustment book.BreachKind = "false-adjustment"

// falseAdjustments returns the adjustments that a joined book could not apply to their targets.
func (v *bookView) falseAdjustments() (all []BookBreach) {
	if v.Book == v.Unjoined() || v.link.Incomplete {
		return nil
	}
	for i := range v.Transactions() {
		if t := v.Transaction(i); t.Adjusts != nil && !t.Reversed {
			all = append(all, BookBreach{Ref: t.Ref, Kind: falseAdjustment, Text: "it claims to correct or refund an earlier entry, but does not match it"})
		}
	}
	return all
}

// BalancesOf returns the count of an earlier ledger's books, which all its readers share.
func BalancesOf(e *records.Earlier) *livebook.Books {
	return records.Shared(e, func() *livebook.Books { return livebook.New(e.Store(), e.Counted) })
}
