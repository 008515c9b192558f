package bank

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

const (
	camtHead = `<?xml version="1.0" encoding="UTF-8"?>` + "\n" + `<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08"><BkToCstmrStmt><Stmt><Acct><Id><IBAN>DE99</IBAN></Id></Acct>` + "\n"
	camtFoot = "</Stmt></BkToCstmrStmt></Document>"
	opening  = `<Bal><Tp><CdOrPrtry><Cd>OPBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">100.00</Amt><CdtDbtInd>CRDT</CdtDbtInd></Bal>` + "\n"
	closing  = `<Bal><Tp><CdOrPrtry><Cd>CLBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">145.00</Amt><CdtDbtInd>CRDT</CdtDbtInd></Bal>` + "\n"
	gifts    = `<Ntry><Amt Ccy="EUR">50.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts><BookgDt><DtTm>2026-11-16T10:00:00</DtTm></BookgDt><NtryDtls>` +
		`<TxDtls><Amt Ccy="EUR">20.00</Amt><RltdPties><Dbtr><Pty><Nm>Ann &amp; Ben</Nm></Pty></Dbtr></RltdPties></TxDtls>` +
		`<TxDtls><Amt Ccy="EUR">30.00</Amt><RltdPties><Dbtr><Pty><Nm>Eve</Nm></Pty></Dbtr></RltdPties><RmtInf><Ustrd>gift</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>` + "\n"
	paid    = `<Ntry><Amt Ccy="EUR">5.00</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>2026-11-17</Dt></BookgDt><NtryDtls><TxDtls><RltdPties><Dbtr><Nm>Us</Nm></Dbtr><Cdtr><Nm>Shop</Nm></Cdtr></RltdPties></TxDtls></NtryDtls></Ntry>` + "\n"
	pending = `<Ntry><Amt Ccy="EUR">7.00</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>PDNG</Sts><ValDt><Dt>2026-11-18</Dt></ValDt></Ntry>` + "\n"
)

