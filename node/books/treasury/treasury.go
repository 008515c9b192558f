package treasury

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/books"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

// Treasury is what a treasurer has: books, and the vault, which knows who the donors and recipients
// are. The ledger, the journal and errors know them by random IDs only, a new one for each gift or
// payment, so that nobody can link two of them.
type Treasury struct {
	Books books.Books
	Vault *vault.Vault // nil if nobody needs a name
}

// Private is what is known of a transaction and stays in the vault. Of all of it a commitment is
// published.
type Private struct {
	// Of people of whom only the name is given, earlier entries for the book say more. An ID of such an
	// entry can stand in place of the name.
	Donor, Recipient *vault.Person
	// Papers are receipts, invoices or lines of a bank: entries with a name, and a number or notes.
	Papers []vault.Person
	// Deriver makes the same entries again of a transaction with a reference that is imported again; nil
	// makes random ones.
	Deriver *vault.Deriver
}

// Act writes a record as [books.Books.Act] does, a transaction or a pledge, with what is private of it in
// the vault. What is refused leaves nothing there.
func (t *Treasury) Act(ctx context.Context, a books.BookAct, of Private, p problem.Progress) (*books.BookActed, error) {
	b, err := t.Books.Balance(ctx, books.BookQuestion{Book: a.Book}, p)
	if err != nil {
		return nil, err
	}
	entries, err := t.entries(b, &a, of)
	if err != nil {
		return nil, err
	}
	publish(&a, entries, t.Vault.Network())
	dry := a
	dry.DryRun = true
	if plan, err := t.Books.Act(ctx, dry, p); err != nil || a.DryRun || plan.Put != nil { // it was written before
		return plan, err
	}
	fresh, err := t.put(ctx, entries)
	if err != nil {
		return nil, err
	}
	done, err := t.Books.Act(ctx, a, p)
	if refused := new(problem.RefusedError); errors.As(err, &refused) && len(fresh) > 0 { // something came between
		_, undone := t.Vault.Forget(ctx, fresh...)
		err = errors.Join(err, undone)
	}
	return done, err
}

// put puts entries into the vault and returns the IDs of those that were not there.
func (t *Treasury) put(ctx context.Context, entries []privateEntry) (fresh []uuid.UUID, err error) {
	all, ids := make([]vault.Entry, len(entries)), make([]uuid.UUID, len(entries))
	for i, e := range entries {
		all[i], ids[i] = e.Entry, e.ID
	}
	if fresh, err = t.Vault.Missing(ids...); err != nil {
		return nil, err
	}
	for some := range slices.Chunk(all, vault.MaxBatch) {
		if _, err := t.Vault.Put(ctx, some...); err != nil {
			return nil, err
		}
	}
	return fresh, nil
}

// What an entry of the vault is to a transaction.
const (
	asDonor     = "donor"
	asRecipient = "recipient"
	asPaper     = "paper"
)

type privateEntry struct {
	vault.Entry
	as string
}

// publish puts into a record what the ledger has of entries.
func publish(a *books.BookAct, entries []privateEntry, network ledger.Hash) {
	var donor, recipient string
	var commits []ledger.Hash
	for i := range entries {
		switch e := &entries[i]; e.as {
		case asDonor:
			donor = e.ID.String()
		case asRecipient:
			recipient = e.ID.String()
		}
		commits = append(commits, entries[i].Commitment(network))
	}
	if a.Pledge != nil {
		pledge := *a.Pledge
		pledge.Donor, pledge.Commits = donor, commits
		a.Pledge = &pledge
		return
	}
	for _, part := range []**books.NewTransaction{&a.Post, &a.Propose} {
		if *part != nil {
			t := **part
			t.Donor, t.Recipient, t.Commits = cmp.Or(donor, t.Donor), cmp.Or(recipient, t.Recipient), commits
			*part = &t
		}
	}
}

// entries makes what goes into the vault.
func (t *Treasury) entries(book *books.BookBalance, a *books.BookAct, of Private) (all []privateEntry, err error) {
	add := func(as string, n int, p *vault.Person) {
		if p == nil || err != nil {
			return
		}
		if of.Deriver != nil {
			all = append(all, privateEntry{of.Deriver.Entry(book.ID.String(), a.Post.Ref, as+strconv.Itoa(n), *p), as})
			return
		}
		if *p == (vault.Person{Name: p.Name}) && as != asPaper {
			if p, err = t.person(book, p.Name); err != nil {
				return
			}
		}
		all = append(all, privateEntry{vault.NewEntry(book.ID.String(), *p), as})
	}
	add(asDonor, 0, of.Donor)
	add(asRecipient, 0, of.Recipient)
	for i := range of.Papers {
		add(asPaper, i, &of.Papers[i])
	}
	return all, err
}
