package bank

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

// Formats lists the supported formats under the names that banks use.
const Formats = "CSV, XLSX, ODS, CAMT.053, CAMT.052, MT940, OFX or QIF"

const askFor = "download the statement from your bank's website as " + Formats

// format tells apart the formats whose signs follow different rules.
type format int

const (
	formatTable format = iota
	formatOFX
	formatQIF
	signedByCode // CAMT and MT940 mark every entry as a credit or a debit
)

// part is one statement in a file. A file can contain several.
type part struct {
	from         int // index of its first row in parser.rows
	account      string
	currency     string // if the format gives one for the whole statement
	other        bool   // it belongs to a different account or currency
	opening      *rawBalance
	closing      *rawBalance
	closingLabel string    // the words before a closing balance above a table
	closingDay   book.Date // the day of an OFX balance that may be later than its list
}

// begin starts a part. It stops adding parts once there are too many, which [Read] then refuses.
func (r *parser) begin() *part {
	if len(r.parts) <= MaxLines {
		r.parts = append(r.parts, part{from: len(r.rows), account: r.account})
	}
	return &r.parts[len(r.parts)-1]
}

// add adds a row from a format with named fields. Its columns are in the order of [fixed].
func (r *parser) add(line int, s state, cells map[Column]string) error {
	for _, cell := range cells {
		r.size += len(cell) // one text can be repeated in many lines
	}
	if len(r.rows) == MaxLines || r.size > MaxBytes {
		return tooLong()
	}
	of := row{line: line, cells: make([]string, len(fixed)), account: r.account, state: s}
	for i, c := range fixed {
		of.cells[i] = cells[c]
	}
	r.rows = append(r.rows, of)
	return nil
}

// fixed lists the columns of the formats with named fields.
var fixed = []Column{Date, Amount, Who, Text, Currency, Type, ID, Related, Category}

// joined joins the non-empty texts with semicolons.
func joined(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "; ")
}

// explainBinary returns an error that identifies a binary file and says what to ask the bank for
// instead.
func explainBinary(raw []byte, bad *sheet.FileError) error {
	if bytes.HasPrefix(raw, []byte("PK\x03\x04")) && !bytes.Contains(raw[:min(len(raw), 4096)], []byte("xl/")) && !bytes.Contains(raw[:min(len(raw), 4096)], []byte("[Content_Types]")) &&
		!bytes.Contains(raw[:min(len(raw), 200)], []byte("mimetype")) {
		return sheet.Unreadable("this is a zip archive", "unpack it, and give the statements in it one by one")
	}
	for start, what := range map[string]string{"%PDF-": "a PDF document, which is for people to read", "\x89PNG": "a picture", "\xff\xd8\xff": "a picture"} {
		if bytes.HasPrefix(raw, []byte(start)) {
			return sheet.Unreadable("this is "+what, askFor)
		}
	}
	hint := askFor
	if bad.Hint != "" {
		hint = bad.Hint + "; or " + hint
	}
	return sheet.Unreadable(strings.TrimSuffix(bad.Message, ", not a CSV file"), hint)
}

// unsupportedFormats lists formats that are recognised by their first bytes but not parsed.
var unsupportedFormats = []struct {
	begins *regexp.Regexp
	name   string
}{
	{regexp.MustCompile(`^\s*[{\[]\s*["{\[}\]]`), "JSON"},
	{regexp.MustCompile(`^01,[^,\n]*,[^,\n]*,\d{6},\d{4},[^\n]*/`), "BAI2"},
	{regexp.MustCompile(`^0{5}\d{9}05[^\n]{100,}`), "CODA"},
	{regexp.MustCompile(`^11\d{18}\d{12}[12]\d{14}`), "Norma 43"},
	{regexp.MustCompile(`^01\d{5} {4}\d{5}[^\n]{90,}`), "CFONB 120"},
	{regexp.MustCompile(`(?i)^<(!doctype )?html`), "a web page"},
}

// file detects a file's format and parses its rows.
func (r *parser) file(raw []byte) error {
	profiles, err := loadProfiles(r.Profiles)
	if err != nil {
		return err
	}
	if sheet.IsWorkbook(raw) {
		return r.workbook(raw, profiles)
	}
	text, err := r.decode(raw)
	if err != nil {
		return err
	}
	text = sheet.UnixLines(text)
	start := strings.TrimLeft(text[:min(len(text), 4096)], " \t\r\n")
	switch {
	case start == "":
		return sheet.Unreadable("the file is empty", "save the statement from your bank's website once more")
	case strings.Contains(strings.ToUpper(start), "<OFX>") || strings.HasPrefix(start, "OFXHEADER"):
		return r.finishParts(formatOFX, r.ofx(text))
	case strings.HasPrefix(start, "<") && !unsupportedFormats[len(unsupportedFormats)-1].begins.MatchString(start):
		return r.finishParts(signedByCode, r.camt(text))
	case mt940Begins().MatchString(start), mt940Within().MatchString(start):
		return r.finishParts(signedByCode, r.mt940(text))
	case strings.HasPrefix(strings.ToLower(start), "!type:"), strings.HasPrefix(strings.ToLower(start), "!account"), strings.HasPrefix(strings.ToLower(start), "!option:"):
		return r.finishParts(formatQIF, r.qif(text))
	}
	for _, other := range unsupportedFormats {
		if other.begins.MatchString(start) {
			return sheet.Unreadable("this is "+other.name+", which is not supported", askFor)
		}
	}
	return r.table(text, profiles)
}

// finishParts checks the statements that a format with named fields has yielded.
func (r *parser) finishParts(f format, err error) error {
	if err != nil {
		return err
	}
	if len(r.parts) == 0 {
		return sheet.Unreadable("there is no statement in the file", askFor)
	}
	r.format, r.columns = f, slices.Clone(fixed)
	for _, c := range fixed {
		r.headings = append(r.headings, string(c))
	}
	r.findDetails()
	r.typeColumn = r.first(Type)
	for i := range r.rows {
		if of := &r.rows[i]; len(r.Types) > 0 && r.listedKind(r.value(of, r.typeColumn)) == KindNone {
			of.state = unmoved
		}
	}
	if slices.ContainsFunc(r.rows, func(of row) bool { return of.line != r.rows[0].line }) || len(r.rows) < 2 {
		return nil
	}
	for i := range r.rows { // all on one line of the file: they are counted instead
		r.rows[i].line = i + 1
	}
	return nil
}
