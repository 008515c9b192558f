package cards

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/language"
	"golang.org/x/text/transform"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/text/locale"
	"pyvnode/node/text/sheet"
)

// columns are the headings of the file, in order.
var columns = []string{
	"name", "addr1", "addr2", "zip", "city", "terr", "country", "email", "number",
	"votes", "code", "card", "voter", "weight", "title", "ballot", "entry", "language", "proxy", "votes for",
}

// Write writes the file of cards.
func Write(to io.Writer, about *About, voters []Voter) error {
	t, err := sheet.New(to, columns...)
	if err != nil {
		return err
	}
	for i := range voters {
		v := &voters[i]
		p := &v.Person
		code := ""
		if !v.Code.IsZero() {
			code = v.Code.Print()
		}
		err := t.Row(p.Name, p.Address, p.Address2, p.Zip, p.City, p.Territory, p.Country, p.Email, p.Number,
			v.by(), code, about.Text(v), v.VoterID, strconv.FormatInt(v.Weight, 10), about.Title, about.ballotOf(v).String(), v.Entry.String(), spokenIn(v.Language), v.Holder, strings.Join(v.Holds, "; "))
		if err != nil {
			return err
		}
	}
	return t.Flush()
}

// spokenIn writes a language as it stands in the file; empty for none.
func spokenIn(tag language.Tag) string {
	if tag == language.Und {
		return ""
	}
	return tag.String()
}

// by says in a word by what a voter votes.
func (v *Voter) by() string {
	switch {
	case v.Desk != "":
		return v.Desk
	case v.Code.IsZero():
		return "own key"
	}
	return "card"
}

// Held is what a file of cards binds together.
type Held struct {
	Entry   uuid.UUID // in the vault
	Ballot  record.ContentID
	VoterID string
	Code    election.Code // zero if the voter has no card of the office's
	// Language is [language.Und] if the voter has none of his own.
	Language language.Tag
}

// errNoCards says that a file is no file of cards. It never quotes the file.
var errNoCards = errors.New("it is not a file of cards as pyvnode writes it")

// Read reads a file of cards, also one that a spreadsheet has saved since as CSV or text. Errors say the
// line, and never quote it.
func Read(raw []byte) ([]Held, error) {
	raw, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), raw) // all that counts is ASCII, in whatever other encoding
	if err != nil {
		return nil, errNoCards
	}
	heading, _, _ := bytes.Cut(raw, []byte("\n"))
	in := csv.NewReader(bytes.NewReader(raw))
	for _, comma := range ";\t" {
		if bytes.ContainsRune(heading, comma) {
			in.Comma = comma
		}
	}
	first, err := in.Read()
	if err != nil {
		return nil, errNoCards
	}
	at := map[string]int{}
	for _, column := range []string{"code", "voter", "ballot", "entry"} {
		if at[column] = slices.Index(first, column); at[column] < 0 {
			return nil, errNoCards
		}
	}
	spoken := slices.Index(first, "language") // earlier releases did not write it
	var all []Held
	for {
		cells, err := in.Read()
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return nil, errNoCards // the reader's error could quote a cell
		}
		cell := func(column string) string { return strings.TrimPrefix(cells[at[column]], "'") }
		h := Held{VoterID: cell("voter")}
		line, _ := in.FieldPos(0)
		var wrong error
		if h.Entry, err = uuid.Parse(cell("entry")); err != nil {
			wrong = errors.New("the entry's ID is invalid")
		}
		if h.Ballot, err = record.ParseContentID(cell("ballot")); err != nil {
			wrong = errors.New("the ballot's ID is invalid")
		}
		if code := cell("code"); code != "" {
			if h.Code, err = election.ParseCode(code); err != nil {
				wrong = errors.New("the code is none")
			}
		}
		if spoken >= 0 {
			h.Language, _ = locale.Find(cells[spoken])
		}
		if wrong != nil {
			return nil, fmt.Errorf("line %d: %w", line, wrong)
		}
		all = append(all, h)
	}
}
