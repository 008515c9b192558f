package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
)

// In the amounts of this file, a debt or an overdraft is negative.

// StatedBalance is the fact behind an opening balance: what an account held on a day.
type StatedBalance struct {
	Account string     `json:"account"`
	Fund    string     `json:"fund,omitempty"` // empty for a statement's balance, which covers all funds
	Asset   book.Asset `json:"asset"`
	Date    book.Date  `json:"date"`
	Amount  string     `json:"amount"`
	// Booked is the book's figure for that day, if no opening entry can make it equal to Amount.
	Booked string `json:"booked,omitempty"`
}

// OpeningCorrection is the change to an account's opening entries that keeps its stated balances true.
type OpeningCorrection struct {
	AccountID record.ContentID `json:"account_id"`
	Account   string           `json:"account"`
	Asset     book.Asset       `json:"asset"`
	Date      book.Date        `json:"date"`
	// Amount is the total of all funds.
	Amount  string    `json:"amount"`
	Was     string    `json:"was,omitempty"` // empty if the account has no opening entry
	WasDate book.Date `json:"was_date,omitempty"`
	// Rest is the fund that gets the part of the balance that no other fund has.
	Rest     string        `json:"rest"`
	Shared   bool          `json:"shared,omitempty"`   // other funds have opening balances too
	Parts    []OpeningPart `json:"parts"`              // the funds that change
	Obstacle string        `json:"obstacle,omitempty"` // why the change cannot be made
	Text     string        `json:"text"`
}

// OpeningPart is one fund's part of an [OpeningCorrection].
type OpeningPart struct {
	Fund     string    `json:"fund"`
	Date     book.Date `json:"date"`
	Units    int64     `json:"units"`
	WasDate  book.Date `json:"was_date,omitempty"`
	WasUnits int64     `json:"was_units,omitempty"`
}

// checkOpenings adds the stated balances to a check, and the corrections that they call for.
func (v *bookView) checkOpenings(review *report.Review, out *BookCheck) {
	for _, id := range v.Made() {
		o := review.Openings[id]
		if o == nil || v.Retired(id) || v.isIssue(o) {
			continue
		}
		wanted := o.Wanted(false)
		out.Stated = append(out.Stated, v.statedBalances(o, wanted)...)
		if c := v.openingCorrection(o, wanted, review.AgreesUntil(id)); c != nil {
			out.OpeningCorrections = append(out.OpeningCorrections, *c)
		}
	}
}

// isIssue reports whether an account's opening entries record the issue of a resource. Such entries
// have the type of an opening entry, but do not state a balance.
func (v *bookView) isIssue(o *report.Opening) bool {
	return slices.ContainsFunc(o.Funds, func(f *report.FundOpening) bool {
		return f.Entries != nil && len(v.openingKeys(v.Body(f.Entries[0]))) == 0
	})
}

func (v *bookView) statedBalances(o *report.Opening, wanted []report.WantedOpening) (all []StatedBalance) {
	asset := v.asset(o.Account)
	add := func(fund string, fact report.Fact, off int64) {
		if fact.Date == 0 {
			return
		}
		s := StatedBalance{Account: v.Label(o.Account), Fund: fund, Asset: asset, Date: fact.Date, Amount: asset.Text(fact.Units)}
		if off != 0 {
			s.Booked = asset.Text(fact.Units - off)
		}
		all = append(all, s)
	}

	add("", o.Total, 0)
	for _, w := range wanted {
		add(v.Label(w.Of.Fund), w.Of.Fact, w.Off)
	}
	return all
}

// describeContradiction describes a stated balance that the book cannot reach.
func describeContradiction(s StatedBalance) string {
	return fmt.Sprintf("%s was said to hold %s %s for %s on %v, but the statements and entries lead to %s. "+
		"Enter what is missing up to that day, or correct that opening balance",
		s.Account, s.Amount, s.Asset.Name(), s.Fund, s.Date, s.Booked)
}

