package treasury_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
)

// memberName returns one of 676 different names.
func memberName(n int) string { return fmt.Sprintf("Pat%c Lind%c", 'a'+n%26, 'a'+n/26%26) }

func TestFiftyStandingOrdersTakeTwoActions(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	load := func(month int) {
		file := statementHeadings
		for n := range 50 {
			file += fmt.Sprintf("2025-%02d-01,%s,STANDING ORDER %d,10\n", month, memberName(n), 100*month+n)
		}
		y.importOnly("Bank", file)
	}

	load(4)
	if names := y.inbox().Groups[0].Names; len(names) != 50 {
		t.Errorf("the set shows %d names", len(names))
	}
	y.decide(treasury.Decisions{Accept: y.expectInbox("50"), Change: model.Answer{What: model.AsGift}})

	load(5)
	y.decide(treasury.Decisions{Accept: y.expectInbox("50 gift, Gifts, General"), Change: model.Answer{Remember: model.RememberPayee}})
	load(6)
	y.expectInbox("")

	// One typed gift stops them all, and matching it releases them.
	y.enter("typed", "2025-06-30", "10", "General")
	load(7)
	y.expectInbox("50 candidates")
	y.answer(memberName(7), model.Answer{Settles: "typed"})
	y.expectInbox("")

	y.enter("uncleared", "2025-07-30", "10", "General")
	load(8)
	y.decide(treasury.Decisions{Accept: y.expectInbox("50 candidates"), Change: model.Answer{Settles: model.None}})
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Gifts": 5*500 + 10})
}

func TestStripeGiftsTakeAnAnswerForEachCampaign(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()
	y := newDebtor(t)
	funds := map[string]string{"Spring appeal": "General", "Slates": "Roof", "Ramadan": "Zakat", "Website": "General"}
	campaigns := slices.Sorted(maps.Keys(funds))
	load := func(month int) {
		var file strings.Builder
		file.WriteString(exportHeadings["Stripe"])
		for n := range 2000 {
			fmt.Fprintf(&file, "txn_%[1]d_%[2]d,2025-%02[1]d-%02[3]d 10:00:00,usd,50.00,1.00,49.00,charge,ch_%[1]d_%[2]d,ch_%[1]d_%[2]d,%[4]s,%[5]s\n",
				month, n, 1+n/100, campaigns[n%4], memberName(n))
		}
		fmt.Fprintf(&file, "txn_%[1]d,2025-%02[1]d-25 10:00:00,usd,-98000.00,0.00,-98000.00,payout,po_%[1]d,,STRIPE PAYOUT,\n", month)
		y.importOnly("Stripe", file.String())
	}

	load(4)
	for actions := 0; y.inbox().Waiting > 0; actions++ {
		if actions == 5 {
			t.Fatalf("lines still wait:\n%.2000s", y.plan())
		}
		g := y.inbox().Groups[0]
		a := model.Answer{What: model.AsGift, Fund: funds[g.Shared], Remember: model.RememberText}
		if g.Lines[0].Units < 0 {
			a = model.Answer{What: model.AsTransfer, Account: "Bank", Remember: model.RememberText}
		}
		y.decide(treasury.Decisions{Accept: []string{g.ID}, Change: a})
	}
	load(5)
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Stripe": 0, "Bank Roof": 49_000, "Bank Zakat": 49_000, "Gifts": 200_000})
}

func TestChequeCannotBeRemembered(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"CHEQUE", "Cheque presented", "Scheck Nr."} {
		y := newDebtor(t)
		y.importOnly("Bank", textHeadings+"2025-04-01,"+text+" 101,-7\n")
		y.expectWaiting(y.plan().edit(text, "what=payment", "remember=yes"), "cannot be remembered")
		y.answerLine(text, model.AsPayment)

		y.importOnly("Bank", textHeadings+"2025-05-01,"+text+" 102,-7\n")
		y.expectInbox("1")
	}
}

func TestRememberedPaymentOfABillWaitsForTheNextBill(t *testing.T) {
	t.Parallel()
	y := newDebtCharity(t)
	y.withPayee("Cleanco", books.NewTransaction{Debt: books.DebtBill, Ref: "B1", Date: "2025-03-01", Amount: "200"})
	y.importOnly("Bank", statementHeadings+"2025-03-03,Cleanco,INV 12,-200\n")
	y.answer("Cleanco", model.Answer{Settles: "B1", Remember: model.RememberPayee})

	y.importOnly("Bank", statementHeadings+"2025-04-03,Cleanco,INV 13,-200\n")
	y.expectTotals(map[string]int64{"Bills": 0, "Bank": -200})
}

func TestUnknownCampaignStopsARule(t *testing.T) {
	t.Parallel()
	for _, heading := range []string{"Campaign", "campaign (metadata)"} {
		y := newDebtor(t)
		headings := "Date,Name,Description,Amount,Fund," + heading + "\n"
		y.importOnly("Bank", headings+"2025-03-01,Ann,Donation,11,,General\n")
		y.answer("Ann", model.Answer{What: model.AsGift, Remember: model.RememberText})

		y.importOnly("Bank", headings+"2025-04-01,Bob,Donation,500,,Spire appeal\n2025-04-02,Cy,Donation,7,Roof,Spring\n")
		y.expectTotals(map[string]int64{"Gifts General": 11, "Gifts Roof": 7})
	}
}

func TestSuggestionNeedsEarlierLinesThatAgree(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	for month, c := range []struct{ suggested, fund string }{{"1", "Roof"}, {"1 gift, Gifts, Roof", "General"}, {"1", "Roof"}} {
		y.importOnly("Bank", fmt.Sprintf("%s2025-%02d-01,Ann Lee,thanks,%[2]d\n", statementHeadings, 1+month))
		y.decide(treasury.Decisions{Accept: y.expectInbox(c.suggested), Change: model.Answer{What: model.AsGift, Fund: c.fund}})
	}
}
