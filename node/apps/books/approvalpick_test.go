package books_test

import (
	"testing"

	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

func TestPickedApprovalAsksAboutOpenBills(t *testing.T) {
	t.Parallel()
	b := newBuilderBook(t)
	b.approveSpending("Best Builders", "95")
	approval := b.check("alice").Proposed[0].ID.String()[:records.ShortBallot]
	line := b.importLine("2026-02-01", "95")

	if err := b.settle(approval); err == nil {
		t.Fatal("the line was booked as new spending, although its payee's bills are open")
	}
	b.expectSpending("95.00")

	// This rules the bills out. The line still waits, because it is above the approval limit.
	if err := b.answer(line, model.Answer{What: model.AsPayment, Settles: model.None}); err != nil {
		nodetest.Must(t, b.settle(approval))
	}
	b.expectSpending("190.00")
	b.expect(2, 0)
}
