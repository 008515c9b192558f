package treasury

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// withNamedDebt turns a typed gift, income or payment into the payment of the debt that its SameAs names.
// It leaves any other act alone.
func (t *Treasury) withNamedDebt(ctx context.Context, a books.BookAct) (books.BookAct, error) {
	if a.Post == nil || a.Post.SameAs == "" || !needsCheck(&a) || !(&typedItem{post: a.Post}).isPlain() {
		return a, nil
	}
	b, err := t.Books.Balance(ctx, books.BookQuestion{Book: a.Book}, nil)
	if err != nil {
		return a, err
	}
	debts, err := t.debtsByAsset(ctx, b)
	if err != nil {
		return a, fmt.Errorf("reading the open debts: %w", err)
	}

	n := *a.Post
	isIncome := n.Type == string(book.Donation)
	isNamed := func(o *model.Debt) bool { return o.Ref == n.SameAs && o.Incoming == isIncome }
	hasDebt := func(x *model.DebtIndex) bool { return slices.ContainsFunc(x.All, isNamed) }
	if !slices.ContainsFunc(slices.Collect(maps.Values(debts)), hasDebt) {
		return a, nil
	}

	isCard := func(one books.BookAccount) bool {
		return one.Class == book.Payable && books.Names(n.From, one.ID, one.Label)
	}
	if n.From != "" && slices.ContainsFunc(b.Accounts, isCard) {
		return t.withBillsSpending(ctx, a)
	}

	// The debt has the fund, the category and the other account.
	n.Settles, n.SameAs = n.SameAs, model.None
	n.Type = ""
	n.Fund = ""
	n.Category = ""
	if isIncome {
		n.Debt = books.DebtCollect
		n.From = ""
		n.Earned = false
		n.Recipient = cmp.Or(n.Recipient, n.Donor)
		n.Donor = ""
	} else {
		n.Debt = books.DebtRepay
		n.To = ""
	}
	a.Post = &n
	return a, nil
}

// withBillsSpending gives a card's payment the account, fund and category of the bill that its SameAs names.
// The payment takes the place of that spending; see [typedCheck.creditedDebts].
func (t *Treasury) withBillsSpending(ctx context.Context, a books.BookAct) (books.BookAct, error) {
	bill, err := t.Revealer().Public(ctx, books.BookQuestion{Book: a.Book}, a.Post.SameAs)
	if err != nil {
		return a, fmt.Errorf("reading entry %s: %w", a.Post.SameAs, err)
	}
	if bill.Type != book.Payment || len(bill.Moves) != 1 {
		return a, problem.Refuse(problem.ClassUsage, "usage", "pay it from a bank account", "a card can pay only a bill that has a single amount")
	}

	a.Post = new(*a.Post)
	a.Post.To = bill.Moves[0].To
	a.Post.Fund = bill.Moves[0].Fund
	a.Post.Category = bill.Category
	return a, nil
}

// pick is [Treasury.checkTyped] for an item that names booked lines. Their entries settle a bill or an
// invoice. Any other typed entry names one line.
func (c *typedCheck) pick(
	ctx context.Context, a books.BookAct, plan *books.BookActed, item *typedItem, candidates []model.Candidate,
) (*books.BookAct, error) {
	if item.number > 0 {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "write it by itself",
			"record %d of the batch names what it is the same as, but a batch can only say none", item.number)
	}

	if item.post.SameAs == item.mayBe {
		adoption := &books.NewAdoption{Source: item.post.Source, Ref: item.mayBe}
		return &books.BookAct{Book: a.Book, DryRun: a.DryRun, Header: a.Header, Adopted: adoption}, nil
	}
	namesDebt := func(one model.Candidate) bool { return one.Debt != nil && slices.Contains(item.named(), one.Ref) }
	if (item.isApproved || item.isByCard) && slices.ContainsFunc(candidates, namesDebt) {
		return c.creditedDebts(ctx, withoutCandidates(a), plan, item)
	}

	var picked []*books.BookTransaction
	var line *model.Entry
	isEachOneEntry := true // and not a whole line that was split
	for _, ref := range item.named() {
		isNamed := func(one model.Candidate) bool { return one.Ref == ref && one.Kind == model.MayBeBooked }
		at := slices.IndexFunc(candidates, isNamed)
		if at < 0 {
			return nil, errNotPickable(ref)
		}
		picked = append(picked, c.booked[ref])
		line = candidates[at].Entry
		isEachOneEntry = isEachOneEntry && line.Size() == c.booked[ref].Moves[0].Units
	}

	switch isBill := len(picked) > 0 && item.entries[0].Account == ""; {
	case len(picked) == 0:
		return nil, errNotPickable(item.post.SameAs)
	case isBill && (!isEachOneEntry || line.Size() > item.entries[0].Size()):
		return c.billBeforeLines(ctx, withoutCandidates(a), picked)
	case isBill:
		return c.settledBill(ctx, withoutCandidates(a), plan, picked)
	case len(picked) > 1:
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name one of them", "only a bill or an invoice can name several lines")
	}
	return c.pickLine(ctx, a, item, line)
}

