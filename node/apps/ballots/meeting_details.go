package ballots

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

// Particulars are the parts of a meeting's minutes that stay out of the ledger. Package registry
// keeps them in the vault.
type Particulars struct {
	Place     string                     `json:"place,omitempty"`
	Chair     string                     `json:"chair,omitempty"`
	Secretary string                     `json:"secretary,omitempty"`
	Started   string                     `json:"started,omitempty"` // in [StartLayout] and the meeting's time zone
	Apologies string                     `json:"apologies,omitempty"`
	Items     map[string]ItemParticulars `json:"items,omitempty"` // by [AgendaItem.ID]
}

// StartLayout is the time layout of [Particulars.Started].
const StartLayout = "2006-01-02T15:04"

// maxMinutesText limits the apologies, and the notes on one item, in bytes.
const maxMinutesText = 20_000

// Validate checks the start time and the lengths of all texts.
func (p *Particulars) Validate() error {
	refuse := func(format string, args ...any) error {
		return problem.Refuse(problem.ClassUsage, "bad-text", "", format, args...)
	}
	if _, err := time.Parse(StartLayout, p.Started); err != nil && p.Started != "" {
		return refuse("the start must be a date and time, such as 2027-03-13T14:00")
	}

	longestName := max(len(p.Place), len(p.Chair), len(p.Secretary))
	longestText := len(p.Apologies)
	for _, item := range p.Items {
		longestName = max(longestName, len(item.Mover), len(item.Seconder), len(item.Tellers))
		longestText = max(longestText, len(item.Notes))
	}
	if longestName > election.MaxLabel {
		return refuse("a name or place has at most %d bytes", election.MaxLabel)
	}
	if longestText > maxMinutesText {
		return refuse("the apologies, and the notes on an item, have at most %d bytes", maxMinutesText)
	}
	return nil
}

// ItemParticulars holds the people who had a part in an item, and the secretary's notes on it.
type ItemParticulars struct {
	Mover    string `json:"mover,omitempty"`
	Seconder string `json:"seconder,omitempty"`
	Tellers  string `json:"tellers,omitempty"`
	Notes    Prose  `json:"notes,omitempty"`
}

// Prose is a text with a paragraph on each line. It is stored as a list of paragraphs, because a search
// of the vault would miss a name that follows the JSON escape for a line break.
type Prose string

// Paragraphs returns the lines that are not blank, with their spacing normalised.
func (p Prose) Paragraphs() (all []string) {
	for line := range strings.Lines(string(p)) {
		if words := strings.Fields(line); len(words) > 0 {
			all = append(all, strings.Join(words, " "))
		}
	}
	return all
}

// MarshalJSON implements [json.Marshaler].
func (p Prose) MarshalJSON() ([]byte, error) { return json.Marshal(p.Paragraphs()) }

// UnmarshalJSON implements [json.Unmarshaler].
func (p *Prose) UnmarshalJSON(raw []byte) error {
	var paragraphs []string
	err := json.Unmarshal(raw, &paragraphs)
	*p = Prose(strings.Join(paragraphs, "\n"))
	return err
}

// MeetingNames is everything that the office's copy of the minutes adds to the public one. It has no
// voter IDs or arrival times, which would link names to votes.
type MeetingNames struct {
	Particulars
	Agenda   []AgendaItem    `json:"-"`
	Attended []NamedAttendee // sorted by name
	Unnamed  int             // members who attended, and are not in the vault
}

// NamedAttendee is a member who attended a meeting in person, by proxy, or both in turn.
type NamedAttendee struct {
	Name, Number string
	InPerson     bool
	Holders      []string // the names of the proxy holders who were present for them, in turn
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
		if err := w.Row(a.Name, a.Number, inPerson, strings.Join(a.Holders, "; ")); err != nil {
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
