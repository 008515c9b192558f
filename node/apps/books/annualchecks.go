package books

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/language"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/paper"
)

// inEnglish formats the dates and amounts of the printed annual report.
var inEnglish = sync.OnceValue(func() paper.Words { return paper.Words{Format: locale.FormatOf(language.English)} })

func printedMoney(amount string, a book.Asset) string {
	return paper.Money(inEnglish(), amount, a.Name())
}

// Sentence turns a message into a sentence for [AnnualAccounts].
func Sentence(message string) string {
	first, size := utf8.DecodeRuneInString(message)
	return string(unicode.ToUpper(first)) + message[size:] + "."
}

func addSentence(list *[]string, format string, args ...any) {
	*list = append(*list, Sentence(fmt.Sprintf(format, args...)))
}

func (d Days) contains(day book.Date) bool { return d.Since <= day && day <= d.Until }

// reviewEntries counts the year's payments without a receipt, and lists its fund changes and
// corrections that involve restricted money.
func (v *bookView) reviewEntries(review *report.Review, out *BookReport) {
	missing := 0
	notes := map[book.Date][]string{}
	for i := range v.Transactions() {
		if !out.contains(v.Body(i).Date) {
			continue
		}
		t := v.Transaction(i)
		if v.lacksReceipt(&t) {
			missing++
		}
		if note := v.restrictedChange(&t); note != "" && !v.onlyMovesOpening(review, &t) {
			notes[t.Date] = append(notes[t.Date], note)
		}
	}

	for _, day := range slices.Sorted(maps.Keys(notes)) {
		out.Annual.Notes = append(out.Annual.Notes, notes[day]...)
	}
	if missing > 0 {
		addSentence(&out.Annual.Concerns, "%s no receipt", problem.Plural(missing, "payment has", "payments have"))
	}
}

// noteTakeovers names each takeover that dropped a transaction of the year, which the figures leave out.
func (v *bookView) noteTakeovers(out *BookReport) {
	for _, t := range v.takeovers() {
		if slices.ContainsFunc(t.dropped, out.contains) {
			out.Annual.Notes = append(out.Annual.Notes, t.text+".")
		}
	}
}

// onlyMovesOpening reports whether t only recalculates an opening entry, as happens when older
// transactions are added to the book. That takes no money from any fund, so the annual report need
// not mention it.
//
// t must be an opening entry or the reversal of one. The balances that the treasurer stated for it
// must be recorded in [book.Held] notes, and must not have been changed since.
func (v *bookView) onlyMovesOpening(review *report.Review, t *book.Posted) bool {
	of := t.Transaction
	if t.Type == book.Correction {
		i, _ := v.FindID(*t.Target)
		of = v.Body(i)
	}
	keys := v.openingKeys(of)
	return len(keys) > 0 && !slices.ContainsFunc(keys, func(key openingKey) bool {
		o := review.Openings[key.Account]
		return o == nil || !o.Noted || o.Restated(o.Of(key.Fund)) != 0
	})
}

// restrictedChange describes a fund change or correction that involves a restricted fund. It returns
// "" for any other transaction.
func (v *bookView) restrictedChange(t *book.Posted) string {
	if t.Type != book.FundChange && t.Type != book.Correction && t.Replaces == nil {
		return ""
	}
	moves := v.postings(t)
	at := slices.IndexFunc(moves, func(m book.Move) bool { return v.Fund(m.Fund).Restricted })
	if at < 0 {
		return ""
	}

	asset := v.asset(moves[at].From)
	amount, fund := printedMoney(asset.Text(moves[at].Units), asset), v.Label(moves[at].Fund)
	var text string
	switch t.Type {
	case book.FundChange:
		from, to := moves[0], moves[len(moves)-1]
		if v.Account(from.From).Class != book.Holding {
			from, to = to, from
		}
		text = fmt.Sprintf("%s moved from %s to %s", amount, v.Label(from.Fund), v.Label(to.Fund))
	case book.Correction:
		text = fmt.Sprintf("A correction cancelled an entry of %s in %s", amount, fund)
	default:
		text = fmt.Sprintf("A correction entered %s in %s", amount, fund)
	}

	text += fmt.Sprintf(", dated %s (entry %s).", inEnglish().Day(t.Date), t.Ref)
	if t.Purpose != "" && t.Purpose != report.OldStatementPurpose {
		text += " The treasurer wrote: “" + t.Purpose + "”"
	}
	return text
}

