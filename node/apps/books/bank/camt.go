package bank

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"

	"pyvnode/node/base/text/sheet"
)

// The elements read from CAMT.053 and CAMT.052 (ISO 20022 BankToCustomerStatement and
// BankToCustomerAccountReport). Newer versions nest some values one element deeper.
type (
	camtAmount struct {
		Value    string `xml:",chardata"`
		Currency string `xml:"Ccy,attr"`
	}
	camtCode struct {
		Value string `xml:",chardata"`
		Code  string `xml:"Cd"`
	}
	camtDay struct {
		Day  string `xml:"Dt"`
		Time string `xml:"DtTm"`
	}
	camtParty struct {
		Name  string `xml:"Nm"`
		Party struct {
			Name string `xml:"Nm"`
		} `xml:"Pty"`
	}
	camtAccount struct {
		ID struct {
			IBAN  string `xml:"IBAN"`
			Other string `xml:"Othr>Id"`
		} `xml:"Id"`
		Currency string `xml:"Ccy"`
	}
	camtBalance struct {
		Type   string     `xml:"Tp>CdOrPrtry>Cd"`
		Amount camtAmount `xml:"Amt"`
		Side   string     `xml:"CdtDbtInd"`
	}
	camtPayment struct {
		Amount   camtAmount `xml:"Amt"`
		Within   camtAmount `xml:"AmtDtls>TxAmt>Amt"`
		Side     string     `xml:"CdtDbtInd"`
		Debtor   camtParty  `xml:"RltdPties>Dbtr"`
		Creditor camtParty  `xml:"RltdPties>Cdtr"`
		ID       string     `xml:"Refs>AcctSvcrRef"`
		EndToEnd string     `xml:"Refs>EndToEndId"`
		Return   *struct{}  `xml:"RtrInf"`
		Texts    []string   `xml:"RmtInf>Ustrd"`
		Refs     []string   `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
	}
	camtEntry struct {
		Amount   camtAmount    `xml:"Amt"`
		Side     string        `xml:"CdtDbtInd"`
		ID       string        `xml:"AcctSvcrRef"`
		Reversal string        `xml:"RvslInd"`
		Status   camtCode      `xml:"Sts"`
		Booked   camtDay       `xml:"BookgDt"`
		Valued   camtDay       `xml:"ValDt"`
		Type     string        `xml:"BkTxCd>Domn>Fmly>SubFmlyCd"`
		Payments []camtPayment `xml:"NtryDtls>TxDtls"`
		Text     string        `xml:"AddtlNtryInf"`
	}
)

// badXML explains an error of the XML decoder, whose own message could quote the statement.
func badXML(line int, err error) error {
	message := fmt.Sprintf("the XML is truncated or damaged at line %d", line)
	if errors.Is(err, sheet.ErrXMLLimit) {
		message += ": " + err.Error()
	}
	return sheet.Unreadable(message, "save it from your bank's website again")
}

// camt parses CAMT.053 and CAMT.052. Only XML's predefined entities are expanded.
func (r *parser) camt(text string) error {
	if strings.Count(text, "TxDtls") > 2*MaxLines { // An entry is decoded whole, with all its payments.
		return tooLong()
	}
	if strings.Count(text, "Ustrd")+strings.Count(text, "Ref") > 4*maxFields { // Most elements have two tags.
		return sheet.Unreadable(fmt.Sprintf("the statement has more than %d descriptions and references", 2*maxFields), "split it into whole days")
	}
	in := sheet.NewXMLScanner(strings.NewReader(text))
	d := xml.NewTokenDecoder(in)
	r.Decimal = "."
	var p *part
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		line := in.Line()
		if err != nil {
			return badXML(line, err)
		}
		start, ok := token.(xml.StartElement)
		if !ok {
			continue
		}
		into := any(nil)
		switch name := start.Name.Local; {
		case name == "BkToCstmrDbtCdtNtfctn":
			return sheet.Unreadable("this is CAMT.054, which contains payment notifications, not a statement", askFor)
		case name == "CstmrCdtTrfInitn" || name == "CstmrDrctDbtInitn":
			return sheet.Unreadable("this is PAIN, which contains payment orders, not a statement", askFor)
		case name == "Stmt" || name == "Rpt":
			if p = r.begin(); len(r.parts) > MaxLines {
				return tooLong()
			}
		case p == nil:
		case name == "Acct":
			into = new(camtAccount)
		case name == "Bal":
			into = new(camtBalance)
		case name == "Ntry":
			into = new(camtEntry)
		}
		if into == nil {
			continue
		}
		if err = d.DecodeElement(into, &start); err != nil {
			return badXML(line, err)
		}
		switch of := into.(type) {
		case *camtAccount:
			r.ofAccount(of.ID.IBAN + of.ID.Other)
			p.currency = strings.TrimSpace(of.Currency)
		case *camtBalance:
			at := &rawBalance{line, camtSign(of.Side) + of.Amount.Value}
			p.currency = cmp.Or(p.currency, of.Amount.Currency)
			switch of.Type {
			case "OPBD", "PRCD":
				p.opening = at
			case "CLBD":
				p.closing = at
			}
		case *camtEntry:
			err = r.camtEntry(line, of)
		}
		if err != nil {
			return err
		}
	}
}

func camtSign(side string) string {
	if strings.TrimSpace(side) == "DBIT" {
		return "-"
	}
	return "+"
}

// camtEntry adds an entry. A batch entry becomes one line per payment, provided that the payments
// add up to its amount.
func (r *parser) camtEntry(line int, e *camtEntry) error {
	if side := strings.TrimSpace(e.Side); side != "DBIT" && side != "CRDT" {
		r.wrong(line, "nothing says whether its amount came in or left; save the file from your bank's website again")
	}
	s := moves
	if status := strings.TrimSpace(e.Status.Value + e.Status.Code); status != "BOOK" && status != "" {
		s = unmoved
	}
	day := strings.TrimSpace(e.Booked.Day + e.Booked.Time)
	if day == "" {
		day = strings.TrimSpace(e.Valued.Day + e.Valued.Time)
	}
	day = day[:min(len(day), len("2026-11-16"))]
	whole, payments := camtSign(e.Side)+strings.TrimSpace(e.Amount.Value), e.Payments
	amounts := r.camtAmounts(e)
	if amounts == nil {
		amounts = []string{whole}
		payments = payments[:min(len(payments), 1)]
		if len(e.Payments) != 1 {
			payments = []camtPayment{{}}
		}
	}
	for i := range amounts {
		p := &payments[i]
		// A returned payment keeps the parties of the original one. UPDD is an unpaid direct debit,
		// and RRTN a returned transfer.
		reversal := strings.TrimSpace(e.Reversal)
		back := reversal == "true" || reversal == "1" || p.Return != nil || e.Type == "UPDD" || e.Type == "RRTN"
		who := p.Debtor
		if (strings.TrimSpace(e.Side) == "DBIT") != back {
			who = p.Creditor
		}
		texts := append(p.Texts, p.Refs...)
		if len(texts) == 0 && e.Text != "" {
			texts = []string{e.Text}
		}
		code := e.Type
		if back {
			texts, code = append(texts, noteReturned), noteReturned
		}
		if e.Type == "CHRG" || e.Type == "FEES" {
			texts = append(texts, noteFee)
		}
		cells := map[Column]string{
			Date: day, Amount: amounts[i], Who: who.Name + who.Party.Name, Text: strings.Join(texts, "; "), Currency: e.Amount.Currency,
			Type: code, ID: cmp.Or(p.ID, e.ID), Related: strings.TrimPrefix(p.EndToEnd, "NOTPROVIDED"),
		}
		if err := r.add(line, s, cells); err != nil {
			return err
		}
	}
	return nil
}

// camtAmounts returns the amounts of an entry's payments, or nil if they do not add up to the
// entry's amount.
func (r *parser) camtAmounts(e *camtEntry) (amounts []string) {
	sum, why := r.units(e.Amount.Value)
	if why != "" || len(e.Payments) < 2 {
		return nil
	}
	for i := range e.Payments {
		p := &e.Payments[i]
		amount := p.Amount
		if strings.TrimSpace(amount.Value) == "" {
			amount = p.Within
		}
		units, why := r.units(amount.Value)
		hasOtherSide := p.Side != "" && p.Side != e.Side
		if why != "" || units <= 0 || amount.Currency != e.Amount.Currency || hasOtherSide {
			return nil
		}
		sum -= units
		amounts = append(amounts, camtSign(e.Side)+strings.TrimSpace(amount.Value))
	}
	if sum != 0 {
		return nil
	}
	return amounts
}
