package treasury

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// No erasure reaches the ledger. So a write is refused if its public text repeats its own private name, or
// that of any entry, proposal or pledge to which its links lead, however many steps away.

// publicText is the text that one record would publish, and the records that it belongs to.
type publicText struct {
	prose []string // the description and the reason, unless they are empty
	ref   string
	named string // the name that the record publishes on purpose

	entries           []string // the references of the entries that it corrects or settles
	proposal, promise string
}

// publicTextOf returns the public text of an act. It does not look into a batch.
func publicTextOf(a *books.BookAct) (text publicText) {
	if n := a.Correct; n != nil {
		text.prose = []string{n.Reason}
		if n.Purpose != nil && !n.Cancel {
			text.prose = append(text.prose, *n.Purpose)
		}
		text.entries = []string{n.Ref}
	}
	if n := cmp.Or(a.Post, a.Propose); n != nil {
		text.prose = []string{n.Purpose}
		text.ref = n.Ref
		text.entries = append((&typedItem{post: n}).named(), n.Settles, n.Target)
		text.proposal = n.Proposal
		text.promise = n.Promise
		if name := cmp.Or(n.Recipient, n.Donor); !books.IsPrivateID(name) {
			text.named = name
		}
	}

	text.prose = slices.DeleteFunc(text.prose, func(s string) bool { return s == "" })
	text.entries = slices.DeleteFunc(text.entries, func(ref string) bool { return ref == "" || strings.EqualFold(ref, model.None) })
	return text
}

func (text *publicText) isLinked() bool {
	return len(text.entries) > 0 || text.proposal+text.promise != ""
}

// DescribesOtherRecord reports whether an act publishes a description or a reason about something that it
// corrects or settles. The vault is needed to compare that text with the private names.
func DescribesOtherRecord(a *books.BookAct) bool {
	if text := publicTextOf(a); len(text.prose) > 0 && text.isLinked() {
		return true
	}
	return slices.ContainsFunc(a.Batch, func(one books.BookAct) bool { return DescribesOtherRecord(&one) })
}

// checkPublicTexts refuses an act that would publish a private name. entries are the act's new vault entries.
func (t *Treasury) checkPublicTexts(ctx context.Context, a *books.BookAct, entries []bookvault.ActEntry) error {
	items := a.Batch
	if len(items) == 0 {
		items = []books.BookAct{*a}
	}
	for i := range entries {
		e := &entries[i]
		if text := publicTextOf(&items[e.Item]); e.As != bookvault.AsPaper && text.repeats(e.Person.Name) {
			return refusePublishedName(a.Correct == nil)
		}
	}

	for i := range items {
		if err := t.checkLinkedNames(ctx, books.BookQuestion{Book: a.Book}, publicTextOf(&items[i])); err != nil {
			return err
		}
	}
	return nil
}

// checkLinkedNames refuses a text that has the private name of a record that it belongs to. A reference alone
// does not ask for a locked vault, because most payments have one.
func (t *Treasury) checkLinkedNames(ctx context.Context, q books.BookQuestion, text publicText) error {
	hasProse := len(text.prose) > 0
	canCompare := t.Vault != nil && (hasProse || text.ref != "")
	lacksVault := t.Vault == nil && t.Locked && hasProse
	if !text.isLinked() || (!canCompare && !lacksVault) {
		return nil
	}

	names, err := t.linkedNames(ctx, q, &text)
	switch {
	case err != nil:
		return fmt.Errorf("reading the names that the text must not repeat: %w", err)
	case lacksVault && len(names) > 0:
		return uncheckedTextError{}
	case slices.ContainsFunc(names, text.repeats):
		return refusePublishedName(false)
	}
	return nil
}

// linkedNames returns a name for each record that a text belongs to, and that may have a private one. The
// name is empty if it cannot be read.
func (t *Treasury) linkedNames(ctx context.Context, q books.BookQuestion, text *publicText) (names []string, err error) {
	seen := map[string]bool{"": true}
	for refs := slices.Clone(text.entries); len(refs) > 0; refs = refs[1:] {
		ref := refs[0]
		if seen[ref] {
			continue
		}
		seen[ref] = true

		found, err := t.Revealer().Search(ctx, books.EntriesQuestion{BookQuestion: q, Ref: ref}, nil)
		if errors.As(err, new(*problem.RefusedError)) { // The write itself explains a wrong reference.
			continue
		}
		if err != nil {
			return nil, err
		}
		// A gift or a payment without a private ID may have been named later, in the vault alone.
		e := &found.Entries[0]
		canBeNamed := slices.Contains([]book.Type{book.Donation, book.InKind, book.Payment}, e.Type)
		if !e.Public && (canBeNamed || e.Hidden || e.Who != "") {
			names = append(names, e.Who)
		}
		refs = slices.Concat(refs, e.Replaces, e.CreditNotes, []string{e.Target, e.Settles, e.SettledFirst})
	}

	if text.proposal != "" {
		proposals, err := t.Revealer().Proposals(ctx, q.Book, nil)
		if err != nil {
			return nil, err
		}
		for _, p := range proposals {
			if books.Names(text.proposal, p.BookProposal.ID, "") && books.IsPrivateID(p.Recipient) {
				names = append(names, p.Payee)
			}
		}
	}

	if text.promise != "" {
		donors, err := t.pledgers(ctx, q, text.promise)
		return append(names, donors...), err
	}
	return names, nil
}

// pledgers returns the private donors of the open pledges whose IDs start with prefix.
func (t *Treasury) pledgers(ctx context.Context, q books.BookQuestion, prefix string) (names []string, err error) {
	b, err := t.Books.Balance(ctx, q, nil)
	if err != nil {
		return nil, err
	}
	for _, p := range b.Promises {
		if !books.Names(prefix, p.ID, "") || !books.IsPrivateID(p.Donor) {
			continue
		}
		donor, err := t.Revealer().Details(p.Donor, nil)
		if err != nil {
			return nil, err
		}
		names = append(names, donor.Who)
	}
	return names, nil
}

// repeats reports whether the text has a name that the record does not publish anyway.
func (text *publicText) repeats(name string) bool {
	hasName := func(s string) bool {
		return s != "" && banktext.PhraseOf(s, apostrophes.Replace(s)).HasWords(banktext.NameWords(name))
	}
	return name != "" && !hasName(text.named) && (hasName(text.ref) || slices.ContainsFunc(text.prose, hasName))
}

// apostrophes separates a name from an ending such as 's.
var apostrophes = strings.NewReplacer("'", " ", "’", " ")

// refusePublishedName returns the refusal of a text that has a private name. canPublish is set if the
// request has an option to publish that name.
func refusePublishedName(canPublish bool) error {
	const message = "the description, reference or reason has the entry's private name, and would publish it for good"
	if !canPublish {
		return problem.Refuse(problem.ClassUsage, "personal-data", "leave the name out there", message)
	}
	return problem.Refuse(problem.ClassUsage, "personal-data", "leave the name out there, or choose to name them in public", message).
		Try(problem.GiveOption, "named")
}

// uncheckedTextError refuses a text that cannot be compared with a private name. It wraps
// [vault.ErrLocked], so that the console offers to unlock the vault.
type uncheckedTextError struct{}

func (uncheckedTextError) Error() string {
	return "nothing was written, because only the vault can tell whether the description or reason has a private name"
}

func (uncheckedTextError) Unwrap() error { return vault.ErrLocked }

// Explain implements [problem.Explained].
func (uncheckedTextError) Explain() *problem.Problem {
	return problem.Because(problem.ClassDenied, "vault-locked", "give the vault's key or unlock it, or leave that text out")
}
