package treasury_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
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
	y.expectWaiting(disputed, "another kind or fund")

	plan := y.planWithoutGuesses()
	plan.edit("sent", "what=transfer", "account=Stripe", "fund=General", "settles=")
	plan.edit("arrived", "what=transfer", "account=Bank", "fund=General", "settles=")
	nodetest.Must(t, y.bookPlan(plan))
	y.expectTotals(map[string]int64{"Bank": 4930, "Stripe": 70})
	y.expectInbox("")
}

func TestEndsOfATransferMustAgreeOnItsFund(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.review("Bank", statementHeadings+"2025-04-01,Hope Trust,sent,-70.00\n")
	y.review("Stripe", statementHeadings+"2025-04-02,Hope Trust,arrived,70.00\n")
	y.expectWaiting(y.planWithoutGuesses().edit("sent", "fund=Roof").edit("arrived", "fund=General"), "another kind or fund")
}

func TestTransferUsesUpNoThirdLine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	y.review("Bank", statementHeadings+"2025-03-24,Paint Shop,paint,-85.00\n2025-03-26,Card Services,bill,-85.00\n")
	y.review("Card", statementHeadings+"2025-03-04,Corner Store,food,-85.00\n2025-03-27,,Payment received thank you,85.00\n")

	plan := y.planWithoutGuesses().edit("food", "what=payment").edit("Services", "what=transfer", "account=Card", "fund=")
	y.expectWaiting(plan, "no rule says")
	y.expectTotals(map[string]int64{"Bank": 4915, "Card": 0})
}

func TestRowWarnsOfWhatItCannotSay(t *testing.T) {
	t.Parallel()
	warningsOf := func(y *importer, p *planTable) string {
		return strings.Join(y.decide(treasury.Decisions{Plan: p.answers(t)}).Warnings, "\n")
	}

	y := newDebtor(t)
	y.review("Bank", statementHeadings+"2025-04-01,Northern Water,part,-70.00\n")
	if got := warningsOf(y, y.planWithoutGuesses().edit("part", "settles=W", "fund=Roof")); !strings.Contains(got, "the fund of the debt") {
		t.Errorf("with another fund than the debt's: %q", got)
	}

	y = newLetter(t)
	y.review("Bank", statementHeadings+"2025-03-01,Ann Reed,cheque,60.00\n2025-03-05,Ann Reed,unpaid,-60.00\n")
	if got := warningsOf(y, y.planWithoutGuesses().edit("unpaid", "what=refund", "settles=I1")); !strings.Contains(got, "stays paid") {
		t.Errorf("with the refund of an invoice: %q", got)
	}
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

func TestInterruptedSplitByBalancesIsFinished(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.openFund("Stripe", "General", "2024-12-31", "60")
	y.openFund("Stripe", "Roof", "2024-12-31", "40")
	y.review("Stripe", statementHeadings+"2025-04-01,Hope Trust,sent,-100.00\n")
	plan := y.planWithoutGuesses().edit("sent", "what=transfer", "account=Bank", "fund=")

	// Parts are written in reverse, so an interruption leaves only the last ones in the book.
	funds, err := y.Books.Balance(t.Context(), relief, nil)
	nodetest.Must(t, err)
	last := books.NewTransaction{Type: "transfer", From: "Stripe", To: "Bank", Fund: "Roof", Amount: "40", Date: "2025-04-01"}
	isFund := func(label string) func(books.BookFund) bool {
		return func(f books.BookFund) bool { return f.Label == label }
	}
	if slices.IndexFunc(funds.Funds, isFund("Roof")) < slices.IndexFunc(funds.Funds, isFund("General")) {
		last.Fund, last.Amount = "General", "60"
	}
	last.Ref = y.inbox().Groups[0].Lines[0].BankRef + "+2"
	y.post(last)

	nodetest.Must(t, y.bookPlan(plan))
	y.expectTotals(map[string]int64{"Stripe General": 0, "Stripe Roof": 0, "Bank Roof": 40})
}
