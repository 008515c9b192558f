package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Debt operations of a [NewTransaction]. Each implies a transaction type and the account classes
// that it moves between.
const (
	DebtBill    = "bill"    // a purchase to be paid later
	DebtRepay   = "repay"   // payment of a debt: a bill, a loan, a deposit or withheld tax
	DebtBorrow  = "borrow"  // money received that must be returned or earned: a loan, a deposit, a grant in advance
	DebtEarn    = "earn"    // a grant received in advance was used as agreed
	DebtInvoice = "invoice" // a new receivable
	DebtCollect = "collect" // payment of a receivable
	DebtLend    = "lend"    // money paid out that is due back: a loan, a deposit, an expense advance
)

type debt struct {
	kind     book.Type
	from, to []book.Class
}

var (
	owing = []book.Class{book.Liability, book.Payable}
	debts = map[string]debt{
		DebtBill:    {book.Payment, owing, []book.Class{book.Spending}},
		DebtRepay:   {book.Payment, []book.Class{book.Holding}, owing},
		DebtBorrow:  {book.Transfer, owing[:1], []book.Class{book.Holding}},
		DebtEarn:    {book.Donation, []book.Class{book.Income}, owing[:1]},
		DebtInvoice: {book.Donation, []book.Class{book.Income}, []book.Class{book.Receivable}},
		DebtCollect: {book.Transfer, []book.Class{book.Receivable}, []book.Class{book.Holding}},
		DebtLend:    {book.Transfer, []book.Class{book.Holding}, []book.Class{book.Receivable}},
	}
)

// owedAt returns the account name and classes of the side of the operation that holds the debt.
func (d debt) owedAt(from, to *string) (name *string, classes []book.Class) {
	if d.from[0].Owed() {
		return from, d.from
	}
	return to, d.to
}

// debtOf sets a transaction's type from its debt operation, and returns the account classes that it
// moves from and to. Omitted fields are filled in from the transaction that it settles.
func (v *bookView) debtOf(plan *BookActed, t *book.Transaction, n *NewTransaction) ([2][]book.Class, error) {
	d, ok := debts[n.Debt]
	if !ok || n.Type != "" {
		return [2][]book.Class{}, problem.Refuse(problem.ClassUsage, "usage", "", "invalid debt operation %q", record.Shorten(n.Debt+n.Type))
	}
	t.Type = d.kind
	name, classes := d.owedAt(&n.From, &n.To)
	if len(v.accounts("", classes...)) == 0 {
		class, asset := classes[0], ""
		if err := v.refuseOwed(class); err != nil {
			if !slices.Contains(classes, book.Payable) {
				return [2][]book.Class{}, err
			}
			class = book.Payable // also available under older rules
		}
		if all := v.accounts("", book.Holding); len(all) > 0 {
			asset = string(v.asset(all[0]))
		}
		return [2][]book.Class{}, problem.Refuse(problem.ClassFailure, "no-such-account", "add one", "the book has no account of class %s yet", class).
			Try(problem.AddAccount, v.Short(), "", string(class), asset)
	}
	if v.isNoDebt(n.Settles) {
		v.linkToDebt(t, n.Settles)
	}
	if n.Settles == "" || t.Settles != nil {
		return [2][]book.Class{d.from, d.to}, nil
	}
	return [2][]book.Class{d.from, d.to}, v.settleOpen(plan, t, n, name, classes)
}

