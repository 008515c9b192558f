package bank

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
)

// parser holds the state of parsing one file.
type parser struct {
	Mapping
	asset    book.Asset
	headings []string
	columns  []Column
	rows     []row
	size     int // bytes of text in rows from formats other than CSV
	parts    []part
	account  string // the account that the following rows belong to
	way      direction
	broken   bool // the file is inconsistent
	sided    bool // each row has a source and a target
	source   int  // column of the source currency
	target   int
	Statement
}

// row is one line of a file, with its cells both by position and by meaning.
type row struct {
	line    int
	written []string
	words   []string // written, normalised by [word]
	cells   map[Column]string
	held    bool   // it states a balance, not a movement
	account string // its account, if the file names one
	other   bool   // it belongs to a different account or currency
	state   state
}

// table parses CSV. It identifies the columns by their headings, or else by their contents.
func (r *parser) table(text string) error {
	for line := range strings.Lines(text) {
		if len(line) > maxColumns && slices.ContainsFunc([]string{";", ",", "\t", "|"}, func(separator string) bool { return strings.Count(line, separator) > maxColumns }) {
			return sheet.Unreadable(fmt.Sprintf("a line has more than %d cells", maxColumns), askFor)
		}
	}
	said, rest := sheet.Separator(text)
	separators, skipped := sheet.Separators, 0
	if said != 0 {
		separators, skipped = string(said), 1
	}
	from, comma := r.headed(rest, separators)
	var err error
	if from > 0 {
		err = r.detectRemaining(rest, comma, from)
	} else {
		from, comma, err = r.detectColumns(rest, separators)
	}
	if err != nil {
		return err
	}
	r.source, r.target, r.sided = sidesOf(r.headings)
	for i, heading := range r.headings {
		if heading = shorten(heading); r.columns[i] == "" && heading != "" {
			r.Unread = append(r.Unread, heading)
		}
	}
	bad := func(line int, why error) {
		if errors.As(why, new(*sheet.FileError)) {
			err = why
		} else if line > from {
			r.wrong(line+skipped, "its quotation marks are not valid CSV")
		}
	}
	kept := 0
	for line, cells := range rows(rest, comma, bad) {
		if line < from {
			r.above(line+skipped, cells)
		}
		if line <= from || strings.TrimSpace(strings.Join(cells, "")) == "" {
			continue
		}
		cells = cells[:min(len(cells), len(r.columns)+moreCells)]
		if kept += len(cells); len(r.rows) == MaxLines || kept > maxCells {
			return tooLong()
		}
		r.rows = append(r.rows, r.row(line+skipped, slices.Clone(cells)))
	}
	return err
}

// moreCells is the number of cells kept beyond the last heading. Descriptions may contain unquoted
// separators or continue there.
const moreCells = 8

// headed tries each separator to find the heading row, which must name a date and an amount. It
// returns 0 if there is none.
func (r *parser) headed(text, separators string) (from int, comma rune) {
	best := 0
	for _, separator := range separators {
		for line, cells := range rows(text, separator, nil) {
			if line > headingWithin {
				break
			}
			columns, found := r.columnsOf(cells)
			if score := len(found); score > best && found[Date] && (found[Amount] || found[In] || found[Out]) {
				best, from, comma, r.columns, r.headings = score, line, separator, columns, slices.Clone(cells)
			}
		}
	}
	return from, comma
}

func tooLong() error {
	return sheet.Unreadable(fmt.Sprintf("the statement has more than %d lines", MaxLines), "split it into whole days")
}

// rows yields the rows of a table with the lines on which they begin. It calls bad, if not nil, for
// each row that is not valid CSV, and with a [*sheet.FileError] if it has to stop early.
func rows(text string, separator rune, bad func(line int, err error)) func(yield func(int, []string) bool) {
	return func(yield func(int, []string) bool) {
		c := sheet.NewReader(text, separator)
		for broken := 0; ; {
			cells, err := c.Read()
			if errors.As(err, new(*csv.ParseError)) {
				if broken++; broken > MaxLines {
					err = tooLong()
				}
			}
			if err != nil && !errors.Is(err, io.EOF) && bad != nil {
				bad(c.Line(), err)
			}
			if errors.As(err, new(*csv.ParseError)) {
				continue
			}
			if err != nil || !yield(c.Line(), cells[:min(len(cells), maxColumns)]) {
				return
			}
		}
	}
}

func (r *parser) row(line int, cells []string) row {
	one := row{line: line, written: cells, words: wordsOf(cells), cells: map[Column]string{}, account: r.ownAccount(cells)}
	for i, cell := range cells {
		c := Column("")
		switch {
		case i < len(r.columns):
			c = r.columns[i]
		case len(r.columns) > 0 && r.columns[len(r.columns)-1] == Text:
			c = Text
		}
		if c == Ignore {
			continue
		}
		one.held = one.held || heldWord(one.words[i]) != 0
		one.state = max(one.state, stateOf(c, one.words[i]))
		cell = vault.Clean(cell)
		switch before := one.cells[c]; {
		case c == "" || cell == "":
		case before == "" || c == Who && isAccount(before) && !isAccount(cell):
			one.cells[c] = cell
		case c == Text:
			one.cells[c] = before + "; " + cell
		}
	}
	r.side(&one)
	return one
}

