package bank

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"pyvnode/node/base/text/sheet"
)

// said is what was read, one line for each thing.
func said(s *Statement) string {
	var b strings.Builder
	for _, l := range s.Lines {
		fmt.Fprintf(&b, "%d %v %d %s|%s %d\n", l.Line, l.Date, l.Units, l.Who, l.Text, l.Alike)
	}
	for _, f := range s.Findings {
		fmt.Fprintf(&b, "%d: %s\n", f.Line, f.Message)
	}
	if len(s.Unmoved) > 0 {
		fmt.Fprintln(&b, "unmoved", s.Unmoved)
	}
	if len(s.Others) > 0 {
		fmt.Fprintln(&b, "others", s.Others)
	}
	return b.String()
}

// TestRead reads statements as banks and spreadsheets save them.
func TestRead(t *testing.T) {
	t.Parallel()
	latin, err := charmap.Windows1252.NewEncoder().String("Kontoauszug;Verein für Hilfe\n\nBuchungstag;Begünstigter/Zahlungspflichtiger;Verwendungszweck;Buchungstext;Betrag;Währung\n" +
		"17.12.26;Jörg Öz;Spende;Gutschrift;1.250,00;USD\n18.12.26;Stadtwerke;Strom;;-80,5;USD\n")
	if err != nil {
		t.Fatal(err)
	}
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("Date\tDescription\tDebit\tCredit\tBalance\r\n12/17/2026\tGift\t\t5\t5\r\n12/3/2026\tFee\t4.5\t0.00\t0.50\r\n")
	if err != nil {
		t.Fatal(err)
	}
	const plain = "date,description,amount\n"
	for name, c := range map[string]struct {
		in, want string
		Mapping
	}{
		"German":               {Mapping: Mapping{Encoding: "windows-1252"}, in: latin, want: "4 2026-12-17 125000 Jörg Öz|Spende; Gutschrift 0\n5 2026-12-18 -8050 Stadtwerke|Strom 0\n"},
		"UTF-16":               {in: wide, want: "3 2026-12-03 -450 |Fee 0\n2 2026-12-17 500 |Gift 0\n"},
		"newest first":         {in: plain + "2026-12-18 10:30,b,2\n2026-12-17,a,1\n2026-12-17,a,1\n", want: "4 2026-12-17 100 |a 0\n3 2026-12-17 100 |a 1\n2 2026-12-18 200 |b 0\n"},
		"symbols":              {in: plain + "2026-12-17,,-$80.50\n2026-12-17,,($1.00)\n2026-12-17,,$ -\n2026-12-17,,Rs.50\n2026-12-17,,$.50\n2026-12-17,,S$7\n", want: "2 2026-12-17 -8050 | 0\n3 2026-12-17 -100 | 0\n5 2026-12-17 5000 | 0\n6 2026-12-17 50 | 0\n7 2026-12-17 700 | 0\n"},
		"groups":               {in: plain + "2026-12-17,,\"1,25,000.00\"\n2026-12-17,,١٬٢٥٠٫٥٠\n", want: "2 2026-12-17 12500000 | 0\n3 2026-12-17 125050 | 0\n"},
		"named months":         {in: plain + "03 Nov 2026,,1\n\"Nov 4, 2026 10:30\",,1\n05-Nov-26,,1\n", want: "2 2026-11-03 100 | 0\n3 2026-11-04 100 | 0\n4 2026-11-05 100 | 0\n"},
		"no amounts":           {in: plain + "2026-12-17,,#DIV/0!\n2026-12-17,,1.25E+3\n", want: "2: its amount cannot be read; write it as a number, such as 1250.00\n3: its amount cannot be read; write it as a number, such as 1250.00\n"},
		"debit said":           {in: "Date,Type,Amount\n2026-12-17,Debit,1\n2026-12-17,Credit,2\n", want: "2 2026-12-17 -100 | 0\n3 2026-12-17 200 | 0\n"},
		"Soll said":            {in: "Datum;Betrag;Soll/Haben\n17.12.2026;1,00;S\n17.12.2026;2,00;H\n", want: "2 2026-12-17 -100 | 0\n3 2026-12-17 200 | 0\n"},
		"signs, words":         {in: "Details,Date,Amount\nDEBIT,2026-12-17,-1\nDSLIP,2026-12-17,2\n", want: "2 2026-12-17 -100 |DEBIT 0\n3 2026-12-17 200 |DSLIP 0\n"},
		"currencies":           {in: "Date,Currency,Amount (USD)\n2026-12-17,USD,1\n2026-12-17,EUR,2\n2026-12-17,,EUR 3\n", want: "2 2026-12-17 100 | 0\n4: " + isForeign + "\nothers [3]\n"},
		"mobile money":         {in: "Receipt No.,Completion Time,Details,Paid In,Withdrawn\nQK1,2026-12-17 14:33:02,Gift,\"1,250.00\",\nQK2,2026-12-17 14:33:02,Bill,,-80.50\n", want: "2 2026-12-17 125000 |Gift 0\n3 2026-12-17 -8050 |Bill 0\n"},
		"in currency":          {in: "Datum;Gutschrift in USD;Lastschrift in USD\n17.12.2026;1,00;\n17.12.2026;;2,00\n", want: "2 2026-12-17 100 | 0\n3 2026-12-17 -200 | 0\n"},
		"signs":                {in: plain + "2026-12-17,,(1.00)\n2026-12-17,,2.00-\n2026-12-17,,USD 3.00 DR\n2026-12-17,,−4.00\n2026-12-17,,+5.00 CR\n", want: "2 2026-12-17 -100 | 0\n3 2026-12-17 -200 | 0\n4 2026-12-17 -300 | 0\n5 2026-12-17 -400 | 0\n6 2026-12-17 500 | 0\n"},
		"own headings":         {in: "sep=|\nBooked|Worth\n2026-12-17|7\n", Mapping: Mapping{Columns: map[string]Column{"booked": Date, "Worth": Amount}}, want: "3 2026-12-17 700 | 0\n"},
		"balances":             {in: "Datum;Betrag;Verwendungszweck\n01.12.2026;100,00;Anfangssaldo\n02.12.2026;5,00;Spende\n02.12.2026;105,00;Endsaldo\n", want: "3 2026-12-02 500 |Spende 0\n"},
		"told dates":           {in: plain + "3/4/2026,,1\n13/4/2026,,1\n", want: "2 2026-04-03 100 | 0\n3 2026-04-13 100 | 0\n"},
		"said date":            {in: plain + "3/4/2026,,1\n", Mapping: Mapping{Dates: sheet.MonthFirst}, want: "2 2026-03-04 100 | 0\n"},
		"told decimals":        {in: plain + "2026-12-17,,\"1,250\"\n2026-12-17,,2.50\n", want: "2 2026-12-17 125000 | 0\n3 2026-12-17 250 | 0\n"},
		"blanks around quotes": {in: plain + "2026-12-17, \"a \"\" ,b\" ,\"1,500.00\"\t\n", want: "2 2026-12-17 150000 |a \" ,b 0\n"},
		"cp852":                {Mapping: Mapping{Encoding: "cp852"}, in: "Datum za\xa3\x9ftov\xa0n\xa1;\xac\xa0stka;Text\n17.12.2026;1,00;\xfdeka\n", want: "2 2026-12-17 100 |řeka 0\n"},
		"the fuller date":      {in: "Settlement date,Date,Amount\n,2026-12-16,1\n,2026-12-17,-2\n2026-12-19,2026-12-18,3\n", want: "2 2026-12-16 100 | 0\n3 2026-12-17 -200 | 0\n4 2026-12-18 300 | 0\n"},
		"paid abroad":          {in: "Date,Amount,Currency,Billing amount,Billing currency\n2026-12-17,-12.00,EUR,-13.05,USD\n", want: "2 2026-12-17 -1305 | 0\n"},
		"partly refunded":      {in: "Date,Name,Amount,Amount Refunded\n2026-12-17,Ann,30.00,27.00\n", want: "2 2026-12-17 3000 Ann| 0\n2 2026-12-17 -2700 Ann|refund 0\n"},
		"pending that moved": {in: "Date,Status,Amount,Balance\n2026-12-16,Completed,-7,-7\n2026-12-16,Pending,7,0\n2026-12-17,Pending,4,0\n2026-12-18,Completed,10,10\n",
			want: "2 2026-12-16 -700 | 0\n3 2026-12-16 700 | 0\n5 2026-12-18 1000 | 0\nunmoved [4]\n"},
		"words proved by balances": {in: "Date,X,Amount,Balance\n2026-12-16,Mas,5,15\n2026-12-17,Menos,2,13\n2026-12-18,Mas,1,14\n", want: "2 2026-12-16 500 | 0\n3 2026-12-17 -200 | 0\n4 2026-12-18 100 | 0\n"},
		"implausible dates": {in: plain + "2026-12-16,,1\n2026-12-17,,1\n2062-12-17,,1\n2006-12-17,,1\n", want: "2 2026-12-16 100 | 0\n3 2026-12-17 100 | 0\n" +
			"4: its date, 2062-12-17, is in the future; correct it, or if it is right say any-date \n5: its date, 2006-12-17, is years away from the other lines; correct it, or if it is right say any-date \n"},
		"any date":      {in: plain + "2062-12-17,,1\n", Mapping: Mapping{AnyDate: true}, want: "2 2062-12-17 100 | 0\n"},
		"said decimals": {in: plain + "2026-12-17,,\"1,250\"\n", Mapping: Mapping{Decimal: "."}, want: "2 2026-12-17 125000 | 0\n"},
		"wrong lines": {in: plain + "2026-02-30,,1\n,,1\n2026-12-17,,one\n2026-12-17,,1.2345\n2026-12-17,,1\n2026-12-17,carried over,\n2026-12-17,\"a\"b,1\n2026-12-17,,99999999999999999\n", want: "6 2026-12-17 100 | 0\n2: its date cannot be read: there is no such day; correct it, or remove the line if it is a total or pending\n" +
			"3: it has an amount and no date; write it, or remove the line if it is a total or pending\n4: its amount cannot be read; write it as a number, such as 1250.00\n5: its amount has more than the 2 decimals of USD; round it as the bank booked it\n8: its quotation marks are not valid CSV\n9: its amount is too large\n"},
	} {
		s, err := Read(strings.NewReader(c.in), "USD/2", c.With(Mapping{Today: 2027_01_31}))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := said(s); got != c.want {
			t.Errorf("%s:\n%s, want\n%s", name, got, c.want)
		}
	}
	s, err := Read(strings.NewReader("Date,IBAN,Amount,Memo,Note,\n"), "USD/2", Mapping{Columns: map[string]Column{"Note": Ignore}})
	if err != nil || strings.Join(s.Unread, ";") != "IBAN" {
		t.Errorf("columns that are not known: %q, %v", s.Unread, err)
	}
	for _, in := range []string{"", "a,b\n1,2\n", "Date,Amount (EUR)\n2026-12-17,1\n", "PK\x03\x04", "<html>"} {
		if _, err := Read(strings.NewReader(in), "USD/2", Mapping{}); !errors.As(err, new(*sheet.FileError)) {
			t.Errorf("%q: %v", in, err)
		}
	}
}

