package treasury

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
)

// This file compares the answer for a line with the approved payments. An approval never overrides an
// answer: either they agree and the line uses the approval, or the line waits with an explanation.

// linePart is one part of a line's answer, with its amount. A line that is not split has one part.
type linePart struct {
	Answer
	units int64

	// whole is the approval of the whole line, if this part uses it up. That is the first part
	// that can. Parts are written in reverse, so an interrupted split still finds the approval unused.
	whole *approval
}

// partsOf returns the parts of an answer, or why they do not make up the line.
func (v *accountView) partsOf(l *line, a Answer) (parts []linePart, why string) {
	amounts, why := v.partUnits(l, a)
	answers := a.parts()
	for i, units := range amounts {
		parts = append(parts, linePart{Answer: answers[i], units: units})
	}
	return parts, why
}

func shortProposalID(p *approval) string {
	return p.BookProposal.ID.String()[:records.ShortBallot]
}

// useApprovals returns the parts to book for a line, linked to the approvals that they use. It returns
// a reason instead if the row contradicts an approval that it names, or leaves one unused that it has not seen.
func (b *booker) useApprovals(l *line, r row, d *outcome, parts []linePart) (linked []linePart, why string) {
	named := b.takeNamedApproval(l, parts)
	for _, part := range parts {
		p := b.approvedFor(part.Answer, part.units)
		paysFromAccount := p != nil && part.What == AsPayment && b.unitsOf(p) != 0
		if paysFromAccount && !b.agrees(p, part) {
			return nil, b.explainDifference(l, p, r.confirmed)
		}
	}

	if p := b.takeApprovalOfReturn(parts[0]); p != nil {
		parts[0].whole = p
		return parts, ""
	}

	isReviewed := r.confirmed || !r.unattended
	switch {
	case slices.ContainsFunc(parts, paysDebt):
		b.linkDebtsToApproval(l, parts, named)
		return parts, ""
	case named != nil && isReviewed && b.lacksCategories(named, parts):
		return nil, "the approved payment has several parts and no category, which would break a fund's terms. " +
			"Give each part its category, under \"Edit or split\" or in a plan. It is for " + describeApproved(named)
	case named != nil && (b.agrees(named, parts...) || b.isSuggested(named, parts)):
		if r.confirmed && namesOtherPayee(named.Payee, &books.PrivateDetails{Who: l.Party(), Text: l.Text}) {
			d.warn("it is booked as an approved payment, although the bank does not name the approved payee")
		}
		return bookAsApproved(l, named, parts), ""
	}

	if r.confirmed {
		if p := b.takeAgreeingApproval(l, parts); p != nil {
			return bookAsApproved(l, p, parts), ""
		}
	}
	if named != nil {
		return nil, cmp.Or(b.suggestApproval(l, parts), b.explainDifference(l, named, r.confirmed))
	}
	for _, p := range b.possibleApprovals(l, parts[0].Who) {
		if !r.seen.hasApproval(p) {
			return nil, b.compareWithApprovals(l, parts, r.confirmed)
		}
	}
	return parts, ""
}

// takeNamedApproval returns the approval of the whole line that the parts name, or nil. It removes
// that name from them: a split of a suggested answer inherits it, but no single part is that payment.
func (b *booker) takeNamedApproval(l *line, parts []linePart) (named *approval) {
	for i := range parts {
		part := &parts[i]
		if p := b.approvedNamed(part.Settles); p != nil && part.What == AsPayment && b.unitsOf(p) == l.Units {
			named = cmp.Or(named, p)
			part.Settles = ""
		}
	}
	return named
}

func paysDebt(part linePart) bool { return part.What == AsOwed && part.Settles != "" }

func isSpending(part linePart) bool { return part.What == AsPayment || part.What == AsFee }

// agrees reports whether some parts spend the approved amounts from the approved funds, in the approved
// accounts and category. If the approval has no category, the parts may have any.
func (b *booker) agrees(p *approval, parts ...linePart) bool {
	type target struct{ account, fund string }
	targetOf := func(account, fund string) target {
		return target{strings.ToLower(b.label(account)), strings.ToLower(b.label(fund))}
	}

	approved := map[target]int64{}
	for _, m := range p.Moves {
		if m.From == b.account.Label {
			approved[targetOf(m.To, m.Fund)] -= m.Units
		}
	}
	answered := map[target]int64{}
	for _, part := range parts {
		if !isSpending(part) || !allowsCategory(p, part.Category) {
			return false
		}
		answered[targetOf(part.Account, part.Fund)] += part.units
	}
	return maps.Equal(approved, answered)
}

