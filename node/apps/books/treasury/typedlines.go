package treasury

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// pickLine is [typedCheck.pick] for a typed entry that is the same money as a booked line. Nothing that was
// typed is lost: the entry is dropped only if the book already says the same.
func (c *typedCheck) pickLine(ctx context.Context, a books.BookAct, item *typedItem, line *model.Entry) (*books.BookAct, error) {
	booked := c.booked[line.Ref]
	isPart := !slices.ContainsFunc(item.entries, func(e model.TypedEntry) bool { return e.Units == line.Units })
	isSame := !isPart && hasPostings(booked, item.changes)

	// Another statement may list a transfer too, and a refund needs its original.
	canReplace := a.Post != nil && !line.Crosses && line.PartRefs == nil && line.Refunded == 0
	switch {
	case isSame && a.Correct != nil:
		a.Correct = &books.NewCorrection{Ref: a.Correct.Ref, Reason: a.Correct.Reason, Cancel: true}
		return &a, nil
	case isSame && (!canReplace || !c.addsDetails(item, line)):
		return nil, nil
	case !canReplace:
		return nil, problem.Refuse(problem.ClassBad, "booked-differently",
			"if that entry is wrong, amend or cancel it; if it is right, there is nothing to add",
			"entry %s has this money, but in other accounts or funds, so nothing was written", line.Ref)
	}

	if !isPart {
		if err := c.refuseLeftFee(ctx, item, line); err != nil {
			return nil, err
		}
	}

	day := books.CorrectionDate(booked.Date, c.Balance.Closed, c.Balance.YearStart)
	typed := withoutCandidates(a)
	reversal := model.Reversal(booked.Ref, day) // The line waits again, for the entries that add up to it.
	if !isPart {
		reversal.Ref = booked.Ref + "/corrected"
		takeLine(typed.Post, booked, line.Party(), day)
	}
	both := []books.BookAct{{Header: a.Header, Post: typed.Post}, {Post: reversal}}
	if line.Units < 0 { // so that no account is overdrawn in between
		slices.Reverse(both)
	}
	batch := &books.BookAct{Book: a.Book, DryRun: a.DryRun, Batch: both}
	return batch, c.firstRefusal(ctx, *batch)
}

// refuseLeftFee refuses to replace a line's entry by one in another fund, if the line may have a fee. Only an
// amendment takes the fee along.
func (c *typedCheck) refuseLeftFee(ctx context.Context, item *typedItem, line *model.Entry) error {
	if slices.ContainsFunc(item.changes, func(change books.BalanceChange) bool { return change.Fund == line.Fund }) {
		return nil
	}
	move := Correction{BookQuestion: c.question, Changes: books.NewCorrection{Ref: line.Ref, Fund: item.changes[0].Fund}}
	if c.Vault != nil {
		if err := c.findFees(ctx, &move, nil); err != nil {
			return fmt.Errorf("finding the fees of entry %s: %w", line.Ref, err)
		}
	}

	switch fees := move.Changes.Fees; {
	case slices.Equal(fees, []string{books.NoFees}):
		return nil
	case fees == nil: // Without the statement, the book tells whether the day has any fee.
		_, err := c.Books.Act(ctx, move.act(true), nil)
		if refused, ok := errors.AsType[*problem.RefusedError](err); !ok || refused.Reason != books.ReasonUnknownFee {
			return nil // The replacement's own dry run reports any other problem.
		}
	}
	return problem.Refuse(problem.ClassBad, "booked-differently", "amend the fund of that entry, which moves its fee too",
		"entry %s has this money in the fund %s, where its fee would stay, so nothing was written", line.Ref, line.Fund)
}

// hasPostings reports whether a transaction changes the same accounts and funds as a typed entry.
func hasPostings(t *books.BookTransaction, changes []books.BalanceChange) bool {
	type balance struct{ account, fund string }
	booked, typed := map[balance]bool{}, map[balance]bool{}
	for _, m := range t.Moves {
		booked[balance{m.From, m.Fund}] = true
		booked[balance{m.To, m.Fund}] = true
	}
	for _, change := range changes {
		typed[balance{change.Account, change.Fund}] = true
	}
	return maps.Equal(booked, typed)
}

// addsDetails reports whether a typed entry says something that a line's entry does not, besides its postings.
func (c *typedCheck) addsDetails(item *typedItem, line *model.Entry) bool {
	n, booked := item.post, c.booked[line.Ref]
	differs := func(typed, known string) bool { return typed != "" && typed != known }
	hasLinks := n.Promise+n.Proposal+n.Source+n.Motion != "" || item.hasPapers
	return hasLinks ||
		differs(n.Category, booked.Category) ||
		differs(n.Purpose, booked.Purpose) ||
		differs(n.Settles, booked.Settles) ||
		differs(item.name, c.Describe(line).Who)
}

// takeLine makes a typed entry the next version of a line's entry. It keeps the bank's text, and the line's
// party if it names nobody itself.
func takeLine(n *books.NewTransaction, booked *books.BookTransaction, party string, day book.Date) {
	n.Ref = books.NextVersion(booked.Ref)
	n.Date = day.String()
	n.Commits = slices.Concat(booked.Commits, n.Commits)
	switch {
	case n.Type != string(booked.Type):
	case booked.Type == book.Donation:
		n.Donor = cmp.Or(n.Donor, party)
	case booked.Type == book.Payment:
		n.Recipient = cmp.Or(n.Recipient, party)
	}
}
