package books

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/problem/ignored"
	"pyvnode/node/core/records"
)

// NewOpening corrects an account's opening entries, so that the book agrees with the account's stated
// balances. If Amount is set, it is first recorded as a stated balance. A correction that needs an
// approval is proposed instead. Once it is approved, a request with a new header makes it.
type NewOpening struct {
	Account string `json:"account"`
	Amount  string `json:"amount,omitempty"` // what the account held for Fund on Date; a debt is negative
	Fund    string `json:"fund,omitempty"`
	Date    string `json:"date,omitempty"` // default: that of the balance that it replaces, or else today
	// Total means that Amount is a statement's balance for all funds together. The part that the
	// other funds do not hold belongs to Fund.
	Total bool `json:"total,omitempty"`
	// Withdraw withdraws the [book.Held] notes with the account's stated balances, and leaves its
	// opening entries unchanged.
	Withdraw bool `json:"withdraw,omitempty"`

	Import *OpeningImport `json:"import,omitempty"`
}

// OpeningImport tells a [NewOpening] about the import of a statement.
type OpeningImport struct {
	Pending []PendingMovement `json:"pending,omitempty"` // the lines that it is about to book
	// Undone is the first day of a statement whose import was undone. If the account's stated total
	// is dated on or before that day, it is withdrawn.
	Undone book.Date `json:"undone,omitempty"`
	// Unnoted means that the undone import was made by a release that wrote no notes for opening balances.
	Unnoted bool `json:"unnoted,omitempty"`
}

// PendingMovement is a change to a fund's balance that is not in the book yet.
type PendingMovement struct {
	Fund  string    `json:"fund,omitempty"` // empty if it is not known
	Date  book.Date `json:"date"`
	Units int64     `json:"units"`
}

// openingPlan holds the state of a [NewOpening].
type openingPlan struct {
	*report.Opening
	v      *bookView
	notes  []*book.Held
	stated *book.Held // the fund's balance that the request gives, if it is new
	redate bool
	wanted []report.WantedOpening

	opensFund  bool      // the fund had neither an opening entry nor a stated balance
	reconciled book.Date // see [bookView.openingCorrection]
}

