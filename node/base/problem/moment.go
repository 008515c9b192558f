package problem

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger/record"
)

// Moment is a time whose JSON form is RFC 3339 in UTC with milliseconds.
type Moment struct{ time.Time }

// MarshalJSON implements [json.Marshaler].
func (m Moment) MarshalJSON() ([]byte, error) {
	return m.UTC().AppendFormat(nil, `"2006-01-02T15:04:05.000Z"`), nil
}

// Cell formats the time for a spreadsheet cell. It returns "" for the zero time.
func (m Moment) Cell() string {
	if m.IsZero() {
		return ""
	}
	return m.UTC().Format(time.DateTime)
}

// ParseMoment parses an RFC 3339 time or a date. A date means the start of that day in UTC, or its
// end if endOfDay is set.
func ParseMoment(text string, endOfDay bool) (time.Time, error) {
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return t, nil
	}
	t, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return time.Time{}, fmt.Errorf("%q is not a time: want 2026-11-22 or 2026-11-22T18:00:00Z", record.Shorten(text))
	}
	if endOfDay {
		t = t.AddDate(0, 0, 1)
	}
	return t, nil
}

// TimeInZone formats an RFC 3339 time for display, with the name of its zone. Other text is
// returned unchanged.
func TimeInZone(t, zone string) string {
	at, err := time.Parse(time.RFC3339, t)
	if err != nil {
		return t
	}
	return strings.TrimSpace(at.Format("2 January 2006, 15:04") + " " + cmp.Or(zone, at.Format("-07:00")))
}
