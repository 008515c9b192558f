package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
)

// newCardUser returns a charity whose funds have 300 each in Bank. General owes 20 on Card, and Zakat 40.
func newCardUser(t *testing.T) *importer {
	y := newCharity(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	for fund, owed := range map[string]string{"General": "20", "Zakat": "40"} {
		y.post(books.NewTransaction{Type: "donation", Date: "2025-01-05", Amount: "300", To: "Bank", Fund: fund})
		y.post(books.NewTransaction{Type: "payment", Date: "2025-01-20", Amount: owed, From: "Card", Fund: fund})
	}
	return y
}

func TestInterruptedSplitByBalancesIsFinished(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.openFund("Stripe", "General", "2024-12-31", "60")
	y.openFund("Stripe", "Roof", "2024-12-31", "40")
	y.importOnly("Stripe", statementHeadings+"2025-04-01,Hope Trust,sent,-100.00\n")
	plan := y.plan().edit("sent", "what=transfer", "account=Bank", "fund=all")

	// The smallest share is written first, so an interruption leaves only that one in the book.
	last := books.NewTransaction{Type: "transfer", From: "Stripe", To: "Bank", Fund: "Roof", Amount: "40", Date: "2025-04-01"}
	last.Ref = y.inbox().Groups[0].Lines[0].BankRef + "+2"
	y.post(last)

	nodetest.Must(t, y.bookPlan(plan))
	y.expectTotals(map[string]int64{"Stripe General": 0, "Stripe Roof": 0, "Bank Roof": 40})
}

// newCollector returns a book in which Stripe has 300 for Roof, and 100 for General from a day later.
func newCollector(t *testing.T) *importer {
	y := newDebtor(t)
	y.importOnly("Stripe", statementHeadings+"2025-04-01,Sara Lind,slates,300.00\n2025-04-02,Tom Hale,thanks,100.00\n")
	nodetest.Must(t, y.bookPlan(y.plan().edit("Sara", "what=gift", "fund=Roof").edit("Tom", "what=gift")))
	return y
}

func (y *importer) payOut(date, amount string, changes ...string) error {
	y.t.Helper()
	y.importOnly("Bank", statementHeadings+date+",Stripe,payout,"+amount+"\n")
	return y.bookPlan(y.plan().edit(date, "what=transfer", "account=Stripe").edit(date, changes...))
}

func TestPayoutLeavesTheNewestMoney(t *testing.T) {
	t.Parallel()
	for amount, want := range map[string]map[string]int64{
		"400": {"Stripe General": 0, "Stripe Roof": 0, "Bank Roof": 300},
		"350": {"Stripe General": 50, "Stripe Roof": 0, "Bank Roof": 300},
		"200": {"Stripe General": 100, "Stripe Roof": 100, "Bank Roof": 200},
	} {
		y := newCollector(t)
		nodetest.Must(t, y.payOut("2025-04-10", amount))
		y.expectTotals(want)
	}
}

func TestNextPayoutRepairsAnAmendedGift(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	ref := y.importAnswered("Stripe", statementHeadings+"2025-04-01,Sara Lind,thanks,300\n").Lines[0].Ref
	nodetest.Must(t, y.payOut("2025-04-10", "300"))
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: ref, Fund: "Roof"}})

	y.importAnswered("Stripe", statementHeadings+"2025-04-20,Tom Hale,thanks,40\n")
	nodetest.Must(t, y.payOut("2025-04-30", "40"))
	y.expectTotals(map[string]int64{"Stripe General": 0, "Stripe Roof": 0, "Bank Roof": 300, "Bank General": 5040})
}

