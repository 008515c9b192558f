package treasury

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Treasury combines the books with the vault, which holds the identities of donors and recipients.
// The ledger, the journal and error messages contain only random IDs. Each gift or payment gets a
// new ID, so that two of them cannot be linked.
type Treasury struct {
	Books books.Books
	Vault *vault.Vault // nil if no names are needed
	// Locked is set if the node has a vault although Vault is nil. Text that could repeat a private name is
	// then refused.
	Locked bool

	// Disclosed, if not nil, has the details that other parties sent with their proposals.
	Disclosed  *disclosure.Reader
	Letterhead letters.Letterhead
}

func (t *Treasury) reader() bookvault.Reader { return bookvault.NewReader(t.Vault) }

func (t *Treasury) store() bookvault.Store { return bookvault.NewStore(t.Vault) }

// Letters returns the composer of donors' statements and acknowledgements.
func (t *Treasury) Letters() letters.Composer {
	return letters.Composer{Books: t.Books, Vault: t.reader(), Letterhead: t.Letterhead}
}

// Revealer returns a reader that adds private names and receipts to a book's entries.
func (t *Treasury) Revealer() reveal.Reader {
	return reveal.Reader{Books: t.Books, Vault: t.reader(), Disclosed: t.Disclosed}
}

// Private is the data about a transaction that stays in the vault. Only commitments to it are
// published.
type Private struct {
	// If a person has only a name, the other details are copied from earlier entries for the book.
	// The ID of such an entry can be given instead of the name.
	Donor, Recipient *vault.Person
	// Papers are supporting documents such as receipts, invoices or bank statement lines. Each has
	// a name, and a number or notes.
	Papers []vault.Person
	// Receipts are attached to the transaction or proposal once it is written.
	Receipts []File
	// Deriver derives the entries from the transaction's reference, so that a repeated import
	// yields the same ones. If it is nil, they are random.
	Deriver *vault.Deriver
}

// Act writes a transaction or a pledge like [books.Books.Act], and stores its private data in the
// vault. A refused act leaves nothing in the vault.
//
// The payee and receipts of a proposal are also encrypted for the book's approver.
func (t *Treasury) Act(ctx context.Context, a books.BookAct, of Private, p problem.Progress) (*books.BookActed, error) {
	if err := checkFiles(of.Receipts); err != nil {
		return nil, err
	}
	done, err := t.act(ctx, a, of, p)
	if err != nil || a.DryRun {
		return done, err
	}
	q := books.BookQuestion{Book: done.Book.ID.String()}
	if len(of.Receipts) > 0 {
		_, err = t.Attach(ctx, q, cmp.Or(done.Ref, done.ID.String()), of.Receipts, p)
	} else if done.Action == book.ActionPropose {
		err = t.Disclose(ctx, q, p)
	}
	return done, err
}

func (t *Treasury) act(ctx context.Context, a books.BookAct, of Private, p problem.Progress) (*books.BookActed, error) {
	b, err := t.Books.Balance(ctx, books.BookQuestion{Book: a.Book}, p)
	if err != nil {
		return nil, err
	}
	if of.Recipient == nil && ProposesDebtPayment(&a) {
		if of.Recipient, err = t.correctedCreditor(ctx, &a); err != nil {
			return nil, err
		}
	}
	entries, err := t.entries(b, &a, of)
	if err != nil {
		return nil, err
	}
	bookvault.Publish(&a, entries, t.Vault.Network())
	return t.writeWith(ctx, a, entries, p)
}

// writeWith writes an act and the vault entries to which it commits.
func (t *Treasury) writeWith(ctx context.Context, a books.BookAct, entries []bookvault.ActEntry, p problem.Progress) (*books.BookActed, error) {
	a, err := t.withNamedDebt(ctx, a)
	if err != nil {
		return nil, err
	}
	r, err := t.rehearse(ctx, &a, entries, p)
	if err != nil {
		return nil, err
	}
	plan := r.plan
	if plan.Put != nil { // It was already written.
		return t.Books.Act(ctx, a, p)
	}

	if err := t.checkPublicTexts(ctx, &a, entries); err != nil {
		return nil, err
	}
	checked, err := t.checkTyped(ctx, a, plan, entries)
	switch {
	case err != nil:
		return nil, err
	case checked == nil:
		return dropped(&a, plan), nil
	case checked.Adopted != nil: // The note commits to no vault entry.
		return t.Books.Act(ctx, *checked, p)
	}

	entries = r.entries
	if len(a.Batch) > 0 {
		entries = slices.DeleteFunc(entries, func(e bookvault.ActEntry) bool { return plan.Batch[e.Item].Put != nil })
	}
	done, err := t.commit(ctx, *checked, entries, p)
	if err != nil {
		return nil, err
	}
	if a.Post != nil && checked.Batch != nil {
		done = describePick(&a, checked, plan, done)
	}
	done.Warnings = append(done.Warnings, r.warnings...)
	return done, nil
}

