package bank

import (
	"cmp"
	_ "embed" // for the words
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/text/currency"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// Column is the meaning of a statement column.
type Column string

// Column meanings.
const (
	Date   Column = "date"
	Amount Column = "amount" // It is negative for a debit.
	In     Column = "in"
	Out    Column = "out"
	Who    Column = "who"   // Who is the counterparty.
	Payer  Column = "payer" // Payer is the counterparty of a credit, and Payee that of a debit.
	Payee  Column = "payee"
	Text   Column = "text" // Text is the description, which can span several columns.

	Direction Column = "direction" // Direction marks an unsigned amount as a debit or a credit.
	Status    Column = "status"    // Status says whether a payment is completed, pending or failed.
	Fee       Column = "fee"       // Fee is charged by the bank in addition to the amount.
	Net       Column = "net"       // Net is the amount less the fee.
	Balance   Column = "balance"   // Balance is the running balance.
	Currency  Column = "currency"
	Ignore    Column = "ignore"

	// Settled is the amount in the account's currency, if Amount can be in another.
	Settled         Column = "settled"
	SettledCurrency Column = "settled-currency"

	// InCurrency and OutCurrency are the currencies of In and Out, if each row has both.
	InCurrency  Column = "in-currency"
	OutCurrency Column = "out-currency"

	FeeDirection Column = "fee-direction" // A credit word here means that the fee was returned.
	Refunded     Column = "refunded"      // Refunded is the part of the amount that was paid back.
	RefundDate   Column = "refund-date"
	Match        Column = "match"    // Match is an employer's gift, in addition to the amount.
	Employer     Column = "employer" // Employer is the donor of the matching gift.
	FirstName    Column = "first-name"
	LastName     Column = "last-name"
	Type         Column = "type"       // Type is the kind of transaction.
	Cardholder   Column = "cardholder" // Such a column suggests a credit card's signs.
)

// Columns lists all column meanings.
var Columns = []Column{
	Date, Amount, In, Out, Who, Payer, Payee, Text, Direction, Status, Fee, Net, Balance, Currency, Ignore,
	Settled, SettledCurrency, InCurrency, OutCurrency, FeeDirection, Refunded, RefundDate, Match, Employer,
	FirstName, LastName, Type, Cardholder, Account, ID, Related, Name, Fund, Category, Note,
}

// ColumnNames returns all column meanings as a comma-separated list.
func ColumnNames() string {
	names := make([]string, len(Columns))
	for i, c := range Columns {
		names[i] = string(c)
	}
	return strings.Join(names, ", ")
}

// ReadPairs parses NAME=VALUE pairs. The result ok reports whether all are well formed.
func ReadPairs(texts []string) (pairs map[string]string, ok bool) {
	for _, text := range texts {
		at := strings.LastIndexByte(text, '=')
		if at < 1 {
			return nil, false
		}
		if pairs == nil {
			pairs = map[string]string{}
		}
		pairs[strings.TrimSpace(text[:at])] = strings.TrimSpace(text[at+1:])
	}
	return pairs, true
}

// ReadColumns parses HEADING=COLUMN pairs.
func ReadColumns(texts []string) (columns map[string]Column, ok bool) {
	pairs, ok := ReadPairs(texts)
	for heading, column := range pairs {
		if columns == nil {
			columns = map[string]Column{}
		}
		columns[heading] = Column(column)
	}
	return columns, ok
}

//go:embed words.txt
var wordsText string

// known maps headings, normalised by [key], to their meanings.
var known = sync.OnceValue(func() map[string]Column { return readHeadings(wordsText) })

func readHeadings(text string) map[string]Column {
	all := map[string]Column{}
	for column, list := range sheet.ReadWords(text) {
		for _, word := range list {
			all[key(word)] = Column(column)
		}
	}
	return all
}

// key normalises a heading for comparison.
func key(heading string) string { return strings.ReplaceAll(vault.Fold(heading), " ", "") }

// containsKey reports whether a list has a text, comparing them by [key].
func containsKey(list []string, text string) bool {
	return slices.ContainsFunc(list, func(item string) bool { return key(item) == key(text) })
}

// keys returns the set of normalised items in a comma-separated list.
func keys(texts string) map[string]bool {
	all := map[string]bool{}
	for text := range strings.SplitSeq(texts, ",") {
		all[key(text)] = true
	}
	return all
}

// onceKeys is like keys but builds the set on first use.
func onceKeys(texts string) func() map[string]bool {
	return sync.OnceValue(func() map[string]bool { return keys(texts) })
}

// columnsOf interprets a row as headings and returns the meaning of each. The user's answers take
// precedence over the profile, and both over the known headings. A meaning can occur repeatedly.
func (r *parser) columnsOf(cells []string, p *profile) []Column {
	columns := make([]Column, len(cells))
	taken := map[Column]bool{}
	for i, cell := range cells {
		if c := r.given[key(cell)]; c != "" {
			columns[i], taken[c] = c, !repeats(c)
		}
	}
	p.assign(cells, columns, taken)
	for i, cell := range cells {
		if c := r.meaning(cell); columns[i] == "" && !taken[c] {
			columns[i] = c
		}
	}
	r.ownName(cells, columns)
	isPlain := func(cell string) bool { return known()[key(cell)] == Amount }
	if !taken[Amount] && slices.ContainsFunc(cells, isPlain) {
		for i, c := range columns { // "Amount (EUR)" beside "Amount" is the amount in the account's currency.
			if c == Amount && !isPlain(cells[i]) {
				columns[i] = Settled
			}
		}
	}
	if !hasAmounts(columns) {
		useFallbackAmount(cells, columns)
	}
	return columns
}

// useFallbackAmount chooses an amount column for a table in which no heading names one.
func useFallbackAmount(headings []string, columns []Column) {
	for i, heading := range headings {
		if !isFallbackAmount(heading, columns[i], columns) {
			continue
		}

		at := slices.Index(columns, SettledCurrency)
		if at >= 0 && columns[i] == Settled && !slices.Contains(columns, Currency) {
			columns[at] = Currency
		}
		columns[i] = Amount
		return
	}
}

// isFallbackAmount reports whether a column with the meaning c holds the amounts if no other does.
func isFallbackAmount(heading string, c Column, columns []Column) bool {
	switch c {
	case Settled:
		return true
	case Net:
		return !slices.Contains(columns, Fee)
	case "": // "Value" is not a known heading, because it can also be the value date.
		return key(heading) == "value" || key(heading) == "valor"
	}
	return false
}

// repeats reports whether several columns of a meaning complement each other instead of competing.
func repeats(c Column) bool { return c == Text || c == Who || c == Ignore }

// hasAmounts reports whether any of the columns holds the amounts.
func hasAmounts(columns []Column) bool {
	return slices.ContainsFunc(columns, func(c Column) bool { return c == Amount || c == In || c == Out })
}

// setColumn gives a column a meaning.
func (r *parser) setColumn(column int, c Column) { r.columns[column], r.byMeaning = c, nil }

// indexes returns the columns of a meaning. For "", it returns the unread columns. The caller must
// not modify the result.
func (r *parser) indexes(c Column) []int {
	if r.byMeaning == nil {
		r.byMeaning = map[Column][]int{}
		for i, meaning := range r.columns {
			r.byMeaning[meaning] = append(r.byMeaning[meaning], i)
		}
	}
	return r.byMeaning[c]
}

// unread returns the unread columns that meet a condition.
func (r *parser) unread(is func(column int) bool) []int {
	return slices.DeleteFunc(slices.Clone(r.indexes("")), func(i int) bool { return r.isNamedDetail(i) || !is(i) })
}

// isNamedDetail reports whether the user has made a column a detail column.
func (r *parser) isNamedDetail(column int) bool {
	return r.details[column] != "" && isDetail(r.given[key(r.name(column))])
}

// first returns the first column of a meaning, or -1 if there is none.
func (r *parser) first(c Column) int {
	if all := r.indexes(c); len(all) > 0 {
		return all[0]
	}
	return -1
}

// has reports whether the table has a column of the given meaning.
func (r *parser) has(c Column) bool { return r.first(c) >= 0 }

// name returns the name by which the user refers to a column: its heading, or its number if the
// heading is empty or repeats an earlier one.
func (r *parser) name(column int) string {
	heading := key(r.headings[column])
	if heading == "" || slices.ContainsFunc(r.headings[:column], func(h string) bool { return key(h) == heading }) {
		return strconv.Itoa(column + 1)
	}
	return shorten(r.headings[column])
}

// heading returns the name of the first column of a meaning, or "" if there is none.
func (r *parser) heading(of Column) string {
	if i := r.first(of); i >= 0 {
		return r.name(i)
	}
	return ""
}

// confirmed reports whether the user or the profile has named a column of the given meaning.
func (r *parser) confirmed(c Column) bool {
	return r.has(c) && (r.given[key(r.heading(c))] == c || len(r.profile.Columns[c]) > 0)
}

// ownName ignores the column with the account holder's name, such as "Naam" beside "Naam
// tegenpartij".
func (r *parser) ownName(cells []string, columns []Column) {
	for i, c := range columns {
		name := key(cells[i])
		if c == Who && name != "" && slices.ContainsFunc(cells, func(other string) bool {
			return key(other) != name && strings.HasPrefix(key(other), name) && known()[key(other)] == Who
		}) {
			columns[i] = ""
		}
	}
}

// meaning returns the meaning of a heading. A heading that names a currency other than the
// account's has none.
func (r *parser) meaning(heading string) Column {
	lookUp := func(name string) Column { return cmp.Or(r.given[name], known()[name]) }
	if c := lookUp(key(heading)); c != "" {
		return c
	}
	words := strings.Fields(vault.Fold(heading))
	n := len(words) - 1
	if n > 0 && (words[n] == "utc" || words[n] == "gmt") {
		return lookUp(strings.Join(words[:n], ""))
	}
	if n < 1 || r.foreign(words[n]) {
		return ""
	}
	if _, err := currency.ParseISO(words[n]); err != nil {
		return ""
	}
	bare := strings.Join(words[:n], "")
	return cmp.Or(lookUp(bare), lookUp(strings.TrimSuffix(bare, "in")))
}
