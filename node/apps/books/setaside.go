package books

import (
	"cmp"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// The rules have no way to withdraw an approval. A treasurer who will not use one can only set it aside, with
// an explanation whose finding is the proposal. The approval is then no longer listed as something to do, and
// never suggested. A transaction that names it can still use it.

// StaysValid is the warning that comes with setting an approval aside.
const StaysValid = "the approval stays valid in the ledger: a payment that names it can still be booked without asking again"

// approvalFinding returns the ID under which an explanation sets a proposal's approval aside.
func approvalFinding(proposal record.ContentID) string {
	const digits = 16
	return "approval " + proposal.String()[:digits]
}

// setAside builds the note that sets an approval aside.
func (v *bookView) setAside(plan *BookActed, n *NewRejection) (*book.Explanation, error) {
	p, err := v.proposal(n.Proposal, func(p *book.Proposed) bool { return !p.Used })
	if err != nil {
		return nil, err
	}
	short := p.ID.String()[:records.ShortBallot]
	if p.Approval == nil {
		return nil, problem.Refuse(problem.ClassFailure, string(book.ReasonNotApproved), "the approver can reject a proposal that waits",
			"proposal %s has no approval to set aside", short)
	}

	plan.What = "the approval of proposal " + short + " is set aside"
	plan.Warnings = append(plan.Warnings, StaysValid)
	return &book.Explanation{Finding: approvalFinding(p.ID), Reason: cmp.Or(strings.TrimSpace(n.Reason), "not needed")}, nil
}