// TestFormats reads what banks give besides tables.
func TestFormats(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ in, want string }{
		"CAMT": {camtHead + opening + closing + gifts + paid + pending + camtFoot,
			"5 2026-11-16 2000 Ann & Ben| 0\n5 2026-11-16 3000 Eve|gift 0\n6 2026-11-17 -500 Shop| 0\nunmoved [7]\n"},
		"CAMT on one line":        {strings.ReplaceAll(camtHead+gifts+paid+camtFoot, "\n", ""), "1 2026-11-16 2000 Ann & Ben| 0\n2 2026-11-16 3000 Eve|gift 0\n3 2026-11-17 -500 Shop| 0\n"},
		"CAMT, a line is missing": {camtHead + opening + closing + gifts + camtFoot, "4: " + broken + "; get the complete file again\n"},
		"CAMT in Latin-1":         {strings.Replace(camtHead+paid, "UTF-8", "ISO-8859-1", 1) + strings.Replace(paid, "Shop", "B\xe4cker", 1) + camtFoot, "3 2026-11-17 -500 Shop| 0\n4 2026-11-17 -500 Bäcker| 0\n"},
		"MT940 of Germany": {"{1:F01BANKDEFF0000}{4:\r\n:20:STARTUMS\r\n:25:99999999/1\r\n:28C:1/1\r\n:60F:C261230EUR100,00\r\n:61:2612311231CR50,5NTRFNONREF//X\r\n:86:166?00GUTSCHRIFT?20EREF+N1?21SVWZ+Spende fuer B?22rot?30X?31DE11?32Anna ?33Geberin\r\n" +
			":61:2612310101D5,NCHGNONREF\r\n:86:808?00ENTGELT\r\n:61:2701020102RC0,5NRTINONREF\r\n:62F:C270102EUR145,00\r\n:86:every text after it\r\n-}",
			"6 2026-12-31 5050 Anna Geberin|GUTSCHRIFT; Spende fuer Brot 0\n8 2027-01-01 -500 |ENTGELT; fee 0\n10 2027-01-02 -50 |returned 0\n"},
		"MT940 of the Netherlands": {":20:940\n:25:NL00\n:60F:C261115EUR100,00\n:61:261116C50,00NTRFEREF\n:86:/TRTP/SEPA OVERBOEKING/IBAN/NL00/BIC/X/NAME/J. Smit/REMI/gift/EREF/1\n" +
			":61:261116D10,00NTRFEREF\n:86:/CNTP/NL01/BANKNL2A/Winkel///REMI/USTD//brood/\n:62F:C261116EUR140,00\n-\n:20:940\n:25:NL00\n:60F:C261116EUR140,00\n:61:261117C1,00NTRFX\n:86:plain words\n:62F:C261117EUR141,00\n-\n",
			"4 2026-11-16 5000 J. Smit|gift 0\n6 2026-11-16 -1000 Winkel|brood 0\n13 2026-11-17 100 |plain words 0\n"},
		"MT940, a balance without a currency": {":20:1\n:25:1\n:60F:C261115EUR100,00\n:61:261116C50,00NTRFX\n:62F:C261116150,00\n", "4 2026-11-16 5000 | 0\n"},
		"MT940, a line is missing":            {":20:1\n:25:1\n:60F:C261115EUR100,00\n:61:261116C50,00NTRFX\n:62F:D261116EUR150,00\n", "5: " + broken + "; get the complete file again\n"},
		"OFX 1": {"OFXHEADER:100\nDATA:OFXSGML\n\n<OFX><BANKMSGSRSV1><STMTTRNRS><STMTRS><CURDEF>EUR<BANKACCTFROM><ACCTID>1</BANKACCTFROM><BANKTRANLIST>\n" +
			"<STMTTRN><TRNTYPE>CREDIT<DTPOSTED>20261116120000[0:GMT]<TRNAMT>50.00<FITID>1<NAME>Ann &amp; Ben<MEMO>gift</STMTTRN>\n<STMTTRN><TRNTYPE>SRVCHG<DTPOSTED>20261117<TRNAMT>-5.00<FITID>2\n</BANKTRANLIST><LEDGERBAL><BALAMT>45.00</LEDGERBAL></STMTRS></STMTTRNRS></BANKMSGSRSV1></OFX>",
			"5 2026-11-16 5000 Ann & Ben|gift 0\n6 2026-11-17 -500 |fee 0\n"},
		"OFX 2": {"<?xml version=\"1.0\"?>\n<?OFX OFXHEADER=\"200\" VERSION=\"211\"?>\n<OFX><CREDITCARDMSGSRSV1><CCSTMTRS><CURDEF>EUR</CURDEF><BANKTRANLIST>\n<STMTTRN><TRNTYPE>DEBIT</TRNTYPE><DTPOSTED>20261116</DTPOSTED><TRNAMT>-5.00</TRNAMT><PAYEE><NAME>Shop</NAME></PAYEE></STMTTRN>\n" +
			"</BANKTRANLIST><BANKTRANLISTP>\n<STMTTRNP><TRNTYPE>DEBIT</TRNTYPE><TRNAMT>-7.00</TRNAMT></STMTTRNP></BANKTRANLISTP></CCSTMTRS></CREDITCARDMSGSRSV1></OFX>", "4 2026-11-16 -500 Shop| 0\nunmoved [6]\n"},
		"QIF":                            {"!Type:Cat\nNFood\nE\n^\n!Type:Bank\nD11/16'26\nT1,050.00\nPAnn\nMgift\n^\nD11/ 7'26\nU-36.99\nPShop\nSFood\n$-36.99\n^\n", "11 2026-11-07 -3699 Shop| 0\n6 2026-11-16 105000 Ann|gift 0\n"},
		"QIF, two-digit years":           {"!Type:Bank\nD6/17/98\nT5.00\nMSale\n^\nD1/22' 1\nT-6.00\n^\n", "2 1998-06-17 500 |Sale 0\n6 2001-01-22 -600 | 0\n"},
		"QIF, opening balance":           {"!Type:Bank\nD11/16'26\nT90.00\nPOpening Balance\n^\nD11/17'26\nT-6.00\n^\n", "6 2026-11-17 -600 | 0\n"},
		"OFX, the sign decides":          {"<OFX><STMTRS>\n<STMTTRN><TRNTYPE>CHECK<DTPOSTED>20261116<TRNAMT>5.00<NAME><![CDATA[A <&> B]]></NAME><MEMO>Turnover</STMTTRN></OFX>", "2 2026-11-16 500 A <&> B|Turnover 0\n"},
		"MT940, booked in the next year": {":20:1\n:25:1\n:61:2511160105D25,00NRTIX\n", "3 2026-01-05 -2500 |returned 0\n"},
		"MT940, a second currency": {":20:1\n:25:1\n:60F:C261115EUR1,00\n:61:261116C5,00NTRFX\n:62F:C261116EUR6,00\n:20:2\n:25:1\n:60F:C261115USD1,00\n:61:261116C7,00NTRFX\n:62F:C261116USD8,00\n",
			"4 2026-11-16 500 | 0\nothers [9]\n"},
		"CAMT, a second currency":       {camtHead + paid + "</Stmt><Stmt>" + strings.ReplaceAll(opening+closing+gifts+paid, "EUR", "USD") + camtFoot, "3 2026-11-17 -500 Shop| 0\nothers [6 6 7]\n"},
		"CAMT, a returned direct debit": {camtHead + strings.NewReplacer("Us", "Ann", "Shop", "Us", "</RltdPties>", "</RltdPties><RtrInf/>").Replace(paid) + camtFoot, "3 2026-11-17 -500 Ann|returned 0\n"},
		"QIF, day first":                {"!Type:Bank\nD16.11.2026\nT50,00\n^\nD7.11.2026\nT6,00\n", "5 2026-11-07 600 | 0\n2 2026-11-16 5000 | 0\n"},
	} {
		s, err := Read(strings.NewReader(c.in), "EUR/2", Mapping{Today: 2027_01_31})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := said(s); got != c.want {
			t.Errorf("%s:\n%s, want\n%s", name, got, c.want)
		}
	}

	for in, want := range map[string]string{
		" \n":                             "empty",
		"%PDF-1.7\n":                      "a PDF document",
		"PK\x03\x04statement.xml":         "a zip archive",
		`{"transactions": []}`:            "JSON",
		"<!DOCTYPE html><html>":           "a web page",
		"<Document><CstmrCdtTrfInitn/>":   "PAIN",
		"<D><BkToCstmrDbtCdtNtfctn/></D>": "CAMT.054",
		"<Document><Stmt>":                "damaged",
		"<Document>&lol;</Document>":      "damaged",
		"<Document></Document>":           "no statement",
		strings.Repeat("<a>", 1000):       "damaged",
		strings.Repeat(",", 2000):         "1000 cells",
		":20:1\n:25:1\n:20:2\n:25:2\n":    "several accounts",
		"<OFX><INVSTMTRS></OFX>":          "investment",
		"!Type:Invst\nD1\n^\n":            "investment",
	} {
		_, err := Read(strings.NewReader(in), "EUR/2", Mapping{})
		if bad := new(sheet.FileError); !errors.As(err, &bad) || !strings.Contains(bad.Message, want) || bad.Hint == "" {
			t.Errorf("%.20q: %v, want %q", in, err, want)
		}
	}
}

