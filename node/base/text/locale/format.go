package locale

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-playground/locales"
	"golang.org/x/text/language"
	"golang.org/x/text/message"
	"golang.org/x/text/number"

	"pyvnode/node/base/problem"
)

// Format formats dates and numbers for one language.
type Format struct {
	tag      language.Tag
	printer  *message.Printer
	calendar locales.Translator
}

// FormatOf returns the format for tag. Unsupported languages use the default language's dates.
func FormatOf(tag language.Tag) *Format {
	latin, err := tag.SetTypeForKey("nu", "latn")
	if err != nil {
		latin = tag
	}
	f := &Format{tag: tag, printer: message.NewPrinter(latin), calendar: spoken[0].calendar()}
	for _, s := range spoken {
		if s.tag == tag {
			f.calendar = s.calendar()
		}
	}
	return f
}

// marks removes bidi marks, which pages would flag as hidden characters. Digits need none.
var marks = strings.NewReplacer("\u200e", "", "\u200f", "", "\u061c", "")

func (f *Format) write(n number.Formatter) string { return marks.Replace(f.printer.Sprint(n)) }

// Number formats a number.
func (f *Format) Number(n any) string { return f.write(number.Decimal(n)) }

// LeadingNumber formats a number that begins a sentence. English spells out the small ones.
func (f *Format) LeadingNumber(n int) string {
	words := []string{"One", "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine"}
	if f.tag != language.English || n < 1 || n > len(words) {
		return f.Number(n)
	}
	return words[n-1]
}

// Percent formats part/whole as a percentage, always with one decimal so that columns align.
func (f *Format) Percent(part, whole int64) string {
	if whole == 0 {
		return "—"
	}
	return f.write(number.Percent(float64(problem.Tenths(part, whole))/1000, number.Scale(1)))
}

// exact matches amounts that survive a round trip through float64.
var exact = regexp.MustCompile(`^-?([0-9]{1,12}(\.[0-9]{1,3})?|[0-9]{1,10}\.[0-9]{4,5})$`)

// Amount formats a decimal amount, keeping its number of decimals. Amounts too long for a float64
// are returned unchanged.
func (f *Format) Amount(text string) string {
	value, err := strconv.ParseFloat(text, 64)
	if err != nil || !exact.MatchString(text) {
		return text
	}
	_, decimals, _ := strings.Cut(text, ".")
	return f.write(number.Decimal(value, number.Scale(len(decimals))))
}

// Day formats a long date, such as 24 December 2026.
func (f *Format) Day(at time.Time) string { return f.calendar.FmtDateLong(at) }

// Date formats a short date for tables, such as 24 Dec 2026.
func (f *Format) Date(at time.Time) string { return marks.Replace(f.calendar.FmtDateMedium(at)) }

// Month formats a month and year, such as Dec 2026.
func (f *Format) Month(at time.Time) string {
	return f.calendar.MonthAbbreviated(at.Month()) + " " + strconv.Itoa(at.Year())
}

// Weekday formats the day of the week, such as Thu.
func (f *Format) Weekday(at time.Time) string { return f.calendar.WeekdayAbbreviated(at.Weekday()) }

// Clock formats the time of day, with seconds.
func (f *Format) Clock(at time.Time) string { return f.calendar.FmtTimeMedium(at) }

// Time formats a date and time, followed by zone or, if that is empty, the UTC offset.
func (f *Format) Time(at time.Time, zone string) string {
	comma := ", "
	if Direction(f.tag) == "rtl" {
		comma = "، "
	}
	if zone == "" {
		zone = at.Format("-07:00")
	}
	return f.Day(at) + comma + f.calendar.FmtTimeShort(at) + " " + zone
}

// TimeIn formats a time in the named zone, or in the organisation's; see [Zone].
func (f *Format) TimeIn(at time.Time, zone string) string {
	at = at.In(Zone(zone))
	return f.Time(at, ZoneLabel(at))
}

// When is like TimeIn for an RFC 3339 string. Invalid input is returned unchanged.
func (f *Format) When(text, zone string) string {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return text
	}
	return f.TimeIn(at, zone)
}
