package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// pendingMovements returns what the file's lines will add to the account, by day and fund. Before
// classification their funds are not known.
func (w *writer) pendingMovements(classified bool) (all []books.PendingMovement) {
	sums := map[books.PendingMovement]int64{}
	add := func(fund string, date book.Date, units int64) {
		sums[books.PendingMovement{Fund: fund, Date: date}] += units
	}
	for _, l := range w.Lines {
		switch {
		case w.Known[w.PostingRef(l.Ref)] || l.LeftOut+l.Repeats != "":
		case !classified && l.Matched != nil:
		case l.Date <= w.Balance.Closed && l.Matched == nil: // A closed period takes no new entries.
		case !classified:
			add("", l.Date, l.Units)
		case l.Matched != nil:
			// The line is already in the book. It adds no money, and only moves its entries to the
			// bank's date.
			for _, key := range l.Matched {
				e := w.Account.ByKey[key]
				add(e.Fund, e.Cleared, -e.Units)
				add(e.Fund, l.Date, e.Units)
			}
		case mayBeEntry(&w.out.Lines[l.At]):
			// It probably adds no money either. The opening balance is settled again after its answer.
			if e := offeredEntry(&w.out.Lines[l.At]); e != nil {
				e.Offered = true
				add(e.Fund, e.Cleared, -e.Units)
				add(e.Fund, l.Date, e.Units)
			}
		case w.out.Lines[l.At].State != model.LineSkipped:
			answer := w.out.Lines[l.At].Answer
			amounts, why := w.PartUnits(l, answer)
			if why != "" {
				amounts = []int64{l.Units}
			}
			for i, units := range amounts {
				add(answer.Parts()[i].Fund, l.Date, units)
			}
		}
	}

	for m, units := range sums {
		m.Units = units
		if m.Date != 0 { // it is zero for an entry that had not cleared
			all = append(all, m)
		}
	}
	slices.SortFunc(all, func(a, b books.PendingMovement) int { return cmp.Compare(a.Date, b.Date) })
	return all
}

// mayBeEntry reports whether a line waits because the book may have its money already.
func mayBeEntry(l *model.ImportedLine) bool {
	return l.State == model.LineWrong && slices.ContainsFunc(l.Candidates, func(c model.Candidate) bool {
		return c.Stops && (c.Kind == model.MayBeEntry || c.Kind == model.MayBeBatch)
	})
}

// offeredEntry returns the closest entry that a waiting line may be, and no earlier line. It may return nil.
func offeredEntry(l *model.ImportedLine) *model.Entry {
	for _, c := range l.Candidates {
		if c.Stops && c.Kind == model.MayBeEntry && !c.Entry.Offered {
			return c.Entry
		}
	}
	return nil
}

// proposeOpening finds the change to the opening balance that the file calls for.
func (w *writer) proposeOpening(ctx context.Context, classified bool) error {
	w.opening = nil
	w.out.Opening = nil
	file := w.file.listed
	isDeposit := func(e *model.Entry) bool { return e.Kind == book.Opening && e.Link != nil }
	if file == nil || (slices.ContainsFunc(w.Account.Entries, isDeposit) && !w.Account.HeldMoneyAtStart()) {
		return nil
	}

	// A later statement usually says nothing new about the account's starting balance. It can still
	// require a change, because its lines may precede a stated balance.
	var p *openingPlan
	var err error
	first := w.Account.FirstStatement()
	showsOrder := first.PossibleOpenings != nil && len(w.Account.OpeningsOf(first)) == 1
	if pending := w.pendingMovements(classified); file == first || file.First == w.Account.FirstDay() || showsOrder {
		p, err = w.ix.planOpening(ctx, w.Account, w.file.Fund, pending)
	} else if classified {
		p, err = w.ix.tryOpening(ctx, books.NewOpening{Account: w.Account.ID.String()}, pending)
	}
	if p == nil {
		return err
	}

	w.out.Opening = &p.OpeningChange
	// A file that has given one amount, and is now read as another, is not certain of either.
	contradictsItself := w.file.isReadDifferently && p.Was != "" && p.Was != p.Amount
	isWanted := p.IsCertain() && !contradictsItself
	if w.in.Opening != nil {
		isWanted = *w.in.Opening
	}
	if isWanted && p.Obstacle == "" {
		p.Confirmed = true
		w.opening = p
	}
	return nil
}

