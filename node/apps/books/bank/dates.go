package bank

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

var clock = sheet.Pattern(`(?i)(,? +|T)\d{1,2}:\d{2}(:\d{2}(\.\d+)?)?( ?[AP]M)?( ?Z| ?[+-]\d{2}(:?\d{2})?| ?UTC| ?[A-Z]{2,3}T)?$`)

var ofxTime = sheet.Pattern(`^(\d{8})\d{6}(\.\d+)?\[.*\]$`)

var spacedDate = sheet.Pattern(`^\d{4} \d\d \d\d$`)

// readDate parses a line's date. It accepts two-digit years, and ignores a time of day and a value
// date that follows "as of".
func readDate(text string) (sheet.Date, sheet.BadDate) {
	text, _, _ = strings.Cut(text, " as of ")
	if strings.HasSuffix(text, "]") {
		text = ofxTime().ReplaceAllString(text, "$1")
	}
	if text = strings.TrimSpace(vault.ASCIIDigits(text)); strings.Contains(text, ":") {
		text = clock().ReplaceAllString(text, "")
	}
	if strings.Contains(text, " ") && spacedDate().MatchString(text) {
		text = strings.ReplaceAll(text, " ", "-")
	}
	d, bad := sheet.ReadDate(strings.TrimRight(text, ". "))
	if bad == sheet.ShortYear {
		d.Year, bad = fullYear(d.Year), ""
	}
	return d, bad
}

// fullYear expands a two-digit year as POSIX does.
func fullYear(year int) int {
	if year >= 69 {
		return 1900 + year
	}
	return 2000 + year
}

// isDay reports whether a cell is a date in the years that statements can have.
func isDay(cell string) bool {
	d, bad := readDate(cell)
	return bad == "" && d.Year > 1900 && d.Year < 2100
}

// dateOrder returns the order of day and month that the dates prove, if they agree on one.
func dateOrder(dates []string) sheet.DateOrder {
	orders := map[sheet.DateOrder]bool{}
	for _, text := range dates {
		if d, bad := readDate(text); bad == "" && d.Shows != sheet.Told {
			orders[d.Shows] = true
		}
	}
	return only(orders)
}

// parseDates sets the dates of the rows, and asks if day and month could be either way round.
func (r *parser) parseDates() error {
	texts := make([]string, 0, len(r.rows))
	for i := range r.rows {
		texts = append(texts, r.cell(&r.rows[i], Date))
	}
	r.Dates = cmp.Or(dateOrder(slices.Compact(texts)), r.Dates)
	for i := range r.rows {
		of := &r.rows[i]
		text := r.cell(of, Date)
		d, bad := readDate(text)
		if day, ok := sheet.ReadSerialDate(text); ok {
			d, bad = day, ""
		}
		switch {
		case text == "":
			of.badDate = "it has an amount and no date; write it, or remove the line if it is a total or pending"
		case bad != "":
			of.badDate = fmt.Sprintf("its date cannot be read: %s; %s, or remove the line if it is a total or pending", bad, bad.Hint())
		case d.Unclear && r.Dates == sheet.Told && of.isMoving() && of.hasAmount():
			choice := func(order sheet.DateOrder) Choice {
				return Choice{d.In(order).Time().Format("2 January 2006"), Mapping{Dates: order}}
			}
			return r.ask(fmt.Sprintf("which day is line %d, %s?", of.line, text), choice(sheet.DayFirst), choice(sheet.MonthFirst))
		default:
			of.date = book.DateOf(d.In(r.Dates).Time())
		}
	}
	if !r.AnyDate {
		r.doubtDates()
	}
	return nil
}

// Limits of plausible dates.
const (
	earliestDay = book.Date(1970_01_02) // Programs write 1 January 1970 for a missing date.
	daysAhead   = 31
	yearsApart  = 5
)

// implausible says why a date is probably wrong, or returns "".
func implausible(day, today book.Date) string {
	limit := time.Date(int(today/10000), time.Month(today/100%100), int(today%100)+daysAhead, 0, 0, 0, 0, time.UTC)
	switch {
	case day > book.DateOf(limit):
		return "is in the future"
	case day < earliestDay:
		return "is too long ago"
	}
	return ""
}

// doubtDates gives a finding to each row whose date is implausible, or years away from all others.
func (r *parser) doubtDates() {
	rows := r.moving(func(of *row) bool { return of.date != 0 && of.hasAmount() })
	slices.SortFunc(rows, func(a, b *row) int { return int(a.date - b.date) })
	for i, of := range rows {
		isFar := func(n int) bool {
			return n < 0 || n == len(rows) || abs(int64(rows[n].date-of.date)) > yearsApart*10000
		}
		why := implausible(of.date, r.Today)
		if why == "" && len(rows) > 2 && isFar(i-1) && isFar(i+1) {
			why = "is years away from the other lines"
		}
		if why != "" {
			of.badDate = fmt.Sprintf("its date, %s, %s; correct it, or if it is right say %s", of.date, why, r.Say(SayAnyDate))
		}
	}
}
