package bank

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/base/vault"
)

// doubt is an unread column that could decide whether or how a row counts. It is found by its
// values, so the language of its heading does not matter.
type doubt struct {
	column int
	// roles lists the meanings that the column could have, most likely first.
	roles []Column
	// line is the first row that would be booked differently if the column were read. It is 0 if the
	// values only have the right form, which is a warning rather than a question.
	line int
}

// roleLabels describes the columns that a question can offer.
var roleLabels = map[Column]string{
	Account: "which of your accounts a row belongs to", Currency: "the currency of the amount",
	Status: "whether the money moved", Type: "the type of transaction", RefundDate: "the day of a refund",
	Fee: "a fee in addition to the amount", Refunded: "the part that was paid back", Net: "the amount less fees",
	Amount: "the amount", In: "money in", Out: "money out", Settled: "the amount in this account's currency",
}

// isRead reports whether a column has a meaning that is used. Most meanings use only their first
// column.
func (r *parser) isRead(column int) bool {
	switch c := r.columns[column]; {
	case c == "":
		return r.details[column] != "" || column == r.typeColumn
	case c == SettledCurrency && !r.has(Settled):
		return false
	case c == Status:
		return slices.Contains(r.statuses, column)
	default:
		return repeats(c) || c == Fee || r.first(c) == column
	}
}

// findDoubts examines a table's unread columns.
func (r *parser) findDoubts() {
	rows := r.moving(func(of *row) bool { return of.date != 0 })
	for i := range r.columns {
		if r.format != formatTable || r.isRead(i) {
			continue
		}
		if slices.Contains(r.dated, i) { // A date in only some rows may be that of a refund.
			if empty := r.count(rows, i, isZero); !r.proven && r.Profile == "" && 2*empty >= len(rows) && empty < len(rows) {
				r.doubts = append(r.doubts, doubt{column: i, roles: []Column{RefundDate}})
			}
			continue
		}
		d := r.doubtAmounts(rows, i)
		if d.roles == nil {
			d = r.doubtCodes(rows, i)
		}
		if r.profile.Name != "" { // The profile's author has chosen the columns.
			d.line = 0
		}
		if d.column = i; d.roles != nil {
			r.doubts = append(r.doubts, d)
		}
	}
}

// serialHeadings name a column that numbers the rows or the cheques.
var serialHeadings = onceKeys("number,no,nr,nummer,numéro,cheque number,check number")

var refundWords = onceKeys("refund,refunds,refunded,chargeback,disputed,erstattet,remboursé,reembolsado")

// headingSuggests reports whether one word of a column's heading has one of the meanings.
func (r *parser) headingSuggests(column int, meanings ...Column) bool {
	return slices.ContainsFunc(strings.Fields(vault.Fold(r.headings[column])), func(w string) bool {
		return slices.Contains(meanings, known()[w]) || (refundWords()[w] && slices.Contains(meanings, Refunded))
	})
}

var (
	taxWords = onceKeys("vat,tax,taxes,gst,hst,pst,giftaid,mwst,ust,mehrwertsteuer,umsatzsteuer,tva,btw,iva,moms,kdv,ндс")

	// taxQualifiers can accompany a tax's name in a heading without making the column a deduction.
	taxQualifiers = onceKeys("amount,value,total,rate,sales,input,output,of,which,at,to,on,donation,paid,due,inc,incl,included," +
		"ex,excl,claim,claimed,claimable,reclaim,reclaimed,reclaimable,eligible,estimated,expected," +
		"betrag,satz,davon,enthaltene,montant,taux,dont,de,bedrag,importe")
)

// isTaxHeading reports whether a heading names only a tax or a tax relief, such as "VAT (20%)" or
// "Gift Aid claimed". Such a column describes an amount without changing it. With any other word, as
// in "Charge incl. VAT", it could be a fee.
func isTaxHeading(heading string) bool {
	found := false
	for w := range strings.FieldsSeq(strings.ReplaceAll(vault.Fold(heading), "gift aid", "giftaid")) {
		switch {
		case taxWords()[w]:
			found = true
		case !taxQualifiers()[w] && !isNumber(w) && !isCurrency(w):
			return false
		}
	}
	return found
}

