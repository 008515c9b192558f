// Package treasurytest creates a treasury and its book for tests.
//
// This package is internal to pyvnode, and can change with every release.
package treasurytest

import (
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// New returns a treasury with the book "Relief", which has one fund and one holding, income
// and spending account.
func New(t *testing.T) *treasury.Treasury {
	t.Helper()
	n := nodetest.NewNode(t)
	key, err := vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), n.Dir)
	nodetest.Must(t, err)
	nodetest.Must(t, registry.CreateVault(t.Context(), n.Dir, key))
	v, err := registry.OpenVault(t.Context(), n.Dir, key)
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, v.Close()) })
	b := books.NewBooks(n.Reader, n.Writer, nil, nil)
	for _, a := range []books.BookAct{
		{Create: &books.NewBook{Title: "Relief"}}, {Fund: &books.NewFund{Label: "General"}},
		{Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "USD/2", Refuse: true}},
		{Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "USD/2"}}, {Account: &books.NewAccount{Label: "Aid", Class: "spending", Asset: "USD/2"}},
	} {
		if a.Create == nil {
			a.Book = "Relief"
		}
		_, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	return &treasury.Treasury{Books: b, Vault: v}
}

// Relief names the book that [New] creates.
var Relief = books.BookQuestion{Book: "Relief"}

// Act writes a record to the book "Relief", without private data.
func Act(t *testing.T, y *treasury.Treasury, a books.BookAct) {
	t.Helper()
	a.Book = Relief.Book
	_, err := y.Books.Act(t.Context(), a, nil)
	nodetest.Must(t, err)
}

// Import books CSV rows with a date, a payee, a description and an amount in the account "Cash".
func Import(t *testing.T, y *treasury.Treasury, rows string) *treasury.ImportedStatement {
	t.Helper()
	deriver, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)

	in := treasury.Importing{BookQuestion: Relief, Account: "Cash"}
	file := strings.NewReader("date,payee,description,amount\n" + rows)
	out, err := y.Import(t.Context(), in, file, bank.Mapping{Out: "-"}, &deriver, nil)
	nodetest.Must(t, err)
	return out
}
