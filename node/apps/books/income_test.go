package books_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestEarned: income that is no gift has its own name and makes no donor. What was a gift when it was booked stays one,
// so that the numbers of acknowledgements do.
func TestEarned(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	act := func(a books.BookAct) {
		t.Helper()
		a.Book = "Relief"
		_, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Earned: true, Amount: "1"}}, "no account yet from which this can come")
	refusedFor(t, b, books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: "Shop", Class: "income", Asset: "USD/2", Income: "luck"}}, "not a type of income")
	act(books.BookAct{Account: &books.NewAccount{Label: "Shop", Class: "income", Asset: "USD/2", Income: "sales"}})
	act(books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "50"}}) // of the only account for gifts
	act(books.BookAct{Post: &books.NewTransaction{Type: "donation", Earned: true, Amount: "7", Ref: "S1"}})
	act(books.BookAct{Rename: &books.NewLabel{Of: "Gifts", Label: "Bank", Income: "interest"}})
	act(books.BookAct{Post: &books.NewTransaction{Type: "donation", From: "Bank", Amount: "2"}})
	var got []string
	nodetest.Must(t, b.Transactions(t.Context(), books.TransactionsQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}}, nil, func(one *books.BookTransaction) error {
		given := "no gift"
		if len(one.Given) > 0 {
			given = one.Given[0].Balance
		}
		got = append(got, one.What()+" "+given)
		return nil
	}))
	if got := strings.Join(got, ", "); got != "donation 50.00, sale no gift, interest no gift" {
		t.Error(got)
	}
	r, err := b.Report(t.Context(), books.ReportQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Kind: books.ReceiptsReport}, nil)
	nodetest.Must(t, err)
	got = nil
	for _, l := range r.Lines {
		got = append(got, l.What+" "+l.Of+" "+l.Amount)
	}
	if got := strings.Join(got, ", "); !strings.HasPrefix(got, "opening  0.00, received Bank 50.00, earned ") || !strings.Contains(got, "earned Shop 7.00") || !strings.Contains(got, "earned Bank 2.00") {
		t.Error(got)
	}
}
