package books_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// bookWithBills returns a book with money and two open bills.
func bookWithBills(t *testing.T) books.Books {
	b := treasurytest.New(t).Books
	actAll(t, b, account("Owed", "liability", "USD/2"), account("Due", "receivable", "USD/2"), post("donation", "5000", "2023-01-01"),
		debtAct("bill", "GAS", "2024-01-05", "300", "Gas"), debtAct("bill", "TAP", "2024-04-01", "400", "Water"))
	return b
}

func findingsOf(t *testing.T, b books.Books) string {
	t.Helper()
	c, err := b.Check(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	return fmt.Sprint(c.Findings())
}

func allocateAct(ref string, debts ...string) books.BookAct {
	return books.BookAct{Allocate: &books.NewAllocation{Ref: ref, Debts: debts}}
}

// offersOption reports whether one of an act's warnings comes with an option.
func offersOption(done *books.BookActed, option string) bool {
	return slices.ContainsFunc(done.Warnings, func(warning string) bool {
		return done.ToDo[warning] != nil && done.ToDo[warning].On[0] == option
	})
}

func TestPaymentWithoutDebt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		date, amount, owed string
		finding            string
	}{
		"only one is earlier":     {"2024-02-01", "100", "GAS 200.00, TAP 400.00", "reports guess that it settles entry GAS"},
		"only one has the amount": {"2024-05-01", "400", "TAP 300.00", "reports guess that it settles entries GAS, TAP"},
		"several fit":             {"2024-05-01", "100", "GAS 200.00, TAP 400.00", "reports guess that it settles entry GAS"},
		"it pays both":            {"2024-05-01", "700", "", "reports guess that it settles entries GAS, TAP"},
		"all are later":           {"2024-01-01", "300", "TAP 400.00", "dated after it: entry GAS"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := bookWithBills(t)
			done := actAll(t, b, debtAct("repay", "P", c.date, c.amount, ""))
			warned := strings.Contains(fmt.Sprint(done.Warnings), "names no debt") && offersOption(done, "settles")
			guessed := reportOf(t, b, books.ReportQuestion{Kind: books.OwedReport}).Guessed != nil
			if found := findingsOf(t, b); !strings.Contains(found, c.finding) || !warned || !guessed {
				t.Errorf("warned is %v, guessed is %v, and the findings are %s", warned, guessed, found)
			}

			actAll(t, b, allocateAct("P"))
			guessed = reportOf(t, b, books.ReportQuestion{Kind: books.OwedReport}).Guessed != nil
			if owed, found := owedSummary(t, b), findingsOf(t, b); owed != c.owed || found != "[]" || guessed {
				t.Errorf("once confirmed, %q is owed, guessed is %v, and the findings are %s", owed, guessed, found)
			}
		})
	}
}

func TestOnlyAnExactMatchIsSettledSilently(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		payee, amount string
		silent        bool
	}{
		"exact":             {"Thames Water", "120", true},
		"part":              {"Thames Water", "100", false},
		"no payee":          {"", "120", false},
		"no payee and less": {"", "100", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := treasurytest.New(t).Books
			bill := debtAct("bill", "W", "2024-03-01", "120", "Water")
			bill.Post.Recipient = "Thames Water"
			payment := debtAct("repay", "P", "2024-03-10", c.amount, "")
			payment.Post.Recipient = c.payee

			done := actAll(t, b, account("Owed", "liability", "USD/2"), post("donation", "5000", "2023-01-01"), bill, payment)
			if found := findingsOf(t, b); offersOption(done, "settles") == c.silent || (found == "[]") != c.silent {
				t.Errorf("the warnings are %q, and the findings %s", done.Warnings, found)
			}
		})
	}
}

func TestPaymentWithoutPayeeLeavesDebtOfItsAmountOpen(t *testing.T) {
	t.Parallel()
	b := bookWithBills(t)
	actAll(t, b, debtAct("bill", "OIL", "2024-04-02", "50", "Oil"), debtAct("repay", "P", "2024-05-01", "50", ""),
		settleAct("repay", "OIL", "2024-05-02", ""))
	if owed := owedSummary(t, b); owed != "GAS 250.00, TAP 400.00" {
		t.Errorf("%q is owed", owed)
	}
}

