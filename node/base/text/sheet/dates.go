package sheet

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// DateOrder specifies whether the day or the month comes first in a date such as 3/4/1980.
type DateOrder string

// The values of DateOrder.
const (
	Told       DateOrder = "" // inferred from the file's other dates
	DayFirst   DateOrder = "day-first"
	MonthFirst DateOrder = "month-first"
)

// Date is a parsed date, which may be ambiguous.
type Date struct {
	Year, Month, Day int
	Unclear          bool      // month and day could be swapped
	Shows            DateOrder // the order that this date implies, if any
}

// BadDate is the reason why a date is invalid.
type BadDate string

const (
	noDate    BadDate = "this is not a date"
	noDay     BadDate = "there is no such day"
	ShortYear BadDate = "the year has two digits" // valid except for the century
	dayNumber BadDate = "this is a spreadsheet's internal number for a date"
)

// Hint suggests how to fix the date.
func (b BadDate) Hint() string {
	switch b {
	case noDay:
		return "correct it"
	case ShortYear:
		return "write all four digits of the year"
	case dayNumber:
		return "format the column as dates, such as YYYY-MM-DD, and save again"
	}
	return "write it as YYYY-MM-DD"
}

var (
	yearFirst = Pattern(`^(\d{4})(?:[-/.](\d{1,2})[-/.](\d{1,2})|(\d\d)(\d\d))(?:[T ]00:00(?::00(?:\.0+)?)?Z?)?$`)
	yearLast  = Pattern(`^(\d{1,2})([-/.]) ?(\d{1,2})[-/.] ?(\d{2}|\d{4})(?: 0?0:00(?::00)?)?$`)
	named     = Pattern(`^(\d{1,2})?[-/. ]*(\pL+)[-/. ]*(?:(\d{1,2})[, ]+)?(\d{2}|\d{4})$`)
	serial    = Pattern(`^\d{5}(?:[.,]0+)?$`)
)

// months maps month names and their abbreviations in Western European languages to numbers.
var months = func() map[string]int {
	all := map[string]int{}
	for i, names := range []string{
		"jan january januar jän jänner janv janvier januari ene enero gen gennaio janeiro",
		"feb february februar fév févr février februari febrero febbraio fev fevereiro",
		"mar march mär märz mrz mars mrt maart marts marzo março",
		"apr april avr avril abr abril aprile",
		"may mai mei maj mayo mag maggio maio",
		"jun june juni juin junio giu giugno junho",
		"jul july juli juil juillet julio lug luglio julho",
		"aug august août augustus augusti ago agosto",
		"sep sept september septembre septiembre set settembre setembro",
		"oct october okt oktober octobre octubre ott ottobre out outubro",
		"nov november novembre noviembre novembro",
		"dec december dez dezember déc décembre dic diciembre dicembre dezembro",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = i + 1
		}
	}
	return all
}()

// numbered converts a date with a month name, such as 3 Nov 2026 or November 3, 2026, to the form
// 3.11.2026.
func numbered(text string) string {
	m := named().FindStringSubmatch(text)
	if m == nil || (m[1] == "") == (m[3] == "") || months[strings.ToLower(m[2])] == 0 {
		return text
	}
	return fmt.Sprintf("%s.%d.%s", m[1]+m[3], months[strings.ToLower(m[2])], m[4])
}

// ReadDate parses a date in the formats that people and spreadsheets use. bad is empty on success.
func ReadDate(text string) (d Date, bad BadDate) {
	number := func(s string) int { n, _ := strconv.Atoi(s); return n } // the patterns match only a few digits
	if m := yearFirst().FindStringSubmatch(text); m != nil {
		return checked(Date{Year: number(m[1]), Month: number(m[2] + m[4]), Day: number(m[3] + m[5])})
	}
	m := yearLast().FindStringSubmatch(numbered(text))
	switch {
	case m == nil && serial().MatchString(text):
		return Date{}, dayNumber
	case m == nil:
		return Date{}, noDate
	}
	d = Date{Year: number(m[4]), Month: number(m[3]), Day: number(m[1])}
	switch {
	case m[2] == ".":
	case d.Day > 12:
		d.Shows = DayFirst
	case d.Month > 12:
		d.Month, d.Day, d.Shows = d.Day, d.Month, MonthFirst
	default:
		d.Unclear = d.Month != d.Day
	}
	if d, bad = checked(d); bad == "" && len(m[4]) == 2 {
		bad = ShortYear
	}
	return d, bad
}

// serialDay matches a spreadsheet's number for a day from 1982 to 2064, with an optional time of day.
var serialDay = Pattern(`^([345]\d{4})(?:[.,]\d+)?$`)

// ReadSerialDate parses a spreadsheet's internal number for a date, such as 46328.4167. Any amount can
// look like that, so it suits only a column that is known to hold dates.
func ReadSerialDate(text string) (d Date, ok bool) {
	m := serialDay().FindStringSubmatch(text)
	if m == nil {
		return d, false
	}
	days, _ := strconv.Atoi(m[1]) // the pattern matches five digits
	t := time.Date(1899, time.December, 30+days, 0, 0, 0, 0, time.UTC)
	return Date{Year: t.Year(), Month: int(t.Month()), Day: t.Day()}, true
}

func checked(d Date) (Date, BadDate) {
	t := time.Date(d.Year, time.Month(d.Month), d.Day, 0, 0, 0, 0, time.UTC)
	if d.Month < 1 || d.Month > 12 || d.Day < 1 || t.Day() != d.Day || t.Year() != d.Year {
		return d, noDay
	}
	return d, ""
}

// In resolves an ambiguous date using order.
func (d Date) In(order DateOrder) Date {
	if d.Unclear && order == MonthFirst {
		d.Month, d.Day = d.Day, d.Month
	}
	return d
}

func (d Date) String() string { return d.Time().Format(time.DateOnly) }

// Time returns the beginning of the day in UTC.
func (d Date) Time() time.Time {
	return time.Date(d.Year, time.Month(d.Month), d.Day, 0, 0, 0, 0, time.UTC)
}