// settleOpen links a transaction to the debt that it settles, which any of the debt's versions
// can name. The amount defaults to the outstanding balance. If the entry left a credit, as an
// overpayment or a credit note can, borrowing or lending returns that credit.
func (v *bookView) settleOpen(plan *BookActed, t *book.Transaction, n *NewTransaction, account *string, classes []book.Class) error {
	i, ok := v.Find(n.Settles)
	if !ok {
		return problem.Refuse(problem.ClassNotFound, "no-such-transaction", "see what is owed", "the book has no transaction %q", record.Shorten(n.Settles)).
			Try(problem.ShowOwed, v.Short())
	}
	open := v.payableItems(plan, i, n)
	isCredit := func(o report.Open) bool { return o.Units < 0 }
	returnsCredit := (n.Debt == DebtBorrow || n.Debt == DebtLend) && slices.ContainsFunc(open, isCredit)
	open = slices.DeleteFunc(open, func(o report.Open) bool { return isCredit(o) != returnsCredit })
	if len(open) == 0 {
		if v.payInPlaceOf(plan, i, n, account) {
			return nil
		}
		return problem.Refuse(problem.ClassFailure, "nothing-owed", "see what is owed", "nothing is owed for %s any more", v.Transaction(i).Ref).Try(problem.ShowOwed, v.Short())
	}

	first := open[0]
	open = slices.DeleteFunc(open, func(o report.Open) bool {
		return !slices.Contains(classes, o.Class) || !v.fitsName(o.Account, *account) || !v.fitsName(o.Fund, n.Fund)
	})
	switch {
	case len(open) == 0:
		return problem.Refuse(problem.ClassFailure, "nothing-owed", "check the kind of entry, and leave out the accounts and the fund",
			"%s is owed in the account %s and the fund %s, which this entry would not reduce", v.Transaction(i).Ref, v.Label(first.Account), v.Label(first.Fund))
	case len(open) > 1:
		return problem.Refuse(problem.ClassUsage, "ambiguous", "name the account, and the fund if necessary", "several amounts are owed for %s", v.Transaction(i).Ref)
	}
	o, id := &open[0], v.Transaction(open[0].Transaction).ID
	t.Settles, *account, n.Fund = &id, o.Account.String(), o.Fund.String()
	o.Units = max(o.Units, -o.Units)
	if !n.hasAmount() {
		n.Units = o.Units
		return nil
	}
	asset := v.asset(o.Account)
	units, err := n.units(asset)
	if err == nil && units > o.Units {
		err = problem.Refuse(problem.ClassFailure, "nothing-owed", "leave the amount out to settle all of it", "for %s, only %s is still owed", v.Transaction(i).Ref, v.money(asset, o.Units))
	}
	return err
}

// linkToDebt links a transaction to the debt with a reference, or to [NoDebt]. It ignores an unknown
// reference, and a transaction that posts to no debt account.
func (v *bookView) linkToDebt(t *book.Transaction, ref string) {
	if len(t.Moves) > 0 && !v.touchesDebt(t.Moves[0]) {
		return
	}
	if i, ok := v.Find(ref); ok {
		t.Settles = new(v.Transaction(i).ID)
	} else if v.isNoDebt(ref) {
		t.Settles = new(record.ContentID)
	}
}

func (v *bookView) touchesDebt(m book.Move) bool {
	return v.Account(m.From).Class.Owed() || v.Account(m.To).Class.Owed()
}

// explainCardTransfer replaces the error for a transfer's unknown account if that account is a
// payable, such as a card. The rules let only a payment reduce a payable.
func (v *bookView) explainCardTransfer(err error, n *NewTransaction, asset book.Asset) error {
	if n.Type != string(book.Transfer) || n.To == "" {
		return err
	}
	for _, card := range v.accounts(asset, book.Payable) {
		if v.isNamed(card, n.To) {
			return problem.Refuse(problem.ClassNotFound, "no-such-account", "book it as the payment of a debt", "%s is an account for debts, so a transfer cannot go to it", v.Label(card)).
				Try(problem.Repay, v.Short(), n.Amount, v.Label(card))
		}
	}
	return err
}

