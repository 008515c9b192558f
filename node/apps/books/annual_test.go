package books_test

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func actAll(t *testing.T, b books.Books, all ...books.BookAct) (last *books.BookActed) {
	t.Helper()
	for _, a := range all {
		a.Book = "Relief"
		var err error
		last, err = b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	return last
}

func post(kind, amount, date string) books.BookAct {
	return books.BookAct{Post: &books.NewTransaction{Type: kind, Amount: amount, Date: date, Fund: "General"}}
}

func spend(amount, category, date string) books.BookAct {
	a := post("payment", amount, date)
	a.Post.Category = category
	return a
}

func account(label, class, asset string) books.BookAct {
	return books.BookAct{Account: &books.NewAccount{Label: label, Class: class, Asset: asset}}
}

func reportOf(t *testing.T, b books.Books, q books.ReportQuestion) *books.BookReport {
	t.Helper()
	q.Book = "Relief"
	r, err := b.Report(t.Context(), q, nil)
	nodetest.Must(t, err)
	return r
}

func annualLines(t *testing.T, r *books.BookReport) []string {
	t.Helper()
	var out bytes.Buffer
	nodetest.Must(t, r.Page().CSV(&out))
	return strings.Split(strings.TrimSpace(out.String()), "\r\n")[1:]
}

func TestAnnualReport(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	actAll(t, b, books.BookAct{YearStart: "04-06"}, books.BookAct{Fund: &books.NewFund{Label: "Wells", Restricted: true}},
		account("Before", "equity", "USD/2"), account("Bills", "liability", "USD/2"),
		post("opening", "1000", "2023-04-06"), post("donation", "200", "2024-04-05"), spend("40", "rent", "2024-01-01"),
		post("donation", "300", "2024-04-06"), spend("50", "Rent", "2024-05-01"), spend("10", "rent", "2024-06-01"), spend("7", "", "2024-06-02"),
		books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "500", Fund: "Wells", Date: "2024-07-01"}},
		books.BookAct{Post: &books.NewTransaction{Type: "payment", Amount: "120", Fund: "Wells", Category: "pumps", Date: "2024-08-01", Ref: "pump"}},
		books.BookAct{Post: &books.NewTransaction{Type: "refund", Target: "pump", Amount: "20", Date: "2024-08-09"}},
		books.BookAct{Post: &books.NewTransaction{Type: "fund-change", Amount: "25", Fund: "General", ToFund: "Wells", Date: "2024-09-01"}},
		books.BookAct{Post: &books.NewTransaction{Debt: books.DebtBill, Amount: "30", Fund: "General", Category: "rent", Date: "2025-04-05"}},
		post("donation", "999", "2025-04-06"), books.BookAct{Close: "2025-04-05"})
	r := reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Year: "2024", Basis: books.AccrualBasis})
	want := []string{
		"Income (USD),,,,", "Gifts,300.00,500.00,800.00,200.00", "Total income,300.00,500.00,800.00,200.00",
		"Spending (USD),,,,", "Aid (no category),7.00,0.00,7.00,0.00", "pumps,0.00,100.00,100.00,0.00", "Rent,90.00,0.00,90.00,40.00",
		"Total spending,97.00,100.00,197.00,40.00",
		"Movement in funds (USD),,,,", "Brought forward,1160.00,0.00,1160.00,1000.00", "Income less spending,203.00,400.00,603.00,160.00", "Transfers and exchanges,-25.00,25.00,0.00,0.00", "Carried forward,1338.00,425.00,1763.00,1160.00",
		"Funds at the end (USD),,,,", "General,1338.00,0.00,1338.00,1160.00", "Wells,0.00,425.00,425.00,0.00", "Total funds,1338.00,425.00,1763.00,1160.00",
		"Assets and debts at the end (USD),,,,", "Bills,-30.00,0.00,-30.00,0.00", "Cash,1368.00,425.00,1793.00,1160.00", "Net assets,1338.00,425.00,1763.00,1160.00",
	}
	if diff := cmp.Diff(want, annualLines(t, r)); diff != "" {
		t.Error(diff)
	}
	if got := fmt.Sprint(r.Page().Title, "; ", r.Annual.Previous, "; ", r.Annual.Closed); got != "Annual report 2024/25; 2023-04-06 to 2024-04-05; true" {
		t.Error(got)
	}
	if other := reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Basis: r.Basis, Period: books.Period{Until: "2025-04-05"}}); !reflect.DeepEqual(other, r) {
		t.Errorf("the year that ends on that day is %v", other.Days)
	}
}

