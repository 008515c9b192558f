package treasury_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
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
				if locked && !named {
					if !errors.Is(err, treasury.ErrNameNeedsVault) {
						t.Errorf("a name that cannot be stored: got %v", err)
					}
					continue
				}
				nodetest.Must(t, err)
				if published := strings.Contains(string(done.Payload), "Amina Haddad"); published != named {
					t.Errorf("locked %v, named %v: wrote %s", locked, named, done.Payload)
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