// leftPaymentWarnings warns if the correction of a debt no longer fits the payments that settle it.
// The replacement is nil if the debt is cancelled.
func (v *bookView) leftPaymentWarnings(ref string, replacement *book.Transaction) []string {
	debt, ok := v.Find(ref)
	if !ok {
		return nil
	}
	payments := v.paymentsOf(debt)
	refs := v.refsOf(payments)
	if refs == nil {
		return nil
	}
	if replacement == nil {
		return []string{fmt.Sprintf("it was settled by %s, which will be listed as an overpayment", listRefs(refs))}
	}

	paid := map[book.Cell]int64{}
	for _, i := range payments {
		v.addDebts(paid, v.Body(i))
	}
	if from, to, ok := v.debtMove(v.Body(debt), replacement); ok { // the payments move with the debt
		paid[to] += paid[from]
		delete(paid, from)
	}

	owed := map[book.Cell]int64{}
	v.addDebts(owed, replacement)
	var warnings []string
	for at, units := range paid {
		switch excess := -units - owed[at]; {
		case excess <= 0:
		case owed[at] == 0:
			warnings = append(warnings, fmt.Sprintf("it was settled by %s, which still uses the fund %s and the account %s. Correct that too",
				listRefs(refs), v.Label(at.Fund), v.Label(at.Account)))
		default:
			warnings = append(warnings, fmt.Sprintf("it was settled by %s, so %s will be listed as an overpayment",
				listRefs(refs), v.money(v.asset(at.Account), excess)))
		}
	}
	slices.Sort(warnings)
	return warnings
}

// paymentsOf returns the numbers of the transactions that settle any version of a debt.
func (v *bookView) paymentsOf(debt int) (payments []int) {
	versions := v.clearing()
	isDebt := func(named int) bool { return versions.Original(named) == versions.Original(debt) }
	for i := range v.Transactions() {
		if slices.ContainsFunc(versions.LinkOf(i, endOfDays).Debts, isDebt) && !v.Transaction(i).Reversed {
			payments = append(payments, i)
		}
	}
	return payments
}

// addDebts adds a transaction's postings to debt accounts to sums. Positive units increase a debt.
func (v *bookView) addDebts(sums map[book.Cell]int64, t *book.Transaction) {
	for _, m := range t.Moves {
		for account, debit := range map[record.ContentID]int64{m.From: -m.Units, m.To: m.Units} {
			if class := v.Account(account).Class; class.Owed() {
				sums[book.Cell{Account: account, Fund: m.Fund}] += SignOf(class) * debit
			}
		}
	}
}

// owedLines lists the payables and receivables at the end of a day, with their counterparties and
// dates.
func (v *bookView) owedLines(on book.Date) []ReportLine {
	return v.openLines(report.Owing(v.Book, on), on)
}

// openLines describes some open items.
func (v *bookView) openLines(items []report.Open, on book.Date) []ReportLine {
	all := []ReportLine{}
	for _, o := range items {
		a, t := v.Account(o.Account), v.Transaction(o.Transaction)
		line := ReportLine{FundID: o.Fund, Fund: v.Label(o.Fund), What: string(report.Owes), Of: v.Label(o.Account), Asset: a.Asset, Amount: a.Asset.Text(o.Units), Units: o.Units,
			Ref: t.Ref, Since: dayOf(t.Transaction), Who: t.Recipient, Purpose: t.Purpose}
		line.Withheld = v.isWithheld(t.Transaction)
		if a.Class == book.Receivable {
			line.What = string(report.Owed)
		}
		if line.Who == "" {
			line.Who = t.Donor
		}
		line.NameFrom = v.nameFrom(t.Transaction)
		if debt, ok := v.linkedDebt(o.Transaction, on); ok && line.Who == "" { // an overpayment
			named := v.newestVersion(debt)
			line.Who = named.Recipient
			line.NameFrom = slices.Concat(line.NameFrom, []string{named.Ref}, v.nameFrom(named))
		}
		all = append(all, line)
	}
	slices.SortStableFunc(all, func(a, b ReportLine) int {
		return cmp.Or(-strings.Compare(a.What, b.What), strings.Compare(a.Of, b.Of), cmp.Compare(a.Since, b.Since))
	})
	return all
}

// linkedDebt returns the first debt that a payment names, or the one that a credit note refunds.
func (v *bookView) linkedDebt(transaction int, on book.Date) (debt int, ok bool) {
	if debts := v.clearing().LinkOf(transaction, on).Debts; debts != nil {
		return debts[0], true
	}
	if target := v.Body(transaction).Target; target != nil {
		return v.FindID(*target)
	}
	return 0, false
}
