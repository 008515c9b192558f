package treasury

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// SayOpening is the option that sets [Importing.Opening].
const SayOpening problem.Option = "opening"

// openingPurpose is the description of an opening balance that was taken from a statement. Undoing an
// import changes only opening balances with this description.
const openingPurpose = "Opening balance from the first statement"

// OpeningChange adds an account's opening balance, or moves it to the start of its first statement. Amounts
// have the bank's sign. It is an alias, because package api takes no new types.
type OpeningChange = struct {
	ID        string     `json:"group"` // for [Decisions.Accept]
	Account   string     `json:"account"`
	Asset     book.Asset `json:"asset"`
	Date      book.Date  `json:"date"`
	Amount    string     `json:"amount"`        // in all funds together
	Was       string     `json:"was,omitempty"` // empty if the account has no opening balance
	WasDate   book.Date  `json:"was_date,omitempty"`
	Fund      string     `json:"fund"`                // the fund that takes the difference
	Shared    bool       `json:"shared,omitempty"`    // other funds have a part, and keep their amounts
	Derived   bool       `json:"derived,omitempty"`   // the file has no balances, so Amount is Was less the earlier lines
	Or        string     `json:"or,omitempty"`        // the amount if the file, whose order is unknown, is newest first
	Obstacle  string     `json:"obstacle,omitempty"`  // why the change cannot be made
	Confirmed bool       `json:"confirmed,omitempty"` // the import makes it, or would in a dry run
}

// DescribeOpening describes a change to an opening balance.
func DescribeOpening(o OpeningChange) string {
	verb := "should open"
	if o.Confirmed {
		verb = "opens"
	}
	text := fmt.Sprintf("%s %s with %s %s on %v, before its first statement", o.Account, verb, o.Amount, o.Asset.Name(), o.Date)
	if o.Was != "" {
		text += fmt.Sprintf(", instead of %s on %v", o.Was, o.WasDate)
	}
	if o.Obstacle != "" {
		return text + ", but " + o.Obstacle
	}
	if o.Derived {
		text += ", if no line between those dates is missing"
	}
	if o.Or != "" {
		text += ". If the file lists its newest line first, the amount is " + o.Or + "; the next statement will tell"
	}
	if o.Shared {
		text += ". The difference goes to " + o.Fund + ", so check the other funds' opening balances"
	}
	return text
}

// openingPlan is an [OpeningChange] with the entries that make it.
type openingPlan struct {
	OpeningChange
	book    *books.BookBalance
	account *ownAccount
	units   int64
	parts   []openingPart
}

// openingPart is the opening balance of one fund.
type openingPart struct {
	was     *entry // nil if it is new
	fund    string
	date    book.Date
	units   int64
	purpose string
}

// isOpening reports whether an entry is an opening balance. An opening entry that is matched with a
// statement line counts as a deposit instead.
func (a *ownAccount) isOpening(e *entry) bool { return e.kind == book.Opening && e.link == nil }

// currentOpening returns a plan that leaves an account's opening balances as they are.
func (ix *bookIndex) currentOpening(a *ownAccount) *openingPlan {
	p := &openingPlan{book: ix.balance, account: a}
	p.Account = a.Label
	p.Asset = a.Asset
	for _, e := range a.entries {
		if !a.isOpening(e) {
			continue
		}
		t := ix.openings[e.ref]
		switch {
		case e.date <= ix.balance.Closed:
			p.Obstacle = closedPeriod
		case len(t.Moves) > 1:
			p.Obstacle = "entry " + e.ref + " has several amounts. Cancel it, and enter them one by one"
		case slices.ContainsFunc(p.parts, func(o openingPart) bool { return o.fund == e.fund && o.units < 0 == (e.units < 0) }):
			p.Obstacle = "it has more than one opening balance for " + e.fund
		}
		p.parts = append(p.parts, openingPart{was: e, fund: e.fund, date: e.date, units: e.units, purpose: t.Purpose})
		p.units += e.units
		p.Was = a.Asset.Text(p.units)
		p.WasDate = e.date
	}
	return p
}

const closedPeriod = "that would change a closed period"

