package reveal

import (
	"context"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
)

// Proposal is a proposal with the private details that this node can read.
type Proposal struct {
	books.ProposalOf
	Payee    string    `json:"payee,omitempty"`
	Receipts []Receipt `json:"receipts,omitempty"`
	// PayeeBefore is the payee that a correction replaces.
	PayeeBefore string `json:"payee_before,omitempty"`
	// Outdated means that the proposal commits to a name that has been corrected since. Payee is the
	// corrected one.
	Outdated bool `json:"-"`
}

// Proposals is like [books.Proposals], with payees and invoices.
func (r Reader) Proposals(ctx context.Context, name string, p problem.Progress) ([]Proposal, error) {
	found, err := books.Proposals(ctx, r.Books, name, p)
	if err != nil {
		return nil, err
	}
	all := make([]Proposal, len(found))
	for i := range found {
		if all[i], err = r.Proposal(ctx, &found[i]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Proposal adds the private details to a proposal.
func (r Reader) Proposal(ctx context.Context, of *books.ProposalOf) (Proposal, error) {
	p := Proposal{ProposalOf: *of}
	payee, err := r.Details(of.Recipient, of.Commits)
	if err != nil {
		return p, err
	}
	p.Payee = payee.Who
	if p.Receipts, err = r.Receipts(of.Attached); err != nil {
		return p, err
	}

	q := books.BookQuestion{Book: of.BookName.ID.String()}
	var source string // the reference of the entry whose payee the proposal has copied
	switch c := of.Correction; {
	case c != nil && c.ChangesPayee:
		before, err := r.Details(c.RecipientBefore, of.Commits)
		p.PayeeBefore = before.Who
		return p, err
	case c != nil && of.Recipient != "":
		source = of.Corrects
	case of.RecipientOfDebt:
		source = of.Settles
	default:
		return p, nil
	}

	name, published, err := r.CorrectedName(ctx, q, source)
	if name != nil && published == of.Recipient && *name != p.Payee {
		p.Payee = *name
		p.Outdated = true
	}
	return p, err
}

// CorrectedName returns the name that replaces the published one in an entry's newest version. The name
// is nil if the vault is locked or has no correction, and empty if it was removed.
func (r Reader) CorrectedName(ctx context.Context, q books.BookQuestion, ref string) (name *string, published string, err error) {
	if !r.Vault.IsOpen() {
		return nil, "", nil
	}
	b, err := r.Books.Balance(ctx, q, nil)
	if err != nil {
		return nil, "", err
	}
	named, err := r.Vault.Attributions(b)
	if err != nil || len(named) == 0 {
		return nil, "", err
	}
	e, err := r.Newest(ctx, q, ref)
	if err != nil {
		return nil, "", err
	}

	published = bookvault.Published(&e.BookTransaction)
	who := named.Of(&e.BookTransaction)
	if who == published {
		return nil, published, nil
	}
	details, err := r.Details(who, nil)
	return &details.Who, published, err
}

// ProposedName returns the name that a proposed correction gives its entry, or nil if it keeps the
// name. The vault must be open.
func (r Reader) ProposedName(b *books.BookBalance, proposal record.ContentID) (*string, error) {
	named, err := r.Vault.Attributions(b)
	person, ok := named[bookvault.ProposalKey(proposal)]
	if err != nil || !ok {
		return nil, err
	}
	details, err := r.Details(bookvault.PrivateID(person), nil)
	if person != uuid.Nil && details.Who == "" { // the person has been erased since
		return nil, err
	}
	return &details.Who, err
}
