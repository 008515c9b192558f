package treasury

import (
	"context"
	"io"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
)

// These methods are part of node/api. Each hands another package only the access that it needs.

// Whom returns one person's vault entries for a book; see [bookvault.Reader.Whom].
func (t *Treasury) Whom(book *books.BookBalance, who string) ([]vault.Entry, error) {
	return t.reader().Whom(book, who)
}

// Of returns a person's vault entries and transactions; see [donors.ActivityOf].
func (t *Treasury) Of(ctx context.Context, q books.BookQuestion, who string, p problem.Progress) (*donors.Activity, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	return donors.ActivityOf(ctx, t.Books, t.reader(), q, b, who, p)
}

// Rename names or corrects the donor or payee of an entry. Only the vault changes.
func (t *Treasury) Rename(ctx context.Context, q books.BookQuestion, ref, name string, p problem.Progress) error {
	return donors.Rename(ctx, t.Books, t.store(), q, ref, name, p)
}

// Donors lists the valid gifts of a period with their donors; see [donors.Read].
func (t *Treasury) Donors(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*donors.List, error) {
	all, err := donors.Read(ctx, t.Books, t.reader(), q, of, p)
	if err != nil {
		return nil, err
	}
	return all.List(), nil
}

// NameDonors reads an edited [donors.List.Page] table, updates the donors that changed, and returns
// the affected gifts. Only the vault changes, not the book. If all gifts under one name from a bank get
// the same new name, a rule applies it to future statements too.
func (t *Treasury) NameDonors(ctx context.Context, q books.BookQuestion, in io.Reader, p problem.Progress) (*donors.List, error) {
	changes, err := donors.Edit(ctx, t.Books, t.store(), q, in, p)
	if err != nil {
		return nil, err
	}
	return changes.Gifts, t.renameByRule(ctx, changes.Book, changes.Renamed)
}

func (t *Treasury) composer() letters.Composer {
	return letters.Composer{Books: t.Books, Vault: t.reader(), Letterhead: t.Letterhead}
}

// Donated lists a donor's gifts. Without a vault, who must be a private ID or a public name.
func (t *Treasury) Donated(ctx context.Context, q books.BookQuestion, who string, of books.Period, p problem.Progress) (*letters.Statement, error) {
	return t.composer().Statement(ctx, q, who, of, p)
}

// Givers groups a period's gifts by donor; see [letters.Composer.MailMerge].
func (t *Treasury) Givers(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*letters.MailMerge, error) {
	return t.composer().MailMerge(ctx, q, of, p)
}

// Acknowledge returns the acknowledgement of the gift with the given reference.
func (t *Treasury) Acknowledge(ctx context.Context, q books.TraceQuestion, p problem.Progress) (*letters.Acknowledgement, error) {
	return t.composer().Acknowledge(ctx, q, p)
}

// DonorLetters returns the letters for a period; see [letters.Composer.Mailing].
func (t *Treasury) DonorLetters(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*letters.Mailing, error) {
	return t.composer().Mailing(ctx, q, of, p)
}

// Claim lists, for a tax office, the monetary gifts that a declaration of their donor covers, and
// why the others are left out.
func (t *Treasury) Claim(ctx context.Context, q books.BookQuestion, of books.Period, s *taxclaim.Scheme, p problem.Progress) (*taxclaim.Claim, error) {
	draft, err := taxclaim.Draft(ctx, t.Books, t.reader(), q, of, s, p)
	if err != nil {
		return nil, err
	}
	return &draft.Claim, nil
}

func (t *Treasury) revealer() reveal.Reader {
	return reveal.Reader{Books: t.Books, Vault: t.reader(), Disclosed: t.Disclosed}
}

// Search is like [books.Search], but also searches and shows the names and the banks' descriptions.
func (t *Treasury) Search(ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*reveal.Entries, error) {
	return t.revealer().Search(ctx, q, p)
}

// Export is like [books.Reader.Export], and adds names and the banks' descriptions.
func (t *Treasury) Export(ctx context.Context, q books.ExportQuestion, p problem.Progress, each func(part string) error) error {
	return t.revealer().Export(ctx, q, p, each)
}

// AddNames adds a column with each entry's name and description to a report that has references.
func (t *Treasury) AddNames(ctx context.Context, q books.EntriesQuestion, page *paper.Page, p problem.Progress) error {
	return t.revealer().AddNames(ctx, q, page, p)
}

// Owed lists the payables and receivables at the end of a period, with names from the vault.
func (t *Treasury) Owed(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	return t.revealer().Owed(ctx, q, p)
}

// Reveal opens a commitment from the vault, or from what another party disclosed. It returns nil if
// neither has it.
func (t *Treasury) Reveal(commit ledger.Hash) (*vault.Revelation, error) {
	return t.revealer().Reveal(commit)
}

// Proposals is like [books.Proposals], with payees and invoices.
func (t *Treasury) Proposals(ctx context.Context, name string, p problem.Progress) ([]reveal.Proposal, error) {
	return t.revealer().Proposals(ctx, name, p)
}

// Proposal adds the private details to a proposal.
func (t *Treasury) Proposal(of *books.ProposalOf) (reveal.Proposal, error) {
	return t.revealer().Proposal(of)
}

// Receipts looks up the files behind commitments.
func (t *Treasury) Receipts(commits []ledger.Hash) ([]reveal.Receipt, error) {
	return t.revealer().Receipts(commits)
}

// ReceiptsOf lists the receipts of the transaction with a reference, or of the proposal with an ID.
func (t *Treasury) ReceiptsOf(ctx context.Context, q books.BookQuestion, of string, p problem.Progress) ([]reveal.Receipt, error) {
	return t.revealer().ReceiptsOf(ctx, q, of, p)
}

// NameEntries adds the private names and texts to the descriptions in [books.BookCheck.Entries]. It is
// not a method, because node/api must not grow.
func NameEntries(ctx context.Context, t *Treasury, b *books.BookBalance, c *books.BookCheck) error {
	return t.revealer().NameEntries(ctx, b, c)
}
