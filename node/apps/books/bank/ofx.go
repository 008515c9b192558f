package bank

import (
	"html"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

// ofx parses OFX, also known as QFX or QBO: both 1.x, which is SGML with optional end tags, and
// 2.x, which is XML. It reads the tags one by one, without building a tree:
//
//	<STMTRS><CURDEF>EUR<ACCTID>11             a statement, with its currency and account
//	<STMTTRN><DTPOSTED>20260613<TRNAMT>5.00   a transaction; STMTTRNP is a pending one
//	<LEDGERBAL><BALAMT>9.00<DTASOF>20260630   the closing balance
//
// A transaction in securities is a finding. An investment account without cash transactions is an
// error.
func (r *parser) ofx(text string) error {
	o := ofxReader{parser: r, line: 1, accountTypes: map[int]string{}}
	for {
		before, rest, ok := strings.Cut(text, "<")
		if !ok {
			break
		}
		tag, rest, _ := strings.Cut(rest, ">")
		value, size := ofxValue(rest)
		o.line += strings.Count(before, "\n") + strings.Count(tag, "\n") + strings.Count(rest[:size], "\n")
		text = rest[size:]

		if err := o.readTag(strings.ToUpper(strings.TrimSpace(tag)), value); err != nil {
			return err
		}
	}

	if o.hasSecurities && len(r.parts) == 0 {
		return sheet.Unreadable("this is the OFX of an investment account, and has no cash transactions", askFor)
	}
	if err := o.endTransaction(); err != nil {
		return err
	}
	r.separateTypes(o.accountTypes)
	return nil
}

// ofxReader holds the state of parsing an OFX file.
type ofxReader struct {
	parser        *parser
	line          int
	currency      string
	hasSecurities bool
	// accountTypes has the type of each statement's account, such as savings, by the index of its part.
	accountTypes map[int]string

	// listEnd is the end date of the transaction list.
	listEnd string
	// balance is the ledger balance that is being parsed, or nil.
	balance *rawBalance

	// cells holds the fields of the current transaction. It is nil between transactions.
	cells     map[Column]string
	firstLine int
	state     state
	// inTarget is set inside the element that names the counterparty's account.
	inTarget bool
	// unconverted means that the transaction's amount is not converted to the statement's
	// currency.
	unconverted bool
}

// readTag handles one start or end tag, and the text that follows it.
func (o *ofxReader) readTag(name, value string) error {
	r := o.parser
	switch name {
	case "STMTRS", "CCSTMTRS":
		r.begin()
	case "CURDEF":
		o.currency = value
		if len(r.parts) > 0 {
			r.parts[len(r.parts)-1].currency = value
		}
	case "DTEND":
		o.listEnd = value

	case "INVSTMTRS", "SECLIST":
		o.hasSecurities = true
	case "INVTRAN":
		r.wrong(o.line, "it is a transaction in securities, which cannot be imported; book it by hand")

	case "BANKACCTTO", "CCACCTTO":
		o.inTarget = true
	case "/BANKACCTTO", "/CCACCTTO":
		o.inTarget = false
	case "ACCTID":
		if !o.inTarget && o.cells == nil {
			r.ofAccount(value)
		}
	case "ACCTTYPE":
		if !o.inTarget && o.cells == nil {
			o.setAccountType(value)
		}

	case "STMTTRN":
		return o.beginTransaction(moves)
	case "STMTTRNP":
		return o.beginTransaction(unmoved)
	case "/STMTTRN", "/STMTTRNP", "/BANKTRANLIST", "/BANKTRANLISTP", "AVAILBAL":
		o.balance = nil
		return o.endTransaction()
	case "CURRENCY":
		o.unconverted = true

	case "LEDGERBAL":
		o.balance = &rawBalance{line: o.line}
		return o.endTransaction()
	case "BALAMT":
		if o.balance != nil {
			o.balance.text = value
		}
	case "DTASOF":
		if o.balance != nil && len(r.parts) > 0 {
			r.parts[len(r.parts)-1].setOFXClosing(o.balance, value, o.listEnd)
		}

	default:
		o.readField(name, value)
	}
	return nil
}

// setAccountType stores the type of the current statement's account.
func (o *ofxReader) setAccountType(value string) {
	if n := len(o.parser.parts); n > 0 {
		o.accountTypes[n-1] = key(shorten(value))
	}
}

// readField stores a field of the current transaction, if there is one.
func (o *ofxReader) readField(name, value string) {
	if o.cells == nil {
		return
	}

	switch name {
	case "CURSYM":
		// The line belongs to this account, so a foreign amount must become a finding.
		if o.unconverted && o.parser.foreign(value) {
			o.cells[Amount] += " " + value
		}
	case "MEMO", "TRNTYPE": // These add to the text, which must not grow without limit.
		if len(o.cells[Text]) < 8*maxText {
			ofxField(o.cells, name, value)
		}
	default:
		ofxField(o.cells, name, value)
	}
}

// beginTransaction starts a transaction. It first ends the previous one, whose end tag is optional.
func (o *ofxReader) beginTransaction(s state) error {
	if err := o.endTransaction(); err != nil {
		return err
	}
	if len(o.parser.parts) == 0 {
		o.parser.begin()
	}

	o.cells = map[Column]string{Currency: o.currency}
	o.firstLine = o.line
	o.state = s
	o.inTarget = false
	o.unconverted = false
	return nil
}

// endTransaction adds the current transaction as a row, if there is one.
func (o *ofxReader) endTransaction() error {
	if o.cells == nil {
		return nil
	}
	cells := o.cells
	o.cells = nil
	return o.parser.add(o.firstLine, o.state, cells)
}

// setOFXClosing stores a ledger balance. Its date, asOf, is often the day of the download, so it may
// include movements after until, the end of the list.
func (p *part) setOFXClosing(balance *rawBalance, asOf, until string) {
	if len(asOf) < 8 {
		return
	}
	if len(until) >= 8 && asOf[:8] <= until[:8] {
		p.closing = balance
	} else if day, err := book.ParseDate(asOf[:4] + "-" + asOf[4:6] + "-" + asOf[6:8]); err == nil {
		p.closing = balance
		p.closingDay = day
	}
}

// ofxField stores one field of a transaction in cells.
func ofxField(cells map[Column]string, name, value string) {
	switch name {
	case "DTPOSTED":
		if len(value) >= 8 && plain().MatchString(value[:8]) {
			value = value[:4] + "-" + value[4:6] + "-" + value[6:8]
		}
		cells[Date] = value
	case "TRNAMT":
		cells[Amount] = value
	case "FITID":
		cells[ID] = value
	case "NAME":
		cells[Who] = value
	case "MEMO":
		cells[Text] = joined(value, cells[Text])
	case "TRNTYPE":
		if cells[Type] = strings.ToUpper(value); cells[Type] == "FEE" || cells[Type] == "SRVCHG" {
			cells[Text] = joined(cells[Text], noteFee)
		}
	}
}

// ofxValue returns the character data at the start of text, and its length in bytes.
func ofxValue(text string) (value string, size int) {
	var out strings.Builder
	add := func(part string) { out.WriteString(part[:min(len(part), max(0, 2*maxText-out.Len()))]) }
	for rest := text; ; {
		escaped, _, _ := strings.Cut(rest, "<")
		add(html.UnescapeString(escaped[:min(len(escaped), 2*maxText)]))
		section, ok := strings.CutPrefix(rest[len(escaped):], "<![CDATA[")
		if !ok {
			return strings.TrimSpace(out.String()), len(text) - len(rest) + len(escaped)
		}
		section, rest, _ = strings.Cut(section, "]]>")
		add(section)
	}
}

// ofxDirections implements [parser.directions] for OFX, where the amount's sign gives the direction.
// Some banks omit all signs, which shows in a positive amount whose type can only be a debit.
func (r *parser) ofxDirections(rows []*row, signed bool) (all []direction, sure bool) {
	has := func(negative bool) bool {
		return slices.ContainsFunc(rows, func(of *row) bool {
			return of.amount < 0 == negative && slices.Contains([]string{"DEBIT", "FEE", "SRVCHG"}, r.cell(of, Type))
		})
	}
	byType := direction{column: slices.Index(fixed, Type), words: map[string]int{}}
	for _, of := range rows {
		kind := word(r.cell(of, Type))
		if slices.Contains([]string{"debit", "fee", "srvchg", "check", "payment", "pos", "directdebit", "repeatpmt"}, kind) {
			byType.words[kind] = -1
		}
	}
	switch {
	case r.Out == "+" && !has(true): // With a negative debit, the answer was about this account's tables.
		return []direction{{turned: true}}, true
	case signed || !has(false):
		return []direction{{}}, true
	case r.Out != "":
		return []direction{byType}, true
	}
	return []direction{{}, byType}, false
}
