package bank

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

// TestLayout reads tables with unknown or missing headings.
func TestLayout(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		asset    book.Asset
		in, want string
		Mapping
	}{
		"by the balance": {asset: "EUR/2", in: "13/11/2026,LAMP OIL,36.99,,963.01\n16/11/2026,ANNA,,50.00,1013.01\n17/11/2026,ROPE,3.01,,1010.00\n",
			want: "1 2026-11-13 -3699 |LAMP OIL 0\n2 2026-11-16 5000 |ANNA 0\n3 2026-11-17 -301 |ROPE 0\n"},
		"by the balance before": {asset: "EUR/2", in: "NL00BANK0000000001,EUR,100.00,EUR,-20.00,13-11-2026,paper for letters\nNL00BANK0000000001,EUR,80.00,EUR,5.00,14-11-2026,a gift of Eve\nNL00BANK0000000001,EUR,85.00,EUR,-1.00,15-11-2026,stamps and more\n",
			want: "1 2026-11-13 -2000 |paper for letters 0\n2 2026-11-14 500 |a gift of Eve 0\n3 2026-11-15 -100 |stamps and more 0\n"},
		"equal debits between credits": {asset: "USD/2", in: "2026-11-01,0,3.00,3.00\n2026-11-02,1.00,0,2.00\n2026-11-03,1.00,0,1.00\n2026-11-04,0,7.00,8.00\n",
			want: "1 2026-11-01 300 | 0\n2 2026-11-02 -100 | 0\n3 2026-11-03 -100 | 0\n4 2026-11-04 700 | 0\n"},
		"only a billing amount": {asset: "EUR/2", in: "Date,Billing amount,Billing currency\n13 lug 2026,-5,EUR\n13 lug 2026,-6,HKD\n",
			want: "2 2026-07-13 -500 | 0\nothers [3]\n"},
		"hundredths of yen": {asset: "JPY/0", in: "Transaction Event Code,Transaction Debit or Credit,Gross Transaction Amount,Transaction Completion Date\nT0013,CR,15000,2026/06/13\n",
			want: "2 2026-06-13 150 | 0\n"},
		"by signs": {asset: "EUR/2", in: "13.11.2026;Brot vom Markt;13.11.2026;-33,87;EUR;;\n14.11.2026;Spende von Eva;14.11.2026;24,00;EUR;;\nnothing moved here\n",
			want: "1 2026-11-13 -3387 |Brot vom Markt 0\n2 2026-11-14 2400 |Spende von Eva 0\n"},
		"in another script": {asset: "JPY/0", in: "取引日,入出金,残高,内容\n20261113,-6499,393501,電気料金 十一月分\n20261114,10000,403501,振込 山田花子\n",
			want: "2 2026-11-13 -6499 |電気料金 十一月分 0\n3 2026-11-14 10000 |振込 山田花子 0\n"},
		"by what somebody says": {asset: "EUR/2", Mapping: Mapping{Columns: map[string]Column{"3": Out, "4": In}}, in: "13 Nov 2026,UMC, 7.80, ,TEA AND BREAD\n14 Nov 2026,ICT, , 100.00,FROM MARY\n",
			want: "1 2026-11-13 -780 |TEA AND BREAD 0\n2 2026-11-14 10000 |FROM MARY 0\n"},
		"a card whose payments have CR": {asset: "GBP/2", in: "Date Processed,Description,Amount,\nPending,TAXI,£7.40,\n12-Nov-2026,STATIONER LONDON,\"£1,183.23\",\n02-Nov-2026,PAYMENT,\"+ £1,100.00\",CR\n",
			want: "4 2026-11-02 110000 |PAYMENT 0\n3 2026-11-12 -118323 |STATIONER LONDON 0\nunmoved [2]\n"},
		"D and K": {asset: "EUR/2", in: "Data,Gavėjas,Paaiškinimai,Suma,Valiuta,D/K\n2026-11-01,,Likutis pradžiai,100.00,EUR,K\n2026-11-02,Shop,bread and tea,14.34,EUR,D\n2026-11-10,Ann,a gift,50.00,EUR,K\n2026-11-30,,Apyvarta,14.34,EUR,D\n2026-11-30,,Likutis pabaigai,135.66,EUR,K\n",
			want: "3 2026-11-02 -1434 |bread and tea 0\n4 2026-11-10 5000 |a gift 0\n"},
		"headings over the wrong columns": {asset: "USD/2", in: "Day,Details,Currency,Credit,Debit,Currency,Balance\n2 Nov 2026,TAX ON FEES,USD,0.80Dr,USD,999.20,\n3 Nov 2026,FROM ANNA,USD,15.00Cr,USD,1014.20,\n4 Nov 2026,FEES,USD,5.00Dr,USD,1009.20,\n",
			want: "2 2026-11-02 -80 |TAX ON FEES 0\n3 2026-11-03 1500 |FROM ANNA 0\n4 2026-11-04 -500 |FEES 0\n"},
		"a sum at the end": {asset: "EUR/2", in: "Date,Description,Debit,Credit\n2026-11-02,bread,5,\n2026-11-03,gift,,9\nTotal,,5,9\n",
			want: "2 2026-11-02 -500 |bread 0\n3 2026-11-03 900 |gift 0\n"},
		"a name after a telephone number": {asset: "KES/2", in: "Completion Time,Details,Paid In,Withdrawn\n2026-11-18 14:05:33,Pay Bill from 254700***001 - JANE WANJIKU Acc. 17,\"1,250.00\",\n2026-11-18 15:05:33,Customer Transfer to 0700000002 - PETER,,-5.00\n",
			want: "2 2026-11-18 125000 JANE WANJIKU|Pay Bill from 254700***001 - JANE WANJIKU Acc. 17 0\n3 2026-11-18 -500 PETER|Customer Transfer to 0700000002 - PETER 0\n"},
		"a name after from": {asset: "EUR/2", in: "Date,Description,Amount\n2026-11-18 12:34:56 +0000,Payment from Eve Lindqvist,5\n2026-11-18 12:34:56 +0000,Transfer from savings account,6\n",
			want: "2 2026-11-18 500 Eve Lindqvist|Payment from Eve Lindqvist 0\n3 2026-11-18 600 |Transfer from savings account 0\n"},
		"the holder's name": {asset: "EUR/2", in: "Naam;Datum;Bedrag;Naam tegenpartij\nVereniging;13/11/2026;5,00;Eva\n", want: "2 2026-11-13 500 Eva| 0\n"},
		"one of several accounts": {asset: "EUR/2", Mapping: Mapping{Number: "0002"}, in: "Date,Amount,Account,Balance\n2026-11-13,2,NL00BANK0000000001,52\n2026-11-13,3,NL00BANK0000000002,103\n2026-11-14,1,NL00BANK0000000002,104\n2026-11-14,1,NL00BANK0000000001,53\n",
			want: "3 2026-11-13 300 | 0\n4 2026-11-14 100 | 0\nothers [2 5]\n"},
		"one of several currencies": {asset: "EUR/2", in: "Type,Product,Completed Date,Description,Amount,Currency,State,Balance\nA,Current,2026-11-13,gift,20.00,EUR,COMPLETED,120.00\nA,Current,2026-11-13,gift,9.00,USD,COMPLETED,9.00\nA,Current,2026-11-14,bread,-5.00,EUR,COMPLETED,115.00\n",
			want: "2 2026-11-13 2000 |gift 0\n4 2026-11-14 -500 |bread 0\nothers [3]\n"},
		"a source and a target": {asset: "EUR/2", in: "Status,Direction,Finished on,Source fee amount,Source name,Source amount (after fees),Source currency,Target name,Target amount (after fees),Target currency,Reference\n" +
			"COMPLETED,IN,2026-11-02 10:00:00,,Eva Lind,50.00,EUR,Shelter,50.00,EUR,gift\nCOMPLETED,OUT,2026-11-03 10:00:00,1.20,Shelter,500.00,EUR,Roofers,12100.00,CZK,roof\n" +
			"COMPLETED,NEUTRAL,2026-11-04 10:00:00,,Shelter,20.00,EUR,Shelter,22.00,USD,\nCOMPLETED,IN,2026-11-05 10:00:00,,Al,9.00,USD,Shelter,9.00,USD,gift\nCOMPLETED,NEUTRAL,2026-11-06 10:00:00,,Shelter,5.00,EUR,Shelter,5.00,EUR,\n",
			want: "2 2026-11-02 5000 Eva Lind|gift 0\n3 2026-11-03 -50000 Roofers|roof 0\n3 2026-11-03 -120 |fee 0\n4 2026-11-04 -2000 Shelter|exchanged to 22.00 USD 0\nothers [5]\n"},
		"one of several accounts in OFX": {asset: "EUR/2", Mapping: Mapping{Number: "22"}, in: "<OFX><STMTRS><CURDEF>EUR<ACCTID>11\n<STMTTRN><TRNTYPE>CREDIT<DTPOSTED>20261116<TRNAMT>5.00</STMTTRN>\n</STMTRS><STMTRS><CURDEF>EUR<ACCTID>22\n<STMTTRN><TRNTYPE>CREDIT<DTPOSTED>20261116<TRNAMT>6.00</STMTTRN>\n</OFX>",
			want: "4 2026-11-16 600 | 0\nothers [2]\n"},
	} {
		s, err := Read(strings.NewReader(c.in), c.asset, c.Mapping)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := said(s); got != c.want {
			t.Errorf("%s:\n%s, want\n%s", name, got, c.want)
		}
	}
	for in, hint := range map[string]string{
		"13 Nov 2026,UMC,7.80,,TEA\n14 Nov 2026,ICT,,100.00,MARY\n":                                                     `columns 3=out, 4=in`,
		"10 Nov 26,SHOP,20.59\n":                                                                                        `columns 3=out`,
		"Tag,Eins,Zwei\n2026-11-13,-5.00,-6.00\n2026-11-14,-7.00,-9.00\n":                                               `columns Eins=amount`,
		"Date,Amount,Currency\n2026-11-13,5,USD\n":                                                                      "account in their currency",
		"Date,Amount,Product\n2026-11-13,2,Current\n2026-11-13,3,Savings\n":                                             `number Current`,
		"Dear members,\nour account holds more than it did.\n":                                                          "download the statement",
		"<OFX><STMTRS><ACCTID>11<STMTTRN><TRNAMT>5.00</STMTTRN><STMTRS><ACCTID>22<STMTTRN><TRNAMT>5.00</STMTTRN></OFX>": `number 11`,
	} {
		_, err := Read(strings.NewReader(in), "EUR/2", Mapping{})
		if asks := new(sheet.FileError); !errors.As(err, &asks) || !strings.Contains(asks.Hint, hint) {
			t.Errorf("%q: %v, want a question with %q", in, err, hint)
		}
	}
}

