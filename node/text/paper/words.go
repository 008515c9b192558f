package paper

import (
	"fmt"
	"time"

	"pyvnode/node/text/locale"
)

// Words write dates and amounts on a page. Without a format they stand there as in files, for spreadsheets and programs.
type Words struct{ Format *locale.Format }

// Day writes a date that has the form 2026-12-24.
func (w Words) Day(date fmt.Stringer) string {
	return w.write(date.String(), time.DateOnly, (*locale.Format).Day)
}

// Date writes it shorter, for a table.
func (w Words) Date(date fmt.Stringer) string {
	return w.write(date.String(), time.DateOnly, (*locale.Format).Date)
}

// Month writes a month that has the form 2026-12.
func (w Words) Month(text string) string { return w.write(text, "2006-01", (*locale.Format).Month) }

func (w Words) write(text, form string, as func(*locale.Format, time.Time) string) string {
	at, err := time.Parse(form, text)
	if w.Format == nil || err != nil {
		return text
	}
	return as(w.Format, at)
}

// Amount writes an amount such as -1234.50.
func (w Words) Amount(text string) string {
	if w.Format == nil {
		return text
	}
	return w.Format.Amount(text)
}

// Written is an answer whose page can have its dates and amounts in any words.
type Written interface{ PageIn(w Words) *Page }

// Of returns the page of an answer in these words, unless there was an error.
func (w Words) Of(answer Written, err error) (*Page, error) {
	if err != nil {
		return nil, err
	}
	return answer.PageIn(w), nil
}
