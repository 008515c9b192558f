package bank

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

const shiftedCells = "it has more cells than there are headings, so its amount may be in the wrong column. " +
	"Put its text in quotation marks, or remove the extra separator"

// endsInText reports whether the last column holds text, which may contain unquoted separators.
func (r *parser) endsInText() bool {
	last := len(r.columns) - 1
	return r.columns[last] == Text || r.details[last] == Note || slices.Contains(r.describing, last)
}

// hasSurplus reports whether a row has values after the last column that nothing explains.
func (r *parser) hasSurplus(of *row) bool {
	if len(of.cells) <= len(r.columns) || r.endsInText() || r.proven {
		return false
	}
	return strings.TrimSpace(strings.Join(of.cells[len(r.columns):], "")) != ""
}

// markShiftedRows rejects the rows in which an unquoted separator may have moved the amount to
// another column. They cannot wait in the inbox, because no answer changes a line's amount.
func (r *parser) markShiftedRows() {
	if r.format != formatTable {
		return
	}

	rows := r.moving(func(of *row) bool { return of.date != 0 })
	narrowest := math.MaxInt // some banks end every row with a separator
	for _, of := range rows {
		narrowest = min(narrowest, len(of.cells))
	}

	for _, of := range rows {
		if r.isShifted(of, max(narrowest, len(r.columns))) {
			of.badAmount = cmp.Or(of.badAmount, shiftedCells)
		}
	}
}

// isShifted reports whether a row also makes sense with its extra cells taken as part of a text.
func (r *parser) isShifted(of *row, usualWidth int) bool {
	if len(of.cells) <= len(r.columns) || r.proven && of.hasBalance {
		return false
	}

	extra := cmp.Or(len(of.cells)-usualWidth, len(of.cells)-len(r.columns))
	amounts := slices.Concat(r.indexes(Amount), r.indexes(In), r.indexes(Out))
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
	if r.hasSurplus(of) { // it waits anyway
		return false
	}

	unusual := len(of.cells) > usualWidth && !r.endsInText()
	for column := range slices.Min(amounts) - 1 {
		text, rest := of.at(column), of.at(column+1)
		if r.columns[column] == Date || shown(text) == "" || shown(rest) == "" {
			continue
		}
		if unusual || strings.HasPrefix(rest, " ") && !strings.HasPrefix(text, " ") { // as in "Marsh, Ida"
			return true
		}
	}
	return false
}
