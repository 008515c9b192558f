package bank

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/currency"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// Limits of a column that holds codes rather than free text.
const (
	maxCodes      = 12
	maxCodeLength = 40
)

// columnValues holds the different values that a column has in the rows with an amount.
type columnValues struct {
	// lines maps each non-empty value to the first line that has it.
	lines map[string]int
	// distinct is the number of values, including the empty one.
	distinct int
	// sparse means that some cells are empty.
	sparse bool
}

// valuesIn collects a column's values. It reports false if there are too many for a column of codes.
func valuesIn(rows []*row, column int) (columnValues, bool) {
	const maxValues = 200 // There are fewer currencies than this.

	lines := map[string]int{}
	for _, of := range rows {
		if cell := shown(of.at(column)); lines[cell] == 0 && of.hasAmount() {
			lines[cell] = of.line
		}
		if len(lines) > maxValues {
			return columnValues{}, false
		}
	}

	values := columnValues{lines: lines, distinct: len(lines), sparse: lines[""] != 0}
	delete(lines, "")
	return values, true
}

// first returns the first line whose value is not empty and meets a condition, or 0.
func (v columnValues) first(is func(string) bool) (line int) {
	for cell, at := range v.lines {
		if is(cell) && (line == 0 || at < line) {
			line = at
		}
	}
	return line
}

// all reports whether every non-empty value meets a condition.
func (v columnValues) all(is func(string) bool) bool {
	return v.first(func(cell string) bool { return !is(cell) }) == 0
}

// newDoubt returns a doubt that is a question about a line if ask is set, and otherwise a warning.
func newDoubt(role Column, line int, ask bool) doubt {
	if !ask {
		line = 0
	}
	return doubt{roles: []Column{role}, line: line}
}

// doubtCodes checks whether an unread column holds codes that could change how rows count. The first
// case that matches the column's values decides:
//
//   - They are all currencies, as in "EUR, USD".
//   - One is a status that is not settled, as in "ok, failed", and no balances prove the amounts.
//   - The file has a profile, or the column is a description that differs in every row: no doubt.
//   - One is a type that is neither income nor spending, as in "Donation, Refund".
//   - Most values differ, so the column is free text: no doubt.
//   - They are all account numbers, as in "xx7301, xx8842".
//   - They are unknown, as in "Alfa, Beta", which is at most a warning.
func (r *parser) doubtCodes(rows []*row, column int) doubt {
	values, ok := valuesIn(rows, column)
	if !ok {
		return doubt{}
	}

	if values.all(isCurrency) {
		return r.doubtCurrencies(values)
	}
	if line := values.first(isUnsettled); line != 0 && !r.proven {
		return newDoubt(Status, line, values.distinct <= maxCodes && !r.has(Status))
	}

	isDescription := slices.Contains(r.describing, column) && values.distinct == len(rows)
	if r.profile.Name != "" || isDescription {
		return doubt{}
	}
	if line := values.first(isSpecialType); line != 0 {
		return newDoubt(Type, line, r.isLikelyTypeColumn(column, values))
	}

	if isFreeText := values.distinct > maxCodes && 4*values.distinct > len(rows); isFreeText {
		return doubt{}
	}
	if values.all(ownAccount().MatchString) {
		return r.doubtAccounts(rows, column, values)
	}
	return doubt{roles: r.rolesOfUnknownCodes(column, values)}
}

// doubtCurrencies checks whether a column of currencies could be that of the amounts. It is only a
// warning if the file states their currency elsewhere, or if some of the column's cells are empty.
func (r *parser) doubtCurrencies(values columnValues) doubt {
	line := values.first(r.foreign)
	profileHasCurrency := r.profile.Name != "" && r.has(Currency)
	if line == 0 || r.proven || profileHasCurrency {
		return doubt{}
	}

	stated := r.has(Currency) || slices.ContainsFunc(strings.Fields(vault.Fold(r.heading(Amount))), isCurrency)
	return newDoubt(Currency, line, !stated && !values.sparse)
}

// isLikelyTypeColumn reports whether a column with a value such as "Refund" holds the rows' types,
// rather than text that happens to contain that word.
func (r *parser) isLikelyTypeColumn(column int, values columnValues) bool {
	if values.distinct > maxCodes || r.has(Type) || slices.Contains(r.describing, column) {
		return false
	}

	isPayment := func(cell string) bool { return providerTypes()[commonTypes][word(cell)] == KindPayment }
	return r.headingSuggests(column, Type) || values.all(isSpecialType) || values.first(isPayment) != 0
}

// ownAccount matches a long account number, or the end of a masked one.
var ownAccount = sheet.Pattern(`^([A-Z]{2}\d\d[A-Z\d ]{10,}|\d[\d /.-]{8,}\d)$|(?i)(xx|\*|•|\.\.|…) ?\d{3,4}\)?$`)

// doubtAccounts checks whether a column of account numbers could divide the rows among several of the
// holder's accounts.
func (r *parser) doubtAccounts(rows []*row, column int, values columnValues) doubt {
	if len(values.lines) < 2 || values.sparse || r.proven || slices.Contains(r.details, Account) {
		return doubt{}
	}
	line := slices.Max(slices.Collect(maps.Values(values.lines)))
	return newDoubt(Account, line, r.spansParties(rows, column))
}

// rolesOfUnknownCodes returns the meanings that a column could have if none of its values is known,
// or nil if the column is harmless.
func (r *parser) rolesOfUnknownCodes(column int, values columnValues) []Column {
	isDigit := func(cell string) bool { return len(cell) == 1 }
	switch {
	case r.headingSuggests(column, Refunded) && values.distinct > 1 && !r.proven:
		return []Column{Status, RefundDate}
	case values.sparse && values.all(isNumber) && !values.all(isDigit): // Cheque numbers look like this.
		return nil
	case len(values.lines) > 1 && ownNumber()[key(r.headings[column])]:
		return []Column{Account}
	case values.distinct > 1 && values.all(isCode),
		values.distinct == 1 && r.headingSuggests(column, Status, Currency) && !values.all(isSettled):
		return []Column{Status, Type, Account, Currency}
	}
	return nil
}

// spansParties reports whether one value of a column occurs with different counterparties, which
// the counterparty's own account number would not.
func (r *parser) spansParties(rows []*row, column int) bool {
	parties := map[string]string{}
	for _, of := range rows {
		party := key(undated(cmp.Or(r.who(of, of.moved(new(direction))), r.description(of))))
		if other, ok := parties[of.at(column)]; ok && other != party {
			return true
		}
		parties[of.at(column)] = party
	}
	return false
}

func isCurrency(cell string) bool {
	_, err := currency.ParseISO(currencyCode(cell))
	return err == nil
}

func isSettled(cell string) bool { return settled()[word(cell)] }

func isUnsettled(cell string) bool {
	w := word(cell)
	return waiting()[w] || failed()[w] || returned()[w]
}

// isSpecialType reports whether a cell names a type that is neither income nor spending.
func isSpecialType(cell string) bool {
	return slices.Contains([]string{KindRefund, KindReinstated, KindTransfer, KindHold}, providerTypes()[commonTypes][word(cell)])
}

var notCode = sheet.Pattern(`@|\d[.,:/]\d|(\d\D*){5}`)

// isCode reports whether a cell could be one of a fixed set of words or short numbers.
func isCode(cell string) bool {
	return utf8.RuneCountInString(cell) <= maxCodeLength && !notCode().MatchString(cell)
}