// addChecks puts the findings of a book's check into the words of an annual report.
func (r *BookReport) addChecks(c *BookCheck) {
	a := r.Annual
	minor := a.Concerns
	a.Concerns = nil
	c.LimitToPeriod(r.Days)

	others := *c
	others.Assertions, others.Shortfalls, others.Stale, others.Overdue = nil, nil, nil, nil
	others.Misdated = slices.DeleteFunc(slices.Clone(c.Misdated), func(e MisdatedEntry) bool { return !r.contains(e.Date) })
	for _, finding := range others.Findings() {
		addSentence(&a.Concerns, "%s: %s", finding[0], finding[1])
	}
	r.checkStatements(c)
	r.checkYearEnd()
	r.checkShortfalls(c)
	for _, o := range c.Overdue {
		addSentence(&a.Concerns, "%s in %s is overdue for paying out. The oldest of it was due by %s",
			printedMoney(o.Amount, o.Asset), o.Fund, inEnglish().Day(o.Due))
	}

	for _, text := range c.ExplainedFindings() {
		// The text ends with the quoted explanation, so it gets no further full stop.
		a.Notes = append(a.Notes, strings.TrimSuffix(Sentence(text), "."))
	}

	a.Concerns = append(a.Concerns, minor...)
	if a.Closed {
		addSentence(&a.Passed, "the year is closed, so its figures are final")
	}
}

// checkStatements reports the reconciliations and uncleared entries that need attention.
func (r *BookReport) checkStatements(c *BookCheck) {
	concerns := &r.Annual.Concerns
	for _, a := range c.Assertions {
		switch day := inEnglish().Day(a.Date); {
		case !a.Unexplained():
		case a.ChangedBy != nil:
			addSentence(concerns, "%s has changed since it was reconciled to %s: see %s", a.Account, day, listRefs(*a.ChangedBy)+c.details(*a.ChangedBy...))
		case !r.reconcilesWith(a):
			addSentence(concerns, "%s does not agree with its statement of %s: it is off by %s %s",
				a.Account, day, inEnglish().Amount(strings.TrimPrefix(a.Difference, "-")), a.Asset.Name())
		}
	}
	for _, e := range c.Stale {
		addSentence(concerns, "%s has still not cleared in %s", describeUncleared(e), e.Account)
	}
}

// checkYearEnd adds the conclusions of the bank reconciliations.
func (r *BookReport) checkYearEnd() {
	a := r.Annual
	for _, one := range a.Reconciliations {
		if one.Agrees {
			a.Passed = append(a.Passed, Sentence(one.Text))
		} else {
			a.Concerns = append(a.Concerns, Sentence(one.Text))
		}
		for _, text := range wrongPeriodWarnings(one) {
			a.Concerns = append(a.Concerns, Sentence(text))
		}
	}
}

// reconcilesWith reports whether one of the report's reconciliations starts from an assertion.
func (r *BookReport) reconcilesWith(a BookAssertion) bool {
	return slices.ContainsFunc(r.Annual.Reconciliations, func(one BankReconciliation) bool {
		return one.Account == a.Account && one.Asset == a.Asset && one.StatementDate == a.Date
	})
}

func describeUncleared(e UnclearedEntry) string {
	return printedMoney(e.Amount, e.Asset) + " of " + inEnglish().Day(e.Date)
}

// checkShortfalls reports the shortfalls that touch the year, and the kinds of which it had none.
func (r *BookReport) checkShortfalls(c *BookCheck) {
	a := r.Annual
	found := map[string]bool{}
	explained := explainedIDs(c)
	for _, s := range c.Shortfalls {
		switch text := Sentence(describeShortfall(inEnglish(), &s) + c.details(s.CoveredBy)); {
		case s.Verified:
			a.Notes = append(a.Notes, text)
		case explained[shortfallFinding(s).id]:
			// The notes already describe this shortfall, together with its explanation.
			found[s.Kind] = true
		default:
			a.Concerns = append(a.Concerns, text)
			found[s.Kind] = true
		}
	}

	overLimit := slices.ContainsFunc(c.ReportedBreaches(), func(b BookBreach) bool { return b.Kind == book.Overdrawn })
	if !found[report.Overdrawn] && !overLimit {
		addSentence(&a.Passed, "no account ended a day below zero, or below its agreed limit")
	}
	if !slices.ContainsFunc(a.Funds, func(f AnnualFund) bool { return f.Restricted }) {
		return
	}
	if !found[report.Overspent] {
		addSentence(&a.Passed, "no restricted fund spent more than it held")
	}
	if !found[report.Borrowed] {
		addSentence(&a.Passed, "unrestricted funds never borrowed restricted money")
	}
}
