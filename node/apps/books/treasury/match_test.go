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

// TestImportKnowsTheBook: what moved between accounts of the same party is no gift and no payment, and what was written down before the bank
// booked it, or as several transactions, is not booked again.
func TestImportKnowsTheBook(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	acts := []books.BookAct{{Account: &books.NewAccount{Label: "Current", Class: "holding", Asset: "USD/2"}}, {Account: &books.NewAccount{Label: "Savings", Class: "holding", Asset: "USD/2"}}}
	for _, amount := range []string{"275 2026-10-01", "300 2026-10-18", "180 2026-10-18", "20 2026-10-18", "60 2026-10-01"} {
		units, day, _ := strings.Cut(amount, " ")
		acts = append(acts, books.BookAct{Post: &books.NewTransaction{Type: "payment", Amount: units, Date: day, From: "Current", To: "Aid"}})
	}
	for _, a := range acts {
		a.Book = "Relief"
		_, err := y.Books.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	take := func(account, lines, want string, transfers map[string]string) *treasury.ImportedStatement {
		t.Helper()
		out, err := y.Import(t.Context(), treasury.Importing{BookQuestion: books.BookQuestion{Book: "Relief"}, Account: account}, strings.NewReader("date,payee,description,amount\n"+lines), bank.Mapping{Transfers: transfers}, &d, nil)
		if out == nil {
			t.Fatal(err)
		}
		got := ""
		for _, l := range out.Lines {
			got += fmt.Sprint(l.Line, " ", l.State, " ", l.Transfer, "; ")
		}
		if got != want {
			t.Errorf("%s: %s%v; want %s", account, got, err, want)
		}
		return out
	}
	out := take("Current", "2026-10-16,Bedding Ltd,cheque 134,-275\n2026-10-20,Hall,invoice 88,-480\n2026-10-20,Hall,invoice 89,-60\n", "2 alike ; 3 alike ; 4 booked ; ", nil)
	if out.Lines[1].Ref != "2, 3" {
		t.Errorf("one line of the bank is %q in the book", out.Lines[1].Ref)
	}

	const current, savings = "2026-11-16,Anna,gift,500\n2026-11-17,Aid Savings,transfer to savings,-400\n", "2026-11-18,Aid,transfer from current,400\n2026-11-19,Eve,gift,400\n"
	out = take("Current", current, "2 booked ; 3 wrong ; ", nil)
	if out.Lines[1].Answer.Account != "Savings" {
		t.Errorf("no question: %s", out.Lines[1].Why)
	}
	take("Current", current, "2 known ; 3 booked Savings; ", map[string]string{"Savings": "Savings"})
	take("Savings", savings, "2 alike ; 3 booked ; ", nil)

	take("Current", "2026-11-25,Haven,naar spaarrekening,-7\n2026-11-25,Card,PAYMENT RECEIVED - THANK YOU,45.99\n", "2 wrong ; 3 wrong ; ", nil)

	take("Current", "2026-12-01,Aid,to deposits,-70\n", "2 booked ; ", nil) // as a payment, since nothing tells
	out = take("Savings", "2026-12-02,Aid,transfer,70\n", "2 wrong ; ", nil)
	if !strings.Contains(out.Lines[0].Why, "correct that transaction") {
		t.Errorf("no question: %s", out.Lines[0].Why)
	}
	take("Savings", "2026-12-02,Aid,transfer,70\n", "2 booked ; ", map[string]string{"transfer": ""})
}
