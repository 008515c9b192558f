package treasury_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// A gift that is corrected after the close stays in its year, however the correction is made.
func TestCorrectedGiftKeepsItsYear(t *testing.T) {
	t.Parallel()
	tom := treasury.Private{Donor: &vault.Person{Name: "Tom Reed"}}
	for name, correct := range map[string]func(y *importer){
		"in one step": func(y *importer) { y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "G4", Amount: "12"}}) },
		"twice": func(y *importer) {
			y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "G4", Amount: "13"}})
			y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "G4/2", Amount: "12"}})
		},
		"by hand": func(y *importer) {
			y.act(books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "10"}}) // covers the reversal
			y.act(books.BookAct{Post: &books.NewTransaction{Type: "correction", Target: "G4"}})
			_, err := y.Act(y.t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "12", Ref: "G4/2"}}, tom, nil)
			nodetest.Must(y.t, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y, year := newImporter(t), books.Period{Since: "2025-01-01", Until: "2025-12-31"}
			_, err := y.Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "21", Ref: "G4", Date: "2025-06-20"}}, tom, nil)
			nodetest.Must(t, err)
			// Cash refuses overdrafts, so after this payment the reversal cannot come first.
			y.act(books.BookAct{Post: &books.NewTransaction{Type: "payment", Amount: "10", Date: "2025-07-01"}})
			y.act(books.BookAct{Close: year.Until})
			correct(y)

			given, err := y.Letters().MailMerge(t.Context(), relief, year, nil)
			nodetest.Must(t, err)
			if len(given.Givers) != 1 || given.Givers[0].Totals[0].Balance != "12.00" || given.Givers[0].Gifts[0].Date != 20250620 {
				t.Errorf("donors of 2025: %+v", given.Givers)
			}
			later, err := y.Letters().Statement(t.Context(), relief, "Tom Reed", books.Period{Since: "2026-01-01"}, nil)
			if nodetest.Must(t, err); len(later.Gifts) > 0 {
				t.Errorf("later gifts: %+v", later.Gifts)
			}
			closed, err := y.Books.Statement(t.Context(), books.StatementQuestion{BookQuestion: relief, Period: year, Of: "Cash"}, nil)
			if nodetest.Must(t, err); closed.Totals[0].Closing != "11.00" {
				t.Errorf("the closed year changed: %+v", closed.Totals)
			}
		})
	}
}

func TestMovedGiftTakesItsFee(t *testing.T) {
	t.Parallel()
	for name, file := range map[string]string{
		"with IDs": chargeHeadings + chargeRow("2025-03-20", "Ann Reed", 50, 1) + chargeRow("2025-03-20", "Tom Hale", 20, 2),
		"without IDs": "Date,Name,Gross,Fee,Net\n" +
			"2025-03-20,Ann Reed,50.00,-1.00,49.00\n2025-03-20,Tom Hale,20.00,-2.00,18.00\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newRoofCharity(t)
			gift := y.importAnswered("Bank", file).Lines[0]
			move := treasury.Correction{BookQuestion: relief, Changes: books.NewCorrection{Ref: gift.Ref, Fund: "Roof"}}

			locked := treasury.Treasury{Books: y.Books}
			if _, err := locked.Correct(t.Context(), move, nil); err == nil || !strings.Contains(err.Error(), "fee") {
				t.Fatalf("without the vault: got %v", err)
			}
			_, err := y.Correct(t.Context(), move, nil)
			nodetest.Must(t, err)
			y.expectTotals(map[string]int64{"Bank Roof": 49, "Bank General": 18})
		})
	}
}

func TestMovedGiftLeavesOtherFees(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.importOnly("Bank", statementHeadings+"2025-03-20,Ann Reed,thanks,50\n2025-03-20,,Service charge,-2\n")
	y.acceptAll()
	found, err := books.Search(t.Context(), y.Books, books.EntriesQuestion{BookQuestion: relief}, nil)
	nodetest.Must(t, err)
	gift := found.Entries[slices.IndexFunc(found.Entries, func(e books.BookEntry) bool { return e.Type == "donation" })]

	_, err = y.Correct(t.Context(), treasury.Correction{BookQuestion: relief, Changes: books.NewCorrection{Ref: gift.Ref, Fund: "Roof"}}, nil)
	nodetest.Must(t, err)
	y.expectTotals(map[string]int64{"Bank Roof": 50, "Bank General": -2})
}
