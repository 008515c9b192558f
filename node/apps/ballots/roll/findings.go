package roll

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// FindingReason classifies a [Finding].
type FindingReason string

// The reasons of findings.
const (
	SamePerson   FindingReason = "same-person"   // another row has the same name and birth date
	SameName     FindingReason = "same-name"     // another row has the same name, and one of the two has no birth date
	SameNumber   FindingReason = "same-number"   // another row has the same membership number
	UnsureMatch  FindingReason = "unsure-match"  // the row may or may not describe a registered voter
	SameVoter    FindingReason = "same-voter"    // another row has the same voter ID
	NoName       FindingReason = "no-name"       // the name is empty or has no letters
	BadDate      FindingReason = "bad-date"      // an invalid or implausible birth date
	UnclearDate  FindingReason = "unclear-date"  // day and month could be either way round
	BadWeight    FindingReason = "bad-weight"    // not a whole number from 1 to 1,000,000
	UnknownDesk  FindingReason = "unknown-desk"  // neither a word for card nor a desk's label
	NoDesk       FindingReason = "no-desk"       // the voting method is missing
	BadEmail     FindingReason = "bad-email"     // not an e-mail address
	BadPhone     FindingReason = "bad-phone"     // not a phone number
	BadKey       FindingReason = "bad-key"       // not a card's public key, or given for a desk voter
	SameKey      FindingReason = "same-key"      // another row has the same public key
	BadLanguage  FindingReason = "bad-language"  // letters are not available in that language
	BadVoter     FindingReason = "bad-voter"     // not a valid voter ID
	BadText      FindingReason = "bad-text"      // too long, or with characters that do not print
	Garbled      FindingReason = "garbled"       // characters were lost, or read in the wrong encoding
	Formula      FindingReason = "formula"       // a formula, or a formula's error value
	Shortened    FindingReason = "shortened"     // the spreadsheet shows a long number as 4.9E+11
	WrongCells   FindingReason = "wrong-cells"   // more or fewer cells than headings
	BadQuotes    FindingReason = "bad-quotes"    // misplaced quotation marks
	LeftOut      FindingReason = "left-out"      // a column or line that is not read
	TwiceHeading FindingReason = "twice-heading" // two columns have the same meaning
	Published    FindingReason = "published"     // the value would be published in the ledger
	NoWeight     FindingReason = "no-weight"     // votes are weighted, but the weight is missing
	BadTotal     FindingReason = "bad-total"     // a total does not match the sum of the weights
	NoPerson     FindingReason = "no-person"     // a total, heading or page number, which is skipped
	SeveralNames FindingReason = "several-names" // the row seems to name two people
	Gone         FindingReason = "gone"          // somebody who died or left
	Hidden       FindingReason = "hidden"        // the row is hidden in the spreadsheet
	Alone        FindingReason = "alone"         // a name with no other data, perhaps a group heading
	BadProxy     FindingReason = "bad-proxy"     // the proxy holder is invalid
)

// Finding is an error or a doubt about the file. Only Cell and Examples quote the file; see
// [Finding.Unquoted].
type Finding struct {
	Line     int           `json:"line"`             // 1-based; the first line, if there are several
	Column   string        `json:"column,omitempty"` // its letter; empty for the whole line
	Field    Column        `json:"field,omitempty"`  // the column's meaning
	Wrong    bool          `json:"wrong"`            // an error; otherwise a doubt, and the row can be imported
	Reason   FindingReason `json:"reason"`
	Message  string        `json:"message"`
	Hint     string        `json:"hint"`
	Asks     bool          `json:"asks,omitempty"`     // a doubt that needs confirmation
	Cell     string        `json:"cell,omitempty"`     // the cell's content, truncated
	Examples []string      `json:"examples,omitempty"` // sample cells from the column
	Lines    []int         `json:"lines,omitempty"`    // the first [MaxLines] affected lines, if there are several
	Rows     int           `json:"rows,omitempty"`     // the total number of affected lines
}

// Limits on the content of a finding.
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

// Unquoted returns the finding without quotations, for output that others than the officer may see.
func (f Finding) Unquoted() Finding {
	f.Cell, f.Examples = "", nil
	return f
}

// In reports whether the finding applies to a line.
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

// MaxFindings limits the findings that are listed. Further ones are only counted.
const MaxFindings = 10_000

// findings collects findings, merging those with the same cause.
type findings struct {
	list                   []Finding
	at                     map[cause]int // index in list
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

// Letter returns the spreadsheet name of a 0-based column: A to Z, AA and so on.
func Letter(column int) string {
	name := ""
	for n := column + 1; n > 0; n = (n - 1) / 26 {
		name = string(rune('A'+(n-1)%26)) + name
	}
	return name
}

// FileError says that a file cannot be read as a table at all.
type FileError = sheet.FileError
