package bank

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// row is one record of a file.
type row struct {
	line      int
	cells     []string
	account   string // account is empty unless the file names the row's account.
	label     string // label holds the words that call the row a balance or a turnover.
	note      string // note is added to the row's description.
	continued string // continued is the text of the rows that continue this one.
	kind      string // kind overrides the kind of the row's type.
	currency  string // currency is set only if it is not the account's.
	other     bool   // The row belongs to a different account or currency.
	sumsUp    bool   // The row has a date, but seems to be the total of other rows.
	state     state

	// The parsed cells. Amounts have their signs as written, except that a charged fee is negative.
	amount, in, out, fee, net, refund, match, balance int64
	// feeBack is the part of the fee whose sign says that it was returned.
	feeBack int64

	plus, hasNet, hasBalance bool // plus means that the amount is explicitly positive.
	netOnly                  bool // The amount is taken from the net column.
	date                     book.Date
	badAmount, badDate       string // These are the row's findings, if any.
}

// These words are added to descriptions. They must not change, because the references of lines depend
// on them: see [Line].
const (
	noteFee      = "fee"
	noteRefund   = "refund"
	noteReturned = "returned"
	noteMatch    = "matching gift"
)

// at returns a row's raw cell in a column.
func (of *row) at(column int) string {
	if column < 0 || column >= len(of.cells) {
		return ""
	}
	return of.cells[column]
}

// fillsAny reports whether a row has text in any of the columns.
func (of *row) fillsAny(columns []int) bool {
	return slices.ContainsFunc(columns, func(column int) bool { return shown(of.at(column)) != "" })
}

// shown returns the text that a cell displays.
func shown(cell string) string {
	text, _ := sheet.SplitCell(cell)
	return strings.TrimSpace(text)
}

// stored returns the number that a workbook's cell stores, or else the cell's text.
func stored(cell string) string {
	text, number := sheet.SplitCell(cell)
	return cmp.Or(number, strings.TrimSpace(text))
}

// value returns a cell as its column's meaning requires: amounts and dates by their stored values.
// In an unread column, only the number format tells a date from an amount.
func (r *parser) value(of *row, column int) string {
	text, number := sheet.SplitCell(of.at(column))
	if number == "" || r.sheet == nil {
		return vault.Clean(text)
	}
	switch r.columns[column] {
	case Date, RefundDate:
		return r.sheet.Day(number)
	case Amount, In, Out, Fee, Net, Balance, Settled, Refunded, Match:
		return number
	case "":
		if isDay(text) {
			return r.sheet.Day(number)
		}
		return number
	}
	return vault.Clean(text)
}

// cell returns a row's value in the first column of a meaning, or "" if there is none.
func (r *parser) cell(of *row, c Column) string { return r.value(of, r.first(c)) }

// isMoving reports whether a row is this account's, and is neither pending nor a summary.
func (of *row) isMoving() bool { return !of.other && of.state <= unclear }

func (of *row) hasAmount() bool {
	return of.amount != 0 || of.in != 0 || of.out != 0 || of.fee != 0 || of.match != 0 || of.refund != 0 || of.badAmount != ""
}

// moving returns the moving rows that meet a condition.
func (r *parser) moving(is func(*row) bool) (all []*row) {
	for i := range r.rows {
		if of := &r.rows[i]; of.isMoving() && is(of) {
			all = append(all, of)
		}
	}
	return all
}

// rowsOf returns the rows of a part.
func (r *parser) rowsOf(part int) []row {
	if part+1 < len(r.parts) {
		return r.rows[r.parts[part].from:r.parts[part+1].from]
	}
	return r.rows[r.parts[part].from:]
}

// only returns the set's single element, or "" unless it has exactly one.
func only[T ~string](set map[T]bool) T {
	if len(set) != 1 {
		return ""
	}
	return slices.Collect(maps.Keys(set))[0]
}

// moved returns a row's signed amount, without fees and refunds.
func (of *row) moved(d *direction) int64 {
	switch {
	case of.in < 0 && d.minusCredits:
		return -of.in
	case of.out < 0 && of.amount == 0 && d.turned: // It is a reversal among debits without a minus.
		return -of.out
	case of.in != 0 || of.out != 0:
		return of.in - abs(of.out)
	}
	return d.apply(of)
}

// charged returns the fee that a row charges in addition to its amount, as a negative number.
func (of *row) charged(how *reading) int64 {
	switch units := of.moved(&how.direction); {
	case of.hasNet && of.refund == 0 && units < 0:
		return -abs(of.net) - units
	case of.hasNet && of.refund == 0:
		return of.net - units
	case how.feeIncluded:
		return 0
	case how.feeUnsigned:
		return of.fee
	}
	return of.fee + 2*of.feeBack
}

// refunded returns the signed amount that a row says was paid back.
func (of *row) refunded(how *reading) int64 {
	if of.moved(&how.direction) < 0 { // The row is the refund itself.
		return 0
	}
	return -of.refund
}

// linesOf converts a row to lines. A fee, a refund and a matching gift each become their own.
func (r *parser) linesOf(of *row, how *reading) []Line {
	units, text := of.moved(&how.direction), r.description(of)
	who := r.who(of, units)
	if who == "" {
		who = nameIn(text, units)
	}
	who = shorten(who)
	main := Line{Line: of.line, Date: of.date, Units: units, Who: who, Text: shorten(text)}
	r.describe(&main, of)
	lines := []Line{main}
	add := func(l Line) {
		if l.Units != 0 {
			l.Line, l.Date, l.Dates = of.line, cmp.Or(l.Date, of.date), main.Dates
			l.ID, l.Related, l.Fund = main.ID, cmp.Or(main.ID, main.Related), main.Fund
			lines = append(lines, l)
		}
	}
	if of.match != 0 {
		add(Line{Kind: KindPayment, Units: of.match, Who: shorten(r.cell(of, Employer)), Text: noteMatch, Note: shorten(joined(text, main.Note))})
	}
	add(Line{Kind: KindFee, Units: of.charged(how), Text: noteFee})
	if of.refund != 0 {
		refund := Line{Kind: KindRefund, Units: of.refunded(how), Who: who, Name: main.Name, Text: noteRefund}
		if d, bad := readDate(r.cell(of, RefundDate)); bad == "" {
			refund.Date = book.DateOf(d.In(r.Dates).Time())
		}
		add(refund)
	}
	if why := r.inconsistency(of, how); why != "" {
		for i := range lines {
			lines[i].Kind, lines[i].Why = KindAsk, why
		}
	}
	if units == 0 {
		return lines[1:]
	}
	return lines
}
