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

// ProposesDebtPayment reports whether an act proposes to pay a debt, and leaves the payee to that debt.
// Such an act should go through [Treasury.Act], because only the vault knows a corrected name.
func ProposesDebtPayment(a *books.BookAct) bool {
	n := a.Propose
	return n != nil && n.Settles != "" && n.Recipient == "" && len(n.Commits) == 0
}

// correctedCreditor returns the payee for a proposed payment of a debt whose name was corrected, or nil.
// The approver can read only a name to which the ledger commits, so the proposal must carry it.
func (t *Treasury) correctedCreditor(ctx context.Context, a *books.BookAct) (*vault.Person, error) {
	q := books.BookQuestion{Book: a.Book}
	debt, err := t.Revealer().Public(ctx, q, a.Propose.Settles)
	if errors.As(err, new(*problem.RefusedError)) { // the book explains a wrong reference better
		return nil, nil
	}
	if err != nil || isFromDonor(debt) {
		return nil, err
	}
	name, _, err := t.Revealer().CorrectedName(ctx, q, debt.Ref)
	if err != nil || name == nil || *name == "" {
		return nil, err
	}
	return &vault.Person{Name: *name}, nil
}

// isFromDonor reports whether an entry's name is a donor's, which approvers never get.
func isFromDonor(e *books.BookEntry) bool { return e.Donor != "" || len(e.Given) > 0 }

// Disclose encrypts the payees and invoices of a book's waiting proposals for its approver, whose
// node fetches them. It skips those that are encrypted already, and names that have been corrected.
func (t *Treasury) Disclose(ctx context.Context, q books.BookQuestion, p problem.Progress) error {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil || b.Approver == nil || t.Vault == nil {
		return err
	}
	proposals, err := t.Revealer().Proposals(ctx, q.Book, p)
	if err != nil {
		return err
	}
	for i := range proposals {
		if proposals[i].State != books.ProposalWaits {
			continue
		}
		for _, commit := range slices.Concat(proposals[i].Commits, proposals[i].Attached) {
			e, err := t.Vault.ByCommitment(commit)
			isOutdated := proposals[i].Outdated && e.ID.String() == proposals[i].Recipient
			if err == nil && !isOutdated {
				err = disclosure.Seal(t.Vault, e, *b.Approver)
			}
			if err != nil && !errors.Is(err, vault.ErrNoEntry) && !errors.Is(err, vault.ErrNoFile) {
				return err
			}
		}
	}
	return nil
}
