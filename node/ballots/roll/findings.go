package roll

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
)

// FindingReason is why something of a file is wrong or doubtful.
type FindingReason string

// The reasons of findings.
const (
	SamePerson   FindingReason = "same-person"   // name and birth date are another row's
	SameName     FindingReason = "same-name"     // the name is another row's, and one of them has no birth date
	SameNumber   FindingReason = "same-number"   // the member's number is another row's
	SameVoter    FindingReason = "same-voter"    // the voter ID is another row's
	NoName       FindingReason = "no-name"       // it is empty, or has no letter
	BadDate      FindingReason = "bad-date"      // there is no such day, or it cannot be a birth date
	UnclearDate  FindingReason = "unclear-date"  // day and month could be either way round
	BadWeight    FindingReason = "bad-weight"    // it is no whole number from 1 to 1,000,000
	UnknownDesk  FindingReason = "unknown-desk"  // it is neither the word for card nor the label of a desk
	NoDesk       FindingReason = "no-desk"       // nothing says whether it is a card or a desk
	BadEmail     FindingReason = "bad-email"     // it is no e-mail address
	BadPhone     FindingReason = "bad-phone"     // it is no telephone number
	BadKey       FindingReason = "bad-key"       // it is no public key of a card, or beside a desk
	SameKey      FindingReason = "same-key"      // the public key is another row's
	BadLanguage  FindingReason = "bad-language"  // there are no letters in it
	BadVoter     FindingReason = "bad-voter"     // it cannot be a voter ID
	BadText      FindingReason = "bad-text"      // too long, or with characters that do not print
	Garbled      FindingReason = "garbled"       // characters were lost, or read in the wrong encoding
	Formula      FindingReason = "formula"       // a formula, or what a spreadsheet shows of one that fails
	Shortened    FindingReason = "shortened"     // the spreadsheet shows a long number as 4.9E+11
	WrongCells   FindingReason = "wrong-cells"   // more or fewer cells than headings
	BadQuotes    FindingReason = "bad-quotes"    // quotation marks where CSV does not have them
	LeftOut      FindingReason = "left-out"      // a column or line that is not read
	TwiceHeading FindingReason = "twice-heading" // two columns are the same
	Published    FindingReason = "published"     // it would stand in the ledger, for everybody
	NoWeight     FindingReason = "no-weight"     // votes count by weight, and there is none
	BadTotal     FindingReason = "bad-total"     // it is not the sum of the weights
	NoPerson     FindingReason = "no-person"     // a total, a heading, a page number; it is left out
	SeveralNames FindingReason = "several-names" // two people seem to stand in one row
	Gone         FindingReason = "gone"          // somebody who died or left
	Hidden       FindingReason = "hidden"        // the spreadsheet does not show it
	Alone        FindingReason = "alone"         // a name with nothing beside it, as headings of groups have
	BadProxy     FindingReason = "bad-proxy"     // who is to hold the vote cannot
)

// Finding is something that is wrong or doubtful. What it quotes of the file stands in Cell and Examples
// alone, see [Finding.Unquoted].
type Finding struct {
	Line     int           `json:"line"`             // of the file, from 1; the first, if there are more
	Column   string        `json:"column,omitempty"` // its letter; empty for the whole line
	Field    Column        `json:"field,omitempty"`  // what the column is
	Wrong    bool          `json:"wrong"`            // otherwise it is doubtful, and the row can be taken
	Reason   FindingReason `json:"reason"`
	Message  string        `json:"message"`
	Hint     string        `json:"hint"`
	Asks     bool          `json:"asks,omitempty"`     // it is doubtful, and waits for a yes
	Cell     string        `json:"cell,omitempty"`     // what stands there, shortened
	Examples []string      `json:"examples,omitempty"` // of what stands in the column
	Lines    []int         `json:"lines,omitempty"`    // where the same was found, if that is more than one line; the first [MaxLines]
	Rows     int           `json:"rows,omitempty"`     // how many lines those are in all
}

// Bounds of what a finding lists.
const (
	MaxLines  = 1000
	shownCell = 60 // characters
	shownRows = 10
)

func (f Finding) String() string {
	where := fmt.Sprintf("line %d", f.Line)
	if f.Rows > 1 {
		shown := f.Lines[:min(len(f.Lines), shownRows)]
		where = "lines " + strings.ReplaceAll(strings.Trim(fmt.Sprint(shown), "[]"), " ", ", ")
		if more := f.Rows - len(shown); more > 0 {
			where += fmt.Sprintf(" and %d more", more)
		}
	}
	if f.Column != "" {
		where += ", column " + f.Column
	}
	if f.Cell != "" {
		where += ", \"" + f.Cell + "\""
	}
	where += ": " + f.Message
	if len(f.Examples) > 0 {
		where += ", such as \"" + strings.Join(f.Examples, "\", \"") + "\""
	}
	return where
}

// Unquoted returns a finding without what it quotes, for whatever is not shown to the officer alone.
func (f Finding) Unquoted() Finding {
	f.Cell, f.Examples = "", nil
	return f
}

// In reports whether something was found in a line.
func (f Finding) In(line int) bool { return f.Line == line || slices.Contains(f.Lines, line) }

// quoted returns a cell as findings show it.
func quoted(cell string) string {
	text := []rune(vault.Clean(unseen.Replace(strings.ToValidUTF8(cell[:min(len(cell), MaxCell)], "\ufffd"))))
	for i, r := range text {
		if !unicode.IsPrint(r) {
			text[i] = '\ufffd'
		}
	}
	if len(text) > shownCell {
		return string(text[:shownCell-1]) + "…"
	}
	return string(text)
}

// MaxFindings is how many findings are listed; the others are counted.
const MaxFindings = 10_000

// findings collects what is found. The same cause in several lines is one finding.
type findings struct {
	list                   []Finding
	at                     map[cause]int // in the list
	wrong, doubtful, asked int
}

type cause struct {
	column        string
	reason        FindingReason
	message, cell string
}

func (f *findings) add(found Finding) {
	switch {
	case found.Wrong:
		f.wrong++
	case found.Asks:
		f.asked++
		fallthrough
	default:
		f.doubtful++
	}
	of := cause{found.Column, found.Reason, found.Message, found.Cell}
	if i, ok := f.at[of]; ok {
		same := &f.list[i]
		if same.Rows == 0 {
			same.Rows, same.Lines = 1, []int{same.Line}
		}
		if same.Rows++; len(same.Lines) < MaxLines {
			same.Lines = append(same.Lines, found.Line)
		}
		return
	}
	if len(f.list) < MaxFindings {
		if f.at == nil {
			f.at = map[cause]int{}
		}
		f.at[of] = len(f.list)
		f.list = append(f.list, found)
	}
}

// sorted returns the findings by line and column.
func (f *findings) sorted() []Finding {
	slices.SortStableFunc(f.list, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(len(a.Column), len(b.Column)), cmp.Compare(a.Column, b.Column))
	})
	return f.list
}

// Letter returns the name of a column, from 0, as spreadsheets call it: A to Z, AA and so on.
func Letter(column int) string {
	name := ""
	for n := column + 1; n > 0; n = (n - 1) / 26 {
		name = string(rune('A'+(n-1)%26)) + name
	}
	return name
}

// FileError says that a file cannot be read as a table at all.
type FileError = sheet.FileError
