package bank

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pyvnode/node/text/sheet"
)

// columnDetector identifies columns from their contents, for tables with missing or unhelpful
// headings. Dates are recognised by their format, and amounts and balances by adding up. If a
// column is ambiguous, the user is asked.
type columnDetector struct {
	*parser
	rows  [][]string // sample rows that have a date and an amount
	cells [][]string // the same cells, by column
}

const (
	maxSampleRows     = 500     // rows examined
	maxSampleCells    = 100_000 // cells examined
	maxMoney          = 8       // numeric columns
	minBalanceMatches = 2       // balances that must add up to rule out coincidence
)

// detectColumns tries each separator to find the first row with a date and an amount, and
// identifies the columns.
func (r *parser) detectColumns(text string, separators string) (line int, separator rune, err error) {
	var best columnDetector
	for _, s := range separators {
		u, first := columnDetector{parser: r}, 0
		var before []string
		seen, all := 0, 0
		for at, cells := range rows(text, s, nil) {
			all += len(cells)
			if seen++; seen > maxSampleRows || all > maxSampleCells || len(u.rows) == 0 && at > headingWithin {
				break
			}
			cells = slices.Clone(cells)
			for i := range cells {
				cells[i] = strings.TrimSpace(cells[i])
			}
			day, moved := slices.ContainsFunc(cells, isDay), slices.ContainsFunc(cells, isMoney)
			switch {
			case moved && (day || slices.ContainsFunc(cells, func(cell string) bool { return waiting()[word(cell)] })):
				if first == 0 {
					first = at
				}
				if day {
					u.rows = append(u.rows, cells)
				}
			case first == 0:
				before = cells
			}
		}
		if len(u.rows) > len(best.rows) || len(u.rows) == len(best.rows) && first > 0 && len(u.rows[0]) > len(best.rows[0]) {
			best, line, separator = u, first, s
			r.headings = before
		}
	}
	if len(best.rows) == 0 || len(best.rows[0]) < 2 {
		return 0, 0, sheet.Unreadable("this is not a table with a date and an amount in "+r.asset.Name()+" in its lines, and none of the formats that are read", askFor)
	}
	width := len(slices.MaxFunc(best.rows, func(a, b []string) int { return len(a) - len(b) }))
	isHeading := slices.ContainsFunc(r.headings, func(cell string) bool { return strings.ContainsFunc(cell, unicode.IsLetter) }) &&
		len(r.headings) >= min(width, len(best.rows[0]))-1 && len(r.headings) > 1 && !slices.ContainsFunc(r.headings, isMoney)
	if isHeading {
		r.headings = append(r.headings, make([]string, max(0, width-len(r.headings)))...)
	} else { // no headings: number the columns
		r.headings = make([]string, width)
		for i := range r.headings {
			r.headings[i] = strconv.Itoa(i + 1)
		}
		line--
	}
	r.columns, _ = r.columnsOf(r.headings)
	if isHeading {
		line = r.headingLine(text, separator, line)
	}
	return line, separator, best.find()
}

// headingLine returns the line number of the heading row, which precedes the first data row.
func (r *parser) headingLine(text string, separator rune, first int) (line int) {
	for at := range rows(text, separator, nil) {
		if at >= first {
			break
		}
		line = at
	}
	return line
}

func isDay(cell string) bool {
	d, bad := readDate(cell)
	return bad == "" && d.Year > 1990 && d.Year < 2100
}

// isMoney reports whether a cell is clearly an amount, because it has decimals or a sign.
func isMoney(cell string) bool {
	a, ok := parse(cell)
	return ok && a.number != "" && (a.negative || a.positive || strings.ContainsAny(a.number, ".,")) && !isDay(cell) && len(a.number) < 16
}

// isNumber reports whether a cell could be an amount.
func isNumber(cell string) bool {
	a, ok := parse(cell)
	return cell == "" || ok && len(a.number) < 16 && !isDay(cell)
}

// byColumn transposes rows into cells.
func (u *columnDetector) byColumn() {
	u.cells = make([][]string, len(u.columns))
	for i := range u.cells {
		u.cells[i] = make([]string, len(u.rows))
		for n, row := range u.rows {
			if i < len(row) {
				u.cells[i][n] = row[i]
			}
		}
	}
}

