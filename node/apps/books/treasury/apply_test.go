package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
)

// expectWaiting books a plan, and checks why it fails.
func (y *importer) expectWaiting(p *planTable, why string) {
	y.t.Helper()
	if err := y.bookPlan(p); err == nil || !strings.Contains(err.Error(), why) {
		y.t.Errorf("the error is %v, want %q, for:\n%s", err, why, p)
	}
}

func TestRowWaitsWithAReason(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		amount  string
		changes []string
		typed   *books.NewTransaction // It is typed in after the plan is written.
		why     string
	}{
		"an empty row":              {"-70.00", nil, nil, "no rule says"},
		"a row for later":           {"-70.00", []string{"what=later"}, nil, "later"},
		"income from gifts":         {"70.00", []string{"what=income", "account=Gifts"}, nil, "name one of: Hire"},
		"several funds, none named": {"70.00", []string{"what=gift", "fund="}, nil, "several fit"},
		"an entry typed meanwhile": {
			"-70.00", []string{"what=payment"},
			&books.NewTransaction{Type: "payment", From: "Bank", Date: "2025-04-01", Amount: "70"}, "its row did not show",
		},
		"a bill typed meanwhile": {
			"-70.00", []string{"what=payment"},
			&books.NewTransaction{Debt: books.DebtBill, Date: "2025-03-20", Amount: "90"}, "may pay a debt",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.review("Bank", statementHeadings+"2025-04-01,Ace Print,order,"+c.amount+"\n")
			plan := y.planWithoutGuesses().edit("order", c.changes...)
			if c.typed != nil {
				y.withPayee("Ace Print", *c.typed)
			}

			before := y.transactions()
			y.expectWaiting(plan, c.why)
			if y.transactions() != before {
				t.Error("the line is booked")
			}
		})
	}
}

func TestBothEndsOfATransferCountOnce(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.review("Bank", statementHeadings+"2025-04-01,Hope Trust,sent,-70.00\n")
	y.review("Stripe", statementHeadings+"2025-04-02,Hope Trust,arrived,70.00\n")

	disputed := y.planWithoutGuesses().edit("sent", "what=payment", "account=Aid", "settles=")
	y.expectWaiting(disputed, "another row disagrees")

	plan := y.planWithoutGuesses()
	plan.edit("sent", "what=transfer", "account=Stripe", "fund=General", "settles=")
	plan.edit("arrived", "what=transfer", "account=Bank", "fund=General", "settles=")
	nodetest.Must(t, y.bookPlan(plan))
	y.expectTotals(map[string]int64{"Bank": 4930, "Stripe": 70})
	y.expectInbox("")
}

func TestSplitRowsMayBeFormattedAsMoney(t *testing.T) {
	t.Parallel()
	for _, amounts := range [][2]string{{"-$30.00", "-$40.00"}, {"(30.00)", "($40.00)"}} {
		y := newDebtor(t)
		y.review("Bank", statementHeadings+"2025-04-01,Ace Print,order,-70.00\n")
		plan := y.planWithoutGuesses().edit("order", "what=payment", "category=ink", "amount="+amounts[0])
		second := append([]string{}, plan.rows[0]...)
		*plan.cell(second, "amount") = amounts[1]
		*plan.cell(second, "category") = "paper"
		plan.rows = append(plan.rows, second)

		nodetest.Must(t, y.bookPlan(plan))
		y.expectTotals(map[string]int64{"Bank": 4930})
	}
}

func TestCardBillFollowsWaitingPurchases(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.openFund("Bank", "Roof", "2024-12-31", "500")
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	y.review("Card", statementHeadings+
		"2025-03-01,Builders Depot,slates,-85.00\n"+
		"2025-04-01,,Payment received from Bank,85.00\n")
	y.review("Bank", statementHeadings+"2025-04-01,,Transfer to Card,-85.00\n")

	nodetest.Must(t, y.bookPlan(y.planWithoutGuesses().edit("slates", "what=payment", "fund=Roof")))
	y.expectTotals(map[string]int64{"Bank Roof": 415, "Card Roof": 0, "Card General": 0})
}
