package bankfeed

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
)

// Row is a feed line as one file lists it. It has no personal data, so erasing a person keeps
// it.
type Row struct {
	Ref     string
	Date    book.Date
	Units   int64
	ID      ProviderID
	Pending bool // it follows the last balance that its file states
}

// pendingMark is the last field of a pending row's stored form.
const pendingMark = "pending"

// MarshalText implements [encoding.TextMarshaler]. A JSON object would be twice as long.
func (r Row) MarshalText() ([]byte, error) {
	text := fmt.Sprintf("%s,%d,%d,%s,%s,%s", r.Ref, int(r.Date), r.Units, r.ID.Kind, r.ID.ID, r.ID.Related)
	if r.Pending {
		text += "," + pendingMark
	}
	return []byte(strings.TrimRight(text, ",")), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (r *Row) UnmarshalText(text []byte) error {
	var date, units string
	rest := string(text)
	for _, field := range []*string{&r.Ref, &date, &units, &r.ID.Kind, &r.ID.ID, &r.ID.Related} {
		*field, rest, _ = strings.Cut(rest, ",")
	}
	day, badDate := strconv.Atoi(date)
	n, badUnits := strconv.ParseInt(units, 10, 64)
	r.Date = book.Date(day)
	r.Units = n
	r.Pending = rest == pendingMark
	return errors.Join(badDate, badUnits)
}

// ProviderID identifies a line at its provider. The IDs are hashed, which bounds their size.
type ProviderID struct {
	Kind    string `json:"k,omitempty"`
	ID      string `json:"i,omitempty"`
	Related string `json:"r,omitempty"`
}

// same reports whether two lines with the same account, date and amount are one. The kind matters,
// because a gift, its fee and its refund can share an ID.
func (id ProviderID) same(other ProviderID) bool {
	return id.ID != "" && id.ID == other.ID && id.Kind == other.Kind
}
