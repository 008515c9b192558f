package treasury_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestImportPaysBills: a line pays the only bill of its amount, unless both name somebody else, or an invoice that was sent; interest is
// no gift. What remains open is listed with names from the vault.
func TestImportPaysBills(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	act := func(a books.BookAct, who string) {
		t.Helper()
		a.Book = "Relief"
		var of treasury.Private
		if who != "" {
			of.Recipient = &vault.Person{Name: who}
		}
		_, err := y.Act(t.Context(), a, of, nil)
		nodetest.Must(t, err)
	}
	for label, class := range map[string]string{"Bills": "liability", "Invoices": "receivable"} {
		act(books.BookAct{Account: &books.NewAccount{Label: label, Class: class, Asset: "USD/2"}}, "")
	}
	act(books.BookAct{Account: &books.NewAccount{Label: "Interest", Class: "income", Asset: "USD/2", Income: "interest"}}, "")
	for ref, n := range map[string]books.NewTransaction{
		"B1": {Debt: books.DebtBill, Amount: "240", Recipient: "Hill Street Shop"}, "B2": {Debt: books.DebtBill, Amount: "99.50"}, "I1": {Debt: books.DebtInvoice, Amount: "80", From: "Gifts", Recipient: "Choir"},
	} {
		n.Ref, n.Date = ref, "2026-11-02"
		who := ""
		if ref == "B2" {
			who = "Printer & Sons"
		}
		act(books.BookAct{Post: &n}, who)
	}
	act(books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "900", To: "Cash", Date: "2026-11-01"}}, "")
	const lines = "2026-11-20,Choir,hall hire,80\n2026-11-21,Savings Bank,credit interest,3.20\n2026-11-22,Hill Street Shop,inv 12,-240\n2026-11-23,Somebody else,x,-99.40\n"
	out, err := y.Import(t.Context(), treasury.Importing{BookQuestion: books.BookQuestion{Book: "Relief"}, Account: "Cash"}, strings.NewReader("date,payee,description,amount\n"+lines), bank.Mapping{}, &d, nil)
	nodetest.Must(t, err)
	got := ""
	for _, l := range out.Lines {
		got += fmt.Sprint(l.Answer.What, " ", l.Answer.Account, " ", l.Promise, "; ")
	}
	if want := "owed Invoices I1; income Interest ; owed Bills B1; payment Aid ; "; got != want {
		t.Errorf("lines: %s, want %s", got, want)
	}
	open, err := y.Revealer().Owed(t.Context(), books.ReportQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}}, nil)
	nodetest.Must(t, err)
	if len(open.Lines) != 1 || open.Lines[0].Who != "Printer & Sons" || open.Lines[0].Amount != "99.50" {
		t.Errorf("open: %+v", open.Lines)
	}
}