// find identifies the columns that have no meaning yet.
func (u *columnDetector) find() error {
	u.byColumn()
	if u.shifted() {
		for i, c := range u.columns {
			if slices.Contains(amounts, c) {
				u.columns[i] = ""
			}
		}
	}
	known := func(c Column) bool { return slices.Contains(u.columns, c) }
	var money []int
	for i, cells := range u.cells {
		if u.columns[i] != "" && !slices.Contains(amounts, u.columns[i]) {
			continue
		}
		switch {
		case u.columns[i] == "" && !known(Date) && !slices.ContainsFunc(cells, func(cell string) bool { return !isDay(cell) && stateOf(Status, word(cell)) != unmoved }):
			u.take(i, Date)
		case slices.ContainsFunc(cells, isMoney) && !slices.ContainsFunc(cells, func(cell string) bool { return !isNumber(cell) }):
			money = append(money, i)
		}
	}
	if !known(Date) {
		return sheet.Unreadable("no column has a date in each line", "say which has it, such as: "+u.Say(SayColumns, "Booked=date")+"; a column without a heading has its number: "+u.Say(SayColumns, "1=date"))
	}
	if err := u.amounts(money); err != nil {
		return err
	}
	u.texts()
	return nil
}

func (u *columnDetector) take(i int, c Column) {
	u.columns[i] = c
	u.Told = append(u.Told, u.headings[i]+"="+string(c))
}

// amounts determines which of the numeric columns hold the amounts.
func (u *columnDetector) amounts(money []int) error {
	said := slices.ContainsFunc(u.columns, func(c Column) bool { return c == Amount || c == In || c == Out })
	free := slices.DeleteFunc(slices.Clone(money), func(i int) bool { return u.columns[i] != "" })
	if has := func(i int) bool { return slices.ContainsFunc(u.cells[i], signed) }; slices.ContainsFunc(free, has) && !u.apart(free) { // unsigned columns are rates or charges
		free = slices.DeleteFunc(free, func(i int) bool { return !has(i) })
	}
	switch {
	case said && slices.Contains(u.columns, Amount):
		return nil
	case u.byBalance(money):
		return nil
	case !said && len(free) == 1 && (u.Card || u.Out != "" || slices.Contains(u.columns, Direction) || slices.ContainsFunc(u.cells[free[0]], signed) || len(u.rows) > 2 && slices.ContainsFunc(u.cells, oneOfTwo)): // another column gives the direction
		u.take(free[0], Amount)
		return nil
	case !said && len(free) == 1:
		return sheet.Unreadable(fmt.Sprintf("the amounts in the column %q have no sign", shorten(u.headings[free[0]])),
			"say whether they left: "+u.Say(SayColumns, shorten(u.headings[free[0]])+"=out")+", or came in: "+u.Say(SayColumns, shorten(u.headings[free[0]])+"=in"))
	case !said && len(free) > 1 && u.alike(free):
		u.take(free[len(free)-1], Amount)
		return nil
	case said && len(free) == 0:
		return nil
	}
	names := make([]string, len(free))
	for i, at := range free {
		names[i] = shorten(u.headings[at])
	}
	if len(names) == 0 {
		return sheet.Unreadable("no column has the amounts", "say which has them, such as: "+u.Say(SayColumns, "Value=amount")+"; a column without a heading has its number: "+u.Say(SayColumns, "3=amount"))
	}
	listed := "several columns have amounts: " + strings.Join(names, ", ")
	if u.apart(free) {
		return sheet.Unreadable(listed+". One has what came in, and another what left", "say which is which: "+u.Say(SayColumns, names[0]+"=out", names[1]+"=in")+", or the other way round")
	}
	return sheet.Unreadable(listed+", and it is unclear which of them moved", "say what each is, such as: "+u.Say(SayColumns, names[0]+"=amount", names[len(names)-1]+"=ignore"))
}

// apart reports whether there are two columns and every row has an amount in exactly one of them.
func (u *columnDetector) apart(columns []int) bool {
	return len(columns) == 2 && !slices.ContainsFunc(u.rows, func(row []string) bool {
		empty := 0
		for _, i := range columns {
			if a, _ := parse(append(row, make([]string, len(u.columns))...)[i]); strings.Trim(a.number, "0.,") == "" {
				empty++
			}
		}
		return empty != 1
	})
}

// oneOfTwo reports whether every cell of a column is one of two short words.
func oneOfTwo(cells []string) bool {
	said := map[string]bool{}
	for _, cell := range cells {
		if cell == "" || len([]rune(cell)) > 12 || strings.ContainsAny(cell, "0123456789") {
			return false
		}
		said[cell] = true
	}
	return len(said) == 2
}

func signed(cell string) bool {
	a, _ := parse(cell)
	return a.negative || a.positive
}

// alike reports whether the columns hold identical amounts, as when the merchant's currency is also
// the account's.
func (u *columnDetector) alike(columns []int) bool {
	return !slices.ContainsFunc(u.rows, func(row []string) bool {
		return slices.ContainsFunc(columns, func(i int) bool { return i >= len(row) || row[i] != row[columns[0]] })
	}) && slices.ContainsFunc(u.cells[columns[0]], signed)
}