// planWithOpening is like [writer.plan], but also plans the change that the imported file requires
// to the account's opening balance.
//
// The two depend on each other: a line's fund can depend on the opening balance, and each fund's
// opening balance depends on the lines. So it first estimates the new opening balance, then
// classifies the lines, and then calculates the opening balance again.
func (w *writer) planWithOpening(ctx context.Context, p problem.Progress) error {
	if err := w.proposeOpening(ctx, false); err != nil {
		return err
	}
	if w.opening != nil {
		for _, part := range w.opening.parts {
			w.Pending.Add(w.Account, part.Fund, part.Date, part.Units)
			w.Pending.Add(w.Account, part.Fund, part.WasDate, -part.WasUnits)
		}
	}

	if err := w.draft(ctx, p); err != nil {
		return err
	}
	if err := w.proposeOpening(ctx, true); err != nil {
		return err
	}
	w.file.Opening = w.opening != nil
	return w.simulate(ctx, p)
}

// rehearseOpening returns ordinary opening entries that have the same effect as the confirmed change
// to the opening balance. A simulated batch needs them, because it cannot contain corrections.
func (w *writer) rehearseOpening() (acts []books.BookAct) {
	if w.opening == nil {
		return nil
	}
	equity := books.OpeningAccount
	if existing := w.Accounts(book.Equity); len(existing) > 0 {
		equity = existing[0]
	} else {
		account := &books.NewAccount{Label: equity, Class: string(book.Equity), Asset: string(w.Account.Asset)}
		acts = append(acts, books.BookAct{Account: account})
	}

	post := func(fund string, date book.Date, units int64) {
		t := &books.NewTransaction{Type: string(book.Opening), Date: date.String(), Fund: fund, Units: max(units, -units)}
		t.From, t.To = equity, w.Account.ID.String()
		if units < 0 {
			t.From, t.To = t.To, t.From
		}
		if units != 0 {
			acts = append(acts, books.BookAct{Post: t, DryRun: true})
		}
	}
	for _, part := range w.opening.parts {
		post(part.Fund, part.Date, part.Units)
		post(part.Fund, part.WasDate, -part.WasUnits)
	}
	return acts
}

// warnOfNoOpening explains why an account's first statement gives no opening balance. It warns only
// if the user has not declined one, and the account seems to need it.
func (w *writer) warnOfNoOpening() {
	a := w.Account
	file := w.file.listed
	isDeclined := w.in.Opening != nil && !*w.in.Opening
	if isDeclined || w.out.Opening != nil || file == nil || file != a.FirstStatement() {
		return
	}
	if file.Closing == nil && file.PossibleOpenings == nil && !slices.ContainsFunc(a.Entries, a.IsOpening) {
		w.out.Warnings = append(w.out.Warnings, fmt.Sprintf(
			"this file gives no opening balance, because it has no balances or its rows are out of order. "+
				"If %s held money before its first entry, add an opening balance yourself", a.Label))
	}
	if file.Closing == nil {
		return
	}
	isWaiting := func(l model.ImportedLine) bool { return l.State == model.LineWrong }
	if hasClosedLineBeforeOpening(a, file, w.Balance.Closed) && slices.ContainsFunc(w.out.Lines, isWaiting) {
		w.out.Warnings = append(w.out.Warnings, fmt.Sprintf(
			"the opening balance of %s stays as it is, because this file's earlier lines are in a closed period. "+
				"That balance already includes them, so skip them", a.Label))
		return
	}
	agreesWithBank := w.out.Held != nil && w.out.Held.Explained()
	if !file.Closing.Later || slices.ContainsFunc(a.Entries, a.IsOpening) || agreesWithBank {
		return
	}
	w.out.Warnings = append(w.out.Warnings, fmt.Sprintf(
		"this file gives no opening balance, because its balance is from a later day than its lines. "+
			"If %s held money before its first entry, add an opening balance yourself", a.Label))
}