// planOpening returns the change that an account's first statement calls for, or nil. It never proposes
// an amount that merely makes the book agree: if the book begins before that statement, a difference is a gap.
func (ix *bookIndex) planOpening(a *ownAccount, fund string) *openingPlan {
	first, start := a.firstStatement(), a.firstDay()
	if first == nil || !isOwn(a.BookAccount) || a.hasEntriesBefore(first) {
		return nil
	}
	p := ix.currentOpening(a)
	if p.Was != "" && p.WasDate < start.AddDays(-1) {
		return nil
	}

	earlier, lines, leftOut := a.linesBefore(p.WasDate)
	units := p.units - earlier
	possible := a.openingsOf(first)
	p.Derived = len(possible) == 0
	if !p.Derived && !slices.Contains(possible, units) {
		units = possible[0]
		if len(possible) > 1 {
			p.Or = a.Asset.Text(possible[1])
		}
	}
	if lines > 0 && lines == leftOut || units == p.units && p.WasDate <= start {
		return nil
	}
	if units == 0 && p.isFirstDeposit(first) {
		return nil
	}
	p.moveTo(start, units, fund)
	return p
}

// isFirstDeposit reports whether the opening balance may be the line with which a new account began.
func (p *openingPlan) isFirstDeposit(first *feedImport) bool {
	return slices.ContainsFunc(first.rows, func(row importRow) bool {
		return row.Units == p.units && daysBetween(row.Date, p.WasDate) <= daysApart && p.account.byKey[row.Ref] == nil
	})
}

// hasEntriesBefore reports whether the account has entries that precede a file and match none of its
// rows.
func (a *ownAccount) hasEntriesBefore(file *feedImport) bool {
	return slices.ContainsFunc(within(a.entries, 0, file.first-1), func(e *entry) bool {
		if e.kind == book.Opening || e.link != nil || e.units == 0 || e.cleared == 0 || e.source != nil && a.imported(e) {
			return false
		}
		mayBeLine := func(row importRow) bool { return row.Units == e.units && row.Date.Sub(e.date) <= daysToSend }
		return a.imported(e) || !slices.ContainsFunc(file.rows, mayBeLine)
	})
}

// linesBefore returns the sum and the number of the lines that an opening balance dated day already
// includes, and how many of them are left out. Files that begin on or after that day do not count.
func (a *ownAccount) linesBefore(day book.Date) (units int64, lines, leftOut int) {
	feed, _ := feedOf(slices.DeleteFunc(slices.Clone(a.imports), func(i *feedImport) bool { return i.first >= day }))
	for _, f := range feed {
		if f.listings[0].date > day {
			continue
		}
		lines++
		switch l := a.stored[f.ref]; {
		case l != nil && l.LeftOut != "":
			leftOut++
		case l == nil || l.Repeats == "" && !a.inBatch(l):
			units += f.units
		}
	}
	return units, lines, leftOut
}

// moveTo makes the plan open the account with some amount before the day start. The difference goes to the
// given fund if that has an opening balance, and otherwise to an unrestricted one if possible.
func (p *openingPlan) moveTo(start book.Date, units int64, fund string) {
	if p.Date = start.AddDays(-1); p.Date == p.book.Closed {
		p.Date = start
	}
	var free []string
	for _, f := range p.book.Funds {
		if !f.Restricted && !f.Retired {
			free = append(free, f.Label)
		}
	}
	if fund == "" && len(free) > 0 {
		fund = free[max(0, slices.Index(free, books.GeneralFund))]
	}

	at := slices.IndexFunc(p.parts, func(o openingPart) bool { return o.fund == fund })
	if at < 0 {
		at = slices.IndexFunc(p.parts, func(o openingPart) bool { return slices.Contains(free, o.fund) })
	}
	if at < 0 && (p.parts == nil || units > p.units) {
		at = len(p.parts)
		p.parts = append(p.parts, openingPart{fund: fund})
	}
	taker := &p.parts[max(at, 0)]
	taker.units += units - p.units
	for i := range p.parts {
		p.parts[i].date = p.Date
		p.parts[i].purpose = openingPurpose
	}

	p.units = units
	p.Amount = p.Asset.Text(units)
	p.Fund = taker.fund
	p.Shared = slices.ContainsFunc(p.parts, func(o openingPart) bool { return o.fund != p.Fund })
	switch {
	case p.Date <= p.book.Closed:
		p.Obstacle = closedPeriod
	case p.Fund == "":
		p.Obstacle = "the import must say which fund it belongs to"
	case p.Shared && taker.units < 0 && units >= 0:
		p.Obstacle = "the other funds' opening balances are more than that. Correct those first"
	}
	p.ID = shortHash(fmt.Sprint(p.OpeningChange))[:8]
}

