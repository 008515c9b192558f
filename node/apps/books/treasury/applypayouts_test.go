package treasury_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
)

// newCollector returns a book in which two gifts wait in Stripe, whose statement lists no payouts.
func newCollector(t *testing.T) *importer {
	y := newDebtor(t)
	y.review("Stripe", statementHeadings+"2025-04-01,Sara Lind,slates,300.00\n2025-04-02,Tom Hale,thanks,100.00\n")
	return y
}

// answerGifts gives the first gift of [newCollector] to Roof, and the second to General.
func answerGifts(p *planTable) *planTable {
	return p.edit("Sara", "what=gift", "fund=Roof").edit("Tom", "what=gift")
}

func TestUntouchedPayoutRowFollowsWaitingGifts(t *testing.T) {
	t.Parallel()
	for amount, want := range map[string]map[string]int64{
		"400.00": {"Stripe General": 0, "Stripe Roof": 0, "Bank Roof": 300},
		"200.00": {"Stripe General": 50, "Stripe Roof": 150, "Bank Roof": 150},
	} {
		y := newCollector(t)
		y.review("Bank", statementHeadings+"2025-04-10,Stripe Payments UK,STRIPE,"+amount+"\n")
		nodetest.Must(t, y.bookPlan(answerGifts(y.planWithoutGuesses())))
		y.expectTotals(want)
	}
}

// Nothing may depend on whether an account looks like a provider's.
func TestUntouchedTransferRowOverdrawsNoFund(t *testing.T) {
	t.Parallel()
	for name, earlier := range map[string]books.NewTransaction{
		"a top-up":   {Type: "transfer", From: "Bank", To: "Stripe", Amount: "10"},
		"a purchase": {Type: "payment", From: "Stripe", To: "Aid", Amount: "10"},
	} {
		for _, amount := range []string{"50.00", "200.00", "390.00"} {
			t.Run(name+" and "+amount, func(t *testing.T) {
				t.Parallel()
				y := newCollector(t)
				earlier := earlier
				earlier.Fund = "General"
				earlier.Date = "2025-04-03"
				y.post(earlier)
				y.review("Bank", statementHeadings+"2025-04-10,Stripe Payments UK,STRIPE,"+amount+"\n")

				nodetest.Must(t, y.bookPlan(answerGifts(y.planWithoutGuesses())))
				if totals := y.totals(); totals["Stripe General"] < 0 || totals["Stripe Roof"] < 0 {
					t.Errorf("the totals are %v", totals)
				}
			})
		}
	}
}

func TestBothEndsOfATransferFollowWaitingMoney(t *testing.T) {
	t.Parallel()
	for fund, want := range map[string]map[string]int64{
		"General": {"Savings General": 9000, "Savings Roof": 0},
		"Roof":    {"Savings General": 3000, "Savings Roof": 6000},
	} {
		y := newDebtor(t)
		y.act(books.BookAct{Account: &books.NewAccount{Label: "Savings", Class: "holding", Asset: "USD/2"}})
		y.review("Bank", statementHeadings+"2025-04-03,Lottery,grant,10000.00\n2025-04-10,,TO SAVINGS,-9000.00\n")
		y.review("Savings", statementHeadings+"2025-04-10,,FROM BANK,9000.00\n")

		nodetest.Must(t, y.bookPlan(y.planWithoutGuesses().edit("Lottery", "what=gift", "fund="+fund)))
		y.expectTotals(want)
	}
}

// newSaver returns a book with Savings, in which Bank holds 5,000 for General and 5,000 for Roof.
func newSaver(t *testing.T) *importer {
	y := newDebtor(t)
	y.openFund("Bank", "Roof", "2024-12-31", "5000")
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Savings", Class: "holding", Asset: "USD/2"}})
	return y
}

func TestTransferDoesNotSpendAGiftThatKeepsWaiting(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	y.review("Bank", statementHeadings+"2025-04-03,Lottery,grant,3000.00\n2025-04-10,,TO SAVINGS,-6000.00\n")
	y.review("Savings", statementHeadings+"2025-04-10,,FROM BANK,6000.00\n")
	y.expectWaiting(y.planWithoutGuesses(), "still waiting")
	y.expectTotals(map[string]int64{"Bank General": 5000})
}

func TestTransferIntoAnAccountFollowsThePayersEarlierPayments(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	y.review("Savings", statementHeadings+"2025-04-10,,FROM BANK,3000.00\n")
	y.review("Bank", statementHeadings+"2025-04-03,Landlord,rent,-4000.00\n")
	plan := y.planWithoutGuesses().edit("FROM BANK", "what=transfer", "account=Bank", "fund=General")
	y.expectWaiting(plan, "no rule says") // The rent has no answer yet.
	y.expectTotals(map[string]int64{"Savings General": 0})

	nodetest.Must(t, y.bookPlan(plan.edit("FROM BANK", "fund=").edit("Landlord", "what=payment")))
	y.expectTotals(map[string]int64{"Savings General": 500, "Savings Roof": 2500})
}

