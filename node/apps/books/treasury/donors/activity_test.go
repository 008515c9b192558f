package donors_test

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestRenameMovesOneGiftToAKnownDonor(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	q := treasurytest.Relief
	ida := vault.Person{Name: "Ida Marsh", Address: "3 Mill Lane"}
	treasurytest.Give(t, y, "A", ida)
	treasurytest.Give(t, y, "B", vault.Person{Name: "Tom Reed"})
	treasurytest.Give(t, y, "C", vault.Person{Name: "Tom Reed"})

	rename := func(ref, name string) error {
		_, err := y.Correct(t.Context(), treasury.Correction{BookQuestion: q, Changes: books.NewCorrection{Ref: ref}, Name: &name}, nil)
		return err
	}
	if err := rename("D", "Ida Marsh"); err == nil {
		t.Error("an entry that the book lacks was renamed")
	}
	treasurytest.ExpectVaultLen(t, y, 3)

	nodetest.Must(t, rename("B", "marsh, ida"))
	list, err := y.Donors(t.Context(), q, books.Period{}, nil)
	nodetest.Must(t, err)
	if list.Gifts[1].Donor != ida || list.Gifts[2].Donor.Name != "Tom Reed" {
		t.Errorf("got the gifts %+v", list.Gifts)
	}
	tom, err := treasurytest.Activity(t.Context(), y.Books, y.Vault, q, "Tom Reed")
	nodetest.Must(t, err)
	if len(tom.Transactions) != 1 {
		t.Errorf("the former donor has %d gifts, want 1", len(tom.Transactions))
	}
}
