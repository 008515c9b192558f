package bank

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/base/text/sheet"
)

// Limits of the sample that is examined to find a table and its columns.
const (
	maxSampleRows  = 500
	maxSampleCells = 100_000
)

// completeLayout settles the date and amount columns. A column without a known heading is read
// only if the balances prove it, or if it is the only one that can hold the dates or the amounts.
func (r *parser) completeLayout() error {
	var sample []*row
	for i := range r.rows {
		if of := &r.rows[i]; len(sample) < maxSampleRows && of.state != summary && r.isDated(of) {
			sample = append(sample, of)
		}
	}
	r.dropRefutedHeadings(sample)
	if err := r.chooseDates(sample); err != nil {
		return err
	}
	sample = slices.DeleteFunc(sample, func(of *row) bool { return !isDay(r.cell(of, Date)) })
	if err := r.chooseAmounts(sample); err != nil {
		return err
	}
	r.findDescriptions(sample)
	accounts := r.accountColumns()
	for _, i := range r.indexes("") {
		if days := r.count(sample, i, isDay); days > 0 && days+r.count(sample, i, isZero) == len(sample) && !r.headingSuggests(i, Refunded) {
			r.dated = append(r.dated, i)
		}
		if heading := shorten(r.headings[i]); heading != "" && !r.isDescriptive(i) && !slices.Contains(accounts, i) {
			r.Unread = append(r.Unread, heading)
		}
	}
	return nil
}

// isDescriptive reports whether an unread column is used for a detail or for the description. A note
// counts only if the user has called it one.
func (r *parser) isDescriptive(column int) bool {
	switch {
	case slices.Contains(r.describing, column):
		return true
	case r.details[column] == Note:
		return r.isNamedDetail(column)
	}
	return r.details[column] != ""
}

// isDated reports whether a row has a date in a column that may be the date column.
func (r *parser) isDated(of *row) bool {
	for i, c := range r.columns[:min(len(r.columns), len(of.cells))] {
		if (c == Date || c == "") && isDay(r.value(of, i)) {
			return true
		}
	}
	return false
}

// isMoney reports whether a cell is clearly an amount, because it has decimals or a sign.
func isMoney(cell string) bool {
	a, _ := parse(cell)
	hasSignOrDecimals := a.negative || a.positive || strings.ContainsAny(a.number, ".,")
	return hasSignOrDecimals && isNumber(cell)
}

// isNumber reports whether a cell could be an amount.
func isNumber(cell string) bool {
	a, ok := parse(cell)
	return ok && a.number != "" && len(a.number) < 16 && !isDay(cell)
}

// count returns the number of rows whose value in a column meets a condition.
func (r *parser) count(rows []*row, column int, is func(string) bool) (n int) {
	for _, of := range rows {
		if is(r.value(of, column)) {
			n++
		}
	}
	return n
}

// differing returns the first row in which the columns differ, or nil.
func (r *parser) differing(rows []*row, columns []int, normalise func(string) string) *row {
	for _, of := range rows {
		for _, i := range columns[1:] {
			if normalise(r.value(of, i)) != normalise(r.value(of, columns[0])) {
				return of
			}
		}
	}
	return nil
}

// take reads a column that has no known heading, and reports that to the user.
func (r *parser) take(column int, c Column) {
	if r.columns[column] == "" {
		r.setColumn(column, c)
		r.Told = append(r.Told, r.name(column)+"="+string(c))
	}
}

// keepOnly makes one column the only one of its meaning.
func (r *parser) keepOnly(column int) {
	for _, i := range r.indexes(r.columns[column]) {
		if i != column {
			r.setColumn(i, "")
		}
	}
}

// dropRefutedHeadings removes the meanings that a column's values contradict. If an amount or
// balance column holds only words, the headings are misaligned, and all such columns become unread.
// If no heading names the amount, a direction column such as "Debit/Credit" that holds money
// becomes unread too.
func (r *parser) dropRefutedHeadings(sample []*row) {
	for _, i := range r.indexes(Direction) {
		if !hasAmounts(r.columns) && r.count(sample, i, isMoney) > 0 && r.count(sample, i, isNumber) == len(sample) {
			r.setColumn(i, "")
		}
	}
	columns := slices.Concat(r.indexes(Amount), r.indexes(In), r.indexes(Out), r.indexes(Balance))
	isWord := func(cell string) bool {
		return strings.ContainsFunc(cell, unicode.IsLetter) && !strings.ContainsFunc(cell, unicode.IsDigit)
	}
	if len(sample) > 1 && slices.ContainsFunc(columns, func(i int) bool { return r.count(sample, i, isWord) == len(sample) }) {
		for _, i := range columns {
			r.setColumn(i, "")
		}
	}
}

