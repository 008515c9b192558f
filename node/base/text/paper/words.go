package paper

import (
	"fmt"
	"time"

	"pyvnode/node/base/text/locale"
)

// Words formats the dates and amounts on a page. With a nil Format they stay machine-readable, for
// spreadsheets and programs.
type Words struct{ Format *locale.Format }

// Day formats a date given as 2026-12-24.
func (w Words) Day(date fmt.Stringer) string {
	return w.write(date.String(), time.DateOnly, (*locale.Format).Day)
}

// Date is like Day, in a shorter form for tables.
func (w Words) Date(date fmt.Stringer) string {
	return w.write(date.String(), time.DateOnly, (*locale.Format).Date)
}

// Month formats a month given as 2026-12.
func (w Words) Month(text string) string { return w.write(text, "2006-01", (*locale.Format).Month) }

func (w Words) write(text, form string, as func(*locale.Format, time.Time) string) string {
	at, err := time.Parse(form, text)
	if w.Format == nil || err != nil {
		return text
	}
	return as(w.Format, at)
}

// Amount formats an amount given as -1234.50.
func (w Words) Amount(text string) string {
	if w.Format == nil {
		return text
	}
	return w.Format.Amount(text)
}

// Written is a result that can render its page with localised dates and amounts.
type Written interface{ PageIn(w Words) *Page }

// Of returns answer.PageIn(w), or err if it is not nil.
func (w Words) Of(answer Written, err error) (*Page, error) {
	if err != nil {
		return nil, err
	}
	return answer.PageIn(w), nil
}
