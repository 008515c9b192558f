package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/core/records"
)

// Approval is an approved payment, with the private name of its payee.
type Approval struct {
	books.ProposalOf
	Payee string // empty if this node does not know it
}

// ExpectedItem is money that the book expects to move: an approved payment, a pledge or a
// commitment. A [DebtIndex] has the bills and invoices.
type ExpectedItem struct {
	Answer
	Proposal *Approval // nil unless the item is an approved payment
	Debt     *Debt     // the debt that the approved payment settles, or nil
	Taken    bool      // A line of this run settles the item.

	// InDebtAccount is set if the approved payment goes to an account for debts or loans.
	InDebtAccount bool
}

// ShortProposalID returns the prefix of an approval's ID that is shown to users.
func ShortProposalID(p *Approval) string {
	return p.BookProposal.ID.String()[:records.ShortBallot]
}

// DescribeApproved lists the amounts, accounts, funds and category of a proposal.
func DescribeApproved(p *Approval) string {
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

// SetExpected lists the items that a line of the account can settle, by amount. It omits those that
// the answers settle. guessed holds the debts that reports only guess to be paid.
func (v *View) SetExpected(debts, guessed []books.ReportLine, approved []Approval, answers map[string]Answer) {
	answered := map[string]bool{}
	for _, a := range answers {
		for _, part := range a.Parts() {
			answered[part.Settles] = true
		}
	}
	v.Expected = map[int64][]*ExpectedItem{}
	add := func(units int64, item *ExpectedItem) {
		if v.Fund(item.Fund) != nil && !answered[item.Settles] {
			v.Expected[units] = append(v.Expected[units], item)
		}
	}

	v.Debts = NewDebtIndex(debts, guessed)
	debts = slices.DeleteFunc(slices.Clone(debts), func(o books.ReportLine) bool { return o.Units < 0 })
	v.approved = approved
	debtAccounts := v.Accounts(book.Liability, book.Receivable)
	for i := range v.approved {
		p := &v.approved[i]
		if p.SetAside { // It counts only for an answer that gives its ID.
			continue
		}
		units := v.UnitsOf(p)
		item := &ExpectedItem{Proposal: p, InDebtAccount: slices.Contains(debtAccounts, p.Moves[0].To)}
		item.Answer = Answer{
			What:     AsPayment,
			Who:      p.Payee,
			Account:  p.Moves[0].To,
			Fund:     p.Moves[0].Fund,
			Category: p.Category,
			Settles:  ShortProposalID(p),
		}

		debt := debtPaidBy(p, debts)
		if debt != nil {
			p.Settles = debt.Ref
			item.Who = cmp.Or(p.Payee, debt.Who)
			item.Debt = v.Debts.Named(Answer{What: AsOwed, Account: debt.Of, Fund: debt.Fund, Settles: debt.Ref})
			// Another proposal of the same amount must be for another debt.
			debts = slices.DeleteFunc(debts, func(o books.ReportLine) bool { return o.Ref == p.Settles && o.Units == -units })
			if answered[p.Settles] && debt.Units == -units {
				continue
			}
		}
		add(units, item)
	}
	if v.IsCard() {
		return
	}

	for _, promise := range v.Balance.Promises {
		units, err := promise.Asset.Units(promise.Open)
		id := promise.ID.String()[:records.ShortBallot]
		switch {
		case err != nil || promise.Asset != v.Account.Asset:
		case promise.Account == "":
			add(units, &ExpectedItem{Answer: Answer{What: AsGift, Who: v.Describe(&Entry{party: promise.Donor}).Who, Fund: promise.Fund, Settles: id}})
		case promise.Account == v.Account.Label:
			add(-units, &ExpectedItem{Answer: Answer{What: AsPayment, Fund: promise.Fund, Settles: id}})
		}
	}
}

// UnitsOf returns the amount of the statement line that would show a proposed payment.
func (v *View) UnitsOf(p *Approval) (units int64) {
	for _, m := range p.Moves {
		if m.From == v.Account.Label && m.Asset == v.Account.Asset {
			units -= m.Units
		}
	}
	return units
}

// debtPaidBy returns the open debt that an approved payment is for, or nil. A payment that names no debt is
// for its payee's oldest debt of the same amount, or for the payee's only debt if that is larger.
func debtPaidBy(p *Approval, debts []books.ReportLine) *books.ReportLine {
	if len(p.Moves) != 1 {
		return nil
	}

	m := p.Moves[0]
	var payees []books.ReportLine
	for _, o := range debts {
		if o.What != string(report.Owes) || o.Of != m.To || o.Fund != m.Fund {
			continue
		}
		if o.Ref == p.Settles {
			return &o
		}
		if p.Settles == "" && p.Payee != "" && banktext.NameWords(o.Who) == banktext.NameWords(p.Payee) {
			payees = append(payees, o)
		}
	}

	for _, o := range payees {
		if o.Units == m.Units || (len(payees) == 1 && o.Units > m.Units) {
			return &o
		}
	}
	return nil
}

// ApprovedFor returns the approved payment that an answer books, or nil. The answer names either the
// proposal or the debt that the proposal pays.
func (v *View) ApprovedFor(a Answer, units int64) *Approval {
	if a.What == AsPayment {
		return v.ApprovedNamed(a.Settles)
	}
	for i := range v.approved {
		p := &v.approved[i]
		namesItsDebt := a.What == AsOwed && a.Settles != "" && p.Settles == a.Settles
		if namesItsDebt && !p.SetAside && v.UnitsOf(p) == units {
			return p
		}
	}
	return nil
}

// ApprovedNamed returns the approved payment whose ID starts with prefix, or nil.
func (v *View) ApprovedNamed(prefix string) *Approval {
	for i := range v.approved {
		if prefix != "" && books.Names(prefix, v.approved[i].BookProposal.ID, "") {
			return &v.approved[i]
		}
	}
	return nil
}