// creditedDebts returns one batch that books a payment, and takes its amount off the bills that it names. A
// card, or an approval of new spending, cannot settle them itself.
func (c *typedCheck) creditedDebts(ctx context.Context, a books.BookAct, plan *books.BookActed, item *typedItem) (*books.BookAct, error) {
	a.Post.Ref = plan.Ref
	batch := &books.BookAct{Book: a.Book, DryRun: a.DryRun, Batch: []books.BookAct{{Header: a.Header, Post: a.Post}}}
	payment := item.entries[0]
	left := payment.Size()
	for _, ref := range item.named() {
		debts := payment.Debts.OpenFor(payment.Line, ref)
		if len(debts) != 1 || left == 0 {
			return nil, errNotPickable(ref)
		}
		units := min(left, debts[0].Units)
		left -= units
		batch.Batch = append(batch.Batch, books.BookAct{Post: &books.NewTransaction{
			Type:    string(book.Refund),
			Date:    payment.Date.String(),
			Units:   units,
			Target:  ref,
			Purpose: books.PaidBy(plan.Ref),
		}})
	}
	return batch, c.firstRefusal(ctx, *batch)
}

func errNotPickable(ref string) error {
	return problem.Refuse(problem.ClassNotFound, "no-such-transaction", "make a dry run without it to see the candidates",
		"%q is neither an imported entry that this can repeat, nor a debt that it can pay", record.Shorten(ref))
}

// billBeforeLines returns one batch that records a bill or an invoice, and cancels the lines of some payments.
// They then wait, so that they can settle this debt and others.
func (c *typedCheck) billBeforeLines(ctx context.Context, a books.BookAct, payments []*books.BookTransaction) (*books.BookAct, error) {
	batch := &books.BookAct{Book: a.Book, DryRun: a.DryRun, Batch: []books.BookAct{{Header: a.Header, Post: a.Post}}}
	for _, ref := range slices.Sorted(maps.Keys(c.booked)) {
		entry := c.booked[ref]
		hasSameLine := func(payment *books.BookTransaction) bool { return model.EntryKey(payment) == model.EntryKey(entry) }
		if !entry.Reversed && slices.ContainsFunc(payments, hasSameLine) {
			batch.Batch = append(batch.Batch, books.BookAct{Post: model.Reversal(ref, c.correctionDay(entry, a.Post))})
		}
	}

	err := c.firstRefusal(ctx, *batch)
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Reason == string(book.ReasonNotApproved) {
		return nil, problem.Refuse(problem.ClassFailure, refused.Reason,
			"once that is done, enter this as a new debt, and let the line settle it; cancel the entry first",
			"entry %s must be cancelled for this, which needs an approval, so nothing was written", payments[0].Ref,
		).Try(problem.CancelEntry, c.Balance.ID.String()[:records.ShortBallot], payments[0].Ref)
	}
	return batch, err
}

// settledBill returns one batch that records a bill or an invoice, and corrects some payments to settle it.
//
// The book cannot correct a card's purchase in that way, nor a large payment without a new approval. If those
// are the same spending as the bill, they stay, and a credit note takes their amounts off the bill.
func (c *typedCheck) settledBill(
	ctx context.Context, a books.BookAct, plan *books.BookActed, payments []*books.BookTransaction,
) (*books.BookAct, error) {
	a.Post.Ref = plan.Ref
	bill := books.BookAct{Header: a.Header, Post: a.Post}
	corrected := books.BookAct{Book: a.Book, DryRun: a.DryRun, Batch: []books.BookAct{bill}}
	credited := books.BookAct{Book: a.Book, DryRun: a.DryRun, Batch: []books.BookAct{bill}}
	isSameSpending := true
	for _, payment := range payments {
		corrected.Batch = append(corrected.Batch, c.settlement(payment, a.Post)...)
		credited.Batch = append(credited.Batch, books.BookAct{Post: c.creditNote(payment, a.Post)})
		isSameSpending = isSameSpending && spendsAs(payment, a.Post.Category, plan.Balances)
	}

	switch {
	case c.firstRefusal(ctx, corrected) == nil:
		return &corrected, nil
	case isSameSpending && c.firstRefusal(ctx, credited) == nil:
		return &credited, nil
	}
	return c.billBeforeLines(ctx, a, payments)
}

// spendsAs reports whether a payment has the spending account and the fund of a bill's changes, and its category.
func spendsAs(payment *books.BookTransaction, category string, changes []books.BalanceChange) bool {
	m := payment.Moves[0]
	isSame := func(change books.BalanceChange) bool { return change.Account == m.To && change.Fund == m.Fund }
	return payment.Type == book.Payment && slices.ContainsFunc(changes, isSame) && (category == "" || category == payment.Category)
}

