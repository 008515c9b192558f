package taxclaim_test

import (
	"errors"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestOnlyRealClaimsAreRecordedOrWithdrawn(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	q := treasurytest.Relief
	treasurytest.Give(t, y, "A", vault.Person{Name: "Ida Marsh"}) // without a declaration
	store := bookvault.NewStore(y.Vault)
	scheme := &taxclaim.Scheme{Name: "Test", Currency: "USD", Date: "2006", Columns: [][2]string{{"Amount", "amount"}}}

	draft, err := taxclaim.Draft(t.Context(), y.Books, store.Reader, q, books.Period{}, scheme, nil)
	nodetest.Must(t, err)
	_, err = taxclaim.Record(t.Context(), store, draft, draft.Digest)
	treasurytest.ExpectRefusal(t, err, "has no gifts")
	_, err = taxclaim.Withdraw(t.Context(), y.Books, store, q, 1)
	treasurytest.ExpectRefusal(t, err, "no recorded claim 1")
	treasurytest.ExpectVaultLen(t, y, 1)

	if _, err := taxclaim.Withdraw(t.Context(), y.Books, bookvault.NewStore(nil), q, 1); !errors.Is(err, vault.ErrNoVault) {
		t.Errorf("without a vault: %v", err)
	}
}
