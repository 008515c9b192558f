package books

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// classesByType lists the account classes that each transaction type can move from and to. The
// first class is the default if no account is named.
var classesByType = map[book.Type][2][]book.Class{
	book.Donation: {{book.Income}, {book.Holding, book.Liability, book.Receivable}},
	book.InKind:   {{book.Income}, {book.Holding, book.Liability, book.Receivable}},
	book.Payment:  {{book.Holding, book.Payable, book.Liability, book.Receivable}, {book.Spending, book.Payable, book.Liability, book.Receivable}},
	book.Fee:      {{book.Holding, book.Liability}, {book.Spending}},
	book.Transfer: {{book.Holding, book.Liability, book.Receivable}, {book.Holding, book.Liability, book.Receivable}},
	book.Opening:  {{book.Equity, book.Holding, book.Payable, book.Liability, book.Receivable}, {book.Holding, book.Equity, book.Payable, book.Liability, book.Receivable}},
}

// transaction builds a transaction from a request, filling in omitted fields.
func (v *bookView) transaction(plan *BookActed, given *NewTransaction) (*book.Transaction, error) {
	n := *given
	t := &book.Transaction{Ref: n.Ref, Type: book.Type(n.Type), Date: book.DateOf(time.Now()), Category: n.Category, Purpose: n.Purpose,
		Donor: n.Donor, Recipient: n.Recipient, Commits: n.Commits}
	var err error
	if n.Date != "" {
		if t.Date, err = readDate(n.Date); err != nil {
			return nil, err
		}
	}
	if t.Ref == "" {
		t.Ref, _ = v.nextRef(v.Transactions())
	}
	asset, err := v.linkToOthers(plan, t, &n)
	if err != nil {
		return nil, err
	}
	paysPart := n.Debt == DebtRepay || (n.Debt == "" && t.Type == book.Payment)
	switch {
	case n.Proposal != "" && v.inBatch && paysPart && n.hasAmount():
		if err := v.singleMove(plan, t, &n, asset); err != nil {
			return nil, err
		}
		return t, v.useApprovalOfWhole(plan, t, n.Proposal)
	case n.Proposal != "" && (n.hasAmount() || n.From+n.To+n.Fund+n.ToFund+n.Type != ""):
		return nil, problem.Refuse(problem.ClassUsage, "usage", "leave them out, or propose it again", "the proposal already fixes the type, amount, accounts and fund")
	case n.Proposal != "":
		return t, v.useApproval(plan, t, &n)
	case len(n.Parts) > 0 || n.Template != "":
		return t, v.severalMoves(plan, t, &n)
	case t.Type == book.Correction || t.Type == book.Refund:
		return t, v.refundOrCorrect(plan, t, &n)
	case t.Type == book.FundChange:
		return t, v.changeFund(t, &n)
	case t.Type == book.Exchange:
		return t, v.exchange(t, &n)
	}
	return t, v.singleMove(plan, t, &n, asset)
}

// nextRef returns the first number greater than after that is not in use as a reference, both as text
// and as a number.
func (v *bookView) nextRef(after int) (ref string, number int) {
	number = after + 1
	for v.hasRef(strconv.Itoa(number)) {
		number++
	}
	return strconv.Itoa(number), number
}

// singleMove builds a transaction with one posting. If asset is not empty, the accounts must hold
// it.
func (v *bookView) singleMove(plan *BookActed, t *book.Transaction, n *NewTransaction, asset book.Asset) error {
	classes, ok := classesByType[t.Type]
	if n.Debt != "" {
		var err error
		if classes, err = v.debtOf(plan, t, n); err != nil {
			return err
		}
	} else if !ok {
		return problem.Refuse(problem.ClassUsage, "usage", "", "the type is %q; want donation, in-kind, payment, fee, transfer or opening", record.Shorten(n.Type))
	}
	if n.From == "" && n.Debt == "" {
		classes[0] = classes[0][:1]
	}
	if n.To == "" && n.Debt == "" {
		classes[1] = classes[1][:1]
	}
	others := v.withoutPool(n, HolderGets, v.accounts(asset, classes[1]...))
	givers := v.withoutPool(n, HolderGives, v.filterIncome(n, v.accounts(asset, classes[0]...)))
	from, err := v.findOne("account", "from", n.From, v.filterByAmount(v.filterByCounterAccount(givers, n.To, others), n.Amount))
	if err != nil {
		return v.explainRepaymentByCard(err, n)
	}
	asset = v.asset(from)
	others = slices.DeleteFunc(others, func(id record.ContentID) bool { return id == from || v.asset(id) != asset })
	to, err := v.findOne("account", "to", n.To, others)
	if err != nil {
		return v.explainCardTransfer(err, n, asset)
	}
	fund, err := v.findOne("fund", "fund", n.Fund, v.funds())
	if err != nil {
		return err
	}
	units, err := n.units(asset)
	t.Moves = []book.Move{{From: from, To: to, Fund: fund, Units: units}}
	if n.Debt == "" && n.Settles != "" {
		v.linkToDebt(t, n.Settles)
	}
	return err
}

