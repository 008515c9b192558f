package treasury

import (
	"context"
	"io"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/problem"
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
