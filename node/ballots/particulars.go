package ballots

import (
	"fmt"
	"io"

	"pyvnode/node/text/sheet"
)

// Particulars are the parts of a meeting's minutes that stay out of the ledger. Package registry
// keeps them in the vault.
type Particulars struct {
	Place     string                     `json:"place,omitempty"`
	Chair     string                     `json:"chair,omitempty"`
	Secretary string                     `json:"secretary,omitempty"`
	Items     map[string]ItemParticulars `json:"items,omitempty"` // by [AgendaItem.ID]
}

// ItemParticulars names the people who had a part in an item.
type ItemParticulars struct {
	Mover    string `json:"mover,omitempty"`
	Seconder string `json:"seconder,omitempty"`
	Tellers  string `json:"tellers,omitempty"`
}

// MeetingNames is everything that the office's copy of the minutes adds to the public one. It has no
// voter IDs or arrival times, which would link names to votes.
type MeetingNames struct {
	Particulars
	Attended []NamedAttendee // sorted by name
	Unnamed  int             // members who attended, and are not in the vault
}

// NamedAttendee is a member who attended a meeting in person, by proxy, or both in turn.
type NamedAttendee struct {
	Name, Number string
	InPerson     bool
	Holder       string // the name of the last proxy holder who was present for them
}

// WriteCSV writes the attendance list.
func (n *MeetingNames) WriteCSV(to io.Writer) error {
	w, err := sheet.New(to, "name", "number", "in person", "represented by")
	if err != nil {
		return err
	}
	for _, a := range n.Attended {
		inPerson := "no"
		if a.InPerson {
			inPerson = "yes"
		}
		if err := w.Row(a.Name, a.Number, inPerson, a.Holder); err != nil {
			return err
		}
	}
	if n.Unnamed > 0 {
		if err := w.Row(fmt.Sprintf("(%d more, whose names are not on record)", n.Unnamed), "", "", ""); err != nil {
			return err
		}
	}
	return w.Flush()
}
