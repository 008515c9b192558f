package letters_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestGivers: each donor gets one statement, without what was corrected or went back whole.
func TestGivers(t *testing.T) {
	t.Parallel()
	tr := treasurytest.New(t)
	q := books.BookQuestion{Book: "Relief"}
	act := func(n books.NewTransaction, who string) {
		t.Helper()
		_, err := tr.Act(t.Context(), books.BookAct{Book: "Relief", Post: &n}, treasury.Private{Donor: &vault.Person{Name: who}}, nil)
		nodetest.Must(t, err)
	}
	back := func(n books.NewTransaction) {
		t.Helper()
		_, err := tr.Books.Act(t.Context(), books.BookAct{Book: "Relief", Post: &n}, nil)
		nodetest.Must(t, err)
	}
	for _, asset := range []string{"GBP/2"} {
		for label, class := range map[string]string{"Bank": "holding", "Pounds": "income"} {
			_, err := tr.Books.Act(t.Context(), books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: label, Class: class, Asset: asset}}, nil)
			nodetest.Must(t, err)
		}
	}
	gift := func(ref, amount, date string) books.NewTransaction {
		return books.NewTransaction{Type: "donation", Ref: ref, Amount: amount + " GBP", Date: date}
	}
	act(gift("1", "90", "2026-05-01"), "Mrs Amina Haddad-Ali")
	act(gift("2", "10", "2026-06-01"), "mrs amina haddad-ali")
	act(gift("3", "12", "2026-06-02"), "Mrs Amina Haddad-Ali")
	act(gift("4", "50", "2026-06-03"), "Ben")
	act(gift("5", "70", "2026-06-03"), "Carla Rossi")
	act(books.NewTransaction{Type: "in-kind", Ref: "6", Amount: "5 GBP", Date: "2026-07-03"}, "Mrs Amina Haddad-Ali")
	back(books.NewTransaction{Type: "correction", Target: "3"})
	back(books.NewTransaction{Type: "refund", Target: "1", Amount: "20"})
	back(books.NewTransaction{Type: "refund", Target: "4"})

	table := "reference,name,addr1,zip,declaration\n1,Mrs Amina Haddad-Ali,\"12a Hill Street, Upper Hill\",s19 2bd,2026-04-30\n5,Carla Rossi,3 Low Road,S1 1AA,\n"
	_, err := tr.NameDonors(t.Context(), q, sheet.File{Reader: strings.NewReader(table)}, nil)
	nodetest.Must(t, err)
	if _, err = tr.NameDonors(t.Context(), q, sheet.File{Reader: strings.NewReader("reference,name,declaration\n5,Carla Rossi,yes\n")}, nil); err == nil || !strings.Contains(err.Error(), "is not a date") {
		t.Errorf("a declaration without a date: %v", err)
	}

	all, err := tr.Letters().MailMerge(t.Context(), q, books.Period{Since: "2026-01-01", Until: "2026-12-31"}, nil)
	nodetest.Must(t, err)
	page := all.Page()
	if len(page.Rows) != 2 || len(page.Sheets) != 2 || page.Rows[1][1] != "12a Hill Street, Upper Hill" || strings.Join(page.Rows[1][9:], " ") != "3 85.00 GBP 2026-05-01 2026-07-03" {
		t.Errorf("table: %q", page.Rows)
	}
	var letters bytes.Buffer
	nodetest.Must(t, page.HTML(&letters))
	if text := letters.String(); strings.Count(text, "<article") != 2 || regexp.MustCompile(`[ >]Ben\b`).MatchString(text) || strings.Contains(text, "12.00") || (!strings.Contains(text, "S19 2BD") && !strings.Contains(text, "s19 2bd")) {
		t.Errorf("letters: %s", text)
	}
}