// filterByCounterAccount returns the accounts that share an asset with one of the other accounts
// that matches name. If there are none, it returns all accounts.
func (v *bookView) filterByCounterAccount(accounts []record.ContentID, name string, others []record.ContentID) []record.ContentID {
	fit := slices.DeleteFunc(slices.Clone(accounts), func(id record.ContentID) bool {
		return !slices.ContainsFunc(others, func(other record.ContentID) bool {
			return other != id && v.asset(other) == v.asset(id) && v.fitsName(other, name)
		})
	})
	if len(fit) == 0 {
		return accounts
	}
	return fit
}

// filterByAmount returns the accounts in whose asset an amount such as "20 USD" is valid. If there
// are none, it returns all accounts.
func (v *bookView) filterByAmount(accounts []record.ContentID, amount string) []record.ContentID {
	fit := slices.DeleteFunc(slices.Clone(accounts), func(id record.ContentID) bool {
		_, err := v.asset(id).Units(amount)
		return err != nil && !errors.Is(err, book.ErrUnclear)
	})
	if len(fit) == 0 {
		return accounts
	}
	return fit
}

// refundOrCorrect builds a refund or a reversal of another transaction.
func (v *bookView) refundOrCorrect(plan *BookActed, t *book.Transaction, n *NewTransaction) error {
	of, err := v.findTransaction(n.Target)
	if err != nil {
		return err
	}
	t.Target = &of.ID
	if t.Type == book.Correction {
		if n.hasAmount() {
			return problem.Refuse(problem.ClassUsage, "usage", "leave the amount out", "a correction reverses all of %s", of.Ref)
		}
		if v.inBatch { // Otherwise wholeLine has added the credit notes.
			if err := v.refuseLoneReversal(&of); err != nil {
				return err
			}
		}
		v.completeReversal(t, n, &of)
		v.warnOfEarlierLinks(plan, of.Ref)
		if !v.inBatch { // that check reads the whole book, which would make undoing an import quadratic
			plan.Warnings = append(plan.Warnings, v.leftPaymentWarnings(of.Ref, nil)...)
		}
		return nil
	}
	if of.Type == book.Correction {
		return problem.Refuse(problem.ClassFailure, string(book.ReasonNotRefundable), "refund what was booked instead", "%s is a correction, which moved nothing of its own", of.Ref)
	}
	if len(of.Moves) != 1 {
		return problem.Refuse(problem.ClassFailure, "not-refundable", "correct it and book it again", "transaction %s has %d moves; only one of a single move can be refunded like this", of.Ref, len(of.Moves))
	}
	m := of.Moves[0]
	if v.Account(m.To).Class == book.Liability || v.Account(m.From).Class == book.Receivable {
		return problem.Refuse(problem.ClassFailure, string(book.ReasonUnknownAccount),
			"cancel it, dated the day on which the money came back, which opens the debt again; or answer the statement's line as a refund",
			"entry %s pays a debt, and the counting rules allow no refund of that", of.Ref)
	}
	m.From, m.To = m.To, m.From
	asset := v.asset(m.From)
	// The money may go back through another holding account. The other side and the fund are the original's.
	account, name := &m.From, n.From
	if of.Type == book.Payment {
		account, name = &m.To, n.To
	}
	if id, err := v.findOne("account", "", name, v.accounts(asset, book.Holding)); err == nil && name != "" {
		*account = id
	}
	if of.Type == book.Payment && v.Account(m.To).Class == book.Payable {
		return problem.Refuse(problem.ClassFailure, string(book.ReasonUnknownAccount),
			"import the card's statement, and answer its line as a refund; or refund into a bank account, and pay the card from there",
			"the counting rules allow no refund to a card such as %s", v.Label(m.To))
	}
	for _, back := range of.Refunded {
		m.Units -= back.Units
	}
	rest := m.Units
	if n.hasAmount() {
		units, err := n.units(asset)
		if err != nil {
			return err
		}
		if units > m.Units && !of.Reversed {
			return problem.Refuse(problem.ClassFailure, string(book.ReasonExceedsGift), "", "of %s only %s can be given back", of.Ref, v.money(asset, m.Units))
		}
		m.Units = units
	}
	if m.Units == 0 {
		return problem.Refuse(problem.ClassFailure, string(book.ReasonExceedsGift), "", "all of %s was given back already", of.Ref)
	}
	if m.Units == rest {
		if err := v.refuseLoneRefund(&of); err != nil {
			return err
		}
	}
	t.Moves = []book.Move{m}
	return nil
}

