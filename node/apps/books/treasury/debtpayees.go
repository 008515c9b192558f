package treasury

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// The ledger has only random IDs for most payees, so the names of a payment and its debt can be compared
// only while the vault is open.

// paymentKey identifies a payment together with its debts.
func paymentKey(p books.DebtPayment) string {
	return model.ShortHash(fmt.Sprintf("%q %q", p.Ref, p.Debts))
}

// comparePayees returns the value of [Backlog.OtherPayee].
func (ix *bookIndex) comparePayees(ctx context.Context) (map[string]bool, error) {
	hasDebts := slices.ContainsFunc(ix.Balance.Accounts, func(a books.BookAccount) bool { return a.Class.Owed() })
	if !hasDebts {
		return nil, nil
	}
	check, err := ix.ledgerCheck(ctx)
	if err != nil || len(check.DebtPayments) == 0 {
		return nil, err
	}
	if ix.OwnAccounts == nil { // the index of a book without statements has no entries
		if ix, err = ix.indexLedger(ctx, ix.question, ix.Balance, nil, nil); err != nil {
			return nil, err
		}
	}

	entries := ix.debtEntries()
	other := map[string]bool{}
	for _, p := range check.DebtPayments {
		other[paymentKey(p)] = slices.ContainsFunc(p.Debts, func(ref string) bool {
			payment, debt := entries[p.Ref], entries[ref]
			if payment == nil || debt == nil || debt.SeveralMoves {
				return false
			}
			return model.NamesOtherPayee(ix.Describe(debt).Who, ix.Describe(payment))
		})
	}
	return other, ix.Err
}

// debtEntries returns the entries of the debt accounts by reference.
func (ix *bookIndex) debtEntries() map[string]*model.Entry {
	entries := map[string]*model.Entry{}
	for _, a := range ix.OwnAccounts {
		if !a.Class.Owed() {
			continue
		}
		for _, e := range a.Entries {
			entries[e.Ref] = e
			for _, ref := range e.PartRefs {
				entries[ref] = e
			}
		}
	}
	return entries
}

// addPayees flags the debt payments whose private name differs from their debt's, according to the
// saved comparisons. It then removes the payments about which there is no doubt.
func (c *Checked) addPayees() {
	for i := range c.DebtPayments {
		p := &c.DebtPayments[i]
		isOther, compared := c.whole.OtherPayee[paymentKey(*p)]
		if isOther {
			p.Doubt = books.DoubtOtherPayee
			for ref, text := range p.Entries {
				c.describeEntry(ref, text)
			}
			p.Entries = nil
		} else if !compared && p.Doubt == "" {
			c.UncomparedPayees++
		}
	}
	c.DebtPayments = slices.DeleteFunc(c.DebtPayments, func(p books.DebtPayment) bool { return p.Doubt == "" })
}

// recipientEntry returns the index of the entry that holds the private name of a single transaction's
// recipient, or -1.
func recipientEntry(a *books.BookAct, entries []bookvault.ActEntry) int {
	return slices.IndexFunc(entries, func(e bookvault.ActEntry) bool { return a.Post != nil && e.ID.String() == a.Post.Recipient })
}

// withApprovedPayee rewrites a refused transaction so that it uses the private ID of an approved proposal
// for the same payee, if the book then accepts it. Each mention of a name gets a new ID, so the book
// cannot tell that the payee is the approved one. It reports whether it changed a.
func (t *Treasury) withApprovedPayee(ctx context.Context, a *books.BookAct, payee *bookvault.ActEntry) (bool, error) {
	proposals, err := t.Revealer().Proposals(ctx, a.Book, nil)
	if err != nil {
		return false, err
	}
	for i := range proposals {
		p := &proposals[i]
		if p.State != books.ProposalApproved || p.SetAside || p.RecipientOfDebt || banktext.NameWords(p.Payee) != banktext.NameWords(payee.Person.Name) {
			continue
		}

		post := *a.Post
		post.Recipient = p.Recipient
		post.Commits = slices.Clone(post.Commits)
		if at := slices.Index(post.Commits, payee.Commitment(t.Vault.Network())); at >= 0 {
			post.Commits = slices.Delete(post.Commits, at, at+1)
		}
		if _, err := t.Books.Act(ctx, books.BookAct{Book: a.Book, DryRun: true, Post: &post}, nil); err == nil {
			a.Post = &post
			return true, nil
		}
	}
	return false, nil
}

// withPayeesDebt sets the debt that a payment settles, if exactly one fits its payee. The book
// cannot do that itself, because the payee's name is private. If the payment already names a debt of
// another payee, withPayeesDebt returns a warning.
func (t *Treasury) withPayeesDebt(ctx context.Context, a *books.BookAct, plan *books.BookActed, payee string, p problem.Progress) (warnings []string, err error) {
	post := *a.Post
	b, err := t.Books.Balance(ctx, books.BookQuestion{Book: a.Book}, p)
	if err != nil {
		return nil, err
	}
	paid, class := paidDebt(b, plan.Balances)
	if paid == nil || post.Proposal != "" || post.Target != "" || post.Type == string(book.Opening) {
		return nil, nil
	}

	open, _, err := t.Revealer().OpenItems(ctx, b, p)
	if err != nil {
		return nil, err
	}
	open = slices.DeleteFunc(open, func(o books.ReportLine) bool {
		return o.Of != paid.Account || o.Fund != paid.Fund || o.Asset != paid.Asset
	})
	if post.Settles != "" {
		isOthers := func(o books.ReportLine) bool { return o.Ref == post.Settles && books.DifferentPayees(o.Who, payee) }
		if slices.ContainsFunc(open, isOthers) {
			doubt := books.DebtPayment{Ref: plan.Ref, Debts: []string{post.Settles}, Doubt: books.DoubtOtherPayee}
			return []string{doubt.Describe()}, nil
		}
		return nil, nil
	}

	day, err := book.ParseDate(post.Date)
	if err != nil { // The book rejects invalid dates, so this one is empty.
		day = book.DateOf(time.Now())
	}
	post.Settles = books.ChooseDebt(open, class, payee, day, -paid.Units)
	a.Post = &post
	return nil, nil
}

// paidDebt returns the change by which a transaction with a single move reduces a debt, and the class of
// that account. The change is nil for any other transaction.
func paidDebt(b *books.BookBalance, changes []books.BalanceChange) (*books.BalanceChange, book.Class) {
	if len(changes) != 2 {
		return nil, ""
	}
	for i, change := range changes {
		for _, a := range b.Accounts {
			if change.Units < 0 && a.Class.Owed() && a.Label == change.Account && a.Asset == change.Asset {
				return &changes[i], a.Class
			}
		}
	}
	return nil, ""
}

// replaceDebtConcern adds the finding about a payment to an annual report's concerns. It removes any
// concern about that payment that was made without the private names.
func replaceDebtConcern(concerns []string, p books.DebtPayment) []string {
	concerns = slices.DeleteFunc(concerns, func(text string) bool { return strings.HasPrefix(text, "Debt: entry "+p.Ref+" ") })
	return append(concerns, books.Sentence("debt: "+p.Describe()))
}