// TestHeldAtEnd: what the account held after the newest line is told where the file says it, and
// only there.
func TestHeldAtEnd(t *testing.T) {
	t.Parallel()
	ofx := func(asOf string) string {
		return "<OFX><STMTRS><BANKTRANLIST><DTEND>20261130\n<STMTTRN><TRNTYPE>DEBIT<DTPOSTED>20261116<TRNAMT>-5.00</STMTTRN>\n</BANKTRANLIST><LEDGERBAL><BALAMT>45.00<DTASOF>" + asOf +
			"</LEDGERBAL><AVAILBAL><BALAMT>99.00<DTASOF>20261130</AVAILBAL></STMTRS></OFX>"
	}
	for name, c := range map[string]struct {
		text string
		want *Held
	}{
		"of the list":   {ofx("20261130"), &Held{Date: mustDate("2026-11-16"), Units: 4500}},
		"of later":      {ofx("20261224"), &Held{Date: 20261116, Units: 4500, Later: true, AsOf: 20261224}},
		"newest first":  {"date,amount,balance\n2026-11-17,2.00,12.00\n2026-11-16,1.00,10.00\n", &Held{Date: mustDate("2026-11-17"), Units: 1200}},
		"one day":       {"date,amount,balance\n2026-11-17,2.00,12.00\n2026-11-17,1.00,10.00\n", &Held{Date: mustDate("2026-11-17"), Units: 1200}},
		"some balances": {"date,amount,balance\n2026-11-16,1.00,10.00\n2026-11-17,2.00,\n", &Held{Date: mustDate("2026-11-17"), Units: 1200, Pending: []int{3}}},
		"none":          {"date,amount\n2026-11-16,1.00\n", nil},
	} {
		s, err := Read(strings.NewReader(c.text), "EUR/2", Mapping{})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if !reflect.DeepEqual(s.Held, c.want) {
			t.Errorf("%s: %v, want %v", name, s.Held, c.want)
		}
	}
}

