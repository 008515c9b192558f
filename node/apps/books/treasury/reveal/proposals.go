package reveal

import (
	"context"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// Proposal is a proposal with the private details that this node can read.
type Proposal struct {
	books.ProposalOf
	Payee    string    `json:"payee,omitempty"`
	Receipts []Receipt `json:"receipts,omitempty"`
}

// Proposals is like [books.Proposals], with payees and invoices.
func (r Reader) Proposals(ctx context.Context, name string, p problem.Progress) ([]Proposal, error) {
	found, err := books.Proposals(ctx, r.Books, name, p)
	if err != nil {
		return nil, err
	}
	all := make([]Proposal, len(found))
	for i := range found {
		if all[i], err = r.Proposal(&found[i]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Proposal adds the private details to a proposal.
func (r Reader) Proposal(of *books.ProposalOf) (Proposal, error) {
	d, err := r.Details(of.Recipient, of.Commits)
	if err != nil {
		return Proposal{}, err
	}
	receipts, err := r.Receipts(of.Attached)
	return Proposal{*of, d.Who, receipts}, err
}
