package treasury_test

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
)

const lateDecember = balanceHeadings + "2024-12-29,Ida Voss,500.00,600.00\n2024-12-30,Elm Hall,-20.00,580.00\n"

// skipAll skips every waiting line.
func (y *importer) skipAll() {
	y.t.Helper()
	plan := map[string]model.Answer{}
	for _, g := range y.inbox().Groups {
		for _, l := range g.Lines {
			plan[l.BankRef] = model.Answer{What: model.AsSkipped}
		}
	}
	y.decide(treasury.Decisions{Rows: plan})
}

// newDecemberCharity returns a book whose Bank is reconciled to 100.00 on 20 December 2024.
func newDecemberCharity(t *testing.T) *importer {
	y := newRoofCharity(t)
	y.start(balanceHeadings + "2024-12-02,Ann Reed,25.00,105.00\n2024-12-20,Tom Hale,-5.00,100.00\n")
	y.reconcile()
	return y
}

func TestSkippedLinesWithholdAgreement(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ file, finding string }{
		"balances":    {lateDecember, "2 skipped lines of 480.00 USD"},
		"no balances": {statementHeadings + "2024-12-29,Ida Voss,,500\n2024-12-30,Elm Hall,,-20\n", ""},
		"balance in January": {
			lateDecember + "2025-01-03,Kim King,1.00,581.00\n2025-01-04,Kim King,-1.00,580.00\n", "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDecemberCharity(t)
			y.act(books.BookAct{Close: "2024-12-31"})
			y.importOnly("Bank", c.file)
			y.skipAll()
			y.expectYearEnd("100.00 [] 100.00 false")

			y.enter("legacy", "2025-01-01", "500", "General")
			y.enter("shop", "2025-01-01", "-20", "General")
			y.act(assertion("Bank", "2025-01-31", "580"))
			y.expectYearEnd("580.00 between -480.00 [] 100.00 false")
			y.expectWarnings(books.Days{Until: 20241231}, c.finding)
			y.expectWarnings(books.Days{}, "")
		})
	}
}

func TestSkippedLinesAreAFindingUntilEntered(t *testing.T) {
	t.Parallel()
	y := newDecemberCharity(t)
	y.importOnly("Bank", lateDecember)
	y.skipAll()
	y.expectWarnings(books.Days{}, "Enter that money by hand")
	y.expectWarnings(books.Days{Until: 20241220}, "")

	y.act(assertion("Bank", "2024-12-30", "100")) // the statement says otherwise
	y.expectYearEnd("100.00 [] 100.00 false")

	y.enter("both", "2024-12-30", "480", "General")
	y.act(assertion("Bank", "2024-12-30", "580"))
	y.expectWarnings(books.Days{}, "")
	y.expectYearEnd("580.00 [] 580.00 true")
}

func TestLaterStatementYieldsToAGapAtTheYearEnd(t *testing.T) {
	t.Parallel()
	y := newDecemberCharity(t)
	y.importAnswered("Bank", balanceHeadings+"2024-12-29,Ida Voss,5.00,165.00\n2024-12-30,Elm Hall,-20.00,145.00\n")
	y.enter("late", "2025-01-10", "60", "General")
	y.act(assertion("Bank", "2025-01-31", "145"))
	y.expectYearEnd("145.00 between -60.00 [] 85.00 false")
}
