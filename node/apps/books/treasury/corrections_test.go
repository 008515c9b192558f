package treasury_test

import (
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

func TestMovedGiftNamesItsFee(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	lines := y.importAnswered("Bank", "Date,Name,Gross,Fee,Net\n2025-03-20,Ann Reed,50.00,-1.00,49.00\n2025-03-21,Tom Hale,20.00,0.00,20.00\n").Lines

	got := y.warningsOf(books.BookAct{Correct: &books.NewCorrection{Ref: lines[0].Ref, Fund: "Roof"}})
	if !strings.Contains(got, "fees stay in General: entry "+lines[1].Ref) {
		t.Errorf("the warnings are %q", got)
	}
	if got := y.warningsOf(books.BookAct{Correct: &books.NewCorrection{Ref: lines[2].Ref, Fund: "Roof"}}); strings.Contains(got, "fees") {
		t.Errorf("a gift without a fee has the warnings %q", got)
	}
}
