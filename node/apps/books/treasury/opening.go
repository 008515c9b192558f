package treasury

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/count"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// SayOpening is the option that sets [Importing.Opening].
const SayOpening problem.Option = "opening"

// OpeningChange adds an account's opening balance, or moves it to the start of its first statement.
// Amounts have the bank's sign.
type OpeningChange struct {
	ID        string     `json:"group"` // for [Decisions.Accept]
	Account   string     `json:"account"`
	Asset     book.Asset `json:"asset"`
	Date      book.Date  `json:"date"`
	Amount    string     `json:"amount"`        // in all funds together
	Was       string     `json:"was,omitempty"` // empty if the account has no opening balance
	WasDate   book.Date  `json:"was_date,omitempty"`
	Fund      string     `json:"fund"`                // the fund that takes the difference
	Shared    bool       `json:"shared,omitempty"`    // other funds have stated balances too, which stay as they are
	Derived   bool       `json:"derived,omitempty"`   // Amount is a later balance less the entries before it
	Or        string     `json:"or,omitempty"`        // the amount if the file, whose order is unknown, is newest first
	Obstacle  string     `json:"obstacle,omitempty"`  // why the change cannot be made
	Confirmed bool       `json:"confirmed,omitempty"` // the import makes it, or would in a dry run
}

// IsCertain reports whether the statement itself gives the amount, and does not contradict the book. Only an
// earlier statement explains another amount. For the same day or a later one, the treasurer must choose.
func (o OpeningChange) IsCertain() bool {
	contradictsBook := o.Was != "" && o.Was != o.Amount && o.Date >= o.WasDate
	return !o.Derived && o.Or == "" && !contradictsBook
}

// Describe describes a change to an opening balance.
func (o OpeningChange) Describe() string {
	verb := "should open"
	if o.Confirmed {
		verb = "opens"
	}
	text := fmt.Sprintf("%s %s with %s %s on %v, before its first entry", o.Account, verb, o.Amount, o.Asset.Name(), o.Date)
	if o.Was == o.Amount && o.WasDate == o.Date {
		text += ", divided differently among its funds"
	} else if o.Was != "" {
		text += fmt.Sprintf(", instead of %s on %v", o.Was, o.WasDate)
	}
	if o.Obstacle != "" {
		return text + ", but " + o.Obstacle
	}
	if o.Derived {
		text += ", if no entry is missing"
	}
	if o.Or != "" {
		text += ". If the file lists its newest line first, the amount is " + o.Or + "; the next statement will tell"
	}
	if o.Shared {
		text += ". Each fund keeps the balance that was stated for it, and " + o.Fund + " takes any difference"
	}
	return text
}

// openingPlan is a change to an account's opening entries, with the request that makes it. Package
// books derives the change. This file only tells it what the statements say.
type openingPlan struct {
	OpeningChange
	request books.NewOpening
	parts   []books.OpeningPart
	units   int64
}

func newOpeningPlan(c *books.OpeningCorrection, request books.NewOpening) *openingPlan {
	p := &openingPlan{request: request, parts: c.Parts, OpeningChange: OpeningChange{
		ID:       model.ShortHash(fmt.Sprint(c.AccountID, c.Parts))[:8],
		Account:  c.Account,
		Asset:    c.Asset,
		Date:     c.Date,
		Amount:   c.Amount,
		Was:      c.Was,
		WasDate:  c.WasDate,
		Fund:     c.Rest,
		Shared:   c.Shared,
		Derived:  !request.Total,
		Obstacle: c.Obstacle,
	}}
	p.request.Account = c.AccountID.String()
	p.units, _ = books.ParseBalance(c.Asset, c.Amount) // the book wrote it
	return p
}

// openingOf returns the sum of an account's opening entries, and the latest of their dates.
func openingOf(a *model.Account) (units int64, day book.Date) {
	for _, e := range a.Entries {
		if a.IsOpening(e) {
			units += e.Units
			day = e.Date
		}
	}
	return units, day
}

