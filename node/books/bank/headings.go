package bank

import (
	"cmp"
	_ "embed" // for the words
	"maps"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/currency"

	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
)

// Column is the meaning of a statement column.
type Column string

// Column meanings.
const (
	Date   Column = "date"
	Amount Column = "amount" // negative for a debit
	In     Column = "in"
	Out    Column = "out"
	Who    Column = "who"   // the counterparty
	Payer  Column = "payer" // the counterparty of a credit, if another column has the payee
	Payee  Column = "payee"
	Text   Column = "text" // the description; can span several columns

	Direction Column = "direction" // a word that marks an unsigned amount as a debit or a credit
	Status    Column = "status"    // completed, pending or failed
	Fee       Column = "fee"       // the bank's fee, in addition to the amount
	Net       Column = "net"       // the amount less the fee
	Balance   Column = "balance"   // the running balance
	Currency  Column = "currency"
	Ignore    Column = "ignore"
)

// Columns lists all column meanings.
var Columns = []Column{Date, Amount, In, Out, Who, Payer, Payee, Text, Direction, Status, Fee, Net, Balance, Currency, Ignore}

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

// known maps headings, normalised by [key], to their meanings. spelled holds the headings as banks
// write them, for detecting the encoding.
var known, spelled = sync.OnceValue(func() map[string]Column {
	all := map[string]Column{}
	for column, list := range sheet.ReadWords(wordsText) {
		for _, word := range list {
			all[key(word)] = Column(column)
		}
	}
	return all
}), sync.OnceValue(func() map[string]bool {
	all := map[string]bool{}
	for _, list := range sheet.ReadWords(wordsText) {
		for _, word := range list {
			all[word] = true
		}
	}
	return all
})

// knownWords counts the cells in text that are known headings.
func knownWords(text string) (n int) {
	for cell := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || strings.ContainsRune(sheet.Separators, r) }) {
		if spelled()[strings.ToLower(strings.Trim(cell, "\" \r"))] {
			n++
		}
	}
	return n
}

// key normalises a heading for comparison.
func key(heading string) string { return strings.ReplaceAll(vault.Fold(heading), " ", "") }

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

// columnsOf interprets a row as headings and returns the meaning of each. The mapping takes
// precedence over the built-in headings. If two columns have the same meaning the first wins,
// except for Text, Who and Ignore, which can repeat.
func (r *parser) columnsOf(cells []string) (columns []Column, found map[Column]bool) {
	said := map[string]Column{}
	for heading, column := range r.Columns {
		said[key(heading)] = column
	}
	given := maps.Clone(known())
	if _, _, ok := sidesOf(cells); ok {
		maps.Copy(given, sided)
	}
	maps.Copy(given, said)
	columns, found = make([]Column, len(cells)), map[Column]bool{}
	take := func(first bool) {
		for i, cell := range cells {
			if columns[i] != "" || first && said[key(cell)] == "" {
				continue
			}
			if c := r.meaning(cell, given); c == Text || c == Who || c == Ignore || !found[c] {
				columns[i], found[c] = c, true
			}
		}
	}
	take(true)
	take(false)
	r.ownName(cells, columns)
	delete(found, "")
	if i := slices.IndexFunc(cells, func(cell string) bool { return slices.Contains([]string{"value", "valor"}, key(cell)) }); i >= 0 && columns[i] == "" && !found[Amount] && !found[In] && !found[Out] {
		columns[i], found[Amount] = Amount, true // beside an amount column, this heading means the value date
	}
	return columns, found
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
func (r *parser) meaning(heading string, given map[string]Column) Column {
	if c := given[key(heading)]; c != "" {
		return c
	}
	words := strings.Fields(vault.Fold(heading))
	n := len(words) - 1
	if n > 0 && (words[n] == "utc" || words[n] == "gmt") {
		return given[strings.Join(words[:n], "")]
	}
	if n < 1 || r.foreign(words[n]) {
		return ""
	}
	if _, err := currency.ParseISO(words[n]); err != nil {
		return ""
	}
	bare := strings.Join(words[:n], "")
	return cmp.Or(given[bare], given[strings.TrimSuffix(bare, "in")])
}
