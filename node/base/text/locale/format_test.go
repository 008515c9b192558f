package locale

import (
	"testing"
	"time"

	"golang.org/x/text/language"
)

// TestFormat: each language writes dates and numbers in its own way, with the same digits.
func TestFormat(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 12, 4, 17, 5, 0, 0, time.UTC)
	for tag, want := range map[language.Tag][]string{
		language.English: {"4 December 2026, 17:05 UTC", "4 December 2026", "1,234,567", "12.5%", "-1,234.50"},
		language.Arabic:  {"4 ديسمبر 2026، 5:05 م UTC", "4 ديسمبر 2026", "1,234,567", "12.5%", "-1,234.50"},
		language.French:  {"4 décembre 2026, 17:05 UTC", "4 décembre 2026", "1\u00a0234\u00a0567", "12,5\u00a0%", "-1\u00a0234,50"},
		language.Spanish: {"4 de diciembre de 2026, 17:05 UTC", "4 de diciembre de 2026", "1.234.567", "12,5\u00a0%", "-1.234,50"},
		language.German:  {"4. Dezember 2026, 17:05 UTC", "4. Dezember 2026", "1.234.567", "12,5\u00a0%", "-1.234,50"},
		language.Turkish: {"4 Aralık 2026, 17:05 UTC", "4 Aralık 2026", "1.234.567", "%12,5", "-1.234,50"},
		language.Urdu:    {"4 دسمبر، 2026، 5:05 PM UTC", "4 دسمبر، 2026", "1,234,567", "12.5%", "-1,234.50"},
	} {
		f := FormatOf(tag)
		for i, got := range []string{f.Time(at, "UTC"), f.Day(at), f.Number(1234567), f.Percent(1, 8), f.Amount("-1234.50")} {
			if got != want[i] {
				t.Errorf("%s: %+q, want %+q", tag, got, want[i])
			}
		}
	}
	if len(Languages()) != 7 || Name(language.Turkish) != "Türkçe" || Name(language.Danish) != "" || Direction(language.Urdu) != "rtl" {
		t.Errorf("the languages are %v", Languages())
	}
	for text, want := range map[string]language.Tag{"de-AT": language.German, " german": language.German, "DEUTSCH": language.German, "tr_TR": language.Turkish, "Italian": language.Und, "": language.Und} {
		if got, ok := Find(text); got != want || ok != (want != language.Und) {
			t.Errorf("%q is %v", text, got)
		}
	}
	f := FormatOf(language.German)
	if got := f.Percent(1, 4); got != "25,0\u00a0%" {
		t.Errorf("a quarter is %q", got)
	}
	for _, text := range []string{"12345678901234567.25", "NaN", "1e3", "0x10", ""} { // which no float64 holds, or which are none
		if got := f.Amount(text); got != text {
			t.Errorf("%q is written %q", text, got)
		}
	}
	if got := f.Month(at) + " " + f.Weekday(at) + " " + f.Date(at) + " " + f.Clock(at); got != "Dez. 2026 Fr. 04.12.2026 17:05:00" {
		t.Errorf("a line of a table has %q", got)
	}
	if got := f.When("2026-12-04T08:00:00+01:00", "Asia/Tokyo"); got != "4. Dezember 2026, 16:00 Asia/Tokyo" || f.When("soon", "") != "soon" {
		t.Error(got)
	}
}
