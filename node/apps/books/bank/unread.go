package bank

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/currency"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// doubt is an unread column that could decide whether or how a row counts. It is found by its
// values, so the language of its heading does not matter.
type doubt struct {
	column int
	roles  []Column // what it could be, most likely first
	// line is the first row that would be booked differently if it were. It is 0 if the values only
	// have the right form, which is a warning rather than a question.
	line int
}

// roleLabels describes the columns that a question can offer.
var roleLabels = map[Column]string{
	Account: "which of your accounts a row belongs to", Currency: "the currency of the amount",
	Status: "whether the money moved", Type: "the type of transaction", RefundDate: "the day of a refund",
	Fee: "a fee in addition to the amount", Refunded: "the part that was paid back", Net: "the amount less fees",
	Amount: "the amount", In: "money in", Out: "money out", Settled: "the amount in this account's currency",
}

// Limits of a column that holds codes rather than free text.
const (
	maxCodes      = 12
	maxCodeLength = 40
)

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
		if slices.Contains(r.dated, i) { // a date in only some rows may be that of a refund
			if empty := r.count(rows, i, isZero); !r.proven && r.Profile == "" && 2*empty >= len(rows) && empty < len(rows) {
				r.doubts = append(r.doubts, doubt{column: i, roles: []Column{RefundDate}})
			}
			continue
		}
		d := r.doubtAmounts(rows, i)
		if d.roles == nil {
			d = r.doubtCodes(rows, i)
		}
		if r.profile.Name != "" { // its author has chosen the columns
			d.line = 0
		}
		if d.column = i; d.roles != nil {
			r.doubts = append(r.doubts, d)
		}
	}
}

var refundWords = onceKeys("refund,refunds,refunded,chargeback,disputed,erstattet,remboursé,reembolsado")

// headingSuggests reports whether one word of a column's heading has one of the meanings.
func (r *parser) headingSuggests(column int, meanings ...Column) bool {
	return slices.ContainsFunc(strings.Fields(vault.Fold(r.headings[column])), func(w string) bool {
		return slices.Contains(meanings, known()[w]) || refundWords()[w] && slices.Contains(meanings, Refunded)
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
	var alone, part int // the first rows in which it is the only amount, and a part of the amount
	var numbers, words, larger int
	var filled, differs [3]bool // by the sign of the amount: a column may repeat only the debits or the credits
	named := r.headingSuggests(column, Fee, Refunded, Net)
	money := named
	for _, of := range rows {
		cell := r.value(of, column)
		units, why := r.units(cell)
		moved := of.moved(new(direction))
		amount, side := abs(moved)*r.scale(), cmp.Compare(moved, 0)+1
		filled[side], differs[side] = filled[side] || units != 0, differs[side] || abs(units) != amount
		switch {
		case why != "", !named && !strings.ContainsAny(cell, ".,") && strings.ContainsFunc(cell, unicode.IsLetter): // such as INV-7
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
	switch {
	case numbers == 0, r.proven, !money && words > 0, repeated && !r.headingSuggests(column, Fee, Refunded):
		return doubt{}
	case alone != 0 && (money || part+larger == 0):
		return doubt{roles: append(slices.DeleteFunc([]Column{Out, In}, r.has), Amount, Fee, Refunded), line: alone}
	case r.profile.Name != "" && (r.has(Net) || !money || !named && larger > 0), !money && larger > 0:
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
			// A workbook's stored numbers have no trailing zeros.
			if cell := r.value(of, column); isZero(cell) && !isZero(r.cell(of, Amount)) || !isMoney(cell) && (r.sheet == nil || !isNumber(cell)) {
				return 0
			}
			line = cmp.Or(line, of.line)
		}
	}
	return line
}

// ownAccount matches a long account number, or the end of a masked one.
var ownAccount = sheet.Pattern(`^([A-Z]{2}\d\d[A-Z\d ]{10,}|\d[\d /.-]{8,}\d)$|(?i)(xx|\*|•|\.\.|…) ?\d{3,4}\)?$`)

// doubtCodes checks whether a column holds currencies, statuses, types or accounts.
func (r *parser) doubtCodes(rows []*row, column int) doubt {
	const maxValues = 200     // more than there are currencies
	lines := map[string]int{} // the first row with each value
	for _, of := range rows {
		if cell := shown(of.at(column)); lines[cell] == 0 && of.hasAmount() {
			if lines[cell] = of.line; len(lines) > maxValues {
				return doubt{}
			}
		}
	}
	distinct, sparse := len(lines), lines[""] != 0
	delete(lines, "")
	first := func(is func(string) bool) (line int) {
		for cell, at := range lines {
			if is(cell) && (line == 0 || at < line) {
				line = at
			}
		}
		return line
	}
	all := func(is func(string) bool) bool { return first(func(cell string) bool { return !is(cell) }) == 0 }
	found := func(role Column, line int, contradicts bool) doubt {
		if !contradicts {
			line = 0
		}
		return doubt{roles: []Column{role}, line: line}
	}
	if all(isCurrency) {
		if line := first(r.foreign); line != 0 && !r.proven && (r.profile.Name == "" || !r.has(Currency)) {
			stated := r.has(Currency) || slices.ContainsFunc(strings.Fields(vault.Fold(r.heading(Amount))), isCurrency)
			return found(Currency, line, !stated && !sparse)
		}
		return doubt{}
	}
	if line := first(isUnsettled); line != 0 && !r.proven {
		return found(Status, line, distinct <= maxCodes && !r.has(Status))
	}
	if r.profile.Name != "" || slices.Contains(r.describing, column) && distinct == len(rows) {
		return doubt{}
	}
	if line := first(isSpecialType); line != 0 {
		typical := r.headingSuggests(column, Type) || all(isSpecialType) ||
			first(func(cell string) bool { return providerTypes()[commonTypes][word(cell)] == KindPayment }) != 0
		return found(Type, line, typical && distinct <= maxCodes && !r.has(Type) && !slices.Contains(r.describing, column))
	}
	switch {
	case distinct > maxCodes && 4*distinct > len(rows):
	case all(ownAccount().MatchString):
		if len(lines) > 1 && !sparse && !r.proven && !slices.Contains(r.details, Account) {
			return found(Account, slices.Max(slices.Collect(maps.Values(lines))), r.spansParties(rows, column))
		}
	case r.headingSuggests(column, Refunded) && distinct > 1 && !r.proven:
		return doubt{roles: []Column{Status, RefundDate}}
	case sparse && all(isNumber) && !all(func(cell string) bool { return len(cell) == 1 }): // such as cheque numbers
	case len(lines) > 1 && ownNumber()[key(r.headings[column])]:
		return doubt{roles: []Column{Account}}
	case distinct > 1 && all(isCode), distinct == 1 && r.headingSuggests(column, Status, Currency) && !all(isSettled):
		return doubt{roles: []Column{Status, Type, Account, Currency}}
	}
	return doubt{}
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
		if role == Fee || role == Status && r.has(Status) { // it adds to the known ones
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
