package books

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// BookProposal is a request for approval: either a transaction proposed by the book's writer, or
// another party's request to continue the book.
type BookProposal struct {
	ID        record.ContentID `json:"proposal"`
	Place     records.Place    `json:"place"`
	What      string           `json:"what"`           // human-readable
	Type      book.Type        `json:"type,omitempty"` // empty for a request to continue the book
	Moves     []BookMove       `json:"moves"`
	Category  string           `json:"category,omitempty"`
	Purpose   string           `json:"purpose,omitempty"`
	Recipient string           `json:"recipient,omitempty"` // as in a [BookTransaction]
	State     ProposalState    `json:"state"`
	Approvals int              `json:"approvals"`        // approvals received
	Needed    int              `json:"needed"`           // approvals required
	Reason    string           `json:"reason,omitempty"` // the approver's reason for rejecting it, if given
	Yours     bool             `json:"yours,omitempty"`  // this node's response is pending
	// Opening marks an item that is not a real proposal: it asks the trustees to verify the opening
	// balances brought forward from an earlier network.
	Opening bool `json:"opening,omitempty"`

	// SetAside means that the proposal is approved, but that the treasurer does not intend to book it.
	SetAside bool `json:"set_aside,omitempty"`

	// Settles is the reference of the entry that recorded the debt which the proposal pays.
	Settles string `json:"settles,omitempty"`
	// RecipientOfDebt means that the proposal names no recipient, and Recipient is that of its debt.
	RecipientOfDebt bool `json:"recipient_of_debt,omitempty"`
	// Date is the day on which the money moved or will move, if the treasurer gave one.
	Date book.Date `json:"date,omitempty"`
	// Corrects is the reference of the entry that is corrected, and Correction says how.
	Corrects   string              `json:"corrects,omitempty"`
	Correction *ProposedCorrection `json:"correction,omitempty"`
	// Commits, Attached and Motion have the same meaning as in a [BookTransaction].
	Commits  []ledger.Hash  `json:"commits,omitempty"`
	Attached []ledger.Hash  `json:"attached,omitempty"`
	Motion   *book.Citation `json:"motion,omitempty"`
}

// ProposalState is the approval state of a proposal.
type ProposalState string

// Proposal states. A proposal that has been booked is no longer listed.
const (
	ProposalWaits    ProposalState = "waits"
	ProposalApproved ProposalState = "approved"
	ProposalRejected ProposalState = "rejected"
)

// proposals returns the proposals that have not been booked, from the viewpoint of the node own.
func (v *bookView) proposals(own ledger.Origin) []BookProposal {
	all, def := []BookProposal{}, v.Definition()
	explanations := sync.OnceValue(v.explanations)
	for _, p := range v.Proposals() {
		if p.Used {
			continue
		}
		shown, attached := v.withDebtDetails(&p)
		one := BookProposal{ID: p.ID, Place: records.Place(p.Place), What: v.describeBody(shown), Type: p.Type, Moves: v.toMoves(v.movesOf(p.Proposal)),
			Category: p.Category, Purpose: shown.Purpose, Recipient: shown.Recipient, State: ProposalWaits, Needed: 1,
			Commits: shown.Commits, Motion: p.Motion, Attached: attached}
		one.Settles = v.refOf(p.Settles)
		one.RecipientOfDebt = shown.Recipient != p.Recipient
		one.Date = p.Date
		if of, ok := v.correctedBy(p.Proposal); ok {
			one.Corrects = of.Ref
			one.Correction = v.proposedCorrection(p.Proposal, &of)
		}
		switch {
		case p.Approval != nil:
			one.State, one.Approvals = ProposalApproved, 1
			one.SetAside = explanations()[approvalFinding(p.ID)] != ""
		case p.Rejection != nil:
			one.State, one.Reason = ProposalRejected, p.Rejection.Reason
		default:
			one.Yours = def.Approver == own
		}
		all = append(all, one)
	}
	for _, c := range v.Continuations() {
		one := BookProposal{ID: c.ID, Place: records.Place(c.Place), What: v.describeSuccession(&c), Moves: []BookMove{}, State: ProposalWaits, Approvals: len(c.Approvals), Needed: len(def.Trustees)/2 + 1}
		one.Yours = slices.Contains(def.Trustees, own) && !slices.ContainsFunc(c.Approvals, func(a book.Agreed) bool { return a.Place.Origin == own })
		switch {
		case one.Approvals < one.Needed:
			all = append(all, one)
		case c.Place.Origin == own && len(v.Successors()) == 0: // this node has yet to create the successor book
			one.State, one.Yours = ProposalApproved, false
			all = append(all, one)
		}
	}
	if f := v.forwardStatus(own); f != nil && f.awaitsTrustees(def) {
		all = append(all, BookProposal{ID: v.Forward().ID, Place: f.UpTo, What: "the opening is what the earlier network had", Moves: []BookMove{}, State: ProposalWaits,
			Approvals: f.Trustees, Needed: f.Needed, Yours: f.Yours, Opening: true})
	}
	return all
}