// completeReversal gives the reversal of an entry the reference and the date that its request leaves out.
func (v *bookView) completeReversal(t *book.Transaction, n *NewTransaction, of *book.Posted) {
	if n.Ref == "" && report.IsImported(of.Ref) {
		t.Ref = v.freeRef(of.Ref + ReturnsLine)
	}
	if n.Date == "" {
		t.Date = CorrectionDate(of.Date, v.Closed(), v.YearStart())
	}
}

// hasAmount reports whether the request specifies an amount.
func (n *NewTransaction) hasAmount() bool { return n.Amount != "" || n.Units != 0 }

// units returns the requested amount in the asset's smallest units.
func (n *NewTransaction) units(a book.Asset) (int64, error) {
	switch {
	case n.Units == 0:
		return readAmount(a, n.Amount)
	case n.Amount != "":
		return 0, problem.Refuse(problem.ClassUsage, "usage", "give one of them", "the request has both an amount and units")
	case n.Units < 0 || n.Units > book.MaxUnits:
		return 0, problem.Refuse(problem.ClassUsage, "bad-amount", "", "%s %s cannot be booked: want more than zero, and at most %s", a.Text(n.Units), a.Name(), a.Text(book.MaxUnits))
	}
	return n.Units, nil
}

// changeFund builds a transfer between funds, through the equity account.
func (v *bookView) changeFund(t *book.Transaction, n *NewTransaction) error {
	from, err := v.findOne("account", "from", n.From, v.accounts("", book.Holding))
	if err != nil {
		return err
	}
	asset, to := v.asset(from), from
	if n.To != "" {
		if to, err = v.findOne("account", "to", n.To, v.accounts(asset, book.Holding)); err != nil {
			return err
		}
	}
	equity, err := v.equity(asset)
	if err != nil {
		return err
	}
	old, err := v.findOne("fund", "fund", n.Fund, v.funds())
	if err != nil {
		return err
	}
	now, err := v.findOne("fund", "to-fund", n.ToFund, slices.DeleteFunc(v.funds(), func(id record.ContentID) bool { return id == old }))
	if err != nil {
		return err
	}
	units, err := n.units(asset)
	t.Moves = []book.Move{{From: from, To: equity, Fund: old, Units: units}, {From: equity, To: to, Fund: now, Units: units}}
	return err
}

// exchange builds an exchange of one asset for another.
func (v *bookView) exchange(t *book.Transaction, n *NewTransaction) error {
	holding := v.accounts("", book.Holding)
	from, err := v.findOne("account", "from", n.From, v.filterByAmount(holding, n.Amount))
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(holding, func(id record.ContentID) bool { return v.asset(id) == v.asset(from) })
	to, err := v.findOne("account", "to", n.To, v.filterByAmount(others, n.Gets))
	if err != nil {
		return err
	}
	fund, err := v.findOne("fund", "fund", n.Fund, v.funds())
	if err != nil {
		return err
	}
	over := [2]record.ContentID{}
	units := [2]int64{}
	for i, one := range []struct {
		asset book.Asset
		units func(book.Asset) (int64, error)
	}{{v.asset(from), n.units}, {v.asset(to), func(a book.Asset) (int64, error) { return readAmount(a, n.Gets) }}} {
		if over[i], err = v.equity(one.asset); err != nil {
			return err
		}
		if units[i], err = one.units(one.asset); err != nil {
			return err
		}
	}
	t.Moves = []book.Move{{From: from, To: over[0], Fund: fund, Units: units[0]}, {From: over[1], To: to, Fund: fund, Units: units[1]}}
	t.Rate = v.exchangeRate(t.Type, t.Moves)
	return nil
}

// exchangeRate describes the two amounts of an exchange. It returns "" for other transaction types.
func (v *bookView) exchangeRate(of book.Type, moves []book.Move) string {
	if of != book.Exchange {
		return ""
	}
	gives, gets := v.asset(moves[0].From), v.asset(moves[1].From)
	return fmt.Sprintf("%s %s for %s %s", gets.Text(moves[1].Units), gets.Name(), gives.Text(moves[0].Units), gives.Name())
}
