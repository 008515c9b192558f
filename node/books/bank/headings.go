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

// Column is what a column of a statement holds.
type Column string

// The columns.
const (
	Date   Column = "date"
	Amount Column = "amount" // less than nothing if it left the account
	In     Column = "in"
	Out    Column = "out"
	Who    Column = "who"   // who paid, or was paid
	Payer  Column = "payer" // of what came in, where another column has the payee
	Payee  Column = "payee"
	Text   Column = "text" // what else the bank says; any number of columns

	Direction Column = "direction" // a word that says of an amount without a sign whether it left
	Status    Column = "status"    // whether it moved at all
	Fee       Column = "fee"       // what the bank took besides the amount
	Net       Column = "net"       // the amount less the fee
	Balance   Column = "balance"   // what the account held afterwards
	Currency  Column = "currency"
	Ignore    Column = "ignore"
)

// Columns are all of them.
var Columns = []Column{Date, Amount, In, Out, Who, Payer, Payee, Text, Direction, Status, Fee, Net, Balance, Currency, Ignore}

// ColumnNames names all of them.
func ColumnNames() string {
	names := make([]string, len(Columns))
	for i, c := range Columns {
		names[i] = string(c)
	}
	return strings.Join(names, ", ")
}

// ReadPairs reads what somebody says of several things, each as NAME=VALUE; ok reports whether all are written so.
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

// ReadColumns reads what somebody says that columns are, each as HEADING=COLUMN.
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

// known finds a column by its heading, as [key] makes it; spelled has the headings as banks write them, by which encodings are told.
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

// knownWords counts the cells of a text that are headings.
func knownWords(text string) (n int) {
	for cell := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || strings.ContainsRune(sheet.Separators, r) }) {
		if spelled()[strings.ToLower(strings.Trim(cell, "\" \r"))] {
			n++
		}
	}
	return n
}

// key is how headings are compared.
func key(heading string) string { return strings.ReplaceAll(vault.Fold(heading), " ", "") }

// keys returns texts that commas part, as they are compared.
func keys(texts string) map[string]bool {
	all := map[string]bool{}
	for text := range strings.SplitSeq(texts, ",") {
		all[key(text)] = true
	}
	return all
}

// onceKeys returns what makes them when they are first needed.
func onceKeys(texts string) func() map[string]bool {
	return sync.OnceValue(func() map[string]bool { return keys(texts) })
}

// columnsOf returns what the cells of a line are if they are headings. What somebody says of a heading goes before what is known
// of others, and of two alike the first counts; of who it was there may be several.
func (r *reading) columnsOf(cells []string) (columns []Column, found map[Column]bool) {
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
		columns[i], found[Amount] = Amount, true // elsewhere it is the day of the value
	}
	return columns, found
}

// ownName leaves out the holder's name, such as "Naam" beside "Naam tegenpartij".
func (r *reading) ownName(cells []string, columns []Column) {
	for i, c := range columns {
		name := key(cells[i])
		if c == Who && name != "" && slices.ContainsFunc(cells, func(other string) bool {
			return key(other) != name && strings.HasPrefix(key(other), name) && known()[key(other)] == Who
		}) {
			columns[i] = ""
		}
	}
}

// meaning returns which column a heading names. One with another currency than the account's names none.
func (r *reading) meaning(heading string, given map[string]Column) Column {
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
