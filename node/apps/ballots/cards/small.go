package cards

import (
	"io"
	"slices"
)

// Layout is a way of printing cards.
type Layout string

// The layouts.
const (
	Letters Layout = "letters" // an A4 page for each voter, for a window envelope
	Small   Layout = "small"   // eight cards to an A4 page, to cut out and hand over
)

// perSheet is the number of small cards on a page.
const perSheet = 8

// Write writes the voters' cards as HTML.
func (l Layout) Write(to io.Writer, about *About, voters []Voter) error {
	if l != Small {
		return Sheets(to, about, voters)
	}
	if err := render(to, "head", about); err != nil {
		return err
	}
	languages := localizers{}
	for some := range slices.Chunk(voters, perSheet) {
		page := make([]*sheetData, len(some))
		for i := range some {
			var err error
			if page[i], err = newSheet(languages, about, &some[i]); err != nil {
				return err
			}
		}
		if err := render(to, "small", page); err != nil {
			return err
		}
	}
	return render(to, "foot", nil)
}
