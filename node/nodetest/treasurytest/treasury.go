// Package treasurytest creates a treasury and its book for tests.
//
// This package is internal to pyvnode, and can change with every release.
package treasurytest

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

// New returns a treasury with the book "Relief", which has one fund and one holding, income
// and spending account.
func New(t *testing.T) *treasury.Treasury {
	t.Helper()
	return On(t, nodetest.NewNode(t))
}

// On is like [New], but uses the given node.
func On(t *testing.T, n *nodetest.Party) *treasury.Treasury {
	t.Helper()
	key, err := vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), n.Dir)
	nodetest.Must(t, err)
	nodetest.Must(t, registry.CreateVault(t.Context(), n.Dir, key))
	v, err := registry.OpenVault(t.Context(), n.Dir, key)
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, v.Close()) })
	b := books.NewBooks(n.Reader, n.Writer, nil)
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
	out, err := ImportAnswered(t.Context(), y, in, "date,payee,description,amount\n"+rows, bank.Mapping{Out: "-"}, &deriver)
	nodetest.Must(t, err)
	return out
}

// Give books a gift of 10 from a donor whose details go into the vault.
func Give(t *testing.T, y *treasury.Treasury, ref string, donor vault.Person) {
	t.Helper()
	gift := books.BookAct{Book: Relief.Book, Post: &books.NewTransaction{Type: "donation", Ref: ref, Amount: "10"}}
	_, err := y.Act(t.Context(), gift, treasury.Private{Donor: &donor}, nil)
	nodetest.Must(t, err)
}

// ExpectVaultLen checks the number of entries in the vault.
func ExpectVaultLen(t *testing.T, y *treasury.Treasury, want int) {
	t.Helper()
	if got, err := y.Vault.Len(); err != nil || got != want {
		t.Errorf("the vault has %d entries (%v), want %d", got, err, want)
	}
}

// ExpectRefusal checks that err is a refusal whose message contains a text.
func ExpectRefusal(t *testing.T, err error, text string) {
	t.Helper()
	if !errors.As(err, new(*problem.RefusedError)) || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want a refusal with %q", err, text)
	}
}

// Activity returns a person's vault entries and transactions in a book.
func Activity(ctx context.Context, all books.Books, v *vault.Vault, q books.BookQuestion, who string) (*donors.Activity, error) {
	b, err := all.Balance(ctx, q, nil)
	if err != nil {
		return nil, err
	}
	return donors.ActivityOf(ctx, all, bookvault.NewReader(v), q, b, who, nil)
}

// OpenUnchecked writes an opening balance into the book "Relief" although the account already has one, as
// an earlier release could. It completes the transaction with its type and its move.
func OpenUnchecked(t *testing.T, b books.Books, w records.Writer, account, fund string, units int64, opening book.Transaction) {
	t.Helper()
	has, err := b.Balance(t.Context(), Relief, nil)
	nodetest.Must(t, err)
	var equity record.ContentID
	ids := map[string]record.ContentID{}
	for _, a := range has.Accounts {
		ids[a.Label] = a.ID
		if a.Class == book.Equity {
			equity = a.ID
		}
	}
	for _, f := range has.Funds {
		ids[f.Label] = f.ID
	}

	opening.Type = book.Opening
	opening.Moves = []book.Move{{From: equity, To: ids[account], Fund: ids[fund], Units: units}}
	payload, err := book.Payload(has.ID, &opening)
	nodetest.Must(t, err)
	_, err = w.WriteOne(t.Context(), records.Make(t.Context(), w.Genesis(), records.ToMake{Kind: book.Kind, Payload: payload}))
	nodetest.Must(t, err)
}