func allowsCategory(p *approval, category string) bool {
	return p.Category == "" || category == "" || strings.EqualFold(p.Category, category)
}

// isSuggested reports whether the parts are the answer that is suggested for an approval. That answer
// has only the first account and fund of an approval with several.
func (b *booker) isSuggested(p *approval, parts []linePart) bool {
	first := p.Moves[0]
	a := parts[0]
	return len(parts) == 1 && a.Account == first.To && a.Fund == first.Fund && allowsCategory(p, a.Category)
}

// lacksCategories reports whether an answer would book an approval of several parts without a category,
// although the terms of one of its funds require one.
func (b *booker) lacksCategories(p *approval, parts []linePart) bool {
	if len(p.Moves) < 2 || len(parts) > 1 || cmp.Or(p.Category, parts[0].Category) != "" {
		return false
	}
	for _, m := range p.Moves {
		if f := b.fund(m.Fund); f != nil && f.Terms != nil && len(f.Terms.Categories) > 0 {
			return true
		}
	}
	return false
}

// takeAgreeingApproval returns an unused approval for a line's payee that agrees with a person's answer,
// or nil. If that payee has open debts which the person has not rejected, it returns nil too, because
// the line may pay those.
func (b *booker) takeAgreeingApproval(l *line, parts []linePart) *approval {
	if slices.ContainsFunc(parts, func(part linePart) bool { return part.Settles != "" }) {
		return nil
	}
	for _, item := range b.expected[l.Units] {
		p := item.proposal
		if item.taken || p == nil || item.inDebtAccount || !l.mayName(p.Payee, parts[0].Who) {
			continue
		}
		debts := joinDebts(b.debts.ofEither(l, parts[0].Who, l.paidTo(p.Payee)), b.debtsOfCutNames(l, parts[0].Who, p.Payee))
		mayPayDebts := !l.PaysNoDebt && len(debts) > 0
		if !mayPayDebts && b.agrees(p, parts...) {
			item.taken = true
			return p
		}
	}
	return nil
}

// bookAsApproved returns the parts to book for an answer that agrees with an approval. That is the
// approved transaction itself, unless the parts differ in category or kind: a transaction has only one.
func bookAsApproved(l *line, p *approval, parts []linePart) []linePart {
	first := parts[0]
	differs := func(part linePart) bool {
		sameCategory := strings.EqualFold(cmp.Or(part.Category, p.Category), cmp.Or(first.Category, p.Category))
		return !sameCategory || part.What != first.What
	}
	citing := slices.IndexFunc(parts, func(part linePart) bool { return part.What == AsPayment })
	if citing >= 0 && slices.ContainsFunc(parts, differs) {
		parts[citing].whole = p
		return parts
	}

	first.What = AsPayment
	first.Settles = shortProposalID(p)
	first.units = l.Units
	return []linePart{first}
}

// linkDebtsToApproval links a line that is split among debts to the approval of its whole amount. The
// link goes on the first part that pays a debt without an approval of its own. named may be nil.
func (b *booker) linkDebtsToApproval(l *line, parts []linePart, named *approval) {
	if len(parts) < 2 {
		return
	}
	for i := range parts {
		part := &parts[i]
		debt := b.debts.named(part.Answer)
		if debt == nil || debt.incoming || debt.isCredit || b.approvedFor(part.Answer, part.units) != nil {
			continue
		}
		part.whole = named
		if named == nil {
			part.whole = b.takeApprovalOfWhole(l, part.Who, debt, func(*approval) bool { return true })
		}
		if part.whole != nil {
			return
		}
	}
}

// takeApprovalOfWhole returns an unused approval that fits, has a line's amount, names no debt, and may be
// to a debt's payee, or nil. alias is the answer's name for the line's payee.
func (b *booker) takeApprovalOfWhole(l *line, alias string, debt *openDebt, fits func(*approval) bool) *approval {
	for _, item := range b.expected[l.Units] {
		if item.taken || item.proposal == nil || item.proposal.Settles != "" || item.Who == "" || !fits(item.proposal) {
			continue
		}
		if lineNaming(debt.Who).mayName(item.Who, "") || gradeName(item.Who, l, alias) == exact {
			item.taken = true
			return item.proposal
		}
	}
	return nil
}

// AskForApproval is part of each reason for waiting that a new proposal can resolve.
const AskForApproval = "ask for approval"

// AskForSameParts is the advice for new spending that no approval agrees with.
const AskForSameParts = AskForApproval + " of one payment that has the same parts and funds as your answer, " +
	"the payee's name and no category, and then give that answer again"