func TestAmountsUnderDirectionHeading(t *testing.T) {
	t.Parallel()
	s := mustRead(t, "Kontonummer;Buchungstag;Soll/Haben\n12345678;2026 06 13;-19,99\n12345678;2026 06 14;2,50\n", Mapping{})
	if got := amounts(s); got != "06-13=-1999 06-14=250" {
		t.Error(got)
	}
}

func TestWrongColumnIsNotOffered(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		"2026-06-13,Lee,Ann,-5.00,EUR,9.00\n2026-06-14,Tom,2.00,EUR,11.00\n": "line 1 has more cells than line 2",
		"Date,Name,Amount (USD)\n2026-06-13,Shop,-5.00\n":                    "no column has amounts in EUR",
	} {
		if _, err := Read(strings.NewReader(file), "EUR/2", Mapping{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", file, err, want)
		}
	}
}

func TestDoubtfulBalances(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		file, warning string
		held          int64
	}{
		{"Date,Debit,Credit,Balance\n2026-06-14,,1.00,2.00\n2026-06-13,2.00,,3.00\n", "only as debts", -200},
		{"Date,Description,Amount\n,Opening balance,9.00|\n2026-06-14,Shop,-2.00\n,Closing balance,5.00\n", "line 2 cannot be read", 500},
	} {
		s := mustRead(t, c.file, Mapping{})
		if !strings.Contains(strings.Join(s.Warnings, " "), c.warning) || s.Held == nil || !reflect.DeepEqual(*s.Held, Held{Date: 20260614, Units: c.held}) {
			t.Errorf("%q: balance %v, warnings %q", c.file, s.Held, s.Warnings)
		}
	}
}
