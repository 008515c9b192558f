package treasury_test

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestTreasury: a treasurer finds all that one person gave, and nobody else can tell that it was one.
func TestTreasury(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	give := func(amount string, of treasury.Private) (*books.BookActed, error) {
		return y.Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: amount}}, of, nil)
	}
	amina := &vault.Person{Name: "Amina Haddad", City: "Sampletown"}
	first, err := give("12.50", treasury.Private{Donor: amina, Papers: []vault.Person{{Name: "receipt.pdf", Number: "00ff"}}})
	nodetest.Must(t, err)
	if len(first.Warnings) != 1 || !strings.Contains(first.Warnings[0], "no other entry has this amount") {
		t.Errorf("warnings %q", first.Warnings)
	}
	_, err = give("12.50", treasury.Private{Donor: &vault.Person{Name: "haddad, amina"}})
	nodetest.Must(t, err)
	_, err = give("12.50", treasury.Private{Donor: &vault.Person{Name: "Ben Ito"}})
	nodetest.Must(t, err)
	_, err = y.Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "payment", Amount: "1"}}, treasury.Private{Recipient: amina}, nil)
	nodetest.Must(t, err)

	before, err := y.Vault.Len()
	nodetest.Must(t, err)
	if _, err := y.Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "payment", Amount: "99"}}, treasury.Private{Recipient: amina}, nil); err == nil {
		t.Error("what is not there was paid")
	}
	if after, err := y.Vault.Len(); err != nil || after != before {
		t.Errorf("what is refused left %d entries, %v", after-before, err)
	}

	of, err := treasurytest.Activity(t.Context(), y.Books, y.Vault, books.BookQuestion{Book: "Relief"}, "amina haddad")
	nodetest.Must(t, err)
	var refs []string
	public := map[string]bool{}
	for _, one := range of.Transactions {
		refs = append(refs, one.Ref)
		public[one.Donor+one.Recipient] = true
	}
	if strings.Join(refs, " ") != "1 2 4" || len(public) != 3 {
		t.Errorf("found %q under %d IDs, want 1, 2 and 4 under one each", refs, len(public))
	}
	if e := of.Entries[1]; e.Person.City != "Sampletown" || e.Commitment(y.Vault.Network()) != of.Transactions[1].Commits[0] {
		t.Errorf("the second gift does not have what was known of her: %v", of.Transactions[1])
	}
	if e, err := y.Vault.ByCommitment(of.Transactions[0].Commits[1]); err != nil || e.Person.Name != "receipt.pdf" {
		t.Errorf("the receipt: %v", err)
	}

	// Two people of one name are told apart by the ID of an entry.
	other, err := give("5", treasury.Private{Donor: &vault.Person{Name: "Ben Ito", Born: "1980-02-29"}})
	nodetest.Must(t, err)
	_, err = give("5", treasury.Private{Donor: &vault.Person{Name: "Ben Ito", Born: "1999-12-31"}})
	nodetest.Must(t, err)
	refused := new(problem.RefusedError)
	if _, err := give("5", treasury.Private{Donor: &vault.Person{Name: "Ben Ito"}}); !errors.As(err, &refused) || refused.Reason != "ambiguous" || regexp.MustCompile(`\bIto\b`).MatchString(err.Error()) {
		t.Errorf("a name of two people: %v", err)
	}
	id := ""
	nodetest.Must(t, y.Books.Transactions(t.Context(), books.TransactionsQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}}, nil, func(one *books.BookTransaction) error {
		if one.Ref == other.Ref {
			id = one.Donor
		}
		return nil
	}))
	_, err = give("5", treasury.Private{Donor: &vault.Person{Name: id}})
	nodetest.Must(t, err)
}

// TestImportedTwice: a line that is imported again has the same reference, ID and salt.
func TestImportedTwice(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	ref := d.Ref("Bank", "2026-12-01", "12.50", "Gift of Amina", "0")
	add := func() error {
		_, err := y.Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "12.50", Date: "2026-12-01", Ref: ref}},
			treasury.Private{Donor: &vault.Person{Name: "Amina"}, Deriver: &d}, nil)
		return err
	}
	nodetest.Must(t, add())
	before, err := y.Vault.Len()
	nodetest.Must(t, err)
	refused := new(problem.RefusedError)
	if err := add(); !errors.As(err, &refused) || refused.Reason != string(book.ReasonDuplicate) {
		t.Errorf("again: %v, want that it is the same", err)
	}
	if after, err := y.Vault.Len(); err != nil || after != before || len(ref) != 22 {
		t.Errorf("%d entries more for %q, %v", after-before, ref, err)
	}
}

// TestWhomBefore: who gave to a book is still known when another one continues it.
func TestWhomBefore(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	_, err := y.Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "12.50"}}, treasury.Private{Donor: &vault.Person{Name: "Amina Haddad"}}, nil)
	nodetest.Must(t, err)
	old, err := y.Books.Balance(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	heir := &books.BookBalance{Before: []record.ContentID{old.ID}}
	if found, err := bookvault.NewReader(y.Vault).Whom(heir, "Amina Haddad"); err != nil || len(found) != 1 {
		t.Errorf("found %d entries, %v", len(found), err)
	}
	heir.Before = nil
	if found, err := bookvault.NewReader(y.Vault).Whom(heir, "Amina Haddad"); err != nil || len(found) != 0 {
		t.Errorf("another book has %d entries, %v", len(found), err)
	}
}

// TestNotesAreNoPeople stores every kind of note that a gift can cause. Erasure relies on telling
// them from people.
func TestNotesAreNoPeople(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	ref := y.importAnswered("Bank", statementHeadings+"2025-03-01,K KING,thanks,20\n").Lines[0].Ref
	y.importOnly("Bank", statementHeadings+"2025-04-01,Leo Lane,,7\n")
	table := "reference,name,declaration,not claimable\n" + ref + ",Kim King,2025-01-01,tickets\n"
	_, err := y.NameDonors(t.Context(), relief, sheet.File{Reader: strings.NewReader(table)}, nil)
	nodetest.Must(t, err)
	nodetest.Must(t, letters.SaveStationery(t.Context(), y.Books, bookvault.NewStore(y.Vault), relief, letters.Stationery{Role: "Chair"}))

	var people, bookingNotes []string
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		if !treasury.IsNote(&e.Person) {
			people = append(people, e.Person.Name)
		}
		if treasury.IsBookingNote(&e.Person) {
			bookingNotes = append(bookingNotes, e.Person.Name)
		}
	}
	if !slices.Equal(people, []string{"K KING", "Kim King"}) {
		t.Errorf("these entries count as people: %q", people)
	}
	if !slices.Equal(bookingNotes, []string{"line of a bank statement", "booking rule"}) {
		t.Errorf("these entries would be erased with the person whom they name: %q", bookingNotes)
	}
}