// TestAnnualReportInOneCurrency checks that last year's closing balance is this year's opening one.
func TestAnnualReportInOneCurrency(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	actAll(t, b, account("Box", "holding", "EUR/2"), account("Gifts", "income", "EUR/2"), post("donation", "100 EUR", "2023-05-01"), post("donation", "10 USD", "2024-05-01"),
		books.BookAct{Rate: &books.NewRate{Of: "EUR", Worth: "1.1", In: "USD", Date: "2023-12-31"}},
		books.BookAct{Rate: &books.NewRate{Of: "EUR", Worth: "1.2", In: "USD", Date: "2024-12-31"}})
	got := annualLines(t, reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Year: "2024", Currency: "USD"}))
	for _, want := range []string{"Brought forward,110.00,0.00,110.00,0.00", "Exchange rate differences,10.00,0.00,10.00,0.00", "Carried forward,130.00,0.00,130.00,110.00"} {
		if !slices.Contains(got, want) {
			t.Errorf("%q is missing in %q", want, got)
		}
	}
}

// TestClosedPeriod checks that a report on a closed period keeps its entries, rates and budget.
func TestClosedPeriod(t *testing.T) {
	t.Parallel()
	for _, seals := range []bool{true, false} {
		n := nodetest.NewNode(t)
		b := books.NewBooks(n.Reader, n.Writer, nil)
		created, err := books.Start(t.Context(), b, books.Setup{NewBook: books.NewBook{Title: "Relief"}, Currency: "USD"}, nil)
		nodetest.Must(t, err)
		write := func(body any) {
			payload, err := book.Payload(created.ID, body)
			nodetest.Must(t, err)
			_, err = n.Writer.WriteOne(t.Context(), records.Make(t.Context(), n.Genesis(), records.ToMake{Kind: book.KindOf(body), Payload: payload}))
			nodetest.Must(t, err)
		}
		actAll(t, b, account("Box", "holding", "EUR/2"), account("Gifts", "income", "EUR/2"), post("donation", "100 EUR", "2024-05-01"),
			books.BookAct{Post: &books.NewTransaction{Type: "payment", Amount: "5 USD", From: "Bank", Category: "paint", Date: "2024-02-01", Ref: "paint"}},
			books.BookAct{Rate: &books.NewRate{Of: "EUR", Worth: "1.1", In: "USD", Date: "2024-06-30"}},
			books.BookAct{Plan: &books.NewPlan{Amount: "1200", For: "2024"}})
		reports := func() (all [][][]string) {
			for _, kind := range []string{books.AnnualReport, books.ReceiptsReport, books.IncomeReport, books.SpendingReport, books.BudgetReport, books.OwedReport} {
				all = append(all, reportOf(t, b, books.ReportQuestion{Kind: kind, Currency: "USD", Period: books.Period{Since: "2024-01-01", Until: "2024-06-30"}}).Page().Rows)
			}
			return all
		}
		if seals {
			actAll(t, b, books.BookAct{Close: "2024-06-30"})
		} else {
			write(&book.Close{Date: 20240630}) // as release 0.1.0 does
		}
		before := reports()
		late := actAll(t, b, books.BookAct{Rate: &books.NewRate{Of: "EUR", Worth: "2", In: "USD", Date: "2024-06-30"}})
		if len(late.Warnings) != 1 || strings.Contains(late.Warnings[0], "changes the reports") == seals {
			t.Errorf("seals %v: a late rate warns %q", seals, late.Warnings)
		}
		if !seals {
			if reflect.DeepEqual(before, reports()) {
				t.Error("a rate that release 0.1.0 applied is ignored")
			}
			continue
		}
		revised := actAll(t, b, books.BookAct{Correct: &books.NewCorrection{Ref: "paint", Amount: "6"}}, books.BookAct{YearStart: "07-01"},
			books.BookAct{Plan: &books.NewPlan{Amount: "50", Category: "paint", For: "2025"}},
			books.BookAct{Plan: &books.NewPlan{Amount: "2400", Period: books.Period{Since: "2024-01-01", Until: "2024-12-31"}}})
		if diff := cmp.Diff(before, reports()); diff != "" {
			t.Error(diff)
		}
		year := reportOf(t, b, books.ReportQuestion{Kind: books.BudgetReport, Period: books.Period{Since: "2024-01-01", Until: "2024-12-31"}})
		if last := year.Planned[len(year.Planned)-1]; last.Planned != "2400.00" || !strings.Contains(fmt.Sprint(revised.Warnings), "is closed until") {
			t.Errorf("a budget revised halfway: %+v, %q", last, revised.Warnings)
		}
	}
}