// equity returns the label of the account that opening balances come from, and the act that adds it if the
// book has none.
func (p *openingPlan) equity() (label string, missing []books.BookAct) {
	for _, a := range p.book.Accounts {
		if a.Class == book.Equity && a.Asset == p.Asset && !a.Retired && label != books.OpeningAccount {
			label = a.Label
		}
	}
	if label != "" {
		return label, nil
	}
	account := &books.NewAccount{Label: books.OpeningAccount, Class: string(book.Equity), Asset: string(p.Asset)}
	return account.Label, []books.BookAct{{Account: account}}
}

func (p *openingPlan) transaction(part openingPart) *books.NewTransaction {
	equity, _ := p.equity()
	t := &books.NewTransaction{
		Type:    string(book.Opening),
		Date:    part.date.String(),
		From:    equity,
		To:      p.account.ID.String(),
		Fund:    part.fund,
		Amount:  p.Asset.Text(max(part.units, -part.units)),
		Purpose: part.purpose,
	}
	if part.units < 0 {
		t.From, t.To = t.To, t.From
	}
	return t
}

// rehearsal returns acts with the plan's effect for a simulated batch, which cannot hold amendments. The
// plan may be nil.
func (p *openingPlan) rehearsal() []books.BookAct {
	if p == nil {
		return nil
	}
	_, acts := p.equity()
	for _, part := range p.parts {
		if part.units != 0 {
			acts = append(acts, books.BookAct{Post: p.transaction(part)})
		}
		if part.was != nil {
			acts = append(acts, books.BookAct{Post: reversal(p.book, part.was.ref, part.was.date)})
		}
	}
	return acts
}

// write amends the opening balances, and adds one only for a fund that has none. It reports whether an
// amendment was only proposed, because the book's approver must agree.
func (p *openingPlan) write(ctx context.Context, to books.Books) (proposed bool, err error) {
	if p.Obstacle != "" {
		return false, problem.Refuse(problem.ClassBad, "usage", "", "%s", DescribeOpening(p.OpeningChange))
	}
	_, acts := p.equity()
	for _, part := range p.parts {
		switch t := p.transaction(part); {
		case part.was == nil && part.units == 0:
		case part.was == nil:
			acts = append(acts, books.BookAct{Post: t})
		case part.units == 0:
			acts = append(acts, books.BookAct{Correct: &books.NewCorrection{Ref: part.was.ref, Cancel: true}})
		case part.units != part.was.units || part.date != part.was.date:
			acts = append(acts, books.BookAct{Correct: &books.NewCorrection{
				Ref:     part.was.ref,
				Date:    t.Date,
				Amount:  t.Amount,
				From:    t.From,
				To:      t.To,
				Purpose: &t.Purpose,
			}})
		}
	}

	for _, act := range acts {
		act.Book = p.book.ID.String()
		done, err := to.Act(ctx, act, nil)
		refused, isRefusal := errors.AsType[*problem.RefusedError](err)
		if isRefusal && act.Correct != nil && refused.Reason == string(book.ReasonNotApproved) {
			proposed = true // by an earlier confirmation
			continue
		}
		if err != nil {
			return proposed, fmt.Errorf("setting the opening balance of %s: %w", p.Account, err)
		}
		proposed = proposed || done.Action == book.ActionPropose
	}
	return proposed, nil
}

const openingProposed = "the change to the opening balance needs an approval, and is proposed. Confirm it again once it is approved"

// proposeOpening finds the change to the opening balance that the file calls for. If the user has
// confirmed the change, the lines are classified as if it had been made.
func (s *statement) proposeOpening() {
	file := s.file.listed
	if file == nil {
		return
	}
	first := s.account.firstStatement()
	showsOrder := first.PossibleOpenings != nil && len(s.account.openingsOf(first)) == 1
	if file != first && file.first != s.account.firstDay() && !showsOrder {
		return
	}
	p := s.planOpening(s.account, s.file.Fund)
	if p == nil {
		return
	}
	s.out.Opening = &p.OpeningChange
	if !s.in.Opening || p.Obstacle != "" {
		return
	}

	p.Confirmed = true
	s.opening = p
	for _, part := range p.parts {
		s.pending.add(s.account, part.fund, part.date, part.units)
		if part.was != nil {
			part.was.taken = true
			s.pending.add(s.account, part.fund, part.was.date, -part.was.units)
		}
	}
}

