package books

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Carry does a node's part in continuing books after a certified handover. It brings forward the books
// whose writer the node is, and confirms the openings of those whose trustee it is, if they match. It
// is idempotent, and reports whether it still waits for another party.
func (k *Local) Carry(ctx context.Context) (waiting bool, err error) {
	own, _ := k.reader.Own()
	var failed []error
	for tried := map[record.ContentID]bool{}; ; {
		var next *duty
		err := k.shelves(ctx, nil, func(s *bookshelf.Shelf) error {
			next, waiting = nextDuty(s, own, tried)
			return nil
		})
		if err != nil || next == nil {
			return waiting, errors.Join(append(failed, err)...)
		}
		tried[next.old] = true
		if err := next.do(ctx, k, own); err != nil {
			failed = append(failed, fmt.Errorf("the book %q: %w", next.title, err))
		}
	}
}

// MustCarry reports whether [Local.Carry] has a book to bring forward.
func (k *Local) MustCarry(ctx context.Context) (must bool, err error) {
	own, _ := k.reader.Own()
	err = k.shelves(ctx, nil, func(s *bookshelf.Shelf) error {
		for seen := map[record.ContentID]bool{}; !must; {
			next, _ := nextDuty(s, own, seen)
			if next == nil {
				break
			}
			seen[next.old], must = true, next.create != nil
		}
		return nil
	})
	return must, err
}

// AfterCarry returns a copy of k whose calls wait until carried is closed, so that they never see a book
// that is half brought forward.
func (k *Local) AfterCarry(carried <-chan struct{}) *Local {
	other := *k
	other.carried = carried
	return &other
}

func (k *Local) awaitCarry(ctx context.Context) error {
	if k.carried == nil {
		return nil
	}
	select {
	case <-k.carried:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// duty is a step that a node owes to a book of an earlier network.
type duty struct {
	old   record.ContentID
	title string
	// Only one of these fields is set: the node either confirms a book's opening or creates a book.
	confirm record.ContentID
	create  *book.Definition
}

// nextDuty returns the next duty of own for a book that is not in skip, or nil. It also reports
// whether own waits to confirm a book.
func nextDuty(s *bookshelf.Shelf, own ledger.Origin, skip map[record.ContentID]bool) (next *duty, waiting bool) {
	for from := s.Before; from != nil; from = from.Before {
		for _, old := range from.All() {
			roles, named := s.RolesFor(old, from)
			trustee := slices.Contains(roles.Trustees, own)
			hasRole := named && (roles.Writer == own || trustee)
			if skip[old.ID] || !hasRole || len(old.Successors()) > 0 || from.Unfinished(old) {
				continue
			}
			d := &duty{old: old.ID, title: old.Definition().Title}
			switch at, l := s.Carried(old.ID, from); {
			case l == nil && trustee:
				waiting = true
			case l == nil:
				d.create = &book.Definition{Writer: own, Title: s.TitleFor(old, roles), Trustees: roles.Trustees, Approver: roles.Approver, Above: roles.Above, Rules: old.Definition().Rules}
				return d, waiting
			case trustee && at == s && l.From == from && !slices.Contains(l.First.Forward().ComparedBy, own):
				d.confirm = l.First.ID
				return d, waiting
			}
		}
	}
	return nil, waiting
}

func (d *duty) do(ctx context.Context, k *Local, own ledger.Origin) error {
	if d.create == nil {
		_, err := k.Act(ctx, BookAct{Book: d.confirm.String(), Compared: true}, nil)
		return err
	}
	f := &Forwarding{Now: k, Before: k, Here: k.reader.Genesis(), Own: own, definition: d.create}
	done, err := f.Bring(ctx, NewForward{Book: d.old.String(), NewBook: NewBook{Title: d.create.Title}}, nil)
	if err != nil {
		return err
	}
	b, err := k.Balance(ctx, BookQuestion{Book: done.Book.ID.String()}, nil)
	if err == nil && !b.Forward.Joined {
		err = fmt.Errorf("it continues as another book: %s", strings.Join(b.Forward.Differences, "; "))
	}
	return err
}

// Repost returns the act that books a transaction again, after it missed the end of its book's network,
// and a description of the transaction.
func (k *Local) Repost(ctx context.Context, old record.ContentID, t *book.Transaction) (act *BookAct, says string, err error) {
	says = fmt.Sprintf("%s %s of %v", t.Type, t.Ref, t.Date)
	refuse := func(why string) error {
		return problem.Refuse(problem.ClassFailure, "enter-again", "", "%s, so it has to be entered again", why)
	}
	// The hash commitments to private data are bound to their network, so they are left out. Names
	// still resolve through the vault.
	n := &NewTransaction{Type: string(t.Type), Ref: t.Ref, Date: t.Date.String(), Category: t.Category, Purpose: t.Purpose, Donor: t.Donor, Recipient: t.Recipient}
	err = k.shelves(ctx, nil, func(s *bookshelf.Shelf) error {
		was, err := k.find(ctx, s, old.String(), false)
		if err != nil {
			return err
		}
		for _, m := range t.Moves {
			if was.Account(m.From) == nil || was.Account(m.To) == nil || was.Fund(m.Fund) == nil {
				return refuse("its account or fund is missing too")
			}
			asset := was.asset(m.From)
			n.Parts = append(n.Parts, NewPart{Amount: asset.Text(m.Units), From: was.Label(m.From), To: was.Label(m.To), Fund: was.Label(m.Fund)})
			says += fmt.Sprintf(", %s %s", asset.Text(m.Units), asset.Name())
		}
		says += " in " + was.Title
		if t.Target != nil || t.Adjusts != nil || t.Promise != nil || t.Proposal != nil || t.Pays != nil || t.Source != nil || t.Adopts != nil {
			return refuse("it refers to another record of the earlier network")
		}
		now, err := k.find(ctx, s, old.String(), true)
		if err != nil {
			return err
		}
		if i, taken := now.Find(t.Ref); taken && report.IsImported(t.Ref) {
			return problem.Refuse(problem.ClassFailure, "already", "", "the book has it already, from a statement of %v", now.Transaction(i).Date)
		} else if taken {
			n.Ref = now.freeRef(t.Ref + "/late")
		}
		if t.Settles != nil {
			if n.Settles = now.refOf(t.Settles); *t.Settles == (record.ContentID{}) {
				n.Settles = NoDebt
			}
		}
		act = &BookAct{Book: now.BookName.ID.String(), Post: n}
		return now.refuseEnded()
	})
	return act, says, err
}