// withDebtDetails returns a proposal as its approver sees it, and its attachments. If the proposal
// pays a debt, the result includes the debt's attachments, and uses the debt's recipient and purpose
// where the proposal has none. The attachments of a correction include those of the entry that it
// reverses or replaces. It does not modify p.
func (v *bookView) withDebtDetails(p *book.Proposed) (*book.Proposal, []ledger.Hash) {
	attached := v.attachedTo(&book.Posted{Transaction: new(book.Transaction), ID: p.ID})
	if changed, ok := v.findPosted(changedBy(p.Proposal)); ok && !mayNameDonor(changed.Transaction) {
		attached = slices.Concat(v.attachedTo(&changed), attached)
	}
	if p.Settles == nil {
		return p.Proposal, attached
	}
	i, ok := v.FindID(*p.Settles)
	if !ok {
		return p.Proposal, attached
	}

	debt := v.Transaction(i)
	if debt.Donor != "" { // the debt's private details and attachments would reveal the donor's name
		return p.Proposal, attached
	}
	if p.Replaces != nil { // a replacement shows its own details, which the correction may have changed
		return p.Proposal, slices.Concat(v.attachedTo(&debt), attached)
	}

	shown := *p.Proposal
	shown.Purpose = cmp.Or(p.Purpose, debt.Purpose)
	shown.Recipient = cmp.Or(p.Recipient, debt.Recipient)
	if p.Recipient == "" && IsPrivateID(debt.Recipient) {
		shown.Commits = slices.Concat(p.Commits, debt.Commits)
	}
	return &shown, slices.Concat(v.attachedTo(&debt), attached)
}

// refOf returns a transaction's reference, or "" if id is nil or unknown.
func (v *bookView) refOf(id *record.ContentID) string {
	if id == nil {
		return ""
	}
	i, ok := v.FindID(*id)
	if !ok {
		return ""
	}
	return v.Transaction(i).Ref
}

// inOneLine returns a one-line summary of the proposal and its state.
func (p *BookProposal) inOneLine() string {
	id := p.ID.String()[:records.ShortBallot]
	switch p.State {
	case ProposalApproved:
		if p.Type == "" {
			return fmt.Sprintf("%s is approved, and waits for this node: %s", id, p.What)
		}
		return fmt.Sprintf("%s is approved, and not booked: %s", id, p.What)
	case ProposalRejected:
		if p.Reason != "" {
			return fmt.Sprintf("%s was rejected (%s): %s", id, p.Reason, p.What)
		}
		return fmt.Sprintf("%s was rejected: %s", id, p.What)
	}
	return fmt.Sprintf("%s waits for its approval (%d of %d): %s", id, p.Approvals, p.Needed, p.What)
}

// movesOf returns a proposal's postings. For a correction, these are the reversed postings of its
// target.
func (v *bookView) movesOf(p *book.Proposal) []book.Move {
	all := slices.Clone(p.Moves)
	if p.Type != book.Correction || p.Target == nil {
		return all
	}
	if i, ok := v.FindID(*p.Target); ok {
		for _, m := range v.Transaction(i).Moves {
			m.From, m.To = m.To, m.From
			all = append(all, m)
		}
	}
	return all
}

// proposalToAnswer looks up a proposal that this node can approve or reject: a transaction if it is
// the approver, or a takeover of the book if it is a trustee.
func (v *bookView) proposalToAnswer(plan *BookActed, own ledger.Origin, name string) (*BookProposal, error) {
	def := v.Definition()
	if def.Approver != own && !slices.Contains(def.Trustees, own) {
		return nil, problem.Refuse(problem.ClassDenied, "not-the-approver", "do it on the approver's node, or on a trustee's", "the book %q names this node, %v, neither as its approver nor as a trustee", v.Title, own)
	}
	if def.Approver != own {
		for _, p := range v.Proposals() {
			if Names(name, p.ID, "") {
				return nil, problem.Refuse(problem.ClassDenied, "not-the-approver", "do it on its node", "only %s approves payments of this book; trustees approve who continues it", v.parties.Of(def.Approver))
			}
		}
	}
	all := slices.DeleteFunc(v.proposals(own), func(p BookProposal) bool { return !p.Yours && p.State != ProposalRejected })
	var ids []record.ContentID
	for _, p := range all {
		ids = append(ids, p.ID)
	}
	id, err := v.findOne("proposal", "", name, ids)
	if err != nil {
		return nil, err
	}
	p := &all[slices.Index(ids, id)]
	if p.Opening {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "compare the opening with this node's copy of the earlier ledger", "this is not a proposal, but the opening of a book from an earlier network").
			Try(problem.CompareOpening, v.Short())
	}
	plan.What = p.What
	plan.cite(book.Place(p.Place))
	return p, nil
}

