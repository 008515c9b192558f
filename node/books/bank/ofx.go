package bank

import (
	"html"
	"strings"
)

// ofx parses OFX, also known as QFX or QBO: both 1.x, which is SGML with optional end tags, and
// 2.x, which is XML.
func (r *parser) ofx(text string) error {
	var (
		cells     map[Column]string // the current transaction
		line      int
		s         state
		currency  string
		to, other bool        // inside the counterparty's account element, or a foreign currency element
		until     string      // the end date of the transaction list
		balance   *rawBalance // the ledger balance being parsed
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
		if !ok {
			return end()
		}
		tag, rest, _ := strings.Cut(rest, ">")
		at += strings.Count(tag, "\n")
		text = rest
		value, _, _ := strings.Cut(rest, "<")
		value = strings.TrimSpace(html.UnescapeString(value[:min(len(value), 2*maxText)]))
		var err error
		switch name := strings.ToUpper(strings.TrimSpace(tag)); name {
		case "STMTRS", "CCSTMTRS":
			r.begin()
		case "CURDEF":
			currency = value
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
		case "DTASOF": // often today, which may include movements after the list ends
			if balance != nil && len(r.parts) > 0 && len(value) >= 8 && len(until) >= 8 && value[:8] <= until[:8] {
				r.parts[len(r.parts)-1].closing = balance
			}
		case "CURRENCY":
			other = true
		case "CURSYM":
			if cells != nil && other {
				cells[Currency] = value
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
	case "NAME":
		cells[Who] = value
	case "MEMO":
		cells[Text] = joined(value, cells[Text])
	case "TRNTYPE":
		switch strings.ToUpper(value) {
		case "FEE", "SRVCHG":
			cells[Direction], cells[Text] = "debit", joined(cells[Text], "fee")
		case "DEBIT", "CHECK", "PAYMENT", "POS", "DIRECTDEBIT", "REPEATPMT":
			cells[Direction] = "debit"
		case "CREDIT", "DEP", "DIRECTDEP", "INT", "DIV":
			cells[Direction] = "credit"
		}
	}
}
