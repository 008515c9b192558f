package books_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest/treasurytest"
)

// reportSummary returns a report's basis and lines, and names the optional parts that it has.
func reportSummary(r *books.BookReport) []string {
	all := []string{r.Basis}
	for _, l := range r.Lines {
		all = append(all, strings.Join(strings.Fields(fmt.Sprint(l.What, " ", l.Of, " ", l.Amount)), " "))
	}
	if r.Currency != "" {
		all = append(all, "in "+r.Currency.Name())
	}
	if r.Annual != nil {
		all = append(all, "annual accounts")
	}
	if r.Guessed != nil {
		all = append(all, fmt.Sprint("guessed ", r.Guessed))
	}
	for _, l := range r.GuessedDebts {
		all = append(all, "perhaps owed "+l.Ref)
	}
	return all
}

func TestReportKinds(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	// The payment names a payee, but neither bill does, so reports must guess which bill it pays.
	unlinked := books.NewTransaction{
		Type:      "payment",
		Ref:       "paid",
		Date:      "2025-04-01",
		Amount:    "30",
		From:      "Cash",
		To:        "Bills",
		Fund:      "General",
		Recipient: "Landlord",
	}
	actAll(t, b,
		account("Bills", "payable", "USD/2"),
		post("donation", "100", "2025-01-10"),
		spend("10", "food", "2025-02-01"),
		debtAct(books.DebtBill, "rent", "2025-03-01", "30", "rent"),
		debtAct(books.DebtBill, "heat", "2025-03-02", "30", "heat"),
		books.BookAct{Post: &unlinked},
	)

	tests := []struct {
		name     string
		question books.ReportQuestion
		want     []string
	}{
		{
			"receipts count a bill when it is paid",
			books.ReportQuestion{Kind: books.ReceiptsReport},
			[]string{
				"cash", "opening 0.00", "received Gifts 100.00", "paid Aid -10.00", "paid Bills -30.00",
				"closing 60.00", "we owe Bills -30.00", "after debts 30.00", "guessed [paid]",
			},
		},
		{
			"income counts a bill when it is due",
			books.ReportQuestion{Kind: books.IncomeReport},
			[]string{"accrual", "opening 0.00", "received Gifts 100.00", "spent Aid -70.00", "closing 30.00"},
		},
		{
			"spending is by category, and ends with what is left and owed",
			books.ReportQuestion{Kind: books.SpendingReport},
			[]string{
				"accrual", "spent food 10.00", "spent heat 30.00", "spent rent 30.00",
				"left 60.00", "we owe Bills -30.00", "after debts 30.00",
			},
		},
		{
			"a period leaves out later entries",
			books.ReportQuestion{Kind: books.IncomeReport, Period: books.Period{Until: "2025-01-31"}},
			[]string{"accrual", "opening 0.00", "received Gifts 100.00", "closing 100.00"},
		},
		{
			"a currency adds the totals of all funds",
			books.ReportQuestion{Kind: books.IncomeReport, Period: books.Period{Until: "2025-01-31"}, Currency: "USD"},
			[]string{
				"accrual", "opening 0.00", "received Gifts 100.00", "closing 100.00",
				"opening 0.00", "received Gifts 100.00", "closing 100.00", "in USD",
			},
		},
		{
			"the owed report lists the debts that only a guess settles",
			books.ReportQuestion{Kind: books.OwedReport},
			[]string{"accrual", "we owe Bills 30.00", "guessed [paid]", "perhaps owed rent"},
		},
		{
			"a converted owed report leaves those debts out",
			books.ReportQuestion{Kind: books.OwedReport, Currency: "USD"},
			[]string{"accrual", "we owe Bills 30.00", "in USD", "guessed [paid]"},
		},

		{
			"annual accounts on the accrual basis need no guess",
			books.ReportQuestion{Kind: books.AnnualReport, Year: "2025", Basis: books.AccrualBasis},
			[]string{"accrual", "annual accounts"},
		},
		{
			"annual accounts on the cash basis name their guesses",
			books.ReportQuestion{Kind: books.AnnualReport, Year: "2025", Basis: books.CashBasis},
			[]string{"cash", "annual accounts", "guessed [paid]"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// The order of the accounts depends on their random IDs.
			got := reportSummary(reportOf(t, b, tt.question))
			slices.Sort(got)
			slices.Sort(tt.want)
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("report (-want +got):\n%s", diff)
			}
		})
	}

	for kind, want := range map[string]string{"profit": `there is no report "profit"`, books.BudgetReport: "nothing is planned"} {
		q := books.ReportQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Kind: kind}
		if _, err := b.Report(t.Context(), q, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s report: got %v, want a refusal with %q", kind, err, want)
		}
	}
}
