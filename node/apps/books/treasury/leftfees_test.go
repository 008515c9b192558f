package treasury_test

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// newFeeCharity returns a book with an imported gift of 50 and its fee of 1, and the references of both.
func newFeeCharity(t *testing.T) (y *importer, gift, fee string) {
	y = newRoofCharity(t)
	lines := y.importAnswered("Bank", chargeHeadings+chargeRow("2025-03-20", "Ann Reed", 50, 1)).Lines
	return y, lines[0].Ref, lines[1].Ref
}

func TestLineAnsweredAgainLeavesNoFeeBehind(t *testing.T) {
	t.Parallel()
	y, gift, fee := newFeeCharity(t)
	answer := func(fund string) error {
		line := y.waiting("Ann")[0]
		row := model.Answer{What: model.AsGift, Who: "Ann Reed", Fund: fund, Seen: line.Seen()}
		_, err := y.tryDeciding(treasury.Decisions{Rows: map[string]model.Answer{line.BankRef: row}})
		return err
	}

	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: gift, Cancel: true}})
	treasurytest.ExpectRefusal(t, answer("Roof"), fee)

	nodetest.Must(t, answer("General"))
	move := books.NewCorrection{Ref: books.NextVersion(gift), Fund: "Roof"}
	_, err := y.Correct(t.Context(), treasury.Correction{BookQuestion: relief, Changes: move}, nil)
	nodetest.Must(t, err)
	y.expectTotals(map[string]int64{"Bank Roof": 49, "Bank General": 0})
}

func TestTypedReplacementLeavesNoFeeBehind(t *testing.T) {
	t.Parallel()
	y, gift, _ := newFeeCharity(t)
	for _, writer := range []*treasury.Treasury{y.Treasury, {Books: y.Books}} {
		typed := &books.NewTransaction{Type: "donation", Date: "2025-03-20", Amount: "50", To: "Bank", Fund: "Roof", SameAs: gift}
		_, err := writer.Write(t.Context(), books.BookAct{Book: "Relief", Post: typed}, nil)
		treasurytest.ExpectRefusal(t, err, "its fee would stay")
	}
}

func TestGiftAndFeeMoveWithoutAShortfall(t *testing.T) {
	t.Parallel()
	y, gift, _ := newFeeCharity(t)
	for _, fund := range []string{"Roof", "General"} {
		done, err := y.Correct(t.Context(), treasury.Correction{BookQuestion: relief, Changes: books.NewCorrection{Ref: gift, Fund: fund}}, nil)
		nodetest.Must(t, err)
		if shortfalls := y.checked(books.Days{}).Shortfalls; len(shortfalls)+len(done.Breaches) > 0 {
			t.Errorf("moving to %s: got %+v and %+v", fund, shortfalls, done.Breaches)
		}
		gift = done.Ref
	}
}
