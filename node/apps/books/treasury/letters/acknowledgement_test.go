package letters_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestReceiptOfAmendedGiftNamesEarlierReceipts(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	for _, ref := range []string{"G", "H"} {
		gift := &books.NewTransaction{Type: "donation", Amount: "77", Ref: ref, Date: "2025-06-20", Donor: "Tom Reed", Named: true}
		treasurytest.Act(t, y, books.BookAct{Post: gift})
	}
	treasurytest.Act(t, y, books.BookAct{Correct: &books.NewCorrection{Ref: "G", Amount: "70"}})
	treasurytest.Act(t, y, books.BookAct{Correct: &books.NewCorrection{Ref: "G/2", Amount: "71"}})

	single, err := y.Letters().Acknowledge(t.Context(), books.TraceQuestion{BookQuestion: treasurytest.Relief, Ref: "G/3"}, nil)
	nodetest.Must(t, err)
	mailed, err := y.Letters().Mailing(t.Context(), treasurytest.Relief, books.Period{}, nil)
	nodetest.Must(t, err)
	receipts := append(mailed.Donors[0].Gifts, single)
	if len(receipts) != 3 {
		t.Fatalf("got %d receipts, want 3", len(receipts))
	}

	for _, receipt := range receipts {
		var printed strings.Builder
		nodetest.Must(t, receipt.Page().HTML(&printed))
		notes := strings.Join(receipt.Page().Notes, " ")
		for _, text := range []string{notes, printed.String()} {
			if got := strings.Contains(text, "replaces any earlier receipt for it (no. 1, 3)"); got != (receipt.Gift.Ref == "G/3") {
				t.Errorf("the receipt for %s says %q", receipt.Gift.Ref, text)
			}
		}
	}
}
