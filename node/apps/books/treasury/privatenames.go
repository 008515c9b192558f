package treasury

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// ErrNameNeedsVault refuses a request with a name that can be neither stored nor published.
var ErrNameNeedsVault = problem.New(problem.ClassFailure, "not-ready",
	"nothing was booked, because the vault for the donor's or recipient's name is locked or missing",
	`unlock the vault and send it again; or send a random UUID instead of the name, or publish the name with "named": true`)

// nameField is a field of a request that holds a person's name, and would publish it.
type nameField struct {
	text    *string
	commits *[]ledger.Hash // of the same transaction
	item    int            // its index in the batch, if there is one
}

// nameFields returns the donors and recipients that are neither private IDs nor marked as public.
func nameFields(a *books.BookAct, item int) (fields []nameField) {
	add := func(text *string, named bool, commits *[]ledger.Hash) {
		if *text != "" && !named && uuid.Validate(*text) != nil {
			fields = append(fields, nameField{text, commits, item})
		}
	}
	for _, t := range []*books.NewTransaction{a.Post, a.Propose} {
		if t != nil {
			add(&t.Donor, t.Named, &t.Commits)
			add(&t.Recipient, t.Named, &t.Commits)
		}
	}
	for _, p := range []*books.NewPromise{a.Pledge, a.Commit} {
		if p != nil {
			add(&p.Donor, p.Named, &p.Commits)
		}
	}
	for i := range a.Batch {
		fields = append(fields, nameFields(&a.Batch[i], i)...)
	}
	return fields
}

// NeedsNames reports whether [Treasury.ActUnnamed] has names to store, or to compare.
func NeedsNames(a *books.BookAct) bool { return len(nameFields(a, 0)) > 0 || needsCheck(a) }

// ActUnnamed is like [books.Books.Act], but keeps names out of the ledger unless they are marked as
// public. They go into the vault, which must then be open. It modifies the transactions of a.
func (t *Treasury) ActUnnamed(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
	if err := a.Validate(); err != nil {
		return nil, err
	}
	fields := nameFields(&a, 0)
	if len(fields) == 0 {
		return t.Write(ctx, a, p)
	}
	if t.Vault == nil {
		return nil, ErrNameNeedsVault
	}
	return t.storeNames(ctx, a, fields, p)
}

// storeNames replaces the names by new vault entries, and writes the act.
func (t *Treasury) storeNames(ctx context.Context, a books.BookAct, fields []nameField, p problem.Progress) (*books.BookActed, error) {
	b, err := t.Books.Balance(ctx, books.BookQuestion{Book: a.Book}, p)
	if err != nil {
		return nil, err
	}
	entries := make([]bookvault.ActEntry, len(fields))
	for i, f := range fields {
		// Only the name is stored: nobody is there to say which of two namesakes is meant.
		person := vault.Person{Name: vault.Clean(*f.text)}
		if err := person.Check(); err != nil {
			return nil, err
		}
		entries[i] = bookvault.ActEntry{Entry: vault.NewEntry(b.ID.String(), person), Item: f.item}
		*f.text = entries[i].ID.String()
		*f.commits = append(*f.commits, entries[i].Commitment(t.Vault.Network()))
	}

	done, err := t.writeWith(ctx, a, entries, p)
	proposes := func(a books.BookAct) bool { return a.Propose != nil }
	hasProposal := proposes(a) || slices.ContainsFunc(a.Batch, proposes)
	if err == nil && !a.DryRun && hasProposal {
		err = t.Disclose(ctx, books.BookQuestion{Book: b.ID.String()}, p)
	}
	return done, err
}
