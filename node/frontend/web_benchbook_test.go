package frontend_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

// BenchmarkNamedBook times a book's page, its register and searches by name, in a book imported from a statement
// of PYVNODE_ENTRIES lines. Each line has a name and a text in the vault.
func BenchmarkNamedBook(b *testing.B) {
	entries := ledgertest.Number(b, "PYVNODE_ENTRIES", 20_000)
	s := webtest.NewSite(b, web.Options{})
	c := s.Officer("tina", users.Treasurer|users.Officer)
	s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(b, http.StatusSeeOther)
	book := s.Post(c, "/books/new", "title", "Relief", "currency", "GBP", "header", s.Get(c, "/books/new").Value(b, "header")).Want(b, http.StatusSeeOther).Header.Get("Location")
	account := html.UnescapeString(regexp.MustCompile(`value="(\w+)">Bank<`).FindStringSubmatch(s.Get(c, book+"/import").Text)[1])
	var file strings.Builder
	file.WriteString("date,payee,description,amount\n")
	balance := 0
	for i := range entries {
		day, amount := time.Date(2025, 1, 1+i*365/entries, 0, 0, 0, 0, time.UTC), 10+i%90
		if i%4 == 3 {
			amount = -5
		}
		balance += amount
		fmt.Fprintf(&file, "%s,Amina Haddad%04d,order %d,%d.00\n", day.Format(time.DateOnly), i%5000, i, amount)
	}
	c.Timeout = 0
	s.Post(c, book+"/import/rules", "do", "save", "says", "*amina*", "way", "in", "what", "gift").Want(b, http.StatusSeeOther)
	s.Post(c, book+"/import/rules", "do", "save", "says", "*", "way", "out", "what", "payment").Want(b, http.StatusSeeOther)
	s.Upload(c, book+"/import/write", file.String(), "account", account, "left", "-").Want(b, http.StatusSeeOther)
	for strings.Contains(s.Get(c, book+"/import").Text, "<progress") {
		time.Sleep(2 * time.Second)
	}
	s.Get(c, book).Want(b, http.StatusOK, fmt.Sprintf("Total of %d,%03d entries", entries/1000, entries%1000))
	for _, one := range []struct{ name, query string }{{"page", ""}, {"one-name", "haddad0017"}, {"every-name", "amina"}} {
		b.Run(one.name, func(b *testing.B) {
			for b.Loop() {
				s.Post(c, book, "q", one.query).Want(b, http.StatusOK, "Amina Haddad")
			}
		})
	}

	register := func(name, want string) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				s.Get(c, book+"/register").Want(b, http.StatusOK, want)
			}
		})
	}
	reconcile := book + "/reconcile/" + account
	closing := []string{"date", "2025-12-31", "balance", strconv.Itoa(balance)}
	compared := s.Post(c, reconcile, closing...).Want(b, http.StatusOK, "agrees")
	digest := regexp.MustCompile(`name="digest" value="(\w+)"`).FindStringSubmatch(compared.Text)[1]
	s.Post(c, reconcile, append(closing, "digest", digest)...).Want(b, http.StatusSeeOther)
	register("register", "Amina Haddad")

	month := "date,payee,description,amount\n"
	for i := range 27 {
		month += fmt.Sprintf("2026-01-%02d,Ben Ito%d,order,%d.00\n", 1+i, i, 10+i)
	}
	s.Upload(c, book+"/import/write", month, "account", account, "left", "-").Want(b, http.StatusSeeOther)
	s.WaitFor(c, book+"/import", "Answer them")
	register("register-waiting", "27 lines are waiting")
}