// setOpening carries out a [NewOpening]. A dry run only reads the book, so a check can use it.
func (k *Local) setOpening(ctx context.Context, a *BookAct, p problem.Progress) (*BookActed, error) {
	if done, err := k.writtenBefore(ctx, a); done != nil || err != nil {
		return done, err
	}

	out := &BookActed{
		DryRun:   a.DryRun,
		Action:   book.ActionHeld,
		Balances: []BalanceChange{},
		Warnings: []string{},
		MustCite: []records.Place{},
	}

	var w openingRecords
	err := k.view(ctx, a.Book, p, func(v *bookView) error {
		plan, err := v.planOpening(a.Opening)
		if err != nil {
			return err
		}
		plan.describe(a.Opening, out)
		if a.DryRun {
			return nil
		}
		w, err = plan.records(out.Opening)
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := k.writeOpening(ctx, a, w, out, p); err != nil {
		return nil, err
	}
	return out, nil
}

func (v *bookView) planOpening(n *NewOpening) (*openingPlan, error) {
	accounts := v.accounts("", book.Holding, book.Payable, book.Liability, book.Receivable)
	account, err := v.findOne("account", "", n.Account, accounts)
	if err != nil {
		return nil, err
	}
	p := &openingPlan{v: v, Opening: v.clearing().Openings(map[record.ContentID]book.Date{account: endOfDays})[account]}
	if p.Opening == nil || v.isIssue(p.Opening) {
		return nil, problem.Refuse(problem.ClassFailure, "usage", "correct its entries instead",
			"%s has no opening balance: its balance was brought forward or issued", v.Label(account))
	}

	if n.Withdraw {
		p.withdrawAll()
		return p, nil
	}
	states := n.Amount != ""
	if n.Import != nil {
		if err := p.addPending(n.Import.Pending); err != nil {
			return nil, err
		}
	}
	if n.Import != nil && n.Import.Undone != 0 {
		states = p.undo(n.Import, states) && states
		if !p.redate {
			return p, nil
		}
	}
	if states {
		if err := p.state(n); err != nil {
			return nil, err
		}
	}

	p.wanted = p.Wanted(p.redate)
	hasPending := n.Import != nil && len(n.Import.Pending) > 0
	if !p.Noted && !hasPending && slices.ContainsFunc(p.wanted, report.WantedOpening.Changes) {
		p.reconciled = report.ReviewOf(v.Book).AgreesUntil(account)
	}
	return p, nil
}

// note adds a [book.Held] note with a stated balance to the plan, and applies it to p.Opening. A zero
// fact withdraws the balance that was stated before.
func (p *openingPlan) note(fund record.ContentID, fact report.Fact, total bool) {
	note := &book.Held{Account: p.Account, Fund: fund, Date: fact.Date, Units: fact.Units, Total: total}
	p.Apply(note)
	p.notes = append(p.notes, note)
}

func (p *openingPlan) withdrawAll() {
	if p.Total.Date != 0 {
		p.note(p.Rest, report.Fact{}, true)
	}
	for _, f := range p.Funds {
		if f.Fact.Noted {
			p.note(f.Fund, report.Fact{}, false)
		}
	}
}

func (p *openingPlan) addPending(all []PendingMovement) error {
	funds := p.v.funds()
	for _, m := range all {
		if m.Date == 0 || m.Units < -book.MaxUnits || m.Units > book.MaxUnits {
			return problem.Refuse(problem.ClassUsage, "usage", "", "a pending movement needs a date, and an amount that can be booked")
		}
		movement := report.Movement{Fund: p.Rest, Day: m.Date, Cleared: m.Date, Units: m.Units, Imported: true}
		if fund, err := p.v.findOne("fund", "", m.Fund, funds); err == nil { // otherwise the line waits for its fund
			movement.Fund = fund
		}
		p.Movements = append(p.Movements, movement)
	}
	return nil
}

// undo withdraws the stated total that came from a statement whose import was undone, and reports
// whether there was one. replaced means that the next statement supplies a new total. Otherwise undo
// restores the balance that the treasurer had typed in, if the total had overridden it.
func (p *openingPlan) undo(of *OpeningImport, replaced bool) (withdrawn bool) {
	if of.Unnoted && !p.Noted && p.Total.Date == 0 {
		for _, f := range p.Funds {
			fromStatement := len(f.Entries) == 1 && p.v.Body(f.Entries[0]).Purpose == report.OldStatementPurpose
			if fromStatement && (f.Fund == p.Rest || len(p.Funds) == 1) {
				p.Rest = f.Fund
				p.Total = f.Fact
				f.Fact = report.Fact{}
			}
		}
	}
	p.redate = p.Noted || p.Total.Date != 0
	if p.Total.Date == 0 || p.Total.Date > of.Undone {
		return false
	}

	p.note(p.Rest, report.Fact{}, true)
	if rest := p.Of(p.Rest); !replaced && rest.Fact.Date == 0 && rest.Withdrawn.Date != 0 {
		p.note(p.Rest, rest.Withdrawn, false)
	}
	return true
}

// state adds the balance in a request to the plan, as a stated balance.
func (p *openingPlan) state(n *NewOpening) (err error) {
	fact := report.Fact{Noted: true}
	if fact.Units, err = ParseBalance(p.v.asset(p.Account), n.Amount); err != nil {
		return err
	}
	fund := p.Rest
	if n.Fund != "" || !n.Total {
		if fund, err = p.v.findOne("fund", "fund", n.Fund, p.v.funds()); err != nil {
			return err
		}
	}
	was := p.Of(fund).Fact
	fact.Date = cmp.Or(was.Date, p.Total.Date, book.DateOf(time.Now()))
	if n.Date != "" {
		if fact.Date, err = readDate(n.Date); err != nil {
			return err
		}
	}

	switch {
	case n.Total:
		p.stateTotal(fund, fact)
	case p.Of(fund).Repeated():
		return problem.Refuse(problem.ClassFailure, "already", "cancel all but one of them first",
			"%s has more than one opening balance for %s", p.v.Label(p.Account), p.v.Label(fund))
	case fact != was:
		p.redate = was.Date != 0 && was.Date < fact.Date
		p.opensFund = was.Date == 0 && p.Of(fund).Entries == nil
		p.note(fund, fact, false)
		p.stated = p.notes[len(p.notes)-1]
	}
	return nil
}

// stateTotal adds a statement's balance to the plan as the account's total, unless the book already
// has a total from an earlier statement.
func (p *openingPlan) stateTotal(fund record.ContentID, fact report.Fact) {
	if p.Total == fact || (p.Total.Noted && p.Total.Date < fact.Date) {
		return
	}
	// p.Rest is the fund that gets the part of the total that no other fund accounts for. Normally
	// the import's default fund takes over that role. But p.Rest keeps it if the account already
	// has a total, if p.Rest already has opening entries, or if the default fund has an older
	// stated balance of its own.
	precedes := func(own report.Fact) bool { return own.Date != 0 && own.Date < fact.Date }
	if p.Total.Date != 0 || p.Of(p.Rest).Entries != nil || precedes(p.Of(fund).Fact) {
		fund = p.Rest
	}
	rest := p.Of(fund)
	own := rest.Fact
	if precedes(own) {
		// The fund's own balance is older than the statement, so it is kept. Entries between the two
		// dates may be missing, and the statement cannot show whether they are.
		return
	}
	if own.Date != 0 && !own.Noted {
		p.note(fund, own, false)
	}
	p.note(fund, fact, true)

	// If the fund's own balance is dated on or before the statement's first day, no missing entry can
	// explain a contradiction between them. The statement wins, and that balance is withdrawn.
	contradicted := func(w report.WantedOpening) bool { return w.Of == rest && w.Off != 0 }
	if own.Date <= fact.Date.AddDays(1) && slices.ContainsFunc(p.Wanted(false), contradicted) {
		p.note(fund, report.Fact{}, false)
	}
}

func (p *openingPlan) describe(n *NewOpening, out *BookActed) {
	v := p.v
	out.Book = v.BookName
	out.Opening = v.openingCorrection(p.Opening, p.wanted, p.reconciled)
	out.What = fmt.Sprintf("the opening entries of %s stay as they are", v.Label(p.Account))
	if out.Opening != nil {
		out.What = out.Opening.Text
	}

	if note := p.stated; note != nil {
		out.What = fmt.Sprintf("%s held %s for %s on %s, so %s",
			v.Label(p.Account), v.money(v.asset(p.Account), note.Units), v.Label(note.Fund), v.words.Day(note.Date), out.What)
	}

	states := n.Amount != "" && !n.Withdraw
	effects := ignored.Effects{"amount": states, "fund": states, "date": states, "total": states, "import": !n.Withdraw}
	out.Warnings = append(out.Warnings, effects.Warnings(n)...)
	for _, s := range v.statedBalances(p.Opening, p.wanted) {
		if s.Booked != "" {
			out.Warnings = append(out.Warnings, describeContradiction(s))
		}
	}
}
