package treasury_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

const chargeHeadings = "id,Type,Source,Amount,Fee,Net,Currency,Created (UTC),Available On (UTC),Description,Customer Name\n"

// chargeRow returns a row for [chargeHeadings]. Its amounts are whole dollars.
func chargeRow(date, who string, amount, fee int) string {
	return fmt.Sprintf("txn_%[1]d,charge,ch_%[1]d,%[1]d.00,%[2]d.00,%[3]d.00,usd,%[4]s 10:00,%[4]s 10:00,Charge,%[5]s\n",
		amount, fee, amount-fee, date, who)
}

// newTypistOfGift returns a book with a typed gift of 1000 for Roof, and with 50 of General, both in Stripe.
func newTypistOfGift(t *testing.T, donor string) *importer {
	y := newDebtor(t)
	y.openFund("Stripe", "General", "2024-12-31", "50")
	gift := &books.NewTransaction{Type: "donation", From: "Gifts", To: "Stripe", Fund: "Roof", Date: "2025-04-05", Amount: "1000"}
	_, err := y.Act(t.Context(), books.BookAct{Book: "Relief", Post: gift}, treasury.Private{Donor: &vault.Person{Name: donor}}, nil)
	nodetest.Must(t, err)
	return y
}

func TestFeeOfATypedGiftHasItsFund(t *testing.T) {
	t.Parallel()
	earlier := chargeRow("2025-04-01", "Tom Hale", 100, 2)
	for name, c := range map[string]struct {
		donor, earlier string
		general        int64
	}{
		"a similar name":                   {"S Lind", "", 50},
		"a similar name after another fee": {"S Lind", earlier, 148},
		"the same name after another fee":  {"Sara Lind", earlier, 148},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newTypistOfGift(t, c.donor)
			y.importOnly("Stripe", chargeHeadings+c.earlier+chargeRow("2025-04-05", "Sara Lind", 1000, 20))
			typed := y.waiting("Sara")[0].Candidates[0].Ref
			nodetest.Must(t, y.bookPlan(y.plan().edit("Tom", "what=gift").edit("Sara", "settles="+typed)))
			y.expectTotals(map[string]int64{"Stripe Roof": 980, "Stripe General": c.general})
		})
	}
}

func TestFeeWaitsForAGiftThatMayBeTyped(t *testing.T) {
	t.Parallel()
	y := newTypistOfGift(t, "S Lind")
	y.importOnly("Stripe", chargeHeadings+chargeRow("2025-04-05", "Sara Lind", 1000, 20))
	plan := y.plan()
	y.expectWaiting(plan.edit("Sara", "what=later"), "later")
	y.expectInbox("1; 1 follows")

	nodetest.Must(t, y.bookPlan(plan.edit("Sara", "what=gift", "settles=none")))
	y.expectTotals(map[string]int64{"Stripe Roof": 1000, "Stripe General": 1030})
}

func TestFeeOfSeveralInvoicesGoesToTheLargest(t *testing.T) {
	t.Parallel()
	for _, picked := range []string{"I1,I2", "I2, I1"} {
		t.Run(picked, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.withPayee("Yoga Club", books.NewTransaction{Debt: books.DebtInvoice, From: "Hire", Ref: "I1", Date: "2025-04-01", Amount: "30"})
			larger := &books.NewTransaction{Debt: books.DebtInvoice, From: "Hire", Ref: "I2", Fund: "Roof", Date: "2025-04-02", Amount: "70"}
			payee := treasury.Private{Recipient: &vault.Person{Name: "Yoga Club"}}
			_, err := y.Act(t.Context(), books.BookAct{Book: "Relief", Post: larger}, payee, nil)
			nodetest.Must(t, err)
			y.importOnly("Stripe", chargeHeadings+chargeRow("2025-04-04", "Yoga Club", 100, 2))

			nodetest.Must(t, y.bookPlan(y.plan().edit("Yoga", "settles="+picked)))
			y.expectTotals(map[string]int64{"Stripe Roof": 68, "Stripe General": 30})
		})
	}
}

func TestRunningTotalIsNotRefundedTwice(t *testing.T) {
	t.Parallel()
	const rows = "Transaction ID,Date,Name,Amount,Amount Refunded\nch_1,2025-04-02,Bob Ray,100.00,%d.00\n"
	for _, answeredFirst := range []bool{true, false} {
		y := newDebtor(t)
		y.importOnly("Stripe", fmt.Sprintf(rows, 20))
		if answeredFirst {
			y.addCatchAlls()
		}
		y.importOnly("Stripe", fmt.Sprintf(rows, 45))
		y.decide(treasury.Decisions{Rule: &classify.Rule{Says: "Bob Ray", Way: classify.CameIn, Answer: asGift}})

		if left := y.waiting(""); len(left) != 1 || !strings.Contains(left[0].Why, "running total") {
			t.Errorf("these lines wait: %+v", left)
		}
	}
}
