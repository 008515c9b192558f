package books_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestParts: one entry moves several amounts, up to 32, or none. A template has them, and other amounts replace its own.
func TestParts(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	act := func(a books.BookAct) *books.BookActed {
		t.Helper()
		a.Book = "Relief"
		done, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
		return done
	}
	parts := func(texts ...string) (all []books.NewPart) {
		t.Helper()
		for _, text := range texts {
			p, err := books.ParsePart(text)
			nodetest.Must(t, err)
			all = append(all, p)
		}
		return all
	}
	changes := func(done *books.BookActed) string {
		var all []string
		for _, c := range done.Balances {
			all = append(all, c.Account+" "+c.After)
		}
		return strings.Join(all, ", ")
	}
	act(books.BookAct{Account: &books.NewAccount{Label: "Tax", Class: "liability", Asset: "USD/2"}})
	act(books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "9,000.00", To: "Cash"}})
	wages := parts("1,600.00: Cash > Aid", "400.00: Tax > Aid: General")
	if got := changes(act(books.BookAct{Post: &books.NewTransaction{Parts: wages, Ref: "W1"}})); got != "Cash 7400.00, Aid 2000.00, Tax 400.00" {
		t.Errorf("wages: %s", got)
	}
	act(books.BookAct{Template: &books.NewTemplate{Label: "Wages", Entry: "W1", Purpose: "wages"}})
	act(books.BookAct{Template: &books.NewTemplate{Label: "Rent", Parts: parts("800")}})
	if got := changes(act(books.BookAct{Post: &books.NewTransaction{Template: "wages", Parts: parts("1,500.00: Cash > Aid")}})); got != "Cash 5900.00, Aid 3900.00, Tax 800.00" {
		t.Errorf("wages with another amount: %s", got)
	}
	if got := changes(act(books.BookAct{Post: &books.NewTransaction{Template: "Rent", Amount: "820"}})); got != "Cash 5080.00, Aid 4720.00" {
		t.Errorf("rent with another amount: %s", got)
	}
	for words, n := range map[string]books.NewTransaction{
		"an amount alone is unclear":            {Template: "Wages", Amount: "5"},
		"no template \"Bonus\"":                 {Template: "Bonus"},
		"at most 32 parts, and this one has 33": {Parts: parts(strings.Split(strings.Repeat("1 ", 33)[:65], " ")...)},
		"each part has an amount":               {Parts: parts("1"), Amount: "1"},
	} {
		refusedFor(t, b, books.BookAct{Book: "Relief", Post: &n}, words)
	}
	act(books.BookAct{Template: &books.NewTemplate{Label: "RENT", Drop: true}})
	balance, err := b.Balance(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	if len(balance.Templates) != 1 || balance.Templates[0].Label != "Wages" || len(balance.Templates[0].Moves) != 2 {
		t.Errorf("templates: %+v", balance.Templates)
	}
}
