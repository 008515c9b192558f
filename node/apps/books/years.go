package books

import (
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// ParseYearStart parses the first day of a financial year, given as MM-DD or as a date.
func ParseYearStart(text string) (book.YearStart, error) {
	text = strings.TrimSpace(text)
	if d, err := book.ParseDate(text); err == nil {
		text = d.Time().Format("01-02")
	}
	start, err := book.ParseYearStart(text)
	if err != nil {
		return 0, problem.Refuse(problem.ClassUsage, "bad-year-start", "", "%v", err)
	}
	return start, nil
}

// yearStart builds the note that sets the financial year.
func (v *bookView) yearStart(plan *BookActed, text string) (any, error) {
	start, err := ParseYearStart(text)
	if err != nil {
		return nil, err
	}
	plan.What = "the financial year begins on " + start.In(1).Time().Format("2 January") + "; no balance changes"
	return &start, nil
}

// financialYear returns the financial year that begins in a calendar year, given as YYYY.
func (v *bookView) financialYear(text string) (d Days, err error) {
	at, err := time.Parse("2006", text)
	if err != nil || at.Year() < 2 || at.Year() > 9997 {
		return d, problem.Refuse(problem.ClassUsage, "usage", "give the year in which it begins, such as 2027", "%q is not a year", record.Shorten(text))
	}
	start := v.YearStart()
	d.Since, d.Until = start.Around(start.In(at.Year()))
	return d, nil
}

// yearName returns the usual name of the year that begins on a day, such as 2026 or 2026/27.
func yearName(first book.Date) string {
	year := first.Time().Year()
	if first.Time().YearDay() == 1 {
		return fmt.Sprintf("%04d", year)
	}
	return fmt.Sprintf("%04d/%02d", year, (year+1)%100)
}

// monthsFrom returns the number of whole months from first to day.
func monthsFrom(first, day book.Date) int {
	n := int(MonthOf(day) - MonthOf(first))
	if first.AddMonths(n) > day {
		n--
	}
	return n
}

// wholeMonths returns the length of a period in months, or 0 if that is not a whole number.
func (d Days) wholeMonths() int {
	next := d.Until.AddDays(1)
	if n := monthsFrom(d.Since, next); d.Since.AddMonths(n) == next {
		return n
	}
	return 0
}

// notesFor returns the rates or plans that match and apply to a report that ends on a day, oldest
// first. Closing that day fixes them. If none matched by then, the next close does, so that a
// forgotten rate or budget can still be entered.
func notesFor[T any](v *bookView, until book.Date, match func(*T) bool) (notes []*T) {
	var sealedAtFirst book.Date
	for note, sealed := range v.NotesAfterClose() {
		n, ok := note.(*T)
		if !ok || !match(n) {
			continue
		}
		if len(notes) == 0 {
			sealedAtFirst = sealed
		}
		if sealed < until || sealed <= sealedAtFirst {
			notes = append(notes, n)
		}
	}
	return notes
}

// warnIfClosed explains the effect of a rate or budget that begins on a closed day.
func (v *bookView) warnIfClosed(plan *BookActed, what string, day book.Date) {
	switch {
	case day <= v.Sealed():
		plan.Warnings = append(plan.Warnings, fmt.Sprintf("the book is closed until %s: reports that end by then use this %s only if they had none",
			v.words.Day(v.Sealed()), what))
	case day <= v.Closed():
		plan.Warnings = append(plan.Warnings, fmt.Sprintf("the book is closed until %s, and this %s changes the reports on closed days",
			v.words.Day(v.Closed()), what))
	}
}
