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

	"pyvnode/node/problem"
)

// Format writes dates and numbers as one language does.
type Format struct {
	tag      language.Tag
	printer  *message.Printer
	calendar locales.Translator
}

// FormatOf returns the format of one of the [Languages]; others write dates as the default one does.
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

// marks of direction would be hidden characters in a page. Digits have theirs by themselves.
var marks = strings.NewReplacer("\u200e", "", "\u200f", "", "\u061c", "")

func (f *Format) write(n number.Formatter) string { return marks.Replace(f.printer.Sprint(n)) }

// Number writes a number.
func (f *Format) Number(n any) string { return f.write(number.Decimal(n)) }

// Percent writes a part of a whole in percent, with one decimal, so that shares stand below each other.
func (f *Format) Percent(part, whole int64) string {
	if whole == 0 {
		return "—"
	}
	return f.write(number.Percent(float64(problem.Tenths(part, whole))/1000, number.Scale(1)))
}

// exact are amounts that a float64 holds without loss.
var exact = regexp.MustCompile(`^-?([0-9]{1,12}(\.[0-9]{1,3})?|[0-9]{1,10}\.[0-9]{4,5})$`)

// Amount writes an amount, which has as many decimals as the text has. Longer ones stay as they are.
func (f *Format) Amount(text string) string {
	value, err := strconv.ParseFloat(text, 64)
	if err != nil || !exact.MatchString(text) {
		return text
	}
	_, decimals, _ := strings.Cut(text, ".")
	return f.write(number.Decimal(value, number.Scale(len(decimals))))
}

// Day writes a date, such as 24 December 2026.
func (f *Format) Day(at time.Time) string { return f.calendar.FmtDateLong(at) }

// Date writes a date for a table, such as 24 Dec 2026.
func (f *Format) Date(at time.Time) string { return marks.Replace(f.calendar.FmtDateMedium(at)) }

// Month writes a month and its year, such as Dec 2026.
func (f *Format) Month(at time.Time) string {
	return f.calendar.MonthAbbreviated(at.Month()) + " " + strconv.Itoa(at.Year())
}

// Weekday writes the day of the week, such as Thu.
func (f *Format) Weekday(at time.Time) string { return f.calendar.WeekdayAbbreviated(at.Weekday()) }

// Clock writes a time of the day with its seconds.
func (f *Format) Clock(at time.Time) string { return f.calendar.FmtTimeMedium(at) }

// Time writes a date and a time in its zone, which may have a name; otherwise the difference to UTC stands there.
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

// When writes a time of RFC 3339, likewise; what is no time stays as it is.
func (f *Format) When(text, zone string) string {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return text
	}
	return f.Time(at, zone)
}