func TestPayoutOfSeveralFundsChangesItsDateAsAWhole(t *testing.T) {
	t.Parallel()
	for name, closed := range map[string]string{"open": "", "closed": "2025-04-15"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCollector(t)
			line := y.importOnly("Bank", statementHeadings+"2025-04-10,Stripe,payout,400\n").Lines[0].Ref
			nodetest.Must(t, y.bookPlan(y.plan().edit("payout", "what=transfer", "account=Stripe")))
			y.importOnly("Stripe", statementHeadings+"2025-04-08,Hope Trust,sent,-400\n")
			y.acceptAll()
			if closed != "" {
				y.act(books.BookAct{Close: closed})
			}

			warnings := y.warningsOf(books.BookAct{Correct: &books.NewCorrection{Ref: line, Date: "2025-04-20"}})
			if !strings.Contains(warnings, "the whole statement line gets the new date") {
				t.Errorf("the warnings are %q", warnings)
			}
			y.expectTotals(map[string]int64{"Stripe General": 0, "Stripe Roof": 0, "Bank Roof": 300})
			y.expectInbox("")

			entries, err := y.Revealer().Search(t.Context(), books.EntriesQuestion{BookQuestion: relief}, nil)
			nodetest.Must(t, err)
			var days []string
			for _, e := range entries.Entries {
				if e.Type == book.Transfer && !e.Reversed {
					days = append(days, e.Date.String())
				}
			}
			if got := strings.Join(days, " "); got != "2025-04-20 2025-04-20" {
				t.Errorf("the transfers are dated %s", got)
			}
		})
	}
}

func TestPartOfASplitLineKeepsItsDateAndAmount(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importSplit()
	for _, change := range []books.NewCorrection{{Ref: line, Date: "2025-03-08"}, {Ref: line, Amount: "150"}} {
		_, err := y.checker().Act(t.Context(), books.BookAct{Book: "Relief", Correct: &change}, nil)
		if err == nil || !strings.Contains(err.Error(), "cannot change alone") {
			t.Errorf("%+v: %v", change, err)
		}
	}
}

func TestPayoutWaitsForMoneyThatTheBookLacks(t *testing.T) {
	t.Parallel()
	y := newCollector(t)
	if err := y.payOut("2025-04-10", "450"); err == nil {
		t.Fatal("the payout overdraws Stripe")
	}
	nodetest.Must(t, y.payOut("2025-04-10", "450", "fund=General"))
	y.expectTotals(map[string]int64{"Stripe General": -50, "Stripe Roof": 0})
}

func TestPayoutFollowsItsWaitingGifts(t *testing.T) {
	t.Parallel()
	y := newCollector(t)
	y.importOnly("Stripe", statementHeadings+"2025-04-03,Ida Voss,tiles,50\n")
	if err := y.payOut("2025-04-10", "400"); err == nil {
		t.Fatal("the payout is split before an earlier gift has its fund")
	}
	y.answer("tiles", model.Answer{What: model.AsGift, Fund: "Roof"})
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Stripe General": 0, "Stripe Roof": 50})
}

func TestCardBillLeavesTheNewestPurchases(t *testing.T) {
	t.Parallel()
	y := newCardUser(t)
	y.post(books.NewTransaction{Type: "payment", Date: "2025-02-10", Amount: "500", From: "Card", Fund: "General"})
	y.importOnly("Bank", statementHeadings+"2025-02-20,Plastic Ltd,bill,-60\n")
	y.answer("Plastic", model.Answer{What: model.AsTransfer, Account: "Card"})
	y.expectTotals(map[string]int64{"Card General": 500, "Card Zakat": 0, "Bank General": 280, "Bank Zakat": 260})

	y.importOnly("Card", statementHeadings+"2025-02-21,,Payment received thank you,60\n")
	y.acceptFirst("1 candidates")
	y.expectTotals(map[string]int64{"Card": 500})
}

func TestCardRefundIsARefund(t *testing.T) {
	t.Parallel()
	y := newCardUser(t)
	bought := y.importAnswered("Card", statementHeadings+"2025-03-01,Rice Shop,for zakat,-30\n").Lines[0].Ref
	const refund = statementHeadings + "2025-03-05,Rice Shop,refund,10\n"
	y.importOnly("Card", refund)
	y.answer("refund", model.Answer{Settles: bought})
	y.expectTotals(map[string]int64{"Aid Zakat": 60, "Card Zakat": 60, "Bank Zakat": 300, "Gifts": 600})

	y.importOnly("Card", statementHeadings+"2025-04-05,Rice Shop,refund,10\n")
	y.expectInbox("1 refund") // and not a transfer, like the half of the earlier one that is in this account

	y.undo("Card", refund)
	y.expectTotals(map[string]int64{"Aid Zakat": 70, "Card Zakat": 70, "Bank Zakat": 300})
}
