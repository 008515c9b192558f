package cards

import (
	"bufio"
	"bytes"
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
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/sheet"
)

// columns are the headings of the file, in order.
var columns = []string{
	"name", "addr1", "addr2", "zip", "city", "terr", "country", "email", "number",
	"votes", "code", "card", "voter", "weight", "title", "ballot", "entry", "language", "proxy", "votes for", "link",
}

// Write writes the cards file.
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
			v.by(), code, about.Text(v), v.VoterID, strconv.FormatInt(v.Weight, 10), about.Title, about.ballotOf(v).String(), v.Entry.String(), spokenIn(v.Language), v.Holder, strings.Join(v.Holds, "; "),
			about.shortLink(v))
		if err != nil {
			return err
		}
	}
	return t.Flush()
}

// spokenIn formats a language for the file. An undetermined language is empty.
func spokenIn(tag language.Tag) string {
	if tag == language.Und {
		return ""
	}
	return tag.String()
}

// by returns the voter's voting method: a desk's name, "own key" or "card".
func (v *Voter) by() string {
	switch {
	case v.Desk != "":
		return v.Desk
	case v.Code.IsZero():
		return "own key"
	}
	return "card"
}

// Held is a row of the cards file, which links a code to its voter.
type Held struct {
	Entry   uuid.UUID // in the vault
	Ballot  record.ContentID
	VoterID string
	Code    election.Code // zero if the office issued no card to the voter
	// Language is [language.Und] if the voter has no language of their own.
	Language language.Tag
	// Key is the key of a card that the voter made. The cards file does not have it.
	Key election.CardKey `json:",omitzero"`
}

// errNoCards reports that a file is not a cards file. It never quotes the content.
var errNoCards = errors.New("it is not a file of cards as pyvnode writes it")

// badRow returns err if it names a size limit. Other errors of the reader could quote a code.
func badRow(err error) error {
	if errors.As(err, new(*sheet.FileError)) {
		return err
	}
	return errNoCards
}

// Read parses a cards file, even after a spreadsheet has saved it again as CSV or text. Errors give
// the line number but never quote the line.
func Read(raw []byte) ([]Held, error) { return ReadFrom(bytes.NewReader(raw)) }

// maxRows allows a replacement for every card of the largest roll.
const maxRows = 2_000_000

// ReadFrom is like [Read], but keeps only one row of the file in memory.
func ReadFrom(file io.Reader) ([]Held, error) {
	decoder := unicode.BOMOverride(transform.Nop) // the columns we need are ASCII in any other encoding
	text := bufio.NewReader(transform.NewReader(file, decoder))
	start, _ := text.Peek(text.Size()) // most files are longer, but need not be
	heading, ok := sheet.FindHeading(string(start), sheet.Separators, 1, sheet.Needing("code"))
	if !ok {
		return nil, errNoCards
	}

	in := sheet.NewStreamReader(text, heading.Separator)
	first, err := in.Read()
	if err != nil {
		return nil, badRow(err)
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
		if err != nil || len(cells) != len(first) {
			return nil, badRow(err)
		}
		if len(all) == maxRows {
			return nil, fmt.Errorf("the file has more than %d cards", maxRows)
		}
		cell := func(column string) string { return strings.TrimPrefix(cells[at[column]], "'") }
		h := Held{VoterID: strings.Clone(cell("voter"))} // a cell shares the memory of its row
		var wrong error
		if len(h.VoterID) > election.MaxName {
			wrong = errors.New("the voter's ID is too long")
		}
		if h.Entry, err = uuid.Parse(cell("entry")); err != nil {
			wrong = errors.New("the entry's ID is invalid")
		}
		if h.Ballot, err = record.ParseContentID(cell("ballot")); err != nil {
			wrong = errors.New("the ballot's ID is invalid")
		}
		if code := cell("code"); code != "" {
			if h.Code, err = election.ParseCode(code); err != nil {
				wrong = errors.New("the code is invalid")
			}
		}
		if spoken >= 0 {
			h.Language, _ = locale.Find(cells[spoken])
		}
		if wrong != nil {
			return nil, fmt.Errorf("line %d: %w", in.Line(), wrong)
		}
		all = append(all, h)
	}
}
