package bank

import (
	"cmp"
	"fmt"
	"maps"
	"math"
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
	account   string // its account, if the file names one
	label     string // words that call it a balance or a turnover
	note      string // added to its description
	continued string // the text of the rows that continue it
	kind      string // if something other than its type gives it
	currency  string // set only if it is not the account's
	other     bool   // it belongs to a different account or currency
	sumsUp    bool   // it has a date, but seems to be the total of other rows
	state     state

	// The parsed cells. Amounts have their signs as written, except that a charged fee is negative.
	amount, in, out, fee, net, refund, match, balance int64
	feeBack                                           int64 // the part of the fee whose sign says that it was returned

	plus, hasNet, hasBalance bool // plus means that the amount is explicitly positive
	netOnly                  bool // the amount is taken from the net column
	date                     book.Date
	badAmount, badDate       string // findings
}

// Words added to descriptions. References depend on them.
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

// decimalMark returns the mark that the amounts in the given columns prove, if they agree on one.
func (r *parser) decimalMark(columns ...int) string {
	marks := map[string]bool{}
	for i := range r.rows {
		for _, column := range columns {
			if mark := markOf(r.value(&r.rows[i], column)); mark != "" {
				marks[mark] = true
			}
		}
	}
	return only(marks)
}

// parseAmounts parses the amounts of all rows, and asks if the decimal mark is ambiguous.
func (r *parser) parseAmounts() error {
	if r.format != signedByCode {
		r.Decimal = cmp.Or(r.decimalMark(r.amountColumns()...),
			r.decimalMark(slices.Concat(r.indexes(Balance), r.indexes(Fee), r.indexes(Net))...), r.Decimal)
	}
	for i := range r.rows {
		of := &r.rows[i]
		if of.other {
			continue
		}
		if text := r.parseRow(of); of.badAmount == twoReadings && of.isMoving() {
			a, _ := parse(text)
			mark := a.number[strings.LastIndexAny(a.number, ".,"):][:1]
			return r.ask(fmt.Sprintf("how much is line %d, %s?", of.line, a.number),
				Choice{groups.Replace(a.number), Mapping{Decimal: strings.Trim(".,", mark)}},
				Choice{"less than a thousand, with decimals", Mapping{Decimal: mark}})
		}
	}
	r.findReturnedFees()
	r.warnCents()
	return nil
}

// findReturnedFees marks the fees whose sign is the opposite of that on incoming payments.
func (r *parser) findReturnedFees() {
	if r.profile.Net || r.has(FeeDirection) {
		return
	}
	rows := r.moving(func(of *row) bool { return of.fee != 0 })
	for _, column := range r.indexes(Fee) {
		fees, usual := make([]int64, len(rows)), 0
		for i, of := range rows {
			if fees[i], _ = r.units(r.value(of, column)); of.amount+of.in > 0 {
				usual += cmp.Compare(fees[i], 0)
			}
		}
		for i, of := range rows {
			if usual*cmp.Compare(fees[i], 0) < 0 {
				of.feeBack += abs(fees[i]) / r.scale()
			}
		}
	}
}

func (r *parser) inCents() bool {
	return r.profile.Cents || r.profile.Hundredths || r.Decimal == Cents && r.format == formatTable
}

// scale returns the number by which the file's amounts are divided.
func (r *parser) scale() int64 {
	switch {
	case r.profile.Hundredths:
		return 100
	case r.inCents():
		return int64(math.Pow10(min(2, r.asset.Places())))
	}
	return 1
}

// warnCents reports a table whose amounts could be in cents, as those of many payment services are.
func (r *parser) warnCents() {
	if r.format != formatTable || r.Decimal != "" || r.Headings != "" || r.Profile != "" || r.asset.Places() == 0 {
		return
	}
	rows := r.moving((*row).hasAmount)
	if len(rows) > 0 && r.count(rows, r.first(Amount), couldBeCents().MatchString) == len(rows) {
		r.warn("no amount has decimals, so they are read as whole %s. Confirm that with %s, or say %s",
			r.asset.Name(), r.Say(SayDecimal, "."), r.Say(SayDecimal, Cents))
	}
}

