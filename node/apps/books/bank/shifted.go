package bank

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

const shiftedCells = "it has more cells than there are headings, so its amount may be in the wrong column. " +
	"Put its text in quotation marks, or remove the extra separator"

const missingCells = "it has fewer cells than there are headings, so its amount is missing or in the wrong column. " +
	"Add the missing separator"

const mergedRows = "a quotation mark in it is not closed until a later line, so several rows were read as one. " +
	"Remove that quotation mark"

// endsInText reports whether the last column holds text, which may contain unquoted separators.
func (r *parser) endsInText() bool {
	last := len(r.columns) - 1
	return r.columns[last] == Text || r.details[last] == Note || slices.Contains(r.describing, last)
}

// hasSurplus reports whether a row has values after the last column that nothing explains.
func (r *parser) hasSurplus(of *row) bool {
	return r.overflows(of) && !r.endsInText() && !r.proven
}

// overflows reports whether a row has values after the last column.
func (r *parser) overflows(of *row) bool {
	return len(of.cells) > len(r.columns) && strings.TrimSpace(strings.Join(of.cells[len(r.columns):], "")) != ""
}

// markShiftedRows rejects the rows in which a stray separator or quotation mark may have moved or
// cut the amount. They cannot wait in the inbox, because no answer changes a line's amount.
func (r *parser) markShiftedRows() {
	if r.format != formatTable {
		return
	}

	rows := r.moving(func(of *row) bool { return of.date != 0 })
	narrowest := math.MaxInt // Some banks end every row with a separator.
	for _, of := range rows {
		narrowest = min(narrowest, len(of.cells))
	}

	usualWidth := max(narrowest, len(r.columns))

	var regular, wide []*row
	for _, of := range rows {
		isWide := len(of.cells) > usualWidth || r.overflows(of)
		switch {
		case r.isMerged(of):
			of.badAmount = mergedRows
		case r.isShort(of):
			of.badAmount = missingCells
		case isWide && of.badAmount != "":
			of.badAmount += ". It also has more cells than there are headings, so look for an extra separator"
		case r.isShifted(of, usualWidth):
			of.badAmount = cmp.Or(of.badAmount, shiftedCells)
		case !isWide:
			regular = append(regular, of)
		case !r.hasSurplus(of) && !r.isProven(of):
			wide = append(wide, of)
		}
	}

	if len(wide) > 0 && r.sheet == nil {
		for _, column := range r.amountColumns() {
			r.markFragments(column, regular, wide)
		}
	}
}

// markUnreadRows rejects the rows without an amount that would otherwise pass for remarks: short rows
// that look like payments, and all rows of a file in which no amount could be read.
func (r *parser) markUnreadRows() {
	if r.format != formatTable {
		return
	}
	amounts := r.amountColumns()
	isRead := func(of row) bool {
		if of.state == summary {
			return false
		}
		return !of.isMoving() || of.hasAmount() || of.hasBalance || of.fillsAny(amounts)
	}
	someRead := slices.ContainsFunc(r.rows, isRead)

	for _, of := range r.moving(func(of *row) bool { return of.label == "" && !isRead(*of) }) {
		hasMoney := slices.ContainsFunc(of.cells, func(cell string) bool { return isMoney(shown(cell)) })
		mayBeDated := anyDate().MatchString(r.cell(of, Date))
		mayBeLostPayment := !someRead || (mayBeDated && !r.proven)
		switch {
		case hasMoney && r.isShort(of) && mayBeLostPayment:
			of.badAmount = missingCells
		case !someRead && (hasMoney || mayBeDated):
			of.badAmount = "it has no amount, and neither has any other row. Check the columns, or export the file again"
		}
	}
	if someRead {
		return
	}

	for i := range r.rows {
		if of := &r.rows[i]; r.mayBeGarbled(of) {
			of.state = moves
			of.badAmount = "neither its date nor its amount can be read. Check the separators and columns, or export the file again"
		}
	}
}

// mayBeGarbled reports whether a row that was taken for a remark has the shape of a payment. A notice
// such as "No transactions" neither begins with a date nor fills the table's columns.
func (r *parser) mayBeGarbled(of *row) bool {
	if of.state != summary || of.label != "" || r.isTotal(of) || r.profile.isFrame(of) || slices.Equal(of.cells, r.headings) {
		return false
	}

	fillsColumns := len(of.cells) == len(r.columns) && of.fillsAny(r.amountColumns())
	return fillsColumns || anyDate().MatchString(r.cell(of, Date))
}

var anyDate = sheet.Pattern(`^\d+\W\w+\W\d+`)