// Words that mark summary rows: totals appear in the date column, and turnovers anywhere.
var (
	totals    = onceKeys("total,totals,grand total,summe,gesamt,gesamtsumme,totaal,totale,suma,summa,somme,toplam,yhteensä,i alt,sum")
	turnovers = onceKeys("turnover,total turnover,total debits,total credits,apyvarta,apgrozījums,käive")
)

func isTotal(of *row) bool {
	return totals()[word(of.cells[Date])] || slices.ContainsFunc(of.words, func(word string) bool { return turnovers()[word] })
}

// resolveAmbiguities uses all rows to determine the date order, the decimal mark and the direction
// of amounts. If the rows contradict each other, the question stays open.
func (r *parser) resolveAmbiguities() error {
	orders := map[sheet.DateOrder]bool{}
	mark := func(columns ...Column) string {
		marks := map[string]bool{}
		for i := range r.rows {
			for _, c := range columns {
				if mark := markOf(r.rows[i].cells[c]); mark != "" {
					marks[mark] = true
				}
			}
		}
		return only(marks)
	}
	for i := range r.rows {
		if d, bad := readDate(r.rows[i].cells[Date]); bad == "" && d.Shows != sheet.Told {
			orders[d.Shows] = true
		}
	}
	r.Dates = cmp.Or(only(orders), r.Dates)
	r.Decimal = cmp.Or(mark(Amount, In, Out), mark(Balance), r.Decimal)
	return r.detectDirection()
}

// only returns the set's single element, or "" unless it has exactly one.
func only[T ~string](set map[T]bool) T {
	if len(set) != 1 {
		return ""
	}
	return slices.Collect(maps.Keys(set))[0]
}

// read converts a row to an entry.
func (r *parser) read(of *row) (e entry, moved bool) {
	if of.held && !of.other {
		r.LeftOut = append(r.LeftOut, of.line)
		held, known := r.heldIn(of)
		return entry{Line: Line{Line: of.line}, balance: held, hasBalance: known}, true
	}
	switch {
	case of.other:
		r.Others = append(r.Others, of.line)
		return e, false
	case isTotal(of):
		r.LeftOut = append(r.LeftOut, of.line)
		return e, false
	case of.state == unmoved:
		r.LeftOut, r.Unmoved = append(r.LeftOut, of.line), append(r.Unmoved, of.line)
		return e, false
	}
	before := len(r.Findings)
	units, why := r.moved(of)
	if text := of.cells[Balance]; text != "" {
		held, why := r.units(text)
		e.balance, e.hasBalance = held, why == ""
	}
	if why == "" && units == 0 { // a changed balance would reveal a missing amount
		r.LeftOut = append(r.LeftOut, of.line)
		e.Line.Line = of.line
		return e, e.hasBalance
	}
	e.gap = why != "" || of.cells[Date] == ""
	if why != "" {
		r.wrong(of.line, "%s", why)
	}
	if of.state == unclear {
		r.wrong(of.line, "it is unclear whether it moved money: its status is not known; remove the line if it did not, or say %s if the column means something else", r.Say(SayColumns, r.heading(Status)+"=ignore"))
	}
	date := of.cells[Date]
	d, bad := readDate(date)
	switch {
	case date == "":
		r.wrong(of.line, "it has an amount and no date; write it, or remove the line if it is a total or pending")
	case bad != "":
		r.wrong(of.line, "its date cannot be read: %s; %s, or remove the line if it is a total or pending", bad, bad.Hint())
	case d.Unclear && r.Dates == sheet.Told:
		r.wrong(of.line, "day and month of its date could be either way round; say %s or %s", r.Say(SayDates, string(sheet.DayFirst)), r.Say(SayDates, string(sheet.MonthFirst)))
	}
	e.Line = Line{Line: of.line, Date: book.DateOf(d.In(r.Dates).Time()), Units: units, Who: shorten(cmp.Or(r.who(of, units), nameIn(of.cells[Text], units))), Text: shorten(of.cells[Text])}
	e.fee, e.unread = r.fee(of, units), len(r.Findings) > before
	return e, true
}

// who returns the counterparty: the payer of a credit or the payee of a debit. If a file has both
// columns, the other one is the account holder.
func (r *parser) who(of *row, units int64) string {
	one, other := of.cells[Payer], of.cells[Payee]
	if units < 0 {
		one, other = other, one
	}
	if slices.Contains(r.columns, Payer) && slices.Contains(r.columns, Payee) {
		other = ""
	}
	all := []string{one, of.cells[Who], other}
	if i := slices.IndexFunc(all, func(who string) bool { return who != "" && !isAccount(who) }); i >= 0 {
		return all[i]
	}
	return cmp.Or(all...)
}

var account = sheet.Pattern(`^([A-Z]{2}\d{2}[A-Z0-9]{8,30}|[\d-]{5,})$`)

// isAccount reports whether text is an account number rather than a name.
func isAccount(text string) bool { return account().MatchString(strings.ReplaceAll(text, " ", "")) }

// heading returns the heading of a column.
func (r *parser) heading(of Column) string {
	if i := slices.Index(r.columns, of); i >= 0 {
		return shorten(r.headings[i])
	}
	return ""
}