// warnOfNoOpening explains why an account's first statement gives no opening balance, if one was asked
// for and the account seems to need it.
func (s *statement) warnOfNoOpening() {
	a := s.account
	file := s.file.listed
	if !s.in.Opening || s.out.Opening != nil || file == nil || file.Closing == nil || file != a.firstStatement() {
		return
	}
	if slices.ContainsFunc(a.entries, a.isOpening) || s.out.Held != nil && s.out.Held.Explained() {
		return
	}

	var reason string
	switch {
	case file.Closing.Later:
		reason = "its balance is from a later day than its lines"
	case a.hasEntriesBefore(file):
		reason = "the book has earlier entries"
	default:
		return
	}
	s.out.Warnings = append(s.out.Warnings, fmt.Sprintf(
		"this file gives no opening balance, because %s. If %s held money before its first entry, add an opening balance yourself",
		reason, a.Label))
}

// writeOpening makes the confirmed change to the opening balance, if there is one.
func (s *statement) writeOpening(ctx context.Context) error {
	if s.opening == nil {
		return nil
	}
	proposed, err := s.opening.write(ctx, s.Books)
	if proposed {
		s.out.Opening.Confirmed = false
		s.out.Warnings = append(s.out.Warnings, openingProposed)
		s.opening = nil
		s.compareHeld(s.file.listed)
	}
	return err
}

func (in *Inbox) isOpening(id string) bool {
	return slices.ContainsFunc(in.Openings, func(o OpeningChange) bool { return o.ID == id })
}

// acceptOpenings makes the changes to opening balances that d accepts.
func (t *Treasury) acceptOpenings(ctx context.Context, d *Decisions, out *Decided) error {
	ix, err := t.indexInbox(ctx, d.BookQuestion, nil)
	if err != nil {
		return err
	}
	for _, a := range ix.own {
		p := ix.planOpening(a, "")
		if p == nil || !slices.Contains(d.Accept, p.ID) {
			continue
		}
		p = ix.planOpening(a, d.Change.Fund)
		if p.book, err = t.Books.Balance(ctx, ix.question, nil); err != nil { // an earlier plan may have added an account
			return err
		}

		proposed, err := p.write(ctx, t.Books)
		if err != nil {
			return err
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
func (ix *bookIndex) withdrawOpening(ctx context.Context, a *ownAccount) error {
	p := ix.currentOpening(a)
	if !slices.ContainsFunc(p.parts, func(o openingPart) bool { return o.purpose == openingPurpose }) {
		return nil
	}
	ix, err := ix.indexAll(ctx, ix.question, ix.balance, nil) // without the lines that were undone
	if err != nil {
		return err
	}
	a = ix.byAlias[a.ID.String()]

	if next := a.firstStatement(); next != nil && len(a.openingsOf(next)) == 1 {
		if a.hasEntriesBefore(next) { // the book still begins earlier
			return nil
		}
		p.moveTo(a.firstDay(), a.openingsOf(next)[0], "")
	} else {
		for i := range p.parts {
			ix.restoreTyped(a, &p.parts[i])
		}
	}

	_, err = p.write(ctx, ix.Books)
	if errors.As(err, new(*problem.RefusedError)) {
		return nil
	}
	return err
}

// restoreTyped sets an opening balance to its newest version that no statement gave, or else to zero.
func (ix *bookIndex) restoreTyped(a *ownAccount, part *openingPart) {
	if part.purpose != openingPurpose {
		return
	}
	part.units = 0
	for _, ref := range ix.openings[part.was.ref].Replaces {
		if t := ix.openings[ref]; t.Purpose != openingPurpose && len(t.Moves) == 1 {
			part.date = t.Day()
			part.purpose = t.Purpose
			if part.units = t.Moves[0].Units; t.Moves[0].From == a.Label {
				part.units = -part.units
			}
			return
		}
	}
}
