package bank

import (
	"fmt"
	"strings"
	"testing"
)

// formatAmounts lists a row's parsed cells, except those that are zero.
func formatAmounts(of *row) string {
	var all []string
	add := func(name string, units int64, present bool) {
		if present {
			all = append(all, fmt.Sprint(name, " ", units))
		}
	}
	add("amount", of.amount, of.amount != 0 && !of.netOnly)
	add("amount from net", of.amount, of.netOnly)
	add("in", of.in, of.in != 0)
	add("out", of.out, of.out != 0)
	add("fee", of.fee, of.fee != 0)
	add("refund", of.refund, of.refund != 0)
	add("net", of.net, of.hasNet)
	add("balance", of.balance, of.hasBalance)
	return strings.Join(all, ", ")
}

func TestParseRow(t *testing.T) {
	t.Parallel()
	const settled = "Amount,Currency,Billing amount,Fee,Net"
	cents := Mapping{Decimal: Cents}
	for name, c := range map[string]struct {
		headings, cells string
		m               Mapping
		afterFees       bool // the profile's amounts are net of fees
		want            string
		problem         string // a part of the finding
		bad             string
	}{
		"a fee is charged whatever its sign": {headings: "Amount,Fee", cells: "5,-1", want: "amount 500, fee -100"},
		"a credit word returns the fee": {
			headings: "Amount,Fee,Qq", cells: "5,1,CR", m: Mapping{Columns: map[string]Column{"Qq": FeeDirection}},
			want: "amount 500, fee 100",
		},
		"fees are added back to a net credit": {headings: "Credit,Debit,Fee", cells: "5,,1", afterFees: true, want: "in 600, fee -100"},
		"a net debit can have a fee returned": {headings: "Credit,Debit,Fee", cells: ",5,-1", afterFees: true, want: "out 600, fee 100"},
		"a refund has no sign":                {headings: "Amount,Refund amount", cells: "5,-2", want: "amount 500, refund 200"},

		"a net amount replaces a missing amount":  {headings: "Amount,Net", cells: ",4", want: "amount from net 400, net 400"},
		"a net amount of zero is none":            {headings: "Amount,Net", cells: "5,0", want: "amount 500"},
		"unreadable net and balance are left out": {headings: "Amount,Net,Balance", cells: "5,1-2,3-4", want: "amount 500"},
		"zero is a balance":                       {headings: "Amount,Balance", cells: "5,0", want: "amount 500, balance 0"},
		"a dash is no balance":                    {headings: "Amount,Balance", cells: "5,-", want: "amount 500"},

		"a settled amount takes the amount's sign": {headings: settled, cells: "-5,USD,4,,-5", want: "amount -400"},
		"a fee beside the own currency is read":    {headings: settled, cells: "5,EUR,5,1,4", want: "amount 500, fee -100, net 400"},
		"a fee beside another currency is unclear": {
			headings: settled, cells: "5,USD,4,1,", want: "amount 400, fee -100", problem: "currency of its fee",
		},

		"an amount can repeat a debit":      {headings: "Amount,Debit", cells: "-5,5", want: "amount -500, out 500"},
		"a repeated debit can lack a minus": {headings: "Amount,Debit", cells: "5,5", want: "amount 500, out 500"},
		"an amount must match its credit":   {headings: "Amount,Credit", cells: "-5,5", want: "amount -500, in 500", problem: "two amounts"},
		"a row is a debit or a credit":      {headings: "Debit,Credit", cells: "5,6", want: "in 600, out 500", problem: "two amounts"},

		"cents are whole numbers": {headings: "Amount", cells: "1250", m: cents, want: "amount 1250"},
		"the first bad cell is reported": {
			headings: "Amount,Fee", cells: "1-2,3-4", problem: "cannot be read", bad: "3-4",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := withRows(t, "Date,"+c.headings+"\n2026-06-13,"+c.cells+"\n", c.m)
			r.profile = &profile{Net: c.afterFees}
			of := &r.rows[0]

			bad := r.parseRow(of)
			if got := formatAmounts(of); got != c.want || bad != c.bad {
				t.Errorf("got %q and the bad cell %q, want %q and %q", got, bad, c.want, c.bad)
			}
			if (of.badAmount == "") != (c.problem == "") || !strings.Contains(of.badAmount, c.problem) {
				t.Errorf("got the finding %q, want %q", of.badAmount, c.problem)
			}
		})
	}
}

func TestParseRowRejectsDecimalsInCents(t *testing.T) {
	t.Parallel()
	r := withRows(t, "Date,Amount\n2026-06-13,12.00\n", Mapping{})
	r.profile = &profile{Cents: true}
	if bad := r.parseRow(&r.rows[0]); bad != "12.00" || !strings.Contains(r.rows[0].badAmount, "whole cents") {
		t.Errorf("got the bad cell %q and the finding %q", bad, r.rows[0].badAmount)
	}
}