// startingBalances returns the account's balance before the first line of its first bank statement.
// It may return two candidates if the order of the statement's lines is unknown.
//
// It returns nil if the statement shows no balance, or should not decide the opening balance. That
// is so if the statement begins before the book's opening entry, and the treasurer has skipped all
// of its lines up to that entry's date, or one of them cannot be booked because its period is closed.
// It is also so if the vault has lost an earlier statement.
func startingBalances(a *model.Account, closed book.Date) []int64 {
	first := a.FirstStatement()
	if first == nil || !model.IsOwn(a.BookAccount) || hasClosedLineBeforeOpening(a, first, closed) || lacksEarlierStatement(a, first) {
		return nil
	}
	_, day := openingOf(a)
	counts := func(row bankfeed.Row) bool {
		return row.Date <= day && (a.Stored[row.Ref] == nil || a.Stored[row.Ref].LeftOut == "")
	}
	if first.First < day && !slices.ContainsFunc(first.Rows, counts) {
		return nil
	}
	return a.OpeningsOf(first)
}

// lacksEarlierStatement reports whether the book has entries from a statement that the vault lacks, up to the day
// on which the vault's first statement begins. That happens after an erasure or a restore, and with a new vault or
// treasurer. Transfers do not count, because they may be from another account's statement.
func lacksEarlierStatement(a *model.Account, first *bankfeed.Import) bool {
	return slices.ContainsFunc(model.EntriesWithin(a.Entries, 0, first.First), func(e *model.Entry) bool {
		return books.LineOf(e.Ref) != "" && !e.Crosses && e.Source == nil && e.Link == nil && e.From == nil
	})
}

// hasClosedLineBeforeOpening reports whether a file has a line that the opening balance includes, and
// that the book lacks and can no longer take. Moving the opening balance before it would lose its money.
func hasClosedLineBeforeOpening(a *model.Account, file *bankfeed.Import, closed book.Date) bool {
	_, opened := openingOf(a)
	return file.First < opened && slices.ContainsFunc(file.Rows, func(row bankfeed.Row) bool {
		isMatched := a.Stored[row.Ref] != nil && a.Stored[row.Ref].Matched != nil
		return row.Date <= min(opened, closed) && a.ByKey[row.Ref] == nil && !isMatched
	})
}

// totalRequest returns the request that states the balance before the account's first line.
func totalRequest(a *model.Account, units int64, fund string) books.NewOpening {
	return books.NewOpening{
		Account: a.ID.String(),
		Amount:  a.Asset.Text(units),
		Fund:    fund,
		Date:    a.FirstDay().AddDays(-1).String(),
		Total:   true,
	}
}

// planOpening returns the change that an account's statements and stated balances call for once some
// pending lines are booked, or nil.
func (ix *bookIndex) planOpening(ctx context.Context, a *model.Account, fund string, pending []books.PendingMovement) (*openingPlan, error) {
	own, err := ix.tryOpening(ctx, books.NewOpening{Account: a.ID.String()}, pending)
	possible := startingBalances(a, ix.Balance.Closed)
	if err != nil || len(possible) == 0 {
		return own, err
	}

	units, day := openingOf(a)
	if own != nil {
		units = own.units
	}
	fits := slices.Contains(possible, units)
	hasEarlier := slices.ContainsFunc(model.EntriesWithin(a.Entries, 0, a.FirstDay()-1), func(e *model.Entry) bool {
		return !a.IsOpening(e) && e.Link == nil && e.From == nil && !e.Offered
	})
	if own == nil && fits && day <= a.FirstDay() && !hasEarlier {
		return nil, nil
	}
	if !fits {
		units = possible[0]
	}

	p, err := ix.tryOpening(ctx, totalRequest(a, units, fund), pending)
	if p == nil {
		return nil, err
	}
	p.Derived = hasEarlier
	if !fits && len(possible) > 1 {
		p.Or = a.Asset.Text(possible[1])
	}
	return p, nil
}

// tryOpening returns the change that a request would make. It returns nil if there is none, or if the
// account can have no opening balance.
func (ix *bookIndex) tryOpening(ctx context.Context, request books.NewOpening, pending []books.PendingMovement) (*openingPlan, error) {
	request.Import = &books.OpeningImport{Pending: pending}
	tried, err := ix.Books.Act(ctx, books.BookAct{Book: ix.Balance.ID.String(), DryRun: true, Opening: &request}, nil)
	switch {
	case errors.As(err, new(*problem.RefusedError)):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("checking the opening balance: %w", err)
	case tried.Opening == nil:
		return nil, nil
	}
	return newOpeningPlan(tried.Opening, request), nil
}