func TestDebtThatAGuessSettlesCanBePaid(t *testing.T) {
	t.Parallel()
	b := bookWithBills(t)
	done := actAll(t, b, settleAct("repay", "GAS", "2024-04-20", "100"), debtAct("repay", "P", "2024-05-01", "200", ""),
		books.BookAct{Post: &books.NewTransaction{Debt: "repay", Settles: "GAS", Date: "2024-05-02"}})
	if owed := owedSummary(t, b); owed != "TAP 200.00" || !strings.Contains(fmt.Sprint(done.Warnings), "another payment settles entry GAS") {
		t.Errorf("%q is owed, and the warnings are %q", owed, done.Warnings)
	}
}

func TestDebtThatAnInstalmentSettledCanBePaid(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	toPrinters := func(a books.BookAct) books.BookAct {
		a.Post.Recipient = "Hill Printers"
		return a
	}
	actAll(t, b, account("Owed", "liability", "USD/2"), post("donation", "5000", "2023-01-01"),
		toPrinters(debtAct("bill", "B1", "2024-03-01", "100", "Ink")), toPrinters(debtAct("bill", "B2", "2024-03-02", "50", "Paper")),
		toPrinters(debtAct("repay", "P1", "2024-03-05", "50", "")), toPrinters(debtAct("repay", "P2", "2024-03-06", "50", "")))

	done := actAll(t, b, settleAct("repay", "B2", "2024-03-07", "50"))
	if owed := owedSummary(t, b); owed != "" || !strings.Contains(fmt.Sprint(done.Warnings), "already settled by entry P1") {
		t.Errorf("%q is owed, and the warnings are %q", owed, done.Warnings)
	}
	if found := findingsOf(t, b); !strings.Contains(found, "entry P-B2 names no debt") {
		t.Errorf("the findings are %s", found)
	}
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtRepay, Settles: "B2"}}, "nothing is owed")

	actAll(t, b, allocateAct("P1", "B1"), allocateAct("P2", "B1"), allocateAct("P-B2", "B2"))
	if owed, found := owedSummary(t, b), findingsOf(t, b); owed != "" || found != "[]" {
		t.Errorf("after the repair, %q is owed, and the findings are %s", owed, found)
	}
}

func TestAllocationLeavesClosedReportsAlone(t *testing.T) {
	t.Parallel()
	b := bookWithBills(t)
	actAll(t, b, settleAct("repay", "GAS", "2024-05-01", ""), books.BookAct{Close: "2024-12-31"}, allocateAct("P-GAS", "TAP"),
		amendAct(books.NewCorrection{Ref: "P-GAS", Purpose: new("water")}))

	got := fmt.Sprint(owedSummary(t, b), "; ", cashSummary(t, b, books.Period{Since: "2024-01-01", Until: "2024-12-31"}),
		"; ", cashSummary(t, b, books.Period{Since: "2025-01-01", Until: "2999-12-31"}))
	if want := "GAS 300.00, TAP 100.00; Gas 300.00; Gas -300.00, Water 300.00"; got != want {
		t.Errorf("the reports have %q, want %q", got, want)
	}
}

func TestCollectionBecomesOrdinaryIncome(t *testing.T) {
	t.Parallel()
	b := bookWithBills(t)
	actAll(t, b, debtAct("invoice", "I", "2024-12-01", "60", ""), settleAct("collect", "I", "2024-10-01", ""))
	if found := findingsOf(t, b); !strings.Contains(found, "dated after it") {
		t.Errorf("the findings are %s", found)
	}
	actAll(t, b, amendAct(books.NewCorrection{Ref: "P-I", From: "Gifts"}))
	if owed, found := owedSummary(t, b), findingsOf(t, b); !strings.Contains(owed, "I 60.00") || found != "[]" {
		t.Errorf("%q is owed, and the findings are %s", owed, found)
	}
}

