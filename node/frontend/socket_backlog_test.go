package frontend_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/nodetest"
	"pyvnode/node/services/mail/mailtest"
)

// A command reads the backlog itself if the node fails to, so only a direct call shows that the node answers.
func TestRunningNodeReadsBacklog(t *testing.T) {
	t.Parallel()
	o := newMailOffice(t, mailtest.Options{})
	o.start()
	node := remote.Books(o.client)
	relief := books.BookQuestion{Book: "Relief"}
	for _, a := range []books.BookAct{
		{Create: &books.NewBook{Title: relief.Book}},
		{Book: relief.Book, Fund: &books.NewFund{Label: "General"}},
		{Book: relief.Book, Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "EUR/2"}},
	} {
		_, err := node.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}

	deriver, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	o.withRegistry(func(r *registry.Registry) error {
		y := &treasury.Treasury{Books: node, Vault: r.Vault}
		in := treasury.Importing{BookQuestion: relief, Account: "Cash"}
		file := strings.NewReader("date,description,amount\n2025-03-01,unknown,20\n2025-03-02,unknown,-5\n")
		if imported, err := y.Import(t.Context(), in, file, bank.Mapping{Out: "-"}, &deriver, nil); imported == nil {
			return err
		}
		return nil // The error only says that lines wait.
	})

	backlog, err := node.(treasury.BacklogReader).ReadBacklog(t.Context(), relief, nil)
	nodetest.Must(t, err)
	if backlog.Lines != 2 || backlog.Since.String() != "2025-03-01" {
		t.Errorf("got %d waiting lines since %s, want 2 since 2025-03-01", backlog.Lines, backlog.Since)
	}
}