func TestImportsFundDoesNotFillATransferThatItCannotPay(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	text := statementHeadings + "2025-04-10,,TO SAVINGS,-8000.00\n"
	y.bookFilePlan("Bank", text, y.filePlan("Bank", text).edit("SAVINGS", "what=transfer", "account=Savings", "fund="))
	y.expectTotals(map[string]int64{"Savings General": 4000, "Savings Roof": 4000})
}

func TestTransferFollowsMoneyThatIsListedAfterItOnTheSameDay(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	y.review("Bank", statementHeadings+"2025-04-10,,TO SAVINGS,-12000.00\n2025-04-10,Lottery,grant,10000.00\n")
	y.review("Savings", statementHeadings+"2025-04-10,,FROM BANK,12000.00\n")
	nodetest.Must(t, y.bookPlan(y.planWithoutGuesses().edit("Lottery", "what=gift", "fund=Roof")))
	y.expectTotals(map[string]int64{"Savings General": 3000, "Savings Roof": 9000})
}

func TestCardBillWarnsOrWaitsIfItsFundDoesNotOweIt(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	y.review("Bank", statementHeadings+"2025-02-10,Barclaycard,DD,-40.00\n")
	plan := y.planWithoutGuesses().edit("Barclaycard", "what=transfer", "account=Card")
	warnings := strings.Join(y.decide(treasury.Decisions{Plan: plan.answers(t)}).Warnings, "\n")
	if !strings.Contains(warnings, "more than the book owes on Card") {
		t.Errorf("the warnings are %q", warnings)
	}

	y.post(books.NewTransaction{Type: "payment", From: "Card", To: "Aid", Fund: "Roof", Date: "2025-03-04", Amount: "300"})
	y.review("Card", statementHeadings+"2025-03-08,Slate Shop,refund,100.00\n")
	y.review("Bank", statementHeadings+"2025-04-10,Barclaycard,DD,-200.00\n")
	y.expectWaiting(y.planWithoutGuesses().edit("Barclaycard", "what=transfer", "account=Card", "fund=General"), "still waiting")
}

func TestExchangeWarnsIfItsEndsNameDifferentFunds(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Euros", Class: "holding", Asset: "EUR/2"}})
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Euro equity", Class: "equity", Asset: "EUR/2"}})
	y.review("Bank", statementHeadings+"2025-04-10,Wise,sold,-50.00\n")
	y.review("Euros", statementHeadings+"2025-04-10,Wise,bought,45.00\n")

	plan := y.planWithoutGuesses().
		edit("sold", "what=exchange", "account=Euros", "settles=45").
		edit("bought", "what=exchange", "account=Bank", "settles=50", "fund=Roof")
	warnings := strings.Join(y.decide(treasury.Decisions{Plan: plan.answers(t)}).Warnings, "\n")
	if !strings.Contains(warnings, "booked from its other end already, in the fund") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestBankLineMayNotOverdrawAFundOfAnEmptiedProvider(t *testing.T) {
	t.Parallel()
	for name, giftsFirst := range map[string]bool{"after the gifts": true, "in one plan with them": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCollector(t)
			if giftsFirst {
				nodetest.Must(t, y.bookPlan(answerGifts(y.planWithoutGuesses())))
			}
			y.review("Bank", statementHeadings+"2025-04-10,SPUK LTD,credit,400.00\n")
			plan := y.planWithoutGuesses().edit("SPUK", "what=transfer", "account=Stripe")
			if !giftsFirst {
				answerGifts(plan)
			}
			y.expectWaiting(plan, "it empties Stripe")

			nodetest.Must(t, y.bookPlan(plan.edit("SPUK", "fund=")))
			y.expectTotals(map[string]int64{"Stripe General": 0, "Stripe Roof": 0})
		})
	}
}

func TestPayoutRowWaitsIfItsGiftHasMovedToAnotherFund(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	gift := books.NewTransaction{Type: "donation", Ref: "G", From: "Gifts", To: "Stripe", Fund: "General", Date: "2025-04-01", Amount: "300"}
	y.post(gift)
	y.post(books.NewTransaction{Type: "fee", From: "Stripe", To: "Aid", Fund: "General", Date: "2025-04-01", Amount: "6"})
	y.review("Bank", statementHeadings+"2025-04-10,Stripe Payments UK,STRIPE,294.00\n")
	plan := y.planWithoutGuesses().edit("STRIPE", "what=transfer", "account=Stripe")

	// The fee stays behind, so General is below zero already.
	y.post(books.NewTransaction{Type: "correction", Target: "G", Date: "2025-04-01"})
	gift.Ref = "G2"
	gift.Fund = "Roof"
	y.post(gift)
	y.expectWaiting(plan, "it empties Stripe")
}

