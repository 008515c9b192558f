package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// BankReconciliation explains the difference between a statement's balance and an account's figure at
// the end of a period. Statement, the amounts of Items and Difference add up to Booked. A debt is
// negative, as in the accounts.
type BankReconciliation struct {
	Account       string            `json:"account"`
	Asset         book.Asset        `json:"asset"`
	Date          book.Date         `json:"date"`                     // the period's last day
	StatementDate book.Date         `json:"statement_date,omitempty"` // empty if the account was never reconciled
	Statement     string            `json:"statement,omitempty"`
	Items         []OutstandingItem `json:"items,omitempty"`
	Difference    string            `json:"difference,omitempty"` // the part that nothing explains
	Booked        string            `json:"booked"`
	Agrees        bool              `json:"agrees"`
	Text          string            `json:"text"` // the conclusion
}

// OutstandingItem is a line of a [BankReconciliation].
type OutstandingItem struct {
	Kind string `json:"kind"` // uncleared, dated-later, reversed-later or between
	Ref  string `json:"ref,omitempty"`
	// Date is the item's date in the book.
	Date   book.Date `json:"date,omitempty"`
	Amount string    `json:"amount"`
	Text   string    `json:"text"`
}

// betweenDates is the kind of the item that sums up the movements that cleared between the
// statement's day and the end of the period.
const betweenDates = "between"

// maxQuietDays is the number of days by which a statement may precede the end of a period, if nothing
// cleared in between. A file's balance has the date of its last line, which is often some days earlier.
const maxQuietDays = 14

// bankReconciliations reconciles the accounts that had entries in a period, or money at its end. It
// includes a card or a loan only if that has a statement.
func (v *bookView) bankReconciliations(review *report.Review, d Days) (all []BankReconciliation) {
	for id, a := range v.Accounts() {
		if !a.Class.Carried() {
			continue
		}
		end := review.PeriodEnd(id, d.Until)
		active := end.LastEntry != 0 && end.LastEntry >= d.Since && !v.Retired(id)
		differs := end.Statement != nil && d.contains(end.Statement.Date) && end.Difference() != 0
		used := active || differs || end.Booked != 0 || len(end.Items) > 0
		if used && (a.Class == book.Holding || end.Statement != nil) {
			all = append(all, v.toReconciliation(id, d.Until, end))
		}
	}
	slices.SortFunc(all, func(a, b BankReconciliation) int {
		return cmp.Or(compareLabels(a.Account, b.Account), cmp.Compare(a.Asset, b.Asset))
	})
	return all
}

func (v *bookView) toReconciliation(account record.ContentID, day book.Date, end *report.PeriodEnd) BankReconciliation {
	asset := v.asset(account)
	r := BankReconciliation{Account: v.Label(account), Asset: asset, Date: day, Booked: asset.Text(end.Booked)}
	if s := end.Statement; s != nil {
		r.StatementDate = s.Date
		r.Statement = asset.Text(s.Units)
		if units := end.Difference(); units != 0 {
			r.Difference = asset.Text(units)
		}
	}

	if !end.Quiet {
		text := "Entries after that statement, up to "
		if r.StatementDate > day {
			text = "Less the entries that cleared after "
		}
		r.Items = []OutstandingItem{{Kind: betweenDates, Amount: asset.Text(end.Between), Text: text + inEnglish().Day(day)}}
	}
	for _, item := range end.Items {
		r.Items = append(r.Items, v.toOutstanding(asset, item))
	}

	r.Text, r.Agrees = conclude(&r, end)
	return r
}

func (v *bookView) toOutstanding(asset book.Asset, item report.OutstandingItem) OutstandingItem {
	var why string
	switch {
	case item.Other == 0:
		why = "not cleared"
	case item.Kind == report.NotCleared:
		why = "not cleared until " + inEnglish().Day(item.Other)
	case item.Kind == report.DatedLater:
		why = "which the bank dates " + inEnglish().Day(item.Other)
	default:
		why = "reversed or corrected on " + inEnglish().Day(item.Other)
	}

	t := v.Body(item.Transaction)
	return OutstandingItem{
		Kind:   item.Kind,
		Ref:    t.Ref,
		Date:   t.Date,
		Amount: asset.Text(item.Units),
		Text:   fmt.Sprintf("Entry %s of %s, %s", t.Ref, inEnglish().Day(t.Date), why),
	}
}

// conclude says whether an account agrees with its statement.
func conclude(r *BankReconciliation, end *report.PeriodEnd) (text string, agrees bool) {
	if end.Statement == nil {
		return r.Account + " has not been reconciled with a statement", false
	}
	day := inEnglish().Day(r.StatementDate)
	early := r.StatementDate < r.Date
	switch {
	case r.Difference != "":
		size := inEnglish().Amount(strings.TrimPrefix(r.Difference, "-")) + " " + r.Asset.Name()
		return fmt.Sprintf("%s does not agree with its statement of %s: it is off by %s", r.Account, day, size), false
	case early && (!end.Quiet || r.Date.Sub(r.StatementDate) > maxQuietDays):
		return comparedTooEarly(r), false
	case end.Statement.State == report.Changed:
		return fmt.Sprintf("%s must be reconciled to %s again, because its entries have changed", r.Account, day), false
	}

	text = fmt.Sprintf("%s agrees with its statement of %s", r.Account, day)
	if len(r.Items) > 0 {
		text += fmt.Sprintf(", allowing for %s: the statement has %s, and the accounts have %s",
			problem.Plural(len(r.Items), "item", "items"), printedMoney(r.Statement, r.Asset), printedMoney(r.Booked, r.Asset))
	} else if early {
		text += ", and has no later entries in the year"
	}
	return text, true
}

