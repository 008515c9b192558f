package bank

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/base/text/sheet"
)

// qif parses QIF, which has one field per line, identified by its first letter, and ^ after each
// transaction.
func (r *parser) qif(text string) error {
	cells, begun, line := map[Column]string{}, 0, 0
	kind, fields := "", 0
	r.splits = map[int][]qifSplit{}
	end := func() (err error) {
		if len(cells) > 0 && kind == "transactions" {
			first := r.parts[len(r.parts)-1].from == len(r.rows)
			err = r.add(begun, moves, cells)
			if err == nil && first && heldWord(cells[Who]) == opens { // Quicken's record of the opening balance
				of := &r.rows[len(r.rows)-1]
				of.state, of.label = summary, cells[Who]
			}
		}
		cells, begun = map[Column]string{}, 0
		return err
	}
	for one := range strings.SplitSeq(text, "\n") {
		line++
		if one = strings.TrimSpace(one); one == "" {
			continue
		}
		field, value := one[:1], strings.TrimSpace(one[1:])
		switch {
		case field == "!":
			if err := end(); err != nil {
				return err
			}
			name := strings.ToLower(value)
			switch {
			case slices.Contains([]string{"type:bank", "type:ccard", "type:cash", "type:oth a", "type:oth l"}, name):
				kind = "transactions"
				r.begin()
			case name == "account":
				kind = name
			case strings.HasPrefix(name, "type:invst"):
				return sheet.Unreadable("this is the QIF of an investment account, which is not supported", askFor)
			case strings.HasPrefix(name, "type:"):
				kind = "" // category lists and the like
			}
			continue
		case field == "^":
			if err := end(); err != nil {
				return err
			}
			continue
		case kind == "account" && field == "N":
			r.account = value // applies to the next section
		case kind != "transactions":
			continue
		}
		if begun == 0 {
			begun = line
		}
		switch field {
		case "D":
			cells[Date] = qifDate(value)
		case "T":
			cells[Amount] = value
		case "U":
			if cells[Amount] == "" {
				cells[Amount] = value
			}
		case "P":
			cells[Who] = value
		case "M":
			cells[Text] = value
		case "L":
			cells[Category] = value
		case "S", "E", "$":
			if fields++; fields > 3*MaxLines {
				return tooLong()
			}
			r.splits[begun] = addSplitField(r.splits[begun], field, value)
		}
	}
	return end()
}

// qifSplit is one part of a split transaction.
type qifSplit struct{ category, memo, amount string }

func addSplitField(splits []qifSplit, field, value string) []qifSplit {
	if n := len(splits); n == 0 || field == "S" || field == "$" && splits[n-1].amount != "" {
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
		if units, _ := r.units(s.amount); units != 0 { // an invalid amount shows in the sum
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
