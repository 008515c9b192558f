package bank

import (
	"slices"
	"strings"

	"pyvnode/node/text/sheet"
)

// qif parses QIF, which has one field per line, identified by its first letter, and ^ after each
// transaction.
func (r *parser) qif(text string) error {
	cells, begun, line := map[Column]string{}, 0, 0
	kind := ""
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
		}
	}
	return end()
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