// FuzzRead: whatever somebody calls a statement is read or refused, and no amount comes out of
// nowhere.
func FuzzRead(f *testing.F) {
	f.Add("date,amount\n2026-12-17,1.00\n")
	f.Add("Datum;Soll;Haben\n17.12.26;;1.250,00\n")
	f.Add("Opening balance;1\nDate;Amount;Fee;Balance;Status\n2026-12-17;1.00;0.10;1.90;booked\n")
	f.Add(camtHead + opening + closing + gifts + paid + pending + camtFoot)
	f.Add(":20:1\n:25:1\n:60F:C261115USD100,00\n:61:2611161116C50,00NTRFX\n:86:166?00A?20SVWZ+b?32c\n:62F:C261116USD150,00\n")
	f.Add(":20:1\n:61:261116D10,00NTRFEREF\n:86:/CNTP/NL01/X/W///REMI/USTD//b/\n")
	f.Add("<OFX><STMTRS><CURDEF>USD<STMTTRN><TRNTYPE>DEBIT<DTPOSTED>20261116<TRNAMT>5.00<NAME>A</STMTTRN></OFX>")
	f.Add("13/11/2026,LAMP OIL,36.99,,963.01\n16/11/2026,ANNA,,50.00,1013.01\n")
	f.Add("!Type:Bank\nD11/16'26\nT1,050.00\nPAnn\nMgift\n^\n")
	f.Add("!Type:Bank\nD11/16'26\nT-5\nSa\n$-1\nS[b]\n$-4\n^\n")
	f.Add("Date,Type,Gross,Fee,Net,Currency,X\n2026-11-13,Refund,-2,1,-1,USD,a\n2026-11-14,,3,0,3,EUR,0.50\n")
	f.Fuzz(func(t *testing.T, in string) {
		Preview([]byte(in), "USD/2", Mapping{Card: true, Number: "1"})
		s, err := Read(strings.NewReader(in), "USD/2", Mapping{})
		if err != nil {
			return
		}
		checkTotals(t, s, "USD/2")
		for _, l := range s.Lines {
			if l.Units == 0 || l.Date == 0 {
				t.Errorf("%+v with %d findings", l, len(s.Findings))
			}
		}
	})
}
