package bank

import (
	"strings"
	"testing"

	"pyvnode/ledger/book"
)

// TestBanks reads tables with the headings of real banks and programs, and invented lines.
func TestBanks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		asset    book.Asset
		in, want string
		Mapping
	}{
		"a wallet in Chinese": {asset: "CNY/2", Mapping: Mapping{Encoding: "gb18030"}, in: "\xbd\xbb\xd2\xd7\xbc\xc7\xc2\xbc\xc3\xf7\xcf\xb8\xb2\xe9\xd1\xaf\n\xbd\xbb\xd2\xd7\xca\xb1\xbc\xe4,\xbd\xbb\xd2\xd7\xb7\xd6\xc0\xe0,\xbd\xbb\xd2\xd7\xb6\xd4\xb7\xbd,\xc9\xcc\xc6\xb7\xcb\xb5\xc3\xf7,\xca\xd5/\xd6\xa7,\xbd\xf0\xb6\xee,\xbd\xbb\xd2\xd7\xd7\xb4\xcc\xac\n2026-11-16 09:00:00,\xd7\xaa\xd5\xcb,\xcd\xf5\xb7\xbc,\xbe\xe8\xbf\xee,\xca\xd5\xc8\xeb,50.00,\xbd\xbb\xd2\xd7\xb3\xc9\xb9\xa6\n2026-11-17 09:00:00,\xb9\xba\xce\xef,\xca\xe9\xb5\xea,\xd6\xbd,\xd6\xa7\xb3\xf6,5.00,\xbd\xbb\xd2\xd7\xb3\xc9\xb9\xa6\n2026-11-18 09:00:00,\xb9\xba\xce\xef,\xca\xe9\xb5\xea,\xd6\xbd,\xd6\xa7\xb3\xf6,7.00,\xbd\xbb\xd2\xd7\xb9\xd8\xb1\xd5\n",
			want: "3 2026-11-16 5000 王芳|捐款 0\n4 2026-11-17 -500 书店|纸 0\nunmoved [5]\n"},
		"a bank in Russian": {asset: "RUB/2", Mapping: Mapping{Encoding: "windows-1251"}, in: "\xc4\xe0\xf2\xe0 \xee\xef\xe5\xf0\xe0\xf6\xe8\xe8;\xd1\xf2\xe0\xf2\xf3\xf1;\xd1\xf3\xec\xec\xe0 \xee\xef\xe5\xf0\xe0\xf6\xe8\xe8;\xc2\xe0\xeb\xfe\xf2\xe0 \xee\xef\xe5\xf0\xe0\xf6\xe8\xe8;\xce\xef\xe8\xf1\xe0\xed\xe8\xe5\n16.11.2026;OK;50,00;RUB;\xc0\xed\xed\xe0 \xcb.\n17.11.2026;OK;-5,00;RUB;\xcc\xe0\xe3\xe0\xe7\xe8\xed\n18.11.2026;FAILED;-7,00;RUB;\xcc\xe0\xe3\xe0\xe7\xe8\xed\n",
			want: "2 2026-11-16 5000 |Анна Л. 0\n3 2026-11-17 -500 |Магазин 0\nunmoved [4]\n"},
		"a bank in Arabic": {asset: "EGP/2", Mapping: Mapping{Encoding: "windows-1256"}, in: "\xc7\xe1\xca\xc7\xd1\xed\xce,\xc7\xe1\xc8\xed\xc7\xe4,\xe3\xcf\xed\xe4,\xcf\xc7\xc6\xe4,\xc7\xe1\xd1\xd5\xed\xcf\n16/11/2026,\xca\xc8\xd1\xda,,50.00,150.00\n17/11/2026,\xce\xc8\xd2,5.00,,145.00\n",
			want: "2 2026-11-16 5000 |تبرع 0\n3 2026-11-17 -500 |خبز 0\n"},
		"a bank in Polish": {asset: "PLN/2", Mapping: Mapping{Encoding: "windows-1250"}, in: "Data ksi\xeagowania;Tytu\xb3;Kwota;Saldo po operacji\n2026-11-16;sk\xb3adka;50,00;150,00\n2026-11-17;ksi\xb9\xbfka;-5,00;145,00\n",
			want: "2 2026-11-16 5000 |składka 0\n3 2026-11-17 -500 |książka 0\n"},
		"a sign goes before a code": {asset: "EUR/2", in: "Datum,Bedrag,Saldo na trn,Naam tegenpartij,Code,Omschrijving-1,Omschrijving-2\n2026-11-13,\"+500,00\",\"+5500,00\",Stichting,db,van betaal,rekening\n2026-11-20,\"-200,00\",\"+5300,00\",Stichting,db,naar,\n",
			want: "2 2026-11-13 50000 Stichting|van betaal; rekening 0\n3 2026-11-20 -20000 Stichting|naar 0\n"},
		"Af and Bij": {asset: "EUR/2", in: "Datum;Naam / Omschrijving;Af Bij;Bedrag (EUR);Mededelingen\n20261113;J. Smit;Bij;25,00;gift\n20261114;Winkel;Af;17,35;Kaart\n",
			want: "2 2026-11-13 2500 J. Smit|gift 0\n3 2026-11-14 -1735 Winkel|Kaart 0\n"},
		"debe and haber": {asset: "EUR/2", in: "Fecha;Concepto;Debe;Haber;Saldo\n13/11/2026;cuota;;25,00;125,00\n14/11/2026;luz;17,35;;107,65\n",
			want: "2 2026-11-13 2500 |cuota 0\n3 2026-11-14 -1735 |luz 0\n"},
		"a word that was said": {asset: "EUR/2", Mapping: Mapping{Out: "Menos"}, in: "Date,Type,Amount\n2026-11-13,Mas,25\n2026-11-14,menos,17.35\n",
			want: "2 2026-11-13 2500 | 0\n3 2026-11-14 -1735 | 0\n"},
		"two amounts that agree": {asset: "GBP/2", in: "Date,Name,Amount,Local amount,Money Out,Money In\n2026-11-03,Ann,214.50,250.00,,214.50\n2026-11-14,Shop,-12.40,-12.40,-12.40,\n2026-11-15,Shop,3.00,3.00,3.00,\n",
			want: "2 2026-11-03 21450 Ann| 0\n3 2026-11-14 -1240 Shop| 0\n4 2026-11-15 -300 Shop| 0\n"},
		"two amounts that differ": {asset: "GBP/2", in: "Date,Amount,Money Out,Money In\n2026-11-03,214.50,,200\n2026-11-14,-12.40,,12.40\n",
			want: "2: it has two amounts, which differ; correct one, or split the line\n3: it has two amounts, which differ; correct one, or split the line\n"},
		"a card with signs": {asset: "USD/2", in: "Transaction Date,Description,Type,Amount\n11/17/2026,PAPER,Sale,-45.99\n11/18/2026,Payment Thank You-Mobile,Payment,45.99\n",
			want: "2 2026-11-17 -4599 |PAPER 0\n3 2026-11-18 4599 |Payment Thank You-Mobile 0\n"},
		"a card, as was said": {asset: "EUR/2", Mapping: Mapping{Out: "+"}, in: "Datum;Karteninhaber;Betrag\n17.11.2026;A;45,99\n18.11.2026;A;-5,00\n",
			want: "2 2026-11-17 -4599 | 0\n3 2026-11-18 500 | 0\n"},
		"a card that says what is owed": {asset: "EUR/2", in: "Date,Debit,Credit,Balance\n2026-11-17,10,,110\n2026-11-18,,60,50\n",
			want: "2 2026-11-17 -1000 | 0\n3 2026-11-18 6000 | 0\n"},
		"pending, by status": {asset: "EUR/2", in: "Type,Started Date,Completed Date,Description,Amount,Fee,Currency,State,Balance\nCARD_PAYMENT,2026-11-13 09:00:00,2026-11-14 10:00:00,Shop,-10.00,0.50,EUR,COMPLETED,89.50\n" +
			"CARD_PAYMENT,2026-11-14 09:00:00,,Shop,-7.00,0.00,EUR,PENDING,\nTOPUP,2026-11-15 09:00:00,2026-11-15 09:00:01,Ann,20.00,0.00,EUR,COMPLETED,109.50\nCARD_PAYMENT,2026-11-15 09:00:00,,Shop,-7.00,0.00,EUR,REVERTED,\n",
			want: "2 2026-11-14 -1000 |Shop 0\n2 2026-11-14 -50 |fee 0\n4 2026-11-15 2000 |Ann 0\nunmoved [3 5]\n"},
		"gross, fee and net": {asset: "GBP/2", in: "Date,Name,Type,Status,Currency,Gross,Fee,Net,Balance,Balance Impact\n13/11/2026,Ann,Donation,Completed,GBP,50.00,-1.15,48.85,48.85,Credit\n14/11/2026,Late,Donation,Pending,GBP,30.00,0.00,30.00,48.85,Memo\n16/11/2026,Print Shop,Payment,Completed,GBP,-20.00,0.00,-20.00,28.85,Debit\n",
			want: "2 2026-11-13 5000 Ann| 0\n2 2026-11-13 -115 |fee 0\n4 2026-11-16 -2000 Print Shop| 0\nunmoved [3]\n"},
		"a name beside an account": {asset: "EUR/2", in: "Date,Amount,Account,Counterparty,Name,Description\n2026-11-13,\"25,00\",NL00BUNQ0000000001,NL00RABO0000000002,J. Smit,gift\n2026-11-14,\"-4,00\",NL00BUNQ0000000001,NL00 TRIO 0000 0000 03,,x\n",
			want: "2 2026-11-13 2500 J. Smit|gift 0\n3 2026-11-14 -400 NL00 TRIO 0000 0000 03|x 0\n"},
		"payer and payee": {asset: "EUR/2", in: "Buchungsdatum;Status;Zahlungspflichtige*r;Zahlungsempfänger*in;Betrag (€)\n16.11.26;Gebucht;Anna;Verein;50,00\n17.11.26;Gebucht;Verein;Bäcker;-5,00\n",
			want: "2 2026-11-16 5000 Anna| 0\n3 2026-11-17 -500 Bäcker| 0\n"},
		"newest first": {asset: "EUR/2", in: "Date,Amount,Running Balance,Payer Name,Payee Name,Merchant\n17-11-2026,-91.20,958.80,,,Grocer\n16-11-2026,50.00,1050.00,Ann,,\n",
			want: "3 2026-11-16 5000 Ann| 0\n2 2026-11-17 -9120 Grocer| 0\n"},
		"what it holds today": {asset: "EUR/2", in: "dateOp;dateVal;label;supplierFound;amount;accountbalance\n2026-11-16;2026-11-16;don;ann;10,00;500,00\n2026-11-17;2026-11-17;pain;shop;-5,00;500,00\n",
			want: "2 2026-11-16 1000 |don 0\n3 2026-11-17 -500 |pain 0\n"},
		"an amount is missing": {asset: "EUR/2", in: "Date,Amount,Balance\n2026-11-16,10,110\n2026-11-17,,105\n2026-11-18,1,106\n",
			want: "3: " + broken + "; get the complete file again; if lines were taken out on purpose, say columns Balance=ignore\n"},
		"balances of a day": {asset: "CHF/2", in: "Buchungsdatum;Avisierungstext;Gutschrift in CHF;Lastschrift in CHF;Valuta;Saldo in CHF\n17.11.2026;Brot;;-5.00;17.11.2026;105.00\n16.11.2026;Spende;8.00;;16.11.2026;110.00\n16.11.2026;Spende;2.00;;16.11.2026;\n",
			want: "4 2026-11-16 200 |Spende 0\n3 2026-11-16 800 |Spende 0\n2 2026-11-17 -500 |Brot 0\n"},
		"a value date, a total and a footer": {asset: "USD/2", in: "Date,Description,Amount\n11/17/2026 as of 11/15/2026,interest,$0.03\n11/18/2026,bread,-$5.00\nTransactions Total,,-$4.97\nPage 1,Our bank,Thank you\n",
			want: "2 2026-11-17 3 |interest 0\n3 2026-11-18 -500 |bread 0\n"},
		"a fraction of a cent": {asset: "USD/2", in: "Date,Amount\n2026-11-16,-115.8331\n",
			want: "2: its amount has more than the 2 decimals of USD; round it as the bank booked it\n"},
		"C and D": {asset: "EUR/2", in: "Rekeningnummer;Transactiedatum;Valutacode;CreditDebet;Bedrag;Tegenrekeninghouder;Omschrijving\nNL00;16-11-2026;EUR;C;10,00;Ann;gift\nNL00;17-11-2026;EUR;D;5,00;Winkel;brood\n",
			want: "2 2026-11-16 1000 Ann|gift 0\n3 2026-11-17 -500 Winkel|brood 0\n"},
		"summary above": {asset: "USD/2", in: "Description,,Summary Amt.\nBeginning balance as of 11/15/2026,,\"1,000.00\"\nEnding balance as of 11/17/2026,,\"1,005.00\"\n\nDate,Description,Amount,Running Bal.\n11/15/2026,Beginning balance as of 11/15/2026,,\"1,000.00\"\n11/16/2026,gift,10.00,\"1,010.00\"\n11/17/2026,bread,-5.00,\"1,005.00\"\n",
			want: "7 2026-11-16 1000 |gift 0\n8 2026-11-17 -500 |bread 0\n"},
		"opening balance in the footer": {asset: "EUR/2", in: "Closing balance,105.00\nDate,Amount\n2026-11-16,10\n2026-11-17,-5\nOpening balance,100.00\n",
			want: "3 2026-11-16 1000 | 0\n4 2026-11-17 -500 | 0\n"},
		"value as an amount": {asset: "GBP/2", in: "Date,Type,Description,Value,Balance\n16/11/2026,BAC,gift,10.00,110.00\n17/11/2026,POS,bread,-5.00,105.00\n",
			want: "2 2026-11-16 1000 |gift 0\n3 2026-11-17 -500 |bread 0\n"},
		"value as a day": {asset: "USD/2", in: "Date,Value,Description,State,Amount\n2026-11-16,2026-11-17,gift,CA,10.00\n", want: "2 2026-11-16 1000 |gift 0\n"},
		"a name within a text": {asset: "EUR/2", in: "Buchungstag;Buchungstext;Umsatz in EUR\noffen;Buchungstext: Kiosk;-7,00\n17.11.2026;Empfänger: Laden am Eck Kto/IBAN: DE1 Buchungstext: Brot;-5,00\n16.11.2026;Auftraggeber: Anna Geberin Buchungstext: Spende;50,00\n",
			want: "4 2026-11-16 5000 Anna Geberin|Auftraggeber: Anna Geberin Buchungstext: Spende 0\n3 2026-11-17 -500 Laden am Eck|Empfänger: Laden am Eck Kto/IBAN: DE1 Buchungstext: Brot 0\nunmoved [2]\n"},
		"a day in any order": {asset: "EUR/2", in: "Date,Amount,Balance\n2026-11-16,-5,105\n2026-11-16,10,110\n2026-11-17,1,106\n",
			want: "2 2026-11-16 -500 | 0\n3 2026-11-16 1000 | 0\n4 2026-11-17 100 | 0\n"},
		"a line is missing": {asset: "EUR/2", in: "Date,Amount,Balance\n2026-11-16,10,110\n2026-11-18,-5,102\n2026-11-19,1,103\n",
			want: "3: " + broken + "; get the complete file again; if lines were taken out on purpose, say columns Balance=ignore\n"},
		"a line is missing, newest first": {asset: "EUR/2", in: "Date,Amount,Balance\n2026-11-19,1,103\n2026-11-18,-5,102\n2026-11-16,10,110\n",
			want: "3: " + broken + "; get the complete file again; if lines were taken out on purpose, say columns Balance=ignore\n"},
		"a line was taken out": {asset: "EUR/2", Mapping: Mapping{Columns: map[string]Column{"balance": Ignore}}, in: "Date,Amount,Balance\n2026-11-16,10,110\n2026-11-18,-5,102\n",
			want: "2 2026-11-16 1000 | 0\n3 2026-11-18 -500 | 0\n"},
		"opening and closing": {asset: "EUR/2", in: "Opening balance:;100.00\nClosing balance: 106.00\nDate;Amount\n2026-11-16;10\n2026-11-18;-5\n",
			want: "2: " + broken + "; get the complete file again\n"},
		"balances as lines": {asset: "EUR/2", Mapping: Mapping{Marks: map[string]string{"Kontostand am": Skipped}}, in: "Datum;Text;Betrag\n01.11.2026;Kontostand am 01.11.2026;100,00\n02.11.2026;Spende;5,00\n30.11.2026;Kontostand am 30.11.2026;106,00\n",
			want: "4: " + broken + "; get the complete file again\n"},
	} {
		s, err := Read(strings.NewReader(c.in), c.asset, c.Mapping)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := said(s); got != c.want {
			t.Errorf("%s:\n%s, want\n%s", name, got, c.want)
		}
	}
}
