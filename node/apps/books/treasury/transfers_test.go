package treasury_test

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
)

func TestBothEndsOfATransferCountOnce(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Bank", statementHeadings+"2025-04-01,Hope Trust,sent,-70.00\n")
	y.importOnly("Stripe", statementHeadings+"2025-04-02,Hope Trust,arrived,70.00\n")

	plan := y.plan()
	plan.edit("sent", "what=transfer", "account=Stripe", "fund=General", "settles=")
	plan.edit("arrived", "what=transfer", "account=Bank", "fund=General", "settles=")
	nodetest.Must(t, y.bookPlan(plan))
	y.expectTotals(map[string]int64{"Bank": 4930, "Stripe": 70})
	y.expectInbox("")
}

// The statements that have the other ends come later, so the two lines must not be taken for one transfer.
func TestTransfersOfTwoMonthsStayApart(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Bank", statementHeadings+"2025-04-01,Hope Trust,sent,-70.00\n")
	y.importOnly("Stripe", statementHeadings+"2025-05-02,Hope Trust,arrived,70.00\n")
	y.expectWaiting(y.plan().
		edit("sent", "what=transfer", "account=Stripe", "fund=General").
		edit("arrived", "what=transfer", "account=Bank", "fund=General"), "may be the same money")

	y.expectWaiting(y.plan(), "may be the same money")

	nodetest.Must(t, y.bookPlan(y.plan().edit("Hope Trust", "settles=none")))
	y.expectTotals(map[string]int64{"Bank": 4860, "Stripe": 140})
}

func TestRuleTakesNoTransferOfAnotherMonth(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Bank", statementHeadings+"2025-04-01,Hope Trust,sent,-70.00\n2025-06-01,Hope Trust,sent,-70.00\n")
	y.importOnly("Stripe", statementHeadings+"2025-04-02,Hope Trust,arrived,70.00\n")
	plan := y.plan().edit("sent", "what=transfer", "account=Stripe", "fund=General")
	nodetest.Must(t, y.bookPlan(plan.edit("arrived", "what=transfer", "account=Bank", "fund=General", "remember=yes")))

	y.importOnly("Stripe", statementHeadings+"2025-05-02,Hope Trust,arrived,70.00\n")
	y.expectWaiting(y.plan(), "may be the same money")
}

func TestEndsOfATransferMustAgreeOnItsFund(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Bank", statementHeadings+"2025-04-01,Hope Trust,sent,-70.00\n")
	y.importOnly("Stripe", statementHeadings+"2025-04-02,Hope Trust,arrived,70.00\n")
	y.expectWaiting(y.plan().
		edit("sent", "what=transfer", "account=Stripe", "fund=Roof").
		edit("arrived", "what=transfer", "account=Bank", "fund=General"), "its other end is booked in the fund")
}

func TestTransferUsesUpNoThirdLine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	y.importOnly("Bank", statementHeadings+"2025-03-24,Paint Shop,paint,-85.00\n2025-03-26,Card Services,bill,-85.00\n")
	y.importOnly("Card", statementHeadings+"2025-03-04,Corner Store,food,-85.00\n2025-03-27,,Payment received thank you,85.00\n")

	plan := y.plan().edit("food", "what=payment").edit("Services", "what=transfer", "account=Card", "fund=")
	y.expectWaiting(plan, "no rule says")
	y.expectTotals(map[string]int64{"Bank": 4915, "Card": 0})
}

func TestTransferCorrectsAMistakenOtherEnd(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	payment := y.importAnswered("Bank", statementHeadings+"2025-04-01,Hope Trust,sent,-70.00\n").Lines[0].Ref
	y.importOnly("Stripe", statementHeadings+"2025-04-02,Hope Trust,arrived,70.00\n")

	y.expectWaiting(y.plan().edit("arrived", "what=transfer", "account=Bank", "fund=General"), "may be the same money")
	nodetest.Must(t, y.bookPlan(y.plan().edit("arrived", "settles="+payment)))
	y.expectTotals(map[string]int64{"Bank": 4930, "Stripe": 70, "Aid": 430})
}

func TestCardBillCorrectsATransferToAnotherAccount(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	mistaken := y.importOnly("Bank", statementHeadings+"2025-03-26,,sent,-85.00\n").Lines[0].Ref
	nodetest.Must(t, y.bookPlan(y.plan().edit("sent", "what=transfer", "account=Stripe", "fund=General")))
	y.importOnly("Card", statementHeadings+"2025-03-04,Corner Store,food,-85.00\n2025-03-27,,received,85.00\n")

	plan := y.plan().edit("food", "what=payment").edit("received", "what=transfer", "account=Bank")
	y.expectWaiting(plan, "may be the same money")
	nodetest.Must(t, y.bookPlan(y.plan().edit("received", "settles="+mistaken)))
	y.expectTotals(map[string]int64{"Bank": 4915, "Stripe": 0, "Card": 0})
	y.expectInbox("")
}

// The second payout would fit the money that the first is about to take.
func TestPayoutFollowsAnEarlierOne(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importAnswered("Stripe", statementHeadings+"2025-03-01,Ann Lee,thanks,50.00\n")
	y.importOnly("Bank", statementHeadings+"2025-04-01,,first,90.00\n2025-05-01,,second,20.00\n")

	plan := y.plan()
	for _, text := range []string{"first", "second"} {
		plan.edit(text, "what=transfer", "account=Stripe", "fund=all")
	}
	y.expectWaiting(plan, "it will follow them")
	y.expectTotals(map[string]int64{"Stripe": 50})
}

func TestExchangeCountsOnce(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Euros", Class: "holding", Asset: "EUR/2"}})
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Euro equity", Class: "equity", Asset: "EUR/2"}})
	y.importOnly("Bank", textHeadings+"2025-04-10,Converted 55.00 USD to 45.00 EUR,-55.00\n")
	y.importOnly("Euros", textHeadings+"2025-04-11,Converted 55.00 USD to 45.00 EUR,45.00\n")

	nodetest.Must(t, y.bookPlan(y.plan().edit("Converted", "accept=yes")))
	y.expectTotals(map[string]int64{"Bank": 4945, "Euros": 45})
}
