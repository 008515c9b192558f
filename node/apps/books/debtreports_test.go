package books_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// debtAct returns an act that creates a debt in the general fund.
func debtAct(operation, ref, date, amount, category string) books.BookAct {
	return books.BookAct{Post: &books.NewTransaction{Debt: operation, Ref: ref, Date: date, Amount: amount, Category: category, Fund: "General"}}
}

// settleAct returns an act with the reference "P-" + debt. Without an amount, it settles the whole debt.
func settleAct(operation, debt, date, amount string) books.BookAct {
	return books.BookAct{Post: &books.NewTransaction{Debt: operation, Ref: "P-" + debt, Settles: debt, Date: date, Amount: amount}}
}

func amendAct(c books.NewCorrection) books.BookAct { return books.BookAct{Correct: &c} }

// owedSummary lists the references and amounts of the open items.
func owedSummary(t *testing.T, b books.Books) string {
	t.Helper()
	var all []string
	for _, l := range reportOf(t, b, books.ReportQuestion{Kind: books.OwedReport}).Lines {
		all = append(all, l.Ref+" "+l.Amount)
	}
	return strings.Join(all, ", ")
}

// cashSummary lists the receipts, payments and loans of the cash annual report. It checks that the
// receipts report, from which the public page takes its totals, agrees.
func cashSummary(t *testing.T, b books.Books, period books.Period) string {
	t.Helper()
	var all []string
	annual := map[string]int64{}
	for _, l := range reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Basis: books.CashBasis, Period: period}).Annual.Lines {
		units, err := books.ParseBalance(l.Asset, l.Total)
		nodetest.Must(t, err)
		switch {
		case l.Sum || units == 0:
		case l.Section == "income":
			all = append(all, l.Label+" "+l.Total)
			annual["received"] += units
		case l.Section == "spending":
			all = append(all, l.Label+" "+l.Total)
			annual["paid"] -= units
		case strings.HasPrefix(l.Label, "Loans"):
			all = append(all, "Loans "+l.Total)
			annual["debts"] += units
		}
	}

	for _, l := range reportOf(t, b, books.ReportQuestion{Kind: books.ReceiptsReport, Period: period}).Lines {
		annual[l.What] -= l.Units
	}
	for _, way := range []string{"received", "paid", "debts"} {
		if annual[way] != 0 {
			t.Errorf("the two cash reports differ by %d units in %q", annual[way], way)
		}
	}
	return strings.Join(all, ", ")
}

