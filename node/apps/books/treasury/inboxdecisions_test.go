package treasury_test

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest/treasurytest"
)

func TestInvalidDecisionsBookNothing(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importOnly("Bank", statementHeadings+"2025-03-01,Kim King,,20\n")
	group := []string{y.inbox().Groups[0].ID}
	zakat := model.Answer{What: model.AsGift, Account: "Gifts", Fund: "Zakat"}

	_, err := y.tryDeciding(treasury.Decisions{Reject: group})
	treasurytest.ExpectRefusal(t, err, "no match to reject")
	_, err = y.tryDeciding(treasury.Decisions{Accept: group, Change: zakat, Parts: []model.Answer{zakat}})
	treasurytest.ExpectRefusal(t, err, "no other change")
	y.expectTotals(map[string]int64{"Bank": 0})

	y.decide(treasury.Decisions{Accept: group, Change: zakat})
	y.expectTotals(map[string]int64{"Bank Zakat": 20})
	if _, err := y.Letters().Statement(t.Context(), relief, "Kim King", books.Period{}, nil); err != nil {
		t.Errorf("the gift lacks the bank's name for its donor: %v", err)
	}
}
