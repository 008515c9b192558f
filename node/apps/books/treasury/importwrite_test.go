package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestOvertakenImportKeepsNoNames(t *testing.T) {
	t.Parallel()
	const row = "2025-03-01,Kim King,roof,20\n"
	y := newImporter(t)
	local := y.Books.(*books.Local)
	y.Books = overtakenBooks{local}

	_, err := y.try(treasury.Importing{}, bank.Mapping{}, row)
	treasurytest.ExpectRefusal(t, err, "has changed")
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		if strings.Contains(e.Person.Name+e.Person.Notes, "Kim King") {
			t.Errorf("the vault keeps the entry %q", e.Person.Name)
		}
	}

	y.Books = local
	y.expect(treasury.Importing{}, row, "booked gift General")
}
