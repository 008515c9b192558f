package bank

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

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
	return r.askCents()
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

// inCents reports whether the file writes 12.50 as 1250. The user's answer applies only to tables.
func (r *parser) inCents() bool {
	userSaysCents := r.Decimal == Cents && r.format == formatTable
	return r.profile.Cents || r.profile.Hundredths || userSaysCents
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

// askCents asks about a table whose amounts could be in cents, as those of many payment services are.
func (r *parser) askCents() error {
	isConfirmed := r.Decimal != "" || r.Headings != "" || r.Profile != ""
	if !r.Review || r.format != formatTable || isConfirmed || r.asset.Places() == 0 {
		return nil
	}
	rows := r.moving((*row).hasAmount)
	if len(rows) == 0 || r.count(rows, r.first(Amount), couldBeCents().MatchString) < len(rows) {
		return nil
	}
	return r.ask(fmt.Sprintf("no amount has decimals; what does line %d, %s, count?", rows[0].line, shorten(r.cell(rows[0], Amount))),
		Choice{"whole " + r.asset.Name(), Mapping{Decimal: "."}},
		Choice{"cents", Mapping{Decimal: Cents}})
}

var couldBeCents = sheet.Pattern(`^-?\d{3,}$`)

// parseRow parses a row's amounts. It returns the first cell that it cannot parse, if any. The money
// that the row moves comes from:
//
//   - the columns for money in and out, to which the fee is added back if they are net of it;
//   - the amount column, as in "-5.00";
//   - the settled amount, if there is one: "-5.00,USD,4.00" moves -4.00;
//   - the net amount, if the row has no other.
//
// A row whose amounts disagree, such as "5.00,6.00" under "Debit,Credit", gets a finding.
func (r *parser) parseRow(of *row) (bad string) {
	p := rowParser{parser: r, row: of}
	of.in = p.units(r.cell(of, In))
	of.out = p.units(r.cell(of, Out))
	of.refund = abs(p.units(r.cell(of, Refunded)))
	of.match = p.units(r.cell(of, Match))
	p.parseFees()
	p.parseNet()
	p.parseBalance()
	p.parseAmount()

	if r.has(InCurrency) && r.has(OutCurrency) {
		r.keepOwnSide(of)
	}
	if of.hasNet && !of.hasAmount() {
		of.amount = of.net
		of.netOnly = true
	}
	if of.hasConflictingAmounts() {
		of.badAmount = cmp.Or(of.badAmount, "it has two amounts, which differ; correct one, or split the line")
	}
	return p.badCell
}

// rowParser parses the amounts of one row, and remembers the first cell that it cannot parse.
type rowParser struct {
	parser  *parser
	row     *row
	badCell string
}

// units parses a cell. A problem becomes the row's finding, unless the row has one already.
func (p *rowParser) units(text string) int64 {
	r, of := p.parser, p.row
	n, why := r.units(text)
	if why == "" && r.inCents() {
		if hasDecimals := strings.ContainsAny(text, ".,") || n%r.scale() != 0; hasDecimals {
			why = "its amount has decimals, but the file is read as whole cents"
		}
	}

	if why != "" && of.badAmount == "" {
		of.badAmount = why
		p.badCell = text
	}
	return n / r.scale()
}

// parseFees adds up the fee columns. If the profile says that money in and out are net of fees, it
// converts them to gross amounts.
func (p *rowParser) parseFees() {
	r, of := p.parser, p.row
	for _, i := range r.indexes(Fee) {
		if fee := p.units(r.value(of, i)); r.profile.Net {
			of.fee -= fee
		} else {
			of.fee -= abs(fee)
		}
	}

	if r.profile.Net {
		gross := of.in - abs(of.out) - of.fee
		of.in, of.out = max(gross, 0), max(-gross, 0)
	}
	if isReturned := sides()[word(r.cell(of, FeeDirection))] > 0; isReturned {
		of.fee = -of.fee
	}
}

// parseNet parses the net amount. It skips one that is zero or unreadable.
func (p *rowParser) parseNet() {
	r, of := p.parser, p.row
	text := r.cell(of, Net)
	if net, why := r.units(text); why == "" && net != 0 {
		of.net = p.units(text)
		of.hasNet = true
	}
}

// parseBalance parses the running balance. It skips one that is unreadable, or a placeholder such
// as "-".
func (p *rowParser) parseBalance() {
	r, of := p.parser, p.row
	text := r.cell(of, Balance)
	if !strings.ContainsAny(vault.ASCIIDigits(text), "0123456789") {
		return
	}

	_, why := r.units(text)
	of.hasBalance = why == ""
	if of.hasBalance {
		of.balance = p.units(text)
	}
}

// parseAmount parses the settled amount, or else the amount. A minus in the amount column applies
// to both.
func (p *rowParser) parseAmount() {
	r, of := p.parser, p.row
	text := r.cell(of, Amount)
	if settled := r.cell(of, Settled); isZero(settled) {
		of.amount = p.units(text)
	} else {
		of.amount = p.units(settled)
		if r.foreign(r.cell(of, Currency)) {
			of.dropForeignAmounts()
		}
	}

	a, _ := parse(text)
	of.plus = a.positive
	if a.negative {
		of.amount = -abs(of.amount)
	}
}

// dropForeignAmounts leaves only the settled amount of a payment in another currency. A fee or a
// refund could be in either currency, so it is a finding.
func (of *row) dropForeignAmounts() {
	of.in, of.out = 0, 0
	of.hasNet = false
	if of.refund != 0 || of.fee != 0 {
		const unknown = "the currency of its fee or refund is unknown; remove the line, and book it by hand"
		of.badAmount = cmp.Or(of.badAmount, unknown)
	}
}

// hasConflictingAmounts reports whether a row has both money in and money out, or an amount that
// differs from them. An amount may repeat a debit without the minus.
func (of *row) hasConflictingAmounts() bool {
	if of.in != 0 && of.out != 0 {
		return true
	}

	moved := of.in - abs(of.out)
	if of.amount == 0 || moved == 0 {
		return false
	}
	return of.amount != moved && of.amount != abs(moved)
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
