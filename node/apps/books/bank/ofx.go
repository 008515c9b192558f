package bank

import (
	"html"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

// ofx parses OFX, also known as QFX or QBO: both 1.x, which is SGML with optional end tags, and
// 2.x, which is XML.
func (r *parser) ofx(text string) error {
	var (
		cells      map[Column]string // the current transaction
		line       int
		s          state
		currency   string
		to, other  bool        // inside the counterparty's account element, or a foreign currency element
		until      string      // the end date of the transaction list
		balance    *rawBalance // the ledger balance being parsed
		securities bool        // the file is about an investment account
	)
	end := func() error {
		if cells == nil {
			return nil
		}
		done := cells
		cells = nil
		return r.add(line, s, done)
	}
	at := 1
	for {
		before, rest, ok := strings.Cut(text, "<")
		at += strings.Count(before, "\n")
		if !ok && securities && len(r.parts) == 0 {
			return sheet.Unreadable("this is the OFX of an investment account, and has no cash transactions", askFor)
		} else if !ok {
			return end()
		}
		tag, rest, _ := strings.Cut(rest, ">")
		at += strings.Count(tag, "\n")
		value, size := ofxValue(rest)
		at += strings.Count(rest[:size], "\n")
		text = rest[size:]
		var err error
		switch name := strings.ToUpper(strings.TrimSpace(tag)); name {
		case "STMTRS", "CCSTMTRS":
			r.begin()
		case "INVSTMTRS", "SECLIST":
			securities = true
		case "INVTRAN":
			r.wrong(at, "it is a transaction in securities, which cannot be imported; book it by hand")
		case "CURDEF":
			if currency = value; len(r.parts) > 0 {
				r.parts[len(r.parts)-1].currency = value
			}
		case "BANKACCTTO", "CCACCTTO":
			to = true
		case "/BANKACCTTO", "/CCACCTTO":
			to = false
		case "ACCTID":
			if !to && cells == nil {
				r.ofAccount(value)
			}
		case "STMTTRN", "STMTTRNP": // P is for pending
			err = end()
			cells, line, s, to, other = map[Column]string{Currency: currency}, at, moves, false, false
			if name == "STMTTRNP" {
				s = unmoved
			}
			if len(r.parts) == 0 {
				r.begin()
			}
		case "/STMTTRN", "/STMTTRNP", "/BANKTRANLIST", "/BANKTRANLISTP", "AVAILBAL":
			err, balance = end(), nil
		case "LEDGERBAL":
			err, balance = end(), &rawBalance{line: at}
		case "DTEND":
			until = value
		case "BALAMT":
			if balance != nil {
				balance.text = value
			}
		case "DTASOF":
			if balance != nil && len(r.parts) > 0 {
				r.parts[len(r.parts)-1].setOFXClosing(balance, value, until)
			}
		case "CURRENCY":
			other = true
		case "CURSYM":
			if cells != nil && other && r.foreign(value) { // this account's line, but not in its currency
				cells[Amount] += " " + value
			}
		default:
			if cells != nil && (len(cells[Text]) < 8*maxText || name != "MEMO" && name != "TRNTYPE") { // these two add to the text
				ofxField(cells, name, value)
			}
		}
		if err != nil {
			return err
		}
	}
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
	case r.Out == "+" && !has(true): // otherwise the answer was about this account's tables
		return []direction{{turned: true}}, true
	case signed || !has(false):
		return []direction{{}}, true
	case r.Out != "":
		return []direction{byType}, true
	}
	return []direction{{}, byType}, false
}
