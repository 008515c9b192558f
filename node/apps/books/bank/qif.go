package bank

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/base/text/sheet"
)

// qif parses QIF, which has one field per line, identified by its first character:
//
//	!Type:Bank   a section of transactions, which becomes a statement
//	D6/13'26     a transaction's date; T or U is its amount, P its payee, M its memo, L its category
//	SRoof        the category of a split; E is its memo, and $ its amount
//	^            the end of a transaction
//	!Account     a section whose N field names the account of the sections after it
//
// Other sections are skipped, except that an investment account is an error.
func (r *parser) qif(text string) error {
	r.splits = map[int][]qifSplit{}
	q := qifReader{parser: r, cells: map[Column]string{}}
	line := 0
	for one := range strings.SplitSeq(text, "\n") {
		line++
		if one = strings.TrimSpace(one); one == "" {
			continue
		}

		var err error
		switch field, value := one[:1], strings.TrimSpace(one[1:]); {
		case field == "!":
			err = q.readHeader(strings.ToLower(value))
		case field == "^":
			err = q.endTransaction()
		case q.section == qifAccount && field == "N":
			r.account = value
		case q.section == qifTransactions:
			err = q.readField(line, field, value)
		}
		if err != nil {
			return err
		}
	}
	return q.endTransaction()
}

// qifSection is the kind of records in a section of a QIF file.
type qifSection int

const (
	qifSkipped qifSection = iota
	qifAccount
	qifTransactions
)

// qifReader holds the state of parsing a QIF file.
type qifReader struct {
	parser  *parser
	section qifSection
	// splitFields counts the fields of all splits in the file, to limit them.
	splitFields int

	// cells holds the fields of the current transaction.
	cells map[Column]string
	// firstLine is the line of the current transaction's first field, or 0 between transactions.
	firstLine int
}

// readHeader handles a line that begins with "!", given in lower case. Unknown headers, such as
// options, leave the section as it is.
func (q *qifReader) readHeader(name string) error {
	if err := q.endTransaction(); err != nil {
		return err
	}

	switch {
	case slices.Contains([]string{"type:bank", "type:ccard", "type:cash", "type:oth a", "type:oth l"}, name):
		q.section = qifTransactions
		q.parser.begin()
	case name == "account":
		q.section = qifAccount
	case strings.HasPrefix(name, "type:invst"):
		return sheet.Unreadable("this is the QIF of an investment account, which is not supported", askFor)
	case strings.HasPrefix(name, "type:"): // This is a list, such as that of the categories.
		q.section = qifSkipped
	}
	return nil
}

// readField stores a field of the current transaction.
func (q *qifReader) readField(line int, field, value string) error {
	q.firstLine = cmp.Or(q.firstLine, line)
	switch field {
	case "D":
		q.cells[Date] = qifDate(value)
	case "T":
		q.cells[Amount] = value
	case "U":
		q.cells[Amount] = cmp.Or(q.cells[Amount], value)
	case "P":
		q.cells[Who] = value
	case "M":
		q.cells[Text] = value
	case "L":
		q.cells[Category] = value
	case "S", "E", "$":
		q.splitFields++
		if q.splitFields > 3*MaxLines {
			return tooLong()
		}
		splits := q.parser.splits
		splits[q.firstLine] = addSplitField(splits[q.firstLine], field, value)
	}
	return nil
}

// endTransaction adds the current transaction as a row, if there is one.
func (q *qifReader) endTransaction() error {
	r, cells, line := q.parser, q.cells, q.firstLine
	q.cells = map[Column]string{}
	q.firstLine = 0
	if len(cells) == 0 {
		return nil
	}

	isFirst := r.parts[len(r.parts)-1].from == len(r.rows)
	if err := r.add(line, moves, cells); err != nil {
		return err
	}

	// Quicken writes the opening balance as an account's first transaction.
	if isFirst && heldWord(cells[Who]) == opens {
		of := &r.rows[len(r.rows)-1]
		of.state = summary
		of.label = cells[Who]
	}
	return nil
}

// qifSplit is one part of a split transaction.
type qifSplit struct{ category, memo, amount string }

// addSplitField stores a field in the last split. A category or a second amount begins a new split.
func addSplitField(splits []qifSplit, field, value string) []qifSplit {
	n := len(splits)
	isSecondAmount := field == "$" && n > 0 && splits[n-1].amount != ""
	if n == 0 || field == "S" || isSecondAmount {
		splits = append(splits, qifSplit{})
	}
	switch s := &splits[len(splits)-1]; field {
	case "S":
		s.category = shorten(value)
	case "E":
		s.memo = shorten(value)
	default:
		s.amount = value
	}
	return splits
}

// describeQIF interprets a line's category and splits.
func (r *parser) describeQIF(l *Line, splits []qifSplit) {
	var parts []Line
	var sum int64
	for _, s := range splits {
		if units, _ := r.units(s.amount); units != 0 { // An invalid amount makes the sum differ.
			part := Line{Line: l.Line, Date: l.Date, Units: units, Who: l.Who, Text: cmp.Or(s.memo, l.Text), Kind: KindPayment}
			part.setQIFCategory(s.category)
			parts, sum = append(parts, part), sum+units
		}
	}
	switch {
	case len(parts) == 0:
		l.setQIFCategory(l.Category)
	case sum != l.Units:
		l.Kind, l.Why = KindAsk, "its parts add up to "+r.asset.Text(sum)
	case len(parts) == 1:
		l.Kind, l.Account, l.Category, l.Note = parts[0].Kind, parts[0].Account, parts[0].Category, parts[0].Note
	default:
		l.Category, l.Parts = "", &parts
	}
}

// setQIFCategory parses "Category/Class", or "[Account]/Class" for a transfer.
func (l *Line) setQIFCategory(text string) {
	if rest, ok := strings.CutPrefix(text, "["); ok {
		l.Kind = KindTransfer
		l.Account, text, _ = strings.Cut(rest, "]")
	}
	l.Category, l.Note, _ = strings.Cut(text, "/")
}

// qifDate normalises a date. Years after 1999 follow an apostrophe, and single digits are padded
// with a space.
func qifDate(text string) string {
	day, year, ok := strings.Cut(strings.ReplaceAll(text, " ", ""), "'")
	if !ok {
		return day
	}
	if len(year) <= 2 {
		year = "2000"[:4-len(year)] + year
	}
	return day + "/" + year
}
