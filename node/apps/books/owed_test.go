package books_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestDebts: a treasurer books all that is owed by its own verb. Reports on both bases say what is still owed, and come to the
// same; what is open is listed with whom it is owed to, and since when.
func TestDebts(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	post := func(n books.NewTransaction) string {
		t.Helper()
		done, err := b.Act(t.Context(), books.BookAct{Book: "Relief", Post: &n}, nil)
		nodetest.Must(t, err)
		return done.Ref
	}
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtBill, Amount: "1"}}, "has no account of class liability yet")
	for label, class := range map[string]string{"Bills": "liability", "Tax": "liability", "Grants in advance": "liability", "Invoices": "receivable"} {
		_, err := b.Act(t.Context(), books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: label, Class: class, Asset: "USD/2"}}, nil)
		nodetest.Must(t, err)
	}
	post(books.NewTransaction{Debt: books.DebtBorrow, Amount: "3000", From: "Grants in advance", Ref: "G1", Date: "2026-11-02", Recipient: "City council"})
	post(books.NewTransaction{Debt: books.DebtEarn, Settles: "G1", Amount: "1000", Date: "2026-11-30"})
	post(books.NewTransaction{Debt: books.DebtBill, Amount: "240", From: "Bills", Ref: "B1", Date: "2026-11-03", Recipient: "Hill Street Shop"})
	post(books.NewTransaction{Debt: books.DebtBill, Amount: "60", From: "Bills", Ref: "B2", Date: "2026-11-04", Recipient: "Printer"})
	post(books.NewTransaction{Debt: books.DebtRepay, Settles: "B2", Date: "2026-11-20"})
	post(books.NewTransaction{Debt: books.DebtRepay, To: "Bills", Amount: "40", Recipient: "Hill Street Shop", Date: "2026-11-21"})
	post(books.NewTransaction{Debt: books.DebtInvoice, Amount: "150", Ref: "I1", Date: "2026-11-05", Recipient: "Choir"})
	post(books.NewTransaction{Debt: books.DebtCollect, Settles: "I1", Amount: "100", Date: "2026-11-25"})
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtRepay, Settles: "B2"}}, "nothing is owed for B2 any more")
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtEarn, Settles: "G1", Amount: "2000.01"}}, "for G1, only 2000.00 USD is still owed")

	q := books.ReportQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Period: books.Period{Until: "2026-11-30"}}
	lines := func(kind string) (all []string) {
		t.Helper()
		q.Kind = kind
		r, err := b.Report(t.Context(), q, nil)
		nodetest.Must(t, err)
		for _, l := range r.Lines {
			all = append(all, strings.TrimSpace(fmt.Sprintln(l.What, l.Of, l.Amount, l.Ref, l.Since, l.Who)))
		}
		slices.Sort(all)
		return append(all, r.Basis)
	}
	for kind, want := range map[string][]string{
		books.ReceiptsReport: {"after debts  850.00", "closing  3000.00", "debts Grants in advance 2000.00", "received Gifts 1100.00", "paid Aid -100.00", "opening  0.00", "owed to us Invoices 50.00", "we owe Bills -200.00", "we owe Grants in advance -2000.00", "cash"},
		books.IncomeReport:   {"closing  850.00", "opening  0.00", "received Gifts 1150.00", "spent Aid -300.00", "accrual"},
		books.OwedReport:     {"owed to us Invoices 50.00 I1 2026-11-05 Choir", "we owe Bills 200.00 B1 2026-11-03 Hill Street Shop", "we owe Grants in advance 2000.00 G1 2026-11-02 City council", "accrual"},
	} {
		slices.Sort(want[:len(want)-1])
		if got := lines(kind); !slices.Equal(got, want) {
			t.Errorf("%s:\n%s\nwant\n%s", kind, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}