// commit stores an act's vault entries, and then writes it. A dry run stores nothing.
func (t *Treasury) commit(ctx context.Context, a books.BookAct, entries []bookvault.ActEntry, p problem.Progress) (*books.BookActed, error) {
	if a.DryRun || len(entries) == 0 {
		return t.Books.Act(ctx, a, p)
	}
	fresh, err := t.put(ctx, entries)
	if err != nil {
		return nil, err
	}
	done, err := t.Books.Act(ctx, a, p)
	if errors.As(err, new(*problem.RefusedError)) { // A concurrent write has invalidated the dry run.
		err = errors.Join(err, t.store().Forget(ctx, fresh))
	}
	return done, err
}

// rehearse makes an act's dry run. If the act has a private payee, rehearse also completes it with the
// approval or the debt that has the same name.
func (t *Treasury) rehearse(ctx context.Context, a *books.BookAct, entries []bookvault.ActEntry, p problem.Progress) (*rehearsal, error) {
	r := &rehearsal{entries: entries}
	try := func() (err error) {
		dry := withoutCandidates(*a) // A running node would otherwise report the result of its own pick.
		dry.DryRun = true
		r.plan, err = t.Books.Act(ctx, dry, p)
		return err
	}

	refused := try()
	at := recipientEntry(a, entries)
	if at < 0 || (refused == nil && r.plan.Put != nil) {
		return r, refused
	}
	payee := entries[at]

	if refused != nil {
		approved, err := t.withApprovedPayee(ctx, a, &payee)
		if !approved {
			return nil, cmp.Or(err, refused)
		}
		r.entries = slices.Delete(slices.Clone(entries), at, at+1)
		return r, try()
	}

	given := a.Post
	var err error
	if r.warnings, err = t.withPayeesDebt(ctx, a, r.plan, payee.Person.Name, p); err != nil {
		return nil, err
	}
	if a.Post.Settles == given.Settles || try() == nil {
		return r, nil
	}
	a.Post = given // The book refuses that debt, because the approval is for another.
	return r, try()
}

// rehearsal is the result of [Treasury.rehearse].
type rehearsal struct {
	plan     *books.BookActed
	entries  []bookvault.ActEntry // the vault entries that the act still needs
	warnings []string             // the warnings that depend on private names
}

// put stores entries in the vault and returns the IDs of those that are new.
func (t *Treasury) put(ctx context.Context, entries []bookvault.ActEntry) (fresh []uuid.UUID, err error) {
	all, ids := make([]vault.Entry, len(entries)), make([]uuid.UUID, len(entries))
	for i, e := range entries {
		all[i], ids[i] = e.Entry, e.ID
	}
	if fresh, err = t.Vault.Missing(ids...); err != nil {
		return nil, err
	}
	return fresh, t.store().Put(ctx, all)
}

// entries builds the vault entries for an act.
func (t *Treasury) entries(book *books.BookBalance, a *books.BookAct, of Private) (all []bookvault.ActEntry, err error) {
	add := func(as string, n int, p *vault.Person) {
		if p == nil || err != nil {
			return
		}
		if of.Deriver != nil {
			all = append(all, bookvault.ActEntry{Entry: of.Deriver.Entry(book.ID.String(), a.Post.Ref, as+strconv.Itoa(n), *p), As: as})
			return
		}
		if *p == (vault.Person{Name: p.Name}) && as != bookvault.AsPaper {
			if p, err = t.reader().Person(book, p.Name); err != nil {
				return
			}
		}
		all = append(all, bookvault.ActEntry{Entry: vault.NewEntry(book.ID.String(), *p), As: as})
	}
	add(bookvault.AsDonor, 0, of.Donor)
	add(bookvault.AsRecipient, 0, of.Recipient)
	for i := range of.Papers {
		add(bookvault.AsPaper, i, &of.Papers[i])
	}
	return all, err
}

// IsNote reports whether a vault entry holds a note or a document instead of a person.
func IsNote(p *vault.Person) bool {
	switch p.Name {
	case donors.DeclarationNote, bookvault.DonorNote, importNote, lineNote, oldRuleNote, ruleNote, startersNote, skippedNote, bookvault.StatementNote, letters.StationeryNote:
		return true
	}
	_, document := p.DocumentPart()
	return document || strings.HasPrefix(p.Name, donors.ClaimNotePrefix)
}
