package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger/book/report"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// loadExpected reads the debts and the approved payments that the account's lines can settle.
func (w *writer) loadExpected(ctx context.Context, p problem.Progress) error {
	debts, guessed, err := w.openDebts(ctx, p)
	if err != nil {
		return err
	}
	approved, err := w.approvedPayments(ctx, p)
	if err != nil {
		return err
	}

	w.SetExpected(debts, guessed, approved, w.options.Answers)
	return nil
}

// openDebts returns the open bills, invoices, loans and credits in the account's asset, with names from
// the vault. It also returns the debts that reports only guess to be paid. A card can pay only
// bills, and the account of a loan none.
func (w *writer) openDebts(ctx context.Context, p problem.Progress) (open, guessed []books.ReportLine, err error) {
	accounts := w.Accounts(book.Liability, book.Receivable)
	isCard := w.Account.Class == book.Payable
	if isCard {
		accounts = w.Accounts(book.Liability)
	}
	if (w.IsCard() && !isCard) || len(accounts) == 0 {
		return nil, nil, nil
	}

	open, guessed, err = w.ix.Revealer().OpenItems(ctx, w.Balance, p)
	isForeign := func(o books.ReportLine) bool {
		isCredit := o.Units < 0
		return o.Asset != w.Account.Asset || !slices.Contains(accounts, o.Of) || w.Fund(o.Fund) == nil || (isCard && isCredit)
	}
	return slices.DeleteFunc(open, isForeign), slices.DeleteFunc(guessed, isForeign), err
}

// approvedPayments returns the approved payments. They include transfers that repay a debt or make a loan.
func (w *writer) approvedPayments(ctx context.Context, p problem.Progress) (approved []model.Approval, err error) {
	if w.Balance.Approver == nil {
		return nil, nil
	}
	all, err := w.ix.Revealer().Proposals(ctx, w.ix.question.Book, p)
	if err != nil {
		return nil, err
	}

	debts := w.Accounts(book.Liability, book.Receivable)
	for _, one := range all {
		pays := one.Type == book.Payment || (one.Type == book.Transfer && slices.Contains(debts, one.Moves[0].To))
		if pays && one.State == books.ProposalApproved && one.Corrects == "" {
			approved = append(approved, model.Approval{ProposalOf: one.ProposalOf, Payee: one.Payee})
		}
	}
	return approved, nil
}

// loadReconciled marks the account's open entries that a reconciliation covers.
func (w *writer) loadReconciled(ctx context.Context) error {
	if !slices.ContainsFunc(w.Account.Entries, w.IsOpen) {
		return nil
	}
	check, err := w.ix.ledgerCheck(ctx)
	if err != nil {
		return fmt.Errorf("reading the reconciliations: %w", err)
	}

	changedSince := map[string]bool{}
	for _, a := range check.ReconciliationsOf(w.Account.BookAccount) {
		if a.State != report.Differs {
			w.Reconciled = append(w.Reconciled, a.Date)
		}
		for _, ref := range *cmp.Or(a.ChangedBy, new([]string)) {
			changedSince[ref] = true
		}
	}
	slices.Sort(w.Reconciled)

	for _, e := range w.Account.Entries {
		at, _ := slices.BinarySearch(w.Reconciled, e.Cleared)
		if at < len(w.Reconciled) && e.Cleared != 0 && !changedSince[e.Ref] {
			e.Reconciled = w.Reconciled[at]
		}
	}
	return nil
}
