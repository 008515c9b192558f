package books

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// proposalOf returns the proposal that asks for a transaction's approval.
func proposalOf(t *book.Transaction) *book.Proposal {
	return &book.Proposal{
		Type:      t.Type,
		Moves:     t.Moves,
		Target:    t.Target,
		Category:  t.Category,
		Purpose:   t.Purpose,
		Recipient: t.Recipient,
		Commits:   t.Commits,
		Settles:   t.Settles,
		Replaces:  t.Replaces,
		Motion:    t.Motion,
	}
}

// proposalsFor returns the waiting and approved proposals that have a transaction's type, postings
// and target, and that replace the same entry. It omits those that are set aside.
func (v *bookView) proposalsFor(t *book.Transaction) []book.Proposed {
	return slices.DeleteFunc(v.Proposals(), func(p book.Proposed) bool {
		same := p.Type == t.Type && slices.Equal(p.Moves, t.Moves) && sameID(p.Target, t.Target) && sameID(p.Replaces, t.Replaces)
		return !same || p.Used || p.Rejection != nil || v.explanations()[approvalFinding(p.ID)] != ""
	})
}

// approvalFor returns the approved proposal for a request that was refused for lack of an approval,
// or nil. The proposal must not contradict the request's details or debt.
//
// In a batch, only debt operations qualify. An import builds its other payments from an amount
// alone, and they may be unrelated to an approved payment of that amount.
func (v *bookView) approvalFor(a *BookAct, body any) *book.Proposed {
	t, ok := body.(*book.Transaction)
	if !ok || a.Post == nil || t.Proposal != nil {
		return nil
	}
	if v.inBatch && a.Post.Debt == "" {
		return nil
	}

	var found *book.Proposed
	for _, p := range v.proposalsFor(t) {
		trial := *t
		// If the request names no debt, the proposal's debt replaces the one that was chosen for
		// it.
		if a.Post.Settles == "" {
			trial.Settles = nil
		}
		if p.Approval == nil || v.paysOtherDebt(p.Proposal, &trial) || applyApprovedDetails(&trial, p.Proposal) != nil {
			continue
		}
		// The first proposal wins, unless a later one names the debt and the first does not.
		namesDebt := p.Settles != nil && t.Settles != nil
		if found == nil || (namesDebt && found.Settles == nil) {
			found = &p
		}
	}
	return found
}

// paysOtherDebt reports whether a proposal is known to be for another debt than the one that a
// transaction settles: it names a different debt, or a different public payee.
func (v *bookView) paysOtherDebt(p *book.Proposal, t *book.Transaction) bool {
	if t.Settles == nil {
		return false
	}
	debt, ok := v.FindID(*t.Settles)
	// The transaction is a payment on account, which names no debt.
	if !ok {
		return p.Settles != nil && !sameID(p.Settles, t.Settles)
	}
	if p.Settles != nil {
		named, ok := v.FindID(*p.Settles)
		versions := v.clearing()
		return !ok || versions.Original(named) != versions.Original(debt)
	}

	creditor := v.Body(debt).Recipient
	return isPublicName(creditor) && isPublicName(p.Recipient) && creditor != p.Recipient
}

func isPublicName(name string) bool { return name != "" && !IsPrivateID(name) }

// refuseUnapproved returns the refusal of a transaction that needs an approval. For the payment of
// a debt, the suggested command names the debt's account. Without it, the amount would be booked as
// spending. A proposal cannot name a commitment, so if the transaction settles one, the hint says to
// repeat the request after the approval.
func (v *bookView) refuseUnapproved(t *book.Transaction) error {
	hint := "once it is approved, you can book it; propose it first"
	booking := "book that proposal"
	if t.Promise != nil {
		hint = "to use the money set aside, repeat this entry once it is approved; propose it first"
		booking = "repeat this entry"
	}
	refuse := func() *problem.RefusedError {
		return problem.Refuse(problem.ClassFailure, string(book.ReasonNotApproved), hint, "an amount this large needs the approval of another party")
	}

	for _, p := range v.proposalsFor(t) {
		if !v.paysOtherDebt(p.Proposal, t) {
			hint = fmt.Sprintf("if proposal %s is for this entry, %s once it is approved; otherwise propose it first", p.ID.String()[:records.ShortBallot], booking)
		}
	}
	if t.Type == book.Correction {
		return refuse().Try(problem.ProposeCorrection, v.Short(), v.refOf(t.Target))
	}
	if !v.hintNamesAccounts(t) {
		amount := ""
		if len(t.Moves) == 1 {
			amount = v.asset(t.Moves[0].From).Text(t.Moves[0].Units)
		}
		return refuse().Try(problem.Propose, v.Short(), amount, string(t.Type))
	}

	m := t.Moves[0]
	args := []string{v.Short(), v.asset(m.From).Text(m.Units), v.Label(m.From), v.Label(m.To), v.Label(m.Fund)}
	if debt := v.refOf(t.Settles); debt != "" {
		return refuse().Try(problem.ProposeRepayment, append(args, debt)...)
	}
	return refuse().Try(problem.ProposeBetween, append(args, string(t.Type))...)
}

