// Package desktop knows the files that the original's desktop programs keep in a data directory beside
// its chains (docs/original-protocol.md §10): ballots.pydb of pyvballot, and voters.pydb of pyvpeople,
// from both of which pyvvote makes votes.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Ballots] and [Voters] read them; a [Writer] writes them. What pyvvote copies from voters.pydb into a
// vote is public for ever. So a [Voter] is written with a number in place of the name and zeros in
// place of the birth date, unless the ballot allows more; pyvvote is content with both.
package desktop

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/legacy/chainfile"
	"pyvnode/node/vault"
)

// Names of the files.
const (
	BallotsFile = "ballots.pydb"
	VotersFile  = "voters.pydb"
)

// MaxFile is the greatest length in bytes of a file that is read.
const MaxFile = 64 << 20

// Is reports whether the first bytes of a file are those of a chain file, as both are.
func Is(start []byte) bool { return chainfile.Is(start) }

// row is the newest record with its header.
type row struct {
	packed  []byte
	payload *record.Dict
}

func (r *row) text(name string) string {
	v, _ := r.payload.Get(record.Text(name))
	text, _ := v.(record.Text)
	if text == "None" {
		return ""
	}
	return strings.TrimSpace(string(text))
}

// read returns the newest record for each header, in the order in which the headers came first. That is
// what the programs show.
func read(raw []byte, field, program string) ([]row, error) {
	at := map[string]int{}
	var rows []row
	for r, err := range chainfile.Read(bytes.NewReader(raw)) {
		if err != nil {
			return nil, err
		}
		parsed, err := record.Parse(r.Packed)
		if err != nil || parsed.Payload() == nil {
			return nil, fmt.Errorf("the record at byte %d cannot be read", r.Offset)
		}
		one := row{r.Packed, parsed.Payload()}
		if _, is := one.payload.Get(record.Text(field)); !is {
			return nil, fmt.Errorf("the record at byte %d is none of %s's", r.Offset, program)
		}
		if i, known := at[r.Key]; known {
			rows[i] = one
			continue
		}
		at[r.Key] = len(rows)
		rows = append(rows, one)
	}
	if len(rows) == 0 {
		return nil, errors.New("there is nothing in the file")
	}
	return rows, nil
}

// Ballot is a ballot of pyvballot.
type Ballot struct {
	Name, UUID, Date string
	Packed           []byte // its record
}

// Ballots reads ballots.pydb. The error is about the file.
func Ballots(raw []byte) ([]Ballot, error) {
	rows, err := read(raw, "can1", "pyvballot")
	ballots := make([]Ballot, len(rows))
	for i := range rows {
		r := &rows[i]
		ballots[i] = Ballot{Name: r.text("name"), UUID: r.text("uuid"), Date: r.text("dob"), Packed: r.packed}
	}
	return ballots, err
}

// Voters reads voters.pydb. Their IDs are their voter IDs. The error is about the file, and does not
// quote it; whether the fields can be kept is not looked at, see [vault.Person.Check].
func Voters(raw []byte) ([]vault.Person, error) {
	rows, err := read(raw, "lob", "pyvpeople")
	people := make([]vault.Person, len(rows))
	for i := range rows {
		for _, f := range people[i].Fields() {
			*f.Text = vault.Clean(rows[i].text(f.Name))
		}
		people[i].Born = isoDate(people[i].Born)
	}
	return people, err
}

// isoDate returns a date of the programs, 2026/2/9, as YYYY-MM-DD. What is none stays; zeros are no
// date.
func isoDate(text string) string {
	if strings.Trim(text, "0/") == "" {
		return ""
	}
	if t, err := time.Parse("2006/1/2", text); err == nil {
		return t.Format(time.DateOnly)
	}
	return text
}

// originalDate returns a date as the programs write it.
func originalDate(text string) string {
	if len(text) < len(time.DateOnly) {
		return ""
	}
	return strings.ReplaceAll(text[:len(time.DateOnly)], "-", "/")
}

// noDate is a birth date that says nothing.
const noDate = "0000/00/00"

// Number returns what a voter is called where no name may be: a number sign and the beginning of the
// voter ID.
func Number(voterID string) string {
	const shown = 13 // of a UUID: the first two groups
	id := []rune(strings.Join(strings.Fields(voterID), ""))
	return "#" + string(id[:min(len(id), shown)])
}

// sameOrder sorts voters by what they are called, as somebody looks for them.
func sameOrder(a, b *Voter) int {
	return cmp.Or(cmp.Compare(a.name(), b.name()), cmp.Compare(a.ID, b.ID))
}

// Sort puts voters in the order in which they are written.
func Sort(voters []Voter) { slices.SortFunc(voters, func(a, b Voter) int { return sameOrder(&a, &b) }) }