const askForPart = AskForApproval + " of that part alone, and give the proposal's ID as what that part settles"

const aboveLimit = "its parts together are above the approval limit; "

// explainSplit returns what to do about a split line whose sum needs an approval.
func (b *booker) explainSplit(a *bankAct) string {
	l := a.line
	parts, _ := b.partsOf(l, b.report(l).Answer)
	isOther := func(part linePart) bool { return !isSpending(part) || part.Settles != "" }
	switch {
	case slices.ContainsFunc(parts, paysDebt):
		return aboveLimit + AskForApproval + " of the whole amount with the name that is on the debts, " +
			"and then answer the line again"
	case slices.ContainsFunc(parts, isOther):
		return aboveLimit + AskForApproval + " of each payment among them, " +
			"and give the proposal's ID as what that part settles"
	}

	advice := aboveLimit + AskForSameParts
	if slices.ContainsFunc(parts, func(part linePart) bool { return !strings.EqualFold(part.Category, parts[0].Category) }) {
		advice += ". As the categories differ, that works only if each part is within the limit. " +
			"If a part is above it, instead " + askForPart
	}
	return cmp.Or(b.compareWithApprovals(l, parts, a.confirmed), advice)
}

// explainUnapproved adds advice to the book's refusal of a transaction that lacks an approval.
func (b *booker) explainUnapproved(a *bankAct, refusal string) string {
	parts, _ := b.partsOf(a.line, b.report(a.line).Answer)
	switch {
	case a.corrections != nil:
		return refusal + ". To book the returned payment, " + AskForApproval + " of a transfer of its amount from " +
			b.account.Label + " to the debt's account, in the debt's fund, and then give this answer again"
	case slices.ContainsFunc(parts, paysDebt):
		return refusal + ". A debt above the limit needs an approval of its own. Propose a payment of this amount " +
			"that settles that debt, and give this answer again once it is approved"
	case a.usesApproval():
		return "one of its parts is itself above the approval limit, so it cannot be a separate entry; " +
			"make all parts payments of the same category, or " + askForPart
	}
	return cmp.Or(b.compareWithApprovals(a.line, parts, a.confirmed), refusal)
}

// compareWithApprovals explains why an answer uses none of the approvals that its line may be. It
// returns "" if there are no such approvals.
func (b *booker) compareWithApprovals(l *line, parts []linePart, confirmed bool) string {
	if why := b.suggestApproval(l, parts); why != "" {
		return why
	}
	if possible := b.possibleApprovals(l, parts[0].Who); len(possible) > 0 {
		return b.explainDifference(l, possible[0], confirmed)
	}
	return ""
}

// possibleApprovals returns the unused approvals with a line's amount, except those for other payees.
func (b *booker) possibleApprovals(l *line, alias string) (found []*approval) {
	for _, item := range b.expected[l.Units] {
		mayBePayee := item.Who == "" || l.Party() == "" || l.mayName(item.Who, alias)
		if item.proposal != nil && !item.taken && mayBePayee {
			found = append(found, item.proposal)
		}
	}
	return found
}

// suggestApproval points to an approval that agrees with an answer, but that only a person may choose.
// It returns "" if there is none.
func (b *booker) suggestApproval(l *line, parts []linePart) string {
	for _, p := range b.possibleApprovals(l, parts[0].Who) {
		if b.agrees(p, parts...) {
			return fmt.Sprintf("it may be the approved payment %s. If it is, and it pays no open debt, "+
				"give that ID as what it settles", shortProposalID(p))
		}
	}
	return ""
}

// explainDifference says what was approved, and how to go on. If a person has confirmed the row, it also
// stores a question with the line, so that a later import does not book it as approved against that answer.
func (b *booker) explainDifference(l *line, p *approval, confirmed bool) string {
	if confirmed {
		l.Question = "an earlier answer differed from the approved payment, so answer it again"
	}
	return fmt.Sprintf("the approved payment %s is for %s. To book that, answer with those details, "+
		"and with that ID as what the line settles. Otherwise %s", shortProposalID(p), describeApproved(p), AskForSameParts)
}

// describeApproved lists the amounts, accounts, funds and category of a proposal.
func describeApproved(p *approval) string {
	var moves []string
	for _, m := range p.Moves {
		moves = append(moves, fmt.Sprintf("%s in %s from the fund %s", m.Amount, m.To, m.Fund))
	}
	text := strings.Join(moves, " and ")
	if p.Category != "" {
		text += ", with the category " + p.Category
	}
	return text
}
