package letters_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestSavingStationeryErasesTheOld(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	store := bookvault.NewStore(y.Vault)
	save := func(s letters.Stationery) error {
		return letters.SaveStationery(t.Context(), y.Books, store, treasurytest.Relief, s)
	}
	want := letters.Stationery{Address: "4 Hill Street\nSampletown", Signatory: "Tom Reed"}

	nodetest.Must(t, save(letters.Stationery{Address: "3 Mill Lane", Role: "Chair"}))
	nodetest.Must(t, save(want))
	treasurytest.ExpectRefusal(t, save(letters.Stationery{Message: strings.Repeat("a", vault.MaxNotes)}), "cannot be stored")
	treasurytest.ExpectVaultLen(t, y, 1)

	b, err := y.Books.Balance(t.Context(), treasurytest.Relief, nil)
	nodetest.Must(t, err)
	if got, err := letters.ReadStationery(store.Reader, b); err != nil || got != want {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
}
