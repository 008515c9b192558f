package cards

import (
	"bytes"
	"encoding/base64"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// A file of sheets carries the data that it was rendered from, so that it can be rendered again
// after an amendment, without the vault. Each sheet has only its own voter's data, and only what is
// printed on it: a sheet that is cut out of the file reveals nothing more than it shows.
var (
	aboutSource = regexp.MustCompile(`<body data-about="([\w-]+)">`)
	voterSource = regexp.MustCompile(`^class="sheet" [^<>]*data-voter="([\w-]+)">`)
)

// Limits of a file of sheets, far above those of any file that pyvnode writes.
const (
	maxSheets   = 10_000
	maxSheetTag = 64 << 10 // bytes of the tag that holds a voter's data
)

// ErrNoSource reports a file that cannot be refreshed: release 0.1.0 wrote it, or it was edited.
var ErrNoSource = errors.New("the file lacks the data from which it was made")

// sheetSource is the printed part of a [Voter].
type sheetSource struct {
	Person   vault.Person
	Language language.Tag
	VoterID  string
	Weight   int64
	Code     string
	Ballot   record.ContentID
	Key      election.CardKey `json:",omitzero"`
	Desk     string
	Holder   string
	Holds    []string
}

// Source returns the data of a file's head, for an HTML attribute.
func (a *About) Source() (string, error) { return encodeSource(a) }

// VoterSource returns the data of one sheet, for an HTML attribute.
func (s *sheetData) VoterSource() (string, error) {
	v, p := s.Voter, &s.Person
	source := sheetSource{
		Person: vault.Person{
			Name: p.Name, Address: p.Address, Address2: p.Address2, Zip: p.Zip, City: p.City,
			Territory: p.Territory, Country: p.Country, Language: p.Language,
		},
		Language: v.Language, VoterID: v.VoterID, Weight: v.Weight, Ballot: s.ballotOf(v),
		Key: v.Key, Desk: v.Desk, Holder: v.Holder, Holds: v.Holds[:min(len(v.Holds), mostRepresented)],
	}
	if len(v.Holds) > mostRepresented {
		source.Holds = append(slices.Clip(source.Holds), "") // prints the ellipsis
	}
	if !v.Code.IsZero() {
		source.Code = v.Code.Print()
	}
	return encodeSource(source)
}

func encodeSource(v any) (string, error) {
	raw, err := json.Marshal(v)
	return base64.RawURLEncoding.EncodeToString(raw), err
}

func decodeSource(text []byte, v any) error {
	raw, err := base64.RawURLEncoding.AppendDecode(nil, text)
	if err != nil || jsonlimit.Unmarshal(raw, v) != nil {
		return ErrNoSource // the cause could quote a code
	}
	return nil
}

// RefreshSheets renders a file of sheets again, after update has changed what they say about the
// ballot. Voters, codes and QR codes stay the same. It returns nil if update changes nothing.
func RefreshSheets(file []byte, update func(*About)) ([]byte, error) {
	head, about := aboutSource.FindSubmatch(file), new(About)
	if head == nil || decodeSource(head[1], about) != nil {
		return nil, ErrNoSource
	}
	update(about)
	if source, err := about.Source(); err != nil || source == string(head[1]) {
		return nil, err
	}
	voters, err := sheetVoters(file)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = Sheets(&out, about, voters)
	return out.Bytes(), err
}

// ReadSheets returns the cards in a file of sheets. Their entries in the vault are not known.
func ReadSheets(file []byte) (all []Held, err error) {
	voters, err := sheetVoters(file)
	for _, v := range voters {
		all = append(all, Held{Ballot: v.Ballot, VoterID: v.VoterID, Code: v.Code, Language: v.Language, Key: v.Key})
	}
	return all, err
}

func sheetVoters(file []byte) ([]Voter, error) {
	sections := bytes.SplitN(file, []byte("<section "), maxSheets+2)[1:]
	if len(sections) > maxSheets {
		return nil, fmt.Errorf("the file has more than %d sheets", maxSheets)
	}

	var voters []Voter
	for _, section := range sections {
		end := bytes.IndexByte(section, '>')
		if end > maxSheetTag {
			return nil, fmt.Errorf("a sheet has more than %d KiB of data", maxSheetTag>>10)
		}
		match := voterSource.FindSubmatch(section[:end+1])
		if match == nil { // the file may hold the only copy of a code, so no sheet may be skipped
			return nil, ErrNoSource
		}
		var s sheetSource
		err := decodeSource(match[1], &s)
		v := Voter{
			Person: s.Person, Language: s.Language, VoterID: s.VoterID, Weight: s.Weight, Ballot: s.Ballot,
			Key: s.Key, Desk: s.Desk, Holder: s.Holder, Holds: s.Holds,
		}
		if err == nil && s.Code != "" {
			v.Code, err = election.ParseCode(s.Code)
		}
		if err != nil || len(s.Holds) > mostRepresented+1 {
			return nil, ErrNoSource
		}
		voters = append(voters, v)
	}
	return voters, nil
}

// Retitle returns a file of cards with a new title in the rows of the given ballots, or nil if no
// row changes.
func Retitle(file []byte, title string, ballots []record.ContentID) ([]byte, error) {
	in := sheet.NewReader(strings.TrimPrefix(string(file), sheet.Mark), ',')
	row, err := in.Read()
	if err != nil || !utf8.Valid(file) {
		return nil, ErrNoSource
	}
	titleAt, ballotAt := slices.Index(row, "title"), slices.Index(row, "ballot")
	if titleAt < 0 || ballotAt < 0 {
		return nil, ErrNoSource
	}

	out := bytes.NewBufferString(sheet.Mark)
	w := csv.NewWriter(out) // the other cells are escaped already
	w.UseCRLF = true
	changed := false
	for columns := len(row); err == nil && len(row) == columns; row, err = in.Read() {
		id, err := record.ParseContentID(row[ballotAt])
		if err == nil && slices.Contains(ballots, id) && row[titleAt] != sheet.Escape(title) {
			row[titleAt], changed = sheet.Escape(title), true
		}
		if err := w.Write(row); err != nil {
			return nil, err
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, ErrNoSource
	}
	if !changed {
		return nil, nil
	}
	w.Flush()
	return out.Bytes(), w.Error()
}
