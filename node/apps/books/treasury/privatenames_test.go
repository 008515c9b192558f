package treasury_test

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func giftOf(donor string, named bool) *books.NewTransaction {
	return &books.NewTransaction{Type: "donation", Amount: "5", Donor: donor, Named: named}
}

func TestNamesArePublishedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	for _, locked := range []bool{false, true} {
		if locked {
			y.Vault = nil
		}
		for _, named := range []bool{false, true} {
			for _, a := range []books.BookAct{
				{Post: giftOf("Amina Haddad", named)},
				{Post: &books.NewTransaction{Type: "payment", Amount: "1", Recipient: "Amina Haddad", Named: named}},
				{Pledge: &books.NewPromise{Amount: "9", Donor: "Amina Haddad", Named: named}},
			} {
				a.Book = "Relief"
				done, err := y.ActUnnamed(t.Context(), a, nil)
				nodetest.Must(t, err)
				published := strings.Contains(string(done.Payload), "Amina Haddad")
				warned := strings.Contains(strings.Join(done.Warnings, "\n"), "1 name was not stored")
				if published != named || warned != (locked && !named) {
					t.Errorf("locked %v, named %v: wrote %s with the warnings %q", locked, named, done.Payload, done.Warnings)
				}
			}
		}
	}
}

func TestRepeatedBatchStoresEachNameOnce(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	header := uuid.Must(uuid.NewUUID())
	for range 2 {
		batch := []books.BookAct{{Header: &header, Post: giftOf("Amina Haddad", false)}}
		_, err := y.ActUnnamed(t.Context(), books.BookAct{Book: "Relief", Batch: batch}, nil)
		nodetest.Must(t, err)
	}
	if n, err := y.Vault.Len(); n != 1 || err != nil {
		t.Errorf("the vault has %d entries (%v), want 1", n, err)
	}
	_, err := treasurytest.Activity(t.Context(), y.Books, y.Vault, books.BookQuestion{Book: "Relief"}, "amina haddad")
	nodetest.Must(t, err)
}
