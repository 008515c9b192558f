package bankfeed

import (
	"slices"

	"pyvnode/ledger/book"
)

// Line is one movement at the bank.
type Line struct {
	Ref      string
	Units    int64
	Listings []Listing // oldest first
	Wording            // loaded only for lines that may match a row
}

// Listing is how one import lists a feed line.
type Listing struct {
	File    *Import
	Date    book.Date
	ID      ProviderID
	Pending bool
}

// ListedBy reports whether a file, in this or an earlier reading, lists the line.
func (f *Line) ListedBy(file *Import) bool {
	return slices.ContainsFunc(f.Listings, func(in Listing) bool { return in.File.Is(file) })
}

// LinesOf returns the feed lines of an account's imports, as a list and as a map by reference.
func LinesOf(imports []*Import) (all []*Line, byRef map[string]*Line) {
	byRef = map[string]*Line{}
	for _, i := range imports {
		for _, row := range i.Rows {
			if byRef[row.Ref] == nil {
				byRef[row.Ref] = &Line{Ref: row.Ref, Units: row.Units}
				all = append(all, byRef[row.Ref])
			}
			byRef[row.Ref].Listings = append(byRef[row.Ref].Listings, Listing{i, row.Date, row.ID, row.Pending})
		}
	}
	return all, byRef
}