// byBalance looks for amount and balance columns that add up, and reports whether it found them.
func (u *columnDetector) byBalance(money []int) bool {
	if len(money) > maxMoney {
		return false
	}
	marks := map[string]bool{}
	for _, i := range money {
		for _, cell := range u.cells[i] {
			if mark := markOf(cell); mark != "" {
				marks[mark] = true
			}
		}
	}
	trial := &parser{Mapping: Mapping{Decimal: only(marks)}, asset: u.asset}
	units := make(map[int][]int64, len(money))
	for _, i := range money {
		for _, cell := range u.cells[i] {
			n, why := trial.units(cell)
			if why != "" {
				return false
			}
			units[i] = append(units[i], n)
		}
	}
	fits := func(balance int, move func(row int) int64) bool {
		entries, moved := make([]entry, 0, len(u.rows)), 0
		for n := range u.rows {
			e := entry{Line: Line{Line: n + 1, Units: move(n)}, balance: units[balance][n], hasBalance: u.cells[balance][n] != ""}
			if entries = append(entries, e); e.Units != 0 && e.hasBalance {
				moved++
			}
		}
		return moved >= minBalanceMatches && !heldAll(entries) && findContradiction(nil, entries, nil, false) == 0
	}
	free := func(i int, c Column) bool { return u.columns[i] == "" || u.columns[i] == c }
	for _, balance := range money {
		if !free(balance, Balance) {
			continue
		}
		for _, one := range money {
			if one != balance && free(one, Amount) && fits(balance, func(n int) int64 { return units[one][n] }) {
				u.takeAll(map[int]Column{one: Amount, balance: Balance})
				return true
			}
			if one != balance && free(one, Amount) && fits(balance, func(n int) int64 { return units[one][max(0, n-1)] }) && slices.ContainsFunc(units[one], func(n int64) bool { return n < 0 }) { // the balance before each line
				u.takeAll(map[int]Column{one: Amount, balance: Ignore})
				return true
			}
			for _, other := range money {
				if one != other && one != balance && other != balance && free(one, In) && free(other, Out) && fits(balance, func(n int) int64 { return max(units[one][n], -units[one][n]) - max(units[other][n], -units[other][n]) }) {
					u.takeAll(map[int]Column{one: In, other: Out, balance: Balance})
					return true
				}
			}
		}
	}
	return false
}

func (u *columnDetector) takeAll(columns map[int]Column) {
	for i := range u.columns {
		if c := columns[i]; c != "" && u.columns[i] == "" {
			u.take(i, c)
		}
	}
}

// detectRemaining identifies the columns that the headings leave open: the description, and the
// amounts if the headings are misaligned.
func (r *parser) detectRemaining(text string, separator rune, from int) error {
	u, seen := columnDetector{parser: r}, 0
	for at, cells := range rows(text, separator, nil) {
		if at <= from {
			continue
		}
		if seen += len(cells); len(u.rows) == maxSampleRows || seen > maxSampleCells {
			break
		}
		u.rows = append(u.rows, slices.Clone(cells))
	}
	if len(u.rows) == 0 {
		return nil
	}
	u.byColumn()
	if u.shifted() {
		return u.find()
	}
	u.texts()
	return nil
}

// amounts lists the numeric column meanings.
var amounts = []Column{Amount, In, Out, Balance}

// shifted reports whether a column with an amount heading contains words instead.
func (u *columnDetector) shifted() bool {
	for i, c := range u.columns {
		if slices.Contains(amounts, c) && strings.ContainsFunc(strings.Join(u.cells[i], ""), unicode.IsLetter) && !strings.ContainsFunc(strings.Join(u.cells[i], ""), unicode.IsDigit) {
			return true
		}
	}
	return false
}

// texts marks columns of free text as descriptions, if the known columns leave most rows without
// one.
func (u *columnDetector) texts() {
	said := 0
	for n := range u.rows {
		for i, c := range u.columns {
			if slices.Contains([]Column{Text, Who, Payer, Payee}, c) && strings.TrimSpace(u.cells[i][n]) != "" {
				said++
				break
			}
		}
	}
	if 2*said >= len(u.rows) {
		return
	}
	for i, cells := range u.cells {
		if u.columns[i] != "" || len(cells) > 2 && !slices.ContainsFunc(cells, func(cell string) bool { return cell != cells[0] }) {
			continue
		}
		words, said := 0, map[string]bool{}
		for _, cell := range cells {
			said[cell] = true
			if strings.ContainsFunc(cell, unicode.IsLetter) && !isAccount(cell) && (len([]rune(cell)) > 3 || strings.Contains(cell, " ")) {
				words++
			}
		}
		short := !slices.ContainsFunc(cells, func(cell string) bool {
			return strings.Contains(strings.TrimSpace(cell), " ") || len([]rune(cell)) > 12
		})
		if 2*words >= len(cells) && (len(said) > 2 || !short) { // a column with only two short words is something else, such as the direction
			u.take(i, Text)
		}
	}
}