// approve plans this node's approval of a proposal, which it may have rejected earlier.
func (v *bookView) approve(plan *BookActed, own ledger.Origin, name string) (any, error) {
	p, err := v.proposalToAnswer(plan, own, name)
	if err != nil {
		return nil, err
	}
	return &book.Approval{Proposal: p.ID}, nil
}

// reject plans this node's rejection of a proposal.
func (v *bookView) reject(plan *BookActed, own ledger.Origin, n *NewRejection) (any, error) {
	p, err := v.proposalToAnswer(plan, own, n.Proposal)
	switch {
	case err != nil:
		return nil, err
	case p.State == ProposalRejected:
		return nil, problem.Refuse(problem.ClassFailure, "already", "", "this node has rejected it already")
	case p.Type == "":
		return nil, problem.Refuse(problem.ClassUsage, "usage", "leave it: it needs the approval of more than half of the trustees", "a successor of a book can be approved, but not rejected")
	}
	return &book.Rejection{Proposal: p.ID, Reason: n.Reason}, nil
}

// applyApprovedDetails copies a proposal's category, purpose, recipient and commitments to the
// transaction. It rejects values that differ from the approved ones.
func applyApprovedDetails(t *book.Transaction, p *book.Proposal) error {
	for _, one := range []struct {
		what     string
		is, said *string
	}{{"category", &t.Category, &p.Category}, {"purpose", &t.Purpose, &p.Purpose}, {"recipient", &t.Recipient, &p.Recipient}} {
		if *one.said != "" && *one.is != "" && *one.is != *one.said {
			return problem.Refuse(problem.ClassUsage, "usage", "leave it out, or propose it again", "the approved proposal has a different %s", one.what)
		}
		*one.is = cmp.Or(*one.is, *one.said)
	}
	t.Commits, t.Motion = slices.Concat(p.Commits, t.Commits), p.Motion
	return nil
}

// notAsApproved returns the transactions whose recipient or purpose differs from the approved
// proposal's. The rules themselves compare only amounts, accounts and funds.
func (v *bookView) notAsApproved() (all []BookBreach) {
	approved := map[record.ContentID]*book.Proposal{}
	for _, p := range v.Proposals() {
		approved[p.ID] = p.Proposal
	}
	for i := range v.Transactions() {
		t := v.Body(i)
		if t.Proposal == nil || approved[*t.Proposal] == nil {
			continue
		}
		for _, one := range [][3]string{{"to", approved[*t.Proposal].Recipient, t.Recipient}, {"for", approved[*t.Proposal].Purpose, t.Purpose}} {
			if one[1] != "" && one[1] != one[2] {
				all = append(all, BookBreach{Ref: t.Ref, Kind: NotAsApproved, Text: fmt.Sprintf("it was approved %s %q, and booked %s %q", one[0], one[1], one[0], one[2])})
			}
		}
	}
	return all
}

// NotAsApproved is the breach kind of a transaction whose recipient or purpose differs from the
// approved one.
const NotAsApproved book.BreachKind = "not-as-approved"

// ProposalOf is a proposal with its book.
type ProposalOf struct {
	BookName
	BookProposal
}

// Proposals lists the unbooked proposals of the named book, or of all books if name is empty. Those
// awaiting this node's response come first.
func Proposals(ctx context.Context, b Reader, name string, p problem.Progress) ([]ProposalOf, error) {
	all := []ProposalOf{}
	if name != "" {
		check, err := b.Check(ctx, BookQuestion{Book: name}, p)
		if err != nil {
			return nil, err
		}
		for _, one := range check.Proposed {
			all = append(all, ProposalOf{check.BookName, one})
		}
	} else {
		books, err := b.List(ctx, ListBooks{}, p)
		if err != nil {
			return nil, err
		}
		for _, of := range books {
			for _, one := range of.Proposals {
				all = append(all, ProposalOf{of.BookName, one})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b ProposalOf) int {
		first := map[bool]int{true: -1}
		return first[a.Yours] - first[b.Yours]
	})
	return all, nil
}
