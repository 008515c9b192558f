package booker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/model"
)

// This file compares the answer for a line with the approved payments. An approval never overrides an
// answer: either they agree and the line uses the approval, or the line waits with an explanation.

// linePart is one part of a line's answer, with its amount. A line that is not split has one part.
type linePart struct {
	model.Answer
	units int64

	// whole is the approval of the whole line, if this part uses it up. That is the first part
	// that can. Parts are written in reverse, so an interrupted split still finds the approval unused.
	whole *model.Approval
}

// partsOf returns the parts of an answer, or why they do not make up the line.
func (b *Booker) partsOf(l *model.Line, a model.Answer) (parts []linePart, why string) {
	amounts, why := b.PartUnits(l, a)
	answers := a.Parts()
	for i, units := range amounts {
		parts = append(parts, linePart{Answer: answers[i], units: units})
	}
	return parts, why
}

// useApprovals returns the parts to book for a line, linked to the approvals that they use. It returns
// a reason instead if the row contradicts an approval that it names.
func (b *Booker) useApprovals(l *model.Line, parts []linePart) (linked []linePart, why string) {
	named := b.takeNamedApproval(l, parts)
	for _, part := range parts {
		p := b.ApprovedFor(part.Answer, part.units)
		paysFromAccount := p != nil && part.What == model.AsPayment && b.UnitsOf(p) != 0
		if paysFromAccount && !b.agrees(p, part) {
			return nil, explainDifference(p)
		}
	}

	if p := b.takeApprovalOfReturn(parts[0]); p != nil {
		parts[0].whole = p
		return parts, ""
	}

	switch {
	case slices.ContainsFunc(parts, paysDebt):
		b.linkDebtsToApproval(l, parts, named)
	case named == nil:
	case b.lacksCategories(named, parts):
		return nil, "the approved payment has several parts and no category, which would break a fund's terms. " +
			"Give each part its category, under \"Edit or split\" or in a plan. It is for " + model.DescribeApproved(named)
	case b.agrees(named, parts...), b.isSuggested(named, parts):
		return bookAsApproved(l, named, parts), ""
	default:
		return nil, explainDifference(named)
	}
	return parts, ""
}

// takeNamedApproval returns the approval of the whole line that the parts name, or nil. It removes
// that name from them: a split of a suggested answer inherits it, but no single part is that payment.
func (b *Booker) takeNamedApproval(l *model.Line, parts []linePart) (named *model.Approval) {
	for i := range parts {
		part := &parts[i]
		if p := b.ApprovedNamed(part.Settles); p != nil && part.What == model.AsPayment && b.UnitsOf(p) == l.Units {
			named = cmp.Or(named, p)
			part.Settles = ""
		}
	}
	return named
}

func paysDebt(part linePart) bool { return part.What == model.AsOwed && part.Settles != "" }

func isSpending(part linePart) bool { return part.What == model.AsPayment || part.What == model.AsFee }

