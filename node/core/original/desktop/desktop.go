// Package desktop reads and writes the files that the original's desktop programs keep in a data
// directory (docs/design/original-protocol.md §10): pyvballot's ballots.pydb and pyvpeople's voters.pydb.
// pyvvote builds votes from both.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Ballots] and [Voters] read the files, and a [Writer] writes them. Anything that pyvvote copies
// from voters.pydb into a vote is public forever. Unless the ballot allows personal data, a [Voter]
// is therefore written with a number instead of a name and zeros instead of a birth date, both of
// which pyvvote accepts.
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
	"pyvnode/node/base/vault"
)

// Names of the files.
const (
	BallotsFile = "ballots.pydb"
	VotersFile  = "voters.pydb"
)

// MaxFile is the maximum size in bytes of a file to read.
const MaxFile = 64 << 20

// maxRows is the maximum number of distinct records in a file.
const maxRows = 500_000

// Is reports whether start is the beginning of a chain file, the format of both files.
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

// read returns the newest record for each header, in order of first appearance, which is what the
// programs display. It keeps only the result of convert, because a parsed record can take many times
// its size in memory.
func read[T any](raw []byte, field, program string, limit int, convert func(row) T) ([]T, error) {
	at := map[string]int{}
	var rows []T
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
			return nil, fmt.Errorf("the record at byte %d was not written by %s", r.Offset, program)
		}
		if i, known := at[r.Key]; known {
			rows[i] = convert(one)
			continue
		}
		if len(rows) == limit {
			return nil, fmt.Errorf("the file has more than %d records", limit)
		}
		at[r.Key] = len(rows)
		rows = append(rows, convert(one))
	}
	if len(rows) == 0 {
		return nil, errors.New("the file has no records")
	}
	return rows, nil
}

// Ballot is a ballot of pyvballot.
type Ballot struct {
	Name, UUID, Date string
	Packed           []byte // the packed record
}

// Ballots parses ballots.pydb.
func Ballots(raw []byte) ([]Ballot, error) {
	return read(raw, "can1", "pyvballot", maxRows, func(r row) Ballot {
		return Ballot{Name: r.text("name"), UUID: r.text("uuid"), Date: r.text("dob"), Packed: r.packed}
	})
}

// Voters parses voters.pydb. Each person's ID is their voter ID. Errors never quote the file. The
// fields are not validated; see [vault.Person.Check].
func Voters(raw []byte) ([]vault.Person, error) {
	return read(raw, "lob", "pyvpeople", maxRows, func(r row) (p vault.Person) {
		for _, f := range p.Fields() {
			*f.Text = vault.Clean(r.text(f.Name))
		}
		p.Born = isoDate(p.Born)
		return p
	})
}

// isoDate converts a date in the programs' format, 2026/2/9, to YYYY-MM-DD. It returns "" for an
// all-zero date and other text unchanged.
func isoDate(text string) string {
	if strings.Trim(text, "0/") == "" {
		return ""
	}
	if t, err := time.Parse("2006/1/2", text); err == nil {
		return t.Format(time.DateOnly)
	}
	return text
}

// originalDate converts a date to the programs' format.
func originalDate(text string) string {
	if len(text) < len(time.DateOnly) {
		return ""
	}
	return strings.ReplaceAll(text[:len(time.DateOnly)], "-", "/")
}

// noDate is the placeholder for an undisclosed birth date.
const noDate = "0000/00/00"

// Number returns the pseudonym used in place of a voter's name: "#" and a prefix of the voter ID.
func Number(voterID string) string {
	const shown = 13 // the first two groups of a UUID
	id := []rune(strings.Join(strings.Fields(voterID), ""))
	return "#" + string(id[:min(len(id), shown)])
}

// compareVoters orders voters by displayed name, which is how operators look them up.
func compareVoters(a, b *Voter) int {
	return cmp.Or(cmp.Compare(a.name(), b.name()), cmp.Compare(a.ID, b.ID))
}

// Sort sorts voters into the order in which they are written.
func Sort(voters []Voter) {
	slices.SortFunc(voters, func(a, b Voter) int { return compareVoters(&a, &b) })
}
