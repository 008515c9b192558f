package treasury

import (
	"context"
	"slices"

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
// the vault. It also returns the debts that reports only guess to be paid. Both lists are empty for
// a card, whose lines settle no debts.
func (w *writer) openDebts(ctx context.Context, p problem.Progress) (open, guessed []books.ReportLine, err error) {
	accounts := w.Accounts(book.Liability, book.Receivable)
	if w.IsCard() || len(accounts) == 0 {
		return nil, nil, nil
	}

	open, guessed, err = w.ix.Revealer().OpenItems(ctx, w.Balance, p)
	isForeign := func(o books.ReportLine) bool {
		return o.Asset != w.Account.Asset || !slices.Contains(accounts, o.Of) || w.Fund(o.Fund) == nil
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