var couldBeCents = sheet.Pattern(`^-?\d{3,}$`)

// parseRow parses a row's amounts. It returns the first cell that it cannot parse, if any.
func (r *parser) parseRow(of *row) (bad string) {
	units := func(text string) int64 {
		n, why := r.units(text)
		if why == "" && r.inCents() && (strings.ContainsAny(text, ".,") || n%r.scale() != 0) {
			why = "its amount has decimals, but the file is read as whole cents"
		}
		if why != "" && of.badAmount == "" {
			of.badAmount, bad = why, text
		}
		return n / r.scale()
	}
	of.in, of.out = units(r.cell(of, In)), units(r.cell(of, Out))
	of.refund, of.match = abs(units(r.cell(of, Refunded))), units(r.cell(of, Match))
	for _, i := range r.indexes(Fee) {
		if fee := units(r.value(of, i)); r.profile.Net {
			of.fee -= fee
		} else {
			of.fee -= abs(fee)
		}
	}
	if r.profile.Net {
		gross := of.in - abs(of.out) - of.fee
		of.in, of.out = max(gross, 0), max(-gross, 0)
	}
	if sides()[word(r.cell(of, FeeDirection))] > 0 {
		of.fee = -of.fee
	}
	if net, why := r.units(r.cell(of, Net)); why == "" && net != 0 {
		of.net, of.hasNet = units(r.cell(of, Net)), true
	}
	if text := r.cell(of, Balance); strings.ContainsAny(vault.ASCIIDigits(text), "0123456789") {
		_, why := r.units(text)
		if of.hasBalance = why == ""; of.hasBalance {
			of.balance = units(text)
		}
	}
	text := r.cell(of, Amount)
	a, _ := parse(text)
	of.plus = a.positive
	if settled := r.cell(of, Settled); isZero(settled) {
		of.amount = units(text)
	} else if of.amount = units(settled); r.foreign(r.cell(of, Currency)) {
		of.in, of.out, of.hasNet = 0, 0, false
		if of.refund != 0 || of.fee != 0 {
			of.badAmount = cmp.Or(of.badAmount, "the currency of its fee or refund is unknown; remove the line, and book it by hand")
		}
	}
	if a.negative {
		of.amount = -abs(of.amount)
	}
	if r.has(InCurrency) && r.has(OutCurrency) {
		r.keepOwnSide(of)
	}
	if of.hasNet && !of.hasAmount() {
		of.amount, of.netOnly = of.net, true
	}
	if both := of.in - abs(of.out); of.in != 0 && of.out != 0 || of.amount != 0 && both != 0 && of.amount != both && of.amount != abs(both) {
		of.badAmount = cmp.Or(of.badAmount, "it has two amounts, which differ; correct one, or split the line")
	}
	return bad
}

// keepOwnSide reduces a row with a source and a target to the side that affects the account.
func (r *parser) keepOwnSide(of *row) {
	left, came := r.sidesOf(of)
	if exchange := sides()[word(r.cell(of, Direction))] == 0 && left != came; exchange && left {
		of.note = "exchanged to " + r.cell(of, In) + " " + r.cell(of, InCurrency)
	} else if exchange {
		of.note = "exchanged from " + r.cell(of, Out) + " " + r.cell(of, OutCurrency)
	}
	if of.note != "" {
		of.kind = KindExchange
	}
	if !left {
		of.fee = 0
	}
	if !left || came {
		of.out = 0
	}
	if !came || left {
		of.in = 0
	}
}

// moved returns a row's signed amount, without fees and refunds.
func (of *row) moved(d *direction) int64 {
	switch {
	case of.in < 0 && d.minusCredits:
		return -of.in
	case of.out < 0 && of.amount == 0 && d.turned: // a reversal among debits without a minus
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
	if of.moved(&how.direction) < 0 { // the row is the refund itself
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