// TestLateBudget checks that the first budget keeps its amount if it is entered after a close, and
// that the next close fixes it.
func TestLateBudget(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	b := books.NewBooks(n.Reader, n.Writer, nil)
	_, err := books.Start(t.Context(), b, books.Setup{NewBook: books.NewBook{Title: "Relief"}, Currency: "USD"}, nil)
	nodetest.Must(t, err)

	for _, step := range []struct{ closed, amount, quarter, year string }{
		{"2024-03-31", "1200", "300.00", "1200.00"},
		{"2024-06-30", "2400", "300.00", "2400.00"},
		{"2024-12-31", "0", "300.00", "2400.00"},
	} {
		actAll(t, b, books.BookAct{Close: step.closed}, books.BookAct{Plan: &books.NewPlan{Amount: step.amount, For: "2024"}})
		for until, want := range map[string]string{"2024-03-31": step.quarter, "2024-12-31": step.year} {
			r := reportOf(t, b, books.ReportQuestion{Kind: books.BudgetReport, Period: books.Period{Since: "2024-01-01", Until: until}})
			if len(r.Planned) != 1 || r.Planned[0].Planned != want {
				t.Errorf("closed on %s, report until %s: got %+v, want %s", step.closed, until, r.Planned, want)
			}
		}
	}
}

func TestAnnualReportOnCashBasis(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	actAll(t, b, post("donation", "100", "2024-01-05"), account("Bills", "liability", "USD/2"),
		books.BookAct{Post: &books.NewTransaction{Debt: "bill", Ref: "B", Amount: "40", Category: "Rent", Date: "2024-12-20"}},
		books.BookAct{Post: &books.NewTransaction{Debt: "repay", Settles: "B", Amount: "30", Date: "2025-01-10"}})

	r := reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Year: "2025", Basis: books.CashBasis})
	lines := strings.Join(annualLines(t, r), "\n")
	for _, want := range []string{"Rent,30.00,0.00,30.00,0.00", "Total cash funds,70.00,0.00,70.00,100.00", "Bills,-10.00,0.00,-10.00,-40.00"} {
		if !strings.Contains(lines, want) || strings.Contains(lines, "differences") {
			t.Errorf("want %q in:\n%s", want, lines)
		}
	}

	var printed strings.Builder
	nodetest.Must(t, r.Page().HTML(&printed))
	for _, want := range []string{"2025 (Draft)", "We spent $30.00 more than we received", "Cash has not been reconciled", `class="chart"`} {
		if !strings.Contains(printed.String(), want) {
			t.Errorf("the printed report lacks %q", want)
		}
	}
}

func TestFirstAnnualReportHasNoComparison(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	actAll(t, b, post("donation", "100", "2024-01-05"))

	for year, want := range map[string]bool{"2024": false, "2025": true} {
		var printed strings.Builder
		nodetest.Must(t, reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Year: year}).Page().HTML(&printed))
		if got := strings.Contains(printed.String(), "the year before"); got != want {
			t.Errorf("%s is compared with the year before: %t, want %t", year, got, want)
		}
	}
}

func TestFirstOpeningBalanceIsBroughtForward(t *testing.T) {
	t.Parallel()
	for opened, want := range map[string]string{"2024-01-04": "500.00", "2024-01-05": "0.00", "2024-06-01": "0.00"} {
		b := treasurytest.New(t).Books
		opening := post("opening", "500", opened)
		opening.Post.To = "Cash"
		actAll(t, b, account("Capital", "equity", "USD/2"), opening, post("donation", "20", "2024-01-05"))

		annual := reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Year: "2024"}).Annual
		at := slices.IndexFunc(annual.Lines, func(l books.AnnualLine) bool { return l.Label == "Brought forward" })
		noted := slices.ContainsFunc(annual.Notes, func(note string) bool { return strings.Contains(note, "is not under") })
		if got := annual.Lines[at].Total; got != want || noted != (want == "0.00") {
			t.Errorf("opened on %s, %s is brought forward, and the notes are %q", opened, got, annual.Notes)
		}
	}
}

func TestCancelledEntryDoesNotBeginTheBook(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"opening", "donation"} {
		b := treasurytest.New(t).Books
		mistake := post(kind, "70", "2023-12-31")
		mistake.Post.Ref = "mistake"
		reversal := books.BookAct{Post: &books.NewTransaction{Type: "correction", Target: "mistake", Date: "2023-12-31"}}
		actAll(t, b, account("Capital", "equity", "USD/2"), mistake, reversal)
		actAll(t, b, post("opening", "500", "2024-01-02"), post("donation", "20", "2024-01-05"))

		lines := annualLines(t, reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Year: "2024"}))
		if !slices.ContainsFunc(lines, func(l string) bool { return strings.HasPrefix(l, "Brought forward,500.00,") }) {
			t.Errorf("after a cancelled %s, the report is %q", kind, lines)
		}
	}
}

func TestOpeningBalanceAtAYearsEndIsBroughtIntoTheNext(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	actAll(t, b, account("Capital", "equity", "USD/2"), post("opening", "500", "2023-12-31"), post("donation", "20", "2024-01-05"))
	lines := annualLines(t, reportOf(t, b, books.ReportQuestion{Kind: books.AnnualReport, Year: "2024"}))
	if !slices.Contains(lines, "Brought forward,500.00,0.00,500.00,0.00") {
		t.Errorf("the report has %q", lines)
	}
}