// chooseDates settles the date column. Of several with known headings it takes the first, unless
// that is mostly empty.
func (r *parser) chooseDates(sample []*row) error {
	named := r.indexes(Date)
	rows := slices.DeleteFunc(slices.Clone(sample), func(of *row) bool { return r.stateOf(of) == unmoved })
	isFilled := func(i int) bool { return 2*r.count(rows, i, isDay) > len(rows) }
	if i := slices.IndexFunc(named, isFilled); i >= 0 {
		r.keepOnly(named[i])
		return nil
	}
	candidates := r.unread(isFilled)
	switch {
	case len(named) > 0 && (len(candidates) == 0 || r.confirmed(Date)):
		r.keepOnly(named[0])
		return nil
	case len(candidates) == 0:
		return sheet.Unreadable("no column has a date in most lines", "write the dates as YYYY-MM-DD, or "+askFor)
	}
	example := r.differing(rows, slices.Concat(named, candidates), func(cell string) string {
		d, _ := readDate(cell)
		return d.String()
	})
	if example == nil {
		r.take(candidates[0], Date)
		return nil
	}
	var choices []Choice
	for _, i := range candidates {
		choices = append(choices, r.columnChoice(example, i, Date))
	}
	return r.ask(fmt.Sprintf("on which day was line %d booked?", example.line), choices...)
}

// number normalises an amount for comparison.
func number(cell string) string {
	a, _ := parse(cell)
	if digits := strings.Trim(groups.Replace(a.number), "0"); digits != "" {
		return fmt.Sprint(a.negative, a.number)
	}
	return ""
}

// chooseAmounts settles the amount columns.
func (r *parser) chooseAmounts(sample []*row) error {
	for _, c := range []Column{Amount, In, Out} {
		if err := r.chooseAmong(sample, c); err != nil {
			return err
		}
	}
	// Several fee columns are added up only if a profile or the user names them.
	if fees := r.indexes(Fee); len(fees) > 1 && !r.confirmed(Fee) {
		r.keepOnly(fees[0])
	}

	empty := slices.DeleteFunc(slices.Clone(sample), r.fillsAmountColumn)
	switch {
	case r.has(Amount) && len(empty) < len(sample): // The amount column is in use.
		return nil
	case r.has(In) && r.has(Out): // Both directions have a column.
		return nil
	case hasAmounts(r.columns) && len(empty) == 0: // No row lacks an amount.
		return nil
	}

	numeric := r.unread(func(i int) bool {
		return r.count(sample, i, func(cell string) bool { return isZero(cell) || isNumber(cell) }) == len(sample) &&
			r.count(empty, i, isZero) < len(empty) && !r.headingRulesOut(sample, i)
	})
	money := slices.DeleteFunc(slices.Clone(numeric), func(i int) bool { return r.count(sample, i, isMoney) == 0 })
	switch {
	case r.proveByBalance(sample, slices.Concat(numeric, r.indexes(In), r.indexes(Out), r.indexes(Balance))):
		return nil
	case hasAmounts(r.columns):
		return nil // [parser.doubtAmounts] examines the other columns later.
	case len(numeric) == 0:
		return r.noAmounts()
	case len(money) == 0:
		money = numeric
	}
	if err := checkAligned(sample, money); err != nil {
		return err
	}
	if r.differing(sample, money, number) == nil {
		money = money[:1]
	}
	if len(money) == 1 && r.mayTellDirection(sample, money[0], len(numeric) == 1) {
		r.take(money[0], Amount)
		r.inferred = true
		return nil
	}
	return r.askAmounts(sample, money)
}

// fillsAmountColumn reports whether a row has a value in a known amount column. If there are only
// columns for money in or out, a zero does not count: the row's amount may be in the column of the
// other side.
func (r *parser) fillsAmountColumn(of *row) bool {
	if r.has(Amount) {
		return r.cell(of, Amount)+r.cell(of, In)+r.cell(of, Out) != ""
	}
	return !isZero(r.cell(of, In)) || !isZero(r.cell(of, Out))
}

