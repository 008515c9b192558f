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

// Proposal is a proposal with the private details that this node can read.
type Proposal struct {
	books.ProposalOf
	Payee    string    `json:"payee,omitempty"`
	Receipts []Receipt `json:"receipts,omitempty"`
}

// Proposals is like [books.Proposals], with payees and invoices.
func (t *Treasury) Proposals(ctx context.Context, name string, p problem.Progress) ([]Proposal, error) {
	found, err := books.Proposals(ctx, t.Books, name, p)
	if err != nil {
		return nil, err
	}
	all := make([]Proposal, len(found))
	for i := range found {
		if all[i], err = t.Proposal(&found[i]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Proposal adds the private details to a proposal.
func (t *Treasury) Proposal(of *books.ProposalOf) (Proposal, error) {
	d, err := t.details(of.Recipient, of.Commits)
	if err != nil {
		return Proposal{}, err
	}
	receipts, err := t.Receipts(of.Attached)
	return Proposal{*of, d.Who, receipts}, err
}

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