// openingCorrection describes the change from an account's opening entries to the wanted ones. It
// returns nil if they are the same. reconciled is the latest day on which the account agrees with a
// statement.
func (v *bookView) openingCorrection(o *report.Opening, wanted []report.WantedOpening, reconciled book.Date) *OpeningCorrection {
	c := &OpeningCorrection{AccountID: o.Account, Account: v.Label(o.Account), Asset: v.asset(o.Account), Rest: v.Label(o.Rest)}
	var units, was int64
	var reasons []string
	for _, w := range wanted {
		f := w.Of
		units += w.Units
		was += f.Units
		c.WasDate = max(c.WasDate, f.Date)
		c.Shared = c.Shared || (f.Fund != o.Rest && f.Fact.Date != 0)
		if !w.Changes() {
			continue
		}

		c.Date = min(cmp.Or(c.Date, w.Date), w.Date)
		c.Parts = append(c.Parts, OpeningPart{Fund: v.Label(f.Fund), Date: w.Date, Units: w.Units, WasDate: f.Date, WasUnits: f.Units})
		reasons = append(reasons, v.describeWanted(o, w))
		switch {
		case f.Closed || (w.Units != 0 && w.Date <= v.Closed()):
			c.Obstacle = "that would change a closed period. " + v.closedRemedy(o, wanted)
		case v.Fund(f.Fund) == nil:
			c.Obstacle = "the import must say which fund it belongs to"
		case v.Retired(f.Fund):
			c.Obstacle = "the fund " + v.Label(f.Fund) + " is retired"
		}
	}
	if c.Parts == nil {
		return nil
	}

	// A balance that is only inferred from an opening entry may be wrong, because the entry may have
	// been meant as an addition. So do not change the amount of an account that agrees with the bank.
	inferred := !o.Noted && o.Total.Date == 0
	if inferred && units != was && reconciled >= c.WasDate {
		c.Obstacle = v.reconciledObstacle(o, wanted, reconciled)
	}

	c.Amount = c.Asset.Text(units)
	if c.WasDate != 0 {
		c.Was = c.Asset.Text(was)
	}
	c.Text = fmt.Sprintf("%s should open with %s on %s (%s)",
		c.Account, v.money(c.Asset, units), v.words.Day(c.Date), strings.Join(reasons, "; "))
	if c.Obstacle != "" {
		c.Text += ", but " + c.Obstacle
	}
	return c
}

// closedRemedy says how to make a correction that belongs in a closed period. It lists the steps
// for all funds at once, because the check would give wrong advice if it ran again after only some
// of them.
func (v *bookView) closedRemedy(o *report.Opening, wanted []report.WantedOpening) string {
	var steps []string
	for _, w := range wanted {
		if !w.Changes() {
			continue
		}
		step := v.remedyStep(o, w)
		if step == "" {
			return "No amendment is known to correct it. If a balance that you stated is wrong, correct that. " +
				"Otherwise ask your examiner how to show the difference"
		}
		steps = append(steps, step)
	}
	return "To correct it in the open period, " + strings.Join(steps, ", and also ")
}

// remedyStep says how to get a fund's wanted opening entry by hand. It returns "" if it knows no way.
func (v *bookView) remedyStep(o *report.Opening, w report.WantedOpening) string {
	f := w.Of
	amount := v.words.Amount(v.asset(o.Account).Text(max(w.Units, -w.Units)))
	if f.Entries == nil && w.Units > 0 && v.Fund(f.Fund) != nil {
		return fmt.Sprintf("enter an opening balance of %s for %s and then amend that entry’s date to %s",
			amount, v.Label(f.Fund), v.words.Day(w.Date))
	}

	changesSign := w.Units != 0 && (w.Units < 0) != (f.Units < 0)
	if len(f.Entries) != 1 || len(v.Body(f.Entries[0]).Moves) != 1 || changesSign {
		return ""
	}
	ref := v.Body(f.Entries[0]).Ref
	if w.Units == 0 {
		return "cancel entry " + ref
	}
	return fmt.Sprintf("amend entry %s to %s on %s", ref, amount, v.words.Day(w.Date))
}

// reconciledObstacle explains that a correction would make an account disagree with a statement that
// it agrees with now. The text lists the balances to state so that the book's figures stay as they
// are.
func (v *bookView) reconciledObstacle(o *report.Opening, wanted []report.WantedOpening, reconciled book.Date) string {
	var balances []string
	for _, w := range wanted {
		if f := w.Of; f.Fact.Date != 0 && w.Units != f.Units {
			booked := f.Fact.Units - w.Off + f.Units - w.Units
			balances = append(balances, fmt.Sprintf("%s for %s on %s",
				v.words.Amount(v.asset(o.Account).Text(booked)), v.Label(f.Fund), v.words.Day(f.Fact.Date)))
		}
	}
	return fmt.Sprintf("it would then no longer agree with its statement of %s. If the book is right, correct the opening balance to %s",
		v.words.Day(reconciled), strings.Join(balances, ", and to "))
}

