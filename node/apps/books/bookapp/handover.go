package bookapp

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
)

// Unfinished implements [core.App].
func (a *App) Unfinished(ctx context.Context, kind change.WorkKind) ([]change.Unfinished, error) {
	return Unfinished(ctx, a.Unchecked(), kind)
}

// Unfinished lists the work of one kind that ends with the network. A book is unfinished while
// anything waits for it. A payment that waits for another party is of the kind [change.LooseEnd],
// and everything else is a [change.Notice].
func Unfinished(ctx context.Context, k *books.Local, kind change.WorkKind) (work []change.Unfinished, err error) {
	if kind != change.LooseEnd && kind != change.Notice {
		return nil, nil
	}
	all, err := k.List(ctx, books.ListBooks{}, nil)
	if err != nil {
		return nil, fmt.Errorf("list the books: %w", err)
	}

	var gifts giftWarning
	for _, b := range all {
		if !b.Official || b.Continued {
			continue
		}
		texts, err := waitingFor(ctx, k, &b, &gifts)
		if err != nil {
			return work, fmt.Errorf("read the book %q: %w", b.Title, err)
		}
		for _, text := range texts[kind] {
			work = append(work, change.Unfinished{Text: text})
		}
	}
	if kind == change.Notice && len(gifts.books) > 0 {
		work = append(work, change.Unfinished{Text: gifts.String()})
	}
	return work, nil
}

// giftWarning collects the unbooked gifts of all books, since a gift waits in the inbox of each.
type giftWarning struct {
	places map[records.Place]bool
	books  []string // quoted titles
}

func (w *giftWarning) add(title string, gift records.Place) {
	if w.places == nil {
		w.places = map[records.Place]bool{}
	}
	w.places[gift] = true
	if quoted := strconv.Quote(title); !slices.Contains(w.books, quoted) {
		w.books = append(w.books, quoted)
	}
}

func (w *giftWarning) String() string {
	return fmt.Sprintf("%s in the inbox of %s. A gift stays there, but after the change it is booked without a checked link to its record",
		problem.Plural(len(w.places), "unbooked gift waits", "unbooked gifts wait"), strings.Join(w.books, ", "))
}

// waitingFor describes everything that waits for a book, by kind. It adds the book's gifts to gifts instead.
func waitingFor(ctx context.Context, k *books.Local, b *books.ListedBook, gifts *giftWarning) (map[change.WorkKind][]string, error) {
	texts := map[change.WorkKind][]string{}
	add := func(kind change.WorkKind, format string, args ...any) {
		texts[kind] = append(texts[kind], fmt.Sprintf(format, args...))
	}

	for _, proposal := range b.Proposals {
		switch {
		case proposal.Opening || proposal.SetAside || proposal.State == books.ProposalRejected:
			// A rejected proposal is listed too, because its approver could still approve it.
			add(change.Notice, "in the book %q, a proposal lapses with the change: %s", b.Title, proposal.What)
		default:
			add(change.LooseEnd, "in the book %q, a proposal is not booked yet: %s", b.Title, proposal.What)
		}
	}

	q := books.BookQuestion{Book: b.ID.String()}
	incoming, err := k.Inbox(ctx, q, nil)
	if err != nil {
		return nil, err
	}
	var payments, empty int
	for _, in := range incoming {
		switch {
		case in.Kind == book.KindCharity:
			gifts.add(b.Title, in.Place)
		case len(in.Paid) > 0:
			payments++
		default:
			empty++
		}
	}
	if payments > 0 {
		add(change.LooseEnd, "the book %q has not accepted %s", b.Title, problem.Plural(payments, "payment", "payments"))
	}
	if empty > 0 {
		add(change.Notice, "the change removes %s without an amount from the inbox of the book %q", problem.Plural(empty, "payment", "payments"), b.Title)
	}

	lapsing, err := books.LapsingPromises(ctx, k, q)
	if lapsing > 0 {
		add(change.Notice, "in the book %q, the change ends %s of a retired fund or account",
			b.Title, problem.Plural(lapsing, "open pledge or commitment", "open pledges or commitments"))
	}
	return texts, err
}

// FindBook implements [core.BookRoles].
func (a *App) FindBook(ctx context.Context, name string, above []string) (id record.ContentID, thresholds []handover.Amount, err error) {
	b, err := a.Unchecked().Balance(ctx, books.BookQuestion{Book: name}, nil)
	if err != nil {
		return id, nil, err
	}
	amounts, err := books.ParseAmounts(above)
	for _, amount := range amounts {
		thresholds = append(thresholds, handover.Amount{Asset: string(amount.Asset), Units: amount.Units})
	}
	return b.ID, thresholds, err
}

// BookChanges implements [core.BookRoles].
func (a *App) BookChanges(ctx context.Context, t *handover.Terms, next *ledger.Genesis) (all []change.BookChange, err error) {
	planned, err := books.PlanRoles(ctx, a.host.Reader, a.balances, t, next)
	for _, b := range planned {
		c := change.BookChange{Book: b.ID, Title: b.Title, Ignored: b.Ignored}
		for _, role := range b.Changes {
			c.Roles = append(c.Roles, fmt.Sprintf("%s %s (before: %s)", role.Role, cmp.Or(role.After, "none"), cmp.Or(role.Before, "none")))
		}
		all = append(all, c)
	}
	return all, err
}
