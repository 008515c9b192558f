package books

import (
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// NewAttachment publishes commitments to receipts. [treasury.Treasury.Attach] stores the files.
type NewAttachment struct {
	Of      string        `json:"of"` // the reference of a transaction, or the ID of a proposal
	Commits []ledger.Hash `json:"commits"`
}

// attach builds an attachment note.
func (v *bookView) attach(plan *BookActed, n *NewAttachment) (*book.Attachment, error) {
	receipts := problem.Plural(len(n.Commits), "receipt", "receipts")
	t, err := v.findTransaction(n.Of)
	if err == nil {
		plan.Ref, plan.What = t.Ref, fmt.Sprintf("%s for entry %s", receipts, t.Ref)
		return &book.Attachment{Of: t.ID, Commits: n.Commits}, nil
	}
	p, missing := v.proposal(n.Of, func(*book.Proposed) bool { return n.Of != "" })
	if missing != nil {
		return nil, err
	}
	plan.What = receipts + " for the proposed " + v.describeMoves(p.Proposal)
	return &book.Attachment{Of: p.ID, Commits: n.Commits}, nil
}

// attachedTo returns the commitments attached to a transaction, to its earlier versions and to
// their proposals, oldest first.
func (v *bookView) attachedTo(t *book.Posted) []ledger.Hash {
	if v.attachments == nil {
		v.attachments = map[record.ContentID][]ledger.Hash{}
		for _, note := range v.Notes() {
			if a, ok := note.(*book.Attachment); ok {
				v.attachments[a.Of] = append(v.attachments[a.Of], a.Commits...)
			}
		}
	}
	if len(v.attachments) == 0 {
		return nil
	}
	own := func(t *book.Posted) []ledger.Hash {
		if t.Proposal == nil {
			return slices.Clip(v.attachments[t.ID])
		}
		return slices.Concat(v.attachments[*t.Proposal], v.attachments[t.ID])
	}
	all := own(t)
	for earlier := range v.replaced(t.Replaces) {
		all = slices.Concat(own(&earlier), all)
	}
	return all
}

// lacksReceipt reports whether a transaction is a payment for something, and has no attachment.
func (v *bookView) lacksReceipt(t *book.Posted) bool {
	return t.Type == book.Payment && !t.Reversed && len(v.attachedTo(t)) == 0 &&
		slices.ContainsFunc(t.Moves, func(m book.Move) bool { return v.Account(m.To).Class == book.Spending && !v.usesResource(m) })
}

// usesResource reports whether a move uses up a resource. Nobody issues a receipt for such a move.
func (v *bookView) usesResource(m book.Move) bool {
	isIssued := func(id record.ContentID) bool { return v.Label(id) == ResourceIssued }
	return v.Label(m.To) == ResourceUsed && slices.ContainsFunc(v.Made(), isIssued)
}
