package bank

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

// meanings returns the amount, kind and details of each line.
func meanings(lines []Line) string {
	var all []string
	for _, l := range lines {
		text := fmt.Sprint(l.Units, " ", l.Kind)
		for _, field := range [][2]string{{"#", l.ID}, {"of ", l.Related}, {"by ", l.Name}, {"to ", l.Account}, {"for ", l.Fund}, {"as ", l.Category}} {
			if field[1] != "" {
				text += " " + field[0] + field[1]
			}
		}
		if l.Parts != nil {
			text += " (" + meanings(*l.Parts) + ")"
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

func mustRead(t *testing.T, file string, m Mapping) *Statement {
	t.Helper()
	s, err := Read(strings.NewReader(file), "EUR/2", m)
	if err != nil {
		t.Fatalf("%q: %v", file, err)
	}
	checkTotals(t, s, "EUR/2")
	return s
}

func mustAsk(t *testing.T, file string, m Mapping) *Question {
	t.Helper()
	_, err := Read(strings.NewReader(file), "EUR/2", m)
	q, ok := errors.AsType[*Question](err)
	if !ok {
		t.Fatalf("%q: %v, want a question", file, err)
	}
	return q
}

const stripeHeadings = "balance_transaction_id,created,gross,fee,net,reporting_category,charge_id\n"

func TestKinds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ in, want string }{
		"PayPal": {"Date,Time,TimeZone,Name,Type,Gross,Transaction ID,Reference Txn ID\n" +
			"2026-06-13,,,Ida,Donation Payment,9,A,\n2026-06-14,,,,Reserve Hold,-3,B,A\n" +
			"2026-06-15,,,,Bank Deposit to PP Account,5,C,\n2026-06-16,,,,General Authorization,-1,D,\n",
			"900 payment #A, -300 hold #B of A, 500 transfer #C"},
		"event code groups": {"Transaction Event Code,Transaction Debit or Credit,Gross Transaction Amount,Transaction Completion Date\n" +
			"T2107,DR,100,2026/06/13\nT1107,DR,200,2026/06/13\nT1113,CR,300,2026/06/13\n",
			"-100 hold, -200 refund, 300 ask"},
		"Stripe, newest first": {stripeHeadings + "t2,2026-06-14,9,-1,10,dispute_reversal,ch\nt1,2026-06-13,-9,1,-10,dispute,ch\n",
			"-900 refund #t1 of ch, -100 fee #t1 of t1, 900 reinstated #t2 of ch, 100 fee #t2 of t2"},
		"disputed": {"id,Created,Converted Amount,Converted Currency,Converted Amount Refunded,Disputed Amount\n" +
			"a,2026-06-13,5,eur,0,\nb,2026-06-13,6,eur,0,6\n", "500 payment #a, 600 ask #b"},
		"Venmo request":          {"Datetime,Type,From,To,Amount (total)\n2026-06-13,Charge,Us,Otto,+ 2\n", "200 payment by Otto"},
		"own money":              {"Date,Payer,Payee,Amount\n2026-06-13,Us,Us,2\n2026-06-13,Ida,Us,3\n", "200 transfer, 300 payment"},
		"a status as the type":   {"Date,Type,Amount\n2026-06-13,Failed,-2\n", "-200 ask"},
		"a type as the category": {"Date,Category,Amount\n2026-06-13,Payout,-2\n", "-200 transfer"},
		"only a refund's date":   {"Date,Amount,Refund Date\n2026-06-13,2,2026-06-14\n", "200 ask"},
		"common types": {"Date,Type,Amount\n2026-06-13,Fee,5\n2026-06-13,Fee,-1\n2026-06-13,Transfer,-2\n2026-06-13,Remboursement,-3\n",
			"500 payment, -100 fee, -200 payment, -300 refund"},
		"fund and category":       {"Date,Name,Fund,Category,Amount,Net\n2026-06-13,Ida,Zakat,Appeal,5,4\n", "500 payment for Zakat as Appeal, -100 fee for Zakat"},
		"returned fee":            {"Date,Amount,Fee,Balance\n2026-06-13,9,-1,8\n2026-06-14,-9,1,0\n", "900 payment, -100 fee, -900 payment, 100 fee"},
		"fee with its row's sign": {"Date,Amount,Fee,Balance\n2026-06-13,9,1,8\n2026-06-14,-5,-1,2\n", "900 payment, -100 fee, -500 payment, -100 fee"},
		"wrong net":               {"Date,Gross,Fee,Net\n2026-06-13,9,1,7\n", "900 ask, -200 ask"},
		"net after a second fee":  {"Date,Gross,Fee,Levy,Net\n2026-06-13,9,1,1,7\n", "900 payment, -200 fee"},
		"only a net amount":       {"Date,Gross,Fee,Net\n2026-06-13,,,-7\n", "-700 ask"},
		"only a refund":           {"Date,Amount,Amount Refunded\n2026-06-13,0,4\n", "-400 refund"},
		"surplus cell":            {"Date,Name,Amount\n2026-06-13,Ida,1,250.00\n", "100 ask"},
		"OFX": {"<OFX><STMTRS>\n<STMTTRN><TRNTYPE>INT<DTPOSTED>20260613<TRNAMT>1<FITID>7\n" +
			strings.Repeat("<STMTTRN><TRNTYPE>XFER<DTPOSTED>20260613<TRNAMT>2<FITID>0\n", 2), "100 interest #7, 200 payment, 200 payment"},
		"MT940": {":20:1\n:61:260613D1,00NCHGNONREF//B7\n:61:260613RC2,00NTRFNONREF\n", "-100 fee #B7, -200 refund"},
		"QIF": {"!Type:Bank\nD06/15/2026\nT-5\nSPrint\n$-1\nS[Reserve]\n$-4\n^\nD06/16/2026\nT2\nL[Reserve]\n^\nD06/17/2026\nT-3\nSPrint\n$-1\n^\n",
			"-500 payment (-100 payment as Print, -400 transfer to Reserve), 200 transfer to Reserve, -300 ask"},
	} {
		if got := meanings(mustRead(t, c.in, Mapping{}).Lines); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestTypeTables(t *testing.T) {
	t.Parallel()
	for section, types := range sheet.ReadWords(typesText) {
		provider, kind, _ := strings.Cut(section, " ")
		for _, name := range types {
			if got := providerTypes()[provider][key(name)]; got != kind || !slices.Contains(Kinds, kind) {
				t.Errorf("[%s] lists %q, which has the kind %q", section, name, got)
			}
		}
	}
}

func TestUnknownType(t *testing.T) {
	t.Parallel()
	const file = stripeHeadings + "t,2026-06-13,9,0,9,novelty,\n"
	if s := mustRead(t, file, Mapping{}); len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], `"novelty"`) {
		t.Errorf("warnings: %q", s.Warnings)
	}
	answer := mustAsk(t, file, Mapping{Review: true}).Choices[slices.Index(Kinds, KindHold)].Answer
	if s := mustRead(t, file, answer); meanings(s.Lines) != "900 hold #t" || len(s.Warnings) > 0 {
		t.Errorf("answered: %s, %q", meanings(s.Lines), s.Warnings)
	}
}

func TestNearMatch(t *testing.T) {
	t.Parallel()
	s := mustRead(t, "created,gross,net,reporting_category\n2026-06-13,-9,-9,topup_reversal\n", Mapping{})
	if len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], `lacks "fee"`) || meanings(s.Lines) != "-900 transfer" {
		t.Errorf("%s, %q", meanings(s.Lines), s.Warnings)
	}
	if s := mustRead(t, "Date,Description,Category,Amount,Fee,Net\n2026-06-13,a,b,9,1,8\n", Mapping{Out: "-"}); len(s.Warnings) > 0 {
		t.Errorf("ordinary headings: %q", s.Warnings)
	}
}

// TestDetailsKeepReferences checks that new text reaches Note, and never Who or Text.
func TestDetailsKeepReferences(t *testing.T) {
	t.Parallel()
	const file = "Date,Description,VWZ1,Private,Valuta,Amount\n2026-06-13,CREDIT,Roof,secret,2026-06-15,8\n,IDA MARSH\n"
	l := mustRead(t, file, Mapping{Columns: map[string]Column{"Private": Ignore}}).Lines[0]
	if l.Text != "CREDIT" || l.Who != "" || l.Note != "Roof; IDA MARSH" || l.Dates != [3]book.Date{2026_06_15} {
		t.Errorf("%+v", l)
	}
	for _, c := range detailColumns {
		s := mustRead(t, "Date,X,Amount\n2026-06-13,the new roof,8\n", Mapping{Columns: map[string]Column{"X": c}})
		if got := s.Lines[0].Text; got != "the new roof" {
			t.Errorf("as %s, the only text column gives %q", c, got)
		}
	}
}
