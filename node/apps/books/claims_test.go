package books_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

func TestClaimsAndLettersFollowCorrections(t *testing.T) {
	t.Parallel()
	n, q := reliefNetwork(t), books.BookQuestion{Book: "Relief"}
	y := newTreasurer(n)
	n.act("alice", books.BookAct{Organisation: &book.Organisation{LegalName: "Relief Trust", Registration: "1234567"}})
	for _, ref := range []string{"A", "B", "C"} {
		gift := posting("donation", ref, "2026-01-11", "20")
		gift.Book = q.Book
		_, err := y.Act(t.Context(), gift, treasury.Private{Donor: &vault.Person{Name: "Ida Marsh"}}, nil)
		nodetest.Must(t, err)
	}
	_, err := y.NameDonors(t.Context(), q, sheet.File{Reader: strings.NewReader("reference,name,declaration\nA,Ida Marsh,2026-01-01\n")}, nil)
	nodetest.Must(t, err)

	scheme := &taxclaim.Scheme{Name: "Test", Currency: "USD", Date: "2006", Columns: [][2]string{{"Amount", "amount"}}}
	expect := func(rows string, overclaimed int) *taxclaim.ClaimDraft {
		t.Helper()
		c, err := taxclaim.Draft(t.Context(), y.Books, bookvault.NewReader(y.Vault), q, books.Period{}, scheme, nil)
		nodetest.Must(t, err)
		if fmt.Sprint(c.Rows) != rows || len(c.Cautions) != overclaimed {
			t.Fatalf("got %v and %q, want %s and %d warnings", c.Rows, c.Cautions, rows, overclaimed)
		}
		return c
	}
	first := expect("[[60.00]]", 0)
	for range 2 { // a double click
		_, err = taxclaim.Record(t.Context(), bookvault.NewStore(y.Vault), first, first.Digest)
		nodetest.Must(t, err)
	}
	expect("[]", 0)

	n = n.carried()
	y.workAs("alice", n)
	n.act("alice", books.BookAct{Correct: &books.NewCorrection{Ref: "A", Amount: "27"}}, refund("R", "B", "5"),
		books.BookAct{Correct: &books.NewCorrection{Ref: "C", Cancel: true}})
	second := expect("[[7.00]]", 2)
	if _, err := taxclaim.Record(t.Context(), bookvault.NewStore(y.Vault), second, first.Digest); err == nil {
		t.Error("a claim that the user had not seen was recorded")
	}
	_, err = taxclaim.Record(t.Context(), bookvault.NewStore(y.Vault), second, second.Digest)
	nodetest.Must(t, err)
	expect("[]", 0)

	if _, err := taxclaim.Withdraw(t.Context(), y.Books, bookvault.NewStore(y.Vault), q, 1); err == nil {
		t.Error("a claim was withdrawn although a later one pays back part of it")
	}
	_, err = taxclaim.Withdraw(t.Context(), y.Books, bookvault.NewStore(y.Vault), q, 2)
	nodetest.Must(t, err)
	expect("[[7.00]]", 2)

	letter, err := y.Letters().Statement(t.Context(), q, "Ida Marsh", books.Period{}, nil)
	nodetest.Must(t, err)
	for _, want := range [][2]string{{"Total", "42.00 USD"}, {"Organisation", "Relief Trust"}, {"Registration number", "1234567"}} {
		if about := letter.Page().About; !slices.Contains(about, want) {
			t.Errorf("the letter lacks %q: %q", want, about)
		}
	}
}
