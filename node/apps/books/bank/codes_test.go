package bank

import (
	"fmt"
	"strings"
	"testing"
)

func TestDoubtCodes(t *testing.T) {
	t.Parallel()
	const none = "[] 0"
	for name, c := range map[string]struct {
		headings string // of the amount and the examined column; by default "Amount,Qq"
		values   string // of lines 2, 3 and so on
		proven   bool
		isText   bool // the column serves as the description
		profile  string
		want     string // the possible roles, and the line to ask about
	}{
		"another currency is a question":              {values: "EUR,USD,EUR", want: "[currency] 3"},
		"a currency in only some rows is a warning":   {values: ",USD,", want: "[currency] 0"},
		"a currency beside a stated one is a warning": {headings: "Amount EUR,Qq", values: "EUR,USD", want: "[currency] 0"},
		"the account's currency is harmless":          {values: "EUR,EUR", want: none},
		"balances overrule a currency":                {values: "EUR,USD", proven: true, want: none},

		"a failed status is a question":           {values: "ok,failed,pending", want: "[status] 3"},
		"a status among many values is a warning": {values: "failed,a,b,c,d,e,f,g,h,i,j,k,l", want: "[status] 0"},
		"a profile does not overrule a status":    {values: "ok,failed", profile: "own", want: "[status] 3"},

		"a refund among payments is a question":   {values: "Donation,Refund", want: "[type] 3"},
		"only special types are a question":       {values: "Payout,Refund", want: "[type] 2"},
		"a refund under a type is a question":     {headings: "Amount,Qq type", values: "Roof,Refund", want: "[type] 3"},
		"a refund among other words is a warning": {values: "Roof,Refund", want: "[type] 0"},
		"a description can mention a refund":      {values: "Donation,Refund", isText: true, want: none},
		"a repeated description is a warning":     {values: "Donation,Refund,Donation", isText: true, want: "[type] 0"},
		"a profile overrules a type":              {values: "Donation,Refund", profile: "own", want: none},

		"an account with several parties is a question": {values: "xx7301,xx8842,xx7301", want: "[account] 3"},
		"an account for each party is a warning":        {values: "xx7301,xx8842", want: "[account] 0"},
		"one account is harmless":                       {values: "xx7301,xx7301", want: none},
		"accounts in only some rows are harmless":       {values: "xx7301,,xx8842", want: none},
		"balances overrule accounts":                    {values: "xx7301,xx8842,xx7301", proven: true, want: none},
		"names under an account heading are a warning":  {headings: "Amount,Konto", values: "Main,Roof", want: "[account] 0"},

		"a heading about refunds is a warning":    {headings: "Amount,Was refunded", values: "yes,no", want: "[status refund-date] 0"},
		"cheque numbers are harmless":             {values: "101,,102", want: none},
		"single digits are codes":                 {values: "1,,2", want: "[status type account currency] 0"},
		"a few short words are codes":             {values: "Alfa,Beta", want: "[status type account currency] 0"},
		"many different words are text":           {values: "a,b,c,d,e,f,g,h,i,j,k,l,m", want: none},
		"one word is harmless":                    {values: "Alfa,Alfa", want: none},
		"one unknown word under a status is code": {headings: "Amount,Qq status", values: "Alfa,Alfa", want: "[status type account currency] 0"},
		"one settled word is harmless":            {headings: "Amount,Qq status", values: "booked,booked", want: none},
	} {
		t.Run(name, func(t *testing.T) {
			file := "Date,Name,Amount,Qq\n"
			if c.headings != "" {
				file = "Date,Name," + c.headings + "\n"
			}
			for i, value := range strings.Split(c.values, ",") {
				file += fmt.Sprintf("2026-06-13,Donor %c,5,%s\n", 'A'+i, value)
			}
			r := withValues(t, file, Mapping{})
			r.proven = c.proven
			if c.isText {
				r.describing = []int{3}
			}
			r.profile = &profile{Name: c.profile}

			d := r.doubtCodes(r.moving((*row).hasAmount), 3)
			if got := fmt.Sprint(d.roles, d.line); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestDoubtCodesLimitsTheValues(t *testing.T) {
	t.Parallel()
	r := newParser("EUR/2", Mapping{})
	rows := []*row{{line: 1, amount: 1, cells: []string{"failed"}}}
	for line := 2; line <= 201; line++ {
		rows = append(rows, &row{line: line, amount: 1, cells: []string{fmt.Sprint("code ", line)}})
	}

	if d := r.doubtCodes(rows[:200], 0); d.roles == nil {
		t.Error("a status among 200 values raises no doubt")
	}
	if d := r.doubtCodes(rows, 0); d.roles != nil {
		t.Errorf("201 values could be %v", d.roles)
	}
}