func comparedTooEarly(r *BankReconciliation) string {
	return fmt.Sprintf("%s was last compared with a statement on %s, before the year end", r.Account, inEnglish().Day(r.StatementDate))
}

// RejectEarlyStatement marks a reconciliation as not agreeing if its statement is dated before the
// end of the period. Callers use it if the bank may have movements between those two days that the
// book lacks.
func (r *BankReconciliation) RejectEarlyStatement() {
	if r.Agrees && r.StatementDate < r.Date {
		r.Agrees = false
		r.Text = comparedTooEarly(r)
	}
}

// WithholdAgreement marks a reconciliation as not agreeing, whatever the date of its statement. Callers
// use it if the imported statements suggest another balance at the end of the period.
func (r *BankReconciliation) WithholdAgreement() {
	if r.Agrees {
		r.Agrees = false
		r.Text = fmt.Sprintf("%s may differ from the bank on %s, because imported lines up to that day are waiting, skipped or missing",
			r.Account, inEnglish().Day(r.Date))
	}
}

// Rows returns the sum of a reconciliation, as pairs of label and amount. The amount of a
// missing statement is empty.
func (r BankReconciliation) Rows() [][2]string {
	rows := [][2]string{{"No statement has been reconciled", ""}}
	if r.StatementDate != 0 {
		rows[0] = [2]string{"Statement of " + inEnglish().Day(r.StatementDate), r.Statement}
	}
	for _, item := range r.Items {
		rows = append(rows, [2]string{item.Text, item.Amount})
	}
	if r.Difference != "" {
		rows = append(rows, [2]string{"Difference that is not explained", r.Difference})
	}
	return append(rows, [2]string{"In the accounts on " + inEnglish().Day(r.Date), r.Booked})
}

// reconciliationTable lays out some reconciliations. It returns nil if there are none.
func reconciliationTable(w paper.Words, all []BankReconciliation) *paper.Page {
	if len(all) == 0 {
		return nil
	}
	table := &paper.Page{Title: "Bank reconciliation", Heads: paper.Heads("Account,#Amount"), Strong: map[int]bool{}}
	for _, r := range all {
		table.Strong[len(table.Rows)] = true
		table.Rows = append(table.Rows, []string{r.Account + " (" + r.Asset.Name() + ")", ""})
		for _, row := range r.Rows() {
			table.Rows = append(table.Rows, []string{row[0], w.Amount(row[1])})
		}
		table.Strong[len(table.Rows)-1] = true
	}
	return table
}

// wrongPeriodWarnings warns of the items that make a period's figures wrong: entries that are dated
// or reversed in a later period. An item that merely clears late, such as a cheque, needs no warning.
func wrongPeriodWarnings(r BankReconciliation) (warnings []string) {
	for _, item := range r.Items {
		if item.Kind == report.DatedLater || item.Kind == report.ReversedLater {
			warnings = append(warnings, fmt.Sprintf("the figure for %s differs from the bank’s by %s because of %s",
				r.Account, printedMoney(strings.TrimPrefix(item.Amount, "-"), r.Asset), lowerFirst(item.Text)))
		}
	}
	return warnings
}

// reconcileClose adds the reconciliations of a period that is about to be closed.
func (v *bookView) reconcileClose(plan *BookActed, day book.Date) {
	plan.Reconciliations = v.bankReconciliations(report.ReviewOf(v.Book), Days{Since: v.Closed() + 1, Until: day})
	for _, r := range plan.Reconciliations {
		if r.Difference != "" {
			plan.Warnings = append(plan.Warnings, r.Text)
		}
		plan.Warnings = append(plan.Warnings, wrongPeriodWarnings(r)...)
	}
}

// openYearEnds reconciles the last few financial years that have ended and are not closed. It returns
// only the reconciliations that have outstanding entries or an unexplained difference.
func (v *bookView) openYearEnds(review *report.Review, today book.Date) (all []BankReconciliation) {
	const maxYears = 3
	if len(review.Reconciliations) == 0 {
		return nil
	}

	start := v.YearStart()
	var year Days
	year.Since, _ = start.Around(today)
	for range maxYears {
		year.Since, year.Until = start.Around(year.Since.AddDays(-1))
		if year.Until <= v.Closed() {
			break
		}
		for _, r := range v.bankReconciliations(review, year) {
			hasEntries := slices.ContainsFunc(r.Items, func(item OutstandingItem) bool { return item.Kind != betweenDates })
			repeats := slices.ContainsFunc(all, func(later BankReconciliation) bool {
				return later.Account == r.Account && later.Asset == r.Asset && later.StatementDate == r.StatementDate
			})
			hasNewDifference := r.Difference != "" && !repeats
			if r.StatementDate >= year.Since && (hasEntries || hasNewDifference) {
				all = append(all, r)
			}
		}
	}
	return all
}
