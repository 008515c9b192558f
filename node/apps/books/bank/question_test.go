package bank

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/base/text/sheet"
)

// amounts returns the dates and amounts of a statement's lines.
func amounts(s *Statement) string {
	var all []string
	for _, l := range s.Lines {
		all = append(all, fmt.Sprintf("%s=%d", l.Date.String()[5:], l.Units))
	}
	return strings.Join(all, " ")
}

// TestQuestions checks that each ambiguous file gets one question, and what every answer books.
func TestQuestions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		in, question string
		answers      []string
	}{
		{"Date,Amount\n3/4/2026,1\n", "which day is line 2, 3/4/2026?", []string{"04-03=100", "03-04=100"}},
		{"Date,Amount\n2026-11-13,\"1,250\"\n", "how much is line 2, 1,250?", []string{"11-13=125000", "11-13=125"}},
		{"Date,Amount,Funding\n2026-11-13,50,credit\n2026-11-14,120,debit\n", "is line 3, 120.00, money in or out?",
			[]string{"11-13=5000 11-14=12000", "11-13=-5000 11-14=-12000", "11-13=5000 11-14=-12000"}},
		{"Date,Amount,Direction\n2026-11-13,2,Mas\n2026-11-14,3,Menos\n", "is line 3, 3.00, money in or out?",
			[]string{"11-13=200 11-14=300", "11-13=-200 11-14=-300", "11-13=-200 11-14=300", "11-13=200 11-14=-300"}},
		{"Date,Type,Amount\n2026-11-13,Debit,-2\n2026-11-14,Debit,3\n", "is line 3, 3.00, money in or out?",
			[]string{"11-13=-200 11-14=300", "11-13=-200 11-14=-300"}},
		{"Date,Card Member,Amount\n2026-11-13,A,2\n2026-11-14,A,-3\n", "is line 2, 2.00, money in or out?",
			[]string{"11-13=200 11-14=-300", "11-13=-200 11-14=300"}},
		{"Date,Type,Amount\n2026-11-13,Purchase,2\n2026-11-14,Payment,-3\n", "is line 2, 2.00, money in or out?",
			[]string{"11-13=200 11-14=-300", "11-13=-200 11-14=300"}},
		{"Date,Amount,Balance\n2026-11-13,10,90\n2026-11-14,10,80\n", "is line 2, 10.00, money in or out?",
			[]string{"11-13=1000 11-14=1000", "11-13=-1000 11-14=-1000"}},
		{"Date,Debit,Credit\n2026-11-13,5,\n2026-11-14,-2,\n", "is line 3, -2.00, money in or out?",
			[]string{"11-13=-500 11-14=-200", "11-13=-500 11-14=200"}},
		{"<OFX><STMTRS>\n<STMTTRN><TRNTYPE>DEBIT<DTPOSTED>20261113<TRNAMT>5.00\n<STMTTRN><TRNTYPE>DEP<DTPOSTED>20261114<TRNAMT>6.00\n</OFX>",
			"is line 2, 5.00, money in or out?", []string{"11-13=500 11-14=600", "11-13=-500 11-14=600"}},
		{"Date,Amount,Fee\n2026-11-13,3,0.10\n", "does line 2, 3.00, already include its fee of 0.10?", []string{"11-13=300 11-13=-10", "11-13=300"}},
		{"Date,Status,Amount\n2026-11-13,Wobbly,3\n", `did line 2, 3.00, with the status "Wobbly", move money?`, []string{"11-13=300", "", "11-13=300"}},
		{"Date,Status,Amount\n2026-11-13,Refunded,3\n", `did line 2, 3.00, with the status "Refunded", move money?`, []string{"11-13=300", "", "11-13=300"}},
		{"Date,Description,Amount\n2026-11-13,Opening balance,90\n2026-11-14,bread,-3\n", "is line 2, 90.00, a balance or a payment?",
			[]string{"11-14=-300", "11-13=9000 11-14=-300"}},
		{":20:1\n:25:1\n:61:261113C5,00NTRFX\n:86:M\x81ller\n", "line 4 is not UTF-8; which of these reads right?",
			slices.Repeat([]string{"11-13=500"}, 5)},
		{"Date,Amount,Gross\n2026-11-13,-3,-4\n", "how much did line 2 move?", []string{"11-13=-300", "11-13=-400"}},
		{"Date,Credit,Charged\n2026-11-13,2,\n2026-11-14,,3\n", `the column "Charged" is not read, but could change line 3; what is it?`,
			[]string{"11-13=200 11-14=-300", "11-13=200 11-14=300", "11-13=200 11-14=-300", "11-13=200 11-14=-300", "11-13=200"}},
		{"2026-11-13,2026-11-12,-3.00\n", "on which day was line 1 booked?", []string{"11-13=-300", "11-12=-300"}},
		{"Date,Amount,Currency,Charged\n2026-11-13,-3.00,EUR,-3.00\n2026-11-14,-5.00,USD,-4.50\n", `the column "Charged" is not read, but could change line 3; what is it?`,
			[]string{"11-13=-300 11-14=-450", "11-13=-300"}},
		{"Date,Amount,Product\n2026-11-13,-2,Current\n2026-11-14,3,Savings\n", "the file has lines of several accounts; which is this one?",
			[]string{"11-13=-200", "11-14=300", "11-13=-200 11-14=300"}},
	} {
		_, err := Read(strings.NewReader(c.in), "EUR/2", Mapping{})
		q, ok := errors.AsType[*Question](err)
		if !ok || q.Text != c.question || !errors.As(err, new(*sheet.FileError)) {
			t.Errorf("%q: %v, want %q", c.in, err, c.question)
			continue
		}
		var got []string
		for _, choice := range q.Choices {
			dir := t.TempDir() // the answer must survive being stored
			if err := Keep(dir, "account", "import", choice.Answer); err != nil {
				t.Fatal(err)
			}
			kept, err := Mappings(dir)
			if err != nil {
				t.Fatal(err)
			}
			s, err := Read(strings.NewReader(c.in), "EUR/2", kept["account"])
			if err != nil {
				t.Fatalf("%q, answered with %q: %v", c.in, choice.Label, err)
			}
			got = append(got, amounts(s))
		}
		if !slices.Equal(got, c.answers) {
			t.Errorf("%q: the answers book %q, want %q", c.in, got, c.answers)
		}
	}
}