// doubtAmounts checks whether a column holds money that the lines lack.
func (r *parser) doubtAmounts(rows []*row, column int) doubt {
	if line := r.settledLine(column); line != 0 {
		return doubt{roles: []Column{Settled}, line: line}
	}

	// alone is the first line in which the column has the only amount, and part is the first in which
	// its value could be a part of the amount.
	var alone, part int
	var numbers, words, larger int
	// These are indexed by the amount's sign, because a column may repeat only the debits or the
	// credits.
	var filled, differs [3]bool
	named := r.headingSuggests(column, Fee, Refunded, Net)
	money := named
	for _, of := range rows {
		cell := r.value(of, column)
		units, why := r.units(cell)
		moved := of.moved(new(direction))
		amount, side := abs(moved)*r.scale(), cmp.Compare(moved, 0)+1
		filled[side], differs[side] = filled[side] || units != 0, differs[side] || abs(units) != amount
		switch {
		case why != "", !named && !strings.ContainsAny(cell, ".,") && strings.ContainsFunc(cell, unicode.IsLetter):
			// A cell such as INV-7 can be parsed as an amount, but counts as a word.
			if words++; words > numbers+maxSampleRows {
				return doubt{}
			}
			continue
		case units == 0:
			continue
		case !of.hasAmount() && of.label == "":
			alone = cmp.Or(alone, of.line)
		case abs(units) <= amount:
			part = cmp.Or(part, of.line)
		default:
			larger++
		}
		numbers, money = numbers+1, money || isMoney(cell)
	}
	repeated := true
	for side := range filled {
		repeated = repeated && (!filled[side] || !differs[side])
	}
	deductions := []Column{Fee, Refunded, Net}
	// Beside a profile's columns, only money that could be deducted from the amount is doubtful. A
	// net amount already accounts for all deductions.
	isTooLarge := !named && larger > 0
	mayHoldDeduction := money && !isTooLarge && !r.has(Net)
	switch {
	case numbers == 0, r.proven, !money && words > 0, repeated && !r.headingSuggests(column, Fee, Refunded):
		return doubt{}
	case alone != 0 && (money || part+larger == 0):
		return doubt{roles: append(slices.DeleteFunc([]Column{Out, In}, r.has), Amount, Fee, Refunded), line: alone}
	case !money && larger > 0: // Plain numbers above the amount are not a part of it.
		return doubt{}
	case !money && serialHeadings()[key(r.headings[column])]:
		return doubt{}
	case r.profile.Name != "" && !mayHoldDeduction:
		return doubt{}
	case r.has(Net) && !r.headingSuggests(column, Refunded), !money, !named && larger+words > 0,
		isTaxHeading(r.headings[column]):
		return doubt{roles: deductions}
	}
	return doubt{roles: deductions, line: part}
}

// settledLine returns the first row in another currency if the column has an amount for all of
// them, and otherwise 0.
func (r *parser) settledLine(column int) (line int) {
	if !r.has(Amount) || r.has(Settled) || r.confirmed(Currency) || r.typed().Name != "" {
		return 0
	}
	for i := range r.rows {
		if of := &r.rows[i]; of.currency != "" {
			if !r.mayBeSettledAmount(of, r.value(of, column)) {
				return 0
			}
			line = cmp.Or(line, of.line)
		}
	}
	return line
}

// mayBeSettledAmount reports whether a cell could be a foreign row's amount in the account's
// currency.
func (r *parser) mayBeSettledAmount(of *row, cell string) bool {
	if isZero(cell) && !isZero(r.cell(of, Amount)) {
		return false
	}
	if r.sheet != nil { // A workbook's stored numbers have no trailing zeros.
		return isNumber(cell)
	}
	return isMoney(cell)
}

// askUnread asks about the first doubtful column that needs an answer.
func (r *parser) askUnread() error {
	open := slices.DeleteFunc(slices.Clone(r.doubts), func(d doubt) bool { return d.line == 0 && (!r.Review || r.Headings != "") })
	if len(open) == 0 {
		return nil
	}
	d := open[max(0, slices.IndexFunc(open, func(d doubt) bool { return d.line != 0 }))]
	var choices []Choice
	for _, role := range d.roles {
		answer := r.mapped(d.column, role)
		if role == Fee || (role == Status && r.has(Status)) { // The column is read in addition to the known ones.
			for _, i := range r.indexes(role) {
				answer.Columns[r.name(i)] = role
			}
		}
		choices = append(choices, Choice{roleLabels[role], answer})
	}
	choices = append(choices, Choice{"only a note", r.mapped(d.column, Note)})
	text := fmt.Sprintf("the column %q is not read, but could change how rows count; what is it?", r.name(d.column))
	if d.line != 0 {
		text = fmt.Sprintf("the column %q is not read, but could change line %d; what is it?", r.name(d.column), d.line)
	}
	if len(open) > 1 {
		names, answer := r.asNotes(open)
		choices = append(choices, Choice{quoted(names) + " are all only notes", answer})
	}
	return r.ask(text, choices...)
}

// asNotes returns the names of doubtful columns, and the answer that none of them matters.
func (r *parser) asNotes(doubts []doubt) (names []string, answer Mapping) {
	answer.Columns = map[string]Column{}
	for _, d := range doubts {
		name := r.name(d.column)
		names, answer.Columns[name] = append(names, name), Note
	}
	return names, answer
}

// warnUnread reports the doubtful columns that were not asked about.
func (r *parser) warnUnread() {
	if names, _ := r.asNotes(r.doubts); len(names) > 0 {
		r.warn("unread columns could hold an account, currency, status, type, fee or refund: %s. Say what each is, as in %s, or %s if it does not matter",
			quoted(names), r.Say(SayColumns, names[0]+"="+string(r.doubts[0].roles[0])), r.Say(SayColumns, names[0]+"="+string(Note)))
	}
}