// mayTellDirection reports whether something could tell debits from credits if one column held all
// amounts. The user's answers and the headings count only if no other unread column is numeric.
func (r *parser) mayTellDirection(sample []*row, column int, isOnlyNumeric bool) bool {
	if r.count(sample, column, isSigned) > 0 {
		return true
	}
	if isStated := r.Card || r.Out != "" || r.has(Direction) || r.has(Type); isStated && isOnlyNumeric {
		return true
	}
	return len(r.suggestions(sample)) > 0
}

// headingRulesOut reports whether a numeric column is headed as an account number, or with the code of
// another currency.
func (r *parser) headingRulesOut(sample []*row, column int) bool {
	words := strings.FieldsFunc(r.headings[column], func(c rune) bool { return !unicode.IsLetter(c) })
	if n := len(words) - 1; n > 0 && words[n] == strings.ToUpper(words[n]) && r.foreign(words[n]) {
		return true
	}
	return ownNumber()[key(r.headings[column])] && r.count(sample, column, isMoney) == 0
}

// checkAligned refuses a table in which only the longer rows reach the columns with money. An unquoted
// separator has probably shifted their cells.
func checkAligned(sample []*row, money []int) error {
	short := slices.IndexFunc(sample, func(of *row) bool { return len(of.cells) <= money[0] && slices.ContainsFunc(of.cells, isMoney) })
	long := slices.IndexFunc(sample, func(of *row) bool { return len(of.cells) > money[0] })
	if short < 0 || long < 0 {
		return nil
	}
	return sheet.Unreadable(fmt.Sprintf("line %d has more cells than line %d, so their amounts are in different columns", sample[long].line, sample[short].line),
		"put quotation marks around any text that contains the separator")
}

func isSigned(cell string) bool {
	a, _ := parse(cell)
	return a.number != "" && (a.negative || a.positive)
}

func (r *parser) noAmounts() error {
	return sheet.Unreadable("no column has amounts in "+r.asset.Name()+" in every line", "choose the account in the file's currency, or "+askFor)
}

// chooseAmong settles which of several columns with the same meaning is read.
func (r *parser) chooseAmong(sample []*row, c Column) error {
	columns := r.indexes(c)
	if len(columns) < 2 {
		return nil
	}
	filled := slices.DeleteFunc(slices.Clone(columns), func(i int) bool { return r.count(sample, i, isZero) == len(sample) })
	if len(filled) == 0 {
		filled = columns
	}
	example := r.differing(sample, filled, number)
	if example == nil {
		r.keepOnly(filled[0])
		return nil
	}
	if len(columns) > maxChoices {
		return sheet.Unreadable(fmt.Sprintf("%d columns have the heading of an amount", len(columns)), "remove all but one")
	}
	var choices []Choice
	for _, i := range filled {
		if c == Amount && r.has(Balance) && r.proveByBalance(sample, []int{i, r.first(Balance)}) {
			r.keepOnly(i)
			return nil
		}
		choice := r.columnChoice(example, i, c)
		for _, other := range columns {
			if other != i {
				choice.Answer.Columns[r.name(other)] = Ignore
			}
		}
		choices = append(choices, choice)
	}
	return r.ask(fmt.Sprintf("how much did line %d move?", example.line), choices...)
}

// askAmounts asks which of the numeric columns hold the amounts.
func (r *parser) askAmounts(sample []*row, money []int) error {
	example := sample[0]
	filled := func(of *row) []int {
		return slices.DeleteFunc(slices.Clone(money), func(i int) bool { return isZero(r.value(of, i)) })
	}
	for _, of := range sample {
		if len(filled(of)) > len(filled(example)) {
			example = of
		}
	}
	if one := filled(example); len(one) == 1 && len(money) <= 2 { // There is one column for each direction.
		in, out := r.mapped(one[0], In), r.mapped(one[0], Out)
		for _, i := range money {
			if i != one[0] {
				in, out = in.With(r.mapped(i, Out)), out.With(r.mapped(i, In))
			}
		}
		return r.ask(fmt.Sprintf("is line %d, %s, money in or out?", example.line, shorten(r.value(example, one[0]))),
			Choice{"money in", in}, Choice{"money out", out})
	}
	var choices []Choice
	for _, i := range filled(example) {
		if r.count(sample, i, isSigned) > 0 || r.has(Direction) {
			choices = append(choices, r.columnChoice(example, i, Amount))
			continue
		}
		in, out := r.columnChoice(example, i, In), r.columnChoice(example, i, Out)
		choices = append(choices, Choice{"money in, " + in.Label, in.Answer}, Choice{"money out, " + out.Label, out.Answer})
	}
	return r.ask(fmt.Sprintf("how much did line %d move?", example.line), choices...)
}
