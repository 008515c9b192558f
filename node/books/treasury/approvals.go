package treasury

import (
	"context"
	"errors"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/books/disclosure"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/vault"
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

// listApproved loads the approved payments that have not been booked.
func (s *statement) listApproved(ctx context.Context, p problem.Progress) error {
	if s.balance.Approver == nil {
		return nil
	}
	all, err := s.Proposals(ctx, s.in.Book, p)
	s.approved = slices.DeleteFunc(all, func(p Proposal) bool {
		return p.State != books.ProposalApproved || p.Type != book.Payment || p.Corrects != ""
	})
	s.matched = map[*Proposal]bool{}
	for _, a := range s.in.Answers {
		s.matched[s.approvedNamed(a.Settles)] = true
	}
	return err
}

// approvedNamed returns the approved payment whose ID starts with prefix, or nil.
func (s *statement) approvedNamed(prefix string) *Proposal {
	for i := range s.approved {
		if prefix != "" && books.Names(prefix, s.approved[i].BookProposal.ID, "") {
			return &s.approved[i]
		}
	}
	return nil
}

// matchApproved finds an approved payment of a line's amount out of this account, preferring one
// whose payee the line names. Only that makes the match certain.
func (s *statement) matchApproved(l *bank.Line, answered bool) (found *Proposal, certain bool) {
	if answered { // the user has decided
		return nil, false
	}
	for i := range s.approved {
		p, units := &s.approved[i], l.Units
		for _, m := range p.Moves {
			if m.From == s.account.Label && m.Asset == s.account.Asset {
				units += m.Units
			}
		}
		if units != 0 || l.Units >= 0 || s.matched[p] {
			continue
		}
		if p.Payee != "" && (l.Says(p.Payee) || vault.Fold(p.Payee) == vault.Fold(l.Who)) {
			s.matched[p] = true
			return p, true
		}
		if found == nil {
			found = p
		}
	}
	return found, false
}

// answer returns the answer that books a line as the approved payment.
func (p *Proposal) answer(who string) Answer {
	m := p.Moves[0]
	return Answer{What: AsPayment, Who: who, Account: m.To, Fund: m.Fund, Category: p.Category, Settles: p.BookProposal.ID.String()[:records.ShortBallot]}
}