// agrees reports whether some parts spend the approved amounts from the approved funds, in the approved
// accounts and category. If the approval has no category, the parts may have any.
func (b *Booker) agrees(p *model.Approval, parts ...linePart) bool {
	type target struct{ account, fund string }
	targetOf := func(account, fund string) target {
		return target{strings.ToLower(b.Label(account)), strings.ToLower(b.Label(fund))}
	}

	approved := map[target]int64{}
	for _, m := range p.Moves {
		if m.From == b.Account.Label {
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

func allowsCategory(p *model.Approval, category string) bool {
	return p.Category == "" || category == "" || strings.EqualFold(p.Category, category)
}

// isSuggested reports whether the parts are the answer that is suggested for an approval. That answer
// has only the first account and fund of an approval with several.
func (b *Booker) isSuggested(p *model.Approval, parts []linePart) bool {
	first := p.Moves[0]
	a := parts[0]
	return len(parts) == 1 && a.Account == first.To && a.Fund == first.Fund && allowsCategory(p, a.Category)
}

// lacksCategories reports whether an answer would book an approval of several parts without a category,
// although the terms of one of its funds require one.
func (b *Booker) lacksCategories(p *model.Approval, parts []linePart) bool {
	if len(p.Moves) < 2 || len(parts) > 1 || cmp.Or(p.Category, parts[0].Category) != "" {
		return false
	}
	for _, m := range p.Moves {
		if f := b.Fund(m.Fund); f != nil && f.Terms != nil && len(f.Terms.Categories) > 0 {
			return true
		}
	}
	return false
}

// bookAsApproved returns the parts to book for an answer that agrees with an approval. That is the
// approved transaction itself, unless the parts differ in category or kind: a transaction has only one.
func bookAsApproved(l *model.Line, p *model.Approval, parts []linePart) []linePart {
	first := parts[0]
	differs := func(part linePart) bool {
		sameCategory := strings.EqualFold(cmp.Or(part.Category, p.Category), cmp.Or(first.Category, p.Category))
		return !sameCategory || part.What != first.What
	}
	citing := slices.IndexFunc(parts, func(part linePart) bool { return part.What == model.AsPayment })
	if citing >= 0 && slices.ContainsFunc(parts, differs) {
		parts[citing].whole = p
		return parts
	}

	first.What = model.AsPayment
	first.Settles = model.ShortProposalID(p)
	first.units = l.Units
	return []linePart{first}
}

// linkDebtsToApproval links a line that is split among debts to the approval of its whole amount. The
// link goes on the first part that pays a debt without an approval of its own. named may be nil.
func (b *Booker) linkDebtsToApproval(l *model.Line, parts []linePart, named *model.Approval) {
	if len(parts) < 2 {
		return
	}
	for i := range parts {
		part := &parts[i]
		debt := b.Debts.Named(part.Answer)
		if debt == nil || debt.Incoming || debt.IsCredit || b.ApprovedFor(part.Answer, part.units) != nil {
			continue
		}
		part.whole = named
		if named == nil {
			part.whole = b.takeApprovalOfWhole(l, part.Who, debt, func(*model.Approval) bool { return true })
		}
		if part.whole != nil {
			return
		}
	}
}

// takeApprovalOfWhole returns an unused approval that fits, has a line's amount, names no debt, and may be
// to a debt's payee, or nil. alias is the answer's name for the line's payee.
func (b *Booker) takeApprovalOfWhole(l *model.Line, alias string, debt *model.Debt, fits func(*model.Approval) bool) *model.Approval {
	for _, item := range b.Expected[l.Units] {
		if item.Taken || item.Proposal == nil || item.Proposal.Settles != "" || item.Who == "" || !fits(item.Proposal) {
			continue
		}
		if l.MayName(item.Who, alias, debt.Who) {
			item.Taken = true
			return item.Proposal
		}
	}
	return nil
}

// AskForApproval is part of each reason for waiting that a new proposal can resolve.
const AskForApproval = "ask for approval"

// AskForSameParts is the advice for new spending that no approval agrees with.
const AskForSameParts = AskForApproval + " of one payment that has the same parts and funds as your answer, " +
	"the payee's name and no category. Once it is approved, answer the line with that approval as what it settles"

const askForPart = AskForApproval + " of that part alone, and give the proposal's ID as what that part settles"

const aboveLimit = "its parts together are above the approval limit; "

// explainSplit returns what to do about a split line whose sum needs an approval.
func (b *Booker) explainSplit(a *Act) string {
	parts, _ := b.partsOf(a.Line, b.report(a.Line).Answer)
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
	return advice
}

// explainUnapproved adds advice to the book's refusal of a transaction that lacks an approval.
func (b *Booker) explainUnapproved(a *Act, refusal string) string {
	parts, _ := b.partsOf(a.Line, b.report(a.Line).Answer)
	switch {
	case a.corrections != nil:
		return refusal + ". To book the returned payment, " + AskForApproval + " of a transfer of its amount from " +
			b.Account.Label + " to the debt's account, in the debt's fund, and then give this answer again"
	case slices.ContainsFunc(parts, paysDebt):
		return refusal + ". A debt above the limit needs an approval of its own. Propose a payment of this amount " +
			"that settles that debt, and give this answer again once it is approved"
	case a.usesApproval():
		return "one of its parts is itself above the approval limit, so it cannot be a separate entry; " +
			"make all parts payments of the same category, or " + askForPart
	}
	return "an amount this large needs the approval of another party, so " + AskForSameParts
}

// explainDifference says what was approved, and how to go on.
func explainDifference(p *model.Approval) string {
	return fmt.Sprintf("the approved payment %s is for %s. To book that, answer with those details, "+
		"and with that ID as what the line settles. Otherwise %s", model.ShortProposalID(p), model.DescribeApproved(p), AskForSameParts)
}