func TestDatesOfCorrections(t *testing.T) {
	t.Parallel()
	const today = "today"
	for name, c := range map[string]struct {
		closed                string
		change                books.NewCorrection
		reversal, replacement string
	}{
		"open month":               {"2024-06-30", books.NewCorrection{Date: "2024-12-31"}, "2024-07-20", "2024-12-31"},
		"by default":               {"2024-11-30", books.NewCorrection{}, "2024-12-31", "2024-12-31"},
		"in its year":              {"2024-11-30", books.NewCorrection{InYear: true}, "2024-12-31", "2024-12-31"},
		"in its year, closed date": {"2024-11-30", books.NewCorrection{Date: "2024-07-21"}, "2024-12-31", "2024-12-31"},
		"chosen date":              {"2024-11-30", books.NewCorrection{Date: "2024-12-05"}, "2024-12-05", "2024-12-05"},
		"chosen in a later year":   {"2024-11-30", books.NewCorrection{Date: "2025-01-05"}, "2024-12-31", "2025-01-05"},
		"closed year":              {"2024-12-31", books.NewCorrection{}, today, today},
		"closed year, chosen date": {"2024-12-31", books.NewCorrection{Date: "2025-01-05"}, "2025-01-05", "2025-01-05"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := bookWithBills(t)
			c.change.Ref = "P"
			c.change.Amount = "48"
			payment := books.BookAct{Post: &books.NewTransaction{Type: "payment", Ref: "P", Amount: "480", Date: "2024-07-20"}}
			actAll(t, b, payment, books.BookAct{Close: c.closed}, amendAct(c.change))

			dates := map[string]string{}
			err := b.Transactions(t.Context(), books.TransactionsQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}}, nil, func(one *books.BookTransaction) error {
				dates[one.Ref] = one.Date.String()
				if one.Date > book.Date(20260101) {
					dates[one.Ref] = today
				}
				return nil
			})
			nodetest.Must(t, err)
			if dates["P/corrected"] != c.reversal || dates["P/2"] != c.replacement {
				t.Errorf("the dates are %v", dates)
			}
		})
	}
}

func TestBillsInAPayableAccountGetTasks(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	bill := debtAct("bill", "TAP", "2024-04-01", "120", "Water")
	bill.Post.Recipient = "Thames Water"
	deposit := debtAct("repay", "P", "2024-04-10", "120", "")
	deposit.Post.Recipient = "Slate Roofing"
	actAll(t, b, account("Owed", "payable", "USD/2"), post("donation", "5000", "2023-01-01"), bill, deposit)
	if found := findingsOf(t, b); !strings.Contains(found, "entry P settles somebody else's debt: entry TAP") {
		t.Errorf("the findings are %s", found)
	}

	actAll(t, b, allocateAct("P", books.NoDebt))
	if owed, found := owedSummary(t, b), findingsOf(t, b); owed != "TAP 120.00, P -120.00" || found != "[]" {
		t.Errorf("%q is owed, and the findings are %s", owed, found)
	}
}

func TestBreachIsAFindingOfItsYearUntilCorrected(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	actAll(t, b, books.BookAct{Fund: &books.NewFund{Label: "Wells", Restricted: true, Categories: []string{"pumps"}}},
		books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "100", Date: "2023-01-01", Fund: "Wells"}},
		books.BookAct{Post: &books.NewTransaction{Type: "payment", Ref: "P", Amount: "5", Date: "2024-03-01", Fund: "Wells"}})
	for year, want := range map[string]bool{"2023": false, "2024": true, "2025": false} {
		concerns := reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Year: year}).Annual.Concerns
		if strings.Contains(fmt.Sprint(concerns), "Breach") != want {
			t.Errorf("the concerns of %s are %q", year, concerns)
		}
	}

	actAll(t, b, amendAct(books.NewCorrection{Ref: "P", Category: new("pumps")}))
	c, err := b.Check(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	if len(c.Breaches) != 1 || !c.Breaches[0].Corrected || c.Findings() != nil {
		t.Errorf("the breaches are %+v, and the findings %q", c.Breaches, c.Findings())
	}
}