// writeOpening makes the confirmed change to the opening balance. It runs before the lines are
// booked, since they may need that money.
func (w *writer) writeOpening(ctx context.Context) error {
	if w.opening == nil {
		return nil
	}
	proposed, err := w.ix.correct(ctx, w.Balance.BookName, books.BookAct{Opening: &w.opening.request})
	switch {
	case proposed:
		w.out.Opening.Confirmed = false
		w.out.Warnings = append(w.out.Warnings, openingProposed)
		w.opening = nil
		w.compareHeld(w.file.listed)
	case isRefusal(err, book.ReasonInsufficient):
		// The change needs the money that the lines bring in, so finishImport makes it after they are
		// booked.
	case err != nil:
		return fmt.Errorf("setting the opening balance of %s: %w", w.Account.Label, err)
	}
	return nil
}

// finishImport settles the opening balance, unless some lines could not be booked yet. It also warns
// of entries that the file has shown to be dated in the wrong year.
func (w *writer) finishImport(ctx context.Context) error {
	has := func(state string) bool {
		return slices.ContainsFunc(w.out.Lines, func(l model.ImportedLine) bool { return l.State == state })
	}
	if w.opening != nil && !has(model.LineWrong) {
		warnings, err := w.ix.settleOpening(ctx, w.Balance.BookName, w.opening.request)
		if err != nil {
			return err
		}
		w.out.Warnings = append(w.out.Warnings, warnings...)
	}
	if !has(model.LineAlike) {
		return nil
	}

	c, err := books.QuickCheck(ctx, w.ix.Books, w.ix.question)
	if err != nil {
		return err
	}
	for _, e := range c.Misdated {
		w.out.Warnings = append(w.out.Warnings, e.Describe()+", as the inbox offers")
	}
	return nil
}

// awaitsOpening reports whether the account has waiting lines from an import with which the treasurer
// confirmed a change to the opening balance. Each fund's opening amount is settled once those lines
// are answered.
func awaitsOpening(a *model.Account) bool {
	return slices.ContainsFunc(a.Waiting, func(l *model.Line) bool { return l.Source.Opening })
}

// awaitingOpening returns the IDs of the accounts for which awaitsOpening is true, except one.
func (ix *bookIndex) awaitingOpening(except *model.Account) (ids []string) {
	for _, a := range ix.OwnAccounts {
		if a != except && awaitsOpening(a) {
			ids = append(ids, a.ID.String())
		}
	}
	return ids
}

// settledInbox returns the inbox after the treasurer has classified some of its lines.
//
// An account's opening balance cannot be divided among its funds while lines from its import are
// still unclassified. awaited lists the accounts that were in that state before the treasurer's
// answers. For each of them that no longer is, settledInbox first books the final opening balance.
func (t *Treasury) settledInbox(ctx context.Context, q books.BookQuestion, awaited []string, warnings *[]string, p problem.Progress) (*Inbox, error) {
	inbox, err := t.ListInbox(ctx, q, p)
	if err != nil || len(inbox.Openings) == 0 || slices.Equal(awaited, inbox.settling) {
		return inbox, err
	}

	for _, account := range awaited {
		if slices.Contains(inbox.settling, account) {
			continue
		}
		more, err := t.settleOpening(ctx, inbox.BookName, books.NewOpening{Account: account})
		if err != nil {
			return nil, err
		}
		*warnings = append(*warnings, more...)
	}
	return t.ListInbox(ctx, q, p)
}