// correct makes a correction. It reports whether that waits for the book's approver.
func (t *Treasury) correct(ctx context.Context, b books.BookName, act books.BookAct) (proposed bool, err error) {
	act.Book = b.ID.String()
	done, err := t.Books.Act(ctx, act, nil)
	if isRefusal(err, book.ReasonNotApproved) { // the correction was proposed earlier, and is not approved yet
		return true, nil
	}
	return err == nil && done.Action == book.ActionPropose, err
}

func isRefusal(err error, reason count.Reason) bool {
	refused, ok := errors.AsType[*problem.RefusedError](err)
	return ok && refused.Reason == string(reason)
}

const openingProposed = "the change to the opening balance needs an approval, and is proposed. Confirm it again once it is approved"

// settleOpening makes a change to the opening balance that the treasurer confirmed with an import,
// now that the import's lines are booked. If the book refuses the change, it returns only a warning,
// because the book's check will keep reporting that the change is needed.
func (t *Treasury) settleOpening(ctx context.Context, b books.BookName, request books.NewOpening) (warnings []string, err error) {
	request.Import = nil
	proposed, err := t.correct(ctx, b, books.BookAct{Opening: &request})
	switch {
	case proposed:
		return []string{openingProposed}, nil
	case errors.As(err, new(*problem.RefusedError)):
		return []string{"the opening balance was not corrected: " + err.Error()}, nil
	}
	return nil, err
}

func (in *Inbox) isOpening(id string) bool {
	return slices.ContainsFunc(in.Openings, func(o OpeningChange) bool { return o.ID == id })
}

// changesAccountOf reports whether one of some changes is for the same account as a correction.
func changesAccountOf(changes []OpeningChange, c books.OpeningCorrection) bool {
	return slices.ContainsFunc(changes, func(o OpeningChange) bool { return o.Account == c.Account && o.Asset == c.Asset })
}

// acceptOpenings makes the changes to opening balances that d accepts.
func (t *Treasury) acceptOpenings(ctx context.Context, d *Decisions, inbox *Inbox, out *Decided) error {
	b, err := t.Books.Balance(ctx, d.BookQuestion, nil)
	if err != nil {
		return err
	}
	ix, err := t.indexAll(ctx, d.BookQuestion, b, nil)
	if err != nil {
		return err
	}

	for _, o := range inbox.Openings {
		a := ix.ByLabel[model.AccountKey{Label: o.Account, Asset: o.Asset}]
		if a == nil || !slices.Contains(d.Accept, o.ID) {
			continue
		}
		p, err := ix.planOpening(ctx, a, "", nil)
		if err != nil {
			return err
		}
		request := books.NewOpening{Account: a.ID.String()}
		if p != nil && p.ID == o.ID {
			request = p.request
			request.Fund = d.Change.Fund
		}

		proposed, err := t.correct(ctx, b.BookName, books.BookAct{Opening: &request})
		if err != nil {
			return fmt.Errorf("setting the opening balance of %s: %w", a.Label, err)
		}
		if proposed {
			out.Warnings = append(out.Warnings, openingProposed)
		}
	}
	return nil
}

// withdrawOpening updates the opening balance after an account's first statement is undone. A balance
// that came from the statement moves to the next statement, or else returns to the amount that the
// treasurer had entered. If the book refuses the correction, the opening balance stays.
func (ix *bookIndex) withdrawOpening(ctx context.Context, a *model.Account, undone *bankfeed.Import) error {
	request := books.NewOpening{Account: a.ID.String()}
	if next := a.FirstStatement(); next != nil && len(a.OpeningsOf(next)) == 1 {
		request = totalRequest(a, a.OpeningsOf(next)[0], "")
	}
	request.Import = &books.OpeningImport{Undone: undone.First, Unnoted: !undone.NotesOpening}

	_, err := ix.correct(ctx, ix.Balance.BookName, books.BookAct{Opening: &request})
	if errors.As(err, new(*problem.RefusedError)) {
		return nil
	}
	return err
}
