package books

import (
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/problem"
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

// refuseClosed rejects a note about days that are all closed.
func (v *bookView) refuseClosed() error {
	return problem.Refuse(problem.ClassFailure, string(book.ReasonClosedPeriod), "give a later date",
		"the book is closed until %s, and the reports on a closed period cannot change", v.words.Day(v.Closed()))
}
