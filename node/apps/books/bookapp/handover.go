package bookapp

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/network/change"
)

// Unfinished implements [core.App]. Payments that wait for another party are loose ends.
func (a *App) Unfinished(ctx context.Context, kind change.WorkKind) ([]change.Unfinished, error) {
	if kind != change.LooseEnd {
		return nil, nil
	}
	return a.pendingPayments(ctx)
}

func (a *App) pendingPayments(ctx context.Context) (work []change.Unfinished, err error) {
	all, err := a.Unchecked().List(ctx, books.ListBooks{}, nil)
	for _, b := range all {
		if !b.Official || b.Continued {
			continue
		}
		for _, proposal := range b.Proposals {
			if proposal.State != books.ProposalRejected && !proposal.Opening {
				text := fmt.Sprintf("in the book %q, a proposal is not booked yet: %s", b.Title, proposal.What)
				work = append(work, change.Unfinished{Text: text})
			}
		}
		incoming, err := a.Unchecked().Inbox(ctx, books.BookQuestion{Book: b.ID.String()}, nil)
		if err != nil {
			return nil, err
		}
		if n := len(slices.DeleteFunc(incoming, func(i books.BookIncoming) bool { return len(i.Paid) == 0 })); n > 0 {
			text := fmt.Sprintf("the book %q has not accepted %s", b.Title, problem.Plural(n, "payment", "payments"))
			work = append(work, change.Unfinished{Text: text})
		}
	}
	return work, err
}

// FindBook implements [core.BookRoles].
func (a *App) FindBook(ctx context.Context, name string, above []string) (id record.ContentID, thresholds []handover.Amount, err error) {
	b, err := awaitCarried(ctx, a.Unchecked(), name)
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
