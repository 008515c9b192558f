package sheet

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// DateOrder says which number of a date such as 3/4/1980 is the day.
type DateOrder string

// The orders.
const (
	Told       DateOrder = "" // told by other dates of the file
	DayFirst   DateOrder = "day-first"
	MonthFirst DateOrder = "month-first"
)

// Date is a date as it was written.
type Date struct {
	Year, Month, Day int
	Unclear          bool      // month and day could be the other way round
	Shows            DateOrder // which order this date has, if it tells
}

// BadDate is why a date cannot be read.
type BadDate string

const (
	noDate    BadDate = "this is not a date"
	noDay     BadDate = "there is no such day"
	ShortYear BadDate = "the year has two digits" // the date is right but for the century
	dayNumber BadDate = "this is a spreadsheet's internal number for a date"
)

// Hint says what to do about a date that cannot be read.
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

// months are the names of the months, also as spreadsheets and banks shorten them, in English, German and French.
var months = func() map[string]int {
	all := map[string]int{}
	for i, names := range []string{
		"jan january januar jän jänner janv janvier", "feb february februar fév févr février", "mar march mär märz mrz mars", "apr april avr avril",
		"may mai", "jun june juni juin", "jul july juli juil juillet", "aug august août", "sep sept september septembre",
		"oct october okt oktober octobre", "nov november novembre", "dec december dez dezember déc décembre",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = i + 1
		}
	}
	return all
}()

// numbered returns a date whose month has a name with its number: 3.11.2026 for 3 Nov 2026 and November 3, 2026.
func numbered(text string) string {
	m := named().FindStringSubmatch(text)
	if m == nil || (m[1] == "") == (m[3] == "") || months[strings.ToLower(m[2])] == 0 {
		return text
	}
	return fmt.Sprintf("%s.%d.%s", m[1]+m[3], months[strings.ToLower(m[2])], m[4])
}

// ReadDate reads a date as people and spreadsheets write it; bad says why it cannot be read.
func ReadDate(text string) (d Date, bad BadDate) {
	number := func(s string) int { n, _ := strconv.Atoi(s); return n } // digits, few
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

func checked(d Date) (Date, BadDate) {
	t := time.Date(d.Year, time.Month(d.Month), d.Day, 0, 0, 0, 0, time.UTC)
	if d.Month < 1 || d.Month > 12 || d.Day < 1 || t.Day() != d.Day || t.Year() != d.Year {
		return d, noDay
	}
	return d, ""
}

// In returns the date in an order, which matters only if it is unclear.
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