// correctionDay returns the date on which a late bill corrects a payment. If the payment's period is closed,
// that is the first day on which the bill would otherwise count too.
func (c *typedCheck) correctionDay(payment *books.BookTransaction, bill *books.NewTransaction) book.Date {
	day := books.CorrectionDate(payment.Date, c.Balance.Closed, c.Balance.YearStart)
	if billed, err := book.ParseDate(bill.Date); err == nil && payment.Date <= c.Balance.Closed {
		return min(day, billed)
	}
	return day
}

// firstRefusal simulates a batch, and returns why it cannot be written, or nil.
func (c *typedCheck) firstRefusal(ctx context.Context, batch books.BookAct) error {
	batch.DryRun = true
	tried, err := c.Books.Act(ctx, batch, nil)
	if err != nil {
		return err
	}
	for _, one := range tried.Batch {
		if one.Refused != nil {
			return one.Refused
		}
	}
	return nil
}

// settlement returns the records that replace a gift or a payment with the payment of a debt.
func (c *typedCheck) settlement(of *books.BookTransaction, debt *books.NewTransaction) []books.BookAct {
	e := c.entryOf(of)
	day := c.correctionDay(of, debt).String()
	paid := &books.NewTransaction{
		Ref:       books.NextVersion(of.Ref),
		Date:      day,
		Units:     of.Moves[0].Units,
		Settles:   debt.Ref,
		Recipient: e.Party(),
		Commits:   of.Commits,
	}
	if of.Type == book.Payment {
		paid.Debt = books.DebtRepay
		paid.From = of.Moves[0].From
	} else {
		paid.Debt = books.DebtCollect
		paid.To = of.Moves[0].To
	}
	return []books.BookAct{
		{Post: &books.NewTransaction{Type: string(book.Correction), Ref: of.Ref + "/corrected", Target: of.Ref, Date: day}},
		{Post: paid},
		{Allocate: &books.NewAllocation{Ref: paid.Ref, Debts: []string{debt.Ref}}},
	}
}

// entryOf returns the entry of a gift or a payment in its bank account, cash box or card.
func (c *typedCheck) entryOf(t *books.BookTransaction) *model.Entry {
	m := t.Moves[0]
	label := m.To
	if t.Type == book.Payment {
		label = m.From
	}
	return c.ByLabel[model.AccountKey{Label: label, Asset: m.Asset}].ByKey[model.EntryKey(t)]
}

// creditNote takes a payment off a bill. It is a further entry of the payment's line, so it is cancelled with it.
func (c *typedCheck) creditNote(payment *books.BookTransaction, bill *books.NewTransaction) *books.NewTransaction {
	return &books.NewTransaction{
		Type:    string(book.Refund),
		Ref:     c.PartRef(payment.Ref),
		Date:    c.correctionDay(payment, bill).String(),
		Units:   payment.Moves[0].Units,
		Target:  bill.Ref,
		Purpose: books.PaidBy(payment.Ref),
	}
}

// dropped returns the result of a typed entry that is not written, because it is a booked line.
func dropped(a *books.BookAct, plan *books.BookActed) *books.BookActed {
	return &books.BookActed{
		DryRun:   a.DryRun,
		Book:     plan.Book,
		Action:   plan.Action,
		Ref:      a.Post.SameAs,
		What:     "nothing is written, because the book has this money as entry " + a.Post.SameAs,
		Balances: []books.BalanceChange{},
		Warnings: []string{},
		MustCite: []records.Place{},
	}
}

// describePick describes the batch that [typedCheck.pick] has made of a typed act, as the result of that act.
func describePick(a, batch *books.BookAct, plan, result *books.BookActed) *books.BookActed {
	isTyped := func(one books.BookAct) bool { return one.Post.Type != string(book.Correction) }
	typed := result.Batch[slices.IndexFunc(batch.Batch, isTyped)]

	done := *plan
	done.DryRun = a.DryRun
	done.ID = typed.ID
	done.Ref = typed.Ref
	done.Put = typed.Put
	done.Balances = books.NetChanges(result.Batch)
	switch returnsLine := func(one books.BatchedAct) bool { return strings.HasSuffix(one.Ref, books.ReturnsLine) }; {
	case slices.ContainsFunc(result.Batch, returnsLine):
		done.What += "; entry " + a.Post.SameAs + " is cancelled, and its line waits for your answer"
	case report.IsImported(typed.Ref):
		done.What = "entry " + a.Post.SameAs + " is replaced by " + typed.Ref + ", which says what you typed"
	case batch.Batch[1].Post.Purpose == books.PaidBy(plan.Ref):
		done.What += "; a credit note takes it off entry " + a.Post.SameAs
	default:
		done.What += ", settled by entry " + a.Post.SameAs
	}
	return &done
}
