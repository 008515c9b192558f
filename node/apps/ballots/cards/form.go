package cards

import (
	"bytes"
	"io"

	"golang.org/x/text/language"
)

// sheetKind holds everything about a voter that affects the fixed text of their sheet.
type sheetKind struct {
	spoken language.Tag
	Desk   string
	OwnKey bool // the voter made their own card
	Held   bool // a proxy holder represents the voter
	Holds  bool // the voter represents others
}

// mostParties is how many parties a sheet has room for.
const mostParties = 10

// A form is a rendered sheet with blanks for the voter's details. Templates are slow, so all sheets
// of one kind share a form. It has no access to a voter, and cannot carry a code to another's sheet.
type form struct {
	localizer
	*About
	sheetKind
	Listed []Party
	More   int // parties that are not listed

	text   bytes.Buffer
	blanks []blank
}

// blank is a position in a form's text, and the template that fills it.
type blank struct {
	offset   int
	template string
}

func newForm(about *About, kind sheetKind) (*form, error) {
	f := &form{localizer: speak(kind.spoken), About: about, sheetKind: kind}
	f.Listed = about.Parties[:min(mostParties, len(about.Parties))]
	f.More = len(about.Parties) - len(f.Listed)
	return f, render(&f.text, "sheet", f)
}

// Blank leaves a blank for a template that gets each voter's [sheetData]. That template is escaped
// as HTML content, so a blank must not be inside a tag.
func (f *form) Blank(template string) string {
	f.blanks = append(f.blanks, blank{f.text.Len(), template})
	return ""
}

// VotingPage returns the address that is printed.
func (f *form) VotingPage() string { return localized(f.Page, f.spoken) }

// fill writes one voter's sheet.
func (f *form) fill(to io.Writer, s *sheetData) error {
	text, written := f.text.Bytes(), 0
	for _, b := range f.blanks {
		if _, err := to.Write(text[written:b.offset]); err != nil {
			return err
		}
		if err := render(to, b.template, s); err != nil {
			return err
		}
		written = b.offset
	}
	_, err := to.Write(text[written:])
	return err
}