func (v *bookView) describeWanted(o *report.Opening, w report.WantedOpening) string {
	amount := func(units int64) string { return v.words.Amount(v.asset(o.Account).Text(units)) }
	f := w.Of
	text := amount(w.Units) + " for " + v.Label(f.Fund)
	if f.Entries != nil && w.Units == f.Units {
		return text + ", moved from " + v.words.Day(f.Date)
	}
	if f.Entries != nil {
		text += fmt.Sprintf(" instead of %s on %s", amount(f.Units), v.words.Day(f.Date))
	}

	entryStatesFact := f.Fact.Date == w.Date && f.Fact.Units == w.Units
	switch {
	case f.Fact.Date == 0 && o.Total.Date != 0:
		return text + fmt.Sprintf(", so that the account has its statement’s %s on %s", amount(o.Total.Units), v.words.Day(o.Total.Date))
	case f.Fact.Date == 0 || w.Off != 0 || entryStatesFact:
		return text
	case f.Fact.Date == f.Date && f.Fact.Units == f.Units:
		return text + ", which already includes the earlier entries"
	}
	return text + fmt.Sprintf(", so that it has %s on %s", amount(f.Fact.Units), v.words.Day(f.Fact.Date))
}

// earlierEntryWarnings warns if a new transaction precedes an opening balance, which already includes it.
func (v *bookView) earlierEntryWarnings(t *book.Transaction) (warnings []string) {
	if t.Type == book.Opening || !v.hasOpeningAfter(t.Date) {
		return nil
	}
	all := v.clearing().Openings(nil)
	for _, m := range t.Moves {
		for _, account := range []record.ContentID{m.From, m.To} {
			o := all[account]
			if o == nil || v.isIssue(o) {
				continue
			}
			if day := cmp.Or(o.Of(m.Fund).Fact.Date, o.Of(o.Rest).Fact.Date, o.Total.Date); t.Date < day {
				warnings = append(warnings, fmt.Sprintf(
					"the opening balance of %s on %s already includes this. When the earlier entries are in, confirm its correction",
					v.Label(account), v.words.Day(day)))
				delete(all, account)
			}
		}
	}
	return warnings
}

// keptFactWarnings warns if a reversal cancels an opening entry whose stated balance is also kept in
// a note. The note stays in force, so the book's check would ask for the entry to be made again.
func (v *bookView) keptFactWarnings(t *book.Transaction) (warnings []string) {
	if t.Type != book.Correction || t.Target == nil {
		return nil
	}
	target, ok := v.FindID(*t.Target)
	if !ok || v.Body(target).Type != book.Opening {
		return nil
	}

	all := v.clearing().Openings(nil)
	for _, key := range v.openingKeys(v.Body(target)) {
		o := all[key.Account]
		if o == nil {
			continue
		}
		// Do not warn if the check of opening balances has told the user to reverse this entry.
		isAskedFor := func(w report.WantedOpening) bool { return w.Of.Fund == key.Fund && w.Of.Closed && w.Changes() }
		if f := o.Of(key.Fund); f.Fact.Noted && len(f.Entries) == 1 && !slices.ContainsFunc(o.Wanted(false), isAskedFor) {
			warnings = append(warnings, fmt.Sprintf(
				"%s is still said to have held %s for %s on %s. If that is wrong, correct the opening balance too, "+
					"or the check will ask for this entry again",
				v.Label(key.Account), v.money(v.asset(key.Account), f.Fact.Units), v.Label(key.Fund), v.words.Day(f.Fact.Date)))
		}
	}
	return warnings
}

// overdraftHint says what to do about a record that an account refuses for lack of money.
func (v *bookView) overdraftHint(body any) string {
	const hint = "take less, or from another account or fund"
	t, ok := body.(*book.Transaction)
	if !ok || t.Type == book.Opening || t.Type == book.Correction || !v.hasOpeningAfter(t.Date) {
		return hint
	}
	return hint + ". If this precedes the account's opening balance, first correct that to the amount and date from before this entry"
}

// hasOpeningAfter reports whether the book has an opening entry dated after day. Callers use it to
// avoid the slower search for stated balances.
func (v *bookView) hasOpeningAfter(day book.Date) bool {
	for i := range v.Transactions() {
		if t := v.Body(i); t.Date > day && t.Type == book.Opening {
			return true
		}
	}
	return false
}
