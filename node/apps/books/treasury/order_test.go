package treasury_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestPublishedOrder checks that the book does not reveal the bank's order within a day.
func TestPublishedOrder(t *testing.T) {
	t.Parallel()
	deriver, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	booked := func(lines []string) (refs []string) {
		y, q := treasurytest.New(t), books.BookQuestion{Book: "Relief"}
		treasurytest.AddCatchAlls(t, y)
		file := strings.NewReader("date,payee,amount\n" + strings.Join(lines, "\n"))
		out, err := y.Import(t.Context(), treasury.Importing{BookQuestion: q, Account: "Cash"}, file, bank.Mapping{}, &deriver, nil)
		nodetest.Must(t, err)
		var units []int64
		err = y.Books.Transactions(t.Context(), books.TransactionsQuestion{BookQuestion: q}, nil, func(one *books.BookTransaction) error {
			i := slices.IndexFunc(out.Lines, func(l model.ImportedLine) bool { return l.Ref == one.Ref })
			refs, units = append(refs, one.Ref), append(units, out.Lines[i].Units)
			return nil
		})
		nodetest.Must(t, err)
		if want := []int64{3000, 2000, 2000, 2000, 2000, 2000, 2000, -500, -700, 9000}; !slices.Equal(units, want) {
			t.Fatalf("booked %v, want %v", units, want)
		}
		return refs
	}
	var lines []string
	for _, name := range []string{"Abel", "Berg", "Cruz", "Diaz", "Egan", "Falk"} {
		lines = append(lines, "2026-12-01,"+name+",20.00")
	}
	lines = append(lines, "2026-12-01,Gray,-7.00", "2026-12-01,Holm,30.00", "2026-12-01,Ito,-5.00", "2026-12-02,Jung,90.00")
	if equalGifts := booked(lines)[1:7]; !slices.IsSorted(equalGifts) {
		t.Errorf("equal gifts are not in the order of their references: %q", equalGifts)
	}
}

func TestPlanBooksAProvidersGiftsBeforeTheBanksPayments(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Stripe", chargeHeadings+chargeRow("2025-04-03", "Sara Lind", 300, 6)+
		"txn_2,payout,po_2,-294.00,0.00,-294.00,usd,2025-04-06 10:00,2025-04-06 10:00,STRIPE PAYOUT,\n")
	y.importOnly("Bank", statementHeadings+
		"2025-04-02,Ann Reed,thanks,10.00\n"+
		"2025-04-07,Stripe,STRIPE,294.00\n"+
		"2025-04-20,Slate Ltd,tiles,-200.00\n")

	plan := y.plan()
	plan.edit("-294.00", "account=Bank")
	plan.edit("Stripe STRIPE", "what=transfer", "account=Stripe")
	plan.edit("Ann", "what=gift")
	plan.edit("Sara", "what=gift", "fund=Roof")
	plan.edit("tiles", "what=payment", "fund=Roof")
	nodetest.Must(t, y.bookPlan(plan))
	y.expectTotals(map[string]int64{"Bank Roof": 94, "Stripe": 0})
	if findings := y.findings(); strings.Contains(findings, "overspent") {
		t.Errorf("the findings are %q", findings)
	}
}