func mustDate(text string) book.Date {
	d, err := book.ParseDate(text)
	if err != nil {
		panic(err)
	}
	return d
}

func TestOversizedStatementsNameTheLimit(t *testing.T) {
	t.Parallel()
	const camt = `<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt>`
	for want, file := range map[string]string{
		"8000 bytes":           ":20:X\n:25:1\n:60F:C260101GBP0,\n:61:260101C1,NTRFX\n:86:166" + strings.Repeat("?", maxFieldBytes),
		"100 levels":           camt + strings.Repeat("<a>", 100),
		"100000 lines":         camt + strings.Repeat("<Rpt/>", MaxLines+1),
		"2000000 descriptions": camt + strings.Repeat("<Ref/>", 4*maxFields+1),
	} {
		if _, err := Read(strings.NewReader(file), "GBP/2", Mapping{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

// formatCase is a file in a format with named fields, and its statements as [formatParts] lists them.
type formatCase struct{ file, want string }

// formatParts lists each statement in brackets, followed by its rows with their non-empty cells.
func formatParts(r *parser) string {
	var all []string
	for i, p := range r.parts {
		head := joined(p.account, p.currency)
		if p.opening != nil {
			head = joined(head, "opens "+p.opening.text)
		}
		if p.closing != nil {
			head = joined(head, "closes "+p.closing.text)
		}
		all = append(all, "["+head+"]")

		for _, of := range r.rowsOf(i) {
			mark := map[state]string{unmoved: " pending", summary: " balance"}[of.state]
			all = append(all, fmt.Sprintf("%d%s: %s", of.line, mark, joined(of.cells...)))
		}
	}
	for _, f := range r.Findings {
		all = append(all, fmt.Sprintf("%d is wrong", f.Line))
	}
	return strings.Join(all, " ")
}

func checkFormat(t *testing.T, parse func(*parser, string) error, cases map[string]formatCase) {
	t.Helper()
	for name, c := range cases {
		r := newParser("EUR/2", Mapping{})
		err := parse(r, c.file)
		got := formatParts(r)
		if err != nil {
			got = "error: " + err.Error()
		}
		if got != c.want {
			t.Errorf("%s:\n got %q\nwant %q", name, got, c.want)
		}
	}
}

func TestOFXElements(t *testing.T) {
	t.Parallel()
	const gift = "<STMTTRN><TRNAMT>5"
	longMemo := "<MEMO>" + strings.Repeat("m", 2*maxText)
	checkFormat(t, (*parser).ofx, map[string]formatCase{
		"a statement gives its account and currency": {"<STMTRS><CURDEF>EUR<ACCTID>11" + gift, "[11; EUR] 1: 5; EUR"},
		"end tags are optional":                      {gift + "\n<stmttrn><trnamt>6", "[] 1: 5 2: 6"},
		"a transaction can be pending":               {"<STMTTRNP><TRNAMT>5\n" + gift, "[] 1 pending: 5 2: 5"},
		"fields after a transaction are skipped":     {gift + "</STMTTRN><NAME>Bank", "[] 1: 5"},
		"lines are counted within tags and values":   {"<A\n>a\nb<![CDATA[\n]]>" + gift, "[] 4: 5"},

		"an account in a transaction is not ours": {"<STMTRS><ACCTID>11" + gift + "<ACCTID>22", "[11] 1: 5"},
		"a target account is not ours":            {"<STMTRS><ACCTID>11<BANKACCTTO><ACCTID>22", "[11]"},
		"an account after a target is ours":       {"<STMTRS><BANKACCTTO></BANKACCTTO><ACCTID>11", "[11]"},

		"a foreign amount keeps its currency":  {gift + "<CURRENCY><CURSYM>USD", "[] 1: 5 USD"},
		"a converted amount is in ours":        {gift + "<ORIGCURRENCY><CURSYM>USD", "[] 1: 5"},
		"a currency ends with its transaction": {gift + "<CURRENCY>" + gift + "<CURSYM>USD", "[] 1: 5 1: 5"},

		"the ledger balance closes a statement": {
			"<STMTRS><LEDGERBAL><BALAMT>9<DTASOF>20260613<AVAILBAL><BALAMT>7<DTASOF>20260613", "[closes 9]",
		},
		"a balance needs a statement": {"<LEDGERBAL><BALAMT>9<DTASOF>20260613", ""},

		"a long description stops growing": {
			"<STMTTRN>" + strings.Repeat(longMemo, 4) + "<MEMO>more<TRNTYPE>FEE<TRNAMT>5",
			"[] 1: 5" + strings.Repeat("; "+strings.Repeat("m", 2*maxText), 4),
		},

		"securities alone are refused": {
			"<INVSTMTRS>", "error: this is the OFX of an investment account, and has no cash transactions",
		},
		"cash beside securities is read": {"<INVSTMTRS>\n<INVTRAN>" + gift, "[] 2: 5 2 is wrong"},
	})
}

func TestMT940Fields(t *testing.T) {
	t.Parallel()
	const (
		gift = ":61:260613C5,NTRFX\n"
		read = "2026-06-13; +5,"
	)
	fullLine := strings.Repeat("a", 65)
	checkFormat(t, (*parser).mt940, map[string]formatCase{
		"balances give the currency": {
			":20:1\n:25:11\n:60F:D260613EUR1,\n" + gift + ":62F:C260613USD4,",
			"[11; EUR; opens -1,; closes +4,] 4: " + read + "; EUR; TRF",
		},
		"MT942 gives the currency in its limit": {":34F:EUR0,\n" + gift, "[] 2: " + read + "; EUR; TRF"},
		"an unreadable balance is a finding":    {":20:1\n:60F:none", "[] 2 is wrong"},
		"field 20 begins a statement":           {":20:1\n" + gift + ":20:2", "[] 2: " + read + "; TRF []"},

		"field 86 describes the entry before it": {gift + ":86:gift\n:86:advert", "[] 1: " + read + "; gift; TRF"},
		"field 86 does not begin a statement":    {":86:advert", ""},
		"a short line ends a word":               {gift + ":86:a\nb", "[] 1: " + read + "; a b; TRF"},
		"a full line continues":                  {gift + ":86:" + fullLine + "\nb", "[] 1: " + read + "; " + fullLine + "b; TRF"},
		"an entry's second line describes it":    {gift + "gift", "[] 1: " + read + "; gift; TRF"},
		"other fields continue without a break":  {":25:11\n22", "[1122]"},
		"the envelope is skipped":                {"940\n:25:11\n-\n-}\n{1:F01}", "[11]"},

		"a long field stops growing": {
			":25:" + strings.Repeat(strings.Repeat("1", maxFieldBytes/2)+"\n", 3),
			"[" + strings.Repeat("1", maxFieldBytes) + "]",
		},
		"fields are limited":     {strings.Repeat("\n:", maxFields+1), "error: the statement has more than 100000 lines"},
		"a long line is refused": {"\n" + strings.Repeat("a", maxFieldBytes+1), "error: line 2 is longer than 8000 bytes"},
	})
}

func TestQIFFields(t *testing.T) {
	t.Parallel()
	const bank = "!Type:Bank\n"
	checkFormat(t, (*parser).qif, map[string]formatCase{
		"a transaction begins at its first field": {bank + "\nD6/13'26\nT5\nPIda\nMgift\nLRoof\n^", "[] 3: 6/13/2026; 5; Ida; gift; Roof"},
		"the end of a section or file ends it":    {bank + "T5\n!Type:Cash\nT6", "[] 2: 5 [] 4: 6"},
		"T takes precedence over U":               {bank + "T5\nU6\n^\nU7\n^", "[] 2: 5 5: 7"},

		"an account applies to the next section": {"!Account\nNMain\nTBank\n^\n" + bank + "T5\nN101\n^\n" + bank, "[Main] 6: 5 [Main]"},
		"lists are skipped":                      {bank + "!Type:Cat\nT5\n^", "[]"},
		"an option does not end a section":       {bank + "!Option:AutoSwitch\nT5\n^", "[] 3: 5"},
		"only the first record opens the account": {
			bank + "T5\nPOpening Balance\n^\nT6\nPOpening Balance\n^",
			"[] 2 balance: 5; Opening Balance 5: 6; Opening Balance",
		},

		"investments are refused": {"!Type:Invst", "error: this is the QIF of an investment account, which is not supported"},
		"splits are limited":      {bank + strings.Repeat("E\n", 3*MaxLines+1), "error: the statement has more than 100000 lines"},
	})
}

// TestFormatsStopAtTheTextLimit ends a transaction in each way that a format allows.
func TestFormatsStopAtTheTextLimit(t *testing.T) {
	t.Parallel()
	for file, parse := range map[string]func(*parser, string) error{
		"<STMTTRN><TRNAMT>5":            (*parser).ofx,
		"<STMTTRN><TRNAMT>5</STMTTRN>":  (*parser).ofx,
		"<STMTTRN><TRNAMT>5<STMTTRN>":   (*parser).ofx,
		"<STMTTRN><TRNAMT>5<LEDGERBAL>": (*parser).ofx,
		":61:260613C5,NTRFX":            (*parser).mt940,
		":61:260613C5,NTRFX\n:86:gift":  (*parser).mt940,
		"!Type:Bank\nT5":                (*parser).qif,
		"!Type:Bank\nT5\n^":             (*parser).qif,
		"!Type:Bank\nT5\n!Type:Cat":     (*parser).qif,
	} {
		r := newParser("EUR/2", Mapping{})
		r.size = MaxBytes
		if err := parse(r, file); err == nil || err.Error() != tooLong().Error() {
			t.Errorf("%q: got %v, want %v", file, err, tooLong())
		}
	}
}
