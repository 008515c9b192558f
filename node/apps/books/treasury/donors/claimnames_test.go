package donors_test

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestConfirmNames(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	treasurytest.Give(t, y, "A", vault.Person{Name: "MARSH IDA", Address: "3 Mill Lane"})
	treasurytest.Act(t, y, books.BookAct{Post: &books.NewTransaction{Type: "donation", Ref: "B", Amount: "5"}})
	store := bookvault.NewStore(y.Vault)
	confirm := func(names map[string]donors.ClaimName) error {
		return donors.ConfirmNames(t.Context(), y.Books, store, treasurytest.Relief, names)
	}
	ida := donors.ClaimName{First: "Ida", Last: "Marsh", House: "3"}

	treasurytest.ExpectRefusal(t, confirm(map[string]donors.ClaimName{"A": ida, "B": ida}), "with a named donor")
	treasurytest.ExpectRefusal(t, confirm(map[string]donors.ClaimName{"A": ida, "C": ida}), "with a named donor")
	treasurytest.ExpectRefusal(t, confirm(map[string]donors.ClaimName{"A": {Last: "Marsh"}}), "give both")
	treasurytest.ExpectVaultLen(t, y, 1)

	nodetest.Must(t, confirm(map[string]donors.ClaimName{"A": ida}))
	all, err := donors.Read(t.Context(), y.Books, store.Reader, treasurytest.Relief, books.Period{}, nil)
	nodetest.Must(t, err)
	if got := donors.GroupByDonor(all.Gifts)[0].ConfirmedName(); got != ida {
		t.Errorf("confirmed %+v, want %+v", got, ida)
	}
}