func TestDebtsInReports(t *testing.T) {
	t.Parallel()
	type acts = []books.BookAct
	gas := debtAct("bill", "GAS", "2024-01-05", "300", "Gas")
	tap := debtAct("bill", "TAP", "2024-04-01", "400", "Water")
	paid := acts{gas, tap, settleAct("repay", "TAP", "2024-05-01", "")}
	after := func(more ...books.BookAct) acts { return slices.Concat(paid, more) }
	toRepairs := amendAct(books.NewCorrection{Ref: "TAP", Category: new("Repairs")})
	toRoof := amendAct(books.NewCorrection{Ref: "TAP", Fund: "Roof"})
	reduce := amendAct(books.NewCorrection{Ref: "TAP", Amount: "350"})
	cancel := amendAct(books.NewCorrection{Ref: "TAP", Cancel: true})
	closeYear := books.BookAct{Close: "2024-12-31"}
	grant := debtAct("borrow", "G", "2024-01-05", "900", "")

	for name, c := range map[string]struct {
		acts    acts
		owed    string
		cash    string // in 2024
		later   string // the cash of all later years
		warning string // of the last act
	}{
		"bill amended twice": {
			acts: after(toRepairs, amendAct(books.NewCorrection{Ref: "TAP/2", Date: "2024-06-01"})),
			owed: "GAS 300.00",
			cash: "Repairs 400.00",
		},
		"rest paid by the old reference": {
			acts: after(amendAct(books.NewCorrection{Ref: "TAP", Amount: "450"}),
				books.BookAct{Post: &books.NewTransaction{Debt: "repay", Settles: "TAP", Date: "2024-06-01", Amount: "20"}}),
			owed: "GAS 300.00, TAP/2 30.00",
			cash: "Water 420.00",
		},
		"bill reduced": {
			acts:    after(reduce),
			owed:    "GAS 300.00, P-TAP -50.00",
			cash:    "Water 350.00, Loans -50.00",
			warning: "50.00 USD will be listed as an overpayment",
		},
		"overpayment returned": {
			acts: after(reduce, debtAct("borrow", "BACK", "2024-06-01", "50", "")),
			owed: "GAS 300.00",
			cash: "Water 350.00",
		},
		"overpayment deducted from the next bill": {
			acts: after(reduce, debtAct("bill", "NEXT", "2024-06-01", "80", "Water"), settleAct("repay", "NEXT", "2024-06-02", "30")),
			owed: "GAS 300.00",
			cash: "Water 430.00",
		},
		"bill cancelled": {
			acts:    after(cancel),
			owed:    "GAS 300.00, P-TAP -400.00",
			cash:    "Loans -400.00",
			warning: "settled by entry P-TAP, which will be listed as an overpayment",
		},
		"bill cancelled and entered again": {
			acts: after(cancel, debtAct("bill", "AGAIN", "2024-04-01", "400", "Repairs")),
			owed: "GAS 300.00",
			cash: "Repairs 400.00",
		},
		"bill moved to another fund": {
			acts:    after(toRoof),
			owed:    "GAS 300.00",
			cash:    "Water 400.00",
			warning: "its payments or fees move with it, which corrects entry P-TAP too",
		},
		"payment and then its bill moved to another fund": {
			acts: after(amendAct(books.NewCorrection{Ref: "P-TAP", Fund: "Roof"}), toRoof),
			owed: "GAS 300.00",
			cash: "Water 400.00",
		},
		"payment reduced": {
			acts: after(toRepairs, amendAct(books.NewCorrection{Ref: "P-TAP", Amount: "100"})),
			owed: "GAS 300.00, TAP/2 300.00",
			cash: "Repairs 100.00",
		},
		"bill amended after a close": {
			acts:  after(closeYear, toRepairs),
			owed:  "GAS 300.00",
			cash:  "Water 400.00",
			later: "Repairs 400.00, Water -400.00",
		},
		"payment amended after a close": {
			acts:  after(closeYear, amendAct(books.NewCorrection{Ref: "P-TAP", Amount: "390"})),
			owed:  "GAS 300.00, TAP 10.00",
			cash:  "Water 400.00",
			later: "Water -10.00",
		},
		"oldest bill amended after a close": {
			acts: acts{gas, tap, debtAct("repay", "P", "2024-05-01", "300", ""), closeYear, amendAct(books.NewCorrection{Ref: "GAS", Purpose: new("winter")})},
			owed: "TAP 400.00",
			cash: "Gas 300.00",
		},
		"credit note": {
			acts: acts{gas, tap, {Post: &books.NewTransaction{Type: "refund", Target: "TAP", Amount: "40", Date: "2024-04-02"}}},
			owed: "GAS 300.00, TAP 360.00",
		},
		"invoice amended": {
			acts: acts{debtAct("invoice", "YOGA", "2024-02-01", "50", ""), debtAct("invoice", "CHOIR", "2024-03-01", "50", ""),
				settleAct("collect", "CHOIR", "2024-03-10", ""), amendAct(books.NewCorrection{Ref: "CHOIR", Purpose: new("hall hire")})},
			owed: "YOGA 50.00",
			cash: "Gifts 50.00",
		},
		"loan partly repaid": {
			acts: acts{debtAct("borrow", "L", "2024-07-01", "2000", ""), settleAct("repay", "L", "2024-10-01", "500")},
			owed: "L 1500.00",
			cash: "Loans 1500.00",
		},
		"loan given and collected": {
			acts:  acts{debtAct("lend", "D", "2024-07-01", "200", ""), settleAct("collect", "D", "2025-02-01", "")},
			cash:  "Loans -200.00",
			later: "Loans 200.00",
		},
		"grant partly earned": {
			acts: acts{grant, settleAct("earn", "G", "2024-03-01", "600")},
			owed: "G 300.00",
			cash: "Gifts 600.00, Loans 300.00",
		},
		"grant earned a year later": {
			acts:  acts{grant, settleAct("earn", "G", "2025-03-01", "")},
			cash:  "Loans 900.00",
			later: "Gifts 900.00, Loans -900.00",
		},
		"bill paid in advance": {
			acts: acts{debtAct("repay", "P", "2024-01-02", "300", ""), gas},
			cash: "Gas 300.00",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := treasurytest.New(t).Books
			actAll(t, b, account("Owed", "liability", "USD/2"), account("Due", "receivable", "USD/2"),
				books.BookAct{Fund: &books.NewFund{Label: "Roof"}}, post("donation", "5000", "2023-01-01"),
				books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "500", Date: "2023-01-01", Fund: "Roof"}})
			last := actAll(t, b, c.acts...)

			got := []string{
				owedSummary(t, b),
				cashSummary(t, b, books.Period{Since: "2024-01-01", Until: "2024-12-31"}),
				cashSummary(t, b, books.Period{Since: "2025-01-01", Until: "2999-12-31"}),
			}
			if diff := cmp.Diff([]string{c.owed, c.cash, c.later}, got); diff != "" {
				t.Error(diff)
			}
			warnings := fmt.Sprint(last.Warnings)
			if !strings.Contains(warnings, c.warning) || (c.warning == "" && strings.Contains(warnings, "settled by")) {
				t.Errorf("the warnings are %s, want %q", warnings, c.warning)
			}
		})
	}
}

// TestDebtsAcrossNetworks checks that payments keep their debts after a change of parties, also if
// the debt is amended then, or the payment missed the earlier network.
func TestDebtsAcrossNetworks(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t)
	n.act("alice", account("Owed", "liability", "USD/2"))
	for i, ref := range []string{"GAS", "TAP", "LATE"} {
		n.act("alice", books.BookAct{Post: &books.NewTransaction{Debt: "bill", Ref: ref, Date: fmt.Sprint("2026-02-1", i), Amount: "30"}})
	}
	n.act("alice", settleAct("repay", "TAP", "2026-03-01", ""))

	old := n.balance("alice")
	ids := map[string]record.ContentID{}
	for _, a := range old.Accounts {
		ids[a.Label] = a.ID
	}
	late := &book.Transaction{
		Type:  book.Payment,
		Ref:   "P-LATE",
		Date:  20260302,
		Moves: []book.Move{{From: ids["Bank"], To: ids["Owed"], Fund: old.Funds[0].ID, Units: 3000}},
	}
	err := n.books["alice"].Transactions(t.Context(), books.TransactionsQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}}, nil, func(tx *books.BookTransaction) error {
		if tx.Ref == "LATE" {
			late.Settles = new(tx.ID)
		}
		return nil
	})
	nodetest.Must(t, err)

	n = n.next(&handover.Terms{}, "alice", "bob", "carol", "dave")
	n.carry("alice")
	repost, _, err := n.books["alice"].Repost(t.Context(), old.ID, late)
	nodetest.Must(t, err)
	n.act("alice", *repost, amendAct(books.NewCorrection{Ref: "TAP", Category: new("Repairs")}))

	if got := owedSummary(t, n.books["alice"]); got != "GAS 30.00" {
		t.Errorf("open items: %s, want only GAS", got)
	}
}
