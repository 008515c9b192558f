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

// TestPlanned: what was planned, spent and left, in all and by month. A plan for a month goes before that for the year, and what has no
// plan of its own is in that for all else.
func TestPlanned(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	q := books.ReportQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Period: books.Period{Since: "2026-01-01", Until: "2026-02-28"}, Kind: books.BudgetReport}
	if _, err := b.Report(t.Context(), q, nil); err == nil || !strings.Contains(err.Error(), "nothing is planned") {
		t.Errorf("without plans: %v", err)
	}
	for _, a := range []books.BookAct{
		{Plan: &books.NewPlan{Amount: "1,000.00", Category: "Rent", For: "2026"}}, // 83.33 or 83.34 a month
		{Plan: &books.NewPlan{Amount: "200", Category: "rent", For: "2026-02"}},
		{Plan: &books.NewPlan{Amount: "900", Category: "tools", For: "2026"}},
		{Plan: &books.NewPlan{Amount: "0", Category: "tools", For: "2026"}},
		{Plan: &books.NewPlan{Amount: "120", For: "2026"}},
		{Plan: &books.NewPlan{Amount: "600", Income: "Gifts", For: "2026"}},
		{Post: &books.NewTransaction{Type: "donation", Amount: "500", Date: "2026-01-02"}},
		{Post: &books.NewTransaction{Type: "payment", Amount: "80", Category: "rent", Date: "2026-01-03"}},
		{Post: &books.NewTransaction{Type: "payment", Amount: "30", Category: "paint", Date: "2026-02-03"}},
	} {
		a.Book = "Relief"
		_, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	ask := func() string {
		t.Helper()
		r, err := b.Report(t.Context(), q, nil)
		nodetest.Must(t, err)
		var all []string
		for _, l := range r.Planned {
			all = append(all, strings.TrimSpace(fmt.Sprintln(l.In, l.Of, l.Planned, l.Actual, l.Left)))
		}
		return strings.Join(all, "; ")
	}
	if got, want := ask(), "Gifts 100.00 500.00 -400.00; 20.00 30.00 -10.00; Rent 283.33 80.00 203.33"; got != want {
		t.Errorf("in all: %s", got)
	}
	q.By = "month"
	if got, want := ask(), "2026-01 Gifts 50.00 500.00 -450.00; 2026-01  10.00 0.00 10.00; 2026-01 Rent 83.33 80.00 3.33; 2026-02 Gifts 50.00 0.00 50.00; 2026-02  10.00 30.00 -20.00; 2026-02 Rent 200.00 0.00 200.00"; got != want {
		t.Errorf("by month: %s", got)
	}
	q.By, q.Since, q.Until = "year", "2025-12-01", "2026-12-31"
	if got, want := ask(), "2026 Gifts 600.00 500.00 100.00; 2026  120.00 30.00 90.00; 2026 Rent 1116.67 80.00 1036.67"; got != want {
		t.Errorf("by year: %s", got)
	}
}

// TestOneCurrency: a report in one currency adds up, at the newest rate of its last day, in either direction. What has no
// rate stays as it is.
func TestOneCurrency(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	act := func(all ...books.BookAct) {
		t.Helper()
		for _, a := range all {
			a.Book = "Relief"
			_, err := b.Act(t.Context(), a, nil)
			nodetest.Must(t, err)
		}
	}
	for _, asset := range []string{"EUR/2", "rice/0"} {
		act(books.BookAct{Account: &books.NewAccount{Label: "Box", Class: "holding", Asset: asset}}, books.BookAct{Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: asset}})
	}
	act(books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "100.01 USD", Date: "2026-01-02"}},
		books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "33.33 EUR", Date: "2026-02-02"}}, books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "40 rice", Date: "2026-02-02"}},
		books.BookAct{Rate: &books.NewRate{Of: "EUR", Worth: "1.10", In: "USD", Date: "2026-12-31", Source: "ECB"}}, books.BookAct{Rate: &books.NewRate{Of: "USD", Worth: "0.5", In: "EUR", Date: "2027-12-31"}})
	refusedFor(t, b, books.BookAct{Book: "Relief", Rate: &books.NewRate{Of: "EUR", Worth: "1,1", In: "USD"}}, "is not a rate")
	ask := func(currency, until string) string {
		t.Helper()
		r, err := b.Report(t.Context(), books.ReportQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Period: books.Period{Since: "2026-02-01", Until: until}, Kind: books.ReceiptsReport, Currency: currency}, nil)
		nodetest.Must(t, err)
		var all []string
		for _, l := range r.Lines {
			all = append(all, strings.Join(strings.Fields(fmt.Sprintln(l.Fund, l.What, l.Of, l.Amount, l.Asset.Name())), " "))
		}
		if len(r.Rates) != 1 {
			t.Errorf("rates: %v", r.Rates)
		}
		return strings.Join(all, "; ")
	}
	got := ask("USD", "2026-12-31")
	for _, want := range []string{"General opening 100.01 USD", "General received Gifts 36.66 USD", "General closing 136.67 USD", "all funds closing 136.67 USD", "General closing 40 rice"} {
		if !slices.Contains(strings.Split(got, "; "), want) {
			t.Errorf("%q is missing in %s", want, got)
		}
	}
	if got := ask("eur", "2027-12-31"); !strings.Contains(got, "all funds closing 83.34 EUR") {
		t.Errorf("by the later rate: %s", got)
	}
}

// TestBudgetFromAnyDay checks that a year from 6 April has twelve equal months and no other days.
func TestBudgetFromAnyDay(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	refusedFor(t, b, books.BookAct{Book: "Relief", YearStart: "02-29"}, "not a day of every year")
	actAll(t, b,
		books.BookAct{YearStart: "2020-04-06"},
		books.BookAct{Plan: &books.NewPlan{Amount: "1200", Category: "rent", For: "2025"}},
		books.BookAct{Plan: &books.NewPlan{Amount: "20", Category: "fair", Period: books.Period{Since: "2025-05-01", Until: "2025-05-10"}}},
		post("donation", "500", "2024-01-01"), spend("100", "rent", "2025-04-05"), spend("70", "rent", "2025-04-06"), spend("9", "rent", "2026-04-06"))
	lines := func(q books.ReportQuestion) (all []string) {
		q.Kind = books.BudgetReport
		for _, l := range reportOf(t, b, q).Planned {
			all = append(all, strings.TrimSpace(fmt.Sprintln(l.In, l.Of, l.Planned, l.Actual)))
		}
		return all
	}
	if got := strings.Join(lines(books.ReportQuestion{Year: "2025", By: "year"}), "; "); got != "2025/26 fair 20.00 0.00; 2025/26 rent 1200.00 70.00" {
		t.Errorf("by year: %s", got)
	}
	months := lines(books.ReportQuestion{By: "month"})
	if len(months) != 14 || strings.Join(months[:3], "; ") != "2025-04-06 fair 10.00 0.00; 2025-04-06 rent 100.00 70.00; 2025-05-06 fair 10.00 0.00" || months[13] != "2026-03-06 rent 100.00 0.00" {
		t.Errorf("by month: %q", months)
	}
	if got := lines(books.ReportQuestion{Period: books.Period{Since: "2025-04-06", Until: "2025-04-20"}}); fmt.Sprint(got) != "[rent 50.00 70.00]" {
		t.Errorf("half a month: %s", got)
	}
}
