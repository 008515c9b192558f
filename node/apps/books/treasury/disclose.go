package treasury

import (
	"context"
	"errors"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Disclose encrypts the payees and invoices of a book's waiting proposals for its approver, whose
// node fetches them. It skips those that are encrypted already.
func (t *Treasury) Disclose(ctx context.Context, q books.BookQuestion, p problem.Progress) error {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil || b.Approver == nil || t.Vault == nil {
		return err
	}
	proposals, err := books.Proposals(ctx, t.Books, q.Book, p)
	if err != nil {
		return err
	}
	for i := range proposals {
		if proposals[i].State != books.ProposalWaits {
			continue
		}
		for _, commit := range slices.Concat(proposals[i].Commits, proposals[i].Attached) {
			e, err := t.Vault.ByCommitment(commit)
			if err == nil {
				err = disclosure.Seal(t.Vault, e, *b.Approver)
			}
			if err != nil && !errors.Is(err, vault.ErrNoEntry) && !errors.Is(err, vault.ErrNoFile) {
				return err
			}
		}
	}
	return nil
}