// hintNamesAccounts reports whether the command that is suggested for proposing a transaction lists
// its accounts. It does for a single posting that settles a promise or pays into a debt account, but
// not for a refund or a correction.
func (v *bookView) hintNamesAccounts(t *book.Transaction) bool {
	if len(t.Moves) != 1 || t.Target != nil {
		return false
	}
	return t.Promise != nil || v.Account(t.Moves[0].To).Class.Owed()
}

// unusedApproval looks up an approved proposal that a new transaction can use.
func (v *bookView) unusedApproval(name string) (*book.Proposed, error) {
	p, err := v.proposal(name, func(p *book.Proposed) bool { return !p.Used })
	if err != nil {
		return nil, err
	}
	if p.Approval == nil {
		return nil, problem.Refuse(problem.ClassFailure, "not-approved", "the approver has to approve it first", "nobody has approved proposal %s yet", p.ID.String()[:records.ShortBallot]).
			Try(problem.ApproveProposal, v.Short(), p.ID.String()[:records.ShortBallot])
	}
	if p.Replaces != nil || (p.Amends != nil && len(p.Amends.Moves) > 0) {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "make the correction again, which now uses the approval", "this proposal belongs to the correction of another entry")
	}
	return p, nil
}

// useApprovalOfWhole links one part of a payment to the approval of the whole, which an import has
// split into a transaction for each debt or category. The link marks the proposal as used, so that
// it cannot be booked again. It does not approve the part itself, whose postings differ, so the
// book still refuses a part that is above the approval limit.
func (v *bookView) useApprovalOfWhole(plan *BookActed, t *book.Transaction, name string) error {
	p, err := v.unusedApproval(name)
	if err != nil {
		return err
	}
	part := t.Moves[0]
	var whole int64
	for _, m := range p.Moves {
		if m.From == part.From {
			whole += m.Units
		}
	}
	if p.Settles != nil || whole <= part.Units {
		return problem.Refuse(problem.ClassUsage, "usage", "leave the proposal out", "the entry is not a part of the proposed payment")
	}

	err = v.applyApproval(plan, t, p)
	if v.touchesDebt(part) {
		t.Category = "" // The debt has the category.
	}
	return err
}

// useApproval fills in a transaction from the approved proposal that a request names.
func (v *bookView) useApproval(plan *BookActed, t *book.Transaction, n *NewTransaction) error {
	p, err := v.unusedApproval(n.Proposal)
	if err != nil {
		return err
	}

	t.Type = p.Type
	t.Moves = p.Moves
	t.Target = p.Target
	t.Rate = v.exchangeRate(p.Type, p.Moves)
	if p.Type == book.Correction {
		of, err := v.findTransaction(v.refOf(p.Target))
		if err != nil {
			return err
		}
		v.completeReversal(t, n, &of)
	}
	useProposedDate(t, n, p)
	if p.Settles == nil && n.Settles != "" && len(t.Moves) > 0 {
		v.linkToDebt(t, n.Settles)
	}
	return v.applyApproval(plan, t, p)
}

// useProposedDate gives a transaction the date of its proposal, unless the request has its own.
func useProposedDate(t *book.Transaction, n *NewTransaction, p *book.Proposed) {
	if n.Date == "" && p.Date != 0 {
		t.Date = p.Date
	}
}

// applyApproval links a transaction to its approved proposal, and copies the proposal's details.
func (v *bookView) applyApproval(plan *BookActed, t *book.Transaction, p *book.Proposed) error {
	t.Proposal = &p.ID
	t.Approval = p.Approval
	t.Settles = cmp.Or(t.Settles, p.Settles)
	plan.cite(p.Approved)
	if err := applyApprovedDetails(t, p.Proposal); err != nil {
		return err
	}

	plan.Warnings = append(plan.Warnings, v.commitmentWarnings(t)...)
	return nil
}

// StillSetAside starts the warning that an approved payment leaves a commitment open.
const StillSetAside = "money is still set aside"

// commitmentWarnings returns a warning for each open commitment in an account and fund that t pays
// from, or nil if t settles one of them. A proposal cannot name a commitment, so an approved payment
// may have been meant to settle one.
func (v *bookView) commitmentWarnings(t *book.Transaction) (warnings []string) {
	for p := range v.Promises() {
		paysFromIt := func(m book.Move) bool { return m.From == *p.Account && m.Fund == p.Fund }
		if p.Open == 0 || p.Account == nil || !slices.ContainsFunc(t.Moves, paysFromIt) {
			continue
		}
		if sameID(t.Promise, &p.ID) {
			return nil
		}

		warnings = append(warnings, fmt.Sprintf("%s: %s in %s for %s (%s). If that was for this payment, release it once the payment is booked",
			StillSetAside, v.money(v.asset(*p.Account), p.Open), v.Label(*p.Account), v.Label(p.Fund), p.ID.String()[:records.ShortBallot]))
	}
	return warnings
}