func TestPartialPayoutWarnsIfItOverdrawsAFund(t *testing.T) {
	t.Parallel()
	y := newCollector(t)
	y.review("Bank", statementHeadings+"2025-04-10,SPUK LTD,credit,200.00\n")
	plan := answerGifts(y.planWithoutGuesses()).edit("SPUK", "what=transfer", "account=Stripe")
	warnings := strings.Join(y.decide(treasury.Decisions{Plan: plan.answers(t)}).Warnings, "\n")
	if !strings.Contains(warnings, "takes more from General") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestRegisterOffersAllFundsForAnUnrecognisedPayout(t *testing.T) {
	t.Parallel()
	y := newCollector(t)
	nodetest.Must(t, y.bookPlan(answerGifts(y.planWithoutGuesses())))
	y.review("Bank", statementHeadings+"2025-04-10,SPUK LTD,credit,400.00\n")

	r, err := y.Treasury.ReadRegister(t.Context(), treasury.RegisterQuestion{BookQuestion: relief})
	nodetest.Must(t, err)
	row := r.Waiting[0]
	if !row.OffersAllFunds() || row.Fund != "General" {
		t.Errorf("the row has the fund %q, and offers all funds: %v", row.Fund, row.OffersAllFunds())
	}

	answerWith := func(fund string) error {
		fromStripe := classify.Category{What: model.AsTransfer, Account: "Stripe"}
		rows := map[string]treasury.RowAnswer{row.BankRef: {Seen: row.Seen, Category: fromStripe, Fund: fund}}
		_, err := y.tryDeciding(treasury.Decisions{Rows: rows})
		return err
	}
	if answerWith("General") == nil {
		t.Fatal("the payout is booked from General alone")
	}
	nodetest.Must(t, answerWith(treasury.AllFunds))
	y.expectTotals(map[string]int64{"Stripe General": 0, "Stripe Roof": 0})
}

func TestCardBillWithTheDefaultFundFollowsItsPurchases(t *testing.T) {
	t.Parallel()
	for name, inOnePlan := range map[string]bool{"in one plan": true, "answered later": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.openFund("Bank", "Roof", "2024-12-31", "500")
			y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
			y.review("Card", statementHeadings+"2025-03-04,Slate Shop,order,-300.00\n2025-03-14,Paper Shop,order,-50.00\n")
			y.review("Bank", statementHeadings+"2025-04-10,Barclaycard,DD,-350.00\n")

			plan := y.planWithoutGuesses().edit("Barclaycard", "what=transfer", "account=Card")
			if !inOnePlan {
				y.expectWaiting(plan, "still waiting")
			}
			nodetest.Must(t, y.bookPlan(plan.edit("Shop", "what=payment").edit("Slate", "fund=Roof")))
			y.expectTotals(map[string]int64{"Bank Roof": 200, "Card Roof": 0, "Card General": 0})
		})
	}
}

func TestFeeOfASplitGiftGoesToItsLargestPart(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ isReversed, feeWaits bool }{
		"as written":     {},
		"reversed":       {isReversed: true},
		"fee afterwards": {feeWaits: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.review("Stripe", "id,Type,Source,Amount,Fee,Net,Currency,Created (UTC),Available On (UTC),Description,Customer Name\n"+
				"txn_1,charge,ch_1,300.00,6.00,294.00,usd,2025-04-01 10:00,2025-04-01 10:00,Donation,Sara Lind\n")
			plan := y.planWithoutGuesses().edit("300.00", "what=gift", "fund=Roof")
			first := plan.rowsWith("300.00")[0]
			second := slices.Clone(first)
			*plan.cell(first, "amount") = "200.00"
			*plan.cell(second, "amount") = "100.00"
			*plan.cell(second, "fund") = "General"
			plan.rows = append(plan.rows, second)
			if c.isReversed {
				slices.Reverse(plan.rows)
			}

			if c.feeWaits {
				y.expectWaiting(plan.edit("-6.00", "what=later"), "later")
				plan.edit("-6.00", "what=fee")
			}
			nodetest.Must(t, y.bookPlan(plan))
			y.expectTotals(map[string]int64{"Stripe Roof": 194, "Stripe General": 100})
		})
	}
}
