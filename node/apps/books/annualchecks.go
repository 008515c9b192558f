package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/language"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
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
func (v *bookView) reviewEntries(out *BookReport) {
	missing := 0
	for i := range v.Transactions() {
		if !out.contains(v.Body(i).Date) {
			continue
		}
		t := v.Transaction(i)
		if v.lacksReceipt(&t) {
			missing++
		}
		if note := v.restrictedChange(&t); note != "" {
			out.Annual.Notes = append(out.Annual.Notes, note)
		}
	}
	if missing > 0 {
		addSentence(&out.Annual.Concerns, "%s no receipt", problem.Plural(missing, "payment has", "payments have"))
	}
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
	if t.Purpose != "" {
		text += " The treasurer wrote: “" + t.Purpose + "”"
	}
	return text
}

// addChecks puts the findings of a book's check into the words of an annual report.
func (r *BookReport) addChecks(c *BookCheck, accounts []usedAccount) {
	a := r.Annual
	minor := a.Concerns
	a.Concerns = nil

	others := *c
	others.Assertions, others.Shortfalls, others.Stale, others.Overdue = nil, nil, nil, nil
	for _, finding := range others.Findings() {
		addSentence(&a.Concerns, "%s: %s", finding[0], finding[1])
	}
	r.checkStatements(c)
	r.checkYearEnd(c, accounts)
	r.checkShortfalls(c)
	for _, o := range c.Overdue {
		addSentence(&a.Concerns, "%s in %s is overdue for paying out. The oldest of it was due by %s",
			printedMoney(o.Amount, o.Asset), o.Fund, inEnglish().Day(o.Due))
	}

	a.Concerns = append(a.Concerns, minor...)
	if a.Closed {
		addSentence(&a.Passed, "the year is closed, so its figures are final")
	}
}

// checkStatements reports the reconciliations and uncleared entries that need attention. It includes
// earlier years, because their faults carry over.
func (r *BookReport) checkStatements(c *BookCheck) {
	concerns := &r.Annual.Concerns
	for _, a := range c.Assertions {
		switch day := inEnglish().Day(a.Date); {
		case !a.Unexplained() || a.Date > r.Until:
		case a.ChangedBy != nil:
			addSentence(concerns, "%s has changed since it was reconciled to %s: see %s", a.Account, day, listRefs(*a.ChangedBy)+c.details(*a.ChangedBy...))
		default:
			addSentence(concerns, "%s does not agree with its statement of %s: it is off by %s %s",
				a.Account, day, inEnglish().Amount(strings.TrimPrefix(a.Difference, "-")), a.Asset.Name())
		}
	}
	for _, e := range c.Stale {
		if e.Date <= r.Until {
			addSentence(concerns, "%s has still not cleared in %s", describeUncleared(e), e.Account)
		}
	}
}

// checkYearEnd says which accounts are reconciled to the end of the year.
func (r *BookReport) checkYearEnd(c *BookCheck, accounts []usedAccount) {
	a := r.Annual
	for i := range accounts {
		account := &accounts[i]
		var nearest BookAssertion // the first on or after the year's last day, or else the latest
		for _, one := range ReconciliationsOf(c, &account.BookAccount) {
			if nearest.Date == 0 || one.Date >= r.Until {
				nearest = one
			}
		}

		switch day := inEnglish().Day(nearest.Date); {
		case nearest.Date == 0:
			addSentence(&a.Concerns, "%s has not been reconciled with a statement", account.Label)
		case nearest.Date < r.Until && !nearest.Unexplained() && account.isQuiet(nearest.Date, r.Until):
			addSentence(&a.Passed, "%s agrees with its statement of %s, and has no later entries in the year", account.Label, day)
		case nearest.Date < r.Until:
			addSentence(&a.Concerns, "%s was last compared with a statement on %s, before the year end", account.Label, day)
		case !nearest.Unexplained():
			addSentence(&a.Passed, "%s agrees with its statement of %s", account.Label, day)
		case nearest.Date > r.Until: // checkStatements has the others
			addSentence(&a.Concerns, "%s does not agree with its statement of %s", account.Label, day)
		}

		if nearest.Uncleared != nil {
			var entries []string
			for _, e := range *nearest.Uncleared {
				entries = append(entries, describeUncleared(e))
			}
			addSentence(&a.Notes, "the statement for %s shows %s on %s. These entries had not cleared: %s", account.Label,
				printedMoney(nearest.Asserted, nearest.Asset), inEnglish().Day(nearest.Date), strings.Join(entries, "; "))
		}
	}
}

func describeUncleared(e UnclearedEntry) string {
	return printedMoney(e.Amount, e.Asset) + " of " + inEnglish().Day(e.Date)
}

// checkShortfalls reports the shortfalls that touch the year, and the kinds of which it had none.
func (r *BookReport) checkShortfalls(c *BookCheck) {
	a := r.Annual
	found := map[string]bool{}
	for _, s := range c.Shortfalls {
		switch text := Sentence(describeShortfall(inEnglish(), &s) + c.details(s.CoveredBy)); {
		case s.Since > r.Until || s.Until != 0 && s.Until < r.Since:
		case s.Verified:
			a.Notes = append(a.Notes, text)
		default:
			a.Concerns = append(a.Concerns, text)
			found[s.Kind] = true
		}
	}

	overLimit := slices.ContainsFunc(ReportedBreaches(c), func(b BookBreach) bool { return b.Kind == book.Overdrawn })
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

// usedAccount is a holding account in an annual report.
type usedAccount struct {
	BookAccount
	lastCleared book.Date // the date of the newest entry that cleared within the year
}

// isQuiet reports whether a statement can stand for the end of the year. A file's balance has the date
// of its last line, which is often some days earlier.
func (a *usedAccount) isQuiet(statement, yearEnd book.Date) bool {
	const maxQuietDays = 14
	return a.lastCleared <= statement && yearEnd.Sub(statement) <= maxQuietDays
}

// accountsUsed returns the holding accounts that had entries in a period, or money at its end.
func (v *bookView) accountsUsed(d Days) (all []usedAccount) {
	isHolding := func(id record.ContentID) bool { return v.Account(id).Class == book.Holding }
	for id, postings := range v.clearing().Postings(isHolding) {
		var balance int64
		var lastCleared book.Date
		active := false
		for _, p := range postings {
			if !p.Reversed() && p.Day <= d.Until {
				balance += p.Units
				active = active || p.Day >= d.Since
			}
			if !p.Reversed() && p.Cleared <= d.Until {
				lastCleared = max(lastCleared, min(p.Cleared, p.Day))
			}
		}
		if balance != 0 || active && !v.Retired(id) {
			all = append(all, usedAccount{BookAccount{Label: v.Label(id), Asset: v.asset(id)}, lastCleared})
		}
	}
	slices.SortFunc(all, func(a, b usedAccount) int {
		return cmp.Or(compareLabels(a.Label, b.Label), cmp.Compare(a.Asset, b.Asset))
	})
	return all
}
