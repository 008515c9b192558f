package frontend_test

import (
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/nodetest"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/mail/mailtest"
)

func TestDonors(t *testing.T) {
	t.Parallel()
	o := newMailOffice(t, mailtest.Options{})
	o.start()
	o.configure(o.setup())
	for _, a := range []books.BookAct{
		{Create: &books.NewBook{Title: "Relief"}}, {Book: "Relief", Fund: &books.NewFund{Label: "General"}},
		{Book: "Relief", Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "EUR/2"}},
		{Book: "Relief", Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "EUR/2"}},
	} {
		_, err := remote.Books(o.client).Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	give := func(donor vault.Person, amount, date string) {
		o.withRegistry(func(r *registry.Registry) error {
			gift := books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: amount, Date: date}}
			_, err := (&treasury.Treasury{Books: remote.Books(o.client), Vault: r.Vault}).Act(t.Context(), gift, treasury.Private{Donor: &donor}, nil)
			return err
		})
	}
	amina, berta := vault.Person{Name: "Amina Haddad", Email: "amina@example.org"}, vault.Person{Name: "Berta Klein", Email: "berta@example.org", Language: "de"}
	give(amina, "1", "2024-12-01")
	give(amina, "12.50", "2025-03-01")
	give(berta, "1200", "2025-04-01")
	give(vault.Person{Name: "Amina Haddad"}, "7.50", "2025-05-01") // as from a bank statement
	give(vault.Person{Name: "No Address"}, "5", "2025-06-01")

	year := books.Period{Since: "2025-01-01", Until: "2025-12-31"}
	thanks, statements := mail.Mailing{Kind: mail.Acknowledgement, Of: "Relief", Period: year}, mail.Mailing{Kind: mail.Statement, Of: "Relief", Period: year}
	wantText(t, messageTo(t, o.send(thanks, 3), berta.Email).Text, "Nr. 3", "1.200,00 EUR")
	o.refused(mail.Mailing{Kind: mail.Statement, Of: "Relief"}, "usage")
	statement := messageTo(t, o.send(statements, 2), amina.Email)
	if wantText(t, statement.Text, "20.00 EUR", "12.50", "7.50"); strings.Contains(statement.Text, "200.00 EUR") {
		t.Errorf("the statement has another donor's gift:\n%s", statement.Text)
	}

	for name, amount := range map[string]string{"donation-2.receipt": "1250", "donation-4.receipt": "750"} {
		receipt, err := records.CheckReceipt(o.genesis, []byte(statement.Files[name]))
		nodetest.Must(t, err)
		wantText(t, string(receipt.Record), `"amount":`+amount, `"asset":"EUR/2"`)
	}
	if len(statement.Files) != 3 || statement.Files["genesis.json"] != string(o.genesis.Bytes()) {
		t.Errorf("want two receipts and the genesis document, got %v", statement.Files)
	}

	// Once the book has a legal name, letters use it instead of the party's name or the book's title.
	rename := books.BookAct{Book: "Relief", Organisation: &book.Organisation{LegalName: "Hall Trust"}}
	_, err := remote.Books(o.client).Act(t.Context(), rename, nil)
	nodetest.Must(t, err)
	give(amina, "3", "2025-07-01")
	acknowledgement := messageTo(t, o.send(thanks, 1), amina.Email)
	wantText(t, acknowledgement.Subject, "your donation to Hall Trust")
	wantText(t, acknowledgement.Text, "Received by: Hall Trust")
	wantText(t, acknowledgement.HTML, "<bdi>Hall Trust</bdi></p>") // the letterhead
	statement = messageTo(t, o.send(statements, 1), amina.Email)
	wantText(t, statement.Subject, "Your donations to Hall Trust")
	wantText(t, statement.Text, "Your donations to Hall Trust")

	// A gift that is corrected while the vault is locked is not acknowledged.
	give(amina, "4", "2025-08-01")
	give(berta, "6", "2025-08-02")
	o.pause()
	for _, r := range o.queue(thanks, 2).Recipients {
		if r.Selected && r.Name == berta.Name {
			_, err := remote.Books(o.client).Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "correction", Target: r.ID}}, nil)
			nodetest.Must(t, err)
		}
	}
	page := o.moveAddress()
	sent := o.resume()
	wantRecipients(t, sent, amina.Email)
	wantText(t, sent[0].Text, page+"/results/")
	o.keepsSecret("Haddad", amina.Email)
}
