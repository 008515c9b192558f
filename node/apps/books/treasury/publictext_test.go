package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestPublicTextCannotRepeatThePrivateName(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	const name = "Mrs Amina Haddad"
	expectRefusal := func(what string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "private name") || strings.Contains(err.Error(), "Amina") {
			t.Errorf("%s: got %v", what, err)
		}
	}

	for _, gift := range []books.NewTransaction{
		{Purpose: "Gift from Amina Haddad"},
		{Purpose: "HADDAD, Amína"},
		{Purpose: "Amina Haddad’s gift"},
		{Ref: "amina-haddad-1"},
	} {
		gift.Type = "donation"
		gift.Amount = "5"
		_, err := y.Act(t.Context(), books.BookAct{Book: "Relief", Post: &gift}, treasury.Private{Donor: &vault.Person{Name: name}}, nil)
		expectRefusal(gift.Purpose+gift.Ref, err)

		gift.Donor = name
		_, err = y.ActUnnamed(t.Context(), books.BookAct{Book: "Relief", Batch: []books.BookAct{{Post: &gift}}}, nil)
		expectRefusal("a batch", err)
	}
	treasurytest.ExpectVaultLen(t, y, 0)

	published := &books.NewTransaction{Type: "donation", Ref: "public", Amount: "5", Donor: name, Named: true, Purpose: name}
	private := &books.NewTransaction{Type: "donation", Ref: "private", Amount: "5", Donor: name, Purpose: "Amina’s well"}
	_, err := y.ActUnnamed(t.Context(), books.BookAct{Book: "Relief", Batch: []books.BookAct{{Post: published}, {Post: private}}}, nil)
	nodetest.Must(t, err)

	correct := func(changes books.NewCorrection, newName *string) error {
		_, err := y.Correct(t.Context(), treasury.Correction{BookQuestion: relief, Changes: changes, Name: newName}, nil)
		return err
	}
	expectRefusal("a corrected purpose", correct(books.NewCorrection{Ref: "private", Purpose: new(name)}, nil))
	expectRefusal("a reason", correct(books.NewCorrection{Ref: "private", Cancel: true, Reason: name}, nil))
	expectRefusal("a new name", correct(books.NewCorrection{Ref: "private", Amount: "6", Reason: "Tom Reed gave 6"}, new("Tom Reed")))
	nodetest.Must(t, correct(books.NewCorrection{Ref: "public", Cancel: true, Reason: name}, nil))
}
