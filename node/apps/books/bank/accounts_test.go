package bank

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func ofxStatement(number, kind, amount string) string {
	return "<STMTRS><CURDEF>EUR<BANKACCTFROM><ACCTID>" + number + "<ACCTTYPE>" + kind + "</BANKACCTFROM>" +
		"<BANKTRANLIST><STMTTRN><TRNTYPE>OTHER<DTPOSTED>20261113<TRNAMT>" + amount + "</STMTTRN></BANKTRANLIST></STMTRS>\n"
}

func TestOFXAccountTypes(t *testing.T) {
	t.Parallel()
	checking := ofxStatement("12344711", "CHECKING", "-2.00")
	savings := ofxStatement("12344711", "SAVINGS", "3.00")
	other := ofxStatement("99", "CHECKING", "-4.00")
	read := func(statements, number string) (*Statement, error) {
		return Read(strings.NewReader("<OFX>"+statements+"</OFX>"), "EUR/2", Mapping{Number: number})
	}

	for _, number := range []string{"", "4711", "12344711"} {
		_, err := read(checking+savings, number)
		q, ok := errors.AsType[*Question](err)
		if !ok {
			t.Fatalf("number %q: got %v, want a question", number, err)
		}
		var got []string
		for _, choice := range q.Choices {
			s, err := read(checking+savings, choice.Answer.Number)
			if err != nil {
				t.Fatalf("answer %q: %v", choice.Label, err)
			}
			got = append(got, amounts(s))
		}
		if want := []string{"11-13=-200", "11-13=300"}; !slices.Equal(got, want) {
			t.Errorf("number %q: the answers book %q, want %q", number, got, want)
		}
	}

	for _, c := range []struct{ statements, number, want string }{
		{checking + savings, "savings", "11-13=300"},
		{checking + savings, "4711 savings", "11-13=300"},
		{checking + savings, "Checking 12344711", "11-13=-200"},
		{checking + savings + other, "99", "11-13=-400"},
		{checking + other, "4711", "11-13=-200"},
		{savings, "", "11-13=300"},
		{savings, "4711", "11-13=300"},
		{savings, "4711 savings", "11-13=300"},
	} {
		s, err := read(c.statements, c.number)
		if err != nil {
			t.Errorf("number %q: %v", c.number, err)
		} else if got := amounts(s); got != c.want || len(s.Warnings) > 0 {
			t.Errorf("number %q: got %s with the warnings %q, want %s", c.number, got, s.Warnings, c.want)
		}
	}
}