// isShort reports whether a row lacks cells, and with them its amount. Some banks omit the empty cells at
// the end of a row, so a short row is fine if its amount is in place. Workbooks always omit them.
func (r *parser) isShort(of *row) bool {
	amounts := r.amountColumns()
	if r.sheet != nil || len(of.cells) >= len(r.columns) || len(amounts) == 0 {
		return false
	}
	if r.isProven(of) && of.hasAmount() { // The balances confirm that its amount is in place.
		return false
	}
	if !of.fillsAny(amounts) {
		return !of.hasAmount() && !of.hasBalance
	}

	// If the amount has moved into the text before it, the balance has taken its place.
	before := slices.Min(amounts) - 1
	if before < 0 || r.first(Balance) < len(of.cells) {
		return false
	}
	isText := r.columns[before] == Text || r.columns[before] == Who || slices.Contains(r.describing, before)
	return isText && isMoney(shown(of.at(before)))
}

// warnOfEmptyAmounts reports dated rows whose amount is blank. Unlike a zero, that may be a fault of the export.
func (r *parser) warnOfEmptyAmounts() {
	if r.format != formatTable || r.proven || r.Profile != "" {
		return
	}
	amounts := r.amountColumns()
	empty := r.moving(func(of *row) bool {
		return of.date != 0 && !of.hasAmount() && !of.hasBalance && !of.fillsAny(amounts)
	})
	if len(empty) > 0 {
		r.warn("%s left out for having no amount, first line %d. If money moved, add the amount and import the file again",
			problem.Plural(len(empty), "row is", "rows are"), empty[0].line)
	}
}

func (r *parser) amountColumns() []int {
	return slices.Concat(r.indexes(Amount), r.indexes(In), r.indexes(Out))
}

// isProven reports whether the file's balances confirm a row's amount.
func (r *parser) isProven(of *row) bool { return r.proven && of.hasBalance }

var (
	wholeNumber = sheet.Pattern(`^\D*\d+$`)
	digitGroup  = sheet.Pattern(`^\d{2,3}$`)
)

// markFragments rejects the wide rows whose amount is a whole number that may be only the start of
// "1,250.00" or "12,50", or the end of the text in "Invoices 12,13,-250.00". The regular rows show
// whether a whole amount with a number after it is normal in this file.
func (r *parser) markFragments(column int, regular, wide []*row) {
	isWhole := wholeNumber().MatchString
	alwaysDecimals := r.count(regular, column, isMoney) > 0 && r.count(regular, column, isWhole) == 0
	next := column + 1
	moneyFollows := next < len(r.columns) && slices.Contains([]Column{In, Out, Fee, Net, Balance}, r.columns[next])

	for _, isRest := range []func(string) bool{isMoney, digitGroup().MatchString} {
		hasRest := func(of *row) bool { return isRest(shown(of.at(next))) }
		if !alwaysDecimals && (moneyFollows || slices.ContainsFunc(regular, hasRest)) {
			continue
		}
		for _, of := range wide {
			if isWhole(shown(of.at(column))) && hasRest(of) {
				of.badAmount = shiftedCells
			}
		}
	}
}

// isMerged reports whether a quoted cell spans several lines that each look like a complete row.
func (r *parser) isMerged(of *row) bool {
	spansLines := func(cell string) bool { return strings.Contains(cell, "\n") }
	if r.sheet != nil || r.isProven(of) || !slices.ContainsFunc(of.cells, spansLines) {
		return false
	}

	complete := 0
	for line := range strings.Lines(strings.Join(of.cells, r.separator)) {
		alone := row{cells: strings.Split(line, r.separator)}
		hasAmount := slices.ContainsFunc(r.amountColumns(), func(column int) bool { return isNumber(shown(alone.at(column))) })
		if hasAmount && isDay(r.cell(&alone, Date)) {
			complete++
		}
	}
	return complete > 1
}

// isShifted reports whether a row also makes sense with its extra cells taken as part of a text.
func (r *parser) isShifted(of *row, usualWidth int) bool {
	if len(of.cells) <= len(r.columns) || r.isProven(of) {
		return false
	}

	extra := cmp.Or(len(of.cells)-usualWidth, len(of.cells)-len(r.columns))
	amounts := r.amountColumns()
	hasOtherAmount := slices.ContainsFunc(amounts, func(column int) bool {
		units, why := r.units(stored(of.at(column + extra)))
		return why == "" && units != 0
	})
	if !hasOtherAmount {
		return false
	}
	if !of.hasAmount() {
		return len(of.cells) > usualWidth || r.hasSurplus(of)
	}
	if r.hasSurplus(of) { // Its lines will need a person's decision anyway.
		return false
	}

	unusual := len(of.cells) > usualWidth && !r.endsInText()
	for column := range slices.Min(amounts) - 1 {
		text, rest := of.at(column), of.at(column+1)
		if r.columns[column] == Date || shown(text) == "" || shown(rest) == "" {
			continue
		}
		if unusual || (strings.HasPrefix(rest, " ") && !strings.HasPrefix(text, " ")) { // "Marsh, Ida" splits like this.
			return true
		}
	}
	return false
}
